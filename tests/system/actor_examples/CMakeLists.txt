# The examples of durable actors. The page's commands run the unit tests of those in Python.
add_subdirectory(${PROJECT_SOURCE_DIR}/clients/actor/examples/allocator allocator)
target_link_libraries(allocator PUBLIC mainstay_options)
mainstay_add_test(example_allocator_test COMMAND $<TARGET_FILE:allocator_test>)
mainstay_system_test(system_actor_examples_test MODULE tests.system.actor_examples.examples_test EACH_CASE LABELS system)
