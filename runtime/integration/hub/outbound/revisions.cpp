// number_revision() is the main function. It skips content that is already delivered, and otherwise
// picks the next number. A revision is an outbound operation (`effect`). Its `content` field holds
// the hash of its content, or the marker `other_content` if the external system has different
// content under that number. `ExportPlan` holds the record version that is being exported, and
// reads both committed and planned rows.
//
//   the loss   The last restore, or the last take-over from a failed region.
//   lost       A lost revision was sent before the loss, but the hub no longer has its row.
//              The hub usually knows neither its content nor whether it exists.
//   undone     An undone revision is a lost one that a restore found in the archived log, so
//              its number and hash are known (undone.hpp).
//   series     Consecutive revision numbers of one object. A jump begins another series.
//
// Five similar tests ask about different things:
//
//   has_lost_operations()       The adapter: can any of its operations be lost?
//   may_have_lost_revisions()   The object: can it be affected by that loss?
//   may_differ_from_lost()      The next number: can a lost revision have used it for other
//                               content?
//   is_ahead_of_loss()          A known revision: was it really sent after the loss?
//   is_news()                   A known revision: is it certain not to repeat a lost one?
//
// novelty_of() tells whether a change repeats a lost one (`repeated`) or was first made after the
// loss (`fresh`). covers() is true if an operation stems from this record version or a later one.
#include "runtime/integration/hub/outbound/revisions.hpp"

#include <algorithm>
#include <charconv>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/integration/canonical/instruction.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/lost_time.hpp"
#include "runtime/integration/hub/outbound/finished.hpp"
#include "runtime/integration/hub/outbound/undone.hpp"
#include "runtime/integration/hub/purge/shrink.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/record/author.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

constexpr std::chrono::sys_days revision_epoch{std::chrono::year{2020} / 1 / 1};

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

// Returns whether the mapping produces this operation as revision 1. A mapping can exclude that
// case, so that only an object that was sent gets a withdrawal.
bool may_be_first(const ExportPlan& plan, const MappedEffect& effect) {
  const auto first = plan.map(plan.version, 1);
  return !first || std::ranges::contains(first->effects, effect.key, &MappedEffect::key);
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
bool is_delivered(const ExportPlan& plan, const MappedEffect& effect, const EffectRow& newest) {
  // The same content is sent again if the record was rewritten after an operator discarded the
  // operation.
  const bool given_up =
      newest.state == EffectState::refused &&
      plan.view.find_record(hub::effects, effect_key(plan.adapter, newest.key))->revision <
          plan.version.record.revision;
  return covers(plan.view, newest, plan.version.record) ||
         (!given_up && looks_as_sent(plan, newest, effect));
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

// Returns whether a lost operation with this key may have had other content. That is ruled out only
// if the change repeats a lost one, and an earlier restore cannot have caused its number to be
// reused.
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

// Returns whether the external system may book a revision of this record in addition to the earlier
// one.
bool may_book_twice(const ExportPlan& plan) {
  const std::string& collection = plan.version.collection;
  const auto replaces = [&collection](const ExportDefinition& exported) {
    return exported.collection != collection || exported.changed_bookings == ChangedBookings::send;
  };
  return (moved_field(collection) != nullptr || collection == "production_reports") &&
         !std::ranges::all_of(plan.definition.exports, replaces);
}

// Returns whether the definition declares that the external system books each revision.
bool books_each_revision(const ExportPlan& plan) {
  const auto holds = [&plan](const ExportDefinition& exported) {
    return exported.collection == plan.version.collection &&
           exported.changed_bookings == ChangedBookings::hold;
  };
  return is_booking(plan.version) && std::ranges::any_of(plan.definition.exports, holds);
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

// Starts another series, and returns its first number. If the object may have lost revisions, the
// number jumps to the seconds since 2020. It is always higher than `newest`.
std::uint64_t begin_series(const ExportPlan& plan, const std::string& key, std::uint64_t newest) {
  std::uint64_t start = newest + 1;
  if (may_have_lost_revisions(plan, newest) && plan.now > revision_epoch) {
    const auto seconds = std::chrono::floor<std::chrono::seconds>(plan.now - revision_epoch);
    start = std::max(start, static_cast<std::uint64_t>(seconds.count()));
  }
  plan.add(put_action(hub::states, revision_series_key(plan, key),
                      Value::object({{"start", Value::number(start)}})));
  return start;
}

}  // namespace

bool may_be_outdated(const ExportPlan& plan, const std::string& key, const EffectRow& newest) {
  const record::Record& version = plan.version.record;
  if (!is_verifying_loss(plan.view, plan.adapter) || covers(plan.view, newest, version) ||
      novelty_of(plan.view, plan.version) != Novelty::fresh || is_ahead_of_loss(plan, newest) ||
      undone_operation(plan, key) || may_book_twice(plan))
    return false;
  // After a loss, an actor runs its lost turns again and writes the same records. Such a write is
  // not meant to correct the external system.
  if (const auto writer = record::decode_author(version.author.view());
      writer && writer->kind == record::AuthorKind::actor)
    return false;
  // If the newest revision is still waiting and cannot date from before the loss, its delivery
  // worker will skip any numbers that the external system already has.
  return !is_open(newest.state) || !is_news(plan.view, newest);
}

bool has_content_of(const EffectRow& sent, const MappedEffect& effect) {
  return sent.content == content_of(effect.type, effect.document);
}

MappedEffect numbered(const ExportPlan& plan, std::uint64_t number, MappedEffect effect) {
  if (const auto again = plan.map(plan.version, number))
    for (const MappedEffect& one : again->effects)
      if (one.key == effect.key) effect = one;
  effect.key = revision_key(effect.key, number);
  return effect;
}

std::string written_hash(const ExportPlan& plan, const MappedEffect& effect) {
  return content_of(effect.type, plan.written(effect));
}

bool looks_as_sent(const ExportPlan& plan, const EffectRow& sent, const MappedEffect& effect) {
  if (sent.content == other_content) return false;
  if (has_content_of(sent, effect) || sent.written == written_hash(plan, effect)) return true;
  // The row may lack these hashes, or have them for other settings. Its document is then compared
  // with the one that the record would get under the same number.
  const MappedEffect again = numbered(plan, revision_number(sent), effect);
  if (!sent.document.is(Type::null))
    return written_hash(plan, {sent.type, "", "", sent.document}) == written_hash(plan, again);
  const auto row = plan.row(hub::effects, effect_key(plan.adapter, sent.key));
  return row && is_shrunk(*row) && sent.type == again.type && has_document(*row, again.document);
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
         highest_number(view, row.adapter, unnumbered_key(row)) > revision_number(row);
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

// Chooses the number for the next revision of an exported object. Without a loss, only steps 1 and
// 4 matter, and the result is the newest number plus 1.
//
//   1. Find the newest known revision, `number`. Stop if there is nothing to send.
//   2. If an undone revision with other content is in the way, continue after its number.
//   3. If a lost revision may have used the number `next`, guard against that collision.
//   4. Map the record again with `next`.
//
// `is_blind` means that the external system silently drops a known key, so that a collision would
// go unnoticed. For example, a restored hub knows revisions 1 and 2, and the record gets a fresh
// change:
//
//   archived log shows          not blind               blind
//   nothing                     3, after a lookup       jumps to the seconds since 2020
//   3, with other content       4, after a lookup       jumps to the seconds since 2020
bool number_revision(const ExportPlan& plan, bool is_blind, bool is_correction,
                     MappedEffect& effect, EffectRow& row) {
  row.content = content_of(effect.type, effect.document);
  if (!plan.definition.capabilities.operation(effect.type).is_whole())
    row.written = written_hash(plan, effect);
  // Step 1. `start` is the first number of the current series. `number` is 0 if the object has no
  // known revision.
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
  const auto newest = plan.effect(revision_key(effect.key, number));
  if (is_correction && newest) row.position = newest->position + 1;
  if (number != 0 && newest && !is_correction && !MUTANT(revision_made_again) &&
      is_delivered(plan, effect, *newest) && !may_be_outdated(plan, effect.key, *newest))
    return false;
  // `start` exceeds `number` if the series' row was committed without its first operation.
  std::uint64_t next = std::max(number + 1, start);
  // `is_adopted` means that the numbering continues from an undone revision (adopt_revision()).
  bool is_adopted = series && json::flag_at(*series, "adopted");
  // Step 2. The external system has the undone revision `last`, with other content. The numbering
  // continues after it in two cases:
  //
  //   - `next` equals `last`, so the number would be reused.
  //   - `next` is lower, and the change is not a repeat of a lost one (`is_new`). A repeat keeps
  //     its lower number. Once has_compared_undone() is true, every change counts as new.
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
  // Step 3. A lost revision may have used `next` for other content.
  if (has_lost_operations(plan.view, plan.adapter) &&
      may_differ_from_lost(plan, revision_key(effect.key, next))) {
    // A blind adapter avoids the collision by beginning another series. It does so once after each
    // loss, and again after continuing from an undone revision. If each revision is a booking, the
    // first keeps its number, by which the external system recognizes a repetition.
    const bool may_jump = is_blind && (next > 1 || !books_each_revision(plan));
    if (may_jump && (is_adopted || !is_written_since_loss(plan, hub::states, series_key)))
      next = begin_series(plan, effect.key, is_adopted ? next - 1 : number);
    // Any other adapter detects the collision during delivery. The state `unknown` makes the
    // delivery worker look the key up in the external system before it sends the revision. No
    // lookup is needed if the newest revision was really sent after the loss.
    const bool is_ahead = newest && is_ahead_of_loss(plan, *newest);
    if (!is_blind && !is_ahead && may_have_lost_revisions(plan, number))
      row.state = EffectState::unknown;
  }
  // Step 4.
  effect = numbered(plan, next, std::move(effect));
  return true;
}

}  // namespace mainstay::integration
