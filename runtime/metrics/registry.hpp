// Instruments and their text. The only place behind which prometheus-cpp stands.
// Names: mainstay_<what>_<unit>, counters end in _total, times are in seconds, sizes in bytes
// (checked by `promtool check metrics`).
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace prometheus {
class Counter;
class Gauge;
class Histogram;
}  // namespace prometheus

namespace mainstay::metrics {

using Label = std::pair<std::string, std::string>;
using Labels = std::vector<Label>;

// The upper bounds of a histogram's buckets, in seconds. One more bucket holds all greater values.
inline constexpr std::array<double, 17> latency_bounds{
    0.00005, 0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02,
    0.05,    0.1,    0.2,    0.5,    1,     2,     5,     10};
using BucketCounts = std::array<std::uint64_t, latency_bounds.size() + 1>;

// Values by name and labels, such as `mainstay_link_up{peer="2"}`.
using Samples = std::map<std::string, double, std::less<>>;

struct CounterValue {
  std::string name;
  std::map<std::string, std::string> labels;
  double value = 0;
};

// Handles: cheap to copy, valid as long as their Registry. Every call is thread-safe.
class Counter {
 public:
  explicit Counter(prometheus::Counter& impl) : impl_{&impl} {}
  void add(double amount = 1);
  double value() const;

 private:
  prometheus::Counter* impl_;
};

class Gauge {
 public:
  explicit Gauge(prometheus::Gauge& impl) : impl_{&impl} {}
  void set(double value);
  double value() const;

 private:
  prometheus::Gauge* impl_;
};

class Histogram {
 public:
  explicit Histogram(prometheus::Histogram& impl) : impl_{&impl} {}
  void observe(double value);
  BucketCounts counts() const;  // Of each bucket alone, not cumulative.

 private:
  prometheus::Histogram* impl_;
};

// Thread-safe. Asking twice for one name and label set gives the same instrument; `help` counts the
// first time.
class Registry {
 public:
  Registry();
  ~Registry();
  Registry(const Registry&) = delete;
  Registry& operator=(const Registry&) = delete;

  // Of Counter, Gauge, or Histogram, whose buckets are those of latencies in seconds.
  template <typename Instrument>
  Instrument make(const std::string& name, const std::string& help, const Labels& labels = {});

  std::vector<CounterValue> counters() const;
  // Reads only the named metrics. The names of a histogram end in _count and _sum.
  Samples samples(std::span<const std::string_view> names) const;

  // A gauge of something that is gone. Nobody may use a handle to it afterwards.
  void remove_gauge(const std::string& name, const std::string& help, const Labels& labels);

  // Everything in Prometheus' text format, version 0.0.4.
  std::string text() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

template <>
Counter Registry::make<Counter>(const std::string&, const std::string&, const Labels&);
template <>
Gauge Registry::make<Gauge>(const std::string&, const std::string&, const Labels&);
template <>
Histogram Registry::make<Histogram>(const std::string&, const std::string&, const Labels&);

}  // namespace mainstay::metrics
