#include "runtime/daemon/mapping_trial.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "runtime/integration/canonical/collections.hpp"

namespace mainstay::daemon {

namespace {

using integration::Mapped;
using integration::MappedEffect;
using integration::MappedRecord;
using integration::Mapping;
using json::Value;

const char* name_of(MappedRecord::Operation operation) {
  using Operation = MappedRecord::Operation;
  switch (operation) {
    case Operation::put:
      return "put";
    case Operation::merge:
      return "merge";
    case Operation::remove:
      return "remove";
    case Operation::post:
      return "post";
  }
  UNREACHABLE();
}

Value document_of(const MappedRecord& record) {
  Value value = Value::object({{"operation", Value::string(name_of(record.operation))},
                               {"collection", Value::string(record.collection)},
                               {"key", Value::string(record.key)}});
  if (!record.sequence.empty()) value.set("sequence", Value::string(record.sequence));
  if (record.operation != MappedRecord::Operation::remove) value.set("value", record.value);
  if (const auto violation = integration::canonical_violation(record))
    value.set("violation", Value::string(*violation));
  return value;
}

// Returns the key of the outbound operation (`effect`). If the operation has `revisions` set, each
// change of its document is sent as a separate operation, with the keys "<key>/1", "<key>/2" and so
// on.
std::string key_of(const MappedEffect& effect, const std::string& revision) {
  return effect.revisions ? effect.key + "/" + revision : effect.key;
}

Value document_of(const Mapped& mapped, const Mapping& mapping, const std::string& revision) {
  Value records = Value::array();
  for (const MappedRecord& record : mapped.records) records.items().push_back(document_of(record));
  Value effects = Value::array();
  for (const MappedEffect& effect : mapped.effects)
    effects.items().push_back(Value::object({{"type", Value::string(effect.type)},
                                             {"key", Value::string(key_of(effect, revision))},
                                             {"subject", Value::string(effect.subject)},
                                             {"document", effect.document}}));
  Value unmapped = Value::array();
  for (const std::string& pointer : mapped.unmapped)
    unmapped.items().push_back(Value::string(pointer));
  Value value = Value::object({{"mapping", Value::string(mapping.name())},
                               {"version", Value::number(mapping.version())},
                               {"records", std::move(records)},
                               {"effects", std::move(effects)},
                               {"unmapped", std::move(unmapped)}});
  if (!mapped.trace.empty()) value.set("trace", Value::string(mapped.trace));
  return value;
}

}  // namespace

Value try_mapping(const Mapping& mapping, const Value& document, integration::MapContext context) {
  auto mapped = mapping.apply(document, context);
  // `context.revision` numbers the successive outbound operations for one object. A mapping may
  // produce a withdrawal, which cancels an earlier operation, only from the second revision on. If
  // the mapping produced no output, it is therefore applied again with revision 2.
  if (mapped && mapped->records.empty() && mapped->effects.empty()) {
    context.revision = "2";
    mapped = mapping.apply(document, context);
  }
  if (!mapped) return Value::object({{"refused", Value::string(mapped.error().message)}});
  return document_of(*mapped, mapping, context.revision);
}

bool is_rejected(const Value& outcome) {
  const Value* records = outcome.find("records");
  return records == nullptr ||
         std::any_of(records->items().begin(), records->items().end(),
                     [](const Value& record) { return record.find("violation") != nullptr; });
}

}  // namespace mainstay::daemon
