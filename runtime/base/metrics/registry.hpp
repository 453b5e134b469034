// Metric instruments and their output in the Prometheus text format. This is the only module that
// uses prometheus-cpp directly. Metric names have the form mainstay_<name>_<unit>, and counter
// names end in _total. Times are in seconds and sizes are in bytes. `promtool check metrics` checks
// these conventions.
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

// Counter, Gauge and Histogram are handles. They are cheap to copy, and valid as long as their
// Registry exists. All calls are thread-safe.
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
  BucketCounts counts() const;  // Returns the count of each bucket, not cumulative counts.

 private:
  prometheus::Histogram* impl_;
};

// Owns all instruments, and is thread-safe. Repeated calls of make() with the same name and labels
// return the same instrument. Only the `help` text of the first call is used.
class Registry {
 public:
  Registry();
  ~Registry();
  Registry(const Registry&) = delete;
  Registry& operator=(const Registry&) = delete;

  // `Instrument` is Counter, Gauge or Histogram. A histogram has the buckets in `latency_bounds`.
  template <typename Instrument>
  Instrument make(const std::string& name, const std::string& help, const Labels& labels = {});

  std::vector<CounterValue> counters() const;
  // Reads only the named metrics. To read a histogram, append _count or _sum to its name.
  Samples samples(std::span<const std::string_view> names) const;

  // Removes a gauge when the object that it describes no longer exists. Handles to it must not be
  // used afterwards.
  void remove_gauge(const std::string& name, const std::string& help, const Labels& labels);

  // Returns all metrics in the Prometheus text format, version 0.0.4.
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
