// Implements Instructed, which wraps an export's mapping. Its constructor calls instruction_for()
// (canonical/instruction.hpp) to build the instruction and to learn what is `Due`: nothing, a first
// sending (`start`), a change or a withdrawal. values_read_by() tells which values of a document
// the mapping can read.
//
// An instruction can have unknown fields, such as a quantity that cannot be converted. They hold
// placeholders (stand-ins). If the mapping needs such a field, that is an "obstacle", and nothing
// is sent. Otherwise the placeholders are removed. A shipping order is a shipment or receipt that
// asks a warehouse to move goods. moved_field() is non-null exactly for shipments and receipts.
#include "runtime/integration/hub/outbound/instructed.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/integration/canonical/copies.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/outbound/export_plan.hpp"
#include "runtime/integration/hub/outbound/finished.hpp"
#include "runtime/integration/hub/outbound/open_rest.hpp"
#include "runtime/integration/hub/reconcile/comparison.hpp"
#include "runtime/integration/mapping/definition_tables.hpp"
#include "runtime/integration/mapping/reads.hpp"
#include "runtime/record/memory_state.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

// The default mapping. It sends the instruction itself as one operation with revisions.
class WholeInstruction final : public Mapping {
 public:
  WholeInstruction(std::string collection, const AdapterDefinition& definition)
      : collection_{std::move(collection)},
        symbols_{unit_symbols(definition.units)},
        form_{definition.capabilities.operation(collection_)} {}

  const std::string& name() const override { return name_; }
  std::uint64_t version() const override { return 1; }
  std::vector<std::string> effect_types() const override { return {collection_}; }

  Result<Mapped> apply(const Value& document, const MapContext& context) const override {
    const Value* about = document.find("_record");
    const std::string key = about != nullptr ? text_of(*about, "key") : context.message_id;
    MissingUnit missing;
    Value sent = document_for(document, context, missing);
    // A unit without a symbol is an error only if the adapter writes it, which shows in a
    // comparison with another stand-in.
    if (!missing.code.empty()) {
      MissingUnit other{"?"};
      if (form_.written(sent) != form_.written(document_for(document, context, other)))
        return fail(Errc::invalid_argument,
                    fmt::format("[units] has no symbol for {}", missing.code));
    }
    Mapped mapped;
    mapped.trace = text_of(sent, "order");
    // The initializer gives the operation's type, key, ordering key and document. The final `true`
    // lets later changes amend the operation as revisions.
    mapped.effects.push_back({collection_, collection_ + "/" + key, key, std::move(sent), true});
    return mapped;
  }

 private:
  struct MissingUnit {
    std::string stand_in = {};  // The text that replaces each unit without a symbol.
    std::string code = {};      // The last such unit, or "".
  };

  Value document_for(const Value& document, const MapContext& context, MissingUnit& missing) const {
    Value sent = is_order() ? without_derived(collection_, document) : document;
    for (const char* name : {"_record", "origin"}) sent.erase(name);
    if (moved_field(collection_) != nullptr)
      for (const char* name : {"orders", "delivery_lines"}) sent.erase(name);
    sent.set("revision", Value::number(context.revision.empty() ? "0" : context.revision));
    tidy(sent, missing);
    for (const char* name : {"lines", "order_lines", "inputs"}) {
      Value* list = sent.find(name);
      if (list == nullptr || !list->is(Type::array)) continue;
      if (text_of(sent, "action") == "withdraw") list->items().clear();
      for (Value& line : list->items())
        if (line.is(Type::object)) tidy(line, missing);
    }
    return sent;
  }

  bool is_order() const {
    return collection_ == "orders" || collection_ == "purchase_orders" ||
           collection_ == "production_orders";
  }

  // Removes internal fields, and replaces unit codes with the receiver's symbols. An order also
  // loses its progress fields, because otherwise each pick would send it to the warehouse again.
  void tidy(Value& object, MissingUnit& missing) const {
    if (moved_field(collection_) != nullptr)
      for (const char* name : {"order_extension", "warehouse"}) object.erase(name);
    if (is_order()) {
      for (const char* name : {"status", "shipped", "open", "received"}) object.erase(name);
      if (Value* more = object.find("extension"); more != nullptr && more->is(Type::object)) {
        more->erase("shipped");
        if (more->members().empty()) object.erase("extension");
      }
    }
    if (symbols_.is(Type::null)) return;
    for (const std::string_view name : {"unit", "order_unit", "base_unit"}) {
      const std::string code = text_of(object, name);
      if (code.empty()) continue;
      if (const Value* symbol = symbols_.find(code)) {
        object.set(std::string{name}, *symbol);
      } else if (name == "base_unit") {
        object.erase("base_unit");
        object.erase("base_quantity");
      } else {
        object.set(std::string{name}, Value::string(missing.stand_in));
        missing.code = code;
      }
    }
  }

  const std::string name_ = "instruction", collection_;
  const Value symbols_;
  const OperationCapabilities form_;
};

// Returns whether the mapping depends on the unknown field. `is_read` tells whether the mapping
// reads a value of `document` as a whole.
bool needs_field(const std::function<bool(const Value&)>& is_read, const Value& document,
                 const UnknownField& field) {
  using Need = UnknownField::Need;
  // First checks whether the mapping copies the field's object, or an object that contains it.
  for (std::string_view at = field.object;; at = at.substr(0, at.rfind('/'))) {
    if (is_read(*json::find(document, at))) return field.need == Need::always;
    if (at.empty()) break;
  }
  const auto reads = [&, object = json::find(document, field.object)](std::string_view name) {
    return object->find(name) != nullptr && is_read(*object->find(name));
  };
  // A field marked `without_unit` is ambiguous on its own. It is no obstacle if the mapping also
  // reads its unit or a converted quantity.
  return reads(field.name) &&
         !(field.need == Need::without_unit &&
           (reads("unit") || reads("order_quantity") || reads("base_quantity")));
}

// Returns why this mapping cannot send the instruction, or "".
std::string obstacle_for(const Mapping& mapping, const Instruction& instruction) {
  if (!instruction.defect.empty() || instruction.unknown.empty()) return instruction.defect;
  const auto is_read = values_read_by(mapping, instruction.document);
  for (const UnknownField& field : instruction.unknown)
    if (needs_field(is_read, instruction.document, field)) return field.reason;
  return "";
}

void erase_stand_ins(Instruction& instruction) {
  for (const UnknownField& field : instruction.unknown)
    if (field.need != UnknownField::Need::without_unit)
      const_cast<Value*>(json::find(instruction.document, field.object))->erase(field.name);
}

// Removes `other_lines` unless the mapping reads them by name. A mapping that copies a whole order
// would otherwise see each change of that order as a change of its shipments.
void erase_unnamed_lines(const Mapping& mapping, Value& document) {
  if (items_at(document, "orders").empty()) return;
  const auto is_read = values_read_by(mapping, document);
  const bool copies_all = is_read(document) || is_read(*document.find("orders"));
  for (Value& order : document.find("orders")->items())
    if (order.is(Type::object) && (copies_all || is_read(order))) order.erase("other_lines");
}

// Returns the word for goods that are announced but have not moved yet. A shipment or receipt uses
// it both as its status and as the name of the quantity field in its lines.
const char* announced_name(std::string_view collection) {
  return collection == "receipts" ? "expected" : "requested";
}

bool selects_status(const ExportDefinition& exported, const std::string& status) {
  return std::ranges::count(exported.where, Where::value_type{"/status", status}) != 0;
}

// Sets what is due for a shipping order. The order is sent while the goods are only announced. Once
// the warehouse has started on it, only a cancellation is sent.
void make_shipping_order(Instruction& instruction, std::string_view collection) {
  instruction.defect.clear();
  instruction.due = is_called_off(instruction.document) ? Due::withdrawal : Due::nothing;
  if (text_of(instruction.document, "status") == announced_name(collection))
    instruction.due = Due::start;
}

// Returns whether the mapping reports a production order's output, as opposed to dispatching the
// order. Such a mapping reads `finished` by name, and ignores `action`. It does not read the
// ordered `quantity` unless it also reads `good`, the number of good parts made.
bool confirms_output(const Mapping& mapping) {
  const Value job = Value::object({{"finished", Value::boolean(true)},
                                   {"action", Value::string("new")},
                                   {"good", Value::string("1")},
                                   {"quantity", Value::string("1")}});
  const auto is_read = values_read_by(mapping, job);
  const bool asks_for_all = is_read(*job.find("quantity")) && !is_read(*job.find("good"));
  return is_read(*job.find("finished")) && !is_read(*job.find("action")) && !is_read(job) &&
         !asks_for_all;
}

// Guesses the sample's collection from its characteristic fields. Returns "" if none matches.
std::string collection_of_sample(const Value& sample) {
  if (const Value* about = sample.find("_record");
      about != nullptr && about->find("collection") != nullptr)
    return text_of(*about, "collection");
  constexpr std::pair<const char*, const char*> signs[] = {{"shipment", "shipments"},
                                                           {"receipt", "receipts"},
                                                           {"answer", "order_responses"},
                                                           {"supplier", "purchase_orders"},
                                                           {"from", "stock_moves"}};
  for (const auto& [field, collection] : signs)
    if (sample.find(field) != nullptr) return collection;
  if (sample.find("order") == nullptr) return "";
  return sample.find("item") != nullptr ? "production_orders" : "orders";
}

}  // namespace

std::shared_ptr<const Mapping> whole_instruction_mapping(const std::string& collection,
                                                         const AdapterDefinition& definition) {
  return std::make_shared<const WholeInstruction>(collection, definition);
}

bool sends_whole_instruction(const ExportDefinition& exported) {
  return dynamic_cast<const WholeInstruction*>(exported.mapping.get()) != nullptr;
}

bool sends_shipping_orders(const ExportDefinition& exported) {
  return exported.takes_instruction && moved_field(exported.collection) != nullptr &&
         selects_status(exported, announced_name(exported.collection));
}

Instructed::Instructed(const record::StateReader& view, const AdapterDefinition& definition,
                       const ExportDefinition& exported, const RecordVersion& version)
    : Instructed{view, definition, exported, version,
                 delivered_part_of(view, definition.name, version)} {}

Instructed::Instructed(const record::StateReader& view, const AdapterDefinition& definition,
                       const ExportDefinition& exported, const RecordVersion& version,
                       const Value& delivered_part)
    : mapping_{exported.mapping.get()} {
  // Builds the instruction for one record version. instruction_for() calls `judge.wants()` to apply
  // the export's filter. That call also sets members of `judge`, such as `obstacle_`.
  const auto instruct = [&](const RecordVersion& one, Instructed& judge) {
    if (one.record.tombstone) return Instruction{};
    Fact record{one.key, with_rest_cancelled(view, one.collection, one.key, one.value())};
    if (!delivered_part.is(Type::null))
      judge.obstacle_ = deduct_delivered_part(delivered_part, one.collection, record.value);
    if (!one.collection.ends_with("orders")) record.at = fact_time(record.value, one.record);
    return instruction_for(view, one.collection, record,
                           {definition.name, unit_symbols(definition.units),
                            [&](const Value& offered, const std::vector<UnknownField>& unknown) {
                              return judge.wants(exported, offered, unknown);
                            }});
  };
  Instruction made = instruct(version, *this);
  if (version.collection == "production_orders" && made.document.find("good") != nullptr &&
      confirms_output(*mapping_))
    made.due = Due::start;
  if (sends_shipping_orders(exported)) {
    if (made.due != Due::start || !selects_status(exported, text_of(made.document, "status")))
      make_shipping_order(made, version.collection);
    // When the hub posts a shipment to the ERP, the ERP's own shipping request is completed and
    // becomes a copy of that shipment. The empty document keeps that change from being sent to the
    // warehouse as a withdrawal.
    if (original_of(view, version.collection, version.key, version.value()))
      made.document = Value::object();
    // If the previous version was filtered out or cancelled, the warehouse no longer has the order.
    // It is therefore sent with the action "new" again.
    if (const auto before = version_before(view, version); before && made.due == Due::start) {
      Instructed ignored = *this;
      const Instruction earlier = instruct(*before, ignored);
      if (earlier.document.is(Type::null) || is_called_off(earlier.document)) action_ = "new";
    }
  }
  if (obstacle_.empty()) obstacle_ = obstacle_for(*mapping_, made);
  if (obstacle_.empty()) erase_stand_ins(made);
  if (moved_field(version.collection) != nullptr) erase_unnamed_lines(*mapping_, made.document);
  instruction_ = std::make_shared<const Instruction>(std::move(made));
}

// Evaluates the export's filter. A condition on an unknown field leaves the result undecided, which
// sets `obstacle_`, unless another condition already fails.
bool Instructed::wants(const ExportDefinition& exported, const Value& offered,
                       const std::vector<UnknownField>& unknown) {
  if (MUTANT(rule_route_ignored) && exported.collection == "purchase_orders") return true;
  Where where = exported.where, except = exported.except;
  const auto drop = [](Where& filter, const std::string& name) {
    return std::erase_if(filter, [&name](const auto& one) { return one.first == "/" + name; });
  };
  if (sends_shipping_orders(exported)) drop(where, "status");
  std::string undecided;
  for (const UnknownField& field : unknown)
    if (drop(where, field.name) + drop(except, field.name) != 0) undecided = field.reason;
  if (takes_part(offered, where, except)) {
    if (!undecided.empty()) obstacle_ = undecided;
    return true;
  }
  if (drop(where, "party") != 0 && takes_part(offered, where, except)) {
    skips_own_order_ = skips_own_order_ || flag_at(offered, "own_order");
    lacks_party_ = lacks_party_ || offered.find("party") == nullptr;
  }
  return false;
}

Instructed Instructed::with_action(const char* action) const {
  Instructed copy = *this;
  copy.action_ = action;
  return copy;
}

Result<Mapped> Instructed::apply(const Value& document, const MapContext& context) const {
  const bool is_first = context.revision == "1";
  const bool is_active = due() == Due::start || due() == Due::change;
  // An empty result means that nothing is sent. That applies to a record that the filter excludes.
  // It also applies if the receiver never got the record (revision 1), and neither a start nor a
  // change is due.
  if (!is_selected() || (action_ == nullptr && is_first && !is_active)) return Mapped{};
  const char* by_revision = is_first || context.revision == "0" ? "new" : "change";
  Value input = instruction_->document;
  input.set("action", Value::string(action_ != nullptr ? action_ : by_revision));
  if (const Value* about = document.find("_record")) input.set("_record", *about);
  return mapping_->apply(input, context);
}

std::vector<MappedEffect> possible_operations(const record::StateReader& view,
                                              const AdapterDefinition& definition,
                                              const ExportDefinition& exported,
                                              const RecordVersion& version,
                                              std::uint64_t revision) {
  std::vector<record::Action> none;
  const auto effects_of = [&](const Mapping& mapping) {
    const ExportPlan plan{view, none, definition.name, mapping, version, {}, definition};
    return plan.map(version, revision).value_or(Mapped{}).effects;
  };
  if (!exported.takes_instruction) return effects_of(*exported.mapping);
  const Instructed now{view, definition, exported, version};
  if (!now.is_selected()) {
    const RecordVersion last = version_before(view, version).value_or(version);
    return effects_of(Instructed{view, definition, exported, last}.with_action("withdraw"));
  }
  if (now.due() == Due::start) return effects_of(now);
  return effects_of(now.with_action(now.due() == Due::withdrawal ? "withdraw"
                                    : revision > 1               ? "change"
                                                                 : "new"));
}

Value sample_instruction(std::string collection, const Value& sample, const Mapping& mapping) {
  if (sample.find("action") != nullptr) return sample;
  if (collection.empty()) collection = collection_of_sample(sample);
  const record::MemoryState empty;
  Instruction made =
      instruction_for(empty, collection, {"", with_rest_cancelled(empty, collection, "", sample)},
                      {"", {}, [](const auto&...) { return true; }});
  // A mapping that reads the announced quantity of unshipped goods produces shipping orders.
  if (const Value* requested =
          json::find(made.document, fmt::format("/lines/0/{}", announced_name(collection)));
      moved_field(collection) != nullptr && requested != nullptr && !has_left(sample) &&
      made.due != Due::start && values_read_by(mapping, made.document)(*requested))
    make_shipping_order(made, collection);
  if (collection == "production_orders" && sample.find("good") != nullptr &&
      confirms_output(mapping))
    made.due = Due::start;
  if (made.due == Due::nothing || (made.due == Due::start && !made.defect.empty())) return {};
  made.document.set("action", Value::string(made.due == Due::start ? "new" : "change"));
  if (made.due == Due::withdrawal) {
    made.document.set("action", Value::string("withdraw"));
    // A mapping that ignores `action` cannot express a withdrawal.
    const auto is_read = values_read_by(mapping, made.document);
    if (!is_read(made.document) && !is_read(*made.document.find("action"))) return {};
  }
  return std::move(made.document);
}

}  // namespace mainstay::integration
