#include "runtime/record/history_period.hpp"

#include <algorithm>

#include "runtime/record/aging.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::record {

namespace {

// The number of rows that one step of a review reads. A review queues a collection's old versions
// again after its history period was shortened. This number affects the replicated state, so only a
// new cluster version may change it.
constexpr std::size_t review_step_rows = 32;

// Returns when an old version expires. Its history period begins when its successor is written.
std::uint64_t period_end(ApplyContext& context, std::string_view collection,
                         const Record& successor) {
  const Declaration* declaration = context.collections.find(collection).declaration();
  return context.declarations.time(context.state).time_of(successor) +
         std::max(context.window_ms, declaration == nullptr ? 0 : declaration->history_ms);
}

// Returns the newest old version, at or before the revision `at_most`, of the record that `expiry`
// names.
std::optional<Record> old_version_at(const StateReader& state, const Expiry& expiry,
                                     Revision at_most) {
  std::optional<Record> found;
  state.scan_history(expiry.collection, expiry.key, at_most, [&](const Record& version) {
    found = version;
    return false;
  });
  return found;
}

// Queues some old versions of one record again, with due times from the current history period. It
// walks back from `review.revision`, and adds the cost to `rows`. Returns the revision at which the
// next step continues, or 0 if the record is finished.
//
// For example, a step reads the versions with the revisions 90, 70 and 40. It queues 70 by the time
// of 90, and 40 by the time of 70. If the step is then full, it returns 40. The next step reads 40
// again, as the successor of the next older version.
Revision review_versions(ApplyContext& context, const Expiry& review, std::size_t& rows) {
  std::vector<Record> versions;  // newest first
  // Collects versions until the step is full. It takes at least two, because a version's expiry
  // time depends on its successor.
  const auto take = [&](const Record& version) {
    versions.push_back(version);
    rows += rows_of(version);
    return rows < review_step_rows || versions.size() < 2;
  };
  const auto queue = [&](Expiry::Kind kind, Revision revision, const Record& successor) {
    // Skips a version if the commit that replaced it has not expired yet, because the expiry of
    // that commit handles the version. `floor` is the revision of the newest expired commit.
    if (successor.revision > context.counters.floor) return;
    context.state.put_expiry({period_end(context, review.collection, successor), kind,
                              review.collection, review.key, revision});
  };
  const auto newest = context.state.find_record(review.collection, review.key);
  if (newest && newest->revision <= review.revision) {
    take(*newest);
    if (newest->tombstone) queue(Expiry::Kind::tombstone, newest->revision, *newest);
  }
  context.state.scan_history(review.collection, review.key, review.revision, take);
  for (std::size_t i = 1; i < versions.size(); ++i)
    queue(Expiry::Kind::history, versions[i].revision, versions[i - 1]);
  return rows < review_step_rows || versions.size() < 2 ? 0 : versions.back().revision;
}

// Queues a review step for the first record after the key `after`. Its due time of 0 makes it run
// as soon as possible.
void review_next_record(ApplyContext& context, std::string_view collection,
                        std::string_view after) {
  std::optional<Expiry> next;
  context.state.scan_records(collection, "", after, [&](std::string_view key, const Record& found) {
    next = Expiry{0, history_review, std::string{collection}, std::string{key}, found.revision};
    return false;
  });
  if (next) context.state.put_expiry(*next);
}

}  // namespace

void begin_history_review(ApplyContext& context, std::string_view collection) {
  if (context.options.version >= history_period_version)
    review_next_record(context, collection, "");
}

std::size_t continue_history_review(ApplyContext& context, const Expiry& review) {
  std::size_t rows = 0;
  if (const Revision rest = review_versions(context, review, rows); rest != 0)
    context.state.put_expiry({0, history_review, review.collection, review.key, rest});
  else
    review_next_record(context, review.collection, review.key);
  return rows;
}

KeptUntil kept_until(ApplyContext& context, const Expiry& expiry) {
  auto later = context.state.find_record(expiry.collection, expiry.key);
  if (!later) return {};
  std::size_t bytes = later->value.size();
  const auto until = [&bytes](std::uint64_t millis) {
    return KeptUntil{millis, bytes / limits::expire_row_bytes};
  };
  // A tombstone is kept for the collection's history period, counted from the deletion itself. If
  // the record has been written again since, the tombstone is no longer its current version, and
  // the result is 0.
  if (expiry.kind == Expiry::Kind::tombstone)
    return until(later->revision == expiry.revision ? period_end(context, expiry.collection, *later)
                                                    : 0);
  const auto queued_version = old_version_at(context.state, expiry, expiry.revision);
  if (!queued_version) return until(0);
  bytes += queued_version->value.size();
  // The period of `queued_version` begins when its successor was written. The history can only be
  // read backwards and may be long, so the successor is found by a binary search over revisions.
  // The successor's revision is always greater than `low` and at most `later->revision`. The search
  // ends when `later` has the next version number, or when no revision is left between the two
  // bounds.
  for (Revision low = queued_version->revision;
       later->version != queued_version->version + 1 && low + 1 < later->revision;) {
    const Revision middle = low + (later->revision - low) / 2;
    Record found = old_version_at(context.state, expiry, middle).value_or(*queued_version);
    bytes += found.value.size();
    if (found.revision == queued_version->revision)
      low = middle;
    else
      later = std::move(found);
  }
  return until(period_end(context, expiry.collection, *later));
}

}  // namespace mainstay::record
