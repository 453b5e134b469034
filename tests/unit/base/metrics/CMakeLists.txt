mainstay_test(metrics_test SOURCES history_test.cpp ledger_test.cpp registry_test.cpp sampler_test.cpp DEPENDS mainstay_metrics)
