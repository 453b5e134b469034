// A lot's status can come from three sources, which StatusOwner names: `hub` (calculated from the
// quality results), `adapter` (a message from an external system) and `other` (a manual write).
// owner_of_status() finds the source of the stored status. calculated_lot() computes the status
// that the results imply. settle_lot_status() then chooses between the two:
//
//   owner           owner's status   calculated status   outcome
//   hub             any              any                 the calculated status
//   adapter, other  released         hold                hold, and the hub becomes the owner
//   adapter, other  hold             released            hold, and a newer result is reported
//   adapter, other  hold             rejected            rejected, and the owner stays
//
// If several items share the lot number, each item's record is settled in this way from its own
// results (shared_lots.hpp).
//
// From other files: `Facts` holds the lot's quality results. fill_lot() sets the status fields from
// them, and forget_lot() removes these fields. LedgerLots finds the items that have a lot number in
// the stock ledger. `Uncounted` is a list of messages for the operator.
#include "runtime/integration/hub/manual_status.hpp"

#include <algorithm>
#include <optional>
#include <set>

#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/lots.hpp"
#include "runtime/integration/hub/authors.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/lot_upkeep.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/hub/shared_lots.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/author.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

enum class StatusOwner : std::uint8_t { hub, adapter, other };
using FieldNames = std::initializer_list<const char*>;

LotStatus severity_of_lot(const Value& lot) {
  for (const LotStatus status : {LotStatus::released, LotStatus::hold, LotStatus::rejected})
    if (text_of(lot, "status") == to_string(status)) return status;
  return LotStatus::unknown;
}

bool agree_in(const Value& one, const Value& other, FieldNames names) {
  return std::ranges::all_of(names, [&](const char* name) {
    const Value *left = one.find(name), *right = other.find(name);
    // An absent field is a null pointer, and equals only another absent field.
    return left != nullptr && right != nullptr ? *left == *right : left == right;
  });
}

// Describes the write that gave a set of fields their current values.
struct FieldWriter {
  // Empty if the write names no author, as before cluster version 4.
  std::optional<StatusOwner> owner;
  // `has_edited` means that the write changed the fields of an existing record. `has_created` means
  // that it created the record. Both are false if the history has expired.
  bool has_edited = false, has_created = false;
  record::Revision revision = 0;
};

// Walks back through the history to the oldest consecutive version in which the fields `names` have
// their current values, and classifies the author of that version.
FieldWriter writer_of_fields(const record::StateReader& view, std::string_view collection,
                             std::string_view key, const Value& stored, FieldNames names) {
  FieldWriter writer;
  record::Record first = view.find_record(collection, key).value_or(record::Record{});
  view.scan_history(collection, key, first.revision - 1, [&](const record::Record& version) {
    if (version.tombstone) return false;
    writer.has_edited =
        !agree_in(json::parse(version.value.view()).value_or(Value{}), stored, names);
    if (!writer.has_edited) first = version;
    return !writer.has_edited;
  });
  writer.revision = first.revision;
  writer.has_created = first.revision == first.created_revision;
  const auto author = record::decode_author(first.author.view());
  if (!author) return writer;
  writer.owner = StatusOwner::other;
  // `via` is set if an adapter has replayed a dead letter on behalf of an operator.
  if (author->kind == record::AuthorKind::adapter || !author->via.empty())
    writer.owner = StatusOwner::adapter;
  if (author->kind == record::AuthorKind::service && author->name == derivation_author)
    writer.owner = StatusOwner::hub;
  return writer;
}

// Determines the owner from the field `derived`, and from the author of the write that set the
// status. A lot without a status belongs to the hub.
StatusOwner owner_of_status(const record::StateReader& view, std::string_view key,
                            const Facts& results, const Value& stored) {
  if (severity_of_lot(stored) == LotStatus::unknown) return StatusOwner::hub;
  if (!json::flag_at(stored, "derived", true)) return StatusOwner::other;
  const FieldWriter writer =
      writer_of_fields(view, "lot_status", key, stored, {"status", "reason", "derived"});
  // The field `derived` is reliable in commits by the hub or by an adapter.
  const bool is_by_hub_or_adapter = writer.owner && writer.owner != StatusOwner::other;
  if (stored.find("derived") == nullptr)
    // Without a known author, the field `origin` shows that a message wrote the record.
    return is_by_hub_or_adapter || (!writer.owner && stored.find("origin") != nullptr)
               ? StatusOwner::adapter
               : StatusOwner::other;
  if (is_by_hub_or_adapter) return StatusOwner::hub;
  if (writer.owner && writer.has_edited) return StatusOwner::other;
  // The record was imported, or its author or history is unknown. The field `result` names the
  // quality result behind the status. If that result is found, the hub owns the status only if the
  // result matches the stored `reason`. If it is not found, it may have been deleted, and the hub
  // owns the status only if the author is unknown.
  bool is_explained = !writer.owner;
  for (const Fact& result : results) {
    if (!agree_in(result.value, stored, {"result"})) continue;
    is_explained = text_of(stored, "reason") ==
                   (blocks_lot(stored) ? text_of(result.value, "characteristic") : "");
    if (is_explained) break;
  }
  return is_explained ? StatusOwner::hub : StatusOwner::other;
}

// Copies the status fields from `decided` to `lot`, but keeps the status of `lot` if it is more
// severe.
void impose_status(const Value& decided, Value& lot) {
  const LotStatus status = std::max(severity_of_lot(decided), severity_of_lot(lot));
  for (const char* name : {"result", "since", "reason"})
    if (const Value* field = decided.find(name))
      lot.set(name, *field);
    else
      lot.erase(name);
  lot.set("status", Value::string(std::string{to_string(status)}));
}

bool blocks_all_items(const Value& lot) {
  return blocks_lot(lot) && lot.find("item") == nullptr && !has_lot_mark(lot, summary_mark);
}

// What the results and the stored records say about one lot number.
struct LotNumber {
  Facts blocks;  // The blocks that the hub does not own, under any key.
  std::set<std::string> items;
  bool is_by_item = false;  // Whether each item has its own record.
  bool has_released_item = false;
};

// `new_item` is the item of a record that is about to be written under its own key, or "".
LotNumber read_lot_number(const record::StateReader& view, const std::string& number,
                          const Facts& results, const std::string& new_item = "") {
  LotNumber lot;
  lot.items.insert(new_item);
  for (const Fact& result : results) lot.items.insert(text_of(result.value, "item"));
  Facts stored = item_statuses(view, number);
  for (const std::string& key : keys_of_lot(view, number))
    if (const auto one = find_value(view, "lot_status", key);
        one && !has_item_status_key(key, *one))
      stored.push_back({key, *one});
  bool has_item_records = false, has_general_block = false;
  for (Fact& one : stored) {
    has_item_records = has_item_records || has_lot_mark(one.value, item_mark);
    has_general_block = has_general_block || blocks_all_items(one.value);
    if (has_item_status_key(one.key, one.value) && !json::flag_at(one.value, "derived") &&
        severity_of_lot(one.value) == LotStatus::released)
      lot.has_released_item = true;
    const bool is_given = blocks_lot(one.value) &&
                          owner_of_status(view, one.key, results, one.value) != StatusOwner::hub;
    if (is_given || has_item_status_key(one.key, one.value))
      lot.items.insert(item_of_status(one.value));
    if (is_given) lot.blocks.push_back(std::move(one));
  }
  lot.items.erase("");
  // A client may have stored the lot 26/7 under the key that item 7 of the lot 26 needs.
  const auto has_free_key = [&](const std::string& item) {
    const std::string key = item_status_key(number, item);
    const auto other = find_value(view, "lot_status", key);
    return !other || has_item_status_key(key, *other);
  };
  // Receivers have applied a block without an item to all items, so it must end as a whole.
  lot.is_by_item = (has_item_records || (lot.items.size() > 1 && !has_general_block)) &&
                   keeps_lots_by_item(view) && std::ranges::all_of(lot.items, has_free_key);
  return lot;
}

// Returns the lot with the status that follows from the results, combined with the `blocks` under
// other keys.
Value calculated_lot(const record::StateReader& view, std::string_view key, const Facts& results,
                     const Facts& blocks, Value lot) {
  ItemUnits units{view, key};
  Uncounted none;
  if (fill_lot(lot, results, units, none)) {
    lot.set("derived", Value::boolean(true));
  } else if (lot.find("derived") != nullptr || severity_of_lot(lot) != LotStatus::unknown) {
    forget_lot(lot);
    lot.erase("derived");
  }
  for (const Fact& block : blocks) {
    if (block.key == key) continue;
    impose_status(block.value, lot);
    lot.set("derived", Value::boolean(true));
  }
  return lot;
}

// Returns the blocks that name this item, or no item.
Facts blocks_for_item(Facts blocks, const std::string& item) {
  std::erase_if(blocks, [&item](const Fact& block) {
    const std::string named = item_of_status(block.value);
    return !named.empty() && named != item;
  });
  return blocks;
}

// Reports a lot with a similar number, because a block has no effect if the warehouse spells the
// lot differently.
void check_lot_spelling(const record::StateReader& view, const Value& lot, Uncounted& uncounted) {
  const std::string number = text_of(lot, "lot");
  std::string other = similar_lot(view, text_of(lot, "item"), number);
  for (const std::string& plain : {in_ascii_capitals(number), plain_spelling(number)})
    if (other.empty() && !plain.empty() && plain != number &&
        (find_value(view, "lot_status", key_part(plain)) ||
         !LedgerLots{view}.items_of(plain).empty()))
      other = plain;
  if (!other.empty() &&
      !blocks_lot(find_value(view, "lot_status", key_part(other)).value_or(Value{})))
    uncounted.push_back("no stock move names this lot, and its block does not cover the lot '" +
                        other + "'. If that lot is meant, correct the spelling");
}

// Returns whether the stored record is a block of all items, or has just been reset from one.
bool follows_general_block(const record::StateReader& view, std::string_view key,
                           const Value& stored) {
  if (text_of(stored, "status") != "unknown") return blocks_all_items(stored);
  const auto version = version_at(view, "lot_status", std::string{key});
  const auto before = version ? version_before(view, *version) : std::nullopt;
  return before && blocks_all_items(before->value());
}

// Returns whether a result or a block that names no item blocks the lot.
bool has_cause_without_item(const record::StateReader& view, std::string_view key,
                            const Facts& results, const LotNumber& number) {
  const Facts blocks = blocks_for_item(number.blocks, "");
  return !blocks.empty() ||
         blocks_lot(calculated_lot(view, key, results_for_item(results, ""), {}, Value::object()));
}

// Handles a lot that has one record for all its items. Removes the field `item` from a block that
// must cover several items, and from the release that ends it.
void cover_all_items(const record::StateReader& view, std::set<std::string> items, bool is_general,
                     bool was_general, const Value& before, Value& lot, Uncounted& uncounted) {
  if (lot.find("item") != nullptr) items.insert(text_of(lot, "item"));
  const bool stays_released =
      text_of(before, "status") == "released" && before.find("item") == nullptr && !blocks_lot(lot);
  if (!items.empty() && (is_general || was_general || stays_released))
    items.merge(LedgerLots{view}.items_of(text_of(lot, "lot")));
  if (items.size() < 2) return;
  if (blocks_lot(lot) || before.find("item") == nullptr) lot.erase("item");
  if (blocks_lot(lot) && !is_general)
    uncounted.push_back(
        "several items have this lot number, so the block names no item. Check that each external "
        "system blocks them all");
}

// Returns whether an API client has just released the lot although its results block it. The hub
// may already have reverted that release.
bool is_released_by_caller(const record::StateReader& view, std::string_view key,
                           const Facts& results) {
  const auto is_released = [](const std::optional<RecordVersion>& one) {
    return one && text_of(one->value(), "status") == "released";
  };
  auto version = version_at(view, "lot_status", std::string{key});
  // If the current version is not a release, the hub may have reverted it, so try the previous one.
  if (version && !is_released(version)) version = version_before(view, *version);
  if (!version || !is_released(version) || is_released(version_before(view, *version)))
    return false;
  const auto author = record::decode_author(version->record.author.view());
  const record::Revision revision = version->record.revision;
  return author && author->is_caller() && std::ranges::all_of(results, [revision](const Fact& one) {
           return one.created < revision;
         });
}

// Returns whether a result was written after the lot got its stored status. Its author may expect
// a release, whereas whoever blocks a tested lot means to overrule the earlier results.
bool has_newer_result(const record::StateReader& view, std::string_view key, const Facts& results,
                      const Value& stored) {
  const FieldWriter writer = writer_of_fields(view, "lot_status", key, stored, {"status"});
  return std::ranges::any_of(results, [&](const Fact& one) {
    const auto result = view.find_record("quality_results", one.key);
    return result && result->revision > writer.revision;
  });
}

// Chooses between the status that the lot's owner has set and the status that the quality results
// imply. The steps are:
//
//   1. Determine the owner, and `given`, which is the record with the owner's status.
//   2. Replace `lot` with the record that the quality results imply.
//   3. Put `given` back, unless the hub is the owner or only the results block the lot.
Uncounted choose_status(const record::StateReader& view, std::string_view key, const Facts& results,
                        const Facts& blocks, Value& lot) {
  const Value stored = find_value(view, "lot_status", key).value_or(Value::object());
  StatusOwner owner = owner_of_status(view, key, results, stored);
  // `given` is the record with the status that the lot's owner has set. A stored manual block stays
  // in force. Without such a block, a status that differs from the stored one must come from a
  // message.
  Value given = lot;
  if (owner == StatusOwner::other && blocks_lot(stored))
    impose_status(stored, given);
  else if (!agree_in(given, stored, {"status", "reason"}))
    owner = severity_of_lot(given) == LotStatus::unknown ? StatusOwner::hub : StatusOwner::adapter;
  const bool is_stored = lot == stored;
  lot = calculated_lot(view, key, results, blocks, given);
  Uncounted uncounted;
  if (!results.empty() && blocks_lot(lot) && is_released_by_caller(view, key, results))
    uncounted.push_back(
        "the manual release was undone, because a quality result blocks the lot. To release it, "
        "set that result's disposition to released");
  // If an external system or a person has set the status (`given`), that status is kept, except
  // when only the quality results block the lot. The results can still make a block more severe.
  if (owner != StatusOwner::hub && (blocks_lot(given) || !blocks_lot(lot))) {
    if (blocks_lot(given) && severity_of_lot(lot) == LotStatus::released &&
        has_newer_result(view, key, results, stored))
      uncounted.push_back(
          "the lot was blocked manually, so its quality results do not release it. To lift the "
          "block, set its status to unknown");
    if (severity_of_lot(lot) > severity_of_lot(given)) given.set("status", *lot.find("status"));
    if (given.find("item") == nullptr && !blocks_lot(given))
      set_if_any(given, "item", text_of(lot, "item"));
    // The field `derived` records who owns the status. It is absent if an external system does, and
    // false for a manual status. It is not added to an unchanged record for which the hub has
    // derived nothing.
    if (owner == StatusOwner::adapter)
      given.erase("derived");
    else if (!is_stored || given.find("derived") != nullptr || lot.find("derived") != nullptr)
      given.set("derived", Value::boolean(false));
    lot = std::move(given);
  }
  return uncounted;
}

Uncounted settle_item(const record::StateReader& view, std::string_view key, const Facts& results,
                      const LotNumber& number, Value& lot) {
  const std::string item = text_of(lot, "item");
  Uncounted uncounted = choose_status(view, key, results_for_item(results, item),
                                      blocks_for_item(number.blocks, item), lot);
  if (lot.find("status") == nullptr) forget_lot(lot);
  set_lot_mark(lot, item_mark);
  return uncounted;
}

}  // namespace

bool blocks_lot(const Value& lot) {
  return severity_of_lot(lot) > LotStatus::released;
}

std::vector<std::string> keys_of_lot(const record::StateReader& view, const std::string& lot) {
  std::vector<std::string> keys{key_part(lot)};
  if (lot != keys.front() && lot.size() <= limits::record_key_bytes_max) keys.push_back(lot);
  scan_rows(view, hub::references, "lot_status/" + keys.front() + "/",
            [&](std::string_view, const Value& row) {
              const std::string key = text_of(row, "key");
              if (text_of(find_value(view, "lot_status", key).value_or(Value{}), "lot") == lot)
                keys.push_back(key);
              return true;
            });
  return keys;
}

bool is_marked_manual(const Value& lot) {
  return blocks_lot(lot) && !json::flag_at(lot, "derived", true);
}

bool is_calculated_status(const record::StateReader& view, std::string_view key,
                          const Facts& results, const Value& lot) {
  const auto stored = find_value(view, "lot_status", key);
  return stored && agree_in(lot, *stored, {"status", "reason"}) &&
         owner_of_status(view, key, results, *stored) == StatusOwner::hub;
}

Uncounted settle_lot_status(const record::StateReader& view, std::string_view key,
                            const Facts& results, Value& lot) {
  const bool has_item_key = has_item_status_key(key, lot);
  const LotNumber number =
      read_lot_number(view, text_of(lot, "lot"), results, has_item_key ? text_of(lot, "item") : "");
  if (has_item_key && (number.is_by_item || has_lot_mark(lot, item_mark)))
    return settle_item(view, key, results, number, lot);
  const Value stored = find_value(view, "lot_status", key).value_or(Value::object());
  // A message cannot change the item of a manual block.
  const bool is_manual =
      blocks_lot(stored) && owner_of_status(view, key, results, stored) == StatusOwner::other;
  const std::string given_item = item_of_status(is_manual ? stored : lot);
  Uncounted uncounted = choose_status(view, key, results, number.blocks, lot);
  const bool is_given = blocks_lot(lot) && !json::flag_at(lot, "derived");
  const bool is_general = (is_given && given_item.empty()) ||
                          (blocks_lot(lot) && has_cause_without_item(view, key, results, number));
  const bool was_general = follows_general_block(view, key, stored);
  if (blocks_lot(lot) && LedgerLots{view}.items_of(text_of(lot, "lot")).empty())
    check_lot_spelling(view, lot, uncounted);
  remove_lot_marks(lot);
  if (!number.is_by_item) {
    cover_all_items(view, number.items, is_general, was_general, stored, lot, uncounted);
    return uncounted;
  }
  lot.erase("item");
  // Without results, the items have the statuses that messages or people have given them.
  if (severity_of_lot(lot) == LotStatus::unknown) {
    lot.set("status", Value::string(number.has_released_item ? "released" : "unknown"));
    lot.set("derived", Value::boolean(true));
  }
  // The release that ends a block of all items is no summary, because the receivers need it.
  if (!is_general && (!was_general || blocks_lot(lot))) set_lot_mark(lot, summary_mark);
  if (is_given && !given_item.empty())
    set_lot_mark(lot, blocked_item_mark, Value::string(given_item));
  return uncounted;
}

std::map<std::string, Value> outdated_item_statuses(const record::StateReader& view,
                                                    const std::string& lot, const Facts& results) {
  std::map<std::string, Value> outdated;
  const LotNumber number = read_lot_number(view, lot, results);
  if (!number.is_by_item) return outdated;
  for (const std::string& item : number.items) {
    const std::string key = item_status_key(lot, item);
    const Value fresh = Value::object({{"lot", Value::string(lot)}, {"item", Value::string(item)}});
    const Value stored = find_value(view, "lot_status", key).value_or(fresh);
    Value settled = stored;
    if (!settle_item(view, key, results, number, settled).empty() || settled != stored)
      outdated.emplace(key, fresh);
  }
  return outdated;
}

// A message may always replace a disposition that an adapter has set. If the history does not show
// who set the stored disposition, the hub errs on the side of blocking the lot.
void keep_disposition(const record::StateReader& view, std::string_view key, Value& result) {
  const auto stored = find_value(view, "quality_results", key);
  const std::string decided = stored ? text_of(*stored, "disposition") : "";
  if (!stored || decided.empty() || !agree_in(*stored, result, {"lot"})) return;
  const FieldWriter writer =
      writer_of_fields(view, "quality_results", key, *stored, {"disposition"});
  if (writer.owner == StatusOwner::adapter && (writer.has_edited || writer.has_created)) return;
  const bool is_manual = writer.owner == StatusOwner::other;
  const bool is_omitted = result.find("disposition") == nullptr;
  // A release is kept only if it was manual, the message states no disposition, and the test data
  // is unchanged. Any other disposition is kept if the message states none, or if it was manual and
  // is not "rework".
  if (decided == "released" ? is_manual && is_omitted &&
                                  agree_in(*stored, result, {"characteristic", "verdict", "value"})
                            : is_omitted || (is_manual && decided != "rework"))
    result.set("disposition", Value::string(decided));
}

}  // namespace mainstay::integration
