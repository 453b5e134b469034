# The record model on real clusters, through the Python client: the feed, increments, the fence, ledgers, history, sessions, tokens. One
# test a topic. MAINSTAY_RECORDS=full for the sizes that the promises are shown with.
foreach(topic feed increments ledger history)
  mainstay_system_test(records_${topic}_test MODULE tests.system.records.records_test ARGS ${topic} FULL_SIZE MAINSTAY_RECORDS
                       LABELS system)
endforeach()
foreach(topic fence access threads)
  mainstay_system_test(records_${topic}_test MODULE tests.system.records.records_test ARGS ${topic} LABELS system)
endforeach()
mainstay_system_test(records_authors_test MODULE tests.system.records.authors_test LABELS system)
