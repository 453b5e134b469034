#include "runtime/integration/hub/inbound/drift.hpp"

#include <algorithm>
#include <set>
#include <span>

#include "runtime/base/json_pointer.hpp"
#include "runtime/integration/mapping/reads.hpp"
#include "runtime/integration/mapping/rule.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

// Builds a document that has all known fields. Running the mapping on it shows which fields the
// mapping read before the structure changed.
Value skeleton_of(const Fingerprint& known) {
  Value root;
  for (const auto& [pointer, field] : known.fields()) {
    if (!json::check_pointer(pointer)) continue;
    Value* at = &root;
    for (const std::string& step : rules::steps_of(pointer)) {
      if (at->is(Type::null)) *at = step == "*" ? Value::array({Value{}}) : Value::object();
      if (at->is(Type::object) && at->find(step) == nullptr) at->set(step, {});
      at = at->is(Type::array) ? &at->items().front() : at->find(step);
    }
  }
  return root;
}

// Collects the pointers of all values that the mapping reads. Each pointer gets a trailing slash,
// so that only an ancestor's pointer is a prefix of it.
void add_read_fields(const std::function<bool(const Value&)>& is_read, const Value& value,
                     const std::string& pointer, std::set<std::string>& fields) {
  if (is_read(value)) fields.insert(pointer + "/");
  if (value.is(Type::array))
    for (const Value& item : value.items()) add_read_fields(is_read, item, pointer + "/*", fields);
  if (value.is(Type::object))
    for (const auto& [name, member] : value.members())
      add_read_fields(is_read, member, pointer + json::step_to(name), fields);
}

// Replaces each occurrence of the field at the path `steps` with a single object, which is wrapped
// in an array if `as_list` is set. Returns false if the field holds anything other than objects.
bool reshape_field(Value& value, std::span<const std::string> steps, bool as_list) {
  if (steps.empty()) {
    Value item = value.is(Type::array) && !value.items().empty() ? value.items().front() : value;
    if (!item.is(Type::object)) return false;
    value = as_list ? Value::array({std::move(item)}) : std::move(item);
    return true;
  }
  const auto reshape = [&](Value& inner) {
    return reshape_field(inner, steps.subspan(1), as_list);
  };
  if (value.is(Type::array))
    return steps.front() != "*" || std::ranges::all_of(value.items(), reshape);
  Value* member = value.is(Type::object) ? value.find(steps.front()) : nullptr;
  return member == nullptr || reshape(*member);
}

// Returns whether the mapping reads the same inner fields from a single object as from an array of
// objects. XML gives an object for one element and an array for several, which is then not a
// breaking change.
bool reads_one_like_many(const Mapping& mapping, const Value& document, const std::string& field) {
  if (!json::check_pointer(field)) return false;
  // Returns the fields that the mapping reads inside `field`, relative to one object. The result is
  // empty if the mapping reads `field`, or one of its ancestors, as a whole.
  const auto read_within = [&](bool as_list) {
    Value variant = document;
    std::set<std::string> read, within;
    if (reshape_field(variant, rules::steps_of(field), as_list))
      add_read_fields(values_read_by(mapping, variant), variant, "", read);
    const std::string whole = field + "/", prefix = as_list ? field + "/*/" : whole;
    for (const std::string& one : read) {
      if (whole.starts_with(one)) return std::set<std::string>{};
      if (one.starts_with(prefix)) within.insert(one.substr(prefix.size()));
    }
    return within;
  };
  const std::set<std::string> alone = read_within(false);
  return !alone.empty() && alone == read_within(true);
}

}  // namespace

DriftEffect effect_of_drift(const Mapping& mapping, const Fingerprint& known, const Value& document,
                            const Compared& compared) {
  DriftEffect effect;
  if (compared.drift != Drift::breaking) return effect;
  std::set<std::string> read;
  const Value skeleton = skeleton_of(known);
  for (const Value* one : {&document, &skeleton})
    add_read_fields(values_read_by(mapping, *one), *one, "", read);
  // A field counts as read if the mapping reads the field itself, an ancestor or a descendant.
  const auto is_read = [&read](const std::string& field) {
    return std::ranges::any_of(read, [own = field + "/"](const std::string& other) {
      return own.starts_with(other) || other.starts_with(own);
    });
  };
  const auto matters = [&](const std::string& field) {
    return !is_dropped(mapping, field) || is_read(field);
  };
  const auto is_unmapped = [&](const std::string& field) {
    return !is_dropped(mapping, field) && !is_read(field);
  };
  std::ranges::copy_if(compared.missing, std::back_inserter(effect.missing), matters);
  const auto breaks = [&](const std::string& field) {
    return matters(field) && !reads_one_like_many(mapping, document, field);
  };
  // A missing field together with an added field that the mapping does not know suggests a rename.
  effect.parks = std::ranges::any_of(compared.retyped, breaks) ||
                 (!effect.missing.empty() && std::ranges::any_of(compared.added, is_unmapped));
  return effect;
}

}  // namespace mainstay::integration
