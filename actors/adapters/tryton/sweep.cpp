// Implements the sweep of the Tryton reader. The sweep periodically scans the IDs and versions of
// all rows, one block of consecutive IDs at a time, to find deletions and changes that polling
// missed.
//
// For each block, the read position (position.hpp) stores the IDs and a hash of the rows' versions.
// If the hash has changed since the last sweep, each missing ID becomes a deletion message, and all
// rows of the block are delivered again. The hub drops the unchanged rows as duplicates.
//
// A model is a Tryton record type. `room` is the number of messages that still fit in the page.
// stamps() reads only the IDs and versions of rows, and documents() reads their content.
// add_states() restricts a search filter to the states that the adapter reads, and everything()
// makes a call include archived rows. A notice is a report for an operator to check.
#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "actors/adapters/tryton/reader.hpp"
#include "actors/adapters/tryton/row_messages.hpp"
#include "runtime/base/checksum.hpp"

namespace mainstay::adapters::tryton {

using integration::Page;
using json::Value;

namespace {

// The number of consecutive IDs in a block. One fetch scans one block.
constexpr Id block_ids = 200;

// Returns the IDs in `all` that are not in `some`. REQUIRES: both lists are sorted.
Ids without(const Ids& all, const Ids& some) {
  Ids rest;
  std::set_difference(all.begin(), all.end(), some.begin(), some.end(), std::back_inserter(rest));
  return rest;
}

}  // namespace

// Scans the next block if a sweep is due or in progress. `position.sweep` holds the progress. Its
// `model` is empty between sweeps, and `due_ms` is then the start time of the next sweep. Its
// `rights` are the ERP user's access rights at the start of the sweep, which check_loss() uses in
// the following sweep.
Result<void> Reader::sweep(Position& position, std::size_t room, Page& page) {
  if (options_.sweep.count() == 0 || options_.models.empty()) return {};
  SweepPosition& at = position.sweep;
  const std::uint64_t now = sys::millis_of(clock_.wall());
  if (at.model.empty()) {
    // The first sweep also waits for one interval, because polling has only just read every row.
    if (at.due_ms == 0) at.due_ms = now + static_cast<std::uint64_t>(options_.sweep.count());
    if (now < at.due_ms) return {};
    at = SweepPosition{};
    TRY_ASSIGN(at.rights, rpc_.rights());
    at.model = options_.models.front().model;
  }
  const auto model = std::ranges::find(options_.models, at.model, &ReadModel::model);
  // The model was removed from the settings during the sweep, so the sweep ends.
  if (model == options_.models.end()) {
    at = SweepPosition{};
    at.due_ms = now + static_cast<std::uint64_t>(options_.sweep.count());
    return {};
  }
  TRY_ASSIGN(const bool is_block_done, sweep_block(*model, position, room, page));
  if (!is_block_done) return {};
  TRY(next_block(*model, position));
  // The block -1 means that this model is finished, and the sweep moves on to the next model.
  if (at.block >= 0) return {};
  const auto next = std::next(model);
  at.block = 0;
  at.model = next == options_.models.end() ? "" : next->model;
  if (!at.model.empty()) return {};
  at.due_ms = now + static_cast<std::uint64_t>(options_.sweep.count());
  position.rights = std::exchange(at.rights, "");
  return {};
}

// Returns `present` plus the IDs in `known` that still exist in the ERP. `known` holds the block's
// IDs from the last sweep, and `present` the IDs of its rows that are in a state that the adapter
// reads. A row that has merely changed to another state must not be reported as deleted.
Result<Ids> Reader::still_there(const ReadModel& model, const Ids& known, const Ids& present) {
  Ids missing = without(known, present);
  if (missing.empty()) return present;
  TRY_ASSIGN(const json::Array rows,
             rpc_.search_read(model.model, list({clause("id", "in", ids(missing))}), {"id"}, 0,
                              everything()));
  Ids existing = present;
  for (const Value& row : rows) existing.push_back(id_of(row));
  std::sort(existing.begin(), existing.end());
  return existing;
}

// Fails if vanished rows are more likely hidden than deleted. The ERP silently omits rows that the
// user may not see, so they look deleted after a change of access rights. The signs are that the
// rights differ from the saved `rights`, that the model has no visible rows at all, or that too
// many rows are gone.
Result<void> Reader::check_loss(const ReadModel& model, const std::string& rights, std::size_t gone,
                                std::size_t known) {
  if (gone == 0 || options_.deletions_max == 0) return {};
  TRY_ASSIGN(const json::Array any,
             rpc_.search_read(model.model, Value::array(), {"id"}, 1, everything()));
  TRY_ASSIGN(const std::string rights_now, rpc_.rights());
  const bool rights_changed = !rights.empty() && rights != rights_now;
  if (!rights_changed && !any.empty() && gone <= options_.deletions_max) return {};
  return fail(
      Errc::unauthorized,
      fmt::format("the ERP no longer returns {} of the {} rows that the adapter has read "
                  "from the model {}{}. Check the companies, groups and access rules of "
                  "the adapter's ERP user. If the rows were really deleted, set "
                  "deletions_max = 0 until the adapter has processed the deletions",
                  gone, known, model.model,
                  rights_changed ? ", and the access rights of the adapter's user have changed"
                  : any.empty()  ? ", and the ERP returns no other rows of this model either"
                                 : ""));
}

// Adds messages for the current block's deletions and rows if the block has changed since the last
// sweep. Returns false if the messages did not all fit in `room`, so that the block must be
// continued.
//
//   1. Hash the block's IDs and versions, and stop if the hash equals the stored hash.
//   2. Add a deletion message for each row that is gone.
//   3. Add a message for each present row, and store the block's hash and IDs.
//
// Suppose that the last sweep saw the IDs 1, 2 and 3 (`known_ids`). Since then, row 2 has moved to
// a state that the adapter does not read, and row 3 was deleted. Then `present` is {1}, `existing`
// is {1, 2} and `gone` is {3}.
Result<bool> Reader::sweep_block(const ReadModel& model, Position& position, std::size_t room,
                                 Page& page) {
  SweepPosition& at = position.sweep;
  ModelPosition& known = position.models[model.model];
  Value domain = list({clause("id", ">=", integer(at.block * block_ids)),
                       clause("id", "<", integer((at.block + 1) * block_ids))});
  add_states(model, domain);
  TRY_ASSIGN(const std::vector<Stamp> rows, stamps(model, std::move(domain), 0));
  std::string all;
  Ids present;
  for (const Stamp& row : rows) {
    all += fmt::format("{} {}\n", row.id, row.version);
    present.push_back(row.id);
  }
  const auto before = known.swept.find(at.block);
  const Ids known_ids = before == known.swept.end() ? Ids{} : from_ranges(before->second.ranges);
  TRY_ASSIGN(const Ids existing, still_there(model, known_ids, present));
  // Rows that exist in a state that is not read count for the hash too, so that their later
  // deletion is noticed.
  if (existing.size() > present.size()) all += to_ranges(existing);
  const std::string hash = fmt::format("{:08x}", crc32c(all));
  if (before != known.swept.end() && before->second.hash == hash) return true;
  // `skip` counts the rows of this block that earlier pages have delivered. It is reset if the
  // block has changed since then.
  if (at.hash != hash) at.skip = 0;

  Ids gone = without(known_ids, existing);
  TRY(check_loss(model, position.rights, gone.size(), known_ids.size()));
  const bool all_gone_fit = gone.size() <= room;
  if (!all_gone_fit) gone.resize(room);
  for (const Id id : gone) {
    page.messages.push_back(deletion_message(model, id));
    known.seen.erase(id);
  }
  // Remove the reported deletions from the block's stored IDs. Any remaining deletions follow on
  // the next page. The stored hash is cleared, so that the block still counts as changed.
  if (!gone.empty()) before->second = {"", to_ranges(without(known_ids, gone))};
  if (!all_gone_fit) return false;
  room -= gone.size();

  Ids page_ids;
  for (std::size_t i = at.skip; i < rows.size() && page_ids.size() < room; ++i)
    page_ids.push_back(rows[i].id);
  TRY_ASSIGN(std::vector<Document> found, documents(model, page_ids));
  for (Document& document : found)
    page.messages.push_back(
        document_message(model, document.stamp.id, document.stamp.version, document.value));
  if (at.skip + page_ids.size() < rows.size()) {
    at.skip += page_ids.size();
    at.hash = hash;
    return false;
  }
  at.skip = 0;
  at.hash.clear();
  if (existing.empty())
    known.swept.erase(at.block);
  else
    known.swept[at.block] = {hash, to_ranges(existing)};
  return true;
}

// Advances to the next block that has rows or had rows in the last sweep. Sets the block to -1 if
// there is none.
Result<void> Reader::next_block(const ReadModel& model, Position& position) {
  SweepPosition& at = position.sweep;
  Value domain = list({clause("id", ">=", integer((at.block + 1) * block_ids))});
  add_states(model, domain);
  TRY_ASSIGN(const json::Array rows,
             rpc_.search_read(model.model, std::move(domain), {"id"}, 1, everything()));
  Id next = rows.empty() ? -1 : id_of(rows[0]) / block_ids;
  const auto& swept = position.models[model.model].swept;
  if (const auto known = swept.upper_bound(at.block); known != swept.end())
    next = next < 0 ? known->first : std::min(next, known->first);
  at.block = next;
  return {};
}

}  // namespace mainstay::adapters::tryton
