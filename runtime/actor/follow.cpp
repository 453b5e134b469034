// Chooses the next step for an actor kind: it loads existing records while a rule lacks them, and
// otherwise routes the change feed. Following::Page (follow_page.hpp) builds the messages.
//
// - A retired rule is a rule that was removed from the definition.
// - A reload is the load after a gap in the feed. It delivers only the records that have changed.
// - A recovery is the period after a restore or a take-over in which adapters read lost messages
//   again.
#include "runtime/actor/follow.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/actor/follow_page.hpp"
#include "runtime/actor/follow_position.hpp"
#include "runtime/actor/recovery.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::actor {

Following::Following(std::string kind, std::vector<FollowRule> rules)
    : kind_{std::move(kind)}, rules_{std::move(rules)} {
  for (const FollowRule& rule : rules_) collections_.push_back(rule.collection);
}

std::string Following::problem(const record::StateReader& view) const {
  for (const std::string& collection : collections_)
    if (!view.find_collection(collection))
      return fmt::format(
          "the followed collection '{}' does not exist. Create it, or correct the setting `follow`",
          collection);
  return {};
}

Result<Following::Step> Following::next(const record::StateReader& view, bool routes) {
  if (rules_.empty()) {
    Step step = routes ? retire_last_rules(view) : Step{};
    step.routed = view.counters().revision;
    return step;
  }
  // The feed position is also stored in a collection that is replicated to the other region, and
  // that collection must be declared first.
  if (routes && !view.find_collection(replicated_follow_positions))
    return Step{record::declare_rows(replicated_follow_positions,
                                     R"({"description":"Positions of actors in the change feed"})"),
                0,
                {}};
  FollowPosition position = read_follow_position(view, kind_, seen_);
  position.adopt(rules_);
  if (position.loaded.size() == rules_.size())
    return follow_feed(view, routes, std::move(position));
  Result<Step> step = Step{{}, 0, {}};
  if (routes) step = load(view, position);
  if (step) step->is_loading = true;
  return step;
}

// Records that all rules were removed, so that a rule added later is not mistaken for a rename.
Following::Step Following::retire_last_rules(const record::StateReader& view) {
  Step step;
  if (has_retired_all_ || (!view.find_record(follow_positions, kind_) &&
                           !view.find_record(replicated_follow_positions, kind_)))
    return step;
  FollowPosition position = read_follow_position(view, kind_, {});
  position.adopt({});
  has_retired_all_ = !position.has_other_rules;
  if (!has_retired_all_) step.command = save_follow_position(view, kind_, position);
  return step;
}

// Returns the next page of messages while a rule has not received all existing records yet. An
// unfinished load, or a reload after a gap in the change feed, comes first.
Result<Following::Step> Following::load(const record::StateReader& view,
                                        const FollowPosition& position) const {
  Page page{view, *this, position};
  if (position.gap_millis != 0 && !position.reloading.empty()) page.report_gap(collections_);
  if (!position.loading.empty() || !position.reloading.empty()) {
    const std::string& id =
        position.loading.empty() ? *position.reloading.begin() : position.loading;
    page.load(*std::ranges::find(rules_, id, id_of));
    return std::move(page).finish();
  }
  // All rules share one position, so the existing rules catch up before an added rule is loaded.
  std::vector<FollowRule> running, added;
  for (const FollowRule& rule : rules_)
    (position.loaded.contains(id_of(rule)) ? running : added).push_back(rule);
  std::vector<std::string> collections(running.size());
  std::ranges::transform(running, collections.begin(), &FollowRule::collection);
  TRY_ASSIGN(const auto found,
             cluster::changes_after(view, position.done, collections, page_messages_max));
  if (!page.route(running, found)) return Step{{}, 0, {}};
  if (page.is_current()) page.load(added.front());
  return std::move(page).finish();
}

// Routes the next page of changes once all rules are loaded, and reports how far routing has come.
Result<Following::Step> Following::follow_feed(const record::StateReader& view, bool routes,
                                               FollowPosition position) {
  TRY_ASSIGN(const auto found, cluster::changes_after(view, position.done, collections_,
                                                      routes ? page_messages_max : 1));
  if (found.changes.empty() && !position.has_other_rules) seen_ = found.up_to;
  Step step;
  if (routes && (position.is_old || !found.changes.empty()))
    if (Page page{view, *this, std::move(position)}; page.route(rules_, found))
      step = std::move(page).finish();
  step.routed = found.changes.empty() ? found.up_to.revision : found.changes.front().revision - 1;
  // Timers that are due after `routed_before` must wait, so 0 holds back all timers. This applies
  // if part of the feed is still unread. It also applies if the next change was made while adapters
  // reread lost messages (a recovery), because such a change may precede any timer.
  if (!found.changes.empty())
    step.routed_before = read_recovery(view).includes(found.changes.front().revision)
                             ? 0
                             : sys::millis_of(found.changes.front().time);
  else
    step.routed_before = found.up_to.revision < view.counters().revision ? 0 : never_millis;
  return step;
}

}  // namespace mainstay::actor
