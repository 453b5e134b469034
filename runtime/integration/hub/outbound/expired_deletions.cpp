// The part of Exporter, the worker that turns record changes into outbound operations (effects),
// that finds missed deletions. An export that is stopped for longer than the history is retained
// misses the deletions of that period. They are detected as orphans: outbound operations whose
// source record no longer exists.
//
// A record can also disappear because its collection was dropped. Each orphan therefore becomes a
// dead letter, and an operator decides whether to send the deletion. A deletion that the export has
// seen leaves an orphan too, which the row hub-states/%deleted/<adapter>/<collection>/<key> marks.
#include <algorithm>
#include <charconv>

#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/outbound/exporter.hpp"
#include "runtime/integration/hub/outbound/finished.hpp"
#include "runtime/integration/hub/outbound/reused_keys.hpp"
#include "runtime/integration/hub/outbound/sent_keys.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::integration {

namespace {

constexpr std::size_t effects_per_step = 1'000;

// Builds a stand-in for a deleted record's tombstone, which has expired.
record::Record tombstone_at(const record::StateReader& view, record::Version version,
                            WallTime now) {
  record::Record record;
  record.tombstone = true;
  record.version = version;
  record.revision = view.counters().revision;
  record.stamp.millis = static_cast<std::uint64_t>(
      std::chrono::duration_cast<Millis>(now.time_since_epoch()).count());
  return record;
}

std::string deletion_letter_key(const LetterRow& letter) {
  return letter_key(letter.adapter, "export", letter.id + "@deleted");
}

// Returns whether a planned write shows that the deletion still has to be sent. A mapping error
// does not count, because such a mapping could not have sent the deletion anyway.
bool shows_unsent_content(const record::Action& action) {
  if (action.kind != record::ActionKind::put) return false;
  if (action.collection != hub::letters) return action.collection == hub::effects;
  const auto letter = letter_row(json::parse(action.value.view()).value_or(json::Value{}));
  return letter && letter->kind == to_string(LetterClass::conflict) && is_open(letter->state);
}

std::string deletion_mark_key(const EffectRow& sent) {
  return "%deleted/" + sent.adapter + "/" + sent.source_collection + "/" +
         key_part(sent.source_key);
}

// Returns whether the record was purged (archived and removed) after this operation, or the export
// has seen its deletion. An operation after such a mark belongs to a recreated record.
bool precedes_mark(const record::StateReader& view, const EffectRow& effect) {
  const auto is_later = [&](const std::optional<record::Record>& mark) {
    return mark && effect.source_order() <= order_of(placement::region_role(view), *mark);
  };
  return is_later(purge_mark(view, effect.source_collection, effect.source_key)) ||
         is_later(view.find_record(hub::states, deletion_mark_key(effect)));
}

}  // namespace

bool Exporter::needs_deletion(const EffectRow& sent) const {
  const auto instructs = [&sent](const ExportDefinition& one) {
    return one.takes_instruction && one.collection == sent.source_collection;
  };
  return holds_work_documents(sent.source_collection) ||
         (!sent.content.empty() && std::ranges::any_of(definition_.exports, instructs));
}

void Exporter::mark_deletion(const record::StateReader& view, const RecordVersion& deletion,
                             std::vector<record::Action>& actions) const {
  const auto mark = [&](const EffectRow& sent) {
    if (!needs_deletion(sent)) return true;
    const std::string key = deletion_mark_key(sent);
    if (find_action(actions, hub::states, key) == nullptr)
      actions.push_back(
          put_action(hub::states, key,
                     json::Value::object({{"at", json::Value::string(time_text(port_.wall()))}})));
    return false;
  };
  // The record's first operation may not be committed yet.
  const std::string spelled = json::to_text(json::Value::string(deletion.key));
  for (std::size_t i = 0, planned = actions.size(); i < planned; ++i)
    if (actions[i].collection == hub::effects && actions[i].value.view().contains(spelled))
      if (const auto row = effect_row(json::parse(actions[i].value.view()).value_or(json::Value{}));
          row && row->source_collection == deletion.collection && row->source_key == deletion.key)
        mark(*row);
  scan_operations_of(view, epoch_.adapter, deletion, mark);
}

// Scans the next batch of operations, and stores the newest one of each missing record in
// `orphans_`. Returns whether the scan has ended.
bool Exporter::find_orphans(const record::StateReader& view) {
  std::size_t examined = 0;
  view.scan_records(hub::effects, epoch_.adapter + "/", std::string{catch_up_key_},
                    [&](std::string_view key, const record::Record& row) {
                      catch_up_key_ = key;
                      const auto effect =
                          effect_row(json::parse(row.value.view()).value_or(json::Value{}));
                      if (effect && exports(effect->source_collection) &&
                          !view.find_record(effect->source_collection, effect->source_key) &&
                          !precedes_mark(view, *effect)) {
                        auto& newest = orphans_[{effect->source_collection, effect->source_key}];
                        if (effect->source_order() >= newest.first)
                          newest = {effect->source_order(), catch_up_key_};
                      }
                      return ++examined < effects_per_step;
                    });
  return examined < effects_per_step;
}

// Adds the dead letter for one missing record. `newest` is the record's latest operation.
void Exporter::report_orphan(const record::StateReader& view, const EffectRow& newest,
                             std::vector<record::Action>& actions) {
  // Preview the export of the deletion, without changing the counters. If the newest operation
  // already was the deletion, the preview plans nothing.
  const ExporterCounts counts = counts_;
  const auto planned = preview(view, newest.source_collection, newest.source_key,
                               tombstone_at(view, newest.source_version, port_.wall()));
  counts_ = counts;
  const bool can_send = std::ranges::any_of(planned, shows_unsent_content);
  // An instruction is withdrawn with the record's last content, which is gone.
  if (!can_send && (!needs_deletion(newest) || text_of(newest.document, "action") == "withdraw"))
    return;
  LetterRow letter = letter_about_key(
      newest,
      can_send
          ? "the record no longer exists, but the export was stopped for longer than the "
            "history lasts, and has not sent a deletion. Replay this dead letter to send it, "
            "or discard the dead letter"
          : "the record was sent and no longer exists. The export was stopped for longer than "
            "the history lasts, so it cannot withdraw the record. If the external system still "
            "has it open, withdraw it there. Then discard this dead letter",
      port_.wall());
  letter.id = newest.source_collection + "/" + newest.source_key;
  letter.version = std::to_string(newest.source_version + 1);
  const std::string key = deletion_letter_key(letter);
  // A dead letter that is older than the operation belongs to an earlier record with the same key,
  // and is replaced.
  const auto known = find_letter(view, key);
  if (known && known->state != LetterState::resolved && known->first >= newest.created) return;
  actions.push_back(put_action(hub::letters, key, to_value(letter)));
  ++counts_.parked;
}

// Runs one step of the search for deletions that the export has missed. It first completes the scan
// for operations whose source record no longer exists, and then reports these records in batches.
Result<Step> Exporter::report_expired_deletions() {
  std::vector<record::Action> actions;
  auto orphan = orphans_.end();
  {
    TRY_ASSIGN(const auto view, port_.view());
    if (!find_orphans(*view)) return Step::worked;
    orphan = orphans_.begin();
    for (std::size_t i = 0; orphan != orphans_.end() && i < commit_actions_max / 2; ++i, ++orphan)
      if (const auto newest = find_effect(*view, orphan->second.second))
        report_orphan(*view, *newest, actions);
  }
  TRY_ASSIGN(const Step written, write(std::move(actions), false));
  orphans_.erase(orphans_.begin(), orphan);
  if (orphans_.empty()) ++catch_up_at_;
  return written == Step::ended ? written : Step::worked;
}

// Returns the record that the replay of an export's dead letter must export. For a missed deletion,
// this is a stand-in tombstone. The dead letter's `type` and `subject` are the collection and the
// key.
std::optional<record::Record> Exporter::record_of(const record::StateReader& view,
                                                  const std::string& key,
                                                  const LetterRow& letter) const {
  auto record = view.find_record(letter.type, letter.subject);
  if (record || key != deletion_letter_key(letter)) return record;
  record::Version version = 0;
  std::from_chars(letter.version.data(), letter.version.data() + letter.version.size(), version);
  return tombstone_at(view, version, port_.wall());
}

}  // namespace mainstay::integration
