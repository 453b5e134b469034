// An export converts the records of one collection to outbound operations. preview_exports()
// handles each export that is not running yet as follows:
//
//   1. ClusterCopy loads the export's collection, and the collections that its records refer to.
//   2. keys_since() selects the records that the export's setting `since` includes.
//   3. integration::Exporter::preview() returns the writes that it would make for each record.
//   4. tally_row() counts the outbound operations and dead letters among those writes.
//
// The exporter accesses a cluster only through the interface cluster::Port, so it can run on the
// copy.
#include "runtime/tool/flow/export_preview.hpp"

#include <algorithm>
#include <set>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/outbound/exporter.hpp"
#include "runtime/integration/hub/outbound/finished.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/record/memory_state.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::tool {

namespace {

// The copying of a collection stops when its values reach this size. The limit applies to each
// collection separately.
constexpr std::size_t copied_bytes_max = 128 * limits::mib;

// An in-memory copy of some of the cluster's collections. Commits change only the copy.
class ClusterCopy final : public cluster::Port {
 public:
  explicit ClusterCopy(Run& run) : run_{run} {}

  Result<record::Outcome> commit(record::Command command) override {
    const std::uint64_t index = state_->counters().applied_index + 1;
    command.operation = "copy-" + std::to_string(index);
    // The command is applied like a log entry, with placeholders for the node, boot and term.
    record::LogBatch batch{sys::millis_of(wall()),
                           {{NodeId{1}, BootId{1}, 1, {std::move(command)}}}};
    batch.batches[0].version = static_cast<std::uint16_t>(record::newest_version());
    return record::apply(*state_, declarations_, index, 1, batch, {limits::retention_window_ms})
        .at(0)
        .outcomes.at(0);
  }
  Result<std::shared_ptr<const record::StateReader>> view() override { return state_; }
  Result<record::Revision> wait(record::Revision after, Millis) override { return after; }
  WallTime wall() const override { return run_.world.clock.wall(); }
  MonotonicTime monotonic() const override { return run_.world.clock.monotonic(); }

  // Copies the collection from the cluster, unless it is already loaded. A collection that does not
  // exist counts as empty.
  Result<void> load(const std::string& collection);
  // Returns the keys of the loaded records that were written at or after `since`.
  Result<std::vector<std::string>> keys_since(const std::string& collection, WallTime since);
  const record::StateReader& state() const { return *state_; }
  bool is_complete() const { return is_complete_; }

 private:
  Run& run_;
  const std::shared_ptr<record::MemoryState> state_ = std::make_shared<record::MemoryState>();
  record::Declarations declarations_;
  // For each collection, the loaded records as sorted pairs of their revision in the cluster and
  // their key.
  std::map<std::string, std::vector<std::pair<std::uint64_t, std::string>>> loaded_;
  bool is_complete_ = true;
};

Result<void> ClusterCopy::load(const std::string& collection) {
  if (loaded_.contains(collection)) return {};
  auto& keys = loaded_[collection];
  // The copy must declare the collection before it accepts writes. The declaration is empty, except
  // that one of the hub's standard collections gets its indexes. All other settings are left out,
  // so that even the copy of a ledger accepts the plain writes below.
  json::Array indexes;
  for (const integration::DeclaredCollection& standard : integration::canonical_collections())
    if (standard.name == collection)
      indexes = items_at(json::parse(standard.declaration).value(), "indexes");
  TRY(commit(record::declare_rows(
      collection, json::to_text(json::Value::object({{"indexes", json::Value::array(indexes)}})))));
  std::size_t bytes = 0;
  const auto has_more = each_item(run_, collection_target(collection) + "/records?limit=1000",
                                  "records", "", [&](const json::Value& item) {
                                    record::Action put = record::put_action(
                                        collection, text_of(item, "key"), *item.find("value"));
                                    bytes += put.value.size();
                                    keys.emplace_back(number_at(item, "revision"), put.key);
                                    if (commit(record::single(std::move(put))).value().refused)
                                      is_complete_ = false;
                                    return bytes < copied_bytes_max;
                                  });
  if (!has_more && has_more.error().code != Errc::not_found) return Failure{has_more.error()};
  if (has_more.value_or(false)) is_complete_ = false;
  std::sort(keys.begin(), keys.end());
  return {};
}

// The API lists records with their revisions but without their write times, and reading a time
// takes one request for the record's history. Write times increase with the revisions. A binary
// search over the revisions therefore finds the first record at or after `since` with few requests.
Result<std::vector<std::string>> ClusterCopy::keys_since(const std::string& collection,
                                                         WallTime since) {
  const auto& all = loaded_.at(collection);
  // Without a `since` time, the search is skipped and all keys are returned.
  std::size_t low = 0, high = since == WallTime{} ? 0 : all.size();
  while (low < high) {
    const std::size_t middle = (low + high) / 2;
    const auto& [revision, key] = all[middle];
    TRY_ASSIGN(const json::Value page,
               run_.get(record_target(collection, key) +
                        "/history?limit=1&before=" + std::to_string(revision + 1)));
    const json::Value* time = json::find(page, "/versions/0/time");
    if (time != nullptr && time_of(time->text()).value_or(since) < since)
      low = middle + 1;
    else
      high = middle;
  }
  std::vector<std::string> keys;
  for (std::size_t i = low; i < all.size(); ++i) keys.push_back(all[i].second);
  return keys;
}

// Returns the exports that are not running yet. An adapter that has never exported has no saved
// position in the change feed, so all its exports are new.
std::vector<integration::ExportDefinition> new_exports(
    const record::StateReader& view, const integration::AdapterDefinition& definition) {
  if (!view.find_record(integration::hub::positions, definition.name + "/feed"))
    return definition.exports;
  std::vector<integration::ExportDefinition> added;
  for (const auto* one : added_exports(view, definition)) added.push_back(*one);
  return added;
}

// Counts one record that the exporter would write, if it is a dead letter (`letters`) or an
// outbound operation (`effects`).
void tally_row(const record::Action& action, const integration::Capabilities& capabilities,
               ExportPreview& preview) {
  const json::Value row = json::parse(action.value.view()).value_or(json::Value{});
  if (action.collection == integration::hub::letters && preview.letters.count++ == 0)
    preview.letters.first = text_of(row, "id") + ": " + text_of(row, "reason");
  // An adopted operation stands for what the receiver already has, and is never sent.
  if (action.collection != integration::hub::effects || json::flag_at(row, "adopted")) return;
  ExportPreview::Tally& tally = preview.operations[text_of(row, "type")];
  if (tally.count++ == 0) tally.first = cell_of(row.find("document"));
  if (const json::Value* document = row.find("document");
      document != nullptr && capabilities.find_fields)
    capabilities.find_fields(text_of(row, "type"), *document, tally.paths);
}

}  // namespace

Result<ExportPreview> preview_exports(Run& run, integration::AdapterDefinition definition) {
  ClusterCopy copy{run};
  TRY(copy.load(integration::hub::positions));
  ExportPreview preview;
  // The keys of the records that the exporter would write, so that each is counted once.
  std::set<std::string> planned;
  for (integration::ExportDefinition one : new_exports(copy.state(), definition)) {
    preview.has_new_exports = true;
    // The exporter looks up the orders and items that a record refers to.
    for (const char* collection : {one.collection.c_str(), "items", "orders", "purchase_orders"})
      TRY(copy.load(collection));
    if (one.begun_orders != integration::BegunOrders::undeclared)
      TRY(copy.load(one.collection == "orders" ? "shipments" : "receipts"));
    // keys_since() applies `since`. It is then cleared for the exporter, because the copied records
    // do not have their original write times.
    const auto since = std::exchange(one.since, {});
    TRY_ASSIGN(const auto keys, copy.keys_since(one.collection, since.value_or(WallTime{})));
    definition.exports = {one};
    integration::Exporter exporter{definition, {definition.name}, copy};
    const std::size_t before = planned.size();
    bool would_book = false;
    for (const std::string& key : keys) {
      const auto record = copy.state().find_record(one.collection, key);
      if (!record) continue;
      const std::size_t known = planned.size();
      for (const record::Action& action :
           exporter.preview(copy.state(), one.collection, key, *record))
        // The records in `states` are the exporter's own bookkeeping.
        if (action.collection != integration::hub::states && planned.insert(action.key).second)
          tally_row(action, definition.capabilities, preview);
      // The copy does not show which collections are ledgers, so only the standard one is known.
      would_book = would_book || (planned.size() != known &&
                                  (one.collection == "stock_moves" ||
                                   integration::is_booking({one.collection, key, *record})));
    }
    if (!since && would_book) preview.waiting.push_back(one.collection);
    if (planned.size() == before && !keys.empty())
      preview.silent.emplace_back(one.collection, keys.size());
  }
  preview.is_complete = copy.is_complete();
  return preview;
}

}  // namespace mainstay::tool
