// The speed check is a sign test. The node's usual ratio to the other followers predicts its
// latency in each window after the switch, and the test counts the windows that are far above it.
#include "runtime/operations/upgrade/judge.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include <fmt/format.h>

#include "runtime/base/json_fields.hpp"

namespace mainstay::upgrade {

namespace {

// Selects a field of a Window, either `read_us` or `write_us`.
using Figure = std::uint64_t Window::*;

// A window is slow if the latency is at least twice the predicted one, and also 10 ms longer. Two
// processes of one release can differ by a third, and small latencies vary by more than that.
constexpr double slow_factor = 2, slow_margin_us = 10'000;
// A node is slower if this many of its first `windows_needed` windows are slow. If each window is
// slow by chance half of the time, that happens in 2% of the upgrades.
constexpr std::size_t slow_windows_min = 10;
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

// The node's latency in one window, and the median of the other followers in the same window.
struct LatencyPair {
  double own_us, others_us;
  double ratio() const { return own_us / others_us; }
};

// Leaders are excluded, because load slows followers down more than the leader.
std::optional<LatencyPair> pair_latencies(const Window& window,
                                          const std::vector<std::vector<Window>>& others,
                                          Figure figure) {
  std::vector<double> theirs;
  for (const std::vector<Window>& other : others)
    for (const Window& one : other)
      if (one.number == window.number && !one.leads && one.*figure != 0)
        theirs.push_back(static_cast<double>(one.*figure));
  if (theirs.empty() || window.leads || window.*figure == 0) return std::nullopt;
  return LatencyPair{static_cast<double>(window.*figure), median(std::move(theirs))};
}

double median_ratio(const std::vector<LatencyPair>& pairs) {
  std::vector<double> ratios;
  ratios.reserve(pairs.size());
  for (const LatencyPair& pair : pairs) ratios.push_back(pair.ratio());
  return median(std::move(ratios));
}

struct SpeedComparison {
  Verdict verdict = Verdict::unknown;
  double times = 1;  // The factor by which the node's median ratio to the others has grown.
};

// Compares either the reads or the writes. Only the first windows after the switch count, so the
// verdict does not change later. It is given as soon as the missing windows cannot change it.
SpeedComparison compare_speed(const std::vector<Window>& node,
                              const std::vector<std::vector<Window>>& others,
                              const std::string& release, Figure figure) {
  std::vector<LatencyPair> before, after;
  for (const Window& window : node)
    if (const auto pair = pair_latencies(window, others, figure))
      (window.release == release ? after : before).push_back(*pair);
  if (before.size() < windows_needed / 2) return {Verdict::incomparable};
  if (after.size() < windows_needed / 2) return {};
  after.resize(std::min(after.size(), windows_needed));
  const double usual = median_ratio(before);
  const auto is_slow = [usual](const LatencyPair& pair) {
    const double predicted_us = usual * pair.others_us;
    return pair.own_us >= std::max(slow_factor * predicted_us, predicted_us + slow_margin_us);
  };
  const auto slow = static_cast<std::size_t>(std::ranges::count_if(after, is_slow));
  const double times = median_ratio(after) / usual;
  if (slow >= slow_windows_min) return {Verdict::slower, times};
  const std::size_t missing = windows_needed - after.size();
  return {slow + missing < slow_windows_min ? Verdict::as_good : Verdict::unknown, times};
}

Judgement compare_speeds(const std::vector<Window>& node,
                         const std::vector<std::vector<Window>>& others,
                         const std::string& release) {
  const SpeedComparison reads = compare_speed(node, others, release, &Window::read_us);
  const SpeedComparison writes = compare_speed(node, others, release, &Window::write_us);
  for (const Verdict verdict : {Verdict::slower, Verdict::incomparable, Verdict::unknown})
    if (reads.verdict == verdict || writes.verdict == verdict)
      return {verdict, reads.times, writes.times};
  return {Verdict::as_good, reads.times, writes.times};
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
  if (judgement.verdict == Verdict::leaking)
    return fmt::format("uses {:.1f} times as much memory as the other nodes", judgement.memory);
  if (judgement.verdict != Verdict::slower) return "";
  return fmt::format(
      "is slower: reads take {:.2f} times as long and writes take {:.2f} times as long as with the "
      "old release",
      judgement.reads, judgement.writes);
}

}  // namespace

std::string_view to_string(Verdict verdict) {
  constexpr std::array<std::string_view, 5> names{"unknown", "not comparable", "as good", "slower",
                                                  "leaking"};
  return names.at(static_cast<std::size_t>(verdict));
}

void fields(json::Fields& f, Window& window) {
  f("number", window.number);
  f("release", window.release);
  f("read_us", window.read_us);
  f("write_us", window.write_us);
  f("leads", window.leads);
  f("memory_kib", window.memory_kib);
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
