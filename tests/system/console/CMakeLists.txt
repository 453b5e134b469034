# The web console: its types, its linter, and its pages in Chromium against three real nodes.
mainstay_system_test(lint_console MODULE tests.system.console.lint LABELS slow)
file(GLOB specs CONFIGURE_DEPENDS specs/*.mjs)
foreach(spec IN LISTS specs)
  get_filename_component(spec ${spec} NAME_WE)
  mainstay_system_test(system_console_test.${spec} MODULE tests.system.console.console_test ARGS ${spec} LABELS system)
endforeach()

# The same browser against `mainstay demo`.
set(in_demo MODULE tests.system.console.console_test ARGS --demo)
mainstay_system_test(system_console_demo_test.walk ${in_demo} --orders 4 walk LABELS system TIMEOUT 600)
foreach(fault stock damaged emptied paused failing)
  mainstay_system_test(system_console_demo_test.${fault} ${in_demo} faults -k ${fault} LABELS system TIMEOUT 600)
endforeach()
mainstay_system_test(full_console_demo_test.steady ${in_demo} steady TIMED LABELS full)
