// The checks are independent of each other. Each looks at a RecordUpdate, in which `mapped` is the
// update that the mapping has produced and `stored` is the current record. If `mapped.lists` is not
// empty, the update changes only single lines of a document. A record's `origin` names the message
// that last wrote it. The "sequence" is the sender's counter or timestamp, and moves_on() returns
// whether the update has a newer sequence than the record. is_called_off() is true for a cancelled
// document.
#include "runtime/integration/hub/inbound/update_doubts.hpp"

#include <map>

#include <fmt/format.h>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/inbound/content_hash.hpp"
#include "runtime/integration/hub/inbound/late_messages.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

Decimal amount_or_zero(const Value& object, const char* name) {
  return Decimal::parse(text_of(object, name)).value_or(Decimal{});
}

// Returns each stored line that an order change refers to, paired with its change.
std::vector<std::pair<const Value*, const Value*>> amended_lines(const RecordUpdate& update) {
  if (update.mapped.lists.empty() || !update.mapped.collection.ends_with("orders")) return {};
  std::map<std::string, const Value*> stored;
  for (const Value& line : items_at(update.stored, "lines"))
    stored.emplace(text_of(line, "line"), &line);
  std::vector<std::pair<const Value*, const Value*>> pairs;
  for (const Value& change : items_at(update.mapped.value, "lines"))
    if (const auto line = stored.find(text_of(change, "line")); line != stored.end())
      pairs.emplace_back(line->second, &change);
  return pairs;
}

// Returns whether no production order has this number. Returns false if there are none at all,
// because a plant may not keep them in the hub.
bool is_unknown_job(const record::StateReader& view, const std::string& number) {
  bool has_jobs = false, is_known = false;
  scan_by(view, "production_orders", "order", number, "", [&is_known](const auto&...) {
    is_known = true;
    return false;
  });
  if (is_known) return false;
  view.scan_records("production_orders", "", "", [&has_jobs](const auto&...) {
    has_jobs = true;
    return false;
  });
  return has_jobs;
}

}  // namespace

std::string doubt_of_status(const RecordUpdate& update, const Contract& contract) {
  const std::string before = text_of(update.stored, "status");
  const std::string status = text_of(update.mapped.value, "status");
  if (!update.definition.capabilities.is_trading_partner ||
      contract.messages == Contract::Messages::events ||
      contract.newer != Contract::Newer::arrival ||
      !goes_back(update.mapped.collection, before, status))
    return "";
  return fmt::format("the message would undo the status '{}' of '{}', and return it to '{}'",
                     before, update.mapped.key, status);
}

std::string doubt_of_lines(const RecordUpdate& update) {
  const auto is_deleted = [](const Value& line) { return text_of(line, "status") == "cancelled"; };
  const auto is_marked = [](const Value& line, const char* pointer) {
    return json::find(line, pointer) != nullptr;
  };
  std::set<const Value*> deleted;
  for (const auto& [line, change] : amended_lines(update)) {
    const bool has_same_quantity =
        amount_or_zero(*change, "quantity") == amount_or_zero(*line, "quantity");
    if (is_marked(*change, "/extension/new_quantity") &&
        (change->find("quantity") == nullptr || has_same_quantity))
      return fmt::format(
          "the message announces a new quantity for line '{}' of '{}', but the mapping finds none. "
          "Check in which element this partner sends it",
          text_of(*line, "line"), update.mapped.key);
    if (is_deleted(*line) || is_deleted(*change)) deleted.insert(line);
    // Some partners repeat their earlier changes in each message.
    const bool is_repeated = is_marked(*line, "/extension/added") && has_same_quantity &&
                             text_of(*line, "item") == text_of(*change, "item");
    if (is_marked(*change, "/extension/added") && !deleted.contains(line) && !is_repeated)
      return fmt::format(
          "the message adds line '{}' to '{}', which already has that line. To keep both lines, "
          "first give the new one another number",
          text_of(*line, "line"), update.mapped.key);
  }
  return "";
}

// Checks whether a repeated original EDI order would undo later changes. An original order is
// recognized by having both a status and lines. A cancelled order needs no check here, because its
// status cannot move backwards unnoticed.
std::string doubt_of_original(const RecordUpdate& update, const std::string& mapping) {
  const MappedRecord& mapped = update.mapped;
  if (!update.definition.capabilities.is_trading_partner || mapped.collection != "orders" ||
      mapped.operation != MappedRecord::Operation::merge || !mapped.lists.empty() ||
      mapped.value.find("status") == nullptr || is_called_off(mapped.value) ||
      mapped.value.find("lines") == nullptr || update.stored.find("lines") == nullptr ||
      is_called_off(update.stored))
    return "";
  const auto is_repeated_by_message = [&mapped](const Value& order) {
    const Value before = without_derived(mapped.collection, order);
    Value after = before;
    json::merge(after, mapped.value);
    return without_origin(after) == without_origin(before);
  };
  if (is_repeated_by_message(update.stored)) return "";
  // If another mapping wrote the record last, a change message has followed the original.
  const std::string last = text_of(origin_in(update.stored), "mapping");
  bool undoes = !last.empty() && !last.starts_with(mapping + "@");
  // A replacement order uses the same mapping as the original. It is detected by finding this
  // update's content in an older version that came from another message.
  for (auto version = version_at(update.view, mapped.collection, mapped.key);
       !undoes && version && !version->record.tombstone;
       version = version_before(update.view, *version))
    undoes = origin_in(version->value()) != origin_in(update.stored) &&
             is_repeated_by_message(version->value());
  if (!undoes) return "";
  return fmt::format(
      "the order '{}' has been changed, and this original would undo that. If the "
      "partner has only sent it again, discard the dead letter",
      mapped.key);
}

std::vector<Notice> notices_of_unmapped(const RawMessage& message, const Mapped& mapped) {
  constexpr std::size_t segments_max = 8;
  std::set<std::string> segments;
  for (const std::string& pointer : mapped.unmapped) {
    // Reduce the pointer to its segment: "/lines/3/notes/0/text" becomes "/lines/*/notes/*".
    std::string path;
    const std::size_t end = pointer.rfind('/');
    for (std::size_t at = 0, next = 0; at < end; at = next) {
      next = pointer.find('/', at + 1);
      const bool is_index = pointer.find_first_not_of("0123456789", at + 1) == next;
      path += is_index ? "/*" : pointer.substr(at, next - at);
    }
    // Segments outside loops are not reported, because nearly every header has unneeded references
    // and dates.
    if (path.find("/*/") != path.npos && segments.size() < segments_max) segments.insert(path);
  }
  std::vector<Notice> notices;
  notices.reserve(segments.size());
  for (const std::string& path : segments)
    notices.push_back({"unmapped_segment", message.type + " " + path,
                       fmt::format("the mapping has ignored data here, most recently in the "
                                   "message {}. Map these fields, or list them in 'drop'",
                                   message.id)});
  return notices;
}

std::vector<Notice> notices_of_update(const RecordUpdate& update) {
  const MappedRecord& mapped = update.mapped;
  std::vector<Notice> notices;
  const std::string order = text_of(mapped.value, "order");
  if (order.empty()) return notices;
  // Each notice below is created with an empty `detail`, which withdraws any earlier notice of its
  // kind for this order. `detail` is filled in only if the problem exists.
  if (mapped.collection == "order_responses") {
    notices.push_back({"refused_order", order});
    if (text_of(mapped.value, "answer") == "refused")
      notices.back().detail = fmt::format(
          "the external system has refused this order or its change. The reason is in "
          "order_responses/{}",
          mapped.key);
  }
  if (mapped.collection == "supplier_answers") {
    notices.push_back({"refused_purchase", order});
    if (const std::string answer = text_of(mapped.value, "answer");
        answer == "refused" || answer == "changed")
      notices.back().detail = fmt::format(
          "the supplier has refused or changed this order in the message {}. Compare it with "
          "supplier_answers/{}",
          update.message_id, mapped.key);
  }
  if (mapped.collection == "production_reports" &&
      !amount_or_zero(mapped.value, "good").is_zero()) {
    notices.push_back({"unknown_order", order});
    if (is_unknown_job(update.view, order))
      notices.back().detail = fmt::format(
          "output was reported for '{}', but no production order had this number. Create the "
          "order, or correct the reports",
          order);
  }
  return notices;
}

std::optional<Value> edited_since_same_content(const RecordUpdate& update) {
  const MappedRecord& mapped = update.mapped;
  Value origin = origin_in(update.stored);
  if (mapped.operation != MappedRecord::Operation::put || !origin.is(json::Type::object) ||
      moves_on(mapped, update.stored))
    return std::nullopt;
  const auto hash_of = [&](const Value& value) { return content_hash(mapped.collection, value); };
  const std::string hash = hash_of(mapped.value);
  if (hash == hash_of(update.stored)) return std::nullopt;
  if (hash == text_of(origin, "hash")) return update.stored;
  // Find the oldest version with the current origin. It is the record as the message wrote it,
  // before any edits.
  Value imported;
  for (auto version = version_at(update.view, mapped.collection, mapped.key);
       version && origin_in(version->value()) == origin;
       version = version_before(update.view, *version))
    imported = version->value();
  if (hash != hash_of(imported)) return std::nullopt;
  Value kept = update.stored;
  origin.set("hash", Value::string(hash));
  kept.set(origin_member, std::move(origin));
  return kept;
}

}  // namespace mainstay::integration
