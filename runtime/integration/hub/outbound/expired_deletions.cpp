// The part of Exporter, the worker that turns record changes into outbound operations (effects),
// that finds missed deletions. An export that is stopped for longer than the history is retained
// misses the deletions of that period. They are detected as orphans: outbound operations whose
// source record no longer exists.
//
// A record can also disappear because its collection was dropped. Each orphan therefore becomes a
// dead letter, and an operator decides whether to send the deletion.
#include <algorithm>
#include <charconv>

#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/outbound/exporter.hpp"
#include "runtime/integration/hub/outbound/reused_keys.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/hub/status/notices.hpp"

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

// Returns whether the record was purged (archived and removed) after this operation, so that it is
// not an orphan. An operation after the purge belongs to a recreated record.
bool precedes_purge(const record::StateReader& view, const EffectRow& effect) {
  const auto mark = purge_mark(view, effect.source_collection, effect.source_key);
  return mark && effect.source_order() <= order_of(placement::region_role(view), *mark);
}

}  // namespace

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
                          !precedes_purge(view, *effect)) {
                        auto& newest = orphans_[{effect->source_collection, effect->source_key}];
                        if (effect->source_order() >= newest.first)
                          newest = {effect->source_order(), catch_up_key_};
                      }
                      return ++examined < effects_per_step;
                    });
  return examined < effects_per_step;
}

// Adds the dead letter or notice for one missing record. `newest` is the record's latest operation.
void Exporter::report_orphan(const record::StateReader& view, const EffectRow& newest,
                             std::vector<record::Action>& actions) {
  // An export with input = "instruction" builds its cancellation from the record's last content,
  // which is gone. It cannot send the deletion, so the operator gets a notice.
  const std::string name = newest.source_collection + "/" + newest.source_key;
  if (std::ranges::any_of(definition_.exports, [&newest](const ExportDefinition& one) {
        return one.takes_instruction && one.collection == newest.source_collection;
      }))
    for (record::Action& action : notice_changes(
             view, epoch_.adapter,
             {{"expired_deletion", name,
               name +
                   " was sent and has been deleted, possibly while the export was stopped. Check "
                   "that the external system has withdrawn it"}}))
      actions.push_back(std::move(action));
  // Preview the export of the deletion, without changing the counters. If the newest operation
  // already was the deletion, the preview plans nothing.
  const ExporterCounts counts = counts_;
  const auto planned = preview(view, newest.source_collection, newest.source_key,
                               tombstone_at(view, newest.source_version, port_.wall()));
  counts_ = counts;
  LetterRow letter = letter_about_key(
      newest,
      "the record no longer exists, but the export was stopped for longer than the history lasts, "
      "and has not sent a deletion. Replay this dead letter to send it, or discard the dead letter",
      port_.wall());
  letter.id = name;
  letter.version = std::to_string(newest.source_version + 1);
  const std::string key = deletion_letter_key(letter);
  if (std::ranges::none_of(planned, shows_unsent_content)) return;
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
      if (const auto newest = effect_row(
              find_value(*view, hub::effects, orphan->second.second).value_or(json::Value{})))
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
