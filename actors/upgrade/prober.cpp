#include "actors/upgrade/prober.hpp"

#include <algorithm>
#include <utility>

#include "runtime/operations/upgrade/plan.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/sys/memory.hpp"

namespace mainstay::upgrader {

namespace {

constexpr Micros answer_max{1'000'000};
constexpr int reads_for_each_write = 4;

std::uint64_t median_of(std::vector<std::uint64_t> times) {
  const auto middle = times.begin() + static_cast<std::ptrdiff_t>(times.size() / 2);
  std::nth_element(times.begin(), middle, times.end());
  return *middle;
}

}  // namespace

std::function<void(bool)> Prober::stopwatch(const sys::Clock& clock,
                                            std::shared_ptr<Answers> answers, Times times) {
  const std::lock_guard lock{answers->mutex};
  const std::size_t at = (answers.get()->*times).size();
  // Store the worst value first. The callback overwrites it if the request succeeds.
  (answers.get()->*times).push_back(answer_max.count());
  return [&clock, answers, times, at, began = clock.monotonic()](bool answered) {
    if (!answered) return;
    const auto took = std::chrono::duration_cast<Micros>(clock.monotonic() - began);
    const std::lock_guard guard{answers->mutex};
    (answers.get()->*times)[at] = static_cast<std::uint64_t>(std::min(took, answer_max).count());
  };
}

// Runs `times` reads in sequence. Concurrent reads would be batched and so would measure the same
// round trip.
void Prober::read(cluster::Cluster& cluster, const sys::Clock& clock,
                  std::shared_ptr<Answers> answers, int times) {
  const auto done = stopwatch(clock, answers, &Answers::reads_us);
  cluster.read_barrier({}, clock.monotonic() + answer_max,
                       [&cluster, &clock, answers, times, done](const Result<void>& answer) {
                         done(answer.has_value());
                         if (answer && times > 1) read(cluster, clock, answers, times - 1);
                       });
}

std::optional<upgrade::Window> Prober::probe(Millis length, const std::string& release) {
  // `current_window` is the number of the current window, counted from the Unix epoch.
  const std::uint64_t current_window =
      sys::millis_of(clock_.wall()) / static_cast<std::uint64_t>(length.count());
  std::optional<upgrade::Window> ended;
  if (current_window != window_) {
    const auto answers = std::exchange(answers_, std::make_shared<Answers>());
    const std::lock_guard lock{answers->mutex};
    if (whole_)
      ended = upgrade::Window{.number = window_,
                              .release = release,
                              .read_us = median_of(answers->reads_us),
                              .write_us = median_of(answers->writes_us),
                              .memory_kib = sys::process_memory() >> 10};
    // The first window began before the first probe, so it is incomplete and is not reported.
    whole_ = window_ != 0;
    window_ = current_window;
  }
  read(cluster_, clock_, answers_, reads_for_each_write);
  record::Command command = record::single(
      record::put_action(upgrade::rows, "probe/" + to_string(node_),
                         json::Value::object({{"probe", json::Value::number(++probes_)}})));
  command.operation = cluster_.make_operation_id();
  cluster_.submit(std::move(command), clock_.monotonic() + answer_max,
                  [done = stopwatch(clock_, answers_, &Answers::writes_us)](const auto& answer) {
                    done(answer.has_value());
                  });
  return ended;
}

}  // namespace mainstay::upgrader
