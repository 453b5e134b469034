// Reads, adjusts and saves the FollowPosition of an actor kind. Three events make the stored
// position unusable as it is:
//
//   The rules have changed.          adopt() renames or retires the stored rules.
//   The primary region has changed.  translate() converts the other region's revisions.
//   The change feed has expired.     skip_gap() makes the rules reload the changed records.
//
// Each region numbers its commits (revisions) separately. A record::FeedMark states one position in
// both regions' numbers. record::Pairing describes the link to the other region. The store's
// `floor` is the revision up to which the change feed has been discarded.
#include "runtime/actor/follow_position.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "runtime/actor/follow.hpp"
#include "runtime/base/json_fields.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::actor {

namespace {

// A position is saved at these limits even if nothing was routed. This keeps it within both
// regions' change feeds, and limits how much a restart must reread.
constexpr std::uint64_t position_age_ms_max = 1'800'000;
constexpr record::Revision position_revisions_max = 10'000, position_peer_revisions_max = 1'000;
constexpr std::size_t retired_rules_max = 64;

// The row of a kind, which is the same in both collections.
struct PositionRow {
  std::string kind;
  FollowPosition position;
  record::FeedMark mark;  // The position in terms of both regions' revisions.
};

void region_stamp_fields(json::Fields& f, std::uint32_t& region, HlcStamp& stamp) {
  f("region", region);
  f("millis", stamp.millis);
  f("counter", stamp.counter);
}

void routed_fields(json::Fields& f, RoutedVersions& routed) {
  f("revision", routed.done.revision);
  f("changes", routed.done.changes);
  f("stamps", routed.stamps, region_stamp_fields);
  f("overlap", routed.overlap);
}

void retired_rule_fields(json::Fields& f, std::string& id, RetiredRule& rule) {
  routed_fields(f, rule);
  f("rule", id);
  f.optional("other_method", rule.had_other_method);
  f.optional("heir", rule.has_heir);
}

void position_row_fields(json::Fields& f, PositionRow& row) {
  FollowPosition& position = row.position;
  routed_fields(f, position);
  f("service", row.kind);
  f("loaded", position.loaded);
  f("region", row.mark.region);
  if (f.is_reading()) row.mark.revision = position.done.revision;
  f("peer", row.mark.peer);
  f("peer_revision", row.mark.peer_revision);
  f.optional("loading", position.loading);
  f.when(!position.loading.empty(), "after", position.after);
  f.optional("reloading", position.reloading);
  f.when(!position.reloading.empty(), "reload_after", position.reload_after);
  f.optional("retired", position.retired, retired_rule_fields);
}

// Converts a feed position that the other region saved to this region's revisions. `arrived` is the
// local revision at which its row was stored here. The saved position cannot cover any change that
// arrived here after that revision.
void translate(FollowPosition& position, const record::StateReader& view,
               const record::FeedMark& mark, record::Revision arrived) {
  const record::Revision resumed = record::resume_after(view, mark);
  // The stored revisions are the other region's. Those that cannot be converted become 0, which
  // means unknown.
  if (resumed != position.done.revision) {
    position.done = {resumed, 0};
    position.reload_after = 0;
    for (auto& [id, rule] : position.retired) rule.done = {};
  }
  for (auto& [id, rule] : position.retired) rule.overlap = arrived;
  position.overlap = arrived;
  position.is_old = true;
}

// Handles a position that the change feed no longer reaches. The position jumps to `newest`, and
// all rules reload the records that changed in between.
void skip_gap(FollowPosition& position, record::Revision newest) {
  if (position.reloading.empty()) position.reload_after = position.done.revision;
  position.reloading.merge(std::exchange(position.loaded, {}));
  position.loading.clear();
  position.done = {newest, 0};
}

// Returns whether the other region has provably routed nothing for this kind since the revision
// `saved`. Routing leaves messages or their tombstones, and a planned hand-over replicates all of
// them to this region.
bool has_peer_left_alone(const record::StateReader& view, const std::string& kind,
                         record::Revision saved) {
  const placement::RegionRole role = placement::region_role(view);
  bool is_alone = saved > view.counters().floor && role.is_paired() && !role.take_over;
  view.scan_records(
      cluster::mail::collection_of(kind), "", "", [&](std::string_view, const record::Record& row) {
        if (row.revision > saved && row.origin_region != 0 && row.origin_region != role.number)
          is_alone = false;
        return is_alone;
      });
  return is_alone;
}

}  // namespace

bool RoutedVersions::was_routed(const record::Record& version) const {
  const auto last = stamps.find(version.origin_region);
  return version.revision <= overlap && last != stamps.end() && version.stamp <= last->second &&
         !MUTANT(actor_overlap_routed_again);
}

FollowRule rule_of(const std::string& id) {
  const std::size_t method = id.find(' ') + 1, key = id.find(' ', method) + 1;
  return {id.substr(0, method - 1), id.substr(key), id.substr(method, key - method - 1), ""};
}

// Updates the stored progress for the current `rules`. A stored rule that is missing from `rules`
// was removed. An added rule with the same collection and key field is its "heir". This counts as a
// rename of the method, so the heir continues with the removed rule's progress.
//
// For example, "orders on_order /customer" is removed and "orders count /customer" is added. The
// added rule is the heir, and does not receive the existing orders again. Every removed rule is
// recorded in `retired`, whether or not it has an heir.
void FollowPosition::adopt(const std::vector<FollowRule>& rules) {
  std::set<std::string> known = loaded;
  known.insert(reloading.begin(), reloading.end());
  if (!loading.empty()) known.insert(loading);
  std::vector<FollowRule> added = rules;
  // After this, `known` holds only the removed rules, and `added` only the added rules.
  std::erase_if(added, [&known](const FollowRule& rule) { return known.erase(id_of(rule)) != 0; });
  for (const std::string& id : known) {
    is_old = has_other_rules = true;
    const FollowRule old = rule_of(id);
    const bool was_loaded = loaded.erase(id) != 0, was_reloading = reloading.erase(id) != 0;
    const auto heir = std::ranges::find_if(added, [&old](const FollowRule& rule) {
      return rule.collection == old.collection && rule.key == old.key;
    });
    if (loading == id) loading = heir == added.end() ? "" : id_of(*heir);
    // Determine how far the removed rule had got. A rule that was reloading records after a gap in
    // the feed has delivered all changes only up to `reload_after`. The progress of a rule that had
    // not finished its first load is unknown.
    RoutedVersions routed =
        was_loaded || was_reloading ? RoutedVersions{done, stamps, overlap} : RoutedVersions{};
    if (was_reloading) routed.done = {reload_after, 0};
    retired[id] = {routed, false, heir != added.end()};
    if (heir != added.end()) {
      if (was_loaded) loaded.insert(id_of(*heir));
      if (was_reloading) reloading.insert(id_of(*heir));
      doubtful_heirs.push_back(*heir);
      added.erase(heir);
      continue;
    }
    for (const FollowRule& rule : added)  // The rule's method and key may have changed together.
      if (rule.collection == old.collection && rule.method != old.method &&
          !known.contains(id_of({old.collection, old.key, rule.method, ""})))
        retired[id_of({old.collection, old.key, rule.method, ""})] = {routed, true};
  }
  // An heir is the added rule that continues a removed rule. It stays in `doubtful_heirs` only if
  // the choice was ambiguous, because another added rule has the same collection and key field.
  std::erase_if(doubtful_heirs, [&added](const FollowRule& heir) {
    return std::ranges::none_of(added, [&heir](const FollowRule& rule) {
      return rule.collection == heir.collection && rule.key == heir.key;
    });
  });
  // Drop the retired rules with the oldest positions.
  while (retired.size() > retired_rules_max)
    retired.erase(
        std::ranges::min_element(retired, {}, [](const auto& one) { return one.second.done; }));
}

std::string renamed_method(const record::StateReader& view, const std::string& kind,
                           const std::vector<FollowRule>& rules, const std::string& collection,
                           const std::string& method) {
  FollowPosition position = read_follow_position(view, kind, {});
  position.adopt(rules);
  // `keys` holds the key fields of the removed rules that called `method`. `heirs` holds the
  // methods of the current rules with one of these key fields.
  std::set<std::string> keys, heirs;
  for (const auto& [id, retired] : position.retired)
    if (const FollowRule old = rule_of(id); old.collection == collection && old.method == method)
      keys.insert(old.key);
  const auto is_alike = [&](const FollowRule& rule) {
    return rule.collection == collection && keys.contains(rule.key);
  };
  // If a removed rule with one of these key fields has no heir (an added rule that continues it),
  // the method was not simply renamed.
  for (const auto& [id, retired] : position.retired)
    if (is_alike(rule_of(id)) && !retired.has_heir) return method;
  for (const FollowRule& rule : rules)
    if (is_alike(rule)) heirs.insert(rule.method);
  return heirs.size() == 1 ? *heirs.begin() : method;
}

// Chooses between the two stored rows, and adjusts the chosen position:
//
//   1. The local row is used, unless the other region may have routed changes since it was saved.
//   2. In that case the replicated row is used, and translated to this region's revisions.
//   3. If the chosen row is missing or stale, the position starts at the newest revision.
//   4. If the change feed no longer reaches the position, the gap is skipped.
FollowPosition read_follow_position(const record::StateReader& view, const std::string& kind,
                                    const cluster::FeedPosition& seen) {
  const record::Counters counters = view.counters();
  const record::Pairing pairing = record::read_pairing(view);
  // `own` is the row that stays in this region, and `shared` is the replicated row.
  const auto own = view.find_record(follow_positions, kind).value_or(record::Record{});
  const auto shared =
      view.find_record(replicated_follow_positions, kind).value_or(record::Record{});
  // `was_away` means that the other region may have been the primary since `own` was saved.
  // `has_moved` means that it may also have routed changes, so that `own` is out of date.
  const bool was_away =
      own.revision < std::max(shared.revision, placement::region_role(view).moved_at);
  const bool has_moved =
      was_away && (shared.revision != 0 || !has_peer_left_alone(view, kind, own.revision));
  // Release 0.7.0 saved only the local row, so stored data may have a replicated row that is older.
  const bool is_shared_stale = shared.revision < own.revision;
  const record::Record& stored = has_moved ? shared : own;
  const auto row = json::parse(stored.value.view());
  // Without a usable row, start at the newest revision with no rule loaded.
  if (!row || (has_moved && is_shared_stale)) {
    FollowPosition fresh;
    fresh.done = {counters.revision, 0};
    // A kind that was deployed after the primary region changed had no position to lose.
    const auto declared = view.find_record(record::system_collection::collections,
                                           cluster::mail::collection_of(kind));
    fresh.is_lost =
        has_moved && (view.find_collection(kind).value_or(record::Collection{}).live != 0 ||
                      (declared && declared->revision < placement::region_role(view).moved_at));
    return fresh;
  }

  auto saved = json::read<PositionRow>(*row, position_row_fields);
  FollowPosition position = std::move(saved.position);
  // Mark the position for saving if the primary region has changed, if it was saved too long or too
  // many revisions ago, or if the replicated row is older than the local row.
  position.is_old =
      was_away || counters.stamp.millis > stored.stamp.millis + position_age_ms_max ||
      counters.revision > stored.revision + position_revisions_max ||
      (pairing.is_paired() &&
       pairing.position > saved.mark.peer_revision + position_peer_revisions_max) ||
      (shared.revision < own.revision && view.find_collection(replicated_follow_positions));
  if (has_moved) translate(position, view, saved.mark, shared.revision);
  position.done = std::max(position.done, seen);
  if (position.done.revision < counters.floor) {
    skip_gap(position, counters.revision);
    position.gap_millis = stored.stamp.millis;
  }
  return position;
}

record::Command save_follow_position(const record::StateReader& view, const std::string& kind,
                                     const FollowPosition& position) {
  const record::FeedMark mark = record::mark_at(view, position.done.revision);
  const json::Value row = json::write(PositionRow{kind, position, mark}, position_row_fields);
  record::Command command = record::guarded_put(view, follow_positions, kind, row);
  if (view.find_collection(replicated_follow_positions))
    record::append(command, record::guarded_put(view, replicated_follow_positions, kind, row));
  if (MUTANT(actor_position_unchecked)) command.checks.clear();
  return command;
}

}  // namespace mainstay::actor
