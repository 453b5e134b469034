// Two functions compare the listed (undone) operations with the restored cluster's own operations.
// settle_undone() runs whenever the exporter is about to create an operation. report_undone() runs
// once for each listed row, after all adapters have read their lost messages again. A difference
// becomes one of two dead letters. That of report_lost() only asks for a correction. That of
// park_undone() also holds back automatic changes, and its replay sends the record.
//
// Below, `undone` is the listed operation, and `own` is the restored cluster's newest operation
// under the same key. A revision is an operation that amends an object. Its key ends in
// "/<number>", and only revisions have a hash in `content`. Further terms are:
//
//   disputed        The backup was restored before, and the two clusters' logs end with different
//                   content for an object. The external system may have either content.
//   other_content   A marker in place of the hash. It matches no content, and means that the
//                   external system has something else under that key.
//   shrunk          A row whose document was replaced by a digest to save space (is_shrunk()).
//   refused         The state of an operation that an operator discarded.
//
// `ExportPlan` holds the record version that is being exported, and collects the writes.
// author_of() tells who wrote that version, such as an API client or the hub's own calculation
// (`derivation`).
#include "runtime/integration/hub/outbound/undone.hpp"

#include "runtime/base/json_members.hpp"
#include "runtime/cluster/placement/pause.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/lost_time.hpp"
#include "runtime/integration/hub/outbound/results.hpp"
#include "runtime/integration/hub/outbound/reused_keys.hpp"
#include "runtime/integration/hub/outbound/revisions.hpp"
#include "runtime/integration/hub/purge/shrink.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

namespace {

constexpr const char* undone_prefix = "%undone/";
constexpr const char* discarded_prefix = "%gaveup/";
constexpr std::size_t undone_compared_max = 50;
// How long the comparison of undone operations waits after all lost messages have been read again.
// It gives actors and derived fields time to process the last of them.
constexpr Millis undone_grace{3'000};

std::string undone_key(const std::string& adapter, const std::string& key) {
  return undone_prefix + effect_key(adapter, key);
}

std::string undone_letter_key(const std::string& adapter, const std::string& key) {
  return letter_key(adapter, "export", key + "@undone");
}

// Returns whether any adapter still has to read its lost messages again.
bool is_any_recovering(const record::StateReader& view) {
  for (const std::string& adapter : placement::defined_in(view, placement::adapters))
    if (is_recovering(view, adapter)) return true;
  return false;
}

LetterState undone_letter_state(const ExportPlan& plan, const std::string& key) {
  const auto letter = plan.row(hub::letters, undone_letter_key(plan.adapter, key));
  return letter_state_of(letter.value_or(json::Value{})).value_or(LetterState::resolved);
}

std::string lost_letter_key(const std::string& adapter, const std::string& key) {
  return letter_key(adapter, "export", key + "@lost");
}

// The dead letter may exist only among this plan's uncommitted writes, where a patch would find no
// row. The whole row is therefore written.
void resolve_report(const ExportPlan& plan, const std::string& key) {
  auto letter = plan.row(hub::letters, key);
  if (!letter || !is_open(letter_state_of(*letter).value_or(LetterState::resolved))) return;
  json::merge(*letter, letter_patch(LetterState::resolved, time_text(plan.now)));
  plan.add(put_action(hub::letters, key, *letter));
}

void report_lost(const ExportPlan& plan, const std::string& key, const EffectRow& undone) {
  LetterRow letter = letter_about_key(
      undone,
      "the external system got this operation after the restore point, and the hub now lacks it or "
      "has other content. Unless an actor has made it again under another key, repeat the lost "
      "change or correct the external system. If the dead letter then stays open, discard it",
      plan.now);
  // The list keeps neither the source nor the mapping of an operation without revisions.
  if (letter.subject.empty()) letter.subject = key;
  if (letter.mapping.empty()) letter.mapping = plan.mapping.label();
  // A replay would only close the report, so a replay by filter skips it.
  letter.barrier = confirm_barrier;
  plan.add(put_action(hub::letters, lost_letter_key(plan.adapter, key), to_value(letter)));
}

void park_undone(const ExportPlan& plan, const std::string& key, EffectRow undone) {
  plan.add(put_action(
      hub::letters, undone_letter_key(plan.adapter, key),
      to_value(letter_about_key(
          undone,
          "the external system has a change that the restore has undone. To send the record as it "
          "is now, replay the dead letter. If the change was right, repeat it instead",
          plan.now))));
  resolve_report(plan, lost_letter_key(plan.adapter, key));
  adopt_revision(plan, key, std::move(undone));
}

// Returns whether the hub itself wrote this version, and changed only derived fields.
bool is_calculated_change(const ExportPlan& plan) {
  const auto writer = record::decode_author(plan.version.record.author.view());
  return author_of(plan.view, plan.version) == Author::derivation &&
         !(writer && writer->is_caller());
}

// Decides about a revision whose content differs from the undone one. Returns true to send it, and
// false to hold it back for an operator. An actor's or a calculated change is held back while a
// dead letter is already parked. The function also creates a dead letter and returns false in two
// cases:
//
//   - A client or an actor has created the object, and may have given it the number of a lost
//     document (`reuses_number`).
//   - The hub has calculated that a lot is released, but the undone revision may have been a
//     quality hold (`may_lift_hold`).
bool may_replace_undone(const ExportPlan& plan, const MappedEffect& effect, EffectRow undone) {
  const Author author = author_of(plan.view, plan.version);
  const auto writer = record::decode_author(plan.version.record.author.view());
  const bool is_by_actor = writer && writer->kind == record::AuthorKind::actor;
  const bool is_derived = is_calculated_change(plan);
  const bool is_lot = plan.version.collection == "lot_status";
  // A status that blocks a lot is never delayed.
  if (is_lot && text_of(plan.version.value(), "status") != "released") return true;
  // While the dead letter is open, automatic changes must wait for the operator. So must all
  // changes of an object that the restored cluster has never sent.
  if (undone_letter_state(plan, effect.key) == LetterState::parked)
    return !is_derived && !is_by_actor &&
           plan.effect(effect.key + "/1").value_or(EffectRow{}).source_revision != 0;
  const auto own = newest_operation(plan, effect.key);
  const std::uint64_t next = own ? revision_number(*own) + 1 : 1, last = revision_number(undone);
  if (next > last || (own && has_content_of(*own, effect))) return true;
  // Before the comparison, an actor may still be repeating its lost turns, each of which can depend
  // on the result of the one before.
  const bool is_created = !own && author == Author::client;
  const bool reuses_number = is_created && (!is_by_actor || has_compared_undone(plan));
  if (is_created && !reuses_number) report_lost(plan, effect.key, undone);
  const bool may_lift_hold =
      is_lot && is_derived && (next == last || !is_any_recovering(plan.view));
  if (!reuses_number && !may_lift_hold) return true;
  undone.source_collection = plan.version.collection;
  undone.source_key = plan.version.key;
  park_undone(plan, effect.key, std::move(undone));
  return false;
}

// Reports one listed operation if necessary. The result does not tell whether a report was made.
// True keeps the listed row. False lets the caller delete the row, because the hub has created the
// operation again.
bool report_undone(const ExportPlan& plan, const AdapterDefinition& definition,
                   const json::Value& row) {
  EffectRow undone = effect_row(row).value_or(EffectRow{});
  const std::string key = unnumbered_key(undone);
  if (is_open(undone_letter_state(plan, key))) return true;
  const auto own = undone.content.empty() ? plan.effect(key) : newest_operation(plan, key);
  // The field "disputed" is the highest revision number that another cluster may have used.
  const bool is_disputed = own && revision_number(*own) <= json::number_at(row, "disputed");
  // Decide whether the hub's own operation makes a report unnecessary. The three branches are:
  // - An operation without revisions was created again. It needs no report if its document is
  //   equal. The delivery worker holds a different one, unless the lost cluster had that change too.
  // - The hub has reached the undone revision number. Only a disputed number is reported.
  // - The hub's revision has a lower number, but already has the undone revision's content.
  if (own && undone.content.empty()) {
    if (own->document.is(json::Type::null) || has_document(row, own->document)) return false;
    if (novelty_of(plan.view, *own) != Novelty::repeated) return true;
  } else if (own && revision_number(*own) >= revision_number(undone)) {
    if (is_disputed) report_lost(plan, key, undone);
    return is_disputed;
  } else if (own && own->content == undone.content && !is_disputed) {
    return true;
  }
  if (!own || undone.content.empty() ||
      !record::find_value(plan.view, own->source_collection, own->source_key)) {
    report_lost(plan, key, undone);
    return true;
  }
  // Marking the content as different forces the next change to be sent, even if it repeats the
  // undone one. That is needed if the export has a results collection, because an application waits
  // for the result. It is also needed for a disputed revision, which the external system may not
  // have.
  if (is_disputed ||
      !results_collection(definition, undone.source_collection, undone.mapping).empty())
    undone.content = other_content;
  park_undone(plan, key, std::move(undone));
  return true;
}

}  // namespace

void list_undone(const record::StateReader& restored, const std::string& row_key,
                 std::string_view row, std::map<std::string, record::Action>& list) {
  const json::Value value = json::parse(row).value_or(json::Value{});
  if (const std::string mark = discarded_prefix + row_key;
      text_of(value, "state") == to_string(EffectState::refused) && value.find("digest") == nullptr)
    list[mark] = put_action(hub::states, mark, json::Value::object());
  // Only an acknowledged operation is listed. A shrunk row merely rewrites an old operation, and a
  // row with `other_content` does not describe the content that the external system has.
  const auto sent = effect_row(value);
  if (!sent || is_shrunk(value) || sent->state != EffectState::acknowledged ||
      sent->content == other_content)
    return;
  const std::string key = undone_key(sent->adapter, unnumbered_key(*sent));
  // The log may come from a cluster that was itself restored earlier. Such a cluster acknowledges
  // old operations again, often after only a lookup. These repeated acknowledgements must not
  // replace the row that is already in `list`.
  if (const auto listed = list.find(key); listed != list.end()) {
    const EffectRow known = effect_row(json::parse(listed->second.value.view()).value()).value();
    if (sent->key == known.key ? sent->attempt == 0
                               : revision_number(*sent) < revision_number(known))
      return;
  }
  list[key] = put_action(hub::states, key, shrunk_row(restored, value, sent->content.empty()));
  const std::string progress = undone_prefix + sent->adapter;
  list[progress] = put_action(hub::states, progress, json::Value::object());
}

void mark_disputed(const std::map<std::string, record::Action>& earlier,
                   std::map<std::string, record::Action>& list) {
  for (const auto& [key, action] : earlier) {
    const json::Value before = json::parse(action.value.view()).value();
    json::Value row = json::parse(list.at(key).value.view()).value();
    // The field "disputed" is the highest revision number that another cluster may have used. If
    // both logs end with the same content, the earlier value is carried over. Otherwise the field
    // gets the first log's revision number.
    const std::uint64_t number = text_of(before, "content") == text_of(row, "content")
                                     ? json::number_at(before, "disputed")
                                     : revision_number(effect_row(before).value());
    if (number == 0) continue;
    row.set("disputed", json::Value::number(number));
    list[key] = put_action(hub::states, key, row);
  }
}

std::optional<EffectRow> undone_operation(const ExportPlan& plan, const std::string& key) {
  // A restore raises the store's revision counter to at least `restored_revisions`. A lower counter
  // means that the cluster was never restored, so nothing is listed.
  if (plan.view.counters().revision < record::restored_revisions) return std::nullopt;
  const auto row = find_value(plan.view, hub::states, undone_key(plan.adapter, key));
  if (!row) return std::nullopt;
  return effect_row(*row).value_or(EffectRow{});
}

std::vector<record::Action> compare_undone(const record::StateReader& view,
                                           const AdapterDefinition& definition,
                                           record::Revision exported, WallTime now) {
  const std::string name = undone_prefix + definition.name;
  auto progress = find_value(view, hub::states, name);
  if (!progress || is_any_recovering(view)) return {};
  if (progress->find("due") == nullptr)
    return {put_action(
        hub::states, name,
        json::Value::object({{"due", json::Value::string(time_text(now + undone_grace))}}))};
  const std::string after = text_of(*progress, "after");
  // The first batch waits until the grace period has ended, and until the exporter has processed
  // all changes from before that period began.
  if (after.empty() && (time_text(now) < text_of(*progress, "due") ||
                        exported < view.find_record(hub::states, name)->revision))
    return {};
  std::vector<record::Action> actions;
  const RecordVersion none{};
  const ExportPlan plan{view, actions, definition.name, *definition.exports.front().mapping,
                        none, now,     definition};
  std::size_t count = 0;
  view.scan_records(hub::states, name + "/", after,
                    [&](std::string_view key, const record::Record& stored) {
                      if (const auto row = json::parse(stored.value.view());
                          row && !report_undone(plan, definition, *row))
                        actions.push_back(record::remove_action(hub::states, std::string{key}));
                      progress->set("after", json::Value::string(std::string{key}));
                      return ++count < undone_compared_max;
                    });
  actions.push_back(count < undone_compared_max ? record::remove_action(hub::states, name)
                                                : put_action(hub::states, name, *progress));
  return actions;
}

bool has_compared_undone(const ExportPlan& plan) {
  return !find_value(plan.view, hub::states, undone_prefix + plan.adapter);
}

bool precedes_undone(const record::StateReader& view, const EffectRow& row) {
  // The delivery worker skips the revision numbers that the external system already has, one by
  // one. It does not do so for a gap of `skipped_max` or more, which comes from a jump in the
  // numbering.
  constexpr std::uint64_t skipped_max = 1'000;
  if (row.content.empty()) return false;
  const auto undone =
      effect_row(find_value(view, hub::states, undone_key(row.adapter, unnumbered_key(row)))
                     .value_or(json::Value{}));
  if (!undone || undone->content.empty()) return false;
  const std::uint64_t number = revision_number(row), last = revision_number(*undone);
  return number > 1 && number < last && last - number < skipped_max;
}

bool is_undone(const record::StateReader& view, const EffectRow& row) {
  const auto listed = find_value(view, hub::states, undone_key(row.adapter, unnumbered_key(row)));
  if (!listed) return false;
  return row.content.empty() ||
         revision_number(row) <= revision_number(effect_row(*listed).value_or(EffectRow{}));
}

bool was_discarded(const record::StateReader& view, const EffectRow& row) {
  return find_value(view, hub::states, discarded_prefix + effect_key(row.adapter, row.key))
      .has_value();
}

bool repeats_undone(const record::StateReader& view, const EffectRow& row) {
  const auto undone = find_value(view, hub::states, undone_key(row.adapter, row.key));
  return undone && has_document(*undone, row.document);
}

// Returns true if the exporter may create the operation, and false if may_replace_undone() holds it
// back. A created operation normally resolves the open dead letter about its key.
bool settle_undone(const ExportPlan& plan, const MappedEffect& effect) {
  const auto undone = undone_operation(plan, effect.key);
  if (!undone) return true;
  const bool has_revisions = effect.revisions && !undone->content.empty();
  const bool is_same = has_revisions && has_content_of(*undone, effect);
  if (has_revisions && !is_same && !may_replace_undone(plan, effect, *undone)) return false;
  // An object is no longer lost once its content is repeated, or its own source has sent it again.
  // The delivery worker compares the document of an operation without revisions.
  if (is_same || !has_revisions || author_of(plan.view, plan.version) != Author::client)
    resolve_report(plan, lost_letter_key(plan.adapter, effect.key));
  // The other dead letter may be about a manual hold on a lot that the restore has undone. A
  // calculated change, such as a passed retest, must not resolve it.
  if (is_same || undone_letter_state(plan, effect.key) != LetterState::parked ||
      !is_calculated_change(plan))
    resolve_report(plan, undone_letter_key(plan.adapter, effect.key));
  return true;
}

}  // namespace mainstay::integration
