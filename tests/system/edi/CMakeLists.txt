# Writes interchanges for other programs to read, and reads theirs.
add_executable(edi_exchange edi_exchange.cpp)
target_include_directories(edi_exchange PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(edi_exchange PRIVATE mainstay_options mainstay_integration_edi)
mainstay_use_pch(edi_exchange runtime)
mainstay_stage_programs(edi_exchange)

mainstay_system_test(system_edi_others
  MODULE tests.system.edi.edi_others
  LABELS system slow counterpart)
