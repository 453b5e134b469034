# MAINSTAY_KNOWN_FORMS: known_forms.cpp, or that of the test release "next".
mainstay_library(record
  SOURCES aging.cpp agreement.cpp apply.cpp balances.cpp checks.cpp collections.cpp cost_guard.cpp declaration.cpp
          declaring.cpp documents.cpp
          draft.cpp index_key.cpp indexing.cpp ledger.cpp memory_state.cpp pattern.cpp pattern_size.cpp postings.cpp
          reading.cpp retention.cpp rows.cpp schema.cpp schema_check.cpp state_hash.cpp time_state.cpp validate.cpp version.cpp
          ${MAINSTAY_KNOWN_FORMS}
          by_time.cpp dry_run.cpp
          conflicts.cpp merge.cpp page.cpp page_codec.cpp pairing.cpp region_apply.cpp region_commands.cpp region_rules.cpp
          pattern_alternatives.cpp pattern_dialect.cpp pattern_tokens.cpp
          declaration_change.cpp history_period.cpp version_ranges.cpp
  DEPENDS mainstay_base
  PRIVATE_DEPENDS PkgConfig::RE2)
