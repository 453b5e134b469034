// The extra sections in the report of an upgrade exercise, which switches the nodes between two
// releases under load. They list the upgrade's steps, and compare the speed of the two releases. A
// "step" restarts a node with the other release, or changes the cluster version. A Speed is one
// measurement with all nodes on one release, and Bands is a latency histogram.
#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "runtime/lab/torture/report.hpp"

namespace mainstay::torture {

namespace {

// Returns the requests per second.
double rate_of(const Bands& bands, const Speed& speed) {
  return static_cast<double>(bands.total()) * 1000 /
         static_cast<double>(std::max<std::int64_t>(1, speed.lasted.count()));
}

double millis_of(Micros time) {
  return static_cast<double>(time.count()) / 1000;
}

// Formats a time in which no request got a response. Times below `gap_min` are not recorded, so for
// them only that limit is shown.
std::string gap_text(Millis gap) {
  return gap < gap_min ? fmt::format("< {} ms", gap_min.count())
                       : fmt::format("{} ms", gap.count());
}

// Returns a step's title. This is the nodes' releases after the step, such as "0.5.1 0.5.0 0.5.0",
// or the name of the change to the cluster version.
std::string title_of(const InjectedFault& step) {
  if (step.fault.kind != FaultKind::other_release) return std::string{to_string(step.fault.kind)};
  return fmt::format("{}", fmt::join(step.releases, " "));
}

std::string step_lines(const Outcome& outcome) {
  std::string lines = fmt::format("{:<24} {:>12} {:>12} {:>7} {:>11}\n", "THE NODES RUN",
                                  "NO WRITE FOR", "NO READ FOR", "ERRORS", "READY AFTER");
  for (std::size_t i = 0; i < outcome.struck.size(); ++i) {
    const InjectedFault& step = outcome.struck[i];
    if (!is_step(step.fault.kind) || !step.happened()) continue;
    const Outcome::Effect& effect = outcome.effects[i];
    lines +=
        fmt::format("{:<24} {:>12} {:>12} {:>7} {:>8} ms\n", title_of(step), gap_text(effect.gap),
                    gap_text(effect.read_gap), effect.errors, (step.well - step.from).count());
  }
  return lines;
}

// Returns a table row with one column for each speed measurement. `cell` supplies its text.
template <class Cell>
std::string row(const Outcome& outcome, const char* title, const Cell& cell) {
  std::string line = fmt::format("{:<24}", title);
  for (const Speed& speed : outcome.speeds) line += fmt::format(" {:>10}", cell(speed));
  return line + "\n";
}

template <class Value>
std::string number_row(const Outcome& outcome, const char* title, const Value& value) {
  return row(outcome, title,
             [&](const Speed& speed) { return fmt::format("{:.1f}", value(speed)); });
}

std::string speed_lines(const Outcome& outcome) {
  // Returns three rows for either writes or reads. The first three arguments are the titles for the
  // rate, the median latency and the 99th percentile.
  const auto rows = [&](const char* rate, const char* median_title, const char* p99_title,
                        Bands Speed::*bands) {
    return number_row(outcome, rate, [&](const Speed& s) { return rate_of(s.*bands, s); }) +
           number_row(outcome, median_title,
                      [&](const Speed& s) { return millis_of((s.*bands).quantile(0.5)); }) +
           number_row(outcome, p99_title,
                      [&](const Speed& s) { return millis_of((s.*bands).quantile(0.99)); });
  };
  return row(outcome, "ALL NODES ON", [](const Speed& speed) { return speed.release; }) +
         rows("writes/s", "  half within, ms", "  99% within, ms", &Speed::writes) +
         rows("reads/s", "  half within, ms", "  99% within, ms", &Speed::reads);
}

// Compares the releases' request rates. The measurements alternate between the releases, starting
// with the earlier one. A release counts as faster only if its slowest measurement exceeds the
// other release's fastest measurement by more than 10%. The result describes the later release.
std::string judged(const Outcome& outcome, Bands Speed::*bands) {
  std::array<std::vector<double>, 2> rates;
  for (std::size_t turn = 0; turn < outcome.speeds.size(); ++turn)
    rates[turn % 2].push_back(rate_of(outcome.speeds[turn].*bands, outcome.speeds[turn]));
  for (auto& turns : rates) std::sort(turns.begin(), turns.end());
  const auto& [earlier, later] = rates;
  constexpr double significant_ratio = 1.1;
  if (later.back() * significant_ratio < earlier.front()) return "slower";
  return earlier.back() * significant_ratio < later.front() ? "faster" : "not surely different";
}

std::string judgement_line(const Outcome& outcome) {
  if (outcome.speeds.size() < 2) return "";
  return fmt::format("{} beside {}: writes are {}, reads are {}\n", outcome.speeds[1].release,
                     outcome.speeds[0].release, judged(outcome, &Speed::writes),
                     judged(outcome, &Speed::reads));
}

json::Value figures_of(const Bands& bands, const Speed& speed) {
  return json::Value::object(
      {{"per_second", json::Value::number(fmt::format("{:.1f}", rate_of(bands, speed)))},
       {"p50_us", json::Value::number(bands.quantile(0.5).count())},
       {"p99_us", json::Value::number(bands.quantile(0.99).count())}});
}

}  // namespace

std::string release_lines(const Outcome& outcome) {
  return fmt::format("{}\n{}{}\nat the end the nodes run {}\n\n", step_lines(outcome),
                     speed_lines(outcome), judgement_line(outcome),
                     fmt::join(outcome.releases, " "));
}

json::Value speeds_document(const Outcome& outcome) {
  json::Array speeds;
  for (const Speed& speed : outcome.speeds)
    speeds.push_back(json::Value::object({{"release", json::Value::string(speed.release)},
                                          {"writes", figures_of(speed.writes, speed)},
                                          {"reads", figures_of(speed.reads, speed)}}));
  return json::Value::array(std::move(speeds));
}

}  // namespace mainstay::torture
