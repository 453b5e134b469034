#include "runtime/integration/hub/definition.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/checksum.hpp"
#include "runtime/base/definition_table.hpp"
#include "runtime/base/definition_text.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/integration/canonical/related_order.hpp"
#include "runtime/integration/hub/outbound/finished.hpp"
#include "runtime/integration/hub/outbound/instructed.hpp"
#include "runtime/integration/mapping/definition_tables.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::integration {

namespace {

using json::Type;
using json::Value;

constexpr std::size_t name_bytes_max = 48;
constexpr std::size_t lanes_max = 16;

using Table = DefinitionTable;

// Reads the optional setting `results` of an export. It names the collection that receives the
// results of the export's operations.
std::string results_setting(Table& in, const std::string& exported) {
  if (in.find("results") == nullptr) return "";
  std::string name = in.text("results", "");
  if (!record::check_collection_name(name) || record::is_internal(name) || name == exported)
    in.problem("results",
               "expected the name of one of your collections, other than the exported one");
  return name;
}

std::optional<WallTime> since_setting(Table& in) {
  if (in.find("since") == nullptr) return std::nullopt;
  const std::string text = in.text("since", "");
  if (text == "beginning") return WallTime{};
  if (auto since = time_of(text)) return since;
  in.problem("since", R"(expected "beginning" or a time such as "2026-03-01T08:00:00+08:00")");
  return std::nullopt;
}

// Returns whether the records of this standard collection belong to a customer or supplier. Their
// export must state `where`, because a partner's adapter may look exactly like the ERP's.
bool belongs_to_partners(std::string_view collection) {
  constexpr std::string_view with_party[] = {"orders",   "purchase_orders", "shipments",
                                             "receipts", "order_responses", "stock_reports",
                                             "parties"};
  return std::ranges::contains(with_party, collection);
}

// Parses one definition. A Table reads the settings of one TOML table. It remembers an invalid
// setting, which its finish() then returns as an error.
class Parser {
 public:
  Parser(const std::string& name, const ReadFile& read) : read_{read} { out_.name = name; }

  Result<AdapterDefinition> parse(const Value& text, const AdapterKinds& kinds) {
    const bool good_name = !out_.name.empty() && out_.name.size() <= name_bytes_max &&
                           std::all_of(out_.name.begin(), out_.name.end(), [](char c) {
                             return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
                           });
    if (!good_name)
      return fail(
          Errc::invalid_argument,
          fmt::format("adapter '{}': the name must have 1 to {} characters from a-z, 0-9 and '-'",
                      out_.name, name_bytes_max));
    hashed_ = hashed_definition_text(text);
    Table top{"adapter '" + out_.name + "'", text};
    out_.kind = top.text("kind", "", true);
    out_.library = top.text("library", "");
    out_.zone = top.text("zone", "");
    out_.heartbeat = top.duration("heartbeat", out_.heartbeat, Millis{100}, Millis{3'600'000});
    const Value* settings = top.find("settings");
    out_.settings = settings != nullptr ? *settings : Value::object();
    out_.capabilities = kinds.capabilities_of(out_.kind, out_.settings);
    out_.units = read_units(top);
    // `hashed_`, the input of the definition's hash, already contains the units. They are appended
    // again in the order of the file, because that order affects the mappings.
    if (!out_.units.is(Type::null)) hashed_ += json::to_text(out_.units);
    // Invalid units would otherwise show as an error of the first mapping that uses them.
    if (out_.units.is(Type::null) && text.find("units") != nullptr)
      return Failure{top.finish().error()};
    style_ = read_cell_style(top);
    if (const Value* source = top.find("source"); source != nullptr) TRY(parse_source(*source));
    if (const Value* effects = top.find("effects"); effects != nullptr)
      TRY(parse_effects(*effects));
    TRY(each(top, "export", [this](const std::string& where, const Value& value) {
      return parse_export(where, value);
    }));
    TRY(each(top, "reconcile", [this](const std::string& where, const Value& value) {
      return parse_reconcile(where, value);
    }));
    TRY(top.finish());
    if (!out_.source && out_.exports.empty() && out_.reconciles.empty())
      return fail(Errc::invalid_argument,
                  "adapter '" + out_.name +
                      "' has nothing to do. Add a [source], [[export]] or [[reconcile]] table");
    const Hash128 hash = xxh3_128(hashed_);
    out_.hash = fmt::format("{:016x}", hash[0] ^ hash[1]);
    return std::move(out_);
  }

 private:
  // Calls `parse_one` for each table of the TOML array [[name]].
  template <class Each>
  Result<void> each(Table& top, const std::string& name, const Each& parse_one) {
    const Value* list = top.find(name);
    if (list == nullptr) return {};
    if (!list->is(Type::array))
      return fail(
          Errc::invalid_argument,
          top.where() + "." + name + ": expected an array of tables, written as [[" + name + "]]");
    std::size_t number = 0;
    for (const Value& item : list->items())
      TRY(parse_one(fmt::format("{}.{}[{}]", top.where(), name, number++), item));
    return {};
  }

  // Reads and parses the mapping file `file`, and adds its text to the input of the definition's
  // hash. `where` names the setting for error messages. `rules` receives the mapping's JSON.
  Result<std::shared_ptr<const Mapping>> mapping(const std::string& where, const std::string& file,
                                                 Value* rules = nullptr) {
    auto text = read_(file);
    if (!text) return fail(text.error().code, where + ": " + text.error().message);
    hashed_ += *text;
    const auto value = json::parse(*text);
    if (!value)
      return fail(Errc::invalid_argument,
                  where + ": mapping '" + file + "' is not valid JSON: " + value.error().message);
    auto parsed = parse_mapping(*value, out_.units);
    if (!parsed)
      return fail(Errc::invalid_argument,
                  where + ": mapping '" + file + "': " + parsed.error().message);
    if (rules != nullptr) *rules = *value;
    return parsed;
  }

  // Reads the settings that a column table needs besides its columns. One of the user's own
  // collections is declared by a file, because a definition is parsed without a cluster.
  Result<TableTarget> target_of(Table& in, std::string name, const std::string& collection) {
    TableTarget target{
        .name = std::move(name), .collection = collection, .has_units = !out_.units.is(Type::null)};
    if (const std::string file = in.text("declaration", ""); !file.empty()) {
      const auto text = read_(file);
      if (!text) return fail(text.error().code, in.where() + ": " + text.error().message);
      auto declaration = record::parse_declaration(*text);
      if (!declaration) in.problem("declaration", declaration.error().message);
      target.declaration = std::move(declaration).value_or(record::Declaration{});
    } else if (const record::Declaration* standard = canonical_declaration(collection)) {
      target.declaration = *standard;
    }
    return target;
  }

  // Parses the mapping to which the column table in `in` has been compiled, and keeps both.
  Result<std::shared_ptr<const Mapping>> add_table(const Table& in, ColumnTable table,
                                                   Result<TableMapping> compiled) {
    if (!compiled)
      return fail(Errc::invalid_argument, in.where() + ": " + compiled.error().message);
    auto parsed = parse_mapping(compiled->text, out_.units);
    if (!parsed) return fail(Errc::invalid_argument, in.where() + ": " + parsed.error().message);
    hashed_ += json::to_text(compiled->text);
    std::vector<std::string> lines;
    for (const std::string& field : compiled->missing)
      lines.push_back(field == "key" ? R"(key = ["COLUMN"]  # Beside 'columns'.)"
                                     : fmt::format(R"("COLUMN" = "{}")", field));
    if (!lines.empty())
      out_.missing.add("the columns of " + in.where(),
                       "Name the column of each required field, or put the field in 'constants'.",
                       fmt::to_string(fmt::join(lines, "\n")));
    out_.tables.push_back({(*parsed)->name(), std::move(table), *std::move(compiled)});
    return parsed;
  }

  Result<std::shared_ptr<const Mapping>> reading_table(Table& in, std::string name,
                                                       const std::string& collection, RowUse use) {
    ColumnTable table = read_column_table(in, TableDirection::reading, style_);
    TRY_ASSIGN(TableTarget target, target_of(in, std::move(name), collection));
    target.use = use;
    auto compiled = reading_mapping(table, target);
    return add_table(in, std::move(table), std::move(compiled));
  }

  Result<std::shared_ptr<const Mapping>> writing_table(Table& in,
                                                       const ExportDefinition& exported) {
    const std::string type = in.text("type", exported.collection);
    ColumnTable table = read_column_table(in, TableDirection::writing, style_);
    TRY_ASSIGN(const TableTarget target, target_of(in, "out-" + type, exported.collection));
    // Each operation key consists of the type, a slash and the record's key.
    if (type.contains('/') || !key_prefixes_.insert(type).second)
      in.problem("type", "must differ from that of the other exports, and must not contain '/'");
    TRY(in.finish());
    auto compiled =
        writing_mapping(table, target, type, exported.changed_bookings == ChangedBookings::send);
    return add_table(in, std::move(table), std::move(compiled));
  }

  // Parses one entry of `types`. For the mere name of a mapping file, it drafts the contract.
  Result<void> parse_type(const std::string& where, const std::string& type, const Value& value,
                          SourceDefinition& source) {
    Value rules;
    if (value.is(Type::string)) {
      TRY_ASSIGN(source.types[type], mapping(where, value.text(), &rules));
      out_.missing.add("[source]",
                       fmt::format("State what the messages of type '{}' mean. This table "
                                   "replaces the entry in 'types'.",
                                   type),
                       draft_contract({out_, type, rules}, value.text()));
      return {};
    }
    const bool has_columns = value.find("columns") != nullptr;
    if (has_columns == !text_of(value, "mapping").empty())
      return fail(Errc::invalid_argument, where +
                                              ": expected a table with 'mapping' and 'messages', "
                                              "or with 'columns' in place of 'mapping'");
    Table in{where, value};
    if (has_columns) {
      const std::string collection = in.text("collection", "");
      if (collection.empty())
        return fail(Errc::invalid_argument, where + ".collection: is required with 'columns'");
      const RowUse use =
          text_of(value, "messages") == "changes" ? RowUse::changes : RowUse::records;
      TRY_ASSIGN(source.types[type], reading_table(in, "in-" + type, collection, use));
      rules = out_.tables.back().compiled.text;
    } else {
      TRY_ASSIGN(source.types[type], mapping(where + ".mapping", in.text("mapping", ""), &rules));
    }
    source.contracts[type] = read_contract(in, {out_, type, rules});
    if (source.contracts[type].messages == Contract::Messages::events)
      require_event_identity({out_, type, rules}, out_.missing);
    return in.finish();
  }

  Result<void> parse_source(const Value& value) {
    Table in{"adapter '" + out_.name + "'.source", value};
    SourceDefinition source;
    source.poll = in.duration("poll", source.poll, Millis{10}, Millis{3'600'000});
    source.messages_max = in.number("messages_max", source.messages_max, 1, 10'000);
    const std::string order = in.text("order", "latest");
    if (order == "strict")
      source.order = SubjectOrder::strict;
    else if (order != "latest")
      in.problem("order", "expected \"latest\" or \"strict\"");
    source.inbox_kept =
        in.duration("inbox_kept", source.inbox_kept, Millis{60'000}, Millis{366LL * 86'400'000});
    if (in.find("look_back") != nullptr) {
      source.look_back = in.duration("look_back", {}, Millis{1'000}, Millis{30LL * 86'400'000});
      if (!out_.capabilities.polls)
        in.problem("look_back", "applies only to an adapter that polls");
    }
    const Value* types = in.find("types");
    if (types == nullptr || !types->is(Type::object) || types->members().empty()) {
      in.problem("types", "expected a table such as [source.types.order] for each message type");
    } else {
      for (const auto& [type, entry] : types->members())
        TRY(parse_type(in.where() + ".types." + type, type, entry, source));
    }
    TRY(in.finish());
    out_.source = std::move(source);
    return {};
  }

  Result<void> parse_effects(const Value& value) {
    Table in{"adapter '" + out_.name + "'.effects", value};
    EffectsDefinition& out = out_.effects;
    const Millis hour{3'600'000};
    out.lanes = in.number("lanes", out.lanes, 1, lanes_max);
    out.rate_per_second =
        static_cast<std::uint32_t>(in.number("rate_per_second", out.rate_per_second, 0, 1'000'000));
    out.attempts_max =
        static_cast<std::uint32_t>(in.number("attempts_max", out.attempts_max, 0, 1'000'000));
    out.backoff_min = in.duration("backoff_min", out.backoff_min, Millis{1}, hour);
    out.backoff_max = in.duration("backoff_max", out.backoff_max, Millis{1}, 24 * hour);
    out.breaker_failures =
        static_cast<std::uint32_t>(in.number("breaker_failures", out.breaker_failures, 1, 1'000));
    out.breaker_pause = in.duration("breaker_pause", out.breaker_pause, Millis{10}, hour);
    out.call_timeout = in.duration("call_timeout", out.call_timeout, Millis{50}, hour);
    if (in.find("settle") != nullptr)
      out.settle = in.duration("settle", Millis{0}, Millis{0}, hour);
    if (out.backoff_min > out.backoff_max)
      in.problem("backoff_min",
                 "must not be longer than the duration in the setting 'backoff_max'");
    return in.finish();
  }

  static ChangedBookings changed_bookings_setting(Table& in) {
    if (in.find("changed_bookings") == nullptr) return ChangedBookings::undeclared;
    const std::string choice = in.text("changed_bookings", "");
    if (choice == "send") return ChangedBookings::send;
    if (choice != "hold") in.problem("changed_bookings", "expected \"send\" or \"hold\"");
    return ChangedBookings::hold;
  }

  static BegunOrders begun_orders_setting(Table& in, const ExportDefinition& exported) {
    if (in.find("begun_orders") == nullptr) return BegunOrders::undeclared;
    const std::string choice = in.text("begun_orders", "");
    if (!exported.takes_instruction || !is_trade_order(exported.collection))
      in.problem("begun_orders", "applies only to the instructions of orders and purchase_orders");
    if (choice == "known") return BegunOrders::known;
    if (choice != "rest") in.problem("begun_orders", R"(expected "known" or "rest")");
    if (exported.since > WallTime{})
      in.problem(
          "begun_orders",
          R"(cannot be "rest", because 'since' leaves earlier orders to the external system)");
    return BegunOrders::rest;
  }

  Result<void> parse_export(const std::string& where, const Value& value) {
    Table in{where, value};
    ExportDefinition out;
    out.since = since_setting(in);
    out.collection = in.text("collection", "", true);
    out.results = results_setting(in, out.collection);
    out.changed_bookings = changed_bookings_setting(in);
    const bool has_columns = value.find("columns") != nullptr;
    const bool is_mapped = in.find("mapping") != nullptr;
    if (has_columns && is_mapped) in.problem("mapping", "cannot be combined with 'columns'");
    const std::string file = in.text("mapping", "", is_mapped);
    const std::string input = in.text("input", is_mapped ? "record" : "instruction");
    out.takes_instruction = input == "instruction";
    if (!out.takes_instruction && (input != "record" || !is_mapped))
      in.problem("input", "expected \"instruction\", or \"record\" together with a mapping");
    out.begun_orders = begun_orders_setting(in, out);
    for (auto [name, filter] : {std::pair{"where", &out.where}, {"except", &out.except}}) {
      *filter = in.filter(name);
      for (const auto& [pointer, wanted] : *filter)
        if (!json::check_pointer(pointer))
          in.problem(name, "'" + pointer + "' is not a valid JSON pointer");
    }
    if (belongs_to_partners(out.collection) && in.find("where") == nullptr) require_filter(out);
    if (!is_mapped && !has_columns && !key_prefixes_.insert(out.collection).second)
      in.problem("mapping", "is required for the second export of a collection");
    // An export without a mapping file sends the whole instruction, which is the record as prepared
    // for the receiver, with an action and net quantities.
    out.mapping = whole_instruction_mapping(out.collection, out_);
    if (has_columns) {
      TRY_ASSIGN(out.mapping, writing_table(in, out));
    }
    TRY(in.finish());
    if (is_mapped) {
      TRY_ASSIGN(out.mapping, mapping(where + ".mapping", file));
    }
    if (expects_instruction(*out.mapping) && !out.takes_instruction)
      return fail(Errc::invalid_argument,
                  where + ": the mapping '" + file +
                      "' needs input = \"instruction\". If it is an example, also copy 'where' and "
                      "'except' from the example's definition");
    out_.exports.push_back(std::move(out));
    return {};
  }

  void require_filter(const ExportDefinition& exported) {
    const bool has_party = exported.takes_instruction || exported.collection == "parties";
    std::string advice =
        "Name the partner whose documents the external system may get. If it may get those of "
        "all partners, write where = {}.";
    if (!has_party)
      advice +=
          " If the records lack this field, set input = \"instruction\" and select by /party.";
    out_.missing.add("the [[export]] of " + exported.collection, advice,
                     fmt::format(R"(where = {{"/{}" = "PARTNER"}})",
                                 has_party ? "party" : party_field(exported.collection)));
  }

  Result<void> parse_reconcile(const std::string& where, const Value& value) {
    Table in{where, value};
    ReconcileDefinition out;
    out.name = in.text("name", "", true);
    out.kind = in.text("kind", out.name);
    out.collection = in.text("collection", "", true);
    out.balances = in.boolean("balances", false);
    out.fields = in.texts("fields");
    out.every = in.duration("every", out.every, Millis{100}, Millis{7LL * 86'400'000});
    out.settle = in.duration("settle", out.settle, Millis{0}, Millis{86'400'000});
    out.repair = in.boolean("repair", false);
    const bool has_columns = value.find("columns") != nullptr;
    const std::string file = has_columns ? "" : in.text("mapping", "", true);
    out.where = in.filter("where");
    out.except = in.filter("except");
    for (const std::string& pointer : out.fields)
      if (const auto good = json::check_pointer(pointer); !good)
        in.problem("fields", "'" + pointer + "' is not a valid JSON pointer");
    if (has_columns && !out.collection.empty()) {
      const RowUse use = out.balances ? RowUse::balances : RowUse::compared;
      TRY_ASSIGN(out.mapping, reading_table(in, "list-" + out.name, out.collection, use));
    }
    TRY(in.finish());
    if (!has_columns) {
      TRY_ASSIGN(out.mapping, mapping(where + ".mapping", file));
    }
    out_.reconciles.push_back(std::move(out));
    return {};
  }

  const ReadFile& read_;
  AdapterDefinition out_;
  CellStyle style_;  // What the definition declares for all its column tables.
  // The text of the definition and of its mappings, from which `hash` is computed.
  std::string hashed_;
  // The operation types of the exports without a mapping file. Their operation keys start with it.
  std::set<std::string> key_prefixes_;
};

}  // namespace

Result<AdapterDefinition> parse_definition(const std::string& name, const Value& text,
                                           const ReadFile& read, const AdapterKinds& kinds) {
  return Parser{name, read}.parse(text, kinds);
}

}  // namespace mainstay::integration
