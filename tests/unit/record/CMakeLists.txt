mainstay_test(record_test
  SOURCES aging_test.cpp agreement_test.cpp balances_test.cpp budgets_test.cpp schema/cost_guard_test.cpp declaration_test.cpp
          index_key_test.cpp ledger_test.cpp memory_state_test.cpp model.cpp needs_space_test.cpp schema/pattern_size_test.cpp
          schema/pattern_test.cpp properties_test.cpp rows_test.cpp schema/schema_suite_test.cpp schema/schema_test.cpp state_hash_test.cpp
          state_machine_test.cpp retention_test.cpp time_state_test.cpp transactions_test.cpp validate_test.cpp versions/version_test.cpp
          regions/conflicts_test.cpp regions/merge_test.cpp regions/page_codec_test.cpp regions/page_test.cpp regions/pairing_test.cpp
          regions/region_rules_test.cpp schema/pattern_alternatives_test.cpp schema/pattern_dialect_test.cpp schema/pattern_tokens_test.cpp
          declaration_change_test.cpp history_period_test.cpp version_ranges_test.cpp internal_collections_test.cpp fences_test.cpp
  DEPENDS mainstay_record mainstay_rapidcheck)
mainstay_test(author_test SOURCES author_test.cpp DEPENDS mainstay_record mainstay_region mainstay_wire)
