#include "actors/runner/runner_metrics.hpp"

#include <chrono>
#include <utility>

namespace mainstay::runner {

namespace {

constexpr std::size_t series_names_max = 100;

double in_seconds(Micros time) {
  return std::chrono::duration<double>{time}.count();
}

// Returns whether the name is among the first ones, which get a series.
bool has_series(std::set<std::string>& names, const std::string& name) {
  if (names.size() < series_names_max) names.insert(name);
  return names.contains(name);
}

}  // namespace

void RunnerMetrics::count(const std::string& name, const char* help, std::uint64_t more) {
  self_.count(name + "_total", help, static_cast<double>(more));
}

void RunnerMetrics::add(const actor::Shard::Report& news) {
  count("turns", "Committed turns of actors.", news.turns);
  count("failures", "Attempts of turns that failed.", news.failures);
  count("repeats", "Turns that ran again because their command did not commit.", news.repeats);
  count("skipped_records", "Followed records without a valid key of an actor.", news.skipped);
  count("looped_changes", "Followed changes that an earlier change to their collection has caused.",
        news.looped);
  count("overdue_timers", "Timers that were set to a past time.", news.overdue_timers);
  count("repeated_timers", "Overdue timers that a timer has set without advancing the due time.",
        news.repeated_timers);
  for (const auto& [name, more] : news.counts)
    if (has_series(counters_, name)) count("custom_" + name, "A counter of the program.", more);
  for (const auto& [name, method] : news.methods) add_method(name, method);
  if (news.timer_lateness != Millis{0})
    self_.show("timer_lateness_seconds", "The longest delay among the timers that fired last.",
               in_seconds(news.timer_lateness));
}

void RunnerMetrics::add_method(const std::string& name, const actor::Shard::MethodReport& news) {
  const std::string prefix = "mainstay_service_actor_method_";
  const metrics::Labels labels{{"kind", kind_},
                               {"method", has_series(methods_, name) ? name : "(other)"}};
  const auto add_to = [&prefix, &labels, this](const char* metric, const char* help,
                                               std::uint64_t more) {
    registry_.make<metrics::Counter>(prefix + metric, help, labels).add(static_cast<double>(more));
  };
  add_to("turns_total", "Committed turns of a method.", news.turns);
  add_to("rejections_total", "Committed turns that rejected their message.", news.rejections);
  add_to("failures_total", "Attempts of a method that failed.", news.failures);
  auto durations = registry_.make<metrics::Histogram>(
      prefix + "duration_seconds", "The time of a handler's run, without the commit.", labels);
  for (const Micros duration : news.durations) durations.observe(in_seconds(duration));
}

void RunnerMetrics::show(Millis lag, std::size_t deferred_actors, std::uint64_t restarts) {
  count("worker_restarts", "Worker processes that ended or were killed.",
        restarts - std::exchange(restarts_, restarts));
  self_.show("mail_age_seconds", "The age of the oldest message that could run.", in_seconds(lag));
  self_.show("deferred_actors", "Actors whose next message waits after retry_later.",
             static_cast<double>(deferred_actors));
}

}  // namespace mainstay::runner
