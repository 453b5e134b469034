# Stock, orders, recalls, search and CSV, through the API, the tool and the Python client.
mainstay_system_test(system_answers_test MODULE tests.system.answers.answers_test LABELS system)
mainstay_system_test(system_recall_test MODULE tests.system.answers.recall_test LABELS system)
mainstay_system_test(system_lots_test MODULE tests.system.answers.lots_test LABELS system)
mainstay_system_test(system_ledger_indexes_test MODULE tests.system.answers.indexes_test LABELS system)
# A generated plant, whose answers must equal its own books.
mainstay_system_test(generated_plant_test MODULE tests.system.answers.generated_test)
