#include "runtime/base/metrics/sampler.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/metrics/families.hpp"

namespace mainstay::metrics {

namespace {

// A sample is discarded if its measured duration is outside these bounds, because its rates would
// not describe the step.
constexpr Millis sample_length_min{1'000};
constexpr Millis sample_length_max = 2 * fine_step;

}  // namespace

void Sampler::observe(WallTime wall, MonotonicTime now, const Levels& levels) {
  worst_ = {std::max(worst_.flush_ms, levels.flush_ms),
            std::max(worst_.lag_entries, levels.lag_entries),
            std::max(worst_.integration_delay_seconds, levels.integration_delay_seconds)};
  const Step step = step_of(wall);
  // A small clock correction can move the time back into the previous step, which is ignored.
  if (step == step_ || step == step_ - 1) return;
  Totals end = read_totals(now);
  const auto length = now - begin_.at;
  // A new step has begun, so the sample of the finished step is recorded. `step_` is 0 in the first
  // call, when no step has been measured yet.
  if (step_ != 0 && length >= sample_length_min && length <= sample_length_max)
    metrics_.history->record(self_, step_, sample_until(end));
  step_ = step;
  begin_ = std::move(end);
  worst_ = {};
}

Sampler::Totals Sampler::read_totals(MonotonicTime now) const {
  Totals totals{now,
                metrics_.writes_acknowledged.value(),
                metrics_.client_errors.value(),
                metrics_.client_read_latency.counts(),
                metrics_.write_latency.counts(),
                {}};
  // Duplicate messages are not counted. An outbound operation (`effect`) counts as delivered if the
  // external system has acknowledged it, or if a lookup has found it there.
  for (CounterValue& counter : metrics_.registry.counters()) {
    const std::string& result = counter.labels["result"];
    if (counter.name == adapter_messages.name && result != "duplicate")
      totals.adapters[counter.labels["adapter"]].messages_in += counter.value;
    if (counter.name == adapter_effects.name && (result == "acknowledged" || result == "found"))
      totals.adapters[counter.labels["adapter"]].operations_out += counter.value;
  }
  return totals;
}

// Returns the sample for the time from `begin_` to `end`.
LoadSample Sampler::sample_until(const Totals& end) const {
  const double seconds = std::chrono::duration<double>{end.at - begin_.at}.count();
  LoadSample sample;
  for (std::size_t i = 0; i < sample.read_latency.size(); ++i) {
    sample.read_latency[i] = end.read_latency[i] - begin_.read_latency[i];
    sample.write_latency[i] = end.write_latency[i] - begin_.write_latency[i];
    sample.reads += static_cast<double>(sample.read_latency[i]) / seconds;
  }
  sample.writes = (end.writes - begin_.writes) / seconds;
  sample.errors = (end.errors - begin_.errors) / seconds;
  for (const auto& [name, total] : end.adapters) {
    const auto known = begin_.adapters.find(name);
    const AdapterRates before = known == begin_.adapters.end() ? AdapterRates{} : known->second;
    const AdapterRates rates{(total.messages_in - before.messages_in) / seconds,
                             (total.operations_out - before.operations_out) / seconds};
    if (rates.messages_in > 0 || rates.operations_out > 0) sample.adapters[name] = rates;
  }
  sample.flush_ms = worst_.flush_ms;
  sample.lag_entries = worst_.lag_entries;
  sample.integration_delay_seconds = worst_.integration_delay_seconds;
  return sample;
}

}  // namespace mainstay::metrics
