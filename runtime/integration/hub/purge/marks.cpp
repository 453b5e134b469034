#include "runtime/integration/hub/purge/marks.hpp"

#include <set>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/cluster/coded_text.hpp"
#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

namespace {

std::string purge_mark_key(std::string_view collection, std::string_view key) {
  return std::string{collection} + "/" + key_part(key);
}

std::string record_digest(std::string_view collection, const json::Value& value) {
  return hex_of(xxh3_128(without_origin(without_derived(collection, value)))).substr(0, 16);
}

// Adds the fields from which a recall or a search can tell that it is missing this purged record:
//
//   lots        the lots that were used or shipped
//   items       the items that were used or shipped without a lot, between `start` and `time`
//   lot         the record's own lot
//   job         the production order that produced `lot`
//   listed_by   a production order; `items` count only if its moves name no lot for them
void add_lot_uses(std::string_view collection, const json::Value& value, json::Value& row) {
  const bool is_shipment = collection == "shipments", is_plan = collection == "production_orders";
  const bool has_lines = is_shipment || collection == "receipts";
  if (!has_lines && !is_plan && collection != "production_reports" &&
      collection != "quality_results" && collection != "stock_observations")
    return;
  record::set_if_any(row, "lot", text_of(value, "lot"));
  const std::string status = text_of(value, "status");
  // Planned or cancelled work has used no goods, so its lines add nothing to `items`, the list of
  // items that were used without a lot.
  const bool has_happened = is_plan ? status == "running" || status == "completed" ||
                                          status == "closed" || value.find("good") != nullptr
                                    : status != "requested" && status != "cancelled";
  std::set<std::string> lots, items;
  for (const json::Value& line : json::items_at(value, has_lines ? "lines"
                                                       : is_plan ? "inputs"
                                                                 : "consumed"))
    if (const std::string lot = text_of(line, "lot"); !lot.empty() && lot != "-")
      lots.insert(lot);
    else if (has_happened)
      items.insert(text_of(line, "item"));
  row.set("lots", cluster::string_array({lots.begin(), lots.end()}));
  if (!text_of(value, "lot").empty()) record::set_if_any(row, "job", text_of(value, "order"));
  if (items.empty()) return;
  row.set("items", cluster::string_array({items.begin(), items.end()}));
  record::set_if_any(row, "time",
                     text_of(value, is_shipment ? "shipped_at"
                                    : is_plan   ? "end"
                                                : "time"));
  if (!is_plan) return;
  record::set_if_any(row, "start", text_of(value, "start"));
  record::set_if_any(row, "listed_by", text_of(value, "order"));
}

}  // namespace

record::Action put_purge_mark(std::string_view collection, std::string_view key,
                              const json::Value& value) {
  auto row =
      json::Value::object({{"digest", json::Value::string(record_digest(collection, value))}});
  record::set_if_any(row, "sequence", sequence_of(value));
  // A "delivered" message may omit `shipped_at`, which the record then keeps from an earlier
  // message. repeats_purged() adds the time to such a message, so that its digest matches.
  if (text_of(value, "status") == "delivered")
    record::set_if_any(row, "shipped_at", text_of(value, "shipped_at"));
  if (collection == "orders") record::set_if_any(row, "ordered", text_of(value, "ordered"));
  add_lot_uses(collection, value, row);
  return record::put_action(hub::purged, purge_mark_key(collection, key), row);
}

bool is_purged_at(const record::StateReader& view, std::string_view collection,
                  std::string_view key, record::Revision revision) {
  if (!view.find_collection(hub::purged)) return false;
  const auto mark = view.find_record(hub::purged, purge_mark_key(collection, key));
  if (!mark || mark->revision < revision) return false;
  // A purge's deletion may have lost a conflict against a write in the other region. The purge mark
  // is replicated anyway. It therefore counts only if the record's current version is not older
  // than the mark.
  const auto current = view.find_record(collection, key);
  return !current || current->revision >= mark->revision;
}

std::optional<record::Record> purge_mark(const record::StateReader& view,
                                         std::string_view collection, std::string_view key) {
  if (!view.find_collection(hub::purged)) return std::nullopt;
  auto mark = view.find_record(hub::purged, purge_mark_key(collection, key));
  if (!mark) return std::nullopt;
  const auto current = view.find_record(collection, key);
  if (current && current->revision != mark->revision) return std::nullopt;
  return mark;
}

bool repeats_purged(const record::Record& mark, const MappedRecord& update, bool may_be_known) {
  const json::Value row = json::parse(mark.value.view()).value_or(json::Value{});
  const auto order = compare_sequences(update.sequence, text_of(row, "sequence"));
  json::Value value = update.value;
  if (value.is(json::Type::object) && value.find("shipped_at") == nullptr)
    record::set_if_any(value, "shipped_at", text_of(row, "shipped_at"));
  return order < 0 || (order == 0 && may_be_known) ||
         record_digest(update.collection, value) == text_of(row, "digest");
}

}  // namespace mainstay::integration
