// The part of Lane that calls the external system for one outbound operation (effect) and records
// the result. call_or_look_up() is the entry point, and settle() handles the result of a call.
// Adapter::lookup() returns a receipt if the external system has the operation, an empty value if
// it does not, or an error. Below, `found && *found` therefore means that the operation exists.
//
// A restore or a region take-over can lose the record of operations that were sent. That time is
// the "lost period", and much of this file checks for such operations. novelty_of() tells whether a
// change repeats one from that period (`repeated`), was first made afterwards (`fresh`), or is of
// unknown age. An operation that amends an object is a revision. Its key is "<object>/<number>",
// and only revisions have a hash in `row.content`. is_news() is true for a revision that cannot
// date from the lost period. If the external system already has its number, that number was used
// for other content, and the marker `other_content` replaces the hash.
#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/lost_time.hpp"
#include "runtime/integration/hub/outbound/export_change.hpp"
#include "runtime/integration/hub/outbound/instructed.hpp"
#include "runtime/integration/hub/outbound/lane.hpp"
#include "runtime/integration/hub/outbound/lookup_proof.hpp"
#include "runtime/integration/hub/outbound/postings.hpp"
#include "runtime/integration/hub/outbound/results.hpp"
#include "runtime/integration/hub/outbound/reused_keys.hpp"
#include "runtime/integration/hub/outbound/revisions.hpp"
#include "runtime/integration/hub/outbound/undone.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/verification.hpp"

namespace mainstay::integration {

namespace {

using json::Value;
using record::Action;

constexpr Millis conflict_pause{500};
// After this many conflicts, the operation becomes a dead letter.
constexpr std::uint32_t conflicts_max = 20;
// The limit on unanswered calls to a production line whose production order (job) has been moved to
// another line.
constexpr std::uint32_t unanswered_max = 5;
constexpr std::size_t receipt_bytes_max = 60 * limits::kib;
constexpr std::size_t detail_bytes_max = 4 * limits::kib;
// Checks that the largest possible commit for one operation stays within the size limit. In the
// worst case, an acknowledged operation is repeated for a repair and then rejected. It then has a
// receipt, and a reason in both its row and its dead letter. JSON escaping can turn each byte of
// the reason into six (\u001f).
static_assert(effect_bytes_max + receipt_bytes_max + 2 * 6 * detail_bytes_max + 16 * limits::kib <=
              limits::record_value_bytes_max);

// Truncates an oversized receipt, because an external system may respond with a whole web page.
Value kept_receipt(Value receipt) {
  const std::string text = json::to_text(receipt);
  if (text.size() <= receipt_bytes_max) return receipt;
  return Value::object({{"beginning", Value::string(beginning_of(text, detail_bytes_max))},
                        {"bytes", Value::number(text.size())}});
}

// Removes a long HTTP response from the receipt. Operation rows are kept forever, so only the
// record in the results collection has the full response.
void drop_long_response(Value& receipt) {
  if (!receipt.is(json::Type::object)) return;
  receipt.erase("text");
  if (const Value* body = receipt.find("body");
      body != nullptr && json::to_text(*body).size() > detail_bytes_max)
    receipt.erase("body");
}

// Returns whether the operation's call has reported a success that no lookup has confirmed yet.
bool is_unconfirmed(const EffectRow& row) {
  return json::flag_at(row.receipt, unconfirmed_operation);
}

// Returns whether an unconfirmed operation has kept the response to its call.
bool has_response(const EffectRow& row) {
  return is_unconfirmed(row) && row.receipt.find(dropped_response_member) == nullptr;
}

// Returns whether a new change may have got the key of another, lost operation without revisions. A
// change from before a take-over is not new, because the lost region may have received it.
bool may_reuse_lost_key(const record::StateReader& view, const EffectRow& row) {
  const auto take_over = placement::region_role(view).take_over;
  return row.content.empty() && has_lost_operations(view, row.adapter) &&
         !(take_over && precedes(row.source_order(), *take_over)) && !repeats_undone(view, row) &&
         novelty_of(view, row) == Novelty::fresh;
}

// The field that quotes the response in the stored receipt of an unconfirmed operation.
constexpr const char* quoted_response = "unconfirmed_response";

// Returns the receipt that an operation keeps after a reported success. It makes the lane look the
// operation up, but never repeat it, until an operator replays its dead letter.
Value unconfirmed_receipt(Value receipt, const std::string& response) {
  receipt = kept_receipt(std::move(receipt));
  receipt.set(unconfirmed_operation, Value::boolean(true));
  receipt.set(quoted_response, Value::string(beginning_of(response, limits::kib)));
  return receipt;
}

constexpr const char* undone_key_reason =
    "the external system got another document under this operation's key after the restore point. "
    "Cancel that document there, and replay the dead letter. If it is the right one, discard the "
    "dead letter";

}  // namespace

bool is_parkable(const Value& document, std::size_t bytes) {
  // The dead letter holds the document as a JSON string, and escaping at most doubles its size.
  // Three times the row's size is therefore a safe upper bound.
  if (3 * bytes <= effect_bytes_max) return true;
  std::string text;
  json::append_string(text, json::to_text(document));
  return bytes + text.size() <= effect_bytes_max;
}

bool Lane::is_replayed(const Waiting& waiting) const {
  const auto found = released_.find(letter_key(epoch_.adapter, "out", waiting.row.key));
  return found != released_.end() && found->second;
}

bool Lane::looks_up(const Waiting& waiting) const {
  return waiting.must_look_up && (!adapter_.traits().idempotent || is_unconfirmed(waiting.row));
}

Result<void> Lane::call_or_look_up(Waiting& waiting, ActionGroups& after) {
  std::vector<Action> own;
  const bool lacks_response = looks_up(waiting) && !has_response(waiting.row);
  if (waiting.must_look_up && is_used_by_other_type(port_, adapter_, definition_, waiting.row,
                                                    revision_number(waiting.row)))
    skip_revision_number(waiting, Value::object(), own);
  else if (looks_up(waiting))
    look_up_first(waiting, own);
  else
    call(waiting, own);
  if (const auto result = std::exchange(waiting.result, std::nullopt)) {
    TRY_ASSIGN(const auto view, port_.view());
    const bool is_looked_up = lacks_response && result->state == EffectState::acknowledged;
    own.append_range(result_changes(*view, *result, time_text(port_.wall()), is_looked_up));
  }
  if (!own.empty()) after.push_back(std::move(own));
  return {};
}

// Queues the operation's result for the results collection. An operation that is skipped in favor
// of the next revision has no result.
void Lane::note_result(Waiting& waiting) const {
  EffectRow& row = waiting.row;
  row.results = results_collection(definition_, row.source_collection, row.mapping);
  if (!row.results.empty() && row.content != other_content) waiting.result = row;
}

// Returns true, and records why, if the operation must not be sent yet.
bool Lane::holds_back(Waiting& waiting, const Effect& effect, std::vector<Action>& after) {
  const EffectRow& row = waiting.row;
  const bool writes_file = definition_.capabilities.operation(effect.type).vanishes_when_collected;
  bool may_be_written = waiting.is_in_doubt;
  // An operator's replay overrides the checks of the lost period.
  if ((restored_ != 0 || role_.take_over) && !is_replayed(waiting)) {
    const auto view = port_.view();
    if (view && was_discarded(**view, row) && !is_news(**view, row)) {
      park(waiting, LetterClass::conflict,
           "an operator discarded this operation after the restore point. If the external system "
           "needs it, replay the dead letter. Otherwise, discard it again",
           after);
      return true;
    }
    // Such an external system would silently drop the operation.
    if (view && adapter_.traits().idempotent && !definition_.capabilities.compares_content &&
        reuses_undone_key(**view, row)) {
      park(waiting, LetterClass::conflict, undone_key_reason, after);
      return true;
    }
    if (writes_file && (!view || may_date_from_loss(**view, row))) may_be_written = true;
  }
  if (!writes_file || !may_be_written) return false;
  const auto found = adapter_.lookup(effect);
  if (found && *found) return false;
  if (found)
    park(waiting, LetterClass::conflict,
         "the receiver may have collected this file before a failure, a restore or a take-over, "
         "and there is no 'done_directory' to show it. If the receiver has the document, discard "
         "the dead letter. Otherwise, replay it",
         after);
  else
    settle(waiting, EffectResult::failed(Verdict::transient, found.error().message), after);
  return true;
}

// Looks up an operation that may already have been applied. There are four outcomes:
//
//   undecidable  The operation becomes a dead letter if it may have been sent.
//   failed       The lookup is repeated after a backoff.
//   found        The operation is normally acknowledged.
//   not found    The operation normally returns to `intent`, and a later step calls it.
void Lane::look_up_first(Waiting& waiting, std::vector<Action>& after) {
  ++counts_.lookups;
  const Effect effect{waiting.row.key, waiting.row.type, waiting.row.subject, waiting.row.document,
                      waiting.row.attempt};
  auto found = adapter_.lookup(effect);
  if (is_unconfirmed(waiting.row) &&
      (found ? !*found : found.error().code == Errc::outcome_unknown))
    return await_confirmation(waiting, after);
  const bool may_be_earlier = found && *found && looks_up_only_object(definition_, waiting.row) &&
                              follows_earlier_revision(port_, waiting.row);
  if (may_be_earlier)
    found = fail(Errc::outcome_unknown,
                 "the lookup cannot tell this revision from an earlier one. If the external system "
                 "lacks it, replay the dead letter. Otherwise, discard it");
  const bool was_called = waiting.row.attempt > 0 && waiting.row.state != EffectState::intent;
  // Repeating this lookup cannot help, so an operator must decide about an operation that may have
  // been sent.
  if (!found && found.error().code == Errc::outcome_unknown &&
      definition_.capabilities.has_undecidable_lookups) {
    call_succeeded();
    // With no attempts, a replay sends the operation instead of looking it up again.
    if (may_be_earlier) waiting.row.attempt = 0;
    if (was_called || (!is_replayed(waiting) && is_repetition(waiting)))
      return park(waiting, LetterClass::conflict, found.error().message, after);
    // An empty value means that the operation was not found, so it will be called.
    found = std::optional<Value>{};
  }
  if (!found && !was_called) {
    const Errc why = found.error().code;
    if (why == Errc::invalid_argument)
      return park(waiting, LetterClass::refused, found.error().message, after);
    // If the adapter has no lookup, the operation waits while the adapter is under verification
    // after a restore or take-over. Afterwards, it counts as not found and is sent.
    const auto view = port_.view();
    if (why == Errc::unsupported && view && !verification_of(**view, epoch_.adapter))
      found = std::optional<Value>{};
  }
  if (!found) {
    breaker_.failed(port_.monotonic());
    trouble_ = to_string(found.error());
    take_turns_until_ = port_.monotonic() + definition_.effects.call_timeout;
    waiting.due = port_.monotonic() + backoff_.after(waiting.failures++);
    return;
  }
  if (*found) return take_found(waiting, **std::move(found), after);
  take_missing(waiting, after);
}

// Acknowledges an operation whose key the external system knows, unless that key may belong to
// another document from the lost period.
void Lane::take_found(Waiting& waiting, Value receipt, std::vector<Action>& after) {
  ++counts_.found;
  call_succeeded();
  EffectRow& row = waiting.row;
  if (is_unconfirmed(row)) {
    if (has_response(row)) receipt = row.receipt;
    return acknowledge(waiting, std::move(receipt), after);
  }
  const bool was_called = row.attempt > 0 && row.state != EffectState::intent;
  bool is_skipped = false, is_other = false, may_be_other = false;
  // The view must end before acknowledge() takes another.
  if (const auto view = port_.view(); view && !waiting.is_in_doubt) {
    is_skipped = !was_called && may_hide_other_revision(**view, row);
    is_other = reuses_undone_key(**view, row);
    may_be_other = !was_called && may_reuse_lost_key(**view, row);
  }
  if (is_skipped) return skip_revision_number(waiting, std::move(receipt), after);
  if (!is_other && !may_be_other) return acknowledge(waiting, std::move(receipt), after);
  // With an attempt, a replay begins with another lookup.
  row.attempt = std::max(row.attempt, 1U);
  park(waiting, LetterClass::conflict,
       is_other ? undone_key_reason
                : "the external system has this operation's key from before the restore or "
                  "take-over, possibly for another document. Compare the two, and cancel that "
                  "document there if they differ. Then replay the dead letter, which sends the "
                  "operation only if its key is gone",
       after);
}

// Repeats the lookup of an operation whose call has reported a success, because a lookup may lag.
// The call is never repeated.
void Lane::await_confirmation(Waiting& waiting, std::vector<Action>& after) {
  const MonotonicTime now = port_.monotonic();
  if (now < waiting.call_ends) {
    waiting.due = std::min(waiting.call_ends, now + backoff_.after(waiting.failures++));
    return;
  }
  park(waiting, LetterClass::unparsable,
       "the call got a success status, but the lookup does not find the operation. If the response "
       "is a rejection, fix its cause and replay the dead letter. If the lookup only lags, "
       "set or increase 'settle' in [effects], or add a 'success' rule. The response was: " +
           text_of(waiting.row.receipt, quoted_response),
       after, definition_.effects.settle ? "" : "effects.settle");
}

void Lane::take_missing(Waiting& waiting, std::vector<Action>& after) {
  const bool was_called = waiting.row.attempt > 0 && waiting.row.state != EffectState::intent;
  bool may_be_running = waiting.is_in_doubt, is_skipped = false;
  if (const auto view = port_.view(); view && !was_called) {
    // The revision's number is still skipped if the external system has a later revision that the
    // restore has undone in the hub.
    is_skipped = precedes_undone(**view, waiting.row);
    may_be_running = !is_replayed(waiting) && may_repeat_lost_operation(**view, waiting.row);
  }
  if (is_skipped) return skip_revision_number(waiting, Value::object(), after);
  if (may_be_running && !definition_.effects.settle && !adapter_.locks_keys())
    return park(waiting, LetterClass::conflict,
                "the outcome of a call is unknown, and the lookup does not find the operation, but "
                "the external system may still be processing it. In [effects], declare how long "
                "that can take after a timeout, as in settle = \"2m\"",
                after, "effects.settle");
  waiting.is_in_doubt = false;
  waiting.must_look_up = false;
  // The backoff continues, because a working lookup does not prove that calls work.
  if (waiting.failures > 0) waiting.due = port_.monotonic() + backoff_.after(waiting.failures - 1);
  waiting.row.state = EffectState::intent;
  waiting.row.detail =
      "the adapter checked the external system and found that this operation has not been carried "
      "out";
  after.push_back(put_action(hub::effects, key_of(waiting), to_value(waiting.row)));
}

void Lane::call(Waiting& waiting, std::vector<Action>& after) {
  const Effect effect{waiting.row.key, waiting.row.type, waiting.row.subject, waiting.row.document,
                      waiting.row.attempt};
  if (holds_back(waiting, effect, after)) return;
  ++counts_.calls;
  settle(waiting, adapter_.apply(effect), after);
}

void Lane::acknowledge(Waiting& waiting, Value receipt, std::vector<Action>& after) {
  EffectRow& row = waiting.row;
  for (const char* field : {unconfirmed_operation, quoted_response})
    if (receipt.find(field) != nullptr) receipt.erase(field);
  // An application waits for the response, so it must not get a result without it.
  if (receipt.find(dropped_response_member) != nullptr && row.content != other_content &&
      !results_collection(definition_, row.source_collection, row.mapping).empty()) {
    // With an attempt, a replay begins with a lookup. An idempotent adapter may have no lookup, so
    // it fetches the response with another call.
    row.attempt = std::max(row.attempt, 1U);
    if (!adapter_.traits().idempotent)
      row.receipt = unconfirmed_receipt(receipt, json::to_text(receipt));
    return park(waiting, LetterClass::conflict,
                "the external system has applied the operation, but its response is too large for "
                "the result, is not text, or has none of the declared fields. In [[settings.out]], "
                "declare the fields to keep, as in receipt = {tracking = \"/tracking\"}. Do not "
                "discard the dead letter",
                after, "settings.out.receipt");
  }
  ++counts_.acknowledged;
  if (const std::string warning = text_of(receipt, receipt_warning); !warning.empty())
    after.push_back(
        put_action(hub::letters, letter_key(epoch_.adapter, "export", waiting.row.key + "@warning"),
                   to_value(letter_about_key(waiting.row, beginning_of(warning, detail_bytes_max),
                                             port_.wall()))));
  waiting.row.state = EffectState::acknowledged;
  waiting.row.finished = time_text(port_.wall());
  waiting.row.receipt = kept_receipt(std::move(receipt));
  waiting.row.detail.clear();
  note_result(waiting);
  if (definition_.capabilities.returns_responses) drop_long_response(waiting.row.receipt);
  after.push_back(put_action(hub::effects, key_of(waiting), to_value(waiting.row)));
  const std::string letter = letter_key(epoch_.adapter, "out", waiting.row.key);
  if (!released_.contains(letter)) return;
  after.push_back(patch_action(hub::letters, letter,
                               letter_patch(LetterState::resolved, waiting.row.finished)));
  // The record may have been corrected while this operation was a dead letter. The exporter reports
  // such a correction in a second dead letter. If the replay has sent the corrected version, that
  // dead letter is replayed too, so that the exporter checks whether anything is still unsent.
  const auto view = port_.view();
  if (const std::string correction = view ? used_correction(**view, waiting.row) : "";
      !correction.empty())
    after.push_back(patch_action(hub::letters, correction,
                                 letter_patch(LetterState::replay, waiting.row.finished)));
}

// Skips a revision number that the external system received during the lost period with different
// content. The operation is acknowledged, and a dead letter in the state `replay` makes the
// exporter send the current record as the next revision.
void Lane::skip_revision_number(Waiting& waiting, Value receipt, std::vector<Action>& after) {
  EffectRow& row = waiting.row;
  LetterRow letter =
      letter_about_key(row,
                       "the external system already received " + row.key +
                           (role_.take_over ? " from the other region"
                                            : " before the cluster was restored from a backup") +
                           ". The hub now sends the record's current content as a new revision",
                       port_.wall());
  letter.state = LetterState::replay;
  row.content = other_content;
  row.set_source_order({});  // The operation no longer covers any version of the record.
  acknowledge(waiting, std::move(receipt), after);
  after.push_back(
      put_action(hub::letters, letter_key(epoch_.adapter, "export", row.key), to_value(letter)));
}

void Lane::park(Waiting& waiting, LetterClass kind, const std::string& reason,
                std::vector<Action>& after, std::string missing) {
  ++counts_.parked;
  waiting.row.state = EffectState::parked;
  waiting.row.detail = reason;
  note_result(waiting);
  LetterRow letter = letter_of_step(waiting.row, kind, time_text(port_.wall()));
  letter.hold_for(std::move(missing), definition_.hash);
  const std::string key = letter_key(epoch_.adapter, "out", letter.id);
  blocked_[letter.subject].insert(key);
  after.push_back(put_action(hub::effects, key_of(waiting), to_value(waiting.row)));
  if (!released_.contains(key)) {
    after.push_back(put_action(hub::letters, key, to_value(letter)));
    return;
  }
  // A replayed dead letter is patched instead of replaced, to keep the operator's edits.
  Value again = letter_patch(LetterState::parked, letter.last);
  again.set("class", Value::string(letter.kind));
  again.set("reason", Value::string(reason));
  again.set("missing", letter.is_held() ? Value::string(letter.missing) : Value{});
  again.set("definition", letter.is_held() ? Value::string(letter.definition) : Value{});
  again.set("attempts", Value::number(letter.attempts));
  after.push_back(patch_action(hub::letters, key, again));
}

void Lane::call_succeeded() {
  breaker_.succeeded();
  trouble_.clear();
}

// Returns whether the failures exceed the setting `attempts_max`, or `otherwise` if that setting is
// 0.
bool Lane::fails_too_often(const Waiting& waiting, std::uint32_t otherwise) const {
  const std::uint32_t most = definition_.effects.attempts_max;
  return waiting.failures > (most != 0 ? most : otherwise);
}

// Returns whether to stop retrying an unresponsive production line whose job has moved to another
// line. The retries would block the job forever, and only a person can check whether the old line
// has stopped. The limit applies only to instruction exports. Record exports predate it, and keep
// retrying.
bool Lane::strands_moved_job(const Waiting& waiting) const {
  const EffectRow& row = waiting.row;
  const std::uint32_t most = definition_.effects.attempts_max;
  const auto instructs = [&row](const ExportDefinition& exported) {
    return exported.takes_instruction && exported.collection == row.source_collection;
  };
  if (row.source_collection != "production_orders" ||
      waiting.failures - waiting.declined <= (most != 0 ? most : unanswered_max) ||
      std::ranges::none_of(definition_.exports, instructs))
    return false;
  const json::Array address = receiver_address(definition_, row.type, row.document);
  return std::ranges::any_of(subjects_.at(row.subject), [&](const QueuePosition& position) {
    const EffectRow& later = effects_.at(position).row;
    return (later.type == row.type || row.key.ends_with("/withdrawal")) &&
           later.source_key == row.source_key &&
           receiver_address(definition_, later.type, later.document) != address;
  });
}

// Returns whether the external system also has the next revision, from the lost period. A call for
// this revision can succeed because its content equals the lost one of the same number. The
// external system would then still be left with the later, outdated revision.
bool Lane::is_overtaken(const Waiting& waiting) {
  const EffectRow& row = waiting.row;
  if (!waiting.must_look_up || !definition_.capabilities.compares_content) return false;
  if (const auto view = port_.view(); !view || !is_news(**view, row)) return false;
  const std::uint64_t next = revision_number(row) + 1;
  return has_revision(adapter_, row, row.type, next) ||
         is_used_by_other_type(port_, adapter_, definition_, row, next);
}

// After a conflict, checks whether the external system has a different document with the same
// number. This is the case if a lookup finds one although no call of this operation can have
// created it. Master data is not checked, because it is expected to exist. Returns whether the
// result has been handled.
bool Lane::meets_other_document(Waiting& waiting, std::vector<Action>& after) {
  EffectRow& row = waiting.row;
  const std::string& source = row.source_collection;
  const bool is_document =
      source.ends_with("orders") || source == "stock_moves" || moved_field(source) != nullptr;
  // `attempt` equals `declined + 1` only if all calls before the latest certainly had no effect.
  if (!is_document || row.attempt != waiting.declined + 1 || adapter_.traits().idempotent ||
      !looks_up_only_object(definition_, row))
    return false;
  ++counts_.lookups;
  const auto found = adapter_.lookup({row.key, row.type, row.subject, row.document, row.attempt});
  // Leaves the conflict to the caller if the lookup found nothing, or cannot decide.
  if (found ? !*found : found.error().code == Errc::outcome_unknown) return false;
  if (!found) {
    settle(waiting, EffectResult::failed(Verdict::transient, found.error().message), after);
    return true;
  }
  // With no attempts, a replay sends the operation without a lookup, which would only find the
  // other document.
  row.attempt = 0;
  park(waiting, LetterClass::conflict,
       "the external system already has a document with this number, and did not take this one. "
       "Compare the two. Remove or renumber the other document and replay the dead letter, or "
       "correct it and discard the dead letter",
       after);
  return true;
}

// Returns whether the lost cluster or region had the same change. Its document then differs at most
// in the version and time of the write.
bool Lane::is_repetition(const Waiting& waiting) const {
  const auto view = port_.view();
  if (!view) return false;
  // An old record can get its first operation long after the restore, for example from an added
  // export. Once the verification has ended, such an operation does not count as a repetition.
  if (waiting.row.source_revision < restored_ && !verification_of(**view, epoch_.adapter))
    return false;
  return novelty_of(**view, waiting.row) == Novelty::repeated;
}

void Lane::settle(Waiting& waiting, const EffectResult& result, std::vector<Action>& after) {
  const MonotonicTime now = port_.monotonic();
  const std::string detail = beginning_of(result.detail, detail_bytes_max);
  const bool failed = result.verdict == Verdict::transient || result.verdict == Verdict::unknown;
  if (!failed) call_succeeded();
  if (failed) {
    breaker_.failed(now);
    trouble_ = detail;
    if (waiting.failures > 0) take_turns_until_ = now + definition_.effects.call_timeout;
    if (const auto pause = wait_asked_by(result)) breaker_.rest_until(now + *pause);
  }
  const bool is_done = result.verdict == Verdict::done;
  const bool has_lost_period = restored_ != 0 || role_.take_over;
  // is_known_otherwise() means that the external system has other content under this key.
  if (has_lost_period && !waiting.row.content.empty() &&
      (is_known_otherwise(result) || (is_done && is_overtaken(waiting))))
    return skip_revision_number(waiting, result.receipt, after);
  if (is_done && is_known_otherwise(result) && !is_repetition(waiting))
    return park(waiting, LetterClass::conflict,
                "the external system already has different content under this operation's key. "
                "Remove that content and replay the dead letter, or discard the dead letter",
                after);
  if (result.verdict == Verdict::conflict && meets_other_document(waiting, after)) return;
  if (result.verdict != Verdict::done) ++waiting.failures;
  switch (result.verdict) {
    case Verdict::done:
      // This field shows that the adapter made its own lookup, which counts towards the rate limit.
      if (result.receipt.find(unconfirmed_operation) != nullptr) ++owed_calls_;
      if (!json::flag_at(result.receipt, unconfirmed_operation))
        return acknowledge(waiting, result.receipt, after);
      waiting.row.state = EffectState::unknown;
      waiting.row.receipt = unconfirmed_receipt(result.receipt, detail);
      waiting.must_look_up = true;
      waiting.call_ends = now + call_lasts_at_most();
      waiting.due = now + backoff_.after(0);
      break;
    case Verdict::refused:
      return park(waiting, LetterClass::refused, detail, after, missing_setting_of(result));
    case Verdict::unparsable:
      return park(waiting, LetterClass::unparsable, detail, after);
    case Verdict::transient:
      ++counts_.transient;
      ++waiting.declined;
      if (fails_too_often(waiting, UINT32_MAX))
        return park(waiting, LetterClass::transient, detail, after);
      waiting.row.state = waiting.is_in_doubt ? EffectState::unknown : EffectState::intent;
      waiting.due = now + backoff_.after(waiting.failures - 1);
      break;
    case Verdict::conflict:
      if (fails_too_often(waiting, conflicts_max))
        return park(waiting, LetterClass::conflict, detail, after);
      waiting.row.state = EffectState::unknown;
      waiting.must_look_up = true;
      waiting.due = now + conflict_pause;
      break;
    case Verdict::unknown:
      ++counts_.unknown;
      if (strands_moved_job(waiting))
        return park(
            waiting, LetterClass::conflict,
            "the job has moved, but its old line does not respond and may still run it. If "
            "that line is back, replay the dead letter. Otherwise, make sure that it will not "
            "run the job, and discard the dead letter",
            after);
      waiting.row.state = EffectState::unknown;
      waiting.must_look_up = !MUTANT(unknown_repeated_blindly);
      waiting.is_in_doubt = true;
      // The call has returned, but the external system may still be processing it.
      waiting.due =
          now + (adapter_.traits().idempotent ? backoff_.after(waiting.failures - 1)
                                              : definition_.effects.settle.value_or(lookup_delay));
      break;
  }
  waiting.row.detail = detail;
  after.push_back(put_action(hub::effects, key_of(waiting), to_value(waiting.row)));
}

}  // namespace mainstay::integration
