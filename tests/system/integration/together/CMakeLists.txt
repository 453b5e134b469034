mainstay_system_test(integration_together_test MODULE tests.system.integration.together.together_test LABELS integration)

# The oracle (docs/testing.md).
foreach(owner wms tryton)
  mainstay_system_test(integration_oracle_${owner}_test MODULE tests.system.integration.together.oracle ARGS --owner ${owner}
                       LABELS integration TIMEOUT 2400)
  mainstay_system_test(integration_oracle_${owner}_released_examples_test MODULE tests.system.integration.together.oracle
                       ARGS --owner ${owner} --examples 0.9.0 LABELS integration TIMEOUT 2400)
endforeach()
mainstay_system_test(integration_resting_plant_test MODULE tests.system.integration.together.resting_test LABELS integration TIMEOUT 2400)

# The daemon's own objects, with unoptimized copies of the two layers that hold the business rules. Single files cannot be replaced, because
# a unity build may have inlined their functions into their neighbors.
mainstay_mutants_library(mainstayd-mutants-layers LAYERS integration answers)
mainstay_use_pch(mainstayd-mutants-layers runtime)
add_executable(mainstayd-mutants EXCLUDE_FROM_ALL mutant_choice.cpp $<TARGET_OBJECTS:mainstayd> $<TARGET_OBJECTS:mainstayd-mutants-layers>)
target_link_libraries(mainstayd-mutants PRIVATE mainstayd-mutants-layers mainstay_daemon_program)
mainstay_link_first(mainstayd-mutants ${MAINSTAY_REQUEST_LAYERS})
# The program is not in bin/, so it finds the shipped adapters only beside itself.
file(CREATE_LINK ${CMAKE_BINARY_DIR}/${MAINSTAY_SHIPPED_ADAPTERS_DIR} ${CMAKE_CURRENT_BINARY_DIR}/adapter-libraries SYMBOLIC)
add_dependencies(mainstayd-mutants mainstay_tryton)
