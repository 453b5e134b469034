// Each sample is stored in `fine_`, and is also added to the sum for its 5-minute period in
// `coarse_`. read() combines the nodes' entries into one point per period.
//
// Nodes exchange their latest samples as a JSON array, in which R is a rate per second. A missing
// field counts as zero.
//   [{"step":N,"reads":R,"writes":R,"errors":R,
//     "read_latency":[COUNT...],"write_latency":[COUNT...],
//     "flush_ms":X,"lag":X,"delay":X,"adapters":{NAME:{"in":R,"out":R}}}]
#include "runtime/base/metrics/history.hpp"

#include <algorithm>
#include <charconv>
#include <numeric>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_members.hpp"

namespace mainstay::metrics {

namespace {

using json::Value;

constexpr Step steps_per_minute = Millis{60'000} / fine_step;
constexpr Step steps_per_hour = 60 * steps_per_minute;
constexpr Step steps_per_day = 24 * steps_per_hour;
constexpr Step steps_per_coarse = coarse_step / fine_step;
// Each message to the other nodes carries this node's samples of the last `steps_sent` steps, so
// that a lost message leaves no gap in their history.
constexpr Step steps_sent = 3;
// A received sample may be this many steps ahead, because another node can finish a step before
// this node does.
constexpr Step steps_ahead = 2;
// A node is listed in `current_nodes` if it has a sample in this many of the latest shown steps.
constexpr Step steps_current = 3;
// The time that the other nodes' samples get to arrive. History::read() returns a step only when
// this time has passed since the step ended.
constexpr Millis arrival_time{2'500};

void add_rates(AdapterRates& sum, const AdapterRates& more, double factor) {
  sum.messages_in += more.messages_in * factor;
  sum.operations_out += more.operations_out * factor;
}

// Adds `more` to `sum`, with its rates multiplied by `factor`. The per-adapter rates are not added.
void add_sample(LoadSample& sum, const LoadSample& more, double factor) {
  sum.reads += more.reads * factor;
  sum.writes += more.writes * factor;
  sum.errors += more.errors * factor;
  add_rates(sum.integration, more.integration, factor);
  for (std::size_t i = 0; i < sum.read_latency.size(); ++i) {
    sum.read_latency[i] += more.read_latency[i];
    sum.write_latency[i] += more.write_latency[i];
  }
  sum.flush_ms = std::max(sum.flush_ms, more.flush_ms);
  sum.lag_entries = std::max(sum.lag_entries, more.lag_entries);
  sum.integration_delay_seconds =
      std::max(sum.integration_delay_seconds, more.integration_delay_seconds);
}

// Reads a rate or a count. Anything but a number counts as 0.
bool read_amount(const Value& value, double& amount) {
  amount = 0;
  if (value.is(json::Type::number))
    std::from_chars(value.text().data(), value.text().data() + value.text().size(), amount);
  constexpr double amount_max = 1e15;  // Keeps all sums finite.
  amount = std::clamp(amount, 0.0, amount_max);
  return true;
}

constexpr json::Form<double> as_amount{
    [](const double& amount) { return Value::number(fmt::format("{:.6g}", amount)); }, read_amount};

constexpr json::Form<BucketCounts> as_buckets{
    [](const BucketCounts& counts) { return json::write(counts); },
    [](const Value& value, BucketCounts& counts) {
      const auto amounts = json::read<std::vector<double>>(value, as_amount);
      if (amounts.size() != counts.size()) return false;
      for (std::size_t i = 0; i < counts.size(); ++i)
        counts[i] = static_cast<std::uint64_t>(amounts[i]);
      return true;
    }};

void sample_fields(json::Fields& f, LoadSample& sample) {
  f("reads", sample.reads, as_amount);
  f("writes", sample.writes, as_amount);
  f("errors", sample.errors, as_amount);
  f("read_latency", sample.read_latency, as_buckets);
  f("write_latency", sample.write_latency, as_buckets);
  f("flush_ms", sample.flush_ms, as_amount);
  f("lag", sample.lag_entries, as_amount);
  f("adapters", sample.adapters, [](json::Fields& adapter, AdapterRates& rates) {
    adapter("in", rates.messages_in, as_amount);
    adapter("out", rates.operations_out, as_amount);
  });
  f.optional("delay", sample.integration_delay_seconds, as_amount);
}

Value sample_value(Step step, const LoadSample& sample) {
  Value value = Value::object({{"step", Value::number(step)}});
  json::write_into(value, sample, sample_fields);
  return value;
}

bool is_selected(const HistoryQuery& query, NodeId node) {
  return !query.node || query.node == node;
}

}  // namespace

Step step_of(WallTime time) {
  return time.time_since_epoch() / fine_step;
}

std::optional<double> quantile_of(const BucketCounts& counts, double share) {
  const auto total = std::accumulate(counts.begin(), counts.end(), std::uint64_t{0});
  if (total == 0) return std::nullopt;
  double rank = share * static_cast<double>(total);
  for (std::size_t i = 0; i < latency_bounds.size(); ++i) {
    const auto count = static_cast<double>(counts[i]);
    const double lower = i == 0 ? 0 : latency_bounds[i - 1];
    if (count > 0 && rank <= count) return lower + (latency_bounds[i] - lower) * rank / count;
    rank -= count;
  }
  // The quantile lies in the last bucket, which has no upper bound.
  return latency_bounds.back();
}

void History::record(NodeId self, Step step, LoadSample sample) {
  const std::lock_guard lock{mutex_};
  forget(step);
  newest_ = step;
  add(self, step, std::move(sample));
  json::Array latest;
  for (auto at = fine_.upper_bound(step - steps_sent); at != fine_.end(); ++at)
    if (const auto own = at->second.find(self); own != at->second.end())
      latest.push_back(sample_value(at->first, own->second.sample));
  recent_ = json::to_text(Value::array(std::move(latest)));
}

std::string History::recent() const {
  const std::lock_guard lock{mutex_};
  return recent_;
}

void History::receive(NodeId from, std::string_view text) {
  const auto samples = json::parse(text);
  if (!samples || !samples->is(json::Type::array)) return;
  const std::lock_guard lock{mutex_};
  for (const Value& value : samples->items()) {
    const auto step = static_cast<Step>(json::number_at(value, "step"));
    if (step > 0 && step > newest_ - steps_per_minute && step <= newest_ + steps_ahead)
      add(from, step, json::read<LoadSample>(value, sample_fields));
  }
}

void History::add(NodeId node, Step step, LoadSample sample) {
  if (fine_[step].contains(node)) return;
  sample.integration = {};
  for (const auto& [name, rates] : sample.adapters) add_rates(sample.integration, rates, 1);
  Sum& coarse = coarse_[step - step % steps_per_coarse][node];
  add_sample(coarse.sample, sample, 1);
  ++coarse.steps;
  fine_[step][node] = {std::move(sample), 1};
}

void History::forget(Step newest) {
  if (newest < newest_) {  // The clock was set back, so later samples have the wrong time.
    fine_.erase(fine_.lower_bound(newest), fine_.end());
    coarse_.erase(coarse_.upper_bound(newest), coarse_.end());
  }
  fine_.erase(fine_.begin(), fine_.lower_bound(newest - steps_per_hour));
  coarse_.erase(coarse_.begin(), coarse_.lower_bound(newest - steps_per_day));
  // Per-adapter rates are reported only for the last minute, so they are removed from samples that
  // are older than two minutes. `newest_` still holds the previous step, so the loop skips the
  // samples that the previous call has already cleared.
  const Step kept = newest - 2 * steps_per_minute;
  for (auto at = fine_.lower_bound(newest_ - 2 * steps_per_minute);
       at != fine_.end() && at->first < kept; ++at)
    for (auto& [node, sum] : at->second) sum.sample.adapters.clear();
}

HistorySeries History::read(const HistoryQuery& query, WallTime now) const {
  const Step stride = query.day ? steps_per_coarse : 1;
  // `last` is the newest step that ended at least `arrival_time` ago. `first` is the oldest step
  // that the query covers.
  const Step last = step_of(now - arrival_time) - 1;
  const Step since = step_of(query.since);
  const Step first =
      std::max(last - (query.day ? steps_per_day : steps_per_hour) + 1, since - since % stride);
  HistorySeries series;
  series.step = stride * fine_step;
  const std::lock_guard lock{mutex_};
  const Ring& ring = query.day ? coarse_ : fine_;
  const auto oldest = ring.lower_bound(first);
  const Step start = oldest == ring.end() ? last + 1 : oldest->first;
  series.start = WallTime{start * fine_step};
  for (Step step = start; step <= last; step += stride) {
    HistoryPoint& point = series.points.emplace_back();
    const auto at = ring.find(step);
    if (at == ring.end()) continue;
    // A coarse period holds sums over its fine steps, which are divided here to get mean rates. All
    // nodes' sums are divided by the same number of steps. A node that was down for part of the
    // period thus counts as serving nothing during that part.
    std::size_t steps = 1;
    for (const auto& [node, sum] : at->second)
      if (is_selected(query, node)) steps = std::max(steps, sum.steps);
    for (const auto& [node, sum] : at->second) {
      if (!is_selected(query, node)) continue;
      add_sample(point.sample, sum.sample, 1 / static_cast<double>(steps));
      ++point.nodes;
      series.nodes.insert(node);
    }
  }
  read_last_minute(query, last, series);
  return series;
}

// Fills in `series.current_nodes` and `series.adapters` from the minute that ends with step `last`.
void History::read_last_minute(const HistoryQuery& query, Step last, HistorySeries& series) const {
  const auto begin = fine_.upper_bound(last - steps_per_minute), end = fine_.upper_bound(last);
  const auto steps = static_cast<double>(std::distance(begin, end));
  for (auto at = begin; at != end; ++at)
    for (const auto& [node, sum] : at->second) {
      if (at->first > last - steps_current) series.current_nodes.insert(node);
      if (!is_selected(query, node)) continue;
      for (const auto& [name, rates] : sum.sample.adapters)
        add_rates(series.adapters[name], rates, 1 / steps);
    }
}

}  // namespace mainstay::metrics
