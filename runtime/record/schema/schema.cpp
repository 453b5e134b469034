#include "runtime/record/schema/schema.hpp"

#include <algorithm>
#include <functional>

#include "runtime/base/json_pointer.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/record/schema/schema_cost.hpp"
#include "runtime/record/schema/schema_node.hpp"

namespace mainstay::record {

namespace {

using json::Type;
using json::Value;

constexpr std::size_t patterns_max = 64;
// The maximum nesting of subschemas that apply to the same value. It limits the stack depth of a
// check.
constexpr std::size_t chain_max = 64;
// The maximum digits of multipleOf, so that it can be checked with 128-bit arithmetic.
constexpr std::size_t multiple_digits_max = 18;

// Decodes the %xx escapes in the fragment of a $ref. Returns nullopt for an invalid escape.
std::optional<std::string> unescaped(std::string_view text) {
  std::string out;
  const auto digit = [](char c) {
    return c >= '0' && c <= '9'   ? c - '0'
           : c >= 'a' && c <= 'f' ? c - 'a' + 10
           : c >= 'A' && c <= 'F' ? c - 'A' + 10
                                  : -1;
  };
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '%') {
      out += text[at];
      continue;
    }
    const int high = at + 2 < text.size() ? digit(text[at + 1]) : -1;
    const int low = at + 2 < text.size() ? digit(text[at + 2]) : -1;
    if (high < 0 || low < 0) return std::nullopt;
    out += static_cast<char>(high * 16 + low);
    at += 2;
  }
  return out;
}

// Compiles a schema into a flat vector with one node for each subschema. Nodes refer to each other
// by index, and the root has index 0. A $ref may point forward, so references are resolved after
// all nodes exist.
//
// Each on_ function compiles one keyword. `at` is the index of the node that has the keyword, and
// `pointer` is the keyword's JSON pointer in the schema, for errors and for resolving $ref.
class Compiler {
 public:
  Result<SchemaNodes> compile(const Value& schema) {
    TRY(node(schema, ""));
    for (const auto& [from, target, pointer] : refs_) {
      const auto at = nodes_by_pointer_.find(target);
      if (at == nodes_by_pointer_.end())
        return fail(Errc::invalid_argument,
                    "at '" + pointer + "': refers to nothing in the schema");
      nodes_[from].ref = at->second;
    }
    TRY(check_chains());
    return std::move(nodes_);
  }

 private:
  using Pointer = const std::string&;

  static Failure wrong(Pointer pointer, std::string_view what) {
    return fail(Errc::invalid_argument, "at '" + pointer + "': " + std::string{what});
  }

  // Compiles a subschema, and returns the index of its node.
  Result<std::size_t> node(const Value& schema, Pointer pointer) {
    const std::size_t at = nodes_.size();
    nodes_.emplace_back();
    nodes_by_pointer_.emplace(pointer, at);
    if (schema.is(Type::boolean)) {
      nodes_[at].always = schema.as_boolean();
      return at;
    }
    if (!schema.is(Type::object)) return wrong(pointer, "a schema is an object, true or false");
    for (const auto& [name, value] : schema.members())
      TRY(keyword(at, name, value, pointer + json::step_to(name)));
    return at;
  }

  Result<void> keyword(std::size_t at, std::string_view name, const Value& value, Pointer pointer) {
    static const std::map<std::string_view,
                          Result<void> (Compiler::*)(std::size_t, const Value&, Pointer)>
        handlers = {
            {"type", &Compiler::on_type},
            {"enum", &Compiler::on_enum},
            {"const", &Compiler::on_const},
            {"allOf", &Compiler::on_list<&SchemaNode::all_of>},
            {"anyOf", &Compiler::on_list<&SchemaNode::any_of>},
            {"oneOf", &Compiler::on_list<&SchemaNode::one_of>},
            {"prefixItems", &Compiler::on_list<&SchemaNode::prefix_items>},
            {"not", &Compiler::on_node<&SchemaNode::negated>},
            {"if", &Compiler::on_node<&SchemaNode::condition>},
            {"then", &Compiler::on_node<&SchemaNode::then>},
            {"else", &Compiler::on_node<&SchemaNode::otherwise>},
            {"additionalProperties", &Compiler::on_node<&SchemaNode::additional_properties>},
            {"propertyNames", &Compiler::on_node<&SchemaNode::property_names>},
            {"items", &Compiler::on_node<&SchemaNode::items>},
            {"contains", &Compiler::on_node<&SchemaNode::contains>},
            {"$ref", &Compiler::on_ref},
            {"$defs", &Compiler::on_definitions},
            {"properties", &Compiler::on_properties},
            {"patternProperties", &Compiler::on_pattern_properties},
            {"required", &Compiler::on_required},
            {"dependentRequired", &Compiler::on_dependent_required},
            {"minProperties", &Compiler::on_count<&SchemaNode::min_properties>},
            {"maxProperties", &Compiler::on_count<&SchemaNode::max_properties>},
            {"minContains", &Compiler::on_count<&SchemaNode::min_contains>},
            {"maxContains", &Compiler::on_count<&SchemaNode::max_contains>},
            {"minItems", &Compiler::on_count<&SchemaNode::min_items>},
            {"maxItems", &Compiler::on_count<&SchemaNode::max_items>},
            {"minLength", &Compiler::on_count<&SchemaNode::min_length>},
            {"maxLength", &Compiler::on_count<&SchemaNode::max_length>},
            {"uniqueItems", &Compiler::on_unique_items},
            {"minimum", &Compiler::on_number<&SchemaNode::minimum>},
            {"maximum", &Compiler::on_number<&SchemaNode::maximum>},
            {"exclusiveMinimum", &Compiler::on_number<&SchemaNode::exclusive_minimum>},
            {"exclusiveMaximum", &Compiler::on_number<&SchemaNode::exclusive_maximum>},
            {"multipleOf", &Compiler::on_multiple_of},
            {"pattern", &Compiler::on_pattern},
            {"$schema", &Compiler::on_dialect},
            {"$id", &Compiler::on_id},
        };
    constexpr std::string_view annotations[] = {"$comment", "title",      "description",
                                                "default",  "examples",   "format",
                                                "readOnly", "deprecated", "writeOnly"};
    const auto handler = handlers.find(name);
    if (handler != handlers.end()) return (this->*handler->second)(at, value, pointer);
    if (std::find(std::begin(annotations), std::end(annotations), name) != std::end(annotations))
      return {};
    return wrong(pointer, "this keyword is not supported; docs/data-model.md lists those that are");
  }

  template <auto Member>
  Result<void> on_node(std::size_t at, const Value& value, Pointer pointer) {
    TRY_ASSIGN(const std::size_t child, node(value, pointer));
    nodes_[at].*Member = child;
    return {};
  }

  template <auto Member>
  Result<void> on_list(std::size_t at, const Value& value, Pointer pointer) {
    if (!value.is(Type::array) || value.items().empty())
      return wrong(pointer, "is an array of at least one schema");
    for (std::size_t i = 0; i < value.items().size(); ++i) {
      TRY_ASSIGN(const std::size_t child,
                 node(value.items()[i], pointer + "/" + std::to_string(i)));
      (nodes_[at].*Member).push_back(child);
    }
    return {};
  }

  template <auto Member>
  Result<void> on_count(std::size_t at, const Value& value, Pointer pointer) {
    constexpr std::int64_t digits_max = 15;
    if (value.is(Type::number)) {
      const json::Number number = json::number_of(value.text());
      // The number is 0.`digits` * 10^`point`, so padding the digits to `point` places gives the
      // integer.
      if (number.is_integer() && !number.negative && number.point <= digits_max) {
        std::string digits = number.digits;
        digits.resize(static_cast<std::size_t>(number.point), '0');
        nodes_[at].*Member = digits.empty() ? 0 : std::stoull(digits);
        return {};
      }
    }
    return wrong(pointer, "is a whole number, 0 or more");
  }

  template <auto Member>
  Result<void> on_number(std::size_t at, const Value& value, Pointer pointer) {
    if (!value.is(Type::number)) return wrong(pointer, "is a number");
    nodes_[at].*Member = json::number_of(value.text());
    return {};
  }

  Result<void> on_multiple_of(std::size_t at, const Value& value, Pointer pointer) {
    TRY(on_number<&SchemaNode::multiple_of>(at, value, pointer));
    const json::Number& number = *nodes_[at].multiple_of;
    if (number.is_zero() || number.negative) return wrong(pointer, "is greater than 0");
    if (number.digits.size() > multiple_digits_max)
      return wrong(pointer, "has at most 18 significant digits");
    return {};
  }

  Result<void> on_type(std::size_t at, const Value& value, Pointer pointer) {
    SchemaNode& node = nodes_[at];
    node.types = 0;
    // Adds one type name, and returns false if it is unknown. "integer" is not a JSON type, so it
    // has its own flag.
    const auto take = [&](const Value& name) {
      if (!name.is(Type::string)) return false;
      node.types_text += (node.types_text.empty() ? "" : " or ") + name.text();
      if (name.text() == "integer") return node.integer = true;
      for (const Type type :
           {Type::null, Type::boolean, Type::number, Type::string, Type::array, Type::object}) {
        if (name.text() != json::to_string(type)) continue;
        *node.types |= static_cast<std::uint8_t>(1u << static_cast<unsigned>(type));
        return true;
      }
      return false;
    };
    bool good = false;
    if (value.is(Type::array))
      good =
          !value.items().empty() && std::all_of(value.items().begin(), value.items().end(), take);
    else
      good = take(value);
    if (!good)
      return wrong(pointer,
                   "is null, boolean, integer, number, string, array or object, or several of "
                   "them in an array");
    return {};
  }

  Result<void> on_enum(std::size_t at, const Value& value, Pointer pointer) {
    if (!value.is(Type::array)) return wrong(pointer, "is an array");
    nodes_[at].enumeration = value.items();
    return {};
  }

  Result<void> on_const(std::size_t at, const Value& value, Pointer) {
    nodes_[at].constant = value;
    return {};
  }

  Result<void> on_ref(std::size_t at, const Value& value, Pointer pointer) {
    if (!value.is(Type::string) || !value.text().starts_with('#'))
      return wrong(pointer, "refers to a place within this schema: \"#/$defs/…\"");
    const auto target = unescaped(std::string_view{value.text()}.substr(1));
    if (!target || !json::check_pointer(*target))
      return wrong(pointer, "is '#' and a JSON pointer into this schema");
    refs_.push_back({at, *target, pointer});
    return {};
  }

  Result<void> on_definitions(std::size_t, const Value& value, Pointer pointer) {
    if (!value.is(Type::object)) return wrong(pointer, "is an object of schemas");
    for (const auto& [name, schema] : value.members())
      TRY(node_only(schema, pointer + json::step_to(name)));
    return {};
  }
  // Compiles a subschema that is used only through $ref.
  Result<void> node_only(const Value& schema, Pointer pointer) {
    TRY_ASSIGN([[maybe_unused]] const std::size_t made, node(schema, pointer));
    return {};
  }

  Result<void> on_properties(std::size_t at, const Value& value, Pointer pointer) {
    if (!value.is(Type::object)) return wrong(pointer, "is an object of schemas");
    for (const auto& [name, schema] : value.members()) {
      TRY_ASSIGN(const std::size_t child, node(schema, pointer + json::step_to(name)));
      nodes_[at].properties.emplace(name, child);
    }
    return {};
  }

  Result<Pattern> expression(const std::string& text, Pointer pointer) {
    if (++patterns_ > patterns_max)
      return wrong(pointer, "a schema has at most " + std::to_string(patterns_max) + " patterns");
    auto pattern = Pattern::compile(text);
    if (!pattern) return wrong(pointer, "RE2 refuses the pattern: " + pattern.error().message);
    return pattern;
  }

  Result<void> on_pattern(std::size_t at, const Value& value, Pointer pointer) {
    if (!value.is(Type::string)) return wrong(pointer, "is a string");
    TRY_ASSIGN(nodes_[at].pattern, expression(value.text(), pointer));
    return {};
  }

  Result<void> on_pattern_properties(std::size_t at, const Value& value, Pointer pointer) {
    if (!value.is(Type::object)) return wrong(pointer, "is an object of schemas");
    for (const auto& [pattern, schema] : value.members()) {
      TRY_ASSIGN(auto compiled, expression(pattern, pointer));
      TRY_ASSIGN(const std::size_t child, node(schema, pointer + json::step_to(pattern)));
      nodes_[at].pattern_properties.emplace_back(std::move(compiled), child);
    }
    return {};
  }

  static Result<std::vector<std::string>> names(const Value& value, Pointer pointer) {
    std::vector<std::string> names;
    if (!value.is(Type::array)) return wrong(pointer, "is an array of names");
    for (const Value& name : value.items()) {
      if (!name.is(Type::string)) return wrong(pointer, "is an array of names");
      names.push_back(name.text());
    }
    return names;
  }

  Result<void> on_required(std::size_t at, const Value& value, Pointer pointer) {
    TRY_ASSIGN(nodes_[at].required, names(value, pointer));
    return {};
  }

  Result<void> on_dependent_required(std::size_t at, const Value& value, Pointer pointer) {
    if (!value.is(Type::object)) return wrong(pointer, "is an object of arrays of names");
    for (const auto& [name, list] : value.members()) {
      TRY_ASSIGN(auto wanted, names(list, pointer + json::step_to(name)));
      nodes_[at].dependent_required.emplace_back(name, std::move(wanted));
    }
    return {};
  }

  Result<void> on_unique_items(std::size_t at, const Value& value, Pointer pointer) {
    if (!value.is(Type::boolean)) return wrong(pointer, "is true or false");
    nodes_[at].unique_items = value.as_boolean();
    return {};
  }

  Result<void> on_dialect(std::size_t, const Value& value, Pointer pointer) {
    constexpr std::string_view dialect = "https://json-schema.org/draft/2020-12/schema";
    if (!value.is(Type::string) || value.text() != dialect || pointer != "/$schema")
      return wrong(pointer, "is \"" + std::string{dialect} + "\", at the top only");
    return {};
  }

  // $id is allowed only at the top level, because in a subschema it would change the meaning of
  // '#'.
  Result<void> on_id(std::size_t, const Value& value, Pointer pointer) {
    if (!value.is(Type::string) || pointer != "/$id")
      return wrong(pointer, "is a string, at the top only");
    return {};
  }

  // Returns the subschemas that apply to the same value as their parent, such as those of allOf or
  // $ref. In contrast, the subschemas of `items` or `properties` apply to a part of the value.
  std::vector<std::size_t> same_value(const SchemaNode& node) const {
    std::vector<std::size_t> next;
    for (const auto* list : {&node.all_of, &node.any_of, &node.one_of})
      next.insert(next.end(), list->begin(), list->end());
    for (const NodeRef& one : {node.negated, node.condition, node.then, node.otherwise, node.ref})
      if (one) next.push_back(*one);
    return next;
  }

  // Rejects cycles of same_value() subschemas, on which a check would never terminate, and chains
  // longer than `chain_max`. It uses a topological sort instead of recursion, because the depth is
  // not yet known to be safe.
  Result<void> check_chains() const {
    // The number of unprocessed parents of each node.
    std::vector<std::size_t> waiting(nodes_.size(), 0);
    std::vector<std::size_t> length(nodes_.size(), 1);
    for (const SchemaNode& node : nodes_)
      for (const std::size_t next : same_value(node)) waiting[next] += 1;
    std::vector<std::size_t> ready;
    for (std::size_t i = 0; i < nodes_.size(); ++i)
      if (waiting[i] == 0) ready.push_back(i);
    std::size_t done = 0;
    while (!ready.empty()) {
      const std::size_t at = ready.back();
      ready.pop_back();
      ++done;
      if (length[at] > chain_max)
        return fail(Errc::invalid_argument, "more than " + std::to_string(chain_max) +
                                                " subschemas stand inside each other for one "
                                                "value");
      for (const std::size_t next : same_value(nodes_[at])) {
        length[next] = std::max(length[next], length[at] + 1);
        if (--waiting[next] == 0) ready.push_back(next);
      }
    }
    if (done != nodes_.size())
      return fail(Errc::invalid_argument, "a $ref leads in a circle back to itself");
    return {};
  }

  // An unresolved $ref, with its node, the JSON pointer that it refers to, and its own location.
  struct Ref {
    std::size_t from;
    std::string target;
    std::string pointer;
  };
  SchemaNodes nodes_;
  std::map<std::string, std::size_t, std::less<>> nodes_by_pointer_;
  std::vector<Ref> refs_;
  std::size_t patterns_ = 0;
};

class CompiledSchema final : public Schema {
 public:
  CompiledSchema(Value source, SchemaNodes nodes)
      : source_{std::move(source)}, nodes_{std::move(nodes)} {}
  std::optional<Violation> check(const Value& value) const override {
    return check_schema(nodes_, value);
  }
  const Value& source() const override { return source_; }
  const SchemaNodes& nodes() const { return nodes_; }

 private:
  Value source_;
  SchemaNodes nodes_;
};

// Returns the compiled subschemas of `schema`. The cast is safe, because CompiledSchema is the only
// implementation of Schema.
const SchemaNodes& nodes_of(const Schema& schema) {
  return static_cast<const CompiledSchema&>(schema).nodes();
}

}  // namespace

Result<std::size_t> steps_of(const Schema& schema, const Value& value, std::size_t most) {
  return count_steps(nodes_of(schema), value, most);
}

Result<void> check_patterns(const Schema& schema) {
  return check_patterns(nodes_of(schema));
}

Result<std::shared_ptr<const Schema>> Schema::compile(const Value& schema) {
  if (json::to_text(schema).size() > limits::schema_bytes_max)
    return fail(Errc::invalid_argument,
                "a schema has at most " + std::to_string(limits::schema_bytes_max) + " bytes");
  TRY_ASSIGN(SchemaNodes nodes, Compiler{}.compile(schema));
  return std::shared_ptr<const Schema>{std::make_shared<CompiledSchema>(schema, std::move(nodes))};
}

}  // namespace mainstay::record
