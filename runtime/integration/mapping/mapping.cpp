// A mapping is a JSON template that converts a document to records, or a record to outbound
// operations ("effects"). This file has two classes.
//
// Reader compiles the mapping's JSON into a Content, which holds trees of rules (rule.hpp). It uses
// rules::Compiler for the individual rules, and wrong() builds its errors.
//
// Compiled evaluates those rules for a document. A Scope is the current position in the document,
// and a Budget limits the work per document. Compiled can also compute the "coverage", which is the
// set of document values that any rule could read. Values outside the coverage are reported as
// unmapped, unless the mapping lists them in "drop". The free functions at the end (declared in
// reads.hpp and definition_tables.hpp) expose such details of a compiled mapping, and return a
// default for any other kind of Mapping.
#include "runtime/integration/mapping/mapping.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/integration/mapping/compiler.hpp"
#include "runtime/integration/mapping/definition_tables.hpp"
#include "runtime/integration/mapping/id_fields.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/integration/mapping/reads.hpp"
#include "runtime/record/internal_collections.hpp"

namespace mainstay::integration {

namespace {

using json::Type;
using json::Value;
using rules::Budget;
using rules::Compiler;
using rules::ConditionPtr;
using rules::Coverage;
using rules::EachPath;
using rules::Reach;
using rules::RulePtr;
using rules::Scope;
using rules::wrong;

using Operation = MappedRecord::Operation;

// One entry of the mapping's "records" or "effects" (outbound operations). It is evaluated once, or
// once for each item of the innermost `each` list.
struct Output {
  std::string location;
  std::vector<EachPath> each;  // The nested lists, outermost first.
  ConditionPtr when;
  RulePtr key;
  RulePtr value;  // The record's value, or the outbound operation's document.
  // These fields apply only to records.
  std::string collection;
  Operation operation = Operation::put;
  RulePtr sequence;
  std::vector<std::pair<std::string, std::string>> lists;
  RulePtr initial;
  // These fields apply only to outbound operations.
  std::string type;
  RulePtr subject;
  bool revisions = false;
};

struct Content {
  std::string name;
  std::uint64_t version = 0;
  bool expects_instruction = false;
  ConditionPtr when;
  std::vector<Output> records;
  std::vector<Output> effects;
  RulePtr trace;
  // The JSON pointers in "drop", split into steps. The step "*" matches any field or index.
  std::vector<std::vector<std::string>> drop;
};

// --- Parsing a mapping ---

bool is_collection(std::string_view name) {
  const auto good = [](char c) { return is_small_alphanumeric(c) || c == '_' || c == '-'; };
  return !name.empty() && name.size() <= limits::collection_name_bytes_max && name.front() != '_' &&
         name.front() != '-' && std::all_of(name.begin(), name.end(), good);
}

Result<Operation> operation_of(const std::string& word, const std::string& location) {
  if (word.empty() || word == "put") return Operation::put;
  if (word == "merge") return Operation::merge;
  if (word == "remove") return Operation::remove;
  if (word == "post") return Operation::post;
  return wrong(location + ".operation", "expected \"put\", \"merge\", \"remove\" or \"post\"");
}

// Returns whether a rule reads a value that changes with every write of the record, regardless of
// its content. For a key rule (`is_key`), the outbound operation's own revision number also counts.
bool reads_write_metadata(const Value& rule, bool is_key) {
  constexpr std::string_view about[] = {"_record/version", "_record/revision", "_record/time"};
  if (rule.is(Type::string))
    return std::ranges::any_of(about, [&rule](auto one) { return rule.text().contains(one); });
  if (rule.is(Type::array))
    return std::any_of(rule.items().begin(), rule.items().end(),
                       [is_key](const Value& item) { return reads_write_metadata(item, is_key); });
  if (!rule.is(Type::object)) return false;
  return std::any_of(rule.members().begin(), rule.members().end(), [is_key](const auto& member) {
    const auto& [name, value] = member;
    if (name == "$context" && value.is(Type::string))
      return value.text() == "version" || value.text() == "time" ||
             (is_key && value.text() == "revision");
    return name != "$const" && reads_write_metadata(value, is_key);
  });
}

class Reader {
 public:
  // Compiles the mapping's JSON `text`. `units` is the [units] table of the adapter's definition.
  // The pointer is null if the mapping is parsed without an adapter definition.
  Result<Content> read(const Value& text, const Value* units) {
    TRY(check_members(text, "the mapping",
                      {"mapping", "version", "description", "when", "records", "effects", "trace",
                       "tables", "drop", "input"}));
    Content content;
    TRY_ASSIGN(content.name, compiler_.word(text, "mapping", "the mapping"));
    if (content.name.empty())
      return wrong("mapping",
                   "is required. Set it to a name for this mapping, such as \"erp-order\"");
    TRY_ASSIGN(const auto version, compiler_.count(text, "version", INT64_MAX, "the mapping"));
    if (!version)
      return wrong("version",
                   "is required. Use a whole number, and increase it when you change the mapping");
    content.version = *version;
    if (const Value* note = text.find("description"); note != nullptr && !note->is(Type::string))
      return wrong("description", "expected a string");
    if (const Value* tables = text.find("tables"); tables != nullptr)
      TRY(compiler_.read_tables(*tables));
    compiler_.is_alone = units == nullptr;
    if (units != nullptr && units->is(Type::object)) {
      compiler_.extend_table("units", *units);
      compiler_.extend_table("symbols", unit_symbols(*units));
    }
    content.expects_instruction = text.find("input") != nullptr;
    if (content.expects_instruction && text_of(text, "input") != "instruction")
      return wrong("input", "expected \"instruction\"");
    if (const Value* when = text.find("when"); when != nullptr) {
      TRY_ASSIGN(content.when, compiler_.condition(*when, "when"));
    }
    if (const Value* trace = text.find("trace"); trace != nullptr) {
      TRY_ASSIGN(content.trace, compiler_.rule(*trace, "trace"));
    }
    TRY(read_outputs(text, "records", content.records));
    TRY(read_outputs(text, "effects", content.effects));
    if (content.records.empty() && content.effects.empty())
      return wrong("the mapping", "must define at least one entry in \"records\" or \"effects\"");
    TRY(read_drop(text, content));
    return content;
  }

 private:
  Result<void> read_outputs(const Value& text, const std::string& name,
                            std::vector<Output>& outputs) {
    const Value* list = text.find(name);
    if (list == nullptr) return {};
    if (!list->is(Type::array)) return wrong(name, "expected an array");
    for (const Value& item : list->items()) {
      const std::string location = name + "[" + std::to_string(outputs.size()) + "]";
      TRY_ASSIGN(Output output,
                 name == "records" ? record(item, location) : effect(item, location));
      outputs.push_back(std::move(output));
    }
    return {};
  }

  Result<Output> record(const Value& text, const std::string& location) {
    TRY(check_members(text, location,
                      {"collection", "key", "operation", "sequence", "value", "lists", "initial",
                       "each", "when"}));
    Output output;
    TRY(read_common(text, location, output));
    TRY_ASSIGN(output.collection, compiler_.word(text, "collection", location));
    if (!is_collection(output.collection) ||
        output.collection.substr(0, record::hub_prefix.size()) == record::hub_prefix)
      return wrong(
          location + ".collection",
          "expected a valid collection name, such as \"orders\". Names that start with \"" +
              std::string{record::hub_prefix} + "\" are reserved for the integration hub");
    TRY_ASSIGN(const std::string operation, compiler_.word(text, "operation", location));
    TRY_ASSIGN(output.operation, operation_of(operation, location));
    TRY_ASSIGN(output.sequence, compiler_.rule_at(text, "sequence", location));
    TRY_ASSIGN(output.value, compiler_.rule_at(text, "value", location));
    if ((output.value == nullptr) != (output.operation == Operation::remove))
      return wrong(location + ".value", output.value == nullptr
                                            ? "is required unless \"operation\" is \"remove\""
                                            : "is not allowed when \"operation\" is \"remove\"");
    TRY_ASSIGN(output.initial, compiler_.rule_at(text, "initial", location));
    if (output.initial && output.operation != Operation::merge)
      return wrong(location + ".initial", "is allowed only with the operation \"merge\"");
    if (const Value* lists = text.find("lists"); lists != nullptr) {
      if (!lists->is(json::Type::object) || output.operation != Operation::merge)
        return wrong(location + ".lists",
                     "requires the operation \"merge\" and an object that maps each list to the "
                     "field that identifies its items, such as {\"lines\": \"line\"}");
      for (const auto& [list, member] : lists->members()) {
        if (!member.is(json::Type::string))
          return wrong(fmt::format("{}.lists.{}", location, list), "expected a field name");
        output.lists.emplace_back(list, member.text());
      }
    }
    return output;
  }

  Result<Output> effect(const Value& text, const std::string& location) {
    TRY(check_members(text, location,
                      {"type", "key", "subject", "document", "revisions", "each", "when"}));
    Output output;
    TRY(read_common(text, location, output));
    TRY_ASSIGN(output.type, compiler_.word(text, "type", location));
    if (output.type.empty()) return wrong(location + ".type", "is missing");
    TRY_ASSIGN(output.subject, compiler_.rule_at(text, "subject", location));
    TRY_ASSIGN(output.value, compiler_.rule_at(text, "document", location));
    if (output.value == nullptr) return wrong(location + ".document", "is missing");
    TRY_ASSIGN(output.revisions, compiler_.flag(text, "revisions", location));
    const std::string why =
        "must not use the record's version or time. These values change with every write, so the "
        "hub would send unchanged content again. ";
    if (reads_write_metadata(*text.find("key"), true))
      return wrong(location + ".key",
                   why +
                       "Build the key only from fields that identify the record, "
                       "and set \"revisions\": true");
    if (output.revisions && reads_write_metadata(*text.find("document"), false))
      return wrong(location + ".document", why + "Use {\"$context\": \"revision\"} instead");
    return output;
  }

  Result<void> read_common(const Value& text, const std::string& location, Output& output) {
    output.location = location;
    if (const Value* each = text.find("each"); each != nullptr) {
      TRY_ASSIGN(output.each, compiler_.lists(*each, location + ".each"));
    }
    TRY_ASSIGN(output.when, compiler_.condition_at(text, "when", location));
    TRY_ASSIGN(output.key, compiler_.rule_at(text, "key", location));
    if (output.key == nullptr) return wrong(location + ".key", "is missing");
    return {};
  }

  Result<void> read_drop(const Value& text, Content& content) {
    const Value* list = text.find("drop");
    if (list == nullptr) return {};
    if (!list->is(Type::array)) return wrong("drop", "expected an array of JSON pointers");
    if (list->items().size() > limits::mapping_rules_max)
      return wrong("drop",
                   "can have at most " + std::to_string(limits::mapping_rules_max) + " pointers");
    for (const Value& item : list->items()) {
      const std::string location = "drop[" + std::to_string(content.drop.size()) + "]";
      if (!item.is(Type::string) || item.text().empty() || !json::check_pointer(item.text()))
        return wrong(location,
                     "expected a JSON pointer such as \"/lines/*/note\", where * matches any field "
                     "or index");
      content.drop.push_back(rules::steps_of(item.text()));
    }
    return {};
  }

  Compiler compiler_;
};

Failure too_much() {
  return fail(
      Errc::invalid_argument,
      "the mapping exceeds the limit of " + std::to_string(limits::mapping_steps_max) +
          " evaluation steps for this document. Split the document or simplify the mapping");
}

// Returns the nesting depth of arrays and objects in `value`, capped at `most`.
std::size_t depth_of(const Value& value, std::size_t most) {
  std::size_t deepest = 0;
  if (most == 0) return 0;
  if (value.is(Type::array))
    for (const Value& item : value.items()) deepest = std::max(deepest, depth_of(item, most - 1));
  if (value.is(Type::object))
    for (const auto& [name, member] : value.members())
      deepest = std::max(deepest, depth_of(member, most - 1));
  return value.is(Type::array) || value.is(Type::object) ? deepest + 1 : 0;
}

// --- Applying a compiled mapping ---

// Maps a collection and a key to the record's index in Mapped::records.
using RecordIndexes = std::map<std::pair<std::string, std::string>, std::size_t>;

class Compiled final : public Mapping {
 public:
  explicit Compiled(Content content) : content_{std::move(content)} {}

  const std::string& name() const override { return content_.name; }
  std::uint64_t version() const override { return content_.version; }
  bool expects_instruction() const { return content_.expects_instruction; }

  Result<Mapped> apply(const Value& document, const MapContext& context) const override {
    // An instruction (a record plus related data) offers most values in several forms, such as a
    // quantity in several units. A mapping reads only one form, so unread values are not reported.
    return evaluate(document, context, !content_.expects_instruction);
  }

  Result<Mapped> evaluate(const Value& document, const MapContext& context,
                          bool lists_unmapped) const {
    Budget budget;
    const Scope scope{document, context, budget, &document};
    if (content_.when) {
      TRY_ASSIGN(const bool wanted, content_.when->holds(scope));
      if (!wanted) return Mapped{};
    }
    Mapped mapped;
    RecordIndexes indexes;
    for (const Output& output : content_.records)
      TRY(each(output, scope,
               [&](const Scope& at) { return add_record(output, at, mapped, indexes); }));
    for (const Output& output : content_.effects)
      TRY(each(output, scope, [&](const Scope& at) { return add_effect(output, at, mapped); }));
    if (content_.trace) {
      TRY_ASSIGN(mapped.trace, text(*content_.trace, scope, true));
    }
    if (lists_unmapped) {
      Coverage coverage = covered(document);
      mapped.unmapped = rules::unread_in(document, content_.drop, coverage);
    }
    if (budget.steps == 0) return too_much();
    mapped.guesses = std::move(budget.guesses);
    return mapped;
  }

  std::vector<std::string> collections() const override {
    return distinct(content_.records, &Output::collection);
  }
  std::vector<std::string> effect_types() const override {
    return distinct(content_.effects, &Output::type);
  }

  // Identifies the records that a document would write, without computing their values. It
  // evaluates only the trace ID and each record's key and sequence (version order). If any key
  // cannot be evaluated, the result has no records.
  Mapped names(const Scope& scope) const {
    Mapped named;
    if (content_.trace) named.trace = text(*content_.trace, scope, true).value_or("");
    if (content_.when && !content_.when->holds(scope).value_or(false)) return named;
    std::vector<MappedRecord> records;
    for (const Output& output : content_.records) {
      const auto read = each(output, scope, [&](const Scope& at) -> Result<void> {
        TRY_ASSIGN(std::string name, key(output, at));
        records.push_back({output.operation, output.collection, std::move(name), Value{},
                           output.sequence ? text(*output.sequence, at, true).value_or("") : "",
                           output.lists});
        return {};
      });
      if (!read) return named;
    }
    named.records = std::move(records);
    return named;
  }

  // Adds the document values that any rule could read to `coverage`, and returns it.
  Coverage covered(const Value& document, Coverage coverage = {}) const {
    Budget budget;
    const MapContext context;
    const Reach reach{{{document, context, budget, &document}}};
    if (content_.when) content_.when->cover(reach, coverage);
    if (content_.trace) content_.trace->cover(reach, coverage);
    for (const Output& output : content_.records) cover(output, reach, coverage);
    for (const Output& output : content_.effects) cover(output, reach, coverage);
    return coverage;
  }

 private:
  static std::vector<std::string> distinct(const std::vector<Output>& outputs,
                                           std::string Output::*field) {
    std::set<std::string> names;
    for (const Output& output : outputs) names.insert(output.*field);
    return {names.begin(), names.end()};
  }

  // Calls `make` for each item of the output's `each` lists that satisfies its `when` condition.
  static Result<void> each(const Output& output, const Scope& scope, const rules::Visit& make) {
    return rules::go_through(output.each, scope, [&](const Scope& at) -> Result<void> {
      if (output.when) {
        TRY_ASSIGN(const bool wanted, output.when->holds(at));
        if (!wanted) return {};
      }
      return make(at);
    });
  }

  static void cover(const Output& output, const Reach& reach, Coverage& coverage) {
    rules::reach_into(output.each, reach, [&](const Reach& items) {
      if (output.when) output.when->cover(items, coverage);
      for (const RulePtr* rule :
           {&output.key, &output.value, &output.sequence, &output.initial, &output.subject})
        if (*rule) (*rule)->cover(items, coverage);
    });
  }

  // Evaluates a rule as text. Returns an empty string if the rule produces no value and `optional`
  // is set.
  static Result<std::string> text(const rules::Rule& rule, const Scope& scope, bool optional) {
    TRY_ASSIGN(const std::optional<Value> value, rule.eval(scope));
    if (!value && optional) return std::string{};
    if (!value) return rule.refuse(scope, "a required value is missing");
    auto made = rules::text_of(*value);
    if (!made) return rule.refuse(scope, "the rule must produce a string or a number");
    return *std::move(made);
  }

  static Result<std::string> key(const Output& output, const Scope& scope) {
    TRY_ASSIGN(std::string key, text(*output.key, scope, false));
    const bool good =
        !key.empty() && key.size() <= limits::record_key_bytes_max &&
        std::none_of(key.begin(), key.end(), [](char c) { return c >= 0 && c < 0x20; });
    if (!good)
      return output.key->refuse(scope, "the rule must produce a key of 1 to " +
                                           std::to_string(limits::record_key_bytes_max) +
                                           " bytes without control characters");
    return key;
  }

  static Result<Value> value(const Output& output, const Scope& scope) {
    TRY_ASSIGN(std::optional<Value> value, output.value->eval(scope));
    if (!value) return output.value->refuse(scope, "a required value is missing");
    if (depth_of(*value, json::depth_max + 1) > json::depth_max)
      return output.value->refuse(scope, "the rule produces a value that is nested more than " +
                                             std::to_string(json::depth_max) + " levels deep");
    // The cheap size estimate avoids serializing values that are far below the limit.
    if (rules::bytes_of(*value) > limits::record_value_bytes_max / 8 &&
        json::to_text(*value).size() > limits::record_value_bytes_max)
      return output.value->refuse(scope,
                                  "the rule produces a value that is larger than the limit of " +
                                      std::to_string(limits::record_value_bytes_max) + " bytes");
    return *std::move(value);
  }

  static Result<void> add_record(const Output& output, const Scope& scope, Mapped& mapped,
                                 RecordIndexes& indexes) {
    MappedRecord record;
    record.operation = output.operation;
    record.collection = output.collection;
    record.lists = output.lists;
    if (output.initial) {
      TRY_ASSIGN(std::optional<Value> initial, output.initial->eval(scope));
      record.initial = std::move(initial).value_or(Value{});
    }
    TRY_ASSIGN(record.key, key(output, scope));
    if (output.sequence) {
      TRY_ASSIGN(record.sequence, text(*output.sequence, scope, true));
    }
    if (output.value) {
      TRY_ASSIGN(record.value, value(output, scope));
    }
    write_ids_as_text(record);
    const auto [entry, is_new] =
        indexes.try_emplace({record.collection, record.key}, indexes.size());
    if (!is_new) {
      const MappedRecord& other = mapped.records[entry->second];
      const bool same = other.operation == record.operation && other.value == record.value &&
                        other.sequence == record.sequence;
      if (same) return {};
      return output.key->refuse(scope, "the mapping produces the record " + record.collection +
                                           "/" + record.key + " twice with different content");
    }
    mapped.records.push_back(std::move(record));
    return {};
  }

  static Result<void> add_effect(const Output& output, const Scope& scope, Mapped& mapped) {
    MappedEffect effect;
    effect.type = output.type;
    TRY_ASSIGN(effect.key, key(output, scope));
    effect.subject = effect.key;
    if (output.subject) {
      TRY_ASSIGN(effect.subject, text(*output.subject, scope, false));
    }
    TRY_ASSIGN(effect.document, value(output, scope));
    effect.revisions = output.revisions;
    for (const MappedEffect& other : mapped.effects) {
      if (other.key != effect.key) continue;
      if (other.type == effect.type && other.document == effect.document) return {};
      return output.key->refuse(scope, "the mapping produces the outbound operation " + effect.key +
                                           " twice with different content");
    }
    mapped.effects.push_back(std::move(effect));

    if (mapped.effects.size() <= limits::mapping_outputs_max) return {};
    return output.key->refuse(scope, "the document produces more than " +
                                         std::to_string(limits::mapping_outputs_max) +
                                         " outbound operations");
  }

  const Content content_;
};

}  // namespace

Result<std::shared_ptr<const Mapping>> Mapping::parse(const Value& text) {
  TRY_ASSIGN(Content content, Reader{}.read(text, nullptr));
  return std::make_shared<const Compiled>(std::move(content));
}

bool expects_instruction(const Mapping& mapping) {
  const auto* compiled = dynamic_cast<const Compiled*>(&mapping);
  return compiled != nullptr && compiled->expects_instruction();
}

Result<std::shared_ptr<const Mapping>> parse_mapping(const Value& text, const Value& units) {
  TRY_ASSIGN(Content content, Reader{}.read(text, &units));
  return std::make_shared<const Compiled>(std::move(content));
}

void note_paths(const Mapping& mapping, const Value& document, std::map<std::string, bool>& found) {
  Coverage coverage;
  coverage.paths = &found;
  if (const auto* compiled = dynamic_cast<const Compiled*>(&mapping))
    compiled->covered(document, std::move(coverage));
}

std::unordered_map<const Value*, char> decimal_points_of(const Mapping& mapping,
                                                         const Value& document) {
  std::unordered_map<const Value*, char> points;
  Coverage coverage;
  coverage.points = &points;
  if (const auto* compiled = dynamic_cast<const Compiled*>(&mapping))
    compiled->covered(document, std::move(coverage));
  return points;
}

Result<Mapped> records_from(const Mapping& mapping, const Value& document,
                            const MapContext& context) {
  const auto* compiled = dynamic_cast<const Compiled*>(&mapping);
  return compiled == nullptr ? mapping.apply(document, context)
                             : compiled->evaluate(document, context, false);
}

Mapped names_in(const Mapping& mapping, const Value& document, const MapContext& context) {
  const auto* compiled = dynamic_cast<const Compiled*>(&mapping);
  Budget budget;
  return compiled == nullptr ? Mapped{} : compiled->names({document, context, budget, &document});
}

std::function<bool(const Value&)> values_read_by(const Mapping& mapping, const Value& document) {
  const auto* compiled = dynamic_cast<const Compiled*>(&mapping);
  if (compiled == nullptr) return [](const Value&) { return true; };
  return
      [coverage = compiled->covered(document)](const Value& value) { return coverage.has(&value); };
}

}  // namespace mainstay::integration
