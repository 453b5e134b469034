#include "runtime/integration/hub/outbound/lot_export.hpp"

#include <algorithm>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/manual_status.hpp"
#include "runtime/integration/hub/shared_lots.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/author.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

// Returns whether a client has written back a lot's calculated status "released" although the
// quality results contradict it. The hub corrects the record next.
bool is_outdated_release(const record::StateReader& view, const RecordVersion& version) {
  const auto author = record::decode_author(version.record.author.view());
  Value lot = version.value();
  if (!author || !author->is_caller() || !json::flag_at(lot, "derived") ||
      text_of(lot, "status") != "released")
    return false;
  static_cast<void>(fill_derived(view, version.collection, version.key, lot));
  return text_of(lot, "status") != "released";
}

// Returns whether the mapping puts the item both into the operation's key and into its document.
// Otherwise the release of one item would replace the block of another.
bool tells_items_apart(const ExportPlan& plan, Value status, const Fact& of_item) {
  const auto effects_of = [&plan](const std::string& key, const Value& value) {
    RecordVersion version = plan.version;
    version.key = key;
    version.record.value = Bytes{json::to_text(value)};
    return plan.map(version).value_or(Mapped{}).effects;
  };
  remove_lot_marks(status);
  status.erase("item");
  const auto of_lot = effects_of(key_part(text_of(status, "lot")), status);
  set_lot_mark(status, item_mark);
  const auto unnamed = effects_of(of_item.key, status);
  status.set("item", Value::string(text_of(of_item.value, "item")));
  return std::ranges::none_of(effects_of(of_item.key, status), [&](const MappedEffect& effect) {
    const auto is_written_alike = [&](const MappedEffect& other) {
      return other.type == effect.type && plan.written(other) == plan.written(effect);
    };
    return std::ranges::contains(of_lot, effect.key, &MappedEffect::key) ||
           std::ranges::any_of(unnamed, is_written_alike);
  });
}

}  // namespace

LotExport lot_export_of(const ExportPlan& plan) {
  const RecordVersion& version = plan.version;
  if (version.collection != "lot_status") return LotExport::sent;
  const auto sent_if = [](bool is_sent) { return is_sent ? LotExport::sent : LotExport::skipped; };
  // An item's record is deleted by a downgrade, or is derived again after its deletion.
  if (version.record.tombstone) {
    const auto before = version_before(plan.view, version);
    return sent_if(!before || !has_lot_mark(before->value(), item_mark));
  }
  if (is_outdated_release(plan.view, version)) return LotExport::skipped;
  const Value status = version.value();
  if (has_lot_mark(status, item_mark))
    return sent_if(tells_items_apart(plan, status, {version.key, status}));
  Facts items = item_statuses(plan.view, text_of(status, "lot"));
  std::erase_if(items, [](const Fact& one) { return !has_lot_mark(one.value, item_mark); });
  if (items.empty()) return LotExport::sent;
  // The hub adds the mark next, and that version is sent.
  if (has_item_status_key(version.key, status)) return LotExport::skipped;
  const auto is_blocked = [](const Fact& one) { return blocks_lot(one.value); };
  if (!has_lot_mark(status, summary_mark))
    return sent_if(blocks_lot(status) || std::ranges::none_of(items, is_blocked));
  if (tells_items_apart(plan, status, items.front())) return LotExport::skipped;
  return blocks_lot(status) && !std::ranges::all_of(items, is_blocked)
             ? LotExport::blocks_other_items
             : LotExport::sent;
}

}  // namespace mainstay::integration
