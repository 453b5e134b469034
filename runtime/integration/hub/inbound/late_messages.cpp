// The "sequence" is the sender's counter or timestamp for a record, and the stored sequence that
// blocks an update is called the barrier. In a LateUpdate, `mapped` is the update and `incoming` is
// its message. `incoming.letter` is set if an operator is replaying a dead letter, and
// `incoming.asked_for` is set for a backfill. decide_late() applies these rules in order:
//
//   1. The replay of a dead letter about a skipped update is always applied.
//   2. If the sequences do not differ, the status has moved backwards: decide_by_status().
//   3. Any other replay overrides the barrier, if that is still the one that it failed on.
//   4. If the stored sequence is a time in the future, it is wrong: decide_by_clock().
//   5. A polled current state is applied in the hour that repeats after daylight saving time.
//   6. A late change to single lines becomes a dead letter.
//   7. Any other update is skipped, unless the counter has restarted: decide_by_series().
#include "runtime/integration/hub/inbound/late_messages.hpp"

#include <chrono>

#include <fmt/format.h>

#include "runtime/base/checksum.hpp"
#include "runtime/base/decimal.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/origin.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/inbound/inbox.hpp"
#include "runtime/integration/mapping/clock_changes.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::integration {

namespace {

using json::Value;
using LateOutcome = LateDecision::Outcome;

// A timestamp that is further in the future than this cannot be explained by a wrong time zone.
constexpr std::chrono::hours time_ahead_max{24};
// How far a timestamp may be from the hub's clock and still count as the present.
constexpr std::chrono::minutes clock_error_max{5};
// The thresholds for assuming that a source has restarted its sequence. Late messages come in a
// short burst, whereas such a source keeps sending low values.
constexpr std::uint64_t restart_messages_min = 3;
constexpr std::chrono::minutes restart_duration_min{1};
constexpr std::size_t quoted_bytes_max = 100;

std::string quoted_value(const std::string& text) {
  return fmt::format("'{}'", beginning_of(text, quoted_bytes_max));
}

std::string record_name(const MappedRecord& mapped) {
  return fmt::format("the record '{}' in '{}'", mapped.key, mapped.collection);
}

// Returns the words that describe the sequence that blocks the update, for a dead letter's reason.
// Release 0.6.0 stored no barrier_code() in a dead letter, so decide_late() looks for these words
// in its reason instead.
std::string barrier_of(const LateUpdate& update) {
  return update.stored ? "the stored sequence " + quoted_value(sequence_of(*update.stored))
                       : "the sequence at which the record was deleted";
}

std::string lateness_of(const LateUpdate& update) {
  return fmt::format("the sequence {} for {} is lower than {}",
                     quoted_value(update.mapped.sequence), record_name(update.mapped),
                     barrier_of(update));
}

LateDecision park_late(const LateUpdate& update, std::string_view cause) {
  return {LateOutcome::park,
          fmt::format("{}. {} If this message is current, replay the dead letter, and the record "
                      "continues from the message's sequence. If the message is old, discard it",
                      lateness_of(update), cause)};
}

// Returns whether the stored sequence is a time that was far in the future when it was stored. The
// times are compared as text, because WallTime cannot hold years such as 9999.
bool was_stored_ahead(const LateUpdate& update) {
  const std::string sequence = update.stored ? sequence_of(*update.stored) : "";
  // The year is replaced by 2000 only to test whether the text is a time.
  const bool is_time = sequence.size() > 10 && time_of("2000" + sequence.substr(4));
  return is_time && sequence > time_text(update.stored_at + time_ahead_max);
}

// Handles the case that the stored sequence is a future time and the message's time is not. Returns
// nothing in other cases.
std::optional<LateDecision> decide_by_clock(const LateUpdate& update) {
  const auto time = time_of(update.mapped.sequence);
  if (!time || *time > update.now + clock_error_max || !was_stored_ahead(update) ||
      MUTANT(future_sequence_blocks_record))
    return std::nullopt;
  // The stored record's timestamp is in the future, but its change must have happened before the
  // hub stored it. A message dated after the time of storing is therefore newer.
  if (*time >= update.stored_at - clock_error_max)
    return LateDecision{LateOutcome::apply,
                        lateness_of(update) +
                            ", which is in the future. The hub applied the update. Check the "
                            "clock of the external system",
                        true};
  if (update.incoming.asked_for || update.incoming.letter) return std::nullopt;
  return park_late(update, "The stored time is in the future, so the order is unknown.");
}

// The row hub-states/<adapter>/%late/<record>.
struct LateSeries {
  std::string adapter;
  WallTime at;
  std::string barrier;
  // The sequence and a hash of the last update.
  std::string sequence, content;
  WallTime since;
  std::uint64_t count = 0;
};

void late_series_fields(json::Fields& f, LateSeries& series) {
  f("adapter", series.adapter);
  f("at", series.at);
  f("barrier", series.barrier);
  f("sequence", series.sequence);
  f("content", series.content);
  f("since", series.since);
  f("count", series.count);
}

// Skips the update, and counts the consecutive late updates of this record in `hub-states`. They
// form a series while their sequences do not fall and the stored sequence stays the same. An exact
// repeat of the previous update is not counted.
//
// Once a series has at least 3 updates and has lasted at least a minute, the source has probably
// restarted its counter. The message then becomes a dead letter instead. An example is 1, 2, 3 over
// two minutes against a stored 500.
LateDecision decide_by_series(const record::StateReader& view, const LateUpdate& update) {
  const MappedRecord& mapped = update.mapped;
  const std::string key =
      update.adapter + "/%late/" + key_part(mapped.collection + "/" + mapped.key);
  const auto last = json::read<LateSeries>(find_value(view, hub::states, key).value_or(Value{}),
                                           late_series_fields);
  const bool continues = last.barrier == barrier_code(update) &&
                         compare_sequences(mapped.sequence, last.sequence) >= 0;
  // A periodic export repeats the same old row, which is no sign of a restart.
  const std::string content = hex_of(xxh3_128(mapped.sequence + json::to_text(mapped.value)));
  const bool is_repeat = continues && last.content == content;
  const std::uint64_t count = (continues ? last.count : 0) + (is_repeat ? 0U : 1U);
  const WallTime since = continues ? last.since : update.now;
  if (!is_repeat && count >= restart_messages_min && update.now - since >= restart_duration_min &&
      !MUTANT(restarted_sequence_ignored))
    return park_late(update,
                     "The external system keeps sending lower sequences that rise, so its "
                     "clock or counter has probably restarted.");
  const LateSeries series{
      update.adapter, update.now, barrier_code(update), mapped.sequence, content, since, count};
  // Only the first skip of a series is logged.
  return {LateOutcome::skip, lateness_of(update) + ", so the hub skipped this update", !continues,
          put_action(hub::states, key, json::write(series, late_series_fields))};
}

bool is_older_version(const LateUpdate& update, const Value& stored) {
  const Value origin = origin_in(stored);
  const RawMessage& message = update.incoming.message;
  return text_of(origin, "id") == message.id &&
         compare_versions(message.version, text_of(origin, "version")) < 0;
}

// Skips an update that moves the status backwards while the sequences do not show which state is
// newer.
LateDecision decide_by_status(const LateUpdate& update, const Value& stored) {
  return {
      .reason = fmt::format("the status {} for {} comes before the stored status {}, so the hub "
                            "skipped this update",
                            quoted_value(text_of(update.mapped.value, "status")),
                            record_name(update.mapped), quoted_value(text_of(stored, "status"))),
      .warns = !update.incoming.asked_for};
}

bool changes_content(const MappedRecord& mapped, const Value& stored) {
  Value result = stored;
  json::merge(result, mapped.value);
  return without_origin(std::move(result)) != without_origin(stored);
}

// Returns whether a machine reports a later but lower total. A 0 says nothing about its pieces.
bool is_fallen_count(const MappedRecord& mapped, const Value& stored) {
  if (mapped.collection != "production_reports" || !json::flag_at(mapped.value, "cumulative"))
    return false;
  const auto good = [](const Value& report) {
    return Decimal::parse(text_of(report, "good")).value_or(Decimal{});
  };
  const auto time = [](const Value& report) {
    return time_of(text_of(report, "time")).value_or(WallTime{});
  };
  return time(mapped.value) > time(stored) && good(mapped.value) > Decimal{} &&
         good(mapped.value) < good(stored);
}

}  // namespace

std::partial_ordering compare_versions(const std::string& a, const std::string& b) {
  if (a.empty()) return std::partial_ordering::unordered;
  if (a == b) return std::partial_ordering::equivalent;
  if (json::is_number(a) && json::is_number(b)) return json::number_of(a) <=> json::number_of(b);
  const auto first = time_of(a), second = time_of(b);
  if (first && second) return *first <=> *second;
  return std::partial_ordering::unordered;
}

Value origin_in(const Value& record) {
  const Value* origin = record.find(origin_member);
  return origin == nullptr ? Value{} : *origin;
}

bool is_from_mapping(const Value& origin, const Mapping& mapping) {
  return text_of(origin, "mapping").starts_with(mapping.name() + "@");
}

std::string ordering_key_of(const MappedRecord& mapped) {
  return mapped.collection + ":" + key_part(mapped.key);
}

std::string barrier_code(const LateUpdate& update) {
  return update.stored ? hex_of(xxh3_128(sequence_of(*update.stored))) : "deleted";
}

LateDecision decide_late(const record::StateReader& view, const LateUpdate& update) {
  const Incoming& incoming = update.incoming;
  if (incoming.letter && incoming.letter->barrier == skipped_barrier)
    return {LateOutcome::approved, "the hub applied a skipped update, because it was replayed"};
  if (update.stored && compare_sequences(update.mapped.sequence, sequence_of(*update.stored)) == 0)
    return decide_by_status(update, *update.stored);
  if (incoming.letter && incoming.letter->kind == to_string(LetterClass::sequence) &&
      (incoming.letter->barrier.empty()
           ? incoming.letter->reason.find(barrier_of(update)) != std::string::npos
           : incoming.letter->barrier == barrier_code(update)))
    return {LateOutcome::approved,
            lateness_of(update) + ". The hub applied the update, because it was replayed"};
  if (auto decision = decide_by_clock(update)) return *std::move(decision);
  const bool may_repeat =
      update.stored && share_repeated_hour(update.mapped.sequence, sequence_of(*update.stored));
  if (may_repeat && update.is_current)
    return {LateOutcome::apply, lateness_of(update) +
                                    ". The hub applied the update, because this hour repeats when "
                                    "daylight saving time ends"};
  if (update.stored && !update.mapped.lists.empty() && (!incoming.asked_for || incoming.recovers))
    return park_late(update,
                     "The message changes single lines, which the later message may not include.");
  // A backfill and a replay are expected to bring old data.
  LateDecision decision =
      incoming.asked_for || incoming.letter
          ? LateDecision{LateOutcome::skip,
                         lateness_of(update) + ", so the hub skipped this update",
                         !incoming.asked_for}
          : decide_by_series(view, update);
  if (incoming.letter || (incoming.asked_for && !update.is_current)) return decision;
  // Decide whether an operator should review the skipped update. That is the case if it would
  // change the record and may be current: its time is in the hour that repeats when daylight saving
  // time ends, or a poll has read it as the current state.
  if (!update.stored) return decision;
  if (decision.outcome == LateOutcome::skip && is_fallen_count(update.mapped, *update.stored)) {
    decision.is_disputed = true;
    decision.reason = fmt::format(
        "the count of good pieces in {} fell from {} to {}, and the hub has kept the higher count",
        record_name(update.mapped), text_of(*update.stored, "good"),
        text_of(update.mapped.value, "good"));
    return decision;
  }
  decision.is_disputed =
      (may_repeat || (update.is_current && !is_older_version(update, *update.stored))) &&
      changes_content(update.mapped, *update.stored);
  return decision;
}

bool supersedes(const InboxRow& message, const LetterRow& letter) {
  if (!is_same_channel(message, identity_of(letter))) return false;
  if (MUTANT(late_message_supersedes_letter)) return true;
  return !std::is_lt(compare_versions(message.version, letter.version));
}

}  // namespace mainstay::integration
