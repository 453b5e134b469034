// A rehearsal involves two processes. The running node calls stage_rehearsal(), which copies a
// snapshot and the later log entries to rehearsal/. The tested release then calls rehearse(), which
// opens that copy as a NodeStore, applies the log and tests a version change.
//
// A store normally stops the process when it finds corrupted data. For the copy, throw_damage()
// throws an exception instead, which or_damage() turns back into an error.
#include "runtime/replication/store/rehearsal.hpp"

#include <fmt/format.h>

#include "runtime/base/log.hpp"
#include "runtime/replication/store/damage.hpp"
#include "runtime/replication/store/data_directory.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {

namespace {

constexpr const char* rehearsal_name = "rehearsal";
// The copy needs free space of this multiple of its size, because it grows while entries are
// applied and rows are converted.
constexpr std::uint64_t copy_growth_factor = 2;
// The copy is synced in pieces of this size, so that a flush of the node's log waits for at most
// one piece.
constexpr std::size_t copy_piece_bytes = limits::mib;
constexpr std::size_t checks_at_once = 64;

Failure given_up() {
  return fail(Errc::busy, "the upgrade rehearsal was cancelled");
}

Result<record::Counters> counters_in(const RecordStore& records) {
  TRY_ASSIGN(const auto view, records.read());
  return view->state().counters();
}

// --- making the copy, in the running node ---

Result<void> check_room_for_copy(NodeStore& node) {
  const StoreOptions& options = node.options();
  TRY_ASSIGN(const std::uint64_t free, options.free_bytes(options.directory));
  const std::uint64_t wanted =
      copy_growth_factor * (node.records().bytes_used() + node.log().usage().used_bytes) +
      options.free_bytes_resume;
  if (free >= wanted) return {};
  return fail(
      Errc::storage_full,
      fmt::format(
          "the copy of the data needs {} MiB of free space in '{}', but only {} MiB are free",
          wanted / limits::mib, options.directory.string(), free / limits::mib));
}

// Returns the snapshot from which the copy starts. Its index is 0 if the log is complete and no
// snapshot is needed.
Result<consensus::SnapshotMeta> beginning_of(NodeStore& node) {
  const consensus::Index first = node.log().first_index();
  if (first == 1) return consensus::SnapshotMeta{};
  consensus::SnapshotMeta snapshot = node.log().snapshot();
  if (snapshot.index + 1 >= first && node.records().holds_snapshot(snapshot.id)) return snapshot;
  return fail(Errc::busy,
              "the upgrade rehearsal needs a snapshot, but the node has not taken one yet");
}

Result<void> copy_records(const sys::Path& from, const consensus::SnapshotMeta& snapshot,
                          const RecordStoreOptions& to, const GoOn& go_on) {
  if (snapshot.index == 0) {
    TRY(create_record_store(to));
    return {};
  }
  // The open file stays readable even if the node replaces this snapshot with a later one.
  TRY_ASSIGN(const sys::File made, sys::File::open(from / snapshots_name / (snapshot.id + ".snap"),
                                                   sys::File::Mode::read));
  const sys::Path folder = to.data_directory / records_name;
  TRY(sys::make_directory(folder));
  TRY_ASSIGN(sys::File file, sys::File::open(folder / "data.mdb", sys::File::Mode::create));
  for (std::uint64_t offset = 0; offset < snapshot.bytes; offset += copy_piece_bytes) {
    if (!go_on()) return given_up();
    TRY_ASSIGN(const std::string piece, made.read_at(offset, copy_piece_bytes));
    TRY(file.write_at(offset, piece));
    TRY(file.sync());
  }
  return take_as_records(to);
}

// Copies the entries between the snapshot and `end`, and returns their total size in bytes.
Result<std::uint64_t> copy_log(const LogStore& from, const consensus::SnapshotMeta& snapshot,
                               const record::Counters& end, const LogStoreOptions& to,
                               const GoOn& go_on) {
  TRY_ASSIGN(const auto log, create_log_store(to));
  consensus::Persist start;
  start.hard_state = consensus::HardState{end.applied_term, {}};
  if (snapshot.index != 0) start.snapshot = snapshot;
  TRY(log->write({&start}));
  std::uint64_t bytes = 0;
  while (log->last_index() < end.applied_index) {
    if (!go_on()) return given_up();
    consensus::Persist more;
    TRY_ASSIGN(more.entries,
               from.read(log->last_index() + 1, end.applied_index + 1, copy_piece_bytes));
    if (more.entries.empty())
      return fail(
          Errc::busy,
          "the upgrade rehearsal cannot start until the latest log entries are written to disk");
    for (const consensus::Entry& entry : more.entries) bytes += entry.bytes();
    TRY(log->write({&more}));
  }
  return bytes;
}

Result<Staged> stage(NodeStore& node, const GoOn& go_on) {
  TRY(check_room_for_copy(node));
  TRY_ASSIGN(const consensus::SnapshotMeta snapshot, beginning_of(node));
  Staged staged;
  TRY_ASSIGN(staged.end, counters_in(node.records()));
  staged.entries = staged.end.applied_index - snapshot.index;
  StoreOptions there = node.options();
  there.directory /= rehearsal_name;
  there.background = false;
  there.fatal = throw_damage();
  const Identity& owner = node.identity();
  TRY(sys::make_directory(there.directory));
  TRY(copy_records(node.directory(), snapshot, record_options_of(there, owner), go_on));
  TRY_ASSIGN(staged.bytes,
             copy_log(node.log(), snapshot, staged.end, log_options_of(there, owner), go_on));
  staged.bytes += snapshot.bytes;
  TRY(write_identity(there.directory, {owner, Phase::ready, {}}));
  return staged;
}

// --- applying the copy, in the tested release ---

// Applies entries and triggers checkpoints. Without checkpoints, LMDB could never reuse a page of
// the file.
Result<ApplyResult> apply_to_copy(RecordStore& records, std::span<const consensus::Entry> entries) {
  TRY_ASSIGN(ApplyResult result, records.apply(entries));
  TRY(records.sync_in_background());
  return result;
}

Result<void> apply_whole_log(NodeStore& copy) {
  const consensus::Index last = copy.log().last_index();
  while (copy.records().applied() < last) {
    TRY_ASSIGN(const auto entries,
               copy.log().read(copy.records().applied() + 1, last + 1, limits::append_bytes_max));
    TRY(apply_to_copy(copy.records(), entries));
  }
  return {};
}

// Changes the cluster version as a leader would, with a version entry. It then applies batches of
// check entries, which compute the state hash and drive the conversion, indexing and expiry work.
// Returns the state hash once no work is left and a whole batch has not changed the hash.
Result<Hash128> go_to_version(RecordStore& records, record::ClusterVersion version) {
  TRY_ASSIGN(const record::Counters counters, counters_in(records));
  consensus::Entry entry;
  entry.index = counters.applied_index + 1;
  entry.term = counters.applied_term;
  entry.kind = consensus::EntryKind::version;
  entry.payload = Bytes{wire::encode(record::VersionChange{records.version(), version})};
  if (version != records.version()) TRY(apply_to_copy(records, {&entry, 1}));
  entry.kind = consensus::EntryKind::check;
  entry.payload = {};
  for (std::vector<consensus::Entry> checks(checks_at_once, entry);;) {
    consensus::Index index = records.applied();
    for (consensus::Entry& check : checks) check.index = ++index;
    TRY_ASSIGN(const ApplyResult result, apply_to_copy(records, checks));
    const Hash128 hash = result.checks.back().hash;
    if (!result.work_left && hash == result.checks.front().hash) return hash;
  }
}

// Tests a rollback. The records are converted to the version `newest` and back, and must then have
// their previous state hash. scrub() verifies all rows after each direction.
Result<void> go_up_and_down(RecordStore& records, record::ClusterVersion newest) {
  const record::ClusterVersion version = records.version();
  if (version == newest) return {};
  TRY_ASSIGN(const Hash128 before, go_to_version(records, version));
  TRY(go_to_version(records, newest));
  TRY(records.scrub());
  TRY_ASSIGN(const Hash128 after, go_to_version(records, version));
  if (after == before) return records.scrub();
  return fail(Errc::corrupt, fmt::format("the rollback test failed: converting the records to "
                                         "cluster version {} and back to version {} changed them",
                                         newest, version));
}

}  // namespace

Result<Staged> stage_rehearsal(NodeStore& node, const GoOn& go_on) {
  clear_rehearsal(node.directory());
  auto staged = or_damage([&] { return stage(node, go_on); });
  // `not_found` means that the node has replaced its snapshot meanwhile, so a retry can succeed.
  if (!staged && staged.error().code == Errc::not_found)
    return fail(Errc::busy, staged.error().message);
  return staged;
}

void clear_rehearsal(const std::filesystem::path& data_directory) {
  if (const auto removed = sys::remove_durably(data_directory / rehearsal_name); !removed)
    log_warn(
        "store",
        "cannot remove the temporary copy of the data that was made for an upgrade rehearsal: {}",
        removed.error().message);
}

Result<record::Counters> rehearse(StoreOptions options, Random& random,
                                  record::ClusterVersion lowest) {
  options.directory /= rehearsal_name;
  options.starts_over = false;
  options.fatal = throw_damage();
  TRY_ASSIGN(const auto identity, read_identity(options.directory));
  if (!identity)
    return fail(Errc::not_found,
                "cannot rehearse the upgrade because there is no copy of the node's data in '" +
                    options.directory.string() +
                    "'. The node creates the copy during `mainstay upgrade run`");
  return or_damage([&]() -> Result<record::Counters> {
    TRY_ASSIGN(const auto copy, NodeStore::open(options, random));
    TRY(apply_whole_log(*copy));
    // The first leader of this release would raise the version, which rules out a rollback.
    if (const record::ClusterVersion version = copy->records().version(); version < lowest)
      return fail(Errc::conflict,
                  fmt::format("the cluster has version {}, but this release needs version {} or "
                              "later. Run `mainstay upgrade finalize`, and then start the upgrade "
                              "again",
                              version, lowest));
    TRY_ASSIGN(const record::Counters end, counters_in(copy->records()));
    TRY(go_up_and_down(copy->records(), record::newest_version(options.apply.forms)));
    return end;
  });
}

std::string rehearsed_line(const record::Counters& counters) {
  return fmt::format("behind entry {} the state hash is {}\n", counters.applied_index,
                     hex_of(counters.hash));
}

}  // namespace mainstay::store
