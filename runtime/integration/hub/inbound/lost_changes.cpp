#include "runtime/integration/hub/inbound/lost_changes.hpp"

#include <algorithm>
#include <map>

#include "runtime/base/log.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/regions/conflicts.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

using ConflictsByRecord =
    std::map<std::pair<std::string, std::string>, std::vector<record::Conflict>>;

ConflictsByRecord conflicts_since(const record::StateReader& view, const HlcStamp& stamp) {
  ConflictsByRecord all;
  record::scan_conflicts(view, "", [&](const record::Conflict& conflict) {
    if (conflict.reason == record::ConflictReason::concurrent_write &&
        conflict.winner.stamp > stamp && !conflict.collection.starts_with(record::hub_prefix))
      all[{conflict.collection, conflict.key}].push_back(conflict);
    return true;
  });
  for (auto& [name, conflicts] : all)
    std::sort(conflicts.begin(), conflicts.end(),
              [](const auto& a, const auto& b) { return a.loser.stamp < b.loser.stamp; });
  return all;
}

// Returns whether the same message, by ID and version, wrote both records.
bool has_same_origin(const Value& a, const Value& b) {
  const Value* first = a.find(origin_member);
  const Value* second = b.find(origin_member);
  return first != nullptr && second != nullptr && text_of(*first, "id") == text_of(*second, "id") &&
         text_of(*first, "version") == text_of(*second, "version");
}

// Plans the writes for one record. If all its versions since the take-over only repeat messages
// that the lost region had read, the last losing version is restored. Conflicts that need no
// operator are dropped. `conflicts` is sorted by the timestamps of the losing versions.
ActionGroups plan_return(const record::StateReader& view, const placement::TakeOver& take_over,
                         const RecordVersion& current,
                         const std::vector<record::Conflict>& conflicts) {
  // `losers` holds the losing values. `messages` holds the values that messages have written since
  // the take-over, newest first.
  std::vector<Value> losers, messages;
  losers.reserve(conflicts.size());
  for (const record::Conflict& conflict : conflicts)
    losers.push_back(json::parse(record::losing_value(view, conflict.id).view()).value_or(Value{}));
  bool only_repeats = conflicts.back().loser.region != take_over.region;
  for (std::optional version{current}; version && version->record.stamp > take_over.stamp;
       version = version_before(view, *version)) {
    // Versions that a message writes after a take-over end in `unshared_write_mark`, and this one
    // does not. Unless it only updates derived fields, it is a real change, such as a client's, and
    // the lost region's version must not replace it.
    if (!version->record.value.view().ends_with(unshared_write_mark)) {
      only_repeats = only_repeats && author_of(view, *version) == Author::derivation;
      continue;
    }
    const Value& written = messages.emplace_back(version->value());
    only_repeats = only_repeats && std::ranges::any_of(losers, [&written](const Value& loser) {
                     return has_same_origin(loser, written);
                   });
  }
  if (messages.empty()) return {};
  const auto is_same = [&current](const Value& a, const Value& b) {
    return a == b || (!a.is(json::Type::null) && only_derives(current.collection, a, b));
  };
  ActionGroups groups;
  if (only_repeats && !is_same(losers.back(), messages.front()))
    groups.push_back({conflicts.back().loser.deleted
                          ? record::remove_action(current.collection, current.key)
                          : record::put_action(current.collection, current.key, losers.back())});
  // `only_repeats` means that every change since the take-over came from a message that both
  // regions had read. All conflicts of the record are then dropped. Otherwise a conflict is dropped
  // only if its losing value equals a value that a message wrote.
  for (std::size_t i = 0; i < conflicts.size(); ++i) {
    const auto is_loser = [&](const Value& written) { return is_same(losers[i], written); };
    if (!only_repeats && std::ranges::none_of(messages, is_loser)) continue;
    if (auto drop = record::drop_conflict(view, conflicts[i].id))
      groups.push_back(std::move(drop->actions));
  }
  return groups;
}

Result<Step> restore_record(cluster::Port& port, const AdapterEpoch& epoch,
                            const placement::TakeOver& take_over,
                            const std::vector<record::Conflict>& conflicts) {
  record::RecordCheck unchanged{conflicts.front().collection, conflicts.front().key, {}};
  ActionGroups groups;
  Bytes author;
  {
    TRY_ASSIGN(const auto view, port.view());
    const auto current = version_at(*view, unchanged.collection, unchanged.key);
    const auto is_open = [&view](const record::Conflict& conflict) {
      return record::find_conflict(*view, conflict.id).has_value();
    };
    if (!current || !std::ranges::all_of(conflicts, is_open)) return Step::idle;
    unchanged.condition.version_is = current->record.version;
    groups = packed(plan_return(*view, take_over, *current, conflicts));
    // The restored version keeps its original author, which the conflict's row stores.
    if (auto row = view->find_record(record::system_collection::conflicts, conflicts.back().id))
      author = std::move(row->author);
  }
  for (std::vector<record::Action>& actions : groups) {
    record::Command command;
    command.checks.push_back(check_of(epoch));
    // The commit restores the record if that is its first action. Otherwise it only drops
    // conflicts.
    const bool writes = actions.front().collection == unchanged.collection;
    if (writes) {
      command.checks.push_back(unchanged);
      command.author = author;
    }
    command.actions = std::move(actions);
    TRY_ASSIGN(const record::Outcome outcome, port.commit(command));
    // After a rejected commit, the replication conflicts remain for the next attempt or for an
    // operator.
    if (outcome.refused) return is_over(outcome, command) ? Step::ended : Step::idle;
    if (writes)
      log_info("adapter", "{}: restored the other region's later change to the record '{}' in '{}'",
               epoch.adapter, unchanged.key, unchanged.collection);
  }
  return Step::idle;
}

}  // namespace

bool awaits_lost_change(const record::StateReader& view, const RecordVersion& current) {
  const auto take_over = placement::region_role(view).take_over;
  if (!take_over || current.record.stamp <= take_over->stamp) return false;
  const ConflictsByRecord all = conflicts_since(view, take_over->stamp);
  const auto own = all.find({current.collection, current.key});
  if (own == all.end()) return false;
  const ActionGroups groups = plan_return(view, *take_over, current, own->second);
  // The first action is either the write to the record or the removal of a conflict.
  return !groups.empty() && groups.front().front().collection == current.collection;
}

Result<Step> restore_lost_changes(cluster::Port& port, const AdapterEpoch& epoch) {
  std::optional<placement::TakeOver> take_over;
  ConflictsByRecord all;
  {
    TRY_ASSIGN(const auto view, port.view());
    take_over = placement::region_role(*view).take_over;
    if (!take_over || !take_over->is_acknowledged) return Step::idle;
    all = conflicts_since(*view, take_over->stamp);
  }
  for (const auto& [name, conflicts] : all) {
    TRY_ASSIGN(const Step step, restore_record(port, epoch, *take_over, conflicts));
    if (step == Step::ended) return step;
  }
  return Step::idle;
}

}  // namespace mainstay::integration
