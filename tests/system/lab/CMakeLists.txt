# mainstayd with a clock, a release, a retention window and faults of a test's choice.
add_executable(mainstayd-lab daemon.cpp planted.cpp)
set(merge _ZN8mainstay4json5mergeERNS0_5ValueERKS1_)
set(record_at _ZN8mainstay6record9record_atERKNS0_11StateReaderESt17basic_string_viewIcSt11char_traitsIcEES7_m)
target_compile_definitions(mainstayd-lab PRIVATE MERGE="${merge}" RECORD_AT="${record_at}")
target_link_options(mainstayd-lab PRIVATE LINKER:--wrap=${merge},--wrap=${record_at},--wrap=epoll_wait)
target_compile_definitions(mainstayd-lab PRIVATE MAINSTAY_VERSION="${PROJECT_VERSION}")
target_link_libraries(mainstayd-lab PRIVATE mainstay_daemon_program)
mainstay_system_test(system_lab_test MODULE tests.system.lab.lab_test LABELS system TIMEOUT 300)
