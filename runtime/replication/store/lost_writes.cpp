// Reads and writes the marker file lost-writes.txt. This file also defines
// RecordStore::staged_lacks_writes(), which detects whether installing a received snapshot would
// undo a write. It compares this node's state (`own`) with the snapshot's state (`later`). An
// operation is a client's write, stored under its idempotency key. `Counters::floor` is the
// revision up to which commits have expired.
#include "runtime/replication/store/lost_writes.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/mutant.hpp"
#include "runtime/replication/store/damage.hpp"
#include "runtime/replication/store/record_store_impl.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {

namespace {

constexpr std::string_view mark_heading = "incarnation ";
constexpr std::size_t mark_bytes_max = 64 * limits::kib;

std::optional<record::Commit> commit_of_revision(const record::StateReader& state,
                                                 record::Revision revision) {
  std::optional<record::Commit> found;
  state.scan_commits(revision - 1, [&found, revision](const record::Commit& commit) {
    if (commit.revision == revision) found = commit;
    return false;
  });
  return found;
}

// Returns true if `later` contains the most recent operations of `own`, with the same recording
// times. The newest operation must be there, and older ones may be missing only if they have
// expired. This test is needed because revisions alone do not prove a loss. A replica that has
// applied the same log incorrectly numbers its commits differently, but still has the same
// operations.
bool knows_last_operations(const record::StateReader& later, const record::StateReader& own) {
  constexpr record::Revision compared_max = 16;
  const record::Counters counters = own.counters();
  bool knows_last = false;
  bool lacks_one = false;
  const record::Revision after = counters.revision - std::min(counters.revision, compared_max);
  own.scan_commits(std::max(after, counters.floor), [&](const record::Commit& commit) {
    const auto ours = own.find_operation(commit.operation);
    if (!ours) return true;  // The state machine made this commit without a client operation.
    const auto theirs = later.find_operation(commit.operation);
    knows_last = theirs && theirs->recorded_millis == ours->recorded_millis;
    if (!knows_last && commit.revision > later.counters().floor) lacks_one = true;
    return true;
  });
  return knows_last && !lacks_one;
}

// Returns true if the state `later` has applied more of the log than `own`, but lacks the last
// commit of `own`. A commit that has expired from the change feed of either state cannot be
// compared.
bool lacks_last_commit(const record::StateReader& later, const record::StateReader& own) {
  const record::Counters counters = own.counters();
  if (counters.revision == 0 || later.counters().applied_index <= counters.applied_index)
    return false;
  if (knows_last_operations(later, own)) return false;
  if (later.counters().revision < counters.revision) return true;
  const auto ours = commit_of_revision(own, counters.revision);
  const auto theirs = commit_of_revision(later, counters.revision);
  return ours && theirs && (ours->operation != theirs->operation || ours->stamp != theirs->stamp);
}

}  // namespace

Result<void> mark_lost_writes(const std::filesystem::path& directory, Incarnation incarnation,
                              const std::string& evidence) {
  return sys::write_file_durably(
      directory / lost_writes_name,
      fmt::format("{}{}\n{}\n", mark_heading, incarnation.value, evidence));
}

std::string read_lost_writes(const std::filesystem::path& directory, Incarnation incarnation) {
  const std::filesystem::path file = directory / lost_writes_name;
  const auto text = sys::read_file(file, mark_bytes_max);
  if (!text && text.error().code == Errc::not_found) return {};
  // A file that names another incarnation is ignored. A malformed file still marks the directory,
  // and gets a generic explanation.
  if (text && text->starts_with(mark_heading)) {
    const std::string heading = fmt::format("{}{}\n", mark_heading, incarnation.value);
    if (!text->starts_with(heading)) return {};
    const std::size_t end = text->find_last_not_of('\n') + 1;
    if (end > heading.size()) return text->substr(heading.size(), end - heading.size());
  }
  return fmt::format("'{}' says that this node has acknowledged writes that the cluster has lost",
                     file.string());
}

std::string lost_writes_advice(const std::string& directory) {
  return fmt::format(
      "stop the node, and save its data to a new, empty repository with `mainstay backup rescue {} "
      "--to REPOSITORY --recipient KEY`. REPOSITORY is the location of that repository, and KEY is "
      "the public key from `mainstay backup keygen`. Then follow \"Acknowledged writes were lost\" "
      "in the "
      "troubleshooting guide",
      directory);
}

// Returns true if the received snapshot in records.next/ lacks a write that this node has applied.
Result<bool> RecordStore::staged_lacks_writes() const {
  if (MUTANT(snapshot_undoes_writes)) return false;
  CopiedRecords staged;
  TRY(staged.open(impl_->options.data_directory / next_records_name, impl_->options.map_bytes));
  TRY_ASSIGN(MDB_txn* const txn, impl_->begin_read());
  const FatalHandler fatal = throw_damage();
  try {
    View own{*impl_, txn, fatal, false};
    TRY(own.add_memory_rows());
    return lacks_last_commit(TableReader{*staged.txn, staged.tables, fatal}, own.state());
  } catch (const DamageMet&) {
    return false;  // Corrupted rows do not prove a loss, and the snapshot repairs them.
  }
}

}  // namespace mainstay::store
