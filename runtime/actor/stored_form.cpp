// Combines a typed state with the record that it was read from. See stored_form() in inspect.hpp.
#include <map>

#include "runtime/actor/inspect.hpp"

namespace mainstay::actor::inspection {

namespace {

// The order of fields is ignored, because a map may have another order than its stored form.
// Equality also treats 2.4 and 2.40 as equal, but the lengths of the texts tell those apart.
bool is_same_form(const json::Value& before, const json::Value& after) {
  return before == after && json::to_text(before).size() == json::to_text(after).size();
}

// Walks through three forms of one value. `stored` is in the record, `before` is what was read from
// it, and `after` is what the handler has left.
class FormMerge {
 public:
  explicit FormMerge(const Taken& taken) : taken_{taken} {}

  json::Value merge(const json::Value& stored, const json::Value& before,
                    const json::Value& after) {
    if (stored.is(json::Type::null)) return after;
    const auto all_are = [&](json::Type type) {
      return stored.is(type) && before.is(type) && after.is(type);
    };
    const bool keeps_parts = path_.empty() || taken_.maps.contains(path_);
    if (all_are(json::Type::object) && keeps_parts) return merge_fields(stored, before, after);
    if (!is_same_form(before, after)) return after;
    // An unchanged value still gets the fields that were missing and took their fallback.
    if (all_are(json::Type::object)) return merge_fields(stored, before, after);
    if (!all_are(json::Type::array) || stored.items().size() != after.items().size()) return stored;
    json::Array items;
    for (std::size_t at = 0; at < after.items().size(); ++at)
      items.push_back(merge_part(std::to_string(at), stored.items()[at], before.items()[at],
                                 after.items()[at]));
    return json::Value::array(std::move(items));
  }

 private:
  json::Value merge_part(std::string step, const json::Value& stored, const json::Value& before,
                         const json::Value& after) {
    path_.push_back(std::move(step));
    json::Value part = merge(stored, before, after);
    path_.pop_back();
    return part;
  }

  json::Value merge_fields(const json::Value& stored, const json::Value& before,
                           const json::Value& after) {
    // The fields are indexed, because a map of the state may have thousands of them.
    std::map<std::string_view, const json::Value*> left, known;
    for (const auto& [name, value] : stored.members()) left.emplace(name, &value);
    for (const auto& [name, value] : before.members()) known.emplace(name, &value);
    json::Object fields;
    for (const auto& [name, value] : after.members()) {
      const auto old = left.extract(name);
      const bool has_both = old && known.contains(name);
      fields.emplace_back(name,
                          has_both ? merge_part(name, *old.mapped(), *known[name], value) : value);
    }
    for (const auto& [name, value] : left)
      if (!known.contains(name)) fields.emplace_back(name, *value);
    return json::Value::object(std::move(fields));
  }

  const Taken& taken_;
  std::vector<std::string> path_;
};

}  // namespace

json::Value stored_form(const json::Value& stored, const Taken& taken, const json::Value& after) {
  if (after.is(json::Type::null)) return after;
  json::Value merged = FormMerge{taken}.merge(stored, taken.form, after);
  // Another order of the fields is no reason for a write.
  if (is_same_form(stored, merged)) return stored;
  return merged;
}

}  // namespace mainstay::actor::inspection
