// The unlabelled metrics of a node, as listed in metrics.def. The daemon creates one NodeMetrics.
// Actors keep a reference to it and update it from their own threads. The metrics actor renders it
// as text.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "runtime/base/metrics/registry.hpp"

namespace mainstay::metrics {

class History;

struct NodeMetrics {
  explicit NodeMetrics(std::string_view release);

  Registry registry;

// Declares one member for each ONE line of metrics.def. The EACH lines (metrics with labels) are
// ignored here.
#define ONE(member, kind, name, meaning) kind member{registry.make<kind>(name, meaning)};
#define EACH(family, kind, name, meaning, ...)
#include "runtime/base/metrics/metrics.def"
#undef ONE
#undef EACH

  std::shared_ptr<History> history;  // Never null.
};

// Returns the generated text of docs/metrics.md.
std::string metrics_document();

}  // namespace mainstay::metrics
