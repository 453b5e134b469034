// Sends and receives a snapshot as a stream of items, in this format:
//
//   stream := description ∙ row… ∙ end
//   item   := kind:u8 ∙ key_bytes:u32 ∙ value_bytes:u32 ∙ key ∙ value      (little-endian)
//
//   item         kind     key        value
//   description  fe       empty      wire::encode(SnapshotMeta), with the store's size in `bytes`
//   state row    a Table  as stored  as stored
//   "meta" row   fd       as stored  as stored
//   end          ff       empty      XXH3-128 of all earlier items
//
// State rows are sorted by table and then by key. The rows of the table "meta" follow them.
#include "runtime/replication/store/row_stream.hpp"

#include <optional>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/limits.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/replication/store/byte_order.hpp"
#include "runtime/replication/store/frozen_rows.hpp"
#include "runtime/replication/store/record_store_impl.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {

namespace {

constexpr std::uint8_t meta_item = 0xfd, description_item = 0xfe, end_item = 0xff;
// The number of tables with state rows, which are all tables except "meta".
constexpr std::uint8_t state_tables = RecordTables::count - 1;
constexpr std::size_t item_header_bytes = 9;
// This limit is far above the size of any row, but small enough to buffer an item in memory.
constexpr std::size_t item_bytes_max = 64 * limits::mib;
// Received rows are written to disk whenever this many bytes have accumulated, so that they do not
// delay flushes of a log on the same disk.
constexpr std::size_t dirty_row_bytes_max = limits::mib;

struct StreamItem {
  std::uint8_t kind = 0;
  std::string_view key;
  std::string_view value;

  std::size_t bytes() const { return item_header_bytes + key.size() + value.size(); }
};

void append_item(std::string& out, const StreamItem& item) {
  append_little(out, item.kind);
  append_little(out, static_cast<std::uint32_t>(item.key.size()));
  append_little(out, static_cast<std::uint32_t>(item.value.size()));
  out.append(item.key).append(item.value);
}

Failure bad_stream(std::string_view what) {
  return fail(Errc::corrupt, fmt::format("the received records are corrupted: {}", what));
}

// Parses the first item in `bytes`. Returns nullopt if the item has not arrived completely.
Result<std::optional<StreamItem>> first_item(std::string_view bytes) {
  if (bytes.size() < item_header_bytes) return std::optional<StreamItem>{};
  const std::size_t key = get_little<std::uint32_t>(bytes.data() + 1);
  const std::size_t value = get_little<std::uint32_t>(bytes.data() + 5);
  if (key > limits::lmdb_key_bytes_max || value > item_bytes_max)
    return bad_stream("a row is too large");
  if (bytes.size() < item_header_bytes + key + value) return std::optional<StreamItem>{};
  return std::optional{StreamItem{get_little<std::uint8_t>(bytes.data()),
                                  bytes.substr(item_header_bytes, key),
                                  bytes.substr(item_header_bytes + key, value)}};
}

MDB_dbi table_of_item(const RecordTables& tables, std::uint8_t kind) {
  return kind == meta_item ? tables.meta : tables.of(static_cast<Table>(kind));
}

std::string end_value(const Hash128Stream& checksum) {
  std::string value;
  append_hash(value, checksum.digest());
  return value;
}

}  // namespace

// --- sending ---

struct RowSender::Impl {
  std::unique_ptr<FrozenRows> rows;  // Null after the last row.
  std::string unread;
  Hash128Stream checksum;

  void add(const StreamItem& item) {
    append_item(unread, item);
    checksum.update(std::string_view{unread}.substr(unread.size() - item.bytes()));
  }
  // Appends about `bytes` bytes of state rows to `unread`, the bytes that read() has not returned
  // yet. After the last state row, appends the "meta" rows and the end item.
  Result<void> advance(std::size_t bytes);
};

Result<void> RowSender::Impl::advance(std::size_t bytes) {
  TRY_ASSIGN(const auto piece, rows->next(bytes));
  for (const FrozenRows::Row& row : piece)
    if (!MUTANT(index_rows_not_streamed) || row.table != static_cast<std::uint8_t>(Table::index))
      add({row.table, row.key, row.value});
  if (!piece.empty()) return {};
  for (const FrozenRows::Row& row : rows->moment().meta) add({meta_item, row.key, row.value});
  append_item(unread, {end_item, {}, end_value(checksum)});
  rows.reset();
  return {};
}

Result<std::unique_ptr<RowSender>> RowSender::open(NodeStore& node) {
  auto impl = std::make_unique<Impl>();
  TRY_ASSIGN(impl->rows, FrozenRows::open(node.records()));
  const record::Counters& counters = impl->rows->moment().counters;
  auto membership = node.log().membership_at(counters.applied_index);
  if (counters.applied_index == 0 || !membership || membership->voters().empty())
    return fail(Errc::conflict, "this node has not caught up with the cluster itself");
  consensus::SnapshotMeta description;
  description.index = counters.applied_index;
  description.term = counters.applied_term;
  description.membership = *std::move(membership);
  description.bytes = node.records().bytes_used();
  impl->add({description_item, {}, wire::encode(description)});
  return std::unique_ptr<RowSender>{new RowSender{std::move(impl)}};
}

RowSender::RowSender(std::unique_ptr<Impl> impl) : impl_{std::move(impl)} {}
RowSender::~RowSender() = default;

Result<std::string> RowSender::read(std::size_t bytes) {
  while (impl_->rows && impl_->unread.size() < bytes)
    TRY(impl_->advance(bytes - impl_->unread.size()));
  std::string piece = impl_->unread.substr(0, bytes);
  impl_->unread.erase(0, piece.size());
  return piece;
}

// --- receiving ---

// The received rows are written directly to the directory records.next/, where they are staged
// until the node installs them. After a crash, the next start discards that directory, unless the
// log already starts at this snapshot. `records` is the node's current store, whose rows do not
// change here.
struct RowReceiver::Impl {
  Impl(RecordStore::Impl& store, consensus::Index oldest) : records{store}, index_min{oldest} {}

  RecordStore::Impl& records;
  const consensus::Index index_min;
  consensus::SnapshotMeta snapshot;
  bool has_directory = false;
  bool complete = false;
  lmdb::Env env;
  RecordTables tables;
  std::optional<lmdb::Txn> txn;  // Open between the description item and the end item.
  sys::File file;
  std::string pending;  // The bytes of an incomplete item.
  std::size_t dirty_bytes = 0;
  Hash128Stream checksum;
  // The sum of the hashes of the state rows so far. finish() compares it with the sender's sum.
  Hash128 state_hash{};

  std::filesystem::path directory() const {
    return records.options.data_directory / next_records_name;
  }
  Result<void> check_space(std::uint64_t bytes) const;
  Result<void> take(const StreamItem& item);
  Result<void> begin(std::string_view description);
  Result<void> put(const StreamItem& row);
  Result<void> write_back();
  Result<void> finish(std::string_view end);
};

Result<void> RowReceiver::Impl::check_space(std::uint64_t bytes) const {
  TRY_ASSIGN(const std::uint64_t lacking, records.files.lacking_for(bytes));
  if (lacking == 0) return {};
  return fail(Errc::storage_full,
              fmt::format("the snapshot does not fit on this node's disk. Free another {} MiB",
                          lacking / limits::mib + 1));
}

// Passes a complete item to begin(), put() or finish(), according to its kind.
Result<void> RowReceiver::Impl::take(const StreamItem& item) {
  // The description must be the first item, and must not occur again. It opens `txn`.
  const bool is_expected = !complete && (item.kind == description_item) == !txn;
  if (!is_expected) return bad_stream("they are out of order");
  if (item.kind == description_item) return begin(item.value);
  return item.kind == end_item ? finish(item.value) : put(item);
}

// Handles the description item. Discards older staged data and creates an empty LMDB environment
// for the rows.
Result<void> RowReceiver::Impl::begin(std::string_view description) {
  TRY_ASSIGN(snapshot, wire::decode_snapshot_meta(description));
  if (snapshot.index < index_min)
    return fail(Errc::conflict, fmt::format("that node has applied the log only up to entry {}, "
                                            "but entry {} is needed",
                                            snapshot.index, index_min));
  records.staged = 0;
  TRY(sys::remove_durably(directory()));
  TRY(records.files.drop_parts(snapshot.index));
  TRY(check_space(snapshot.bytes));
  has_directory = true;
  TRY(sys::make_directory(directory()));
  lmdb::EnvOptions options = record_env_options(records.options, next_records_name, true);
  options.flags |= MDB_NOSYNC | MDB_NOLOCK;
  TRY_ASSIGN(env, lmdb::Env::open(options));
  TRY_ASSIGN(file, sys::File::open(directory() / "data.mdb", sys::File::Mode::write));
  TRY_ASSIGN(txn, lmdb::Txn::begin(env, lmdb::Txn::Kind::write));
  TRY_ASSIGN(tables, RecordTables::open(*txn, MDB_CREATE));
  return {};
}

// Stores a row and adds its hash to `state_hash`. MDB_APPEND rejects a key that is out of order.
Result<void> RowReceiver::Impl::put(const StreamItem& row) {
  if (row.key.empty() || (row.kind >= state_tables && row.kind != meta_item))
    return bad_stream("a row has no key or belongs to no table");
  if (row.kind != meta_item) {
    TRY_ASSIGN(const Hash128 hash, hash_of_row(static_cast<Table>(row.kind), row.key, row.value));
    state_hash = add(state_hash, hash);
  }
  MDB_val key = lmdb::to_val(row.key), value = lmdb::to_val(row.value);
  const int code = mdb_put(txn->get(), table_of_item(tables, row.kind), &key, &value, MDB_APPEND);
  if (code == MDB_KEYEXIST) return bad_stream("they are out of order");
  if (code != 0) return Failure{txn->error(code, "store a received row")};
  dirty_bytes += row.bytes();
  return dirty_bytes < dirty_row_bytes_max ? Result<void>{} : write_back();
}

// Commits the rows so far, writes them to the disk without a sync, and begins the next transaction.
Result<void> RowReceiver::Impl::write_back() {
  TRY(check_space(2 * std::exchange(dirty_bytes, 0)));
  TRY(txn->commit());
  TRY_ASSIGN(const std::uint64_t size, file.size());
  TRY(file.write_back(size));
  TRY_ASSIGN(txn, lmdb::Txn::begin(env, lmdb::Txn::Kind::write));
  return {};
}

// Handles the end item. Verifies the checksum and the state hash, and makes the rows durable.
Result<void> RowReceiver::Impl::finish(std::string_view end) {
  if (end != end_value(checksum)) return bad_stream("they do not match their checksum");
  // The version is checked first, because a release that does not support the rows' version cannot
  // compute their hash.
  TRY(get_version(*txn, tables.meta, record::newest_version(records.options.apply.forms)));
  TRY_ASSIGN(const record::Counters counters, get_counters(*txn, tables.meta));
  if (counters.hash != state_hash)
    return bad_stream(fmt::format("they have the state hash {}, but the sender has stored {}",
                                  hex_of(state_hash), hex_of(counters.hash)));
  TRY(txn->commit());
  txn.reset();
  TRY(file.sync());
  file = {};
  env = {};
  TRY(sys::sync_directory(directory()));
  // adopt() verifies the staged environment and stores this node's identity in it.
  TRY(records.adopt(snapshot));
  records.staged = snapshot.index;
  complete = true;
  return {};
}

RowReceiver::RowReceiver(RecordStore& records, consensus::Index index_min)
    : impl_{std::make_unique<Impl>(records.impl(), index_min)} {}

RowReceiver::~RowReceiver() {
  if (impl_->complete || !impl_->has_directory) return;
  impl_->txn.reset();
  impl_->env = {};
  if (const auto removed = sys::remove_durably(impl_->directory()); !removed)
    log_warn("store", "cannot remove a partly received snapshot: {}", to_string(removed.error()));
}

Result<void> RowReceiver::write(std::string_view bytes) {
  std::string_view rest = impl_->pending.append(bytes);
  for (;;) {
    TRY_ASSIGN(const auto item, first_item(rest));
    if (!item) break;
    TRY(impl_->take(*item));
    impl_->checksum.update(rest.substr(0, item->bytes()));
    rest.remove_prefix(item->bytes());
  }
  impl_->pending.erase(0, impl_->pending.size() - rest.size());
  return {};
}

bool RowReceiver::complete() const {
  return impl_->complete;
}

const consensus::SnapshotMeta& RowReceiver::snapshot() const {
  return impl_->snapshot;
}

}  // namespace mainstay::store
