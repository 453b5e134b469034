# The tool against real daemons: kills in the middle of an import, TLS and tokens, certificates that change.
# And its completions in real shells.
mainstay_system_test(system_tool_test MODULE tests.system.tool.tool_test EACH_CASE
                     TIMED_CASES doctor_is_silent_about_a_secure_cluster bench_counts_a_stall_from_the_intended_starts LABELS system)
mainstay_system_test(system_completion_test MODULE tests.system.tool.completion_test LABELS system)
