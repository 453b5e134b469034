# The web console: its types, its linter, and its pages in Chromium against three real nodes.
mainstay_system_test(lint_console MODULE tests.system.console.lint LABELS slow)
mainstay_system_test(system_console_test MODULE tests.system.console.console_test LABELS system TIMEOUT 2400)
