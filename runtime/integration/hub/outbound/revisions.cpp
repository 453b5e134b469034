// number_revision() is the main function. It skips content that is already delivered, and otherwise
// picks the next number. A revision's `content` field holds the hash of its content, or the marker
// `other_content` if the external system has different content under that number.
//
// `ExportPlan` holds the record version that is being exported, and reads both committed and
// planned rows. "The loss" is the last restore or take-over. novelty_of() tells whether a change
// repeats a lost one (`repeated`) or was first made afterwards (`fresh`). An "undone" revision was
// sent after the restore point, and is known from the archived log (undone.hpp). covers() is true
// if an operation stems from this record version or a later one.
#include "runtime/integration/hub/outbound/revisions.hpp"

#include <algorithm>
#include <charconv>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/lost_time.hpp"
#include "runtime/integration/hub/outbound/undone.hpp"
#include "runtime/integration/hub/purge/shrink.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/status/notices.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/author.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

constexpr std::chrono::sys_days revision_epoch{std::chrono::year{2020} / 1 / 1};
constexpr const char* unsent_change_notice = "maybe_outdated";

std::string revision_key(const std::string& key, std::uint64_t number) {
  return key + "/" + std::to_string(number);
}

std::string revision_series_key(const ExportPlan& plan, const std::string& key) {
  return "%revision/" + effect_key(plan.adapter, key);
}

// Returns the highest number that follows `key` in the adapter's operation keys. All candidates are
// scanned, because "10" sorts before "2" and long keys end in a hash.
std::uint64_t highest_number(const record::StateReader& view, const std::string& adapter,
                             const std::string& key) {
  // Long operation keys are truncated, and end in "%~" and a hash. The scan therefore uses the
  // prefix that the keys for a low and for the highest possible number share, which matches the
  // keys of all numbers.
  const std::string low = effect_key(adapter, key + "/2");
  const std::string high = effect_key(adapter, key + "/" + std::to_string(UINT64_MAX));
  const auto same = std::mismatch(low.begin(), low.end(), high.begin(), high.end()).first;
  std::string prefix{low.begin(), same};
  prefix.resize(std::min(prefix.size(), prefix.find("%~")));
  std::uint64_t highest = 0;
  scan_rows(view, hub::effects, prefix, [&](std::string_view, const Value& value) {
    const std::string name = text_of(value, "key");
    if (name.size() <= key.size() || name[key.size()] != '/' || !name.starts_with(key)) return true;
    const char* end = name.data() + name.size();
    std::uint64_t number = 0;
    const auto read = std::from_chars(name.data() + key.size() + 1, end, number);
    if (read.ec == std::errc{} && read.ptr == end) highest = std::max(highest, number);
    return true;
  });
  return highest;
}

// Returns the number of the newest planned or committed revision, or 0. A series has no gaps and
// its rows are never deleted, so a binary search from `start` finds its end.
//
// If the operation at `start` is missing or has no `content`, the existing keys may have been
// numbered differently, such as by the record's version. The search then starts from the highest
// number in use.
std::uint64_t newest_revision(const ExportPlan& plan, const std::string& key, std::uint64_t start) {
  const auto first = plan.effect(revision_key(key, start));
  const std::uint64_t base =
      first && !first->content.empty() ? start - 1 : highest_number(plan.view, plan.adapter, key);
  const auto is_there = [&](std::uint64_t more) {
    const std::string row = effect_key(plan.adapter, revision_key(key, base + more));
    return find_action(plan.actions, hub::effects, row) != nullptr ||
           plan.view.find_record(hub::effects, row).has_value();
  };
  // `present` and `absent` are offsets from `base` at which a revision does and does not exist. The
  // first loop doubles the offset until it passes the end, and the second loop bisects.
  std::uint64_t present = 0, absent = 1;
  while (is_there(absent)) present = std::exchange(absent, absent * 2);
  while (absent - present > 1) {
    const std::uint64_t middle = present + (absent - present) / 2;
    (is_there(middle) ? present : absent) = middle;
  }
  return base + present;
}

// Maps the record again with this revision number, and appends the number to the key.
MappedEffect numbered(const ExportPlan& plan, std::uint64_t number, MappedEffect effect) {
  if (const auto again = plan.map(plan.version, number))
    for (const MappedEffect& one : again->effects)
      if (one.key == effect.key) effect = one;
  effect.key = revision_key(effect.key, number);
  return effect;
}

// Returns whether the mapping produces this operation as revision 1. A mapping can exclude that
// case, so that only an object that was sent gets a withdrawal.
bool may_be_first(const ExportPlan& plan, const MappedEffect& effect) {
  const auto first = plan.map(plan.version, 1);
  return !first || std::ranges::any_of(first->effects, [&effect](const MappedEffect& one) {
    return one.key == effect.key;
  });
}

// Returns the hash that identifies a revision's content. It covers the type and the document, which
// is mapped without a revision number.
std::string content_of(const std::string& type, Value document) {
  // A mapping may pass on the record's metadata, which is not content.
  if (document.is(Type::object)) document.erase("_record");
  return hex_of(xxh3_128(type + "\n" + json::canonical_text(document)));
}

// Returns whether the newest revision has this content, or was created from this or a later version
// of the record.
bool is_delivered(const ExportPlan& plan, const MappedEffect& effect, const std::string& content,
                  std::uint64_t number, const EffectRow& newest) {
  bool same = newest.content == content;
  if (newest.content.empty()) {
    const Value document = numbered(plan, number, effect).document;
    const Value row =
        plan.row(hub::effects, effect_key(plan.adapter, newest.key)).value_or(Value{});
    same = is_shrunk(row)
               ? newest.type == effect.type && has_document(row, document)
               : content_of(newest.type, newest.document) == content_of(effect.type, document);
  }
  // The same content is sent again if the record was rewritten after an operator discarded the
  // operation.
  const bool given_up =
      newest.state == EffectState::refused &&
      plan.view.find_record(hub::effects, effect_key(plan.adapter, newest.key))->revision <
          plan.version.record.revision;
  return (same && !given_up) || covers(plan.view, newest, plan.version.record);
}

// Keeps the newest revision findable for releases before 0.7.0 after the numbering has jumped, such
// as from 3 to 220,000,000. Those releases stop at the first missing number, unless revision 1 has
// no `content`. This function therefore removes that field from revision 1.
void show_gap(const ExportPlan& plan, const std::string& key) {
  const auto first = plan.effect(revision_key(key, 1));
  if (first && !first->content.empty() && !is_open(first->state) &&
      plan.view.find_record(hub::effects, effect_key(plan.adapter, first->key)))
    plan.add(patch_action(hub::effects, effect_key(plan.adapter, first->key),
                          Value::object({{"content", Value{}}})));
}

bool is_written_since_loss(const ExportPlan& plan, const char* collection, const std::string& key) {
  if (find_action(plan.actions, collection, key) != nullptr) return true;
  const auto stored = plan.view.find_record(collection, key);
  return stored && !precedes_loss(plan.view, *stored);
}

// Returns whether the object may have revisions that were lost. `newest` is its last known number,
// or 0. An object without any revision is safe once the verification has ended, because all lost
// messages have then been read again. The exception is an object that a client wrote.
bool may_have_lost_revisions(const ExportPlan& plan, std::uint64_t newest) {
  return newest != 0 || verification_of(plan.view, plan.adapter) ||
         author_of(plan.view, plan.version) == Author::client;
}

// Whether a lost operation with this key may have had other content.
bool may_differ_from_lost(const ExportPlan& plan, std::string key) {
  if (novelty_of(plan.view, plan.version) != Novelty::repeated) return true;
  EffectRow planned;
  planned.adapter = plan.adapter;
  planned.key = std::move(key);
  planned.source_collection = plan.version.collection;
  planned.source_key = plan.version.key;
  planned.source_revision = plan.version.record.revision;
  return may_reuse_earlier_number(plan.view, planned);
}

// Adds a notice when a lost revision is sent again under its usual number. An earlier restore may
// have made the numbers jump during the lost period, and the restored cluster cannot detect that.
// The external system would then have the revision under two numbers.
void note_lost_jump(const ExportPlan& plan, const std::string& key) {
  if (restored_at(plan.view, placement::region_role(plan.view)) != 0 &&
      verification_of(plan.view, plan.adapter))
    plan.note({"maybe_renumbered", key,
               "a revision from the lost time was sent again. If the cluster had an earlier "
               "restore or take-over, the external system may have it under two numbers, so "
               "compare its data with the record. Otherwise, dismiss this notice"});
}

// Returns whether the external system already had the operation. The SQL adapters state this in the
// receipt. A file's receipt has a hash only if the call wrote the file.
bool was_already_there(const EffectRow& row) {
  return json::flag_at(row.receipt, "repeated") ||
         (!text_of(row.receipt, "file").empty() && text_of(row.receipt, "hash").empty());
}

// Returns whether the revision was actually sent after the restore or take-over, which proves that
// no lost revision has a higher number.
bool is_ahead_of_loss(const ExportPlan& plan, const EffectRow& row) {
  return row.attempt > 0 && row.content != other_content && !was_already_there(row) &&
         is_written_since_loss(plan, hub::effects, effect_key(plan.adapter, row.key));
}

// Starts another series of revision numbers, and returns its first number.
std::uint64_t begin_series(const ExportPlan& plan, const std::string& key, std::uint64_t newest) {
  std::uint64_t start = newest + 1;
  if (may_have_lost_revisions(plan, newest) && plan.now > revision_epoch) {
    const auto seconds = std::chrono::floor<std::chrono::seconds>(plan.now - revision_epoch);
    start = std::max(start, static_cast<std::uint64_t>(seconds.count()));
    show_gap(plan, key);
  }
  plan.add(put_action(hub::states, revision_series_key(plan, key),
                      Value::object({{"start", Value::number(start)}})));
  return start;
}

}  // namespace

void note_unsent_change(const ExportPlan& plan, const std::string& key, const EffectRow& newest) {
  const record::Record& version = plan.version.record;
  if (!is_verifying_loss(plan.view, plan.adapter) || covers(plan.view, newest, version) ||
      novelty_of(plan.view, plan.version) != Novelty::fresh || is_ahead_of_loss(plan, newest) ||
      undone_operation(plan, key))
    return;
  // After a loss, an actor runs its lost turns again and writes the same records. Such a write is
  // not meant to correct the external system, so it needs no notice.
  if (const auto writer = record::decode_author(version.author.view());
      writer && writer->kind == record::AuthorKind::actor)
    return;
  // The newest revision is still waiting to be sent, and cannot date from before the loss. Its
  // delivery worker will skip any numbers that the external system already has, so no notice is
  // needed.
  if (is_open(newest.state) && is_news(plan.view, newest)) return;
  plan.note({unsent_change_notice, key,
             "the record was written again but not sent, because its last known revision has the "
             "same content. The external system may have a later revision from before the restore "
             "or take-over. If its data differs from the record, correct it there. Then dismiss "
             "this notice"});
}

bool has_content_of(const EffectRow& sent, const MappedEffect& effect) {
  return sent.content == content_of(effect.type, effect.document);
}

std::uint64_t revision_number(const EffectRow& row) {
  std::uint64_t number = 0;
  std::from_chars(row.key.data() + (row.key.rfind('/') + 1), row.key.data() + row.key.size(),
                  number);
  return number;
}

// Only an operation with revisions has a hash in `content`.
bool has_later_revision(const record::StateReader& view, const EffectRow& row) {
  return !row.content.empty() && row.content != other_content &&
         highest_number(view, row.adapter, row.key.substr(0, row.key.rfind('/'))) >
             revision_number(row);
}

void adopt_revision(const ExportPlan& plan, const std::string& key, EffectRow undone) {
  undone.set_source_order({});  // The restore has undone its record version.
  if (!plan.effect(undone.key))
    plan.add(put_action(hub::effects, effect_key(plan.adapter, undone.key),
                        shrunk_row(plan.view, to_value(undone), false)));
  plan.add(put_action(hub::states, revision_series_key(plan, key),
                      Value::object({{"start", Value::number(revision_number(undone))},
                                     {"adopted", Value::boolean(true)}})));
}

std::optional<EffectRow> newest_operation(const ExportPlan& plan, const std::string& key) {
  const auto series = plan.row(hub::states, revision_series_key(plan, key));
  const std::uint64_t start = series ? json::number_at(*series, "start") : 1;
  return plan.effect(revision_key(key, newest_revision(plan, key, start)));
}

// Chooses the number for the next revision of an exported object. The steps are:
//
//   1. Find the newest revision `number`, and stop if it already has this content.
//   2. Take the next number, or continue after an undone revision with other content.
//   3. If lost revisions may have used that number, jump ahead or require a lookup.
//   4. Map the record again with the chosen number.
//
// An undone revision was sent, but a restore has removed it from the hub. The number jumps if
// `is_blind` is set, which means that the external system silently drops a known key. For example,
// a restored hub knows revisions 1 and 2, and the archived log shows a revision 3 with other
// content. The change then becomes revision 4, or gets a much higher number if `is_blind` is set.
bool number_revision(const ExportPlan& plan, bool is_blind, MappedEffect& effect, EffectRow& row) {
  row.content = content_of(effect.type, effect.document);
  const std::string series_key = revision_series_key(plan, effect.key);
  const auto series = plan.row(hub::states, series_key);
  const std::uint64_t start = series ? json::number_at(*series, "start") : 1;
  const std::uint64_t number = newest_revision(plan, effect.key, start);
  // No revision has been sent, and the mapping does not produce this operation as revision 1, as
  // with a withdrawal. The operation is dropped, unless a restore or take-over may have lost the
  // first revision.
  if (number == 0 && !may_be_first(plan, effect) &&
      !(has_lost_operations(plan.view, plan.adapter) && may_have_lost_revisions(plan, number)))
    return false;
  if (start > 1 && number >= start) show_gap(plan, effect.key);
  const auto newest = plan.effect(revision_key(effect.key, number));
  if (number != 0 && newest && !MUTANT(revision_made_again) &&
      is_delivered(plan, effect, row.content, number, *newest)) {
    note_unsent_change(plan, effect.key, *newest);
    return false;
  }
  // `start` is the first number of the current run of revision numbers. It exceeds `number` if the
  // row that stores it was committed without the run's first operation.
  std::uint64_t next = std::max(number + 1, start);
  bool is_adopted = series && json::flag_at(*series, "adopted");
  // The external system has a revision with different content that a restore has removed from the
  // hub (an undone revision). The numbering continues after that revision if `next` would reuse its
  // number. If `next` is lower, the same happens only for a new change, and not for one that
  // repeats a lost change.
  if (auto undone = undone_operation(plan, effect.key);
      undone && !undone->content.empty() && undone->content != row.content) {
    const std::uint64_t last = revision_number(*undone);
    const bool is_new =
        has_compared_undone(plan) || novelty_of(plan.view, plan.version) == Novelty::fresh;
    if (next == last || (next < last && is_new)) {
      adopt_revision(plan, effect.key, *std::move(undone));
      next = last + 1;
      is_adopted = true;
    }
  }
  if (has_lost_operations(plan.view, plan.adapter) &&
      may_differ_from_lost(plan, revision_key(effect.key, next))) {
    // If the external system silently drops a known key (`is_blind`), the number jumps ahead. It
    // does so once after each restore or take-over, and again after continuing from an undone
    // revision.
    if (is_blind && (is_adopted || !is_written_since_loss(plan, hub::states, series_key)))
      next = begin_series(plan, effect.key, is_adopted ? next - 1 : number);
    // The delivery workers look up each revision until one has actually been sent after the restore
    // or take-over.
    const bool is_ahead = newest && is_ahead_of_loss(plan, *newest);
    if (!is_blind && !is_ahead && may_have_lost_revisions(plan, number))
      row.state = EffectState::unknown;
  } else if (is_blind) {
    note_lost_jump(plan, effect.key);
  }
  // A revision is being sent, so an empty text withdraws the notice about an unsent change.
  if (number != 0 &&
      (has_lost_operations(plan.view, plan.adapter) || verification_of(plan.view, plan.adapter)))
    plan.note({unsent_change_notice, effect.key, ""});
  effect = numbered(plan, next, std::move(effect));
  return true;
}

}  // namespace mainstay::integration
