// Compiles a column table to the JSON text of a mapping. ReadingCompiler makes a mapping from rows
// to records, and WritingCompiler one from an instruction to rows.
#include <algorithm>
#include <ranges>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/json_pointer.hpp"
#include "runtime/integration/mapping/column_table.hpp"
#include "runtime/integration/mapping/field_schema.hpp"

namespace mainstay::integration {

namespace {

using json::string_value;
using json::Value;
using TableColumns = std::vector<TableColumn>;

// The fields that identify the records of each canonical collection.
constexpr std::pair<std::string_view, const char*> standard_key_fields[] = {
    {"items", "item"},
    {"locations", "location"},
    {"lot_status", "lot"},
    {"order_responses", "order"},
    {"order_responses", "revision"},
    {"orders", "order"},
    {"parties", "party"},
    {"production_orders", "order"},
    {"production_reports", "report"},
    {"purchase_orders", "order"},
    {"quality_results", "result"},
    {"receipts", "receipt"},
    {"shipments", "shipment"},
    {"stock_observations", "observation"},
};
constexpr const char* no_lot_code = "-";  // The `lot` of a stock move without a lot number.

Value one_field(const char* name, Value value) {
  Value object = Value::object();
  object.set(name, std::move(value));
  return object;
}

Value two_fields(const char* name, Value value, const char* second_name, Value second) {
  Value object = one_field(name, std::move(value));
  object.set(second_name, std::move(second));
  return object;
}

// Adds a default that applies whenever the rule has no value. A value that a lookup table lacks is
// still rejected.
Value with_fallback(Value rule, const Value& fallback) {
  if (rule.find("$lookup") != nullptr || rule.find("when") != nullptr)
    rule = one_field("$first", Value::array({rule}));
  rule.set("default", one_field("$const", fallback));
  return rule;
}

std::string dotted(FieldSteps field) {
  return fmt::to_string(fmt::join(field, "."));
}

std::string pointer_to_field(FieldSteps field) {
  std::string pointer;
  for (const std::string& step : field) pointer += json::step_to(step);
  return pointer;
}

Failure bad_column(const TableColumn& column, std::string_view what) {
  return fail(Errc::invalid_argument, column.name.empty()
                                          ? fmt::format("constants: {}", what)
                                          : fmt::format("column '{}': {}", column.name, what));
}

// The work that both directions have in common.
class TableCompiler {
 protected:
  TableCompiler(const ColumnTable& table, const TableTarget& target, FieldSchema schema)
      : table_{table}, target_{target}, schema_{std::move(schema)}, columns_{table.columns} {}

  // Checks the fields, gives each column its type, and finds the list.
  Result<void> prepare() {
    for (TableColumn& column : columns_) {
      if (column.field.empty()) continue;
      if (const auto known = schema_.check(column.field); !known)
        return bad_column(column, known.error().message);
      if (!column.type) column.type = schema_.type_of(column.field);
      const FieldSteps list = FieldSteps{column.field}.first(list_depth(column));
      if (list.empty()) continue;
      if (!list_.empty() && !std::ranges::equal(list, list_))
        return bad_column(
            column, fmt::format("the rows already stand for the items of '{}'", dotted(list_)));
      list_.assign(list.begin(), list.end());
    }
    return {};
  }

  // Returns the number of steps that name the list of which each row is an item, or 0. It is 1 for
  // "lines.item", and 0 for "lines.0.item".
  std::size_t list_depth(const TableColumn& column) const {
    const FieldSteps field = column.field;
    for (std::size_t depth = 1; depth < field.size(); ++depth)
      if (schema_.is_list(field.first(depth)) && !is_whole_number(field[depth])) return depth;
    return 0;
  }

  bool is_lot_of_stock(const TableColumn& column) const {
    return target_.collection == "stock_moves" && column.field.back() == "lot" &&
           column.field.front() != "data";
  }

  Value lookup_rule(Value rule, const std::string& name, Value rows = {}) {
    if (!rows.is(json::Type::null)) tables_.set(name, std::move(rows));
    return two_fields("$lookup", std::move(rule), "table", string_value(name));
  }

  // The version is a hash, because the hub must see every change of the table as a new version.
  Value mapping_with(Value body) const {
    if (!tables_.members().empty())
      body.members().emplace(body.members().begin(), "tables", tables_);
    constexpr std::uint64_t versions = 1'000'000'000;
    const std::uint64_t version = xxh3_128(json::to_text(body))[0] % versions;
    Value text =
        two_fields("mapping", string_value(target_.name), "version", Value::number(version));
    for (auto& [name, member] : body.members()) text.set(name, std::move(member));
    return text;
  }

  const ColumnTable& table_;
  const TableTarget& target_;
  const FieldSchema schema_;
  TableColumns columns_;
  std::vector<std::string> list_;  // The list that gets one item for each row, if there is one.

 private:
  Value tables_ = Value::object();
};

class ReadingCompiler : TableCompiler {
 public:
  ReadingCompiler(const ColumnTable& table, const TableTarget& target)
      : TableCompiler{table, target,
                      target.use == RowUse::balances ? FieldSchema::of_balances(target.declaration)
                                                     : FieldSchema{target.declaration}},
        rows_{table.rows.empty() ? "rows" : table.rows} {}

  Result<TableMapping> compile() {
    add_missing_lot();
    TRY(prepare());
    for (TableColumn& column : columns_) TRY(convert_constants(column));
    Value output = one_field("collection", string_value(target_.collection));
    Value body = Value::object();
    const bool has_many = list_.empty() && !table_.rows.empty();
    if (has_many) {
      // A message without that array must be rejected, and not pass as one without rows.
      Value items = two_fields("$each", rows_path(), "value", Value::number(1));
      items.set("required", Value::boolean(true));
      body.set("when", two_fields("value", std::move(items), "exists", Value::boolean(true)));
      output.set("each", rows_path());
    }
    add_operation(output);
    const json::Array identity = identity_rules();
    output.set("key", key_rule(identity));
    if (!table_.sequence.empty())
      output.set("sequence", cell_rule({table_.sequence, {}, CellType::sequence}));
    TRY_ASSIGN(Value value, object_rule(columns_, {}));
    if (target_.declaration.ledger && value.find("quantity") == nullptr) note_missing("quantity");
    if (is_posting()) complete_entry(value);
    output.set("value", std::move(value));
    body.set("records", Value::array({std::move(output)}));
    if (const TableColumn* order = column_for({"order"}); !has_many && !identity.empty())
      body.set("trace", order != nullptr && order->type == CellType::code ? value_rule(*order)
                                                                          : identity.front());
    out_.text = mapping_with(std::move(body));
    out_.has_lines = !list_.empty();
    return std::move(out_);
  }

 private:
  bool is_posting() const { return target_.declaration.ledger && target_.use != RowUse::balances; }
  Value rows_path() const { return string_value(json::step_to(rows_)); }

  const TableColumn* column_for(const std::vector<std::string>& field) const {
    const auto found = std::ranges::find(columns_, field, &TableColumn::field);
    return found == columns_.end() ? nullptr : &*found;
  }

  void note_missing(const std::string& name) {
    if (!std::ranges::contains(out_.missing, name)) out_.missing.push_back(name);
  }

  void add_missing_lot() {
    bool has_lot = false;
    for (TableColumn& column : columns_) {
      if (!is_lot_of_stock(column)) continue;
      has_lot = true;
      if (column.fallback.is(json::Type::null)) column.fallback = string_value(no_lot_code);
    }
    if (!has_lot && is_posting() && target_.collection == "stock_moves")
      columns_.push_back({.name = "", .field = {"lot"}, .fallback = string_value(no_lot_code)});
  }

  // Gives the values that the table itself states the type of their field, as if they were cells.
  Result<void> convert_constants(TableColumn& column) const {
    if (std::ranges::any_of(column.field, [](const auto& step) { return step.starts_with('$'); }))
      return bad_column(column, "the name of a field must not start with $");
    CellStyle style = table_.style;
    style.decimal = "point";
    TRY_ASSIGN(const CellReader reader, CellReader::make(style));
    const json::Array& choices = schema_.choices_of(column.field);
    const auto convert_one = [&](Value& value) -> Result<void> {
      const auto typed = reader.read(value, *column.type);
      if (!typed) return bad_column(column, typed.error().message);
      if (*typed) value = **typed;
      if (value.is(json::Type::null) || choices.empty() || std::ranges::contains(choices, value))
        return {};
      return bad_column(column, fmt::format("{} is none of the values {}", json::to_text(value),
                                            json::to_text(Value::array(choices))));
    };
    if (column.values.is(json::Type::object))
      for (json::Member& row : column.values.members()) TRY(convert_one(row.second));
    return convert_one(column.fallback);
  }

  void add_operation(Value& output) const {
    if (is_posting()) return output.set("operation", string_value("post"));
    if (target_.use != RowUse::changes) return;
    output.set("operation", string_value("merge"));
    const auto is_line = [](const TableColumn& one) { return one.field.front() == "lines"; };
    const std::vector<std::string> lines{"lines"};
    if (!schema_.has_member(lines, "line") || std::ranges::none_of(columns_, is_line)) return;
    output.set("lists", one_field("lines", string_value("line")));
    output.set("initial", Value::object());
  }

  // Returns the rules for the parts of the key after the system.
  json::Array identity_rules() {
    TableColumns parts;
    for (const std::string& name : table_.key) {
      const auto paired = std::ranges::find(columns_, name, &TableColumn::name);
      const bool is_paired = paired != columns_.end() && list_depth(*paired) == 0;
      parts.push_back(is_paired ? *paired : TableColumn{name, {}, CellType::code});
    }
    for (const auto& [collection, field] : standard_key_fields) {
      if (collection != target_.collection || !table_.key.empty()) continue;
      if (const TableColumn* column = column_for({field}))
        parts.push_back(*column);
      else
        note_missing(field);
    }
    if (target_.use == RowUse::balances && parts.empty())
      for (const std::string& dimension : target_.declaration.ledger->dimensions)
        if (const TableColumn* column = column_for({dimension})) parts.push_back(*column);
    if (parts.empty() && out_.missing.empty())
      note_missing(target_.use == RowUse::balances ? target_.declaration.ledger->dimensions.front()
                                                   : "key");
    json::Array rules;
    for (TableColumn& part : parts) {
      if (part.type == CellType::any || part.type == CellType::text) part.type = CellType::code;
      if (!part.name.empty()) out_.key.push_back(part.name);
      rules.push_back(value_rule(part));
      rules.back().set("required", Value::boolean(true));
    }
    return rules;
  }

  Value key_rule(json::Array parts) const {
    if (parts.empty()) return one_field("$const", string_value("missing"));
    const bool is_lot = target_.collection == "lot_status";
    if (!table_.system.empty() && !is_lot)
      parts.insert(parts.begin(), one_field("$const", string_value(table_.system)));
    else if (target_.has_adapter && !is_lot)
      parts.insert(parts.begin(), one_field("$context", string_value("adapter")));
    return parts.size() == 1 && !is_lot ? parts.front() : one_field("$key", Value::array(parts));
  }

  // Returns whether each message must have the array with its lines.
  bool needs_rows() const {
    const auto is_needed = [this](const TableColumn& one) {
      return list_depth(one) != 0 &&
             (table_.rows.empty() || !(one.is_optional || one.name.empty()));
    };
    return std::ranges::any_of(columns_, is_needed);
  }

  Value cell_rule(const TableColumn& column) const {
    const bool is_translated = column.values.is(json::Type::object);
    const CellType type = is_translated ? CellType::code : *column.type;
    Value rule = one_field("$cell", string_value(column.name));
    const auto add = [&rule](const char* option, std::string_view text) {
      if (!text.empty()) rule.set(option, string_value(text));
    };
    if (type != CellType::any) add("type", to_string(type));
    if (list_depth(column) == 0 && needs_rows()) add("rows", rows_);
    if (column.is_optional) rule.set("optional", Value::boolean(true));
    if (is_numeric(type)) add("decimal", table_.style.decimal);
    if (type != CellType::date && type != CellType::time && type != CellType::sequence) return rule;
    add("date_format", table_.style.date_format);
    add("time_zone", table_.style.time_zone);
    if (table_.style.assume_old_offset) rule.set("assume_old_offset", Value::boolean(true));
    return rule;
  }

  Value value_rule(const TableColumn& column) {
    if (column.name.empty()) return one_field("$const", column.fallback);
    Value rule = cell_rule(column);
    if (column.values.is(json::Type::object))
      rule = lookup_rule(std::move(rule), "values of " + dotted(column.field), column.values);
    else if (column.type == CellType::unit && target_.has_units)
      rule = lookup_rule(std::move(rule), "units");
    // A database pads a quantity with more zeros than the ledger has decimal places.
    if (const auto& ledger = target_.declaration.ledger;
        ledger && dotted(column.field) == "quantity")
      rule = two_fields("$decimal", std::move(rule), "scale", Value::number(ledger->scale));
    return column.fallback.is(json::Type::null) ? rule : with_fallback(rule, column.fallback);
  }

  // Returns the condition that one of the columns has a value, or null if all are constants.
  Value any_cell_in(const TableColumns& columns) const {
    json::Array tests;
    for (const TableColumn& one : columns)
      if (!one.name.empty())
        tests.push_back(two_fields("value", cell_rule(one), "exists", Value::boolean(true)));
    return tests.empty() ? Value{} : one_field("any", Value::array(std::move(tests)));
  }

  // The following functions build the rule for the field `at` from the `columns` within it.

  Result<Value> object_rule(const TableColumns& columns, const std::vector<std::string>& at) {
    Value object = Value::object();
    for (const TableColumn& first : columns) {
      const std::string& name = first.field[at.size()];
      if (object.find(name) != nullptr) continue;
      TableColumns within = columns;
      std::erase_if(within, [&](const TableColumn& one) { return one.field[at.size()] != name; });
      const std::vector<std::string> field(first.field.begin(),
                                           first.field.begin() + at.size() + 1);
      TRY_ASSIGN(Value rule, field_rule(within, field));
      object.set(name, std::move(rule));
    }
    if (schema_.is_list(at) && at != list_) return object;  // Its members are positions.
    const bool is_item = !at.empty() && (at == list_ || is_whole_number(at.back()));
    if (is_item && schema_.has_member(at, "line") && object.find("line") == nullptr) {
      if (target_.use == RowUse::changes)
        note_missing(dotted(at) + ".line");
      else
        object.members().emplace(object.members().begin(), "line", line_number_rule(at));
    }
    if (target_.use != RowUse::records) return object;
    for (const Value& name : schema_.required_in(at))
      if (object.find(name.text()) == nullptr)
        note_missing(at.empty() ? name.text() : dotted(at) + "." + name.text());
    return object;
  }

  Value line_number_rule(const std::vector<std::string>& at) const {
    if (at == list_) return one_field("$text", one_field("$index", Value::number(1)));
    const int position = digits_at(at.back(), 0, std::min<std::size_t>(at.back().size(), 9));
    return one_field("$const", string_value(std::to_string(position + 1)));
  }

  Result<Value> field_rule(const TableColumns& columns, const std::vector<std::string>& at) {
    const bool is_whole = std::ranges::contains(columns, at, &TableColumn::field);
    if (is_whole && columns.size() == 1) return value_rule(columns.front());
    const auto has_position = [&at](const auto& one) {
      return is_whole_number(one.field[at.size()]);
    };
    if (is_whole || (at == list_ && std::ranges::any_of(columns, has_position)))
      return bad_column(columns.back(), fmt::format("'{}' is filled twice", dotted(at)));
    TRY_ASSIGN(Value object, object_rule(columns, at));
    const Value is_filled = any_cell_in(columns);
    if (at == list_) {
      Value list = one_field("$each", rows_path());
      if (!is_filled.is(json::Type::null)) list.set("where", is_filled);
      list.set("value", std::move(object));
      return list;
    }
    if (schema_.is_list(at)) {
      std::ranges::sort(object.members(), {}, [](const json::Member& one) {
        return std::pair{one.first.size(), one.first};
      });
      return Value::array(std::views::values(object.members()) | std::ranges::to<json::Array>());
    }
    // An object whose cells are all empty is left out, unless its constants make sense alone.
    const auto has_constant = [](const auto& one) { return !one.fallback.is(json::Type::null); };
    const bool stands_alone =
        std::ranges::any_of(columns, has_constant) && schema_.required_in(at).empty();
    const bool holds_list = list_.size() > at.size() && list_.front() == at.front();
    if (is_filled.is(json::Type::null) || stands_alone || holds_list ||
        (is_posting() && at.size() == 1))
      return object;
    return two_fields("$if", is_filled, "then", std::move(object));
  }

  // A ledger entry states each dimension once, or for both of its sides.
  void complete_entry(Value& entry) {
    for (const std::string& name : target_.declaration.ledger->dimensions) {
      if (entry.find(name) != nullptr) continue;
      const bool has_from = column_for({"from", name}) || column_for({"from"});
      const bool has_to = column_for({"to", name}) || column_for({"to"});
      const bool has_sides = has_from || has_to || name == "location";
      if (!has_from) note_missing(has_sides ? "from." + name : name);
      if (!has_to && has_sides) note_missing("to." + name);
    }
    const auto& schema = target_.declaration.schema;
    if (entry.find("data") == nullptr && schema && schema->check(Value{}))
      entry.set("data", Value::object());
  }

  const std::string rows_;  // The field of a message that holds its rows.
  TableMapping out_;
};

class WritingCompiler : TableCompiler {
 public:
  WritingCompiler(const ColumnTable& table, const TableTarget& target)
      : TableCompiler{table, target,
                      FieldSchema::of_instructions(target.collection, target.declaration)} {}

  Result<TableMapping> compile(const std::string& type, bool replaces_bookings) {
    TRY(prepare());
    for (const TableColumn& column : columns_) {
      if (column.name.starts_with('$') ||
          std::ranges::count(columns_, column.name, &TableColumn::name) > 1)
        return bad_column(column, "the name must be unique, and must not start with $");
      if (column.field.size() > 1 && !target_.declaration.schema && !target_.declaration.ledger)
        return bad_column(column, "a nested field needs a 'declaration' with a schema");
    }
    if (columns_.empty()) return fail(Errc::invalid_argument, "columns: expected a column");
    const Value record_key = string_value("/_record/key");
    Value effect = one_field("type", string_value(type));
    const Value prefix = one_field("$const", string_value(type + "/"));
    effect.set("key", one_field("$concat", Value::array({prefix, record_key})));
    effect.set("subject", record_key);
    effect.set("revisions", Value::boolean(replaces_bookings || !is_booking() || marks_changes()));
    effect.set("document", one_field("rows", rows_rule()));
    Value body =
        two_fields("input", string_value("instruction"), "effects", Value::array({effect}));
    if (canonical_declaration(target_.collection) != nullptr && schema_.has_member({}, "order"))
      body.set("trace", string_value("/order"));
    return TableMapping{mapping_with(std::move(body))};
  }

 private:
  bool has_moved_goods() const {
    return target_.collection == "shipments" || target_.collection == "receipts";
  }
  bool is_booking() const {
    return has_moved_goods() || target_.collection == "production_reports" ||
           target_.declaration.ledger;
  }
  // Returns whether the receiver can tell a changed booking from a second one.
  bool marks_changes() const {
    return std::ranges::any_of(columns_, [](const TableColumn& one) {
      return dotted(one.field) == "action" || dotted(one.field) == "revision";
    });
  }

  // An instruction without lines gets one row, so that the receiver hears of it.
  Value rows_rule() {
    Value alone = Value::array({row_rule(false)});
    if (list_.empty()) return alone;
    const Value path = string_value(pointer_to_field(list_));
    const Value count = one_field("$sum", two_fields("$each", path, "value", Value::number(1)));
    Value rule = two_fields("$if", two_fields("value", count, "above", Value::number(0)), "then",
                            two_fields("$each", path, "value", row_rule(true)));
    rule.set("else", std::move(alone));
    return rule;
  }

  Value row_rule(bool has_line) {
    Value row = Value::object();
    for (const TableColumn& column : columns_) {
      if (column.field.empty() || (!has_line && list_depth(column) != 0))
        row.set(column.name, one_field("$const", column.fallback));
      else
        row.set(column.name, with_fallback(formatted_rule(source_rule(column, has_line), column),
                                           column.fallback));
    }
    return row;
  }

  // Returns the rule that finds the column's value in the instruction.
  Value source_rule(const TableColumn& column, bool has_line) const {
    const FieldSteps field = FieldSteps{column.field}.subspan(list_depth(column));
    const std::string pointer = pointer_to_field(field);
    const auto first_of = [](const std::string& one, const std::string& other) {
      return one_field("$first", Value::array({string_value(one), string_value(other)}));
    };
    if (dotted(column.field) == "revision") return one_field("$context", string_value("revision"));
    // A line of a shipment or receipt may belong to another order than the document names.
    if (has_line && has_moved_goods() && field.size() == 1 &&
        (field[0] == "order" || field[0] == "receiver_order" || field[0] == "customer_order"))
      return first_of(
          target_.collection == "receipts" && field[0] == "order" ? "extension/order" : field[0],
          pointer);
    Value rule = one_field("$path", string_value(pointer.substr(list_depth(column) != 0 ? 1 : 0)));
    // A ledger entry states a dimension only once if both sides have the same value.
    if (target_.declaration.ledger && field.size() == 2 && (field[0] == "from" || field[0] == "to"))
      rule = first_of(pointer, pointer_to_field(field.last(1)));
    if (is_lot_of_stock(column))
      rule.set("when",
               one_field("not", two_fields("value", rule, "equals", string_value(no_lot_code))));
    return rule;
  }

  Value formatted_rule(Value rule, const TableColumn& column) {
    const CellStyle& style = table_.style;
    if (column.values.is(json::Type::object)) {
      Value texts = Value::object();
      for (const auto& [text, value] : column.values.members()) {
        const std::string key = value.is(json::Type::string) ? value.text() : json::to_text(value);
        if (texts.find(key) == nullptr) texts.set(key, string_value(text));
      }
      return lookup_rule(std::move(rule), "values of " + column.name, std::move(texts));
    }
    if (column.type == CellType::unit && target_.has_units)
      return lookup_rule(std::move(rule), "symbols");
    if (column.type == CellType::decimal || column.type == CellType::number)
      return two_fields("$decimal", std::move(rule), "as",
                        string_value(style.decimal == "comma" ? "," : "number"));
    const bool has_clock = known_pattern(style.date_format).has_time();
    if (column.type == CellType::date && !style.date_format.empty() && !has_clock)
      return two_fields("$date", std::move(rule), "as", string_value(style.date_format));
    if (column.type != CellType::time || style.time_zone.empty()) return rule;
    const std::string day = style.date_format.empty() ? "%Y-%m-%d" : style.date_format;
    Value time = two_fields("$date", std::move(rule), "zone", string_value(style.time_zone));
    time.set("as", string_value(has_clock ? day : day + " %H:%M:%S"));
    return time;
  }
};

}  // namespace

Result<TableMapping> reading_mapping(const ColumnTable& table, const TableTarget& target) {
  if (target.use == RowUse::balances && !target.declaration.ledger)
    return fail(Errc::invalid_argument, "balances need the 'declaration' of a ledger");
  return ReadingCompiler{table, target}.compile();
}

Result<TableMapping> writing_mapping(const ColumnTable& table, const TableTarget& target,
                                     const std::string& type, bool replaces_bookings) {
  TRY(CellReader::make(table.style));
  return WritingCompiler{table, target}.compile(type, replaces_bookings);
}

}  // namespace mainstay::integration
