// Pins the numbers that other releases and binaries depend on. Replicas of all releases must apply
// and decode with the same limits. An adapter that was compiled for one release must load in later
// ones. Changing a line here therefore breaks compatibility. Enforce a stricter limit before a
// command enters the log instead.
#include <gtest/gtest.h>

#include "runtime/base/limits.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::compat {
namespace {

namespace frozen_limits {
using namespace limits;

// The limits that apply when a log entry is applied.
static_assert(collection_name_bytes_max == 64 && record_key_bytes_max == 400);
static_assert(record_value_bytes_max == mib && operation_id_bytes_max == 128);
static_assert(transaction_checks_max == 256 && transaction_actions_max == 256);
static_assert(refusal_bytes_max == 256 && pointer_bytes_max == 256);
static_assert(collections_max == 4096 && declaration_bytes_max == 64 * kib);
static_assert(schema_bytes_max == 48 * kib && index_name_bytes_max == 32 && indexes_max == 16);
static_assert(index_build_records == 256 && index_build_bytes == 4 * mib);
static_assert(command_read_bytes_max == 16 * mib && entry_read_bytes_max == 32 * mib);
static_assert(ledger_dimensions_max == 8 && ledger_exceptions_max == 64);
static_assert(balance_key_bytes_max == 400 && retention_window_ms == 48ULL * 3600 * 1000);
static_assert(expire_rows_min == 4096 && expire_row_bytes == 16 * kib);

// The limits that the decoders enforce.
static_assert(condition_fields_max == 16 && condition_versions_max == 64);
static_assert(batch_commands_max == 1024 && batch_bytes_max == 2 * mib);
static_assert(members_max == 16 && address_bytes_max == 256 && release_bytes_max == 64);
static_assert(frame_bytes_max == 8 * mib && frame_messages_max == 1024);
static_assert(frame_text_bytes_max == 4096 && snapshot_id_bytes_max == 128);
}  // namespace frozen_limits

// The layout of adapter interface versions 2 and 3, with libstdc++ on 64-bit platforms.
using namespace integration;
static_assert(adapter_interface_version_min == 2 && adapter_interface_version == 3);
static_assert(sizeof(RawMessage) == 192 && sizeof(Page) == 64 && sizeof(Range) == 96);
static_assert(sizeof(json::Value) == 88 && sizeof(Effect) == 192 && sizeof(EffectResult) == 128);
static_assert(sizeof(Observed) == 120 && sizeof(ObservedPage) == 56);
static_assert(sizeof(AdapterTraits) == 4 && sizeof(AdapterContext) == 160);
static_assert(sizeof(AdapterKinds) == 48 && sizeof(Adapter) == sizeof(void*));
static_assert(sizeof(Result<Page>) == 72 && sizeof(Result<void>) == 48);

TEST(Frozen, ErrorsKeepTheirNumbers) {
  // Any additional error code must come after these.
  constexpr Errc in_order[] = {Errc::invalid_argument,
                               Errc::unauthorized,
                               Errc::forbidden,
                               Errc::not_found,
                               Errc::method_not_allowed,
                               Errc::already_exists,
                               Errc::conflict,
                               Errc::precondition_failed,
                               Errc::too_large,
                               Errc::unsupported,
                               Errc::operation_reused,
                               Errc::operation_fenced,
                               Errc::compacted,
                               Errc::busy,
                               Errc::not_ready,
                               Errc::not_leader,
                               Errc::storage_full,
                               Errc::outcome_unknown,
                               Errc::deadline_exceeded,
                               Errc::corrupt,
                               Errc::wrong_cluster,
                               Errc::wrong_version,
                               Errc::io_error,
                               Errc::unavailable,
                               Errc::internal};
  const int first = static_cast<int>(Errc::invalid_argument);
  for (std::size_t i = 0; i < std::size(in_order); ++i)
    EXPECT_EQ(static_cast<int>(in_order[i]), first + static_cast<int>(i)) << to_string(in_order[i]);
}

}  // namespace
}  // namespace mainstay::compat
