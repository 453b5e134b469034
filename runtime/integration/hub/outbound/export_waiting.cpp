// The part of Exporter that handles work which cannot be sent yet:
//
//   - A change may lack its order or its item, and is retried when these change.
//   - A new export may find bookings from before its start. Only the user knows whether the
//     receiver has them, so the whole export waits until its definition states `since`.
//
// In the code, a `letter` is a dead letter, and an `action` is a planned write. In each Change
// below, the two `false` values are `may_be_known` and `only_added`.
#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/json_pointer.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/outbound/exporter.hpp"
#include "runtime/integration/hub/outbound/finished.hpp"

namespace mainstay::integration {

namespace {

constexpr std::size_t retried_per_step_max = 100;
constexpr std::size_t searched_per_step_max = 2'000;

// Returns the write with which the cluster first knew this definition. That is earlier than the
// adapter's assignment to a node, and a restart does not change it.
record::Record first_listing(const record::StateReader& view, const AdapterDefinition& definition) {
  record::Record first =
      view.find_record(hub::adapters, definition.name).value_or(record::Record{});
  const std::string pointer = "/adapters/" + definition.name + "/hash";
  const auto lists_it = [&](const RecordVersion& row) {
    const json::Value value = row.value();
    const json::Value* hash = json::find(value, pointer);
    return hash != nullptr && *hash == json::Value::string(definition.hash);
  };
  record::Revision oldest_row = UINT64_MAX;
  view.scan_records(hub::nodes, "", "", [&](std::string_view key, const record::Record& current) {
    oldest_row = std::min(oldest_row, current.created_revision);
    for (auto row = version_at(view, hub::nodes, std::string{key}); row && lists_it(*row);
         row = version_before(view, *row))
      if (row->record.revision < first.revision) first = row->record;
    return true;
  });
  // The cluster's first adapters make a node declare the collections, and only then write its row.
  if (first.revision == oldest_row)
    if (const auto declared = view.find_record(record::system_collection::collections, hub::nodes))
      first.revision = declared->created_revision;
  return first;
}

}  // namespace

// Retries the dead letters that wait for an order or an item. A round is one pass over all of them,
// which may take several calls. It starts only if a possible cause has changed. Each round finishes
// before the next starts, so frequent changes cannot starve the last dead letter.
void Exporter::retry_waiting(const record::StateReader& view,
                             std::vector<record::Action>& actions) {
  if (waiting_.empty() ||
      placement::find_placement(view, placement::adapters, epoch_.adapter).paused)
    return;
  if (retried_key_.empty() && !std::exchange(has_new_context_, false)) return;
  auto at = waiting_.upper_bound(retried_key_);
  for (std::size_t count = 0; at != waiting_.end(); ++at) {
    if (++count > retried_per_step_max || actions.size() >= commit_actions_max / 2) break;
    retried_key_ = *at;
    const auto letter = find_letter(view, *at);
    // In an export's dead letter, `type` and `subject` are the record's collection and key.
    const auto version = letter ? version_at(view, letter->type, letter->subject) : std::nullopt;
    // A version that the exporter has not reached yet (`cursor_`) is skipped. The change feed
    // delivers it later, and it is then compared with its predecessor.
    if (version && version->record.revision <= cursor_.revision)
      plan(view, {*version, Change::After::unknown_version, false, false, ExportCause::retry},
           actions);
  }
  if (at == waiting_.end()) retried_key_.clear();
}

// A booking counts only if this export would send it. One that the filter excludes, or that was
// sent already, asks for no decision.
Result<Step> Exporter::find_earlier_booking() {
  const ExportDefinition& exported = *undecided_.back();
  std::size_t count = 0;
  bool is_found = false;
  {
    TRY_ASSIGN(const auto view, port_.view());
    if (searched_key_.empty()) started_at_ = first_listing(*view, definition_).revision;
    const bool are_entries = is_ledger(*view, exported.collection);
    const ExporterCounts counts = counts_;
    const auto would_send = [&](const RecordVersion& version) {
      std::vector<record::Action> tried;
      plan_export(plan_of(*view, tried, exported, version), exported,
                  {version, Change::After::unknown_version, false, true, ExportCause::catch_up},
                  std::nullopt);
      return std::ranges::any_of(tried, [](const record::Action& one) {
        return one.collection == hub::effects || one.collection == hub::letters;
      });
    };
    view->scan_records(exported.collection, "", std::string{searched_key_},
                       [&](std::string_view key, const record::Record& record) {
                         searched_key_ = key;
                         const RecordVersion version{exported.collection, searched_key_, record};
                         is_found = record.created_revision < started_at_ && !record.tombstone &&
                                    (are_entries || is_booking(version)) && would_send(version);
                         return !is_found && ++count < searched_per_step_max;
                       });
    counts_ = counts;
  }
  if (count == searched_per_step_max)
    return note_progress(path_, port_.wall()) ? write({put_path(path_)}, false) : Step::worked;
  undecided_.pop_back();
  searched_key_.clear();
  if (is_found) {
    held_.push_back(&exported);
    std::erase(added_, &exported);
    catching_up_ = !added_.empty();
  }
  return Step::worked;
}

// A replay or a discard does not state the missing fact, so the dead letter returns after both.
void Exporter::keep_held(const record::StateReader& view,
                         std::vector<record::Action>& actions) const {
  for (const ExportDefinition* exported : held_) {
    const RecordVersion none{exported->collection, "", {}};
    const std::string id = exported->collection + "@since/" + exported->mapping->name();
    const std::string key = letter_key(epoch_.adapter, "export", id);
    const auto known = find_letter(view, key);
    if (known && known->state == LetterState::parked) continue;
    // The advised time must not advance, or it would skip the bookings since the export was added.
    const bool is_known = known && known->state != LetterState::resolved;
    const std::string added =
        is_known ? known->first
                 : time_text(WallTime{Millis{first_listing(view, definition_).stamp.millis}});
    const ExportPlan plan = plan_of(view, actions, *exported, none);
    LetterRow letter = plan.held_letter(
        {"export.since",
         fmt::format("the new export of {} has not started, because the external system may "
                     "already have the earlier bookings. To skip them, add since = \"{}\" to the "
                     "export. To send them, add since = \"beginning\"",
                     exported->collection, added)});
    letter.first = added;
    letter.id = id;
    letter.version = letter.body = "";
    plan.add(put_action(hub::letters, key, to_value(letter)));
  }
}

}  // namespace mainstay::integration
