// Defines the labelled metrics that metrics.def lists. A family is a metric with labels. It has one
// instrument (a Counter, Gauge or Histogram) for each combination of label values. Calling the
// family looks up that instrument, as in `adapter_messages(registry, "wms", "parked").add()`. A
// lookup takes microseconds, so frequently used instruments should be looked up once and kept.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include "runtime/base/metrics/registry.hpp"

namespace mainstay::metrics {

template <typename Instrument, std::size_t Count>
struct Family {
  const char* name;
  const char* meaning;
  std::array<const char*, Count> labels;

  template <typename... Values>
  Instrument operator()(Registry& registry, const Values&... values) const {
    return registry.make<Instrument>(name, meaning, with(values...));
  }

  // Removes the gauge with these label values, when the object that it describes no longer exists.
  // Handles to that gauge must not be used afterwards.
  template <typename... Values>
  void remove(Registry& registry, const Values&... values) const {
    registry.remove_gauge(name, meaning, with(values...));
  }

 private:
  template <typename... Values>
  // Pairs each value with the name of its label.
  Labels with(const Values&... values) const {
    static_assert(sizeof...(Values) == Count, "one value for each label");
    std::size_t next = 0;
    return {Label{labels.at(next++), std::string{values}}...};
  }
};

// metrics.def lists unlabelled metrics with ONE, which is ignored here, and families with EACH.
#define ONE(member, kind, name, meaning)
#define EACH(family, kind, name, meaning, ...)                          \
  inline constexpr Family<kind, std::array{__VA_ARGS__}.size()> family{ \
      name, meaning, {__VA_ARGS__}};
#include "runtime/base/metrics/metrics.def"
#undef ONE
#undef EACH

}  // namespace mainstay::metrics
