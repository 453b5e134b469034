#include "runtime/record/regions/region_apply.hpp"

#include <span>

#include "runtime/base/mutant.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/version_ranges.hpp"

namespace mainstay::record {

namespace {

// Release 0.5 cannot read the error wrong_region, so stored_form() stores it as the error
// `conflict` with this value in `found_version`. No real conflict sets that field.
constexpr Version wrong_region_mark = 1;

// The first action of a region command names the command. Its sender (the caller) may add up to
// this many writes of its own records, which become part of the same commit. The limit is small
// because that commit may also write all homes.
constexpr std::size_t callers_rows_max = 16;

// Returns the time and revision that the next commit will have.
RegionMoment region_moment(const ApplyContext& context) {
  return {context.wall_millis, context.is_time_confirmed,
          next_stamp(context.counters.stamp, context.wall_millis), context.counters.revision + 1,
          context.options.version};
}

// Returns the writes that turn the stored state `before` into `after` in the commit `revision`.
// Only changed homes are written, unless this commit is a take-over (forced failover), which
// `taken_at` shows. A take-over rewrites every home, so that these versions win against changes of
// the homes that the peer has not sent yet.
std::vector<Action> changed_region_rows(const RegionState& before, const RegionState& after,
                                        Revision revision) {
  std::vector<Action> actions;
  for (const auto& [name, home] : before.homes)
    if (!after.homes.contains(name))
      actions.push_back(remove_action(system_collection::homes, name));
  for (const auto& [name, home] : after.homes) {
    const auto old = before.homes.find(name);
    if (old == before.homes.end() || old->second != home || after.pairing.taken_at == revision)
      actions.push_back(put_action(system_collection::homes, name, home_row(home)));
  }
  if (const json::Value row = pairing_row(after.pairing); row != pairing_row(before.pairing))
    actions.push_back(put_action(system_collection::regions, pairing_key, row));
  json::Value progress = progress_row(after.pairing);
  if (after.distinct_since != 0)
    progress.set(distinct_since_field, json::Value::number(after.distinct_since));
  actions.push_back(put_action(system_collection::regions, progress_key, progress));
  return actions;
}

// Commits the change from `before` to `after`, together with the caller's writes in `with`.
Revision store_region_state(Draft& draft, RegionState before, RegionState after,
                            const std::string& operation, std::span<const Action> with = {}) {
  ApplyContext& context = draft.context();
  if (context.options.version < distinct_histories_version) after.distinct_since = 0;
  // Replicas with release 0.7.0 neither read nor write a home's `times` (the wanted lease and
  // silence times). All replicas must therefore omit that field before `region_times_version`.
  if (context.options.version < region_times_version)
    for (RegionState* state : {&before, &after})
      for (auto& [name, home] : state->homes) home.times = {};
  auto actions = changed_region_rows(before, after, context.counters.revision + 1);
  actions.insert(actions.end(), with.begin(), with.end());
  // The new state is installed before the commit, because the rows get their timestamps and origin
  // from it.
  context.regions = std::make_shared<const RegionState>(std::move(after));
  const Revision revision = draft.commit_system_rows(actions, operation);
  context.declarations.regions_changed();
  context.regions = context.declarations.regions(context.state);
  return revision;
}

Result<void> check_callers_rows(std::span<const Action> actions) {
  for (const Action& action : actions) {
    const bool is_plain =
        action.kind == (action.value.empty() ? ActionKind::remove : ActionKind::put);
    if (!is_plain || action.collection != system_collection::regions ||
        actions.size() > callers_rows_max)
      return fail(Errc::invalid_argument,
                  "a region command can also write only a few records of '_regions'");
    TRY(check_not_region_row(action));
  }
  return {};
}

// Checks the command's page and merges its commits, each as a separate local commit. A final commit
// then stores the replication progress and the lease, which after_page() computes.
Result<Revision> run_merge(Draft& draft, RegionState state, const Command& command) {
  ApplyContext& context = draft.context();
  TRY_ASSIGN(const Page page, page_of(command));
  TRY(check_page_format(page, context.options.version));
  // These are the receiver's facts for check_page(). Replicas may run different releases, so the
  // check must not depend on the newest version that this release supports. UINT32_MAX disables
  // that comparison, and "" disables the comparison of the cluster ID.
  const RegionFacts self{"", context.options.version, UINT32_MAX, context.wall_millis};
  if (auto refused = check_page(state.pairing, context.counters, self, page))
    return Failure{std::move(refused->error)};
  TRY_ASSIGN(const Merged merged, merge_commits(draft, page, state.homes));
  RegionState after = after_page(context.state, state, page, merged, region_moment(context));
  // `distinct_since` is the revision since which both regions use separate ranges of record version
  // numbers, or 0. It is set once the peer supports them and all its commits have been merged.
  if (page.version < distinct_histories_version)
    after.distinct_since = 0;
  else if (after.distinct_since == 0 && merged.position == page.newest)
    after.distinct_since = context.counters.revision + 1;
  return store_region_state(draft, std::move(state), std::move(after), command.operation);
}

}  // namespace

Result<Revision> run_region_command(Draft& draft, const Command& command) {
  ApplyContext& context = draft.context();
  const RegionState before = context.regions ? *context.regions : RegionState{};
  if (carries_page(command)) return run_merge(draft, before, command);
  const auto with = std::span{command.actions}.subspan(1);
  TRY(check_callers_rows(with));
  TRY_ASSIGN(RegionState after,
             after_command(context.state, before, command, region_moment(context)));
  // A different pairing ID means that the cluster has just been paired. Its peer starts from a
  // backup, and thus with this region's cluster version. Both regions therefore use separate ranges
  // of record version numbers from the start, which `distinct_since` records.
  if (after.pairing.id != before.pairing.id) after.distinct_since = after.pairing.paired_at;
  return store_region_state(draft, before, std::move(after), command.operation, with);
}

Result<void> check_home(ApplyContext& context, const Action& action) {
  // MUTANT(name) is false except in tests that inject the named bug.
  if (!context.is_paired() || MUTANT(region_home_not_checked)) return {};
  const Declaration* declaration = context.collections.find(action.collection).declaration();
  if (declaration == nullptr || !follows_home(action.collection, *declaration)) return {};
  return check_holder(*context.regions, action.collection, region_moment(context),
                      "write to '" + action.collection + "'");
}

Result<void> check_may_reverse(const ApplyContext& context, const std::string& ledger) {
  if (!context.is_paired() || MUTANT(region_home_not_checked)) return {};
  return check_holder(*context.regions, ledger, region_moment(context),
                      "reverse entries of '" + ledger + "'");
}

Result<void> check_may_declare(const ApplyContext& context, const OpenCollection& collection,
                               const Declaration* next) {
  if (!context.is_paired() || !is_replicated(system_collection::collections, collection.name))
    return {};
  // The peer may have records that have not arrived yet, so even an empty collection cannot be
  // deleted.
  if (next == nullptr)
    return fail(Errc::conflict,
                "a collection cannot be deleted while the cluster is paired with another region");
  TRY(check_holder(*context.regions, default_home, region_moment(context),
                   "declare '" + std::string{collection.name} + "'"));
  if (!collection.has_row || check_change(*collection.declaration(), *next)) return {};
  return fail(Errc::conflict,
              "the kind, dimensions and scale of a collection cannot change while the cluster is "
              "paired with another region");
}

Result<void> check_fits_page(const Draft& draft) {
  if (!draft.context().is_paired() || draft.staged_bytes() <= paired_commit_bytes_max) return {};
  return fail(Errc::too_large, "the resulting values have " + std::to_string(draft.staged_bytes()) +
                                   " bytes together, but the limit is " +
                                   std::to_string(paired_commit_bytes_max) +
                                   " while the cluster is paired with another region. Use several "
                                   "transactions");
}

Result<void> check_not_region_row(const Action& action) {
  const bool is_reserved =
      action.collection == system_collection::homes ||
      (action.collection == system_collection::conflicts && action.kind != ActionKind::remove) ||
      (action.collection == system_collection::regions &&
       (action.key == pairing_key || action.key == progress_key));
  if (!is_reserved) return {};
  return fail(Errc::forbidden, "only Mainstay writes to '" + action.collection + "'");
}

Outcome stored_form(Outcome outcome) {
  if (outcome.refused != Errc::wrong_region) return outcome;
  outcome.refused = Errc::conflict;
  outcome.found_version = wrong_region_mark;
  return outcome;
}

Outcome answered_form(Outcome stored) {
  stored.replayed = false;
  if (stored.refused != Errc::conflict || stored.found_version != wrong_region_mark) return stored;
  stored.refused = Errc::wrong_region;
  stored.found_version = 0;
  return stored;
}

}  // namespace mainstay::record
