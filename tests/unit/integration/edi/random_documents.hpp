// Generates random EDI documents that are valid for a given implementation guide.
#pragma once

#include <string>

#include "runtime/base/json.hpp"
#include "runtime/base/random.hpp"
#include "runtime/integration/edi/guide.hpp"

namespace mainstay::edi {

// Returns a random number in [0, end).
inline std::size_t below(Random& random, std::size_t end) {
  return random.between(0, end - 1);
}

class RandomDocuments {
 public:
  // Text values are made of characters from `alphabet`.
  RandomDocuments(Random& random, std::string alphabet)
      : random_{random}, alphabet_{std::move(alphabet)} {}

  json::Value document(const Guide& guide) {
    json::Value value = json::Value::object();
    loop(guide.segments, value, 0);
    return value;
  }

 private:
  bool coin() { return below(random_, 2) == 0; }
  std::string text() {
    std::string out;
    for (std::size_t size = 1 + below(random_, 12); size > 0; --size)
      out += alphabet_[below(random_, alphabet_.size())];
    return out;
  }
  json::Value object_of(const std::vector<std::string>& parts) {
    json::Value value = json::Value::object();
    for (const std::string& part : parts)
      if (part != "-" && coin()) value.set(part, json::Value::string(text()));
    // A composite element cannot be empty.
    const std::string& last = parts.back();
    if (value.members().empty()) value.set(last, json::Value::string(text()));
    return value;
  }

  void loop(const std::vector<SegmentRule>& rules, json::Value& into, std::size_t depth) {
    for (const SegmentRule& rule : rules) {
      if (!rule.required && below(random_, 3 + depth) != 0) continue;
      if (!rule.many) {
        into.set(rule.name, segment(rule, depth));
        continue;
      }
      json::Array all;
      for (std::size_t count = 1 + below(random_, 3); count > 0; --count)
        all.push_back(segment(rule, depth));
      into.set(rule.name, json::Value::array(std::move(all)));
    }
  }

  json::Value segment(const SegmentRule& rule, std::size_t depth) {
    using Kind = ElementRule::Kind;
    json::Value value = json::Value::object();
    for (const ElementRule& element : rule.elements) {
      if (element.kind == Kind::unused || (!element.required && coin())) continue;
      if (element.kind == Kind::simple) value.set(element.name, json::Value::string(text()));
      if (element.kind == Kind::composite) value.set(element.name, object_of(element.parts));
      if (element.kind == Kind::inlined) {
        const json::Value parts = object_of(element.parts);
        for (const auto& [name, part] : parts.members()) value.set(name, part);
      }
      if (element.kind == Kind::groups) {
        json::Array groups;
        const std::size_t most = element.groups_max == 0 ? 3 : element.groups_max;
        for (std::size_t count = 1 + below(random_, most); count > 0; --count)
          groups.push_back(object_of(element.parts));
        value.set(element.name, json::Value::array(std::move(groups)));
      }
    }
    // A segment cannot be empty either.
    for (const ElementRule& element : rule.elements)
      if (value.members().empty() && element.kind != Kind::unused)
        value.set(element.kind == Kind::inlined ? element.parts[0] : element.name,
                  json::Value::string(text()));
    loop(rule.inner, value, depth + 1);
    return value;
  }

  Random& random_;
  const std::string alphabet_;
};

}  // namespace mainstay::edi
