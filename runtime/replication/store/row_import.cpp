// An import drives the internals of a record store (`records`) directly, in four steps:
//
//   1. begin() locks the directory, writes a marker file and creates empty tables.
//   2. add() passes the backup's rows to a RowAppender, which bulk-loads them into LMDB.
//      end_rows() compares the sum of their hashes with the backup's state hash.
//   3. apply() replays the old log as a node would. The rows go to a memory table through the
//      TableWriter that writer() returns, and `records->flusher` writes them to LMDB.
//   4. finish() applies a few log entries of its own, and then writes the checkpoint, the new
//      log and the identity file.
//
// A store normally stops the process when it finds corrupted data. Here, throw_damage() throws an
// exception instead, which or_damage() turns back into an error.
#include "runtime/replication/store/row_import.hpp"

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/assert.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/replication/consensus/log_order.hpp"
#include "runtime/replication/store/damage.hpp"
#include "runtime/replication/store/data_directory.hpp"
#include "runtime/replication/store/record_store_impl.hpp"
#include "runtime/replication/store/row_appender.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "runtime/sys/directory_lock.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {

using consensus::Entry;
using lmdb::Txn;
using record::Action;
using record::Counters;
using std::filesystem::path;

namespace {

// The files and subdirectories whose presence means that a directory holds node data.
constexpr const char* identity_names[] = {"identity.json", "identity-copy.json"};
constexpr const char* other_names[] = {log_name,         records_name,   next_records_name,
                                       old_records_name, snapshots_name, evidence_name,
                                       damage_note_name};

template <std::size_t count>
// Returns the first of `names` that exists in the directory, or null.
const char* first_in(const path& directory, const char* const (&names)[count]) {
  const auto is_there = [&directory](const char* name) {
    std::error_code error;
    return std::filesystem::exists(directory / name, error);
  };
  const auto found = std::find_if(std::begin(names), std::end(names), is_there);
  return found == std::end(names) ? nullptr : *found;
}

// Groups the actions into as few commands as the size limit allows, and gives each command an
// idempotency key (`operation`).
record::Batch batch_of(const std::vector<Action>& actions, const Counters& counters) {
  record::Batch batch;
  // A declaration must be the only action of its command.
  const auto declares = [&actions](std::size_t i) {
    return actions[i].kind == record::ActionKind::declare;
  };
  for (std::size_t at = 0, end = 0; at < actions.size(); at = end) {
    const std::size_t limit = std::min(actions.size(), at + limits::transaction_actions_max);
    end = at + 1;
    while (end < limit && !declares(at) && !declares(end)) ++end;
    record::Command& command = batch.commands.emplace_back();
    // The id depends only on the restored state, so that two restores of the same data end with the
    // same state hash.
    command.operation = fmt::format("restore-{}-{}", hex_of(counters.hash), at);
    command.request_hash = xxh3_128(command.operation);
    command.actions.assign(actions.begin() + static_cast<std::ptrdiff_t>(at),
                           actions.begin() + static_cast<std::ptrdiff_t>(end));
  }
  return batch;
}

}  // namespace

struct RowImport::Impl {
  StoreOptions options;
  Identity identity;
  std::optional<sys::LockFile> lock;
  bool writes = false;  // True if the destructor must remove the written files.
  // The record store that is being filled. It gets no checkpoint until finish(), because the data
  // of an interrupted import is useless anyway. Until the first checkpoint, LMDB can also reuse the
  // pages that replayed entries free.
  std::unique_ptr<RecordStore::Impl> records;
  std::optional<RowAppender> appender;  // The appender exists until end_rows().
  std::uint8_t last_table = 0;
  std::string last_key;
  // The state hash of the rows added so far.
  Hash128 sum{};
  // The command that makes the restored cluster the second region of a pair. join_as() sets it, and
  // finish() applies it.
  std::optional<record::Command> joining;

  ~Impl();
  Result<void> remove_all() const;
  Result<void> begin(bool background);
  Result<void> add(const StoredRow& row);
  Result<void> end_rows(const Counters& counters, std::uint32_t format);
  Result<TableWriter*> writer() const;
  Result<Counters> apply(std::span<const Entry> entries) const;
  Result<Counters> finish(ClusterId cluster, const LastActions& last_actions,
                          const FirstMembership& first_membership);
  Result<void> settle_pairing() const;
  Result<void> run(const LastActions& last_actions) const;
  Result<void> run(record::Batch batch) const;
  Result<void> begin_log(const Counters& counters, const consensus::Membership& initial) const;
};

RowImport::Impl::~Impl() {
  if (!writes) return;
  appender.reset();
  records.reset();
  if (const auto removed = remove_all(); !removed)
    log_warn("store", "cannot remove the partly restored data: {}", to_string(removed.error()));
}

// The marker file of the running restore is removed last. Without it, the remaining files would be
// mistaken for a corrupted data directory.
Result<void> RowImport::Impl::remove_all() const {
  for (const char* name : identity_names) TRY(sys::remove_durably(options.directory / name));
  for (const char* name : other_names) TRY(sys::remove_durably(options.directory / name));
  return sys::remove_durably(options.directory / restoring_name);
}

Result<void> RowImport::Impl::begin(bool background) {
  TRY(sys::make_directory(options.directory));
  TRY_ASSIGN(lock, sys::lock_directory(options.directory));
  TRY(check_empty(options.directory));
  writes = true;
  TRY(sys::write_file_durably(
      options.directory / restoring_name,
      "`mainstay restore cluster` is writing to this directory, or was interrupted. If it was "
      "interrupted, run it again or empty this directory.\n"));
  TRY(clear_parts(options.directory));
  TRY(sys::make_directory(options.directory / records_name));
  records = std::make_unique<RecordStore::Impl>(record_options_of(options, identity));
  TRY(records->open(records_name, MDB_CREATE));
  appender.emplace(records->env.env(), background);
  return {};
}

Result<void> RowImport::Impl::add(const StoredRow& row) {
  TRY_ASSIGN(const Hash128 hash, hash_of(row));
  if (std::tie(row.table, row.key) <= std::tuple(last_table, std::string_view{last_key}))
    return fail(Errc::corrupt,
                "cannot restore the data because the database rows in the backup are out of order");
  sum = mainstay::add(sum, hash);
  last_table = row.table;
  last_key = row.key;
  return appender->add(records->tables.of(static_cast<Table>(row.table)), row.key, row.value);
}

Result<void> RowImport::Impl::end_rows(const Counters& counters, std::uint32_t format) {
  if (sum != counters.hash)
    return fail(Errc::corrupt,
                fmt::format("the restored data differs from the backup: the restored rows have the "
                            "state hash {}, but the backup has the state hash {}",
                            hex_of(sum), hex_of(counters.hash)));
  // Derive the cluster version from the backup's data format. Both numbers advance together, and
  // format_of(1) is the format of version 1. Setting `before` to the same version means that no
  // conversion of rows is in progress.
  records->version.in_force = records->version.before = format - format_of(1) + 1;
  TRY(appender->finish());
  appender.reset();
  TRY_ASSIGN(Txn txn, Txn::begin(records->env.env(), Txn::Kind::write));
  TRY(put_version(txn, records->tables.meta, records->version));
  TRY(put_counters(txn, records->tables.meta, counters));
  TRY(txn.commit());
  records->applied = counters.applied_index;
  records->flusher.reset(counters);
  return {};
}

// Returns the writer for the next entry, through which the current state can also be read. Applying
// entries destroys the writer, so call this function again afterwards.
Result<TableWriter*> RowImport::Impl::writer() const {
  ASSERT_MSG(!appender, "end_rows() comes first");
  if (!records->applying) TRY(records->begin_applying());
  return &records->applying->writer;
}

Result<Counters> RowImport::Impl::apply(std::span<const Entry> entries) const {
  TRY_ASSIGN(const TableWriter* const at, writer());
  const Counters before = at->counters();
  const auto is_there = [&before](const Entry& entry) {
    return entry.index <= before.applied_index;
  };
  const auto fresh = std::find_if_not(entries.begin(), entries.end(), is_there);
  TRY(consensus::check_order(before.applied_index, before.applied_term, {fresh, entries.end()}));
  ApplyResult unused;
  TRY(records->apply(entries, unused));
  TRY_ASSIGN(const TableWriter* after, writer());
  return after->counters();
}

Result<Counters> RowImport::Impl::finish(ClusterId cluster, const LastActions& last_actions,
                                         const FirstMembership& first_membership) {
  identity.cluster = cluster;
  TRY_ASSIGN(TableWriter* const first, writer());
  Counters counters = first->counters();
  // Continue at the next multiple of `restored_revisions`, so that no revision that a client saw in
  // the old cluster is reused.
  counters.revision =
      (counters.revision / record::restored_revisions + 1) * record::restored_revisions;
  if (!MUTANT(revisions_not_raised)) first->set_counters(counters);
  TRY(settle_pairing());
  TRY(run(last_actions));
  TRY_ASSIGN(const TableWriter* last, writer());
  counters = last->counters();
  // Make all rows durable, together with the identity of their new owner.
  records->publish();
  TRY(records->flusher.flush_and_stop());
  TRY_ASSIGN(Txn txn, Txn::begin(records->env.env(), Txn::Kind::write));
  TRY(put_ownership(txn, records->tables.meta, record_options_of(options, identity).owner));
  TRY(txn.commit());
  TRY(records->env.checkpoint({}));
  records.reset();
  TRY(begin_log(counters, first_membership(counters)));
  TRY(sys::remove_durably(options.directory / restoring_name));
  // Writing the identity turns the directory into a node's data directory.
  TRY(write_identity(options.directory, {identity, Phase::ready, {}}));
  writes = false;
  return counters;
}

// The backup may come from a cluster that is paired with another region, and the restored copy must
// never act as that original cluster. This function therefore applies the command from join_as(),
// which makes the copy the second region, or else a command that ends the pairing.
Result<void> RowImport::Impl::settle_pairing() const {
  TRY_ASSIGN(const TableWriter* view, writer());
  if (!joining && !record::read_pairing(*view).is_paired()) return {};
  record::Batch batch;
  record::Command& command = batch.commands.emplace_back(joining.value_or(record::unpair_copy()));
  command.operation = fmt::format("restore-{}-region", hex_of(view->counters().hash));
  command.request_hash = xxh3_128(command.operation);
  return run(std::move(batch));
}

// Applies the actions that `last_actions` returns, in as many additional log entries as they need.
Result<void> RowImport::Impl::run(const LastActions& last_actions) const {
  TRY_ASSIGN(const TableWriter* view, writer());
  // A new log entry is started after this many actions. The limit is high enough for an ordinary
  // restore to need only one entry, so that the tools of all releases write the same state.
  constexpr std::size_t entry_actions_max = 16 * limits::transaction_actions_max;
  record::Batch all = batch_of(last_actions(*view), view->counters()), some;
  std::size_t actions = 0;
  for (record::Command& command : all.commands) {
    actions += command.actions.size();
    some.commands.push_back(std::move(command));
    if (actions < entry_actions_max) continue;
    TRY(run(std::exchange(some, {})));
    actions = 0;
  }
  return run(std::move(some));
}

// Applies the batch as one additional entry. The restored node's log begins after the last such
// entry.
Result<void> RowImport::Impl::run(record::Batch batch) const {
  TRY_ASSIGN(const TableWriter* view, writer());
  const Counters counters = view->counters();
  batch.version = static_cast<std::uint16_t>(records->version.in_force);
  if (batch.commands.empty()) return {};
  Entry entry;
  entry.index = counters.applied_index + 1;
  entry.term = counters.applied_term;
  entry.kind = consensus::EntryKind::batch;
  entry.payload = Bytes{wire::encode_log_batch(0, {Bytes{wire::encode(batch)}})};
  ApplyResult done;
  TRY(records->apply({&entry, 1}, done));
  for (const record::BatchOutcome& one : done.outcomes)
    for (const record::Outcome& outcome : one.outcomes)
      if (outcome.refused) return fail(*outcome.refused, outcome.detail);
  return {};
}

// Creates an empty log that starts after the last applied entry, as if a snapshot had been
// installed.
Result<void> RowImport::Impl::begin_log(const Counters& counters,
                                        const consensus::Membership& initial) const {
  TRY_ASSIGN(const auto log, create_log_store(log_options_of(options, identity)));
  consensus::Persist start;
  start.hard_state = consensus::HardState{counters.applied_term, {}};
  start.snapshot = consensus::SnapshotMeta{
      counters.applied_index, counters.applied_term, initial, "restored", 0, {}};
  return log->write({&start});
}

// --- public methods ---

Result<void> RowImport::check_empty(const path& directory) {
  const char* found = first_in(directory, identity_names);
  // The remains of an interrupted restore count as empty.
  if (found == nullptr && first_in(directory, {restoring_name}) != nullptr) return {};
  if (found == nullptr) found = first_in(directory, other_names);
  if (found == nullptr) return {};
  return fail(Errc::conflict,
              fmt::format("'{}' already contains node data ('{}'), but a restore requires an empty "
                          "directory. Stop the node and move its data directory away",
                          directory.string(), found));
}

Result<std::unique_ptr<RowImport>> RowImport::begin(const StoreOptions& options, Random& random) {
  auto impl = std::make_unique<Impl>();
  impl->options = options;
  impl->options.background = false;
  impl->options.fatal = throw_damage();
  impl->identity = {{}, options.node, draw_incarnation(random)};
  TRY(impl->begin(options.background));
  return std::unique_ptr<RowImport>{new RowImport{std::move(impl)}};
}

RowImport::RowImport(std::unique_ptr<Impl> impl) : impl_{std::move(impl)} {}
RowImport::~RowImport() = default;

Incarnation RowImport::incarnation() const {
  return impl_->identity.incarnation;
}

Result<void> RowImport::add(const StoredRow& row) {
  return impl_->add(row);
}

Result<void> RowImport::end_rows(const Counters& counters, std::uint32_t format) {
  return impl_->end_rows(counters, format);
}

Result<Counters> RowImport::apply(std::span<const Entry> entries) {
  return or_damage([&] { return impl_->apply(entries); });
}

Result<const record::StateReader*> RowImport::view() {
  TRY_ASSIGN(const record::StateReader* const view, impl_->writer());
  return view;
}

Result<void> RowImport::join_as(const std::string& name, ClusterId peer) {
  TRY_ASSIGN(const record::StateReader* const copy, view());
  record::Command command = record::join_region(name, copy->counters().revision, to_string(peer));
  TRY(record::check_region_command(*copy, command, 0));
  impl_->joining = std::move(command);
  return {};
}

Result<Counters> RowImport::finish(const consensus::Formed& cluster,
                                   const LastActions& last_actions) {
  return finish(cluster.cluster, last_actions,
                [&cluster](const Counters&) { return cluster.initial; });
}

Result<Counters> RowImport::finish(ClusterId cluster, const LastActions& last_actions,
                                   const FirstMembership& first_membership) {
  return or_damage([&] { return impl_->finish(cluster, last_actions, first_membership); });
}

}  // namespace mainstay::store
