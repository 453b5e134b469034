// The part of Shard (shard.hpp) that reports its counters, warnings and problems to its owner.
#include <algorithm>
#include <ranges>
#include <utility>

#include <fmt/format.h>

#include "runtime/actor/shard.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::actor {

namespace {

constexpr std::size_t warnings_max = 100;
// The reasons of deferred actors are stored in the node's status row.
constexpr std::size_t deferred_reasons_max = 20, deferred_reason_bytes_max = 512;
// Once a scan has compared this many timers with the methods, it leaves further slots to the next.
constexpr std::size_t checked_timers_max = 20'000;

// The part of a timer's name before the first '/' is its method.
std::string method_of_timer(std::string_view row_name) {
  const std::string_view timer = mail::address_of(row_name).id;
  return std::string{timer.substr(0, timer.find('/'))};
}

}  // namespace

void Shard::count_turn(Item& item) {
  ++report_.turns;
  if (program_.methods().contains(item.method)) {
    MethodReport& method = report_.methods[item.method];
    ++method.turns;
    if (item.is_refused) ++method.rejections;
  }
  for (const auto& [name, count] : item.counts) report_.counts[name] += count;
  report_.overdue_timers += item.overdue_timers;
  report_.repeated_timers += item.repeated_timers;
  if (!item.warning.empty()) warn(std::move(item.warning));
  if (item.name.starts_with('t'))
    report_.timer_lateness =
        std::max(report_.timer_lateness, Millis{now_millis()} - Millis{item.millis});
}

// The timers are searched only if the methods have changed, or if the reported timer is gone. The
// index has their names, so no row is read.
void Shard::check_timer_methods(const record::StateReader& view) {
  const std::set<std::string>& methods = program_.methods();
  if (methods.empty()) return;  // No program has started yet.
  const auto is_waiting = [&](const std::string& name) {
    const auto row = mail::find(view, options_.kind, name);
    return row && row->is(mail::Lane::timer);
  };
  if (methods != checked_methods_ || (!orphaned_timer_.empty() && !is_waiting(orphaned_timer_))) {
    checked_methods_ = methods;
    orphaned_timer_.clear();
    unchecked_slot_ = options_.shard;
  }
  std::size_t timers = 0;
  const auto on_timer = [&](std::string_view, std::string_view name) {
    ++timers;
    if (!methods.contains(method_of_timer(name))) orphaned_timer_ = name;
    return orphaned_timer_.empty();
  };
  for (; unchecked_slot_ < mail::slots && orphaned_timer_.empty() && timers < checked_timers_max;
       unchecked_slot_ += options_.shards)
    mail::scan(view, options_.kind, queue_prefix(mail::Lane::timer, unchecked_slot_), on_timer);
}

std::string Shard::stuck() const {
  for (const Chore& chore : chores_)
    if (!chore.problem.empty()) return chore.problem;
  const auto is_deferred = [](const Item& item) { return item.deferred_since.has_value(); };
  // Deferred actors hold up the others only once they fill the shard.
  for (const auto& [key, box] : mailboxes_)
    if (!box.obstacle.empty() && (is_clogged_ || std::ranges::none_of(box.items, is_deferred)))
      return box.obstacle;
  if (!rule_problem_.empty() || orphaned_timer_.empty()) return rule_problem_;
  return fmt::format(
      "{} will become a dead letter, because the program has no method '{}'. Deploy the method, "
      "and keep it until its timers have fired or are cancelled",
      describe({orphaned_timer_}), method_of_timer(orphaned_timer_));
}

Shard::Deferred Shard::deferred() const {
  std::multimap<MonotonicTime, const Mailboxes::value_type*> waits;
  for (const auto& actor : mailboxes_) {
    if (actor.second.obstacle.empty()) continue;
    for (const Item& item : actor.second.items) {
      if (!item.deferred_since) continue;
      waits.emplace(*item.deferred_since, &actor);
      break;
    }
  }
  if (waits.empty()) return {};
  const auto& [since, first] = *waits.begin();
  Deferred found{waits.size(), std::chrono::floor<Millis>(clock_.monotonic() - since),
                 first->second.obstacle};
  for (const auto* actor : waits | std::views::values | std::views::take(deferred_reasons_max))
    found.reasons[actor->first] =
        well_formed(beginning_of(actor->second.obstacle, deferred_reason_bytes_max));
  return found;
}

void Shard::warn(std::string text) {
  // A handler's reason must not look like a further line of the log.
  std::ranges::replace(text, '\n', ' ');
  if (report_.warnings.size() < warnings_max) report_.warnings.push_back(std::move(text));
}

Shard::Report Shard::take_report() {
  return std::exchange(report_, {});
}

}  // namespace mainstay::actor
