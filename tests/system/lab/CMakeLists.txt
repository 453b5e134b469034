# mainstayd with a clock, a release, a retention window and faults of a test's choice.
add_executable(mainstayd-lab daemon.cpp planted.cpp)
function(plant_at NAME SYMBOL)
  target_compile_definitions(mainstayd-lab PRIVATE ${NAME}="${SYMBOL}")
  target_link_options(mainstayd-lab PRIVATE LINKER:--wrap=${SYMBOL})
endfunction()
plant_at(MERGE _ZN8mainstay4json5mergeERNS0_5ValueERKS1_)
plant_at(RECORD_AT _ZN8mainstay6record9record_atERKNS0_11StateReaderESt17basic_string_viewIcSt11char_traitsIcEES7_m)
plant_at(INSTALLED _ZN8mainstay7upgrade9installedERKNSt10filesystem7__cxx114pathE)
string(CONCAT symbol _ZN8mainstay8requests11ReadBatcher3addENSt6chrono10time_pointINS2_3_V212steady_clockENS2_8
                     durationIlSt5ratioILl1ELl1000000000EEEEEESt8functionIFvNS_6ResultIvEEEE)
plant_at(ADD_READ ${symbol})
string(CONCAT symbol _ZN8mainstay8requests11WriteQueues3addENS0_10WriteClassENS0_11QueuedWriteENSt6chrono10time
                     _pointINS4_3_V212steady_clockENS4_8durationIlSt5ratioILl1ELl1000000000EEEEEE)
plant_at(ADD_WRITE ${symbol})
string(CONCAT symbol _ZN8mainstay8requests15RevisionWaiters6expireENSt6chrono10time_pointINS2_3_V212steady_cloc
                     kENS2_8durationIlSt5ratioILl1ELl1000000000EEEEEE)
plant_at(EXPIRE_WAITERS ${symbol})
plant_at(READ_ROW mdb_cursor_get)
plant_at(COMMIT mdb_txn_commit)
target_compile_definitions(mainstayd-lab PRIVATE MAINSTAY_VERSION="${PROJECT_VERSION}")
target_link_libraries(mainstayd-lab PRIVATE mainstay_daemon_program PkgConfig::LMDB)
mainstay_use_pch(mainstayd-lab runtime speed)
mainstay_link_first(mainstayd-lab ${MAINSTAY_REQUEST_LAYERS})
# The program is not in bin/, so it finds the shipped adapters only beside itself.
file(CREATE_LINK ${CMAKE_BINARY_DIR}/${MAINSTAY_SHIPPED_ADAPTERS_DIR} ${CMAKE_CURRENT_BINARY_DIR}/adapter-libraries SYMBOLIC)
mainstay_system_test(system_lab_test MODULE tests.system.lab.lab_test LABELS system)
