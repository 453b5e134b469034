// Opens the record store and applies log entries to it. The state machine has the following tables.
// Keys sort bytewise, and numbers in keys are big-endian.
//
//   table          key                                                            value
//   "records"      collection ∙ 00 ∙ record key                                   Record
//   "history"      collection ∙ 00 ∙ record key ∙ 00 ∙ revision:u64               Record
//               or ff ∙ revision of the next version:u64 ∙ collection ∙ 00 ∙ record key
//   "commits"      revision:u64                                                   Commit
//   "operations"   operation id                                                   Operation
//   "collections"  collection                                                     Collection
//   "balances"     collection ∙ 00 ∙ position (ledger.hpp)                        Balance
//   "index"        collection id:u32 ∙ index id:u16 ∙ value ∙ 00 ∙ record key     seal
//   "expiry"       due:u64 ∙ kind:u8 ∙ collection ∙ 00 ∙ key ∙ 00 ∙ revision:u64  seal
//   "meta"         the rows defined in sealed_meta.hpp, and this row:
//     "counters"   Counters, which include the applied index
//
// Record, Commit and the other types are encoded with wire::encode(). A `seal` is only a checksum,
// computed over the row's key and an empty body (sealed_meta.hpp). In an index key, `value` is an
// encoded scalar (index_key.hpp), which contains no zero byte. In an expiry key, `key` is an
// operation id or a record key.
//
// The effects of a log entry pass through four stages:
//
//   1. Applied: record::apply(), the state machine, writes rows to a memory table through a
//      TableWriter. `applying` holds that writer from begin_applying() until publish().
//   2. Published: readers see the rows, and `applied` advances.
//   3. Flushed: `flusher` (flusher.hpp) has written the memory table to LMDB.
//   4. Durable: `env` (checkpoint.hpp) has taken a checkpoint of LMDB, and `durable` advances.
//
// The store opens at its last checkpoint, and the later entries are replayed from the log. After an
// error in apply() or sync(), `failed` stays set, and all further writes are rejected.
//
// The cluster version selects the format of the rows. `version.in_force` is the current version.
// `version.before` differs from it while the existing rows are being converted.
#include "runtime/replication/store/record_store.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/limits.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/retention.hpp"
#include "runtime/replication/store/late_rows.hpp"
#include "runtime/replication/store/record_store_impl.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {

using consensus::Entry;
using consensus::EntryKind;
using consensus::Index;
using lmdb::Txn;
using record::Counters;

// Options for the thread that loads the data file into memory. A store below `bytes_min` needs no
// loading, because normal use soon brings it into memory. `flushed_after` is how long written data
// usually takes to reach the disk. It is short, because a checkpoint syncs the file after each
// flush.
constexpr sys::PageLoader::Options page_loading{.bytes_min = 64 * limits::mib,
                                                .flushed_after = Millis{2000}};

lmdb::EnvOptions record_env_options(const RecordStoreOptions& options, const char* name,
                                    bool create) {
  lmdb::EnvOptions wanted;
  wanted.directory = options.data_directory / name;
  wanted.map_bytes = options.map_bytes;
  // Read-ahead is disabled because keys are accessed in random order. If the records are larger
  // than memory, pages that are read ahead would evict useful pages.
  wanted.flags = MDB_NORDAHEAD;
  wanted.tables_max = RecordTables::count;
  // Reader slots are needed for the open views, the idle transactions kept for reuse, two
  // checkpoints and the applier.
  wanted.readers_max = limits::record_readers_max + limits::idle_readers_max + 3;
  wanted.create = create;
  return wanted;
}

Failure earlier_write_failed() {
  return fail(Errc::io_error,
              "the record store accepts no more writes because an earlier write failed");
}

// --- opening ---

// Opens the environment in the subdirectory `name`. `table_flags` is MDB_CREATE for a new store,
// and 0 for an existing one.
Result<void> RecordStore::Impl::open(const char* name, unsigned table_flags) {
  TRY_ASSIGN(env, CheckpointedEnv::open(record_env_options(options, name, table_flags != 0),
                                        records_checkpoint_of(options.owner.incarnation),
                                        options.background));
  env.env().check_readers();
  TRY_ASSIGN(Txn txn, Txn::begin(env.env(), Txn::Kind::write));
  TRY_ASSIGN(tables, RecordTables::open(txn, table_flags));
  if (table_flags == 0) {
    TRY_ASSIGN(version, get_version(txn, tables.meta, record::newest_version(options.apply.forms)));
  }
  return txn.commit();
}

// Initialises the in-memory state from the tables. A store without a checkpoint gets its first one.
Result<void> RecordStore::Impl::load() {
  if (!env.note()) TRY(env.checkpoint({}));
  TRY_ASSIGN(const Txn txn, Txn::begin(env.env(), Txn::Kind::read));
  TRY_ASSIGN(const Counters counters, get_counters(txn, tables.meta));
  applied = durable = counters.applied_index;
  version_in_force = version.in_force;
  version_newest = version.newest();
  // Tests can inject a bug (a mutant) that delays some rows. Such rows are discarded here. A normal
  // build has none.
  if (writes_late()) late_rows(tables) = {};
  flusher.reset(counters);
  fit_memory_tables();
  return {};
}

// Limits the memory tables to the space that is left for flushing them. Only disk space above the
// reserve counts. Only 80% of the LMDB map counts, because the node rejects writes beyond that.
void RecordStore::Impl::fit_memory_tables() {
  const auto excess = [](std::uint64_t all, std::uint64_t part) {
    return all - std::min(all, part);
  };
  const std::uint64_t free = options.free_bytes(options.data_directory).value_or(0);
  flusher.fit_into(std::min({excess(free, options.free_bytes_min),
                             excess(options.map_bytes / 5 * 4, env.env().usage({}).file_bytes),
                             options.log_map_bytes}));
}

// Starts the thread that keeps the data file in memory, unless it is running. Errors are ignored,
// because the store also works without that thread, and the code that needs the file reports them.
void RecordStore::Impl::start_page_loader() {
  if (page_loader || !options.background) return;
  const auto mapping = env.env().mapping();
  auto file = sys::File::open(env.env().directory() / "data.mdb", sys::File::Mode::read);
  if (mapping && file) page_loader.emplace(*std::move(file), *mapping, page_loading);
}

Result<std::unique_ptr<RecordStore>> create_record_store(const RecordStoreOptions& options) {
  TRY(sys::make_directory(options.data_directory / records_name));
  auto impl = std::make_unique<RecordStore::Impl>(options);
  TRY(impl->files.prepare());
  TRY(impl->open(records_name, MDB_CREATE));
  {
    TRY_ASSIGN(Txn txn, Txn::begin(impl->env.env(), Txn::Kind::write));
    TRY(put_format(txn, impl->tables.meta));
    TRY(put_ownership(txn, impl->tables.meta, options.owner));
    TRY(put_counters(txn, impl->tables.meta, Counters{}));
    TRY(txn.commit());
  }
  TRY(impl->load());
  return std::make_unique<RecordStore>(std::move(impl));
}

Result<std::unique_ptr<RecordStore>> open_record_store(const RecordStoreOptions& options) {
  auto impl = std::make_unique<RecordStore::Impl>(options);
  TRY(impl->files.prepare());
  TRY(impl->open(records_name, 0));
  Ownership found;
  {
    TRY_ASSIGN(const Txn txn, Txn::begin(impl->env.env(), Txn::Kind::read));
    TRY_ASSIGN(found, get_ownership(txn, impl->tables.meta));
  }
  // A crash interrupted the formation of the cluster before the records received its ID.
  const bool unformed = !found.cluster && options.owner.cluster;
  if (unformed) found.cluster = options.owner.cluster;
  TRY(check_ownership(found, options.owner, options.data_directory / records_name));
  TRY(impl->load());
  auto store = std::make_unique<RecordStore>(std::move(impl));
  if (unformed) TRY(store->form(options.owner.cluster));
  return store;
}

Result<void> take_as_records(const RecordStoreOptions& options) {
  TRY_ASSIGN(CheckpointedEnv env,
             CheckpointedEnv::open(record_env_options(options, records_name),
                                   records_checkpoint_of(options.owner.incarnation), false));
  return env.checkpoint({});
}

Result<Index> applied_of(const RecordStoreOptions& options, const char* name) {
  TRY_ASSIGN(const CheckpointedEnv env,
             CheckpointedEnv::open(record_env_options(options, name),
                                   records_checkpoint_of(options.owner.incarnation), false));
  TRY_ASSIGN(Txn txn, Txn::begin(env.env(), Txn::Kind::write));
  TRY_ASSIGN(const RecordTables tables, RecordTables::open(txn, 0));
  TRY(get_version(txn, tables.meta, record::newest_version(options.apply.forms)));
  TRY_ASSIGN(const Counters counters, get_counters(txn, tables.meta));
  return Index{counters.applied_index};
}

// --- applying ---

Result<void> RecordStore::Impl::apply_one(TableWriter& writer, const Entry& entry,
                                          ApplyResult& result) {
  const Index before = writer.counters().applied_index;
  if (entry.index <= before) return {};
  if (entry.index != before + 1)
    return fail(Errc::internal,
                fmt::format("the log is out of order: entry {} cannot be applied after entry {}",
                            entry.index, before));
  options.apply.version = version.in_force;
  if (entry.kind == EntryKind::batch) {
    TRY_ASSIGN(const record::LogBatch batch, wire::decode_log_batch(entry.payload));
    auto outcomes =
        record::apply(writer, declarations, entry.index, entry.term, batch, options.apply);
    std::move(outcomes.begin(), outcomes.end(), std::back_inserter(result.outcomes));
  } else {
    record::apply_nothing(writer, declarations, entry.index, entry.term, options.apply);
  }
  // After a change of the cluster version, rows are converted in batches, and only at check entries
  // (the entries at which nodes compare their state hashes). A node that converted a batch at every
  // entry could not keep up with the log, and would delay clients. The leader proposes a check
  // entry on each tick while work remains.
  if (version.converts() && entry.kind == EntryKind::check)
    convert_some(writer, version, options.apply.forms);
  if (entry.kind == EntryKind::version) TRY(change_version(writer, entry));
  if (entry.kind == EntryKind::check)
    result.checks.push_back({entry.index, writer.counters().hash});
  return {};
}

// Applies an entry that changes the cluster version. An entry that is no longer valid is ignored.
Result<void> RecordStore::Impl::change_version(const TableWriter& writer, const Entry& entry) {
  TRY_ASSIGN(const record::VersionChange change, wire::decode_version_change(entry.payload.view()));
  if (change.from != version.in_force) return {};
  // The request was validated before it entered the log, but the cluster may have been paired with
  // another region since then. A paired cluster must not go back to a version without regions.
  if (change.to < record::regions_version && record::read_pairing(writer).is_paired()) return {};
  // The retention setting may also have changed since the validation, and may rule out the target
  // version. Releases with cluster version 3 did not check that here, and all releases must apply
  // an entry in the same way. The check therefore applies only to changes from later versions.
  if (change.from > record::retention_setting_version &&
      !record::retention_allows(writer, change.to))
    return {};
  const record::ClusterVersion known = record::newest_version(options.apply.forms);
  if (change.to > known)
    return fail(
        Errc::wrong_version,
        fmt::format(
            "entry {} changes the cluster version to {}, but this release supports versions only "
            "up to {}. The node's data is intact. Start a newer release on this node",
            entry.index, change.to, known));
  version = begin_conversion(version, change.to, options.apply.forms);
  // An empty store has no rows to convert.
  if (writer.counters().revision == 0) version.before = change.to;
  return {};
}

// Prepares `applying`, whose writer writes to the active memory table (`room`) and reads that
// table, the older rows in memory and LMDB. Blocks while the flush lags too far behind.
Result<void> RecordStore::Impl::begin_applying() {
  TRY_ASSIGN(Flusher::Room room, flusher.begin_applying());
  TRY_ASSIGN(Txn txn, Txn::begin(env.env(), Txn::Kind::read));
  TRY_ASSIGN(MemoryRows published, flusher.rows_over(txn));
  applying.emplace(std::move(txn), std::move(published), std::move(room), tables, options.fatal);
  if (writes_late()) applying->writer.write_late_rows();
  return {};
}

Result<void> RecordStore::Impl::apply(std::span<const Entry> entries, ApplyResult& result) {
  for (const Entry& entry : entries) {
    if (entry.index <= applied) continue;
    if (!applying) TRY(begin_applying());
    TRY(apply_one(applying->writer, entry, result));
    result.changed.merge(applying->writer.changed());
    if (applying->is_full()) publish();
  }
  if (applying) publish();
  result.applied = applied;
  result.work_left =
      !declarations.index_work().empty() || version.converts() || declarations.is_expiry_behind();
  return {};
}

// Makes the rows applied since begin_applying() visible to readers.
void RecordStore::Impl::publish() {
  applying->writer.finish();
  const Counters counters = applying->writer.counters();
  applying.reset();
  flusher.publish(counters, version);
  version_in_force = version.in_force;
  version_newest = version.newest();
  applied = counters.applied_index;
}

// --- public methods ---

RecordStore::RecordStore(std::unique_ptr<Impl> impl) : impl_{std::move(impl)} {}

// The final checkpoint saves the next start from replaying the log. If the checkpoint fails, no
// data is lost, because the log holds the missing entries.
RecordStore::~RecordStore() {
  if (!impl_ || impl_->failed || impl_->applied == impl_->durable) return;
  if (const auto synced = sync(); !synced)
    log_warn("store", "cannot write a final checkpoint while closing the record store: {}",
             to_string(synced.error()));
}

Result<ApplyResult> RecordStore::apply(std::span<const Entry> entries, Flush when) {
  if (impl_->failed) return earlier_write_failed();
  // The flag is set first, so that it also stays set if the fatal handler throws an exception.
  impl_->failed = true;
  ApplyResult result;
  TRY(impl_->apply(entries, result));
  if (when == Flush::at_once) TRY(impl_->flusher.flush());
  impl_->failed = false;
  return result;
}

Result<void> RecordStore::flush() {
  if (impl_->failed) return earlier_write_failed();
  return impl_->flusher.flush();
}

record::ClusterVersion RecordStore::version() const {
  return impl_->version_in_force;
}

record::ClusterVersion RecordStore::newest_row_version() const {
  return impl_->version_newest;
}

Index RecordStore::applied() const {
  return impl_->applied;
}

Index RecordStore::durable_applied() const {
  return MUTANT(compaction_past_durable_applied) ? impl_->applied : impl_->durable;
}

Result<void> RecordStore::sync() {
  if (impl_->failed) return earlier_write_failed();
  impl_->failed = true;
  if (!MUTANT(checkpoint_without_flush)) TRY(impl_->flusher.flush_and_stop());
  TRY(impl_->env.checkpoint({}));
  impl_->failed = false;
  impl_->durable = applied();
  return {};
}

Result<void> RecordStore::sync_in_background() {
  if (impl_->failed) return earlier_write_failed();
  // Without background threads, the checkpoint is taken on this thread, if one is needed.
  if (!impl_->options.background) return impl_->applied == impl_->durable ? flush() : sync();
  // The thread that loads the data file into memory is started here, because only a serving node
  // calls this method. A tool that opens the store does not.
  impl_->start_page_loader();
  impl_->fit_memory_tables();
  return impl_->flusher.tick();
}

std::uint64_t RecordStore::bytes_used() const {
  return usage().used_bytes;
}

StoreUsage RecordStore::usage() const {
  return impl_->usage();
}

StoreUsage RecordStore::Impl::usage() {
  const std::lock_guard guard{mutex};
  if (!switching && !gone) {
    const auto usage = env.env().usage({tables.records, tables.history, tables.commits,
                                        tables.operations, tables.collections, tables.balances,
                                        tables.index, tables.expiry, tables.meta});
    known_usage = {usage.used_bytes, usage.file_bytes, usage.map_bytes};
  }
  return known_usage;
}

Result<void> RecordStore::form(ClusterId cluster) {
  if (impl_->failed) return earlier_write_failed();
  TRY(impl_->flusher.flush_and_stop());
  TRY_ASSIGN(Txn txn, Txn::begin(impl_->env.env(), Txn::Kind::write));
  TRY_ASSIGN(Ownership owner, get_ownership(txn, impl_->tables.meta));
  owner.cluster = cluster;
  TRY(put_ownership(txn, impl_->tables.meta, owner));
  TRY(txn.commit());
  impl_->options.owner.cluster = cluster;
  return impl_->env.checkpoint({});
}

}  // namespace mainstay::store
