// Builds the data directory of the first node of a restored cluster. The input is the rows of a
// backup, and the old cluster's log entries that follow them. The new cluster's log begins after
// these entries. The directory gets its identity.json last, so no node can start with an incomplete
// import. Only one thread may use a RowImport.
//
// Call begin(), then add() for each row, then end_rows(), then apply() for any log entries, and
// finally finish(). After an error, only the destructor may be called.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "runtime/record/state.hpp"
#include "runtime/replication/consensus/formation.hpp"
#include "runtime/replication/store/row_export.hpp"

namespace mainstay::store {

class RowImport {
 public:
  // Checks that the directory is missing or contains no node data. Otherwise fails with `conflict`.
  static Result<void> check_empty(const std::filesystem::path& directory);

  // Starts an import into `options.directory` for the node `options.node`. Fails with `conflict` if
  // the directory is in use or not empty, or with `io_error`.
  static Result<std::unique_ptr<RowImport>> begin(const StoreOptions& options, Random& random);
  // Removes all imported files, unless finish() has succeeded.
  ~RowImport();
  RowImport(const RowImport&) = delete;
  RowImport& operator=(const RowImport&) = delete;

  Incarnation incarnation() const;

  // Adds a row. Rows must arrive in the order in which they were exported. Fails with `corrupt`,
  // `wrong_version` or `storage_full`.
  Result<void> add(const StoredRow& row);

  // Marks the end of the rows. `counters` and `format` are the values that the backup stores with
  // them. Fails with `corrupt` if the rows do not match the state hash in `counters`.
  Result<void> end_rows(const record::Counters& counters, std::uint32_t format = data_format());
  // Applies entries of the old log, in order, and skips those that the records already include.
  // Returns the counters after the last entry. Fails with `corrupt` if an entry is missing before
  // or between them.
  Result<record::Counters> apply(std::span<const consensus::Entry> entries);
  // Returns a view of the records imported so far. It is valid until another method is called.
  Result<const record::StateReader*> view();

  // Prepares the restored cluster to become the second region of a pair, under the name `name`. The
  // imported records must contain the announcement of that region, which `region add` writes. Call
  // this method after the last apply(). Without this call, finish() ends any pairing with another
  // region. With it, the LastActions may write only to collections that are not replicated. Fails
  // with `conflict` if the records hold no pairing that waits for this region.
  Result<void> join_as(const std::string& name, ClusterId peer);

  // Returns actions that finish() applies to the restored records before any client can read them.
  using LastActions = std::function<std::vector<record::Action>(const record::StateReader&)>;
  // Completes the import and returns the final counters. The revision jumps ahead as
  // runtime/record/restored.hpp describes.
  Result<record::Counters> finish(const consensus::Formed& cluster,
                                  const LastActions& last_actions);
  // The overload below is for an initial membership that depends on the final counters.
  using FirstMembership = std::function<consensus::Membership(const record::Counters&)>;
  Result<record::Counters> finish(ClusterId cluster, const LastActions& last_actions,
                                  const FirstMembership& first_membership);

 private:
  struct Impl;
  explicit RowImport(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace mainstay::store
