#include "runtime/base/metrics/registry.hpp"

#include <mutex>

#include <prometheus/counter.h>
#include <prometheus/gauge.h>
#include <prometheus/histogram.h>
#include <prometheus/registry.h>
#include <prometheus/text_serializer.h>

namespace mainstay::metrics {

struct Registry::Impl {
  // With Merge, registering a name again returns the existing family (all metrics with that name).
  prometheus::Registry registry{prometheus::Registry::InsertBehavior::Merge};
  std::mutex mutex;  // Guards `families`.
  std::map<std::string, const prometheus::Collectable*, std::less<>> families;

  template <typename Builder>
  auto& family_of(Builder builder, const std::string& name, const std::string& help) {
    auto& family = builder.Name(name).Help(help).Register(registry);
    const std::lock_guard lock{mutex};
    families.try_emplace(name, &family);
    return family;
  }
};

namespace {

prometheus::Labels labels_of(const Labels& labels) {
  return {labels.begin(), labels.end()};
}

prometheus::Histogram::BucketBoundaries latency_buckets() {
  return {latency_bounds.begin(), latency_bounds.end()};
}

std::string labels_text(const prometheus::ClientMetric& metric) {
  std::string text;
  for (const auto& label : metric.label)
    text += (text.empty() ? "{" : ",") + label.name + "=\"" + label.value + '"';
  return text.empty() ? text : text + '}';
}

// Returns the metric's value. For a histogram, the suffix of `name` selects the sum or the count.
double sample_of(const prometheus::ClientMetric& metric, prometheus::MetricType type,
                 std::string_view name) {
  if (type == prometheus::MetricType::Counter) return metric.counter.value;
  if (type == prometheus::MetricType::Gauge) return metric.gauge.value;
  return name.ends_with("_sum") ? metric.histogram.sample_sum
                                : static_cast<double>(metric.histogram.sample_count);
}

}  // namespace

void Counter::add(double amount) {
  impl_->Increment(amount);
}

double Counter::value() const {
  return impl_->Value();
}

void Gauge::set(double value) {
  impl_->Set(value);
}

double Gauge::value() const {
  return impl_->Value();
}

void Histogram::observe(double value) {
  impl_->Observe(value);
}

BucketCounts Histogram::counts() const {
  const auto buckets = impl_->Collect().histogram.bucket;
  BucketCounts counts{};
  for (std::size_t i = 0; i < counts.size(); ++i)
    counts[i] = buckets.at(i).cumulative_count - (i == 0 ? 0 : buckets[i - 1].cumulative_count);
  return counts;
}

Registry::Registry() : impl_{std::make_unique<Impl>()} {}
Registry::~Registry() = default;

template <>
Counter Registry::make(const std::string& name, const std::string& help, const Labels& labels) {
  return Counter{impl_->family_of(prometheus::BuildCounter(), name, help).Add(labels_of(labels))};
}

template <>
Gauge Registry::make(const std::string& name, const std::string& help, const Labels& labels) {
  return Gauge{impl_->family_of(prometheus::BuildGauge(), name, help).Add(labels_of(labels))};
}

template <>
Histogram Registry::make(const std::string& name, const std::string& help, const Labels& labels) {
  return Histogram{impl_->family_of(prometheus::BuildHistogram(), name, help)
                       .Add(labels_of(labels), latency_buckets())};
}

std::vector<CounterValue> Registry::counters() const {
  std::vector<CounterValue> all;
  for (const prometheus::MetricFamily& family : impl_->registry.Collect()) {
    if (family.type != prometheus::MetricType::Counter) continue;
    for (const prometheus::ClientMetric& metric : family.metric) {
      all.push_back({family.name, {}, metric.counter.value});
      for (const auto& label : metric.label) all.back().labels[label.name] = label.value;
    }
  }
  return all;
}

Samples Registry::samples(std::span<const std::string_view> names) const {
  Samples found;
  const std::lock_guard lock{impl_->mutex};
  for (const std::string_view name : names) {
    auto known = impl_->families.find(name);
    // A histogram is registered under its name without the suffix _sum or _count.
    if (known == impl_->families.end() && (name.ends_with("_sum") || name.ends_with("_count")))
      known = impl_->families.find(name.substr(0, name.rfind('_')));
    if (known == impl_->families.end()) continue;
    for (const prometheus::MetricFamily& family : known->second->Collect())
      for (const prometheus::ClientMetric& metric : family.metric)
        found[std::string{name} + labels_text(metric)] = sample_of(metric, family.type, name);
  }
  return found;
}

void Registry::remove_gauge(const std::string& name, const std::string& help,
                            const Labels& labels) {
  auto& family = impl_->family_of(prometheus::BuildGauge(), name, help);
  // Remove() needs a pointer to the gauge, and Add() returns the existing gauge with these labels.
  family.Remove(&family.Add(labels_of(labels)));
}

std::string Registry::text() const {
  return prometheus::TextSerializer{}.Serialize(impl_->registry.Collect());
}

}  // namespace mainstay::metrics
