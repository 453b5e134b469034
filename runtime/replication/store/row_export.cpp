// RowExport opens the log and the records directly, without a NodeStore. The records on disk end at
// their last checkpoint, so the later log entries are applied in an LMDB write transaction. read()
// scans that transaction, which is never committed.
//
// A store normally stops the process when it finds corrupted data. Here, throw_damage() throws an
// exception instead, which or_damage() turns back into an error.
#include "runtime/replication/store/row_export.hpp"

#include <optional>

#include <fmt/format.h>

#include "runtime/base/limits.hpp"
#include "runtime/replication/store/damage.hpp"
#include "runtime/replication/store/data_directory.hpp"
#include "runtime/replication/store/record_store_impl.hpp"
#include "runtime/sys/directory_lock.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {

using consensus::Entry;
using consensus::Index;

namespace {

constexpr std::uint8_t tables_end = static_cast<std::uint8_t>(Table::expiry) + 1;

Result<Identity> identity_in(const std::filesystem::path& directory) {
  const std::string path = directory.string();
  TRY_ASSIGN(const auto found, read_identity(directory));
  if (!found)
    return fail(
        Errc::not_found,
        fmt::format("'{}' is not a data directory of a node: it has no identity.json", path));
  if (found->phase == Phase::starting_over)
    return fail(Errc::conflict, fmt::format("the node has marked the data in '{}' as unusable: {}",
                                            path, found->reason));
  if (found->phase != Phase::ready || !found->identity.cluster)
    return fail(
        Errc::conflict,
        fmt::format("'{}' contains no records because its node has never joined a cluster", path));
  return found->identity;
}

}  // namespace

std::uint32_t data_format() {
  return format_of(record::newest_version());
}

Result<Hash128> hash_of(const StoredRow& row) {
  if (row.table >= tables_end)
    return fail(
        Errc::wrong_version,
        fmt::format("the data contains the internal table {}, which this release does not support",
                    unsigned{row.table}));
  return hash_of_row(static_cast<Table>(row.table), row.key, row.value);
}

struct RowExport::Impl {
  Identity identity;
  consensus::Membership membership;
  record::Counters counters;
  RecordVersion version;
  std::uint64_t rows = 0;

  std::optional<sys::LockFile> lock;
  std::unique_ptr<RecordStore::Impl> records;
  std::optional<lmdb::Txn> uncommitted;
  std::optional<TableWriter> state;

  const lmdb::Txn& txn() const { return *uncommitted; }
  MDB_dbi of(std::uint8_t table) const { return records->tables.of(static_cast<Table>(table)); }
  Result<void> open(const std::filesystem::path& directory);
  Result<void> apply_the_rest(const LogStore& log);
  Result<void> count();
};

Result<void> RowExport::Impl::open(const std::filesystem::path& directory) {
  TRY_ASSIGN(identity, identity_in(directory));
  TRY_ASSIGN(lock, sys::lock_directory(directory));
  StoreOptions options;
  options.directory = directory;
  options.background = false;
  options.fatal = throw_damage();
  // The file is read directly first. An unreadable sector causes an error here, but would raise a
  // signal in LMDB's memory map.
  TRY(read_file_of(directory / log_name, always));
  ClusterId formed;
  TRY_ASSIGN(const auto log, open_log_store(log_options_of(options, identity), &formed));
  const RecordStoreOptions wanted = record_options_of(options, identity);
  // Finish or discard a snapshot installation that a crash interrupted.
  TRY(settle_records(wanted, log->first_index() - 1));
  TRY(read_file_of(directory / records_name, always));
  TRY(open_record_store(wanted));  // The store is opened only to run its checks.
  records = std::make_unique<RecordStore::Impl>(wanted);
  TRY(records->open(records_name, 0));
  TRY(apply_the_rest(*log));
  version = records->version;
  if (version.converts())
    return fail(Errc::conflict,
                fmt::format("the records in '{}' are only partly converted to cluster version {}. "
                            "Start the node and let it finish the conversion",
                            directory.string(), version.in_force));
  return count();
}

// Applies the log entries that the records do not include yet, in the transaction `uncommitted`.
Result<void> RowExport::Impl::apply_the_rest(const LogStore& log) {
  TRY_ASSIGN(uncommitted, lmdb::Txn::begin(records->env.env(), lmdb::Txn::Kind::write));
  TRY_ASSIGN(counters, get_counters(txn(), records->tables.meta));
  TableWriter& writer =
      state.emplace(*uncommitted, records->tables, records->options.fatal, counters);
  const Index last = log.last_index();
  while (writer.counters().applied_index < last) {
    const Index next = writer.counters().applied_index + 1;
    ApplyResult unused;
    for (const Entry& entry : log.entries(next, last + 1, limits::append_bytes_max))
      TRY(records->apply_one(writer, entry, unused));
    if (writer.counters().applied_index < next)
      return fail(
          Errc::corrupt,
          fmt::format("cannot export the records because the log does not contain entry {}", next));
  }
  writer.finish();
  counters = writer.counters();
  if (counters.applied_index != last)
    return fail(
        Errc::corrupt,
        fmt::format(
            "the log has lost entries: the records include entry {}, but the log ends at entry {}",
            counters.applied_index, last));
  membership = log.membership_at(last).value();
  return {};
}

Result<void> RowExport::Impl::count() {
  for (std::uint8_t table = 0; table < tables_end; ++table) {
    TRY_ASSIGN(const std::uint64_t more, txn().count(of(table)));
    rows += more;
  }
  return {};
}

Result<std::unique_ptr<RowExport>> RowExport::open(const std::filesystem::path& directory) {
  auto impl = std::make_unique<Impl>();
  TRY(or_damage([&] { return impl->open(directory); }));
  return std::unique_ptr<RowExport>{new RowExport{std::move(impl)}};
}

RowExport::RowExport(std::unique_ptr<Impl> impl) : impl_{std::move(impl)} {}
RowExport::~RowExport() = default;

const Identity& RowExport::identity() const {
  return impl_->identity;
}
const record::Counters& RowExport::counters() const {
  return impl_->counters;
}
const consensus::Membership& RowExport::membership() const {
  return impl_->membership;
}
const record::StateReader& RowExport::stopped_state() const {
  return *impl_->state;
}
std::uint32_t RowExport::data_format() const {
  return format_of(impl_->version.in_force);
}
std::uint64_t RowExport::rows() const {
  return impl_->rows;
}

Result<void> RowExport::read(const std::function<Result<void>(const StoredRow&)>& take) const {
  Hash128 sum{};
  for (std::uint8_t table = 0; table < tables_end; ++table) {
    TRY_ASSIGN(lmdb::Cursor cursor, lmdb::Cursor::open(impl_->txn(), impl_->of(table)));
    TRY_ASSIGN(auto row, cursor.first());
    while (row) {
      const StoredRow stored{table, row->key, row->value};
      TRY_ASSIGN(const Hash128 hash, hash_of(stored));
      sum = add(sum, hash);
      TRY(take(stored));
      TRY_ASSIGN(row, cursor.next());
    }
  }
  if (sum == impl_->counters.hash) return {};
  return fail(Errc::corrupt, fmt::format("the records are corrupted: their computed state hash is "
                                         "{}, but the stored state hash is {}",
                                         hex_of(sum), hex_of(impl_->counters.hash)));
}

}  // namespace mainstay::store
