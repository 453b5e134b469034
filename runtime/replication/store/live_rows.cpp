#include "runtime/replication/store/live_rows.hpp"

#include <string>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/limits.hpp"
#include "runtime/replication/store/frozen_rows.hpp"
#include "runtime/replication/store/record_store_impl.hpp"
#include "runtime/sys/read_ahead.hpp"

namespace mainstay::store {

struct LiveRows::Impl {
  Result<void> check_wanted() const {
    if (go_on()) return {};
    return fail(Errc::busy, "the service or its node is stopping");
  }

  std::unique_ptr<FrozenRows> rows;
  GoOn go_on;
  consensus::Membership membership;
  std::optional<std::string> value;  // the last result of get()
};

void LiveRows::prefetch(NodeStore& node, const GoOn& go_on) {
  const RecordStore::Impl& store = node.records().impl();
  sys::read_ahead(store.options.data_directory / records_name / "data.mdb",
                  [&store, &go_on] { return store.copies_go_on() && go_on(); });
}

Result<std::unique_ptr<LiveRows>> LiveRows::open(NodeStore& node, GoOn go_on) {
  auto impl = std::make_unique<Impl>();
  impl->go_on = std::move(go_on);
  TRY_ASSIGN(impl->rows, FrozenRows::open(node.records()));
  const consensus::Index entry = impl->rows->moment().counters.applied_index;
  if (entry == 0) return fail(Errc::conflict, "this node has not applied any log entries yet");
  if (impl->rows->moment().version.converts())
    return fail(Errc::busy,
                "the records are being converted to another cluster version. Retry later");
  auto members = node.log().membership_at(entry);
  if (!members)
    return fail(Errc::busy,
                fmt::format("log entry {} has just been discarded. Retry later", entry));
  impl->membership = *std::move(members);
  return std::unique_ptr<LiveRows>{new LiveRows{std::move(impl)}};
}

LiveRows::LiveRows(std::unique_ptr<Impl> impl) : impl_{std::move(impl)} {}
LiveRows::~LiveRows() = default;

const record::Counters& LiveRows::counters() const {
  return impl_->rows->moment().counters;
}
const consensus::Membership& LiveRows::membership() const {
  return impl_->membership;
}
std::uint32_t LiveRows::data_format() const {
  return format_of(impl_->rows->moment().version.in_force);
}
Result<std::uint64_t> LiveRows::count(std::uint8_t table) const {
  return impl_->rows->moment().counts.at(table);
}

Result<std::optional<std::string_view>> LiveRows::get(std::uint8_t table, std::string_view key) {
  TRY(impl_->check_wanted());
  TRY_ASSIGN(impl_->value, impl_->rows->get(table, key));
  return std::optional<std::string_view>{impl_->value};
}

Result<void> LiveRows::read(const std::function<Result<void>(const StoredRow&)>& take) {
  constexpr std::size_t piece_bytes = 256 * limits::kib;
  Hash128 sum{};
  while (true) {
    TRY_ASSIGN(const auto piece, impl_->rows->next(piece_bytes));
    if (piece.empty()) break;
    for (const FrozenRows::Row& row : piece) {
      const StoredRow stored{row.table, row.key, row.value};
      TRY(impl_->check_wanted());
      TRY_ASSIGN(const Hash128 hash, hash_of(stored));
      sum = add(sum, hash);
      TRY(take(stored));
    }
  }
  if (sum == counters().hash) return {};
  return fail(Errc::corrupt, fmt::format("the records are corrupted: their computed state hash is "
                                         "{}, but the stored state hash is {}",
                                         hex_of(sum), hex_of(counters().hash)));
}

}  // namespace mainstay::store
