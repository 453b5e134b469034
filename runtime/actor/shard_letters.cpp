// The part of Shard (shard.hpp) that stores how a message has ended: as an answer to its sender, or
// as a dead letter.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/actor/shard.hpp"
#include "runtime/cluster/dead_letters.hpp"

namespace mainstay::actor {

Result<void> Shard::answer(const Item& item, const mail::Row& request, Draft& draft) {
  // run_stored() has removed the message, but that is undone if the handler has rejected it.
  TRY(draft.remove(collection_, item.name));
  sequence_.witness(draft.stamp());
  mail::Answer made =
      mail::answer_to(options_.kind, request, item.reply.text, sequence_.next(), now_millis());
  TRY_ASSIGN(const Bytes declared,
             draft.get(record::system_collection::collections, made.collection));
  if (declared.empty()) return {};  // The sender's kind has been deleted.
  TRY_ASSIGN(const bool is_taken, draft.peek(made.collection, made.row.name));
  if (is_taken) mail::rename(made);
  draft.put(made.collection, made.row.name, to_text(made.row));
  return {};
}

// Turns a failed message into a dead letter. A timer keeps its name, so that the actor can still
// cancel or replace it.
Result<void> Shard::make_dead_letter(Item& item, mail::Row message, Draft& draft) {
  const std::string error = message.error.value_or(Error{}).message;
  if (dead_letters_ >= cluster::dead_letters::letters_max) {
    item.rejection.reset();
    return fail(Errc::not_ready,
                fmt::format("the kind has reached the limit of {} dead letters. Run `mainstay "
                            "service retry` or `mainstay service discard`. The next error is: {}",
                            cluster::dead_letters::letters_max, error));
  }
  ++dead_letters_;
  item.warning = fmt::format("{} is now a dead letter: {}. Run `mainstay service dead-letters {}`",
                             describe(message), error, options_.kind);
  message.attempts += std::max(item.failures, 1U);
  message.failed_millis = now_millis();
  if (!item.sort_key.empty()) message.queue = item.sort_key;
  // Dead letters are listed and retried in the order of these times, so the times must increase.
  last_letter_millis_ = std::max(last_letter_millis_ + 1, now_millis());
  const mail::Row letter = mail::dead_letter_of(std::move(message), last_letter_millis_);
  draft.put(collection_, letter.name, to_text(letter));
  letters_.add(letter);
  return {};
}

// Marks the actor's last earlier dead letter as overtaken, and the last dead letter from the same
// sender as superseded. The marks commit with the turn, so it is always known whether retrying a
// dead letter would break the order.
Result<void> Shard::overtake_letters(const Item& item, const mail::Row& message,
                                     Draft& draft) const {
  if (letters_.empty()) return {};
  for (const mail::Line line : {mail::Line::sender, mail::Line::actor}) {
    Result<Bytes> stored = Bytes{};
    mail::Row letter;
    const auto is_letter = [&](const std::string& name, Result<Bytes> found) {
      stored = std::move(found);
      if (stored) letter = mail::row_of(name, stored->view());
      return stored && letter.is(mail::Lane::dead);
    };
    // Find the last earlier dead letter that still exists. This turn may have removed one by
    // cancelling a failed timer, which get() detects. get() also adds a commit condition, so that
    // marking the dead letter cannot recreate it after an operator has concurrently retried or
    // discarded it.
    letters_.each_before(line, message, item.sort_key, [&](const std::string& name) {
      return !(is_letter(name, draft.peek_before(collection_, name)) &&
               is_letter(name, draft.get(collection_, name))) &&
             stored;
    });
    if (!stored) return Failure{stored.error()};
    bool& mark = line == mail::Line::sender ? letter.is_superseded : letter.is_overtaken;
    if (!letter.is(mail::Lane::dead) || std::exchange(mark, true)) continue;
    letter.is_overtaken = true;
    draft.put(collection_, letter.name, to_text(letter));
  }
  return {};
}

}  // namespace mainstay::actor
