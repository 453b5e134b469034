// A Relation says that a field (`from`) refers to an identifier in another collection (`to`), such
// as a shipment's /order to an order's /order. The record with `from` is a part of the other one,
// unless the relation is marked `uses`, as for a lot that was only consumed or shipped.
// canonical_relations() lists all relations. A NameField is {collection, JSON pointer, index name},
// where "" means that the field has no index.
//
// The Tracer first climbs from the key up to the containing objects, and collects their identifiers
// (Names). It then follows each Name down to its parts. For a shipment's number, it climbs to the
// order, and then finds all shipments of that order. `names_` is the work list, and grows while it
// is processed. "Records" are business records, and "rows" are the hub's entries for received
// messages, outbound operations and dead letters. Reaching a limit clears `complete_`.
#include "runtime/integration/hub/trace/trace.hpp"

#include <algorithm>
#include <compare>
#include <deque>
#include <set>
#include <utility>

#include "runtime/base/json_members.hpp"
#include "runtime/cluster/actor_effects.hpp"
#include "runtime/integration/canonical/relations.hpp"
#include "runtime/integration/canonical/usable_index.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/index_key.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::integration {

namespace {

using json::Type;
using json::Value;

constexpr std::size_t names_max = 500;  // The maximum number of identifiers per trace.
constexpr std::size_t rows_max = 1000;  // The maximum number of rows per identifier and collection.
constexpr std::size_t trace_events_max = 5000;  // The maximum number of events.
constexpr std::size_t versions_max = 100;       // The maximum number of versions per record.
constexpr std::size_t read_max = 30'000;        // The maximum number of values read for a trace.
// A field without an index, such as one inside an array, is searched by scanning its collection.
// These constants limit the scans: each record costs its size in bytes plus a fixed amount.
constexpr std::size_t array_search_cost_max = 256U << 20U;
constexpr std::size_t array_search_record_cost = 512;

// An identifier and the field that holds it, such as "SO-1" in /order of `orders`.
struct Name {
  NameField field;
  std::string text;

  auto operator<=>(const Name&) const = default;
};
using RecordName = std::pair<std::string, std::string>;  // A collection and a key.

bool has_text(const Value& record, const NameField& field, const std::string& wanted) {
  return std::ranges::contains(texts_at(record, field.pointer), wanted);
}

class Tracer {
 public:
  Tracer(const record::StateReader& view, const MaySee& may_see, std::string key)
      : view_{view}, may_see_{may_see}, key_{std::move(key)} {}

  TraceParts parts() && {
    gather();
    return {std::move(records_), std::move(found_), complete_, std::move(starts_),
            std::move(lot_origins_)};
  }

  Value build() {
    gather();
    // The newest versions are added first, so that each record appears even if the event limit is
    // reached.
    for (const RecordName& record : records_)
      if (const auto newest = view_.find_record(record.first, record.second))
        add_version(record, *newest);
    for (const RecordName& record : records_) add_history(record);
    for (const RecordName& record : records_) add_turns(record);
    std::stable_sort(events_.begin(), events_.end(), [](const Value& a, const Value& b) {
      return text_of(a, "time") < text_of(b, "time");
    });
    return Value::object({{"key", json::string_value(key_)},
                          {"complete", Value::boolean(complete_)},
                          {"events", Value::array(std::move(events_))}});
  }

 private:
  // --- Collecting the records and rows ---

  void gather() {
    begin();
    for (std::size_t i = 0; i < names_.size() && !is_full(); ++i) follow(names_[i]);
    // `used_` holds the lots that the traced records only consumed or shipped. For each such lot,
    // only the production order that made it is added. A lot serves many orders, and its production
    // reports and stock moves would swamp the trace.
    for (const Name& lot : used_)
      for (const std::string& key : keys_at(lot.field, lot.text)) {
        const RecordName job{lot.field.collection, key};
        if (is_full() || !records_.insert(job).second) continue;
        lot_origins_.insert(job);
        take_rows(text_of(value_of(job.first, key).value_or(Value{}), "order"), &job);
      }
  }

  // Finds the starting points. The key may be a business number, a record key, a lot, or a value in
  // the hub's rows.
  void begin() {
    std::set<NameField> fields;
    for (const Relation& relation : canonical_relations()) fields.insert(relation.to);
    for (const NameField& field : fields)
      for (const std::string& key : keys_at(field, key_)) {
        starts_.emplace(field.collection, key);
        climb({field, key_});
      }
    for (const RecordName& record : namesakes()) {
      starts_.insert(record);
      climb_from(record);
      take(record);
    }
    const bool is_name = !names_.empty();
    take_rows(key_);
    // If the traced key is not a known business number (such as an order number), the trace
    // continues with the business numbers in the records that were found so far.
    if (!is_name)
      for (const RecordName& record : std::set<RecordName>{records_}) climb_from(record);
    if (!is_name || named_.contains({lot_field(), key_})) follow_lot();
  }

  // The field that identifies a lot: /lot of the production order that made it.
  static const NameField& lot_field() {
    static const NameField field{"production_orders", "/lot", "lot"};
    return field;
  }

  // Follows a lot for a recall: every use of it, and every use of the lots made from it. Other lots
  // in the same shipments are not followed.
  void follow_lot() {
    std::vector<NameField> fields{{"receipts", "/lines/*/lot", ""}};
    for (const Relation& relation : canonical_relations())
      if (relation.uses && relation.to == lot_field()) fields.push_back(relation.from);
    std::vector<std::string> lots{key_};
    std::set<std::string> users;  // The collections that refer to one of the lots.
    for (std::size_t i = 0; i < lots.size() && !is_full(); ++i)
      for (const NameField& field : fields) {
        if (!may_see_(field.collection) && named_.contains({lot_field(), key_})) complete_ = false;
        for (const std::string& key : keys_at(field, lots[i])) {
          users.insert(field.collection);
          take({field.collection, key}, false);
          for (const std::string& lot : lots_made_by({field.collection, key})) {
            add_name({lot_field(), lot});
            if (std::find(lots.begin(), lots.end(), lot) == lots.end()) lots.push_back(lot);
          }
        }
      }
    // If no production order names the lot, its origin is searched elsewhere. The stock moves are
    // searched only for a lot that was used but never received.
    if (!named_.contains({lot_field(), key_}))
      follow_makers(!users.empty() && !users.contains("receipts"));
  }

  // Finds the production orders that made the lot. Many ERPs omit the lot from the production
  // order, so only reports or stock moves name it.
  void follow_makers(bool searches_ledger) {
    bool has_origin = false;
    const auto take_job = [&](const RecordName& record, const char* pointer) {
      take(record, false);
      for (std::string& job :
           texts_at(value_of(record.first, record.second).value_or(Value{}), pointer))
        add_name({{lot_field().collection, "/order", "order"}, std::move(job)});
      has_origin = true;
    };
    for (const std::string& key : keys_at({"production_reports", "/lot", ""}, key_))
      take_job({"production_reports", key}, "/order");
    if (!has_origin && searches_ledger)
      for (const std::string& key : keys_at({"stock_moves", "/lot", ""}, key_))
        if (has_text(value_of("stock_moves", key).value_or(Value{}), {"", "/data/reason", ""},
                     "production"))
          take_job({"stock_moves", key}, "/data/production_order");
    if (has_origin) add_name({lot_field(), key_});
  }

  // Returns the lots that a production report has produced: its own lot, or else those of its
  // production order. Returns no lots for any other record.
  std::vector<std::string> lots_made_by(const RecordName& record) {
    if (record.first != "production_reports") return {};
    const Value report = value_of(record.first, record.second).value_or(Value{});
    std::vector<std::string> lots = texts_at(report, "/lot");
    if (!lots.empty()) return lots;
    const std::string& orders = lot_field().collection;
    for (const std::string& key : keys_at({orders, "/order", "order"}, text_of(report, "order")))
      for (std::string& lot : texts_at(value_of(orders, key).value_or(Value{}), "/lot"))
        lots.push_back(std::move(lot));
    return lots;
  }

  // Queues an identifier in `names_`, so that gather() follows it. Returns false if the identifier
  // is already known, or if the trace already has `names_max` identifiers.
  bool add_name(Name name) {
    if (named_.contains(name)) return false;
    if (named_.size() == names_max) return complete_ = false;
    named_.insert(name);
    names_.push_back(std::move(name));
    return true;
  }

  // Adds the identifier, and those of all objects that contain its records.
  void climb(const Name& name) {
    if (!add_name(name)) return;
    for (const std::string& key : keys_at(name.field, name.text))
      climb_from({name.field.collection, key});
  }
  void climb_from(const RecordName& record) {
    const auto value = value_of(record.first, record.second);
    for (const Relation& relation : canonical_relations())
      if (value && relation.from.collection == record.first && !relation.uses)
        for (std::string& name : texts_at(*value, relation.from.pointer))
          climb({relation.to, std::move(name)});
  }

  // Adds the records that have this identifier, and the records that are declared as their parts.
  void follow(const Name& name) {
    for (const std::string& key : keys_at(name.field, name.text))
      take({name.field.collection, key});
    for (const Relation& relation : canonical_relations())
      if (relation.to == name.field && !relation.uses)
        for (const std::string& key : parts_of(relation, name.text))
          take({relation.from.collection, key});
    take_rows(name.text);
  }

  // Returns the keys of the records whose field `relation.from` refers to the identifier `name`. A
  // field inside an array has no index. If an adapter exports the collection `relation.to`, the hub
  // lists such references in `hub-references`, which avoids a scan.
  std::vector<std::string> parts_of(const Relation& relation, const std::string& name) {
    // A trace finds moves through their messages. The ledger may lack its indexes.
    if (relation.from.collection == "stock_moves") return {};
    if (!relation.from.index.empty()) return keys_at(relation.from, name);
    if (facts_of(relation.to.collection) != relation.from.collection) return {};
    if (!is_exported(view_, relation.to.collection)) return keys_at(relation.from, name);
    std::vector<std::string> keys;
    scan_rows(view_, hub::references, relation.from.collection + "/" + key_part(name) + "/",
              [&keys](std::string_view, const Value& row) {
                keys.push_back(text_of(row, "key"));
                return keys.size() <= trace_events_max;
              });
    return keys;
  }

  // Adds the record, and queues its own identifiers. With `follows_uses`, it also notes the lots
  // that the record has used.
  void take(const RecordName& record, bool follows_uses = true) {
    if (!may_see_(record.first) || is_full() || !records_.insert(record).second) return;
    const auto value = value_of(record.first, record.second);
    if (!value) return;
    for (const Relation& relation : canonical_relations()) {
      const bool uses = follows_uses && relation.uses && relation.from.collection == record.first;
      if (!uses && relation.to.collection != record.first) continue;
      const std::string& pointer = uses ? relation.from.pointer : relation.to.pointer;
      for (std::string& name : texts_at(*value, pointer))
        if (uses)
          used_.insert({relation.to, std::move(name)});
        else
          add_name({relation.to, std::move(name)});
    }
  }

  std::optional<Value> value_of(const std::string& collection, std::string_view key) {
    if (read_ == read_max) {
      complete_ = false;
      return std::nullopt;
    }
    ++read_;
    return find_value(view_, collection, key);
  }

  bool is_full() {
    const bool full = records_.size() + events_.size() >= trace_events_max || read_ == read_max;
    if (full) complete_ = false;
    return full;
  }

  // Adds the hub's rows whose trace value or ordering key is `name`. If `only` is given, they must
  // concern that record.
  void take_rows(const std::string& name, const RecordName* only = nullptr) {
    for (const char* collection : {hub::inbox, hub::effects, hub::letters})
      for (const char* by : {"trace", "subject"})
        for (const std::string& key : keys_at({collection, "/" + std::string{by}, by}, name)) {
          auto row = value_of(collection, key);
          if (!row ||
              (only != nullptr ? std::ranges::count(records_of(*row), *only) == 0
                               : means_another(*row, name)) ||
              is_full())
            continue;
          if (!rows_.emplace(collection, key).second) continue;
          if (collection == hub::inbox) came_in(*row);
          if (collection == hub::effects) went_out(*row);
          if (collection == hub::letters) parked(key, *row);
          found_.push_back({collection, key, *std::move(row)});
        }
  }

  // Returns the records that an inbound message wrote, or the record that caused an outbound
  // operation. An old operation whose row was shrunk to save space names the collection in the
  // field "in".
  static std::vector<RecordName> records_of(const Value& row) {
    std::vector<RecordName> records;
    const auto add_reference = [&records](const Value& reference) {
      records.emplace_back(
          text_of(reference, reference.find("in") != nullptr ? "in" : "collection"),
          text_of(reference, "key"));
    };
    std::ranges::for_each(json::items_at(row, "records"), add_reference);
    if (const Value* source = row.find("source"); source != nullptr) add_reference(*source);
    return records;
  }

  // Returns whether the row is about another kind of object with the same number. Systems use
  // similar numbers, and shipment 17 is not order 17. The row's records show which object is meant.
  bool means_another(const Value& row, const std::string& name) {
    const auto is_of_trace = [&](const NameField& field) { return named_.contains({field, name}); };
    bool means_something = false;
    for (const auto& [collection, key] : records_of(row)) {
      const auto value = value_of(collection, key);
      if (!value) continue;
      for (const Relation& relation : canonical_relations())
        for (const NameField* field : {&relation.from, &relation.to}) {
          if (field->collection != collection || !has_text(*value, *field, name)) continue;
          if (is_of_trace(relation.to)) return false;
          means_something = true;
        }
    }
    return means_something && !names_.empty();
  }

  // Returns the keys of the records that have this value in the field. It uses the index if there
  // is one, and otherwise scans the collection.
  std::vector<std::string> keys_at(const NameField& field, const std::string& wanted) {
    std::vector<std::string> found;
    const auto row = view_.find_collection(field.collection);
    const bool own = field.collection.starts_with(record::hub_prefix);
    if (!row || (!own && !may_see_(field.collection))) return found;
    const auto examine = [&](std::string_view key) {
      const auto value = value_of(field.collection, key);
      if (value && has_text(*value, field, wanted)) found.emplace_back(key);
      if (found.size() >= rows_max) complete_ = false;
      return found.size() < rows_max;
    };
    if (const auto* index =
            usable_index(view_, field.collection, *row, field.index, field.pointer)) {
      const auto value = record::index_key(json::string_value(wanted));
      view_.scan_index(
          row->id, index->id, *value, "",
          [&](std::string_view at, std::string_view key) { return at == *value && examine(key); });
      return found;
    }
    const std::string quoted = '"' + wanted + '"';
    view_.scan_records(field.collection, "", "",
                       [&](std::string_view key, const record::Record& record) {
                         const std::string_view stored = record.value.view();
                         search_cost_ += array_search_record_cost + stored.size();
                         if (search_cost_ > array_search_cost_max) return complete_ = false;
                         // Only a record whose stored JSON contains the wanted text is parsed. A
                         // record with a backslash is parsed too, because an escape sequence can
                         // hide the text.
                         const bool may_match = stored.find(quoted) != std::string_view::npos ||
                                                stored.find('\\') != std::string_view::npos;
                         return !may_match || (!is_full() && examine(key));
                       });
    return found;
  }

  // Returns the records whose key is the traced key itself.
  std::vector<RecordName> namesakes() const {
    std::vector<RecordName> found;
    if (!record::check_record_key(key_)) return found;
    view_.scan_collections([&](std::string_view name, const record::Collection&) {
      const bool own = record::is_internal(name);
      if (!own && may_see_(name) && view_.find_record(name, key_)) found.emplace_back(name, key_);
      return true;
    });
    return found;
  }

  // --- Building the events ---

  // Adds an event of the type `what`, with the common fields of `row` and all fields of `event`.
  void add(const std::string& time, std::string_view what, const Value& row, Value event = {}) {
    Value whole =
        Value::object({{"time", json::string_value(time)}, {"what", json::string_value(what)}});
    for (const char* name : {"adapter", "type", "subject"})
      if (!text_of(row, name).empty()) whole.set(name, json::string_value(text_of(row, name)));
    if (event.is(Type::object))
      for (auto& [name, member] : event.members()) whole.set(name, std::move(member));
    events_.push_back(std::move(whole));
  }

  // came_in(), went_out() and parked() add the events of a received message, an outbound operation
  // and a dead letter. The first two also add the row's records to the trace.
  void came_in(const Value& row) {
    Value event = Value::object({{"id", json::string_value(text_of(row, "id"))},
                                 {"version", json::string_value(text_of(row, "version"))},
                                 {"mapping", json::string_value(text_of(row, "mapping"))}});
    if (const Value* remark = row.find("remark")) event.set("detail", *remark);
    add(text_of(row, "at"), "received", row, std::move(event));
    for (const RecordName& record : records_of(row)) take(record);
  }

  void went_out(const Value& row) {
    const std::string state = text_of(row, "state");
    // Builds the fields of one event of the outbound operation. `member` names the row's field that
    // holds the event's time. `last` is set for the final event, which carries the outcome.
    const auto event = [&](const char* member, bool last) {
      Value value = Value::object({{"effect", json::string_value(text_of(row, "key"))}});
      if (last && row.find("receipt") != nullptr) value.set("receipt", *row.find("receipt"));
      if (last && !text_of(row, "detail").empty())
        value.set("detail", json::string_value(text_of(row, "detail")));
      if (std::string_view{member} == "sent") {
        if (const Value* attempt = row.find("attempt")) value.set("attempt", *attempt);
        value.set("state", json::string_value(state));
      }
      return value;
    };
    add(text_of(row, "created"), "intended", row, event("created", false));
    if (!text_of(row, "sent").empty()) add(text_of(row, "sent"), "sent", row, event("sent", false));
    if (!text_of(row, "finished").empty())
      add(text_of(row, "finished"), state == "refused" ? "refused" : "acknowledged", row,
          event("finished", true));
    for (const RecordName& record : records_of(row)) take(record);
  }

  void parked(const std::string& row_key, const Value& row) {
    const std::string letter = row_key.substr(std::min(row_key.find('/') + 1, row_key.size()));
    Value event = Value::object({{"letter", json::string_value(letter)},
                                 {"class", json::string_value(text_of(row, "class"))},
                                 {"detail", json::string_value(text_of(row, "reason"))},
                                 {"state", json::string_value(text_of(row, "state"))}});
    add(text_of(row, "first"), "parked", row, event);
    const auto state = letter_state_of(row);
    if (state && !is_open(*state))
      add(text_of(row, "last"), to_string(*state), row,
          Value::object({{"letter", json::string_value(letter)}}));
  }

  void add_version(const RecordName& record, const record::Record& version) {
    Value event = Value::object({{"collection", json::string_value(record.first)},
                                 {"key", json::string_value(record.second)},
                                 {"version", Value::number(version.version)},
                                 {"revision", Value::number(version.revision)}});
    add(time_text(WallTime{Millis{record::read_time_state(view_).time_of(version)}}),
        version.tombstone ? "deleted" : "written", Value{}, std::move(event));
  }
  // If the record is the state of an actor, adds the actor's ledger entries and messages.
  void add_turns(const RecordName& record) {
    const auto made = cluster::effects_of_actor(view_, record.first, record.second, rows_max);
    if (made.size() == rows_max) complete_ = false;
    for (const auto& [collection, key, method, version] : made) {
      if (!may_see_(collection) || is_full()) continue;
      if (!method.empty())
        add(time_text(WallTime{Millis{record::read_time_state(view_).time_of(version)}}), "message",
            Value::object({{"type", json::string_value(method)}}),
            Value::object({{"collection", json::string_value(collection)},
                           {"key", json::string_value(key)}}));
      else if (!records_.contains({collection, key}))
        add_version({collection, key}, version);
    }
  }
  void add_history(const RecordName& record) {
    const auto newest = view_.find_record(record.first, record.second);
    if (!newest) return;
    std::size_t versions = 1;
    view_.scan_history(
        record.first, record.second, newest->revision, [&](const record::Record& version) {
          const bool is_included = ++versions <= versions_max && events_.size() < trace_events_max;
          if (is_included) add_version(record, version);
          complete_ = complete_ && is_included;
          return is_included;
        });
  }

  const record::StateReader& view_;
  const MaySee& may_see_;
  const std::string key_;
  bool complete_ = true;
  std::size_t read_ = 0;
  std::size_t search_cost_ = 0;
  std::deque<Name> names_;  // The identifiers, in the order in which they were found.
  // The same identifiers as a set, for lookups.
  std::set<Name> named_;
  // The lots that were only used. The trace includes just their production orders.
  std::set<Name> used_;
  // The business records and the hub's rows that are in the trace. `found_` has the rows' values.
  std::set<RecordName> records_, rows_;
  std::vector<TraceParts::Row> found_;
  std::set<RecordName> starts_, lot_origins_;  // TraceParts::named and TraceParts::lot_origins.
  json::Array events_;
};

}  // namespace

TraceParts trace_parts(const record::StateReader& view, const MaySee& may_see,
                       const std::string& key) {
  return Tracer{view, may_see, key}.parts();
}

Value trace_of(const record::StateReader& view, const MaySee& may_see, const std::string& key) {
  return Tracer{view, may_see, key}.build();
}

}  // namespace mainstay::integration
