// Latencies are compared as logarithms of ratios, so that a factor becomes a difference. Each
// window of the node gives one value, which is its latency relative to the other nodes. A rank test
// then compares the values from before the switch to the new release with those from after it. A
// "chance" is a p-value of that test.
#include "runtime/upgrade/judge.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"

namespace mainstay::upgrade {

namespace {

using json::Value;
// Selects a field of a Window, either `read_us` or `write_us`.
using Figure = std::uint64_t Window::*;

// The p-value below which a node counts as slower. An upgrade makes up to 24 tests: three nodes,
// reads and writes, and four comparisons each. The significance level of 2% is divided among them,
// which keeps false rollbacks below one in fifty upgrades.
constexpr double slower_chance = 0.02 / 24;
constexpr double as_good_chance = 0.05;
// Two processes of the same release may differ by this factor, so a smaller slowdown is ignored.
constexpr double slower_from = 1.2;
// To pass, a node must be shown to be less than 25% slower. This is that margin as a logarithm.
const double as_good_by = std::log(1.25);
// A node counts as leaking if it uses twice the normal memory in each of its last `leaking_windows`
// windows. One window is not enough, because a process may use much memory for a moment.
constexpr double leaking_from = 2;
constexpr std::ptrdiff_t leaking_windows = 3;

double median(std::vector<double> values) {
  const auto middle = values.begin() + static_cast<std::ptrdiff_t>(values.size() / 2);
  std::nth_element(values.begin(), middle, values.end());
  if (values.size() % 2 == 1) return *middle;
  return (*middle + *std::max_element(values.begin(), middle)) / 2;
}

// Returns the logarithm of the ratio between the node's latency and the other nodes' median in the
// same window. Leaders are excluded, because load slows followers down more than the leader.
std::optional<double> relative_latency(const Window& window,
                                       const std::vector<std::vector<Window>>& others,
                                       Figure figure) {
  std::vector<double> theirs;
  for (const std::vector<Window>& other : others)
    for (const Window& one : other)
      if (one.number == window.number && !one.leads && one.*figure != 0)
        theirs.push_back(std::log(static_cast<double>(one.*figure)));
  if (theirs.empty() || window.*figure == 0) return std::nullopt;
  return std::log(static_cast<double>(window.*figure)) - median(std::move(theirs));
}

// A node's relative latencies before and after the switch. `times` is the factor by which their
// median has grown.
struct Series {
  std::vector<double> before, after;
  double times = 1;
};

Series series_of(const std::vector<Window>& node, const std::vector<std::vector<Window>>& others,
                 const std::string& release, Figure figure) {
  Series series;
  for (const Window& window : node) {
    const auto value = window.leads ? std::nullopt : relative_latency(window, others, figure);
    if (value) (window.release == release ? series.after : series.before).push_back(*value);
  }
  // Only complete groups of `windows_needed` measurements count, so that the statistical test is
  // repeated only once per group.
  series.after.resize(series.after.size() / windows_needed * windows_needed);
  if (series.before.empty() || series.after.empty()) return series;
  series.times = std::exp(median(series.after) - median(series.before));
  return series;
}

std::vector<double> shifted_values(std::vector<double> values, double by) {
  for (double& value : values) value += by;
  return values;
}

// Compares the node's reads and its writes before and after the switch. Each kind gets two tests:
//
//   slower   The median has grown by at least 20%, and the growth is significant.
//   as good  The new latencies are significantly lower than the old latencies plus 25%.
//
// The verdict is `slower` if either kind is slower, `as_good` if both are as good, and otherwise
// `unclear`.
Judgement compare_speeds(const std::vector<Window>& node,
                         const std::vector<std::vector<Window>>& others,
                         const std::string& release) {
  const Series reads = series_of(node, others, release, &Window::read_us);
  const Series writes = series_of(node, others, release, &Window::write_us);
  if (std::min(reads.before.size(), writes.before.size()) < windows_needed / 2)
    return {Verdict::incomparable, 1, 1};
  if (reads.after.empty() || writes.after.empty()) return {};
  Judgement judgement{Verdict::as_good, reads.times, writes.times};
  for (const Series* series : {&reads, &writes}) {
    if (series->times >= slower_from &&
        rank_chance(series->before, series->after) < slower_chance) {
      judgement.verdict = Verdict::slower;
      break;
    }
    // The verdict stays `as_good` only if the new latencies are significantly lower than the old
    // latencies plus 25%.
    if (rank_chance(series->after, shifted_values(series->before, as_good_by)) > as_good_chance)
      judgement.verdict = Verdict::unclear;
  }
  return judgement;
}

// Returns the node's recent memory use relative to the highest use of any other node or of its own
// old release, or 0 if unknown. The recent use is the lowest of the last `leaking_windows` windows.
// The highest use is the reference, because a process starts small and grows for half an hour. At
// any one moment, a healthy node may therefore use several times as much as another.
double compare_memory(const std::vector<Window>& node,
                      const std::vector<std::vector<Window>>& others, const std::string& release) {
  std::uint64_t reference_kib = 0;
  std::vector<std::uint64_t> new_release_kib;
  for (const std::vector<Window>& other : others)
    for (const Window& window : other) reference_kib = std::max(reference_kib, window.memory_kib);
  for (const Window& window : node) {
    if (window.release == release)
      new_release_kib.push_back(window.memory_kib);
    else
      reference_kib = std::max(reference_kib, window.memory_kib);
  }
  if (reference_kib == 0 || std::ssize(new_release_kib) < leaking_windows) return 0;
  return static_cast<double>(
             *std::min_element(new_release_kib.end() - leaking_windows, new_release_kib.end())) /
         static_cast<double>(reference_kib);
}

std::string reason_of(const Judgement& judgement) {
  const std::string speeds = fmt::format(
      "reads take {:.2f} times as long and writes take {:.2f} times as long as with the old "
      "release",
      judgement.reads, judgement.writes);
  switch (judgement.verdict) {
    case Verdict::unknown:
      return "was not measured long enough to compare its latency";
    case Verdict::unclear:
      return "may be slower, but the result is inconclusive: " + speeds;
    case Verdict::slower:
      return "is slower: " + speeds;
    case Verdict::leaking:
      return fmt::format("uses {:.1f} times as much memory as the other nodes", judgement.memory);
    case Verdict::incomparable:
    case Verdict::as_good:
      break;
  }
  return "";
}

}  // namespace

std::string_view to_string(Verdict verdict) {
  constexpr std::array<std::string_view, 6> names{"unknown", "not comparable", "as good",
                                                  "slower",  "unclear",        "leaking"};
  return names.at(static_cast<std::size_t>(verdict));
}

Value to_value(const Window& window) {
  return Value::object({{"number", Value::number(window.number)},
                        {"release", Value::string(window.release)},
                        {"read_us", Value::number(window.read_us)},
                        {"write_us", Value::number(window.write_us)},
                        {"leads", Value::boolean(window.leads)},
                        {"memory_kib", Value::number(window.memory_kib)}});
}

Window window_of(const Value& value) {
  return {json::number_at(value, "number"),  text_of(value, "release"),
          json::number_at(value, "read_us"), json::number_at(value, "write_us"),
          json::flag_at(value, "leads"),     json::number_at(value, "memory_kib")};
}

// This is the Wilcoxon rank-sum test with the normal approximation, which is accurate from about a
// dozen values on.
double rank_chance(const std::vector<double>& before, const std::vector<double>& after) {
  // The Mann-Whitney statistic counts the pairs in which the later value is larger. Ties count
  // half.
  double above = 0;
  for (const double later : after)
    for (const double earlier : before) above += later > earlier ? 1 : later == earlier ? 0.5 : 0;
  const auto n = static_cast<double>(before.size()), m = static_cast<double>(after.size());
  const double deviation = std::sqrt(n * m * (n + m + 1) / 12);
  return std::erfc((above - n * m / 2) / deviation / std::sqrt(2)) / 2;
}

Judgement judge(const std::vector<Window>& node, const std::vector<std::vector<Window>>& others,
                const std::string& release) {
  Judgement judgement = compare_speeds(node, others, release);
  judgement.memory = compare_memory(node, others, release);
  if (judgement.memory >= leaking_from) judgement.verdict = Verdict::leaking;
  judgement.why = reason_of(judgement);
  return judgement;
}

}  // namespace mainstay::upgrade
