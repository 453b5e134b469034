// Opens, creates and resets a node's data directory. The directory has two "parts": the Raft log
// (LogStore) and the records (RecordStore).
//
// identity.json, which `IdentityFile` holds in memory, stores a phase. The phase tells open() how
// to continue after a crash:
//
//   initialising    Any leftovers are removed, and empty parts are created. Next: `ready`.
//   ready           The parts are opened. If they are corrupted, the node may start over.
//   starting_over   The parts are moved to evidence/, and the node gets a new incarnation
//                   (the random ID of its data). Next: `initialising`.
//
// A process that stops because of corrupted or unreadable data leaves a file, the "damage note",
// for the next process.
#include "runtime/replication/store/node_store.hpp"

#include <fmt/format.h>

#include "runtime/base/log.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/replication/store/commit_note.hpp"
#include "runtime/replication/store/data_directory.hpp"
#include "runtime/replication/store/rehearsal.hpp"
#include "runtime/replication/store/watermark.hpp"
#include "runtime/sys/directory_lock.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/map_fault.hpp"

namespace mainstay::store {

struct NodeStore::Impl {
  explicit Impl(const StoreOptions& wanted)
      : options{wanted}, watermark{wanted.free_bytes_min, wanted.free_bytes_resume} {
    if (!options.free_bytes) options.free_bytes = sys::free_bytes;
  }

  StoreOptions options;
  std::optional<sys::LockFile> lock;
  IdentityFile file;
  std::unique_ptr<LogStore> log;
  std::unique_ptr<RecordStore> records;
  // Decides whether the free space counts as low, with the two thresholds from the options.
  Watermark watermark;

  LogStoreOptions log_options() const { return log_options_of(options, file.identity); }
  RecordStoreOptions record_options() const { return record_options_of(options, file.identity); }
  // Durably writes the identity file with this phase.
  Result<void> save(Phase phase);
  Result<void> open(Random& random);
  Result<void> read_or_make_identity(Random& random);
  Result<void> open_parts();
  Result<void> create_parts();
  Result<void> set_aside(Random& random);
  bool may_start_over(const Error& error) const;
  Result<void> settle_snapshots();
};

Result<void> NodeStore::Impl::save(Phase phase) {
  file.phase = phase;
  if (phase != Phase::starting_over) file.reason.clear();
  return write_identity(options.directory, file);
}

Result<void> NodeStore::Impl::read_or_make_identity(Random& random) {
  TRY_ASSIGN(auto found, read_identity(options.directory, options.node));
  if (!found) {
    TRY(check_fresh(options.directory));
    file.identity = Identity{{}, options.node, draw_incarnation(random)};
    return save(Phase::initialising);
  }
  file = *std::move(found);
  if (file.identity.node != options.node)
    return fail(Errc::wrong_cluster,
                fmt::format("the data directory '{}' belongs to node {}, but this is node {}. "
                            "Correct the node ID or the data directory in the configuration "
                            "(node.id, data.directory)",
                            options.directory.string(), to_string(file.identity.node),
                            to_string(options.node)));
  if (is_written(options.directory, file)) return {};
  log_warn("store",
           "one of the two identity files in the data directory was missing or corrupted. The node "
           "is restoring it from the intact copy");
  return write_identity(options.directory, file);
}

Result<void> NodeStore::Impl::open(Random& random) {
  TRY(sys::make_directory(options.directory));
  if (options.locked) {
    TRY_ASSIGN(lock, sys::lock_directory(options.directory));
  }
  TRY(read_or_make_identity(random));
  if (file.phase == Phase::starting_over) TRY(set_aside(random));
  if (file.phase == Phase::initialising) return create_parts();
  // If a read error in LMDB's memory map ended an earlier process, that location is tested first,
  // so that LMDB does not hit it again.
  auto opened = sys::check_noted_fault(options.directory / damage_note_name);
  if (opened) opened = open_parts();
  if (opened || !may_start_over(opened.error())) return opened;
  log.reset();
  records.reset();
  file.reason = opened.error().message;
  TRY(save(Phase::starting_over));
  TRY(set_aside(random));
  return create_parts();
}

// Returns true if the node may respond to `error` by setting its data aside and rejoining as a new
// member. I/O errors do not qualify, because an operator must inspect a failing disk.
//
// Starting over also deletes the older data in evidence/, which may be the best copy that exists.
// If there is such data, the current incarnation must therefore have applied a committed entry.
// That proves that a leader, and with it a quorum, has accepted this node again.
bool NodeStore::Impl::may_start_over(const Error& error) const {
  // Here `wrong_cluster` means that the log or the records were copied from another node. A
  // directory that belongs entirely to another node was rejected earlier.
  const bool is_damage = error.code == Errc::corrupt || error.code == Errc::wrong_cluster;
  std::error_code unknown;
  const auto evidence = options.directory / evidence_name;
  const bool has_evidence =
      std::filesystem::exists(evidence, unknown) && !std::filesystem::is_empty(evidence, unknown);
  return options.starts_over && is_damage && file.identity.cluster &&
         (!has_evidence || has_noted_commit(options.directory, file.identity.incarnation));
}

// Moves the log and the records to evidence/, and gives the node a new incarnation.
Result<void> NodeStore::Impl::set_aside(Random& random) {
  log_warn("store",
           "this node is moving its local data to a separate directory and will rejoin the cluster "
           "as a new member. Reason: {}",
           file.reason);
  TRY(move_to_evidence(options.directory, file.identity.incarnation, file.reason));
  // With an identity file, the moved data is a data directory that `mainstay backup rescue`
  // accepts.
  TRY(write_identity(
      options.directory / evidence_name / fmt::format("{:016x}", file.identity.incarnation.value),
      {file.identity, Phase::ready, {}}));
  TRY(sys::remove_durably(options.directory / damage_note_name));
  file.identity.incarnation = draw_incarnation(random);
  return save(Phase::initialising);
}

Result<void> NodeStore::Impl::create_parts() {
  TRY(clear_parts(options.directory));
  TRY_ASSIGN(log, create_log_store(log_options()));
  TRY_ASSIGN(records, create_record_store(record_options()));
  return save(Phase::ready);
}

// Opens the log and the records, and completes any work that a crash interrupted: forming the
// cluster, or installing a snapshot (settle_records()).
Result<void> NodeStore::Impl::open_parts() {
  std::error_code error;
  if (!std::filesystem::exists(options.directory / log_name, error))
    return fail(
        Errc::corrupt,
        fmt::format("'{}' is missing from the data directory. Without its log, this node may have "
                    "lost votes and acknowledged writes. Move the directory away and start the "
                    "node with an empty directory, so that it rejoins as a new member",
                    (options.directory / log_name).string()));
  ClusterId formed;
  TRY_ASSIGN(log, open_log_store(log_options(), &formed));
  // The log's cluster id differs from the identity file's if a crash interrupted form(), which
  // updates the log first.
  const bool forming = formed != file.identity.cluster;
  file.identity.cluster = formed;
  TRY(settle_records(record_options(), log->first_index() - 1));
  TRY_ASSIGN(records, open_record_store(record_options()));
  if (forming) TRY(save(Phase::ready));
  if (records->applied() > log->last_index())
    return fail(Errc::corrupt,
                fmt::format("the log has lost entries: the records in '{}' include entry {}, but "
                            "the log ends at entry {}. Move the directory away and start the node "
                            "with an empty directory, so that it rejoins as a new member",
                            options.directory.string(), records->applied(), log->last_index()));
  return settle_snapshots();
}

// Makes the snapshot files agree with the log's metadata after a restart. The log's checkpoint may
// predate the last snapshot, whose file is then unreferenced and is deleted. Only the snapshot that
// the log offers to peers is kept. If its file is missing, the offer is withdrawn.
Result<void> NodeStore::Impl::settle_snapshots() {
  const consensus::SnapshotMeta offered = log->snapshot();
  TRY(records->prune_snapshots({offered.index}));
  if (offered.index == 0 || records->holds_snapshot(offered.id)) return {};
  return log->set_snapshot({});
}

// --- public methods ---

Result<std::unique_ptr<NodeStore>> NodeStore::open(const StoreOptions& options, Random& random) {
  auto impl = std::make_unique<Impl>(options);
  TRY(impl->open(random));
  clear_backups(options.directory);
  clear_rehearsal(options.directory);
  return std::unique_ptr<NodeStore>{new NodeStore{std::move(impl)}};
}

NodeStore::NodeStore(std::unique_ptr<Impl> impl) : impl_{std::move(impl)} {}
NodeStore::~NodeStore() = default;

const StoreOptions& NodeStore::options() const {
  return impl_->options;
}

const std::filesystem::path& NodeStore::directory() const {
  return impl_->options.directory;
}

const Identity& NodeStore::identity() const {
  return impl_->file.identity;
}

Result<void> NodeStore::form(ClusterId cluster, const consensus::Membership& initial) {
  Identity& identity = impl_->file.identity;
  if (identity.cluster == cluster && impl_->log->first_index() == 1 &&
      impl_->log->start_membership() == initial)
    return {};
  if (identity.cluster)
    return fail(Errc::conflict, fmt::format("this node already belongs to cluster {}",
                                            to_string(identity.cluster)));
  TRY(impl_->log->form(cluster, initial));
  TRY(impl_->records->form(cluster));
  identity.cluster = cluster;
  return impl_->save(Phase::ready);
}

Result<void> NodeStore::mark_for_start_over(const std::string& reason) {
  impl_->file.reason = reason;
  return impl_->save(Phase::starting_over);
}

Result<void> NodeStore::start_over(Random& random) {
  if (impl_->file.phase != Phase::starting_over) TRY(mark_for_start_over("requested at startup"));
  impl_->log.reset();
  impl_->records.reset();
  TRY(impl_->set_aside(random));
  return impl_->create_parts();
}

bool NodeStore::met_damage() const {
  std::error_code unknown;
  return std::filesystem::exists(impl_->options.directory / damage_note_name, unknown);
}

Result<void> NodeStore::forget_damage() {
  return sys::remove_durably(impl_->options.directory / damage_note_name);
}

LogStore& NodeStore::log() {
  return *impl_->log;
}
RecordStore& NodeStore::records() {
  return *impl_->records;
}

// Normally, the rows determine the needed version. The exception is a log that still holds an entry
// that changed the cluster version. The log's entries and the snapshot may then have any version
// that this release supports, so the newest of those (`known`) is needed. That result is at least
// 2, because a release that supports only version 1 cannot decode such an entry.
record::ClusterVersion NodeStore::needed_version() const {
  const record::ClusterVersion rows = impl_->records->newest_row_version();
  const record::ClusterVersion known = record::newest_version(impl_->options.apply.forms);
  const bool log_implies_more =
      impl_->log->version_changed() >= impl_->log->first_index() && !MUTANT(log_not_trimmed);
  return log_implies_more ? std::max<record::ClusterVersion>(known, 2) : rows;
}

consensus::InitialState NodeStore::initial_state() const {
  return {impl_->log->hard_state(), impl_->log->start_membership(),
          impl_->records->durable_applied()};
}

NodeStore::Space NodeStore::space() {
  const auto disk = impl_->options.free_bytes(impl_->options.directory);
  const StoreUsage log = impl_->log->usage();
  const StoreUsage records = impl_->records->usage();
  // If the free space cannot be measured, the disk counts as full and inserts are rejected.
  const std::uint64_t free = disk.value_or(0);
  const auto total = sys::total_bytes(impl_->options.directory);
  // The fields are the usable free space, the size of the file system, and whether space is low.
  return {impl_->watermark.left(free, log, records), total.value_or(0),
          impl_->watermark.update(free, log, records)};
}

}  // namespace mainstay::store
