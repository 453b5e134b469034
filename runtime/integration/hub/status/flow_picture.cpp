#include "runtime/integration/hub/status/flow_picture.hpp"

#include <algorithm>
#include <ranges>

#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/purge/shrink.hpp"
#include "runtime/integration/hub/reconcile/comparison.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/record/by_time.hpp"

namespace mainstay::integration {

namespace {

constexpr Millis rate_window{60'000};
// The maximum number of commits that are read to compute the rates. It bounds the work of one
// request on a busy cluster.
constexpr record::Revision rate_commits_max = 5'000;

struct RecentTraffic {
  std::map<std::string, std::uint64_t> received, acknowledged;  // by adapter
  Millis window = rate_window;
};

// Returns whether this change has set an operation to "acknowledged". Creating the row or shrinking
// an old row does not count.
bool acknowledges(const record::StateReader& view, const record::Change& change) {
  if (change.version == 1) return false;
  const auto stored = view.find_record(hub::effects, change.key);
  if (!stored || stored->version != change.version) return false;
  const auto row = json::parse(stored->value.view());
  return row && !is_shrunk(*row) &&
         effect_state_of(text_of(*row, "state")) == EffectState::acknowledged;
}

RecentTraffic recent_traffic(const record::StateReader& view, WallTime now) {
  const record::Counters counters = view.counters();
  const Millis end = std::chrono::floor<Millis>(now.time_since_epoch());
  record::Revision after =
      record::revision_at_time(view, static_cast<std::uint64_t>((end - rate_window).count()))
          .value_or(counters.floor);
  // On a busy cluster, only the latest commits are read, and the window starts at the first of
  // them.
  bool is_shortened = counters.revision - after > rate_commits_max;
  if (is_shortened) after = counters.revision - rate_commits_max;
  RecentTraffic traffic;
  view.scan_commits(after, [&](const record::Commit& commit) {
    if (std::exchange(is_shortened, false))
      traffic.window = std::clamp(end - Millis{commit.stamp.millis}, Millis{}, rate_window);
    for (const record::Change& change : commit.changes) {
      if (change.kind != record::ChangeKind::put) continue;
      const auto adapter = [&change] { return change.key.substr(0, change.key.find('/')); };
      if (change.collection == hub::inbox) ++traffic.received[adapter()];
      if (change.collection == hub::effects && acknowledges(view, change))
        ++traffic.acknowledged[adapter()];
    }
    return true;
  });
  return traffic;
}

void add_distinct(std::vector<std::string>& all, const std::vector<std::string>& more) {
  for (const std::string& one : more)
    if (std::find(all.begin(), all.end(), one) == all.end()) all.push_back(one);
}

void add_pending(FlowDirection& direction, const std::string& since) {
  ++direction.pending;
  if (direction.oldest_pending.empty() || since < direction.oldest_pending)
    direction.oldest_pending = since;
}

// Counts the operations with an unknown outcome through the state index. They need attention, so
// they must be found even beyond the counted part of a long queue.
std::uint64_t count_unknown_outcomes(const record::StateReader& view, const std::string& adapter) {
  const std::string prefix = adapter + "/";
  std::uint64_t count = 0;
  scan_by(
      view, hub::effects, "state", std::string{to_string(EffectState::unknown)}, prefix,
      [&](std::string_view key, const json::Value&, const record::Record&) {
        return key.starts_with(prefix) && ++count < counted_operations_max;
      },
      prefix);
  return count;
}

void add_queues(const HubSnapshot& hub, const std::string& adapter, FlowDirection& in,
                FlowDirection& out) {
  for (const auto& letter : hub.letters.open_letters(hub.view, adapter)) {
    // An inbound message is pending if it is being replayed, or only waits for an earlier dead
    // letter.
    if (letter->is_inbound && (letter->state == LetterState::replay || letter->is_behind))
      add_pending(in, letter->first);
    else if (holds_up(letter->state))
      ++(letter->is_inbound ? in : out).parked;
  }
  scan_open(hub.view, hub::effects, adapter,
            [&out](std::string_view, const json::Value& row, const record::Record&) {
              out.is_complete = out.pending < counted_operations_max;
              if (!out.is_complete) return false;
              add_pending(out, text_of(row, "created"));
              if (effect_state_of(text_of(row, "state")) == EffectState::unknown) ++out.unknown;
              return true;
            });
  if (out.is_complete) return;
  out.oldest_pending.clear();
  out.unknown = count_unknown_outcomes(hub.view, adapter);
}

// Completes the inbound and outbound directions with their types and collections, and stores them
// in `flow`. A direction that the definition no longer has is still shown while it has pending work
// or dead letters.
void set_directions(const AdapterDefinition* definition, FlowDirection in, FlowDirection out,
                    AdapterFlow& flow) {
  if (definition != nullptr && definition->source)
    for (const auto& [type, mapping] : definition->source->types) {
      in.types.push_back(type);
      add_distinct(in.collections, mapping->collections());
    }
  if (definition != nullptr)
    for (const ExportDefinition& exported : definition->exports) {
      add_distinct(out.types, exported.mapping->effect_types());
      add_distinct(out.collections, {exported.collection});
    }
  flow.is_defined_here = definition != nullptr;
  if (definition == nullptr || definition->source || in.pending + in.parked != 0)
    flow.in = std::move(in);
  if (definition == nullptr || !definition->exports.empty() || out.pending + out.parked != 0)
    flow.out = std::move(out);
}

// Returns each reconciliation's `verified_through` time, which is "" if it has none.
std::vector<std::string> add_reconciliations(const record::StateReader& view,
                                             const AdapterDefinition* definition,
                                             AdapterFlow& flow) {
  std::map<std::string, std::string> verified;
  if (definition != nullptr)
    for (const ReconcileDefinition& one : definition->reconciles) verified[one.name] = "";
  scan_rows(view, hub::reconciliations, flow.name + "/",
            [&](std::string_view, const json::Value& value) {
              const auto row = reconciliation_row(value);
              if (!row || (definition != nullptr && !verified.contains(row->name))) return true;
              verified[row->name] = row->verified_through;
              if (!row->cut.empty())
                flow.discrepancies = flow.discrepancies.value_or(0) + row->open;
              return true;
            });
  return verified | std::views::values | std::ranges::to<std::vector>();
}

std::string earliest_of(const std::vector<std::string>& times) {
  return times.empty() ? "" : *std::min_element(times.begin(), times.end());
}

}  // namespace

FlowPicture flow_picture(const HubSnapshot& hub) {
  RecentTraffic traffic = recent_traffic(hub.view, hub.now);
  FlowPicture picture;
  picture.window = traffic.window;
  std::vector<std::string> verified;
  for (const auto& [name, health] : hub.adapters) {
    AdapterFlow& flow = picture.adapters.emplace_back();
    flow.name = name;
    flow.health = health;
    FlowDirection in, out;
    in.passed = traffic.received[name];
    out.passed = traffic.acknowledged[name];
    add_queues(hub, name, in, out);
    const AdapterDefinition* definition = definition_named(hub.definitions, name);
    in.backlog = inbound_backlog(health);
    out.backlog = outbound_backlog(hub.view, name, health, definition);
    set_directions(definition, std::move(in), std::move(out), flow);
    const std::vector<std::string> times = add_reconciliations(hub.view, definition, flow);
    flow.verified_through = earliest_of(times);
    if (health.state != AdapterState::not_defined) add_distinct(verified, times);
  }
  picture.verified_through = earliest_of(verified);
  return picture;
}

}  // namespace mainstay::integration
