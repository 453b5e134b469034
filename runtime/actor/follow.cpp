#include "runtime/actor/follow.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/placement/region_role.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/record/time_state.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::actor {

namespace {

constexpr std::size_t page_messages_max = 200;
constexpr std::size_t page_bytes_max = 256 * limits::kib;
constexpr std::size_t page_records_max = 2'000;
// An idle position is saved before the feed forgets it, and before a restart would reread much.
constexpr std::uint64_t position_age_ms_max = 1'800'000;
constexpr record::Revision position_revisions_max = 10'000;

}  // namespace

struct Following::Position {
  cluster::FeedPosition done;
  std::set<std::string> loaded = {};  // The rules that have got the existing records.
  std::string loading = {};           // The rule that is getting them.
  std::string after = {};             // The last key that it has got.
  bool is_old = false;
};

class Following::Page {
 public:
  explicit Page(const std::string& kind) : collection_{cluster::mail::collection_of(kind)} {}

  bool is_full() const {
    return command.actions.size() >= page_messages_max || bytes_ >= page_bytes_max;
  }

  void add(const FollowRule& rule, const cluster::Change& change, bool is_initial) {
    namespace mail = cluster::mail;
    if (rule.collection != change.collection || (change.removed && rule.deleted.empty())) return;
    const json::Value& value = change.removed && change.previous ? *change.previous : change.value;
    const std::string sender = change.collection + "/" + change.key;
    const std::string key = rule.key.empty() ? change.key : key_in(value, rule.key);
    if (!mail::check_key(key)) return skipped.push_back(sender);
    const std::uint64_t millis = sys::millis_of(change.time);
    const std::string cause =
        fmt::format("{}\n{}\n{}\n{}", id_of(rule), change.key, change.version, is_initial);
    mail::Row row{.name = mail::message_name(key, hex_of(xxh3_128(cause, millis))),
                  .queue = mail::message_queue(key, {millis, change.revision, change.position}),
                  .method = change.removed ? rule.deleted : rule.method,
                  .body = json::to_text(value),
                  .sender = sender,
                  .sent_millis = millis,
                  .is_initial = is_initial};
    if (row.body.size() > mail::body_bytes_max) row.body = "null";
    command.actions.push_back(
        {record::ActionKind::put, collection_, row.name, Bytes{to_text(row)}});
    bytes_ += command.actions.back().value.size();
  }

  record::Command command;
  std::vector<std::string> skipped;

 private:
  static std::string key_in(const json::Value& value, const std::string& pointer) {
    const json::Value* key = json::find(value, pointer);
    if (key == nullptr || !(key->is(json::Type::string) || key->is(json::Type::number))) return {};
    return key->text();
  }

  std::string collection_;
  std::size_t bytes_ = 0;
};

Following::Following(std::string kind, std::vector<FollowRule> rules)
    : kind_{std::move(kind)}, rules_{std::move(rules)} {
  for (const FollowRule& rule : rules_) collections_.push_back(rule.collection);
}

Following::Position Following::read_position(const record::StateReader& view) const {
  const record::Counters counters = view.counters();
  const auto stored = view.find_record(follow_positions, kind_);
  const auto row = record::find_value(view, follow_positions, kind_);
  if (!stored || !row || stored->revision < placement::region_role(view).moved_at)
    return {{counters.revision, 0}};
  Position position{std::max(seen_, {number_at(*row, "revision"), number_at(*row, "changes")})};
  if (position.done.revision < counters.floor) return {{counters.revision, 0}};
  const json::Array& loaded = items_at(*row, "loaded");
  for (const FollowRule& rule : rules_)
    if (std::ranges::count(loaded, json::Value::string(id_of(rule))) != 0)
      position.loaded.insert(id_of(rule));
  position.loading = text_of(*row, "loading");
  position.after = text_of(*row, "after");
  position.is_old = counters.stamp.millis > stored->stamp.millis + position_age_ms_max ||
                    counters.revision > stored->revision + position_revisions_max;
  return position;
}

Result<Following::Step> Following::next(const record::StateReader& view, bool routes) {
  if (rules_.empty()) return Step{};
  Position position = read_position(view);
  Page page{kind_};
  for (const FollowRule& rule : rules_) {
    if (position.loaded.contains(id_of(rule))) continue;
    if (!routes) return Step{{}, 0, {}};
    load(view, rule, position, page);
    return save(view, position, std::move(page));
  }
  TRY_ASSIGN(const auto found, cluster::changes_after(view, position.done, collections_,
                                                      routes ? page_messages_max : 1));
  position.done = found.up_to;
  if (found.changes.empty()) seen_ = found.up_to;
  Step step;
  if (routes && (position.is_old || !found.changes.empty())) {
    for (const cluster::Change& change : found.changes) {
      if (page.is_full()) {
        position.done = {change.revision - 1, change.position};
        break;
      }
      for (const FollowRule& rule : rules_) page.add(rule, change, false);
    }
    step = save(view, position, std::move(page));
  }
  if (!found.changes.empty())
    step.routed_before = sys::millis_of(found.changes.front().time);
  else
    step.routed_before = seen_.revision < view.counters().revision ? 0 : never_millis;
  return step;
}

// A record that has changed since the position is left to the feed.
void Following::load(const record::StateReader& view, const FollowRule& rule, Position& position,
                     Page& page) const {
  const std::string after = position.loading == id_of(rule) ? position.after : "";
  const record::Revision newest = position.done.revision + (position.done.changes != 0 ? 1 : 0);
  const record::TimeState times = record::read_time_state(view);
  position.loading.clear();
  std::size_t visited = 0;
  view.scan_records(rule.collection, "", after, [&](std::string_view key, const auto& stored) {
    if (page.is_full() || ++visited > page_records_max) {
      position.loading = id_of(rule);
      return false;
    }
    position.after = key;
    if (stored.tombstone || stored.revision > newest) return true;
    page.add(rule,
             {.collection = rule.collection,
              .key = position.after,
              .version = stored.version,
              .value = json::parse(stored.value.view()).value_or(json::Value{}),
              .revision = stored.revision,
              .time = WallTime{Millis{times.time_of(stored)}}},
             true);
    return true;
  });
  if (position.loading.empty()) position.loaded.insert(id_of(rule));
}

Following::Step Following::save(const record::StateReader& view, const Position& position,
                                Page page) const {
  using json::Value;
  json::Array loaded;
  for (const std::string& rule : position.loaded) loaded.push_back(Value::string(rule));
  Value row = Value::object({{"service", Value::string(kind_)},
                             {"revision", Value::number(position.done.revision)},
                             {"changes", Value::number(position.done.changes)},
                             {"loaded", Value::array(std::move(loaded))}});
  if (!position.loading.empty()) {
    row.set("loading", Value::string(position.loading));
    row.set("after", Value::string(position.after));
  }
  record::append(page.command, record::guarded_put(view, follow_positions, kind_, row));
  if (MUTANT(actor_position_unchecked)) page.command.checks.clear();
  return {std::move(page.command), 0, std::move(page.skipped)};
}

}  // namespace mainstay::actor
