// The part of Shard that runs turns. next() builds a batch with fill(), which calls run_call() or
// run_stored() for each item. finish() passes the commit's outcome to complete() or repeat().
// MUTANT() is false, except in test builds that plant a bug on purpose.
#include "runtime/actor/shard.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "runtime/actor/follow_position.hpp"
#include "runtime/base/assert.hpp"
#include "runtime/base/backoff.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/cluster/mail_changes.hpp"

namespace mainstay::actor {

namespace {

constexpr std::size_t calls_max = 4'096;
constexpr std::size_t call_bytes_max = 32 * limits::mib;
constexpr Millis send_lag_max{60'000};
constexpr std::uint32_t attempts_max = 3;
// An actor whose turns have conflicted this many times in a row gets a command to itself.
constexpr std::uint32_t shared_conflicts_max = 3;
// Normally at most two commands are in flight, and further turns accumulate for the next command.
// If many actors are ready, more commands are allowed.
constexpr std::size_t batches_usual = 2, batches_max = 16, keys_for_batch = 16;
// Actors that share a record conflict across commands, but not within one command. After a
// conflict, commands are therefore sent one at a time for this long.
constexpr Millis serial_time{250};
// A call waits at most this long for a stored message whose turn keeps conflicting.
constexpr std::uint64_t contended_wait_ms_max = 1'000;
constexpr Millis batch_time_max{10};
// If no other actor is ready, the worker would be idle during the commit, so a batch may run for
// this much longer.
constexpr Millis lone_key_extra_time{40};
constexpr Millis attempt_pause{20};
constexpr Millis backoff_min{100}, backoff_max{5'000};

// Calls that must not wait for the actor's stored messages use separate mailboxes, whose names end
// with these characters. The first is for asynchronous calls, and the second is for calls to a
// blocked actor. No actor key contains either character.
constexpr char storing_mark = '\n', overtaking_mark = '\r';

wire::ActorReply reply_of(const mail::Row& receipt) {
  if (receipt.error) return {receipt.error->code, receipt.error->message, receipt.has_failed};
  return {{}, receipt.body};
}

// Returns whether a schema or a ledger's limit has rejected a command, or a client has cancelled
// its call. `posts` tells which of the command's actions are ledger entries.
bool is_verdict(const record::Outcome& outcome, const std::vector<bool>& posts) {
  if (outcome.refused == Errc::operation_fenced) return true;
  if (outcome.part != record::Part::action || outcome.position >= posts.size()) return false;
  return outcome.refused == Errc::invalid_argument ||
         (outcome.refused == Errc::conflict && posts[outcome.position]);
}

}  // namespace

Shard::Shard(ShardOptions options, Records& records, Program& program, const sys::Clock& clock)
    : options_{std::move(options)},
      collection_{mail::collection_of(options_.kind)},
      records_{records},
      program_{program},
      clock_{clock},
      following_{options_.kind, options_.follow} {}

Shard::Box Shard::mailbox(std::string_view key) {
  const auto [box, is_new] = mailboxes_.try_emplace(std::string{key});
  if (is_new) ready_.push_back(box);
  return box;
}

bool Shard::is_blocked(std::string_view key) const {
  const auto box = mailboxes_.find(key);
  return box != mailboxes_.end() && !box->second.obstacle.empty();
}

Result<void> Shard::admit(const wire::ActorCall& call) const {
  if (!chores_[declaring].problem.empty()) return fail(Errc::not_ready, chores_[declaring].problem);
  if (calls_ >= calls_max || call_bytes_ >= call_bytes_max ||
      (call.is_async && lag_ > send_lag_max))
    return fail(Errc::busy,
                "too many messages are waiting for '" + options_.kind + "'. Retry later");
  return {};
}

void Shard::call(wire::ActorCall call, Respond respond) {
  if (const auto admitted = admit(call); !admitted)
    return respond({admitted.error().code, admitted.error().message});
  ++calls_;
  call_bytes_ += call.body.size();
  std::string box = call.key;
  if (call.is_async || is_blocked(call.key)) box += call.is_async ? storing_mark : overtaking_mark;
  Item& item = mailbox(box)->second.items.emplace_back();
  item.name = mail::call_name(call.key, call.operation);
  item.millis = now_millis();
  item.barriers = barriers_;
  item.deadline = clock_.monotonic() + Millis{call.within_ms};
  item.respond = std::move(respond);
  item.call = std::move(call);
}

std::optional<MonotonicTime> Shard::next_retry() const {
  if (sleeping_.empty()) return std::nullopt;
  return sleeping_.begin()->first;
}

bool Shard::has_work() const {
  if (std::ranges::any_of(chores_, &Chore::is_ready)) return true;
  if (!is_set_up_ || !program_.is_ready()) return false;
  if (!batches_.empty() && clock_.monotonic() < serial_until_) return false;
  if (batches_.size() >= (ready_.size() < keys_for_batch ? batches_usual : batches_max))
    return false;
  return !ready_.empty() || (!sleeping_.empty() && sleeping_.begin()->first <= clock_.monotonic());
}

std::optional<Shard::Submission> Shard::next() {
  for (std::uint64_t kind = 0; kind < chores_.size(); ++kind)
    if (auto& chore = chores_[kind]; chore.is_ready()) {
      Submission submission{kind, std::move(chore.commands.front())};
      chore.commands.pop_front();
      chore.is_in_flight = true;
      return submission;
    }
  if (!has_work()) return std::nullopt;
  const MonotonicTime now = clock_.monotonic();
  while (!sleeping_.empty() && sleeping_.begin()->first <= now)
    ready_.push_back(sleeping_.extract(sleeping_.begin()).mapped());
  Draft draft{records_};
  Group group = run_group(draft);
  if (!program_.is_ready()) return std::nullopt;
  Batch batch;
  batch.closes_at = clock_.monotonic() + batch_time_max;
  while (!ready_.empty() && !batch.is_closed) {
    const Box box = ready_.front();
    ready_.pop_front();
    fill(batch, draft, group, box);
    if (box->second.submitted != 0)
      batch.boxes.push_back(box);
    else if (box->second.pause == Millis{0} && !box->second.items.empty())
      ready_.push_front(box);  // Its turn did not fit, so it starts the next batch.
    else
      schedule(box);
  }
  Submission submission{++tickets_, draft.command()};
  for (const record::Action& action : submission.command.actions)
    batch.posts.push_back(action.kind == record::ActionKind::post);
  batches_[submission.ticket] = std::move(batch);
  if (!submission.command.actions.empty()) return submission;
  // The batch has nothing to write, for example because it only returned stored receipts.
  record::Outcome outcome;
  outcome.revision = draft.revision();
  finish(submission.ticket, outcome);
  return std::nullopt;
}

// Runs the turns of one mailbox and adds them to the batch, until the batch is full or a turn must
// wait.
void Shard::fill(Batch& batch, Draft& draft, Group& group, Box box) {
  Mailbox& own = box->second;
  const bool is_contended = own.conflicts >= shared_conflicts_max;
  batch.is_closed = is_contended && batch.turns != 0;
  while (!batch.is_closed && own.pause == Millis{0} && own.submitted < own.items.size()) {
    Item& item = own.items[own.submitted];
    // A failing call is kept after its deadline. It thus uses up its attempts, and the client's
    // retry finds the stored result.
    if (item.call && item.failures == 0 && clock_.monotonic() > item.deadline) {
      forget(item);
      own.items.erase(own.items.begin() + static_cast<std::ptrdiff_t>(own.submitted));
      continue;
    }
    if (awaits_mail(box, draft) || awaits_timer(box, draft)) {
      if (own.submitted != 0) break;
      hold_call(own);
      continue;
    }
    // These turns need a command of their own, so they wait if the batch already has turns.
    batch.is_closed = item.runs_alone || item.failures != 0;
    if (batch.is_closed && batch.turns != 0) return;
    item.has_run = false;
    auto [turn, ahead] = prepare(group, draft, item);
    // False if the turn has already run in a group.
    const bool takes_time = ahead.last.is(json::Type::null);
    const Result<bool> ran =
        item.call ? run_call(item, turn, ahead) : run_stored(item, turn, ahead);
    // A call that cannot run fails without a commit, so nothing checks that its reads were current.
    // Before the error is returned, the replica catches up and the call runs once more, alone.
    if (!ran && item.call && !std::exchange(item.runs_alone, true) && records_.catch_up()) continue;
    if (!ran) {
      obstruct(own, ran.error());
    } else if (!*ran) {
      own.pause = attempt_pause;
    } else if (batch.turns == 0 || draft.can_absorb(turn)) {
      item.extent = draft.absorb(std::move(turn));
      own.obstacle.clear();
      ++own.submitted;
      ++batch.turns;
      first_timer_millis_ = std::min(first_timer_millis_, item.timer_millis);
      if (!MUTANT(actor_mail_overtakes_new_timer)) yield_to_timer(own, item.timer_millis, true);
    } else {
      batch.is_closed = true;
    }
    const auto closes_at = batch.closes_at + (ready_.empty() ? lone_key_extra_time : Millis{0});
    if (batch.turns >= options_.batch_turns_max || !program_.is_ready() ||
        (takes_time && clock_.monotonic() >= closes_at))
      batch.is_closed = true;
  }
  if (is_contended) batch.is_closed = true;
}

mail::Row Shard::message_of_call(const Item& item) {
  const wire::ActorCall& call = item.call.value();
  return {.name = item.name,
          .method = call.method,
          .body = call.body,
          .sent_millis = item.millis,
          .caller = call.caller};
}

bool Shard::is_due(const Item& item, const mail::Row& message) const {
  const bool is_waiting = message.is(mail::Lane::message) || message.is(mail::Lane::timer);
  const bool is_replaced =
      mail::millis_of(message.queue) != item.millis && message.sent_millis != item.millis;
  if (!is_waiting || (is_replaced && !MUTANT(actor_replaced_timer_fires))) return false;
  // The cluster time may have moved backwards since the scan.
  const bool is_early = message.is(mail::Lane::timer) && item.millis > now_millis();
  return !is_early || MUTANT(actor_timer_fires_early);
}

Result<bool> Shard::run_call(Item& item, Draft& draft, TurnAhead& ahead) {
  const wire::ActorCall& call = item.call.value();
  mail::Row message = message_of_call(item);
  message.hash = mail::call_hash(call.method, call.body, call.is_async);
  TRY_ASSIGN(const Bytes stored, draft.get(collection_, item.name));
  if (!stored.empty()) {
    const mail::Row known = mail::row_of(item.name, stored.view());
    item.reply = call.is_async ? wire::ActorReply{} : reply_of(known);
    item.reply.is_replayed = true;
    const bool is_same = known.hash == message.hash;
    if (!is_same) item.reply = {Errc::operation_reused, mail::reused_key_error().message};
    // A call that crashed had no effect, so it runs again if the program has changed since.
    if (!is_same || known.crashed_code.empty() || known.crashed_code == program_.code_hash())
      return true;
  }
  if (item.rejection && item.rejection->code == Errc::operation_fenced) {
    item.reply = {Errc::operation_fenced, item.rejection->message};
    return true;
  }
  auto valid = check_known(options_.kind, program_, call.method);
  if (call.is_async && item.rejection) valid = Failure{*item.rejection};
  if (!valid) {
    item.reply = {item.is_in_doubt ? Errc::outcome_unknown : valid.error().code,
                  valid.error().message};
    return true;
  }
  if (call.is_async) {
    item.reply = {};
    message.queue = mail::message_queue(call.key, sequence_.next());
  } else {
    TRY_ASSIGN(const bool has_ended, attempt(item, message, draft, ahead));
    if (!has_ended) return false;
    if (!message.has_failed) TRY(overtake_letters(item, message, draft));
    message = mail::receipt_of(message, std::move(item.reply.text), now_millis());
    if (message.has_failed) message.crashed_code = program_.code_hash();
    item.reply = reply_of(message);
  }
  draft.put(collection_, item.name, to_text(message));
  return true;
}

Result<bool> Shard::run_stored(Item& item, Draft& draft, TurnAhead& ahead) {
  TRY_ASSIGN(const Bytes stored, draft.get(collection_, item.name));
  if (stored.empty()) return true;
  mail::Row message = mail::row_of(item.name, stored.view());
  if (message.is(mail::Lane::dead)) letters_.add(message);
  if (!is_due(item, message)) return true;
  if (mail::is_change(message) && !program_.methods().contains(message.method)) {
    TRY_ASSIGN(const auto view, or_wait(records_.view()));
    message.method =
        renamed_method(*view, options_.kind, options_.follow,
                       message.sender.substr(0, message.sender.find('/')), message.method);
  }
  // A message for an unknown method waits, because the sender's code may have been updated before
  // this kind's code. Two cases fail instead of blocking the actor. One is a client's asynchronous
  // call, recognized by its non-empty `hash`. The other is a notice, which has no method and is
  // queued here only if release 0.7.0 has retried it.
  if (message.is(mail::Lane::message) && message.hash.empty() && !message.method.empty())
    if (const auto known = check_known(options_.kind, program_, message.method); !known)
      return fail(
          Errc::not_ready,
          fmt::format(
              "{} waits, because {}. Deploy the method, or run `mainstay service discard {} {}`",
              describe(message), known.error().message, options_.kind,
              mail::address_of(item.name).id));
  // The row is removed before the turn, because a timer's handler may set the same timer again.
  TRY(draft.remove(collection_, item.name));
  TRY_ASSIGN(const bool has_ended, attempt(item, message, draft, ahead));
  if (!has_ended) return false;
  // A failure is no answer, because the sender would mistake it for a decision of the receiver.
  const bool is_answered = !message.reply_to.empty() && !message.has_failed;
  if (is_answered || !message.error) TRY(overtake_letters(item, message, draft));
  if (is_answered)
    TRY(answer(item, message, draft));
  else if (message.error)
    TRY(make_dead_letter(item, std::move(message), draft));
  else if (!message.hash.empty())
    draft.put(collection_, item.name,
              to_text(mail::receipt_of(message, std::move(item.reply.text), now_millis())));
  return true;
}

TurnResult Shard::result_of(Item& item, const mail::Row& message, Draft& draft, TurnAhead ahead) {
  using End = TurnResult::End;
  if (item.rejection && !item.is_rejection_failure) return {End::refused, *item.rejection};
  if (item.rejection) return {End::failed, {Errc::conflict, item.rejection->message}};
  // The time of a turn that has run in a group is counted too.
  const MonotonicTime began = clock_.monotonic() - ahead.took;
  TurnResult result = run_turn({options_.kind, program_, sequence_, now_millis()}, message, draft,
                               std::move(ahead));
  if (result.end != End::interrupted && program_.methods().contains(message.method))
    report_.methods[message.method].durations.push_back(
        std::chrono::floor<Micros>(clock_.monotonic() - began));
  return result;
}

// Runs one turn. It stores the reply in `item`, or the error in `message`.
Result<bool> Shard::attempt(Item& item, mail::Row& message, Draft& draft, TurnAhead& ahead) {
  using End = TurnResult::End;
  const MonotonicTime since = std::exchange(item.deferred_since, {}).value_or(clock_.monotonic());
  TurnResult result = result_of(item, message, draft, std::move(ahead));
  if (result.end == End::interrupted) return false;
  if (result.end == End::deferred) item.deferred_since = since;
  if (result.end == End::deferred || result.end == End::postponed)
    return fail(Errc::not_ready, describe(message) + " cannot run now: " + result.error.message);
  if (result.end == End::failed) {
    ++report_.failures;
    ++report_.methods[message.method].failures;
    result.error.message = describe(message) + " failed: " + result.error.message;
    warn(result.error.message);
    if (++item.failures < attempts_max) {
      item.rejection.reset();
      return false;
    }
    message.has_failed = true;
  }
  item.has_run = true;
  item.warning.clear();
  item.reply.text = std::move(result.reply);
  item.method = message.method;
  item.is_refused = result.end == End::refused;
  item.counts = std::move(result.counts);
  item.overdue_timers = result.overdue_timers;
  item.repeated_timers = result.repeated_timers;
  item.timer_millis = result.timer_millis.value_or(never_millis);
  if (result.end == End::done) return true;
  draft.discard_writes();
  message.error = std::move(result.error);
  return true;
}

std::string Shard::describe(const mail::Row& message) const {
  const mail::Address address = mail::address_of(message.name);
  if (message.name.starts_with('t'))
    return fmt::format("the timer '{}' of {}/{}", address.id, options_.kind, address.key);
  return fmt::format("the message '{}' (ID {}) to {}/{}", message.method, address.id, options_.kind,
                     address.key);
}

bool Shard::finish(std::uint64_t ticket, const Result<record::Outcome>& outcome) {
  std::optional<Error> error;
  if (!outcome) error = outcome.error();
  if (outcome && outcome->refused) error = Error{*outcome->refused, well_formed(outcome->detail)};
  if (ticket < chore_kinds) {
    finish_chore(ticket, error);
    return !error && ticket != sweeping;
  }
  const auto batch = batches_.extract(ticket);
  ASSERT(!batch.empty());
  const bool is_failure = !outcome || !is_verdict(*outcome, batch.mapped().posts);
  for (const Box& box : batch.mapped().boxes) {
    if (Item& first = box->second.items.front(); !first.rejection)
      first.is_rejection_failure = is_failure;
    if (error)
      repeat(box->second, *error, outcome.has_value(), batch.mapped().turns == 1);
    else
      complete(box->second, *outcome);
    schedule(box);
  }
  return false;
}

// Handles a committed command. If the cluster rejected a later turn of the command, only the turns
// before it were committed. That turn and the following turns are then repeated one at a time.
void Shard::complete(Mailbox& box, const record::Outcome& outcome) {
  while (box.submitted != 0 && !box.items[box.submitted - 1].extent.is_committed(outcome)) {
    box.items[--box.submitted].runs_alone = true;
    box.obstacle.clear();
    ++report_.repeats;
  }
  box.conflicts = 0;
  box.backoff = Millis{0};
  std::uint64_t timer_millis = never_millis;
  for (; box.submitted != 0; --box.submitted) {
    Item& item = box.items.front();
    timer_millis = std::min(timer_millis, item.timer_millis);
    if (item.has_run) count_turn(item);
    // Calls stop waiting for timers if a timer (prefix 't') sets one due at or before its own time.
    if (item.name.starts_with('t') && item.timer_millis <= item.millis)
      for (Item& waiting : box.items) waiting.passes_timers = true;
    item.reply.revision = item.extent.revision(outcome);
    if (item.call && item.has_run) wake(item.call->key);
    if (item.call) item.respond(std::move(item.reply));
    forget(item);
    box.items.pop_front();
  }
  // A scan that ran before this commit could not see the timer that the turns have set.
  first_timer_millis_ = std::min(first_timer_millis_, timer_millis);
  if (!MUTANT(actor_scan_overtakes_new_timer)) yield_to_timer(box, timer_millis, true);
}

// Handles a failed command by running its turns again. This is safe even if the command may still
// commit, because its conditions and those of the repeated command cannot both hold.
void Shard::repeat(Mailbox& box, const Error& error, bool is_refusal, bool was_alone) {
  const std::size_t count = std::exchange(box.submitted, 0);
  report_.repeats += count;
  box.obstacle.clear();
  if (error.code == Errc::precondition_failed) {
    ++box.conflicts;
    serial_until_ = clock_.monotonic() + serial_time;
    if (box.conflicts >= shared_conflicts_max) let_calls_pass(box);
    return;
  }
  const bool is_temporary = error.code == Errc::busy || error.code == Errc::storage_full ||
                            error.code == Errc::wrong_region || error.code == Errc::not_ready;
  const bool is_rejection = !is_temporary && (is_refusal || error.code == Errc::too_large ||
                                              error.code == Errc::invalid_argument);
  for (std::size_t at = 0; at < count; ++at) {
    box.items[at].runs_alone |= is_rejection || error.code == Errc::wrong_region;
    box.items[at].is_in_doubt |= !is_rejection && !is_refusal && error.code != Errc::storage_full;
  }
  Item& first = box.items.front();
  // A client can cancel (fence) its call's idempotency key, after which no result can be stored
  // under that key. A pending earlier rejection is then dropped, and the call gets the fencing
  // error instead.
  if (error.code == Errc::operation_fenced && was_alone && first.call) first.rejection.reset();
  if (is_rejection && !was_alone) return;
  if (is_rejection && !first.rejection) {
    first.rejection = error;
    first.runs_alone = false;
  } else if (is_rejection || error.code == Errc::storage_full ||
             (error.code == Errc::wrong_region && was_alone)) {
    obstruct(box, error);
  } else {
    box.pause = attempt_pause;
  }
}

// Lets waiting calls overtake a stored message that keeps conflicting. The message is retried
// without backoff, because backoff would lower its chance to commit.
void Shard::let_calls_pass(Mailbox& box) const {
  const auto is_late = [this](const Item& item) {
    return item.call && item.millis + contended_wait_ms_max <= now_millis();
  };
  if (box.items.front().call || std::ranges::none_of(box.items, is_late)) return;
  const mail::Address address = mail::address_of(box.items.front().name);
  box.obstacle = fmt::format(
      "the turn with the ID {} of {}/{} cannot commit, because the records that it reads keep "
      "changing",
      address.id, options_.kind, address.key);
  box.pause = attempt_pause;
}

// Handles a turn that cannot run. A call fails with the error, and its client can retry. A stored
// message is retried with backoff, and blocks the actor's later messages.
void Shard::obstruct(Mailbox& box, const Error& error) {
  const auto item = box.items.begin() + static_cast<std::ptrdiff_t>(box.submitted);
  if (item->call) {
    item->respond({item->is_in_doubt ? Errc::outcome_unknown : error.code, error.message});
    forget(*item);
    box.items.erase(item);
    return;
  }
  if (box.backoff == Millis{0}) warn(error.message);
  box.obstacle = error.message;
  box.pause = box.backoff = next_backoff(box.backoff, backoff_min, backoff_max);
}

void Shard::forget(const Item& item) {
  if (item.call) {
    --calls_;
    call_bytes_ -= item.call->body.size();
  } else {
    loaded_.erase(item.name);
  }
}

void Shard::schedule(Box box) {
  Mailbox& own = box->second;
  // Unload a blocked actor's backlog, so that it does not use up the limit on loaded messages. A
  // later scan finds it again.
  while (!own.obstacle.empty() && own.items.size() > 1) {
    Item& last = own.items.back();
    if (last.call) {
      Mailbox& other = mailbox(box->first + overtaking_mark)->second;
      other.items.insert(other.items.begin() + static_cast<std::ptrdiff_t>(other.submitted),
                         std::move(last));
    } else {
      forget(last);
    }
    own.items.pop_back();
  }
  if (own.items.empty()) {
    mailboxes_.erase(box);
  } else if (own.pause == Millis{0}) {
    ready_.push_back(box);
  } else {
    own.wakes_at = clock_.monotonic() + std::exchange(own.pause, Millis{0});
    sleeping_.emplace(own.wakes_at, box);
  }
}

// Ends a blocked actor's backoff, because a completed call may have supplied the data that its
// stored message is waiting for.
void Shard::wake(std::string_view key) {
  if (sleeping_.empty() || !is_blocked(key)) return;
  const Box box = mailboxes_.find(key);
  for (auto [at, end] = sleeping_.equal_range(box->second.wakes_at); at != end; ++at)
    if (at->second == box) return ready_.push_back(sleeping_.extract(at).mapped());
}

}  // namespace mainstay::actor
