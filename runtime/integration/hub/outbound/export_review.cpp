// The part of Exporter that re-examines records that have not changed. It does three things:
//
//   retry_waiting()     retries changes that were unsendable for lack of an order or an item
//   compare_partners()  warns if two adapters sent the same record to different partners
//   review()            checks old exports once, after an upgrade
//
// In the code, a `letter` is a dead letter, and an `action` is a planned write. In each Change
// below, the two `false` values are `may_be_known` and `only_added`.
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/outbound/export_change.hpp"
#include "runtime/integration/hub/outbound/exporter.hpp"
#include "runtime/placement/quarantine.hpp"

namespace mainstay::integration {

namespace {

constexpr std::size_t reviewed_per_step_max = 100;
constexpr Millis review_pause{100};

}  // namespace

// Retries the dead letters that wait for an order or an item. A round is one pass over all of them,
// which may take several calls. It starts only if a possible cause has changed. Each round finishes
// before the next starts, so frequent changes cannot starve the last dead letter.
void Exporter::retry_waiting(const record::StateReader& view,
                             std::vector<record::Action>& actions) {
  if (waiting_.empty() ||
      placement::find_placement(view, placement::adapters, epoch_.adapter).paused)
    return;
  if (retried_key_.empty() && !std::exchange(has_new_context_, false)) return;
  auto at = waiting_.upper_bound(retried_key_);
  for (std::size_t count = 0; at != waiting_.end(); ++at) {
    if (++count > reviewed_per_step_max || actions.size() >= commit_actions_max / 2) break;
    retried_key_ = *at;
    const auto letter = find_letter(view, *at);
    // In an export's dead letter, `type` and `subject` are the record's collection and key.
    const auto version = letter ? version_at(view, letter->type, letter->subject) : std::nullopt;
    // A version that the exporter has not reached yet (`cursor_`) is skipped. The change feed
    // delivers it later, and it is then compared with its predecessor.
    if (version && version->record.revision <= cursor_.revision)
      plan(view, {*version, Change::After::unknown_version, false, false, ExportCause::retry},
           actions);
  }
  if (at == waiting_.end()) retried_key_.clear();
}

// Checks whether a record was just sent to several partners. Two exports can plan the same record
// concurrently, so the check runs after the commit, when at least one of them sees the other's
// operation.
Result<Step> Exporter::compare_partners() {
  std::vector<record::Action> actions;
  {
    TRY_ASSIGN(const auto view, port_.view());
    for (const auto& [exported, key] : std::exchange(just_sent_, {}))
      if (const auto version = version_at(*view, exported->collection, key)) {
        const ExportPlan plan = plan_of(*view, actions, *exported, *version);
        note_other_partners(
            {plan, definition_, *exported, version, ExportCause::review, false, {}});
      }
  }
  return write(std::move(actions), false);
}

// Checks the next batch of records that a release without the checks of record_export.cpp has
// exported. It sends nothing, and writes only notices for the operator. After the last collection,
// it marks the review as finished in the position row, so that the review runs only once.
Result<Step> Exporter::review() {
  std::vector<record::Action> actions;
  std::size_t count = 0;
  std::string reached = review_key_;
  next_review_ = port_.monotonic() + review_pause;
  const std::string& collection = read_[review_at_];
  if (exports(collection) && collection != "stock_moves") {
    TRY_ASSIGN(const auto view, port_.view());
    view->scan_records(collection, "", review_key_, [&](std::string_view key, const auto& record) {
      reached = key;
      if (!record.tombstone && record.revision <= cursor_.revision)
        plan(*view,
             {{collection, reached, record},
              Change::After::same_version,
              false,
              false,
              ExportCause::review},
             actions);
      return ++count < reviewed_per_step_max;
    });
  }
  TRY_ASSIGN(const Step written, write(std::move(actions), false));
  if (written == Step::ended) return written;
  // A batch that is not full has reached the end of the collection.
  review_key_ = count == reviewed_per_step_max ? reached : "";
  if (!review_key_.empty()) return Step::worked;
  next_review_ = {};
  if (++review_at_ < read_.size()) return Step::worked;
  return write({}, true);
}

}  // namespace mainstay::integration
