# The web console: its types, its linter, and its pages in Chromium against three real nodes.
mainstay_system_test(lint_console MODULE tests.system.console.lint LABELS slow)
file(GLOB specs CONFIGURE_DEPENDS specs/*.mjs)
foreach(spec IN LISTS specs)
  get_filename_component(spec ${spec} NAME_WE)
  mainstay_system_test(system_console_test.${spec} MODULE tests.system.console.console_test ARGS ${spec} LABELS system)
endforeach()
