// Stores the periods in which the cluster was available. A service of the kind `service-levels`
// records them on each node. The functions do no I/O.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/base/ids.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::cluster::service_levels {

inline constexpr const char* kind = "service-levels";
// The collection of availability records, keyed by <from>/<node>. Each record (a Span) is a period
// in which the cluster served that node without interruption.
inline constexpr const char* spans = "hub-service-levels";

// A node records its availability once per `note_every`. `settled_after` is a little longer. For
// any time that is more than `settled_after` before the newest record, all nodes have therefore had
// the chance to report, and a gap in the spans is a real outage.
inline constexpr Millis note_every{30'000};
inline constexpr Millis settled_after{35'000};

struct Span {
  WallTime from, until;

  WallTime::duration length() const { return until - from; }
  bool operator==(const Span&) const = default;
};
std::string key_of(const Span& span, NodeId node);
json::Value to_value(const Span& span);
std::optional<Span> span_of(const json::Value& row);  // Returns nullopt if the row is not a span.

// In a pair of regions, the same collection has a row for each take-over by the other region. From
// then until this cluster serves again, the other region's measurements apply.
std::string take_over_key(WallTime time);
json::Value take_over_value(WallTime time);

// The content of the collection.
struct Measurements {
  std::vector<Span> served;
  std::vector<WallTime> take_overs = {};

  void add(const json::Value& row);
};

// Returns, in order, the parts of `whole` that no span in `served` covers.
std::vector<Span> gaps_of(std::vector<Span> served, const Span& whole);

}  // namespace mainstay::cluster::service_levels
