#include "runtime/cluster/service_levels.hpp"

#include <algorithm>

#include "runtime/base/time_text.hpp"

namespace mainstay::cluster::service_levels {

using json::Value;

std::string key_of(const Span& span, NodeId node) {
  return time_text(span.from) + "/" + to_string(node);
}

Value to_value(const Span& span) {
  return Value::object({{"from", Value::string(time_text(span.from))},
                        {"until", Value::string(time_text(span.until))}});
}

std::optional<Span> span_of(const Value& row) {
  const auto from = time_of(text_of(row, "from")), until = time_of(text_of(row, "until"));
  if (!from || !until) return std::nullopt;
  return Span{*from, *until};
}

std::string take_over_key(WallTime time) {
  return time_text(time) + "/take-over";
}

Value take_over_value(WallTime time) {
  return Value::object({{"taken_over", Value::string(time_text(time))}});
}

void Measurements::add(const Value& row) {
  if (const auto span = span_of(row)) served.push_back(*span);
  if (const auto time = time_of(text_of(row, "taken_over"))) take_overs.push_back(*time);
}

std::vector<Span> gaps_of(std::vector<Span> served, const Span& whole) {
  std::sort(served.begin(), served.end(),
            [](const Span& a, const Span& b) { return a.from < b.from; });
  // An empty span at the end makes the loop report a final gap too.
  served.push_back({whole.until, whole.until});
  std::vector<Span> gaps;
  WallTime at = whole.from;
  for (const Span& span : served) {
    const WallTime end = std::min(span.from, whole.until);
    if (end > at) gaps.push_back({at, end});
    at = std::max(at, span.until);
  }
  return gaps;
}

}  // namespace mainstay::cluster::service_levels
