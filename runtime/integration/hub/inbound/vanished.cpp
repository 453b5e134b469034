#include "runtime/integration/hub/inbound/vanished.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/integration/canonical/final_status.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/inbound/intake_plan.hpp"
#include "runtime/integration/hub/inbound/late_messages.hpp"
#include "runtime/integration/mapping/declared_collections.hpp"

namespace mainstay::integration {

namespace {

bool is_master_data(const std::string& collection) {
  return collection == "items" || collection == "locations" || collection == "parties";
}

// The other standard collections hold facts, such as test results, which sources may archive.
bool is_open_record(const std::string& collection, const json::Value& record) {
  const std::string status = text_of(record, "status");
  if (is_master_data(collection)) return status != "archived";
  if (const auto open = open_statuses_of(collection); !open.empty())
    return status.empty() || std::ranges::contains(open, status);
  return !has_final_status(record) &&
         !std::ranges::contains(canonical_collections(), collection, &DeclaredCollection::name);
}

// Returns "" if the record stays as it is. A finished shipment or receipt does, because only the
// warehouse's own report may move goods.
std::string status_after_vanishing(const std::string& collection, Contract::Vanished meaning) {
  const bool is_job = collection == "production_orders";
  if (meaning == Contract::Vanished::finished)
    return is_job || collection == "orders" || collection == "purchase_orders" ? "closed" : "";
  if (is_master_data(collection)) return "archived";
  return is_job ? "aborted" : "cancelled";
}

}  // namespace

std::vector<std::string> open_statuses_of(const std::string& collection) {
  if (collection == "orders" || collection == "purchase_orders")
    return {"draft", "confirmed", "released", "partial", "exception"};
  if (collection == "production_orders") return {"planned", "firm", "dispatched", "running"};
  if (collection == "shipments") return {"requested", "assigned", "picked", "packed"};
  if (collection == "receipts") return {"expected"};
  return {};
}

bool minds_vanishing(const SourceDefinition& source, const std::string& type,
                     const std::string& collection, const json::Value& record) {
  const Contract& contract = source.contract_of(type);
  // Master data that comes with a document, such as an order's customer, outlives that document.
  const auto mapping = source.types.find(type);
  if (is_master_data(collection) && mapping != source.types.end() &&
      !std::ranges::all_of(mapping->second->collections(), is_master_data))
    return false;
  return contract.messages != Contract::Messages::events && is_open_record(collection, record) &&
         !status_after_vanishing(collection, contract.vanished).empty();
}

// The body's last line is the record's origin, and the rest is "<collection>/<key>".
RawMessage vanished_message(const std::string& type, const std::string& collection,
                            const std::string& key, const json::Value& record) {
  const std::string name = collection + "/" + key;
  MappedRecord named;
  named.collection = collection;
  named.key = key;
  return {.id = "vanished/" + name,
          .version = "",
          .type = type,
          .subject = ordering_key_of(named),
          .content_type = std::string{vanished_content},
          .body = name + "\n" + json::canonical_text(origin_in(record))};
}

void Intake::plan_vanished(const record::StateReader& view, const Incoming& incoming, Plan& plan) {
  const RawMessage& message = incoming.message;
  const std::string name = message.body.substr(0, message.body.rfind('\n'));
  const std::string collection = name.substr(0, name.find('/'));
  const std::string key = name.substr(name.find('/') + 1);
  const auto stored = view.find_record(collection, key);
  if (!stored || stored->tombstone) return;
  json::Value value = json::parse(stored->value.view()).value_or(json::Value{});
  if (vanished_message(message.type, collection, key, value).body != message.body ||
      !minds_vanishing(*definition_.source, message.type, collection, value))
    return;
  plan.inbox.trace = text_of(value, "order");
  const auto meaning = definition_.source->contract_of(message.type).vanished;
  // The barrier lets any current update of the record resolve the dead letter.
  if (meaning == Contract::Vanished::undeclared)
    return park(incoming, LetterClass::refused,
                fmt::format("the external system no longer lists the open record '{}' in '{}'. To "
                            "declare what that means, add vanished = \"cancelled\" or vanished = "
                            "\"finished\" to [source.types.{}]",
                            key, collection, message.type),
                plan, skipped_barrier, "source.types." + message.type + ".vanished");
  value.set("status", json::Value::string(status_after_vanishing(collection, meaning)));
  // Without its hash, the record accepts the last message again if the item returns.
  if (json::Value* origin = value.find(origin_member); origin && origin->is(json::Type::object)) {
    origin->set("version", json::Value::string(std::string{vanished_version}));
    origin->erase("hash");
  }
  fill_if_kept(view, collection, key, value);
  plan.checks.push_back(unchanged_check(view, collection, key));
  plan.inbox.records.emplace_back(collection, key);
  plan.remark("the external system no longer lists the record", false);
  plan.add(put_action(collection, key, value));
  ++plan.records;
}

}  // namespace mainstay::integration
