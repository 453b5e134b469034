// The scheduler for one shard of a durable actor kind. A turn is one run of an actor's handler. The
// Shard decides which turn runs next, which turns are committed together as a batch, and how to
// handle the outcome.
//
// It holds only the work that is ready to run, so an idle actor uses no memory, and the Shard can
// be destroyed at any time without losing stored work. It does no I/O of its own and is not
// thread-safe.
//
// The owner drives it in a loop:
//
//   1. call() and scan() put work (Items) into the actors' mailboxes.
//   2. next() runs the turns of the ready mailboxes, and returns one command for them.
//   3. The owner submits that command to the cluster.
//   4. finish() answers the callers if the command has committed, or repeats the turns.
//
// Terms:
//
// - "Mail" means an actor's stored messages. A mail::Row is one stored message, timer, receipt or
//   dead letter.
// - A call is a client's request, which exists only in memory until its turn. Its result is stored
//   as a receipt, which answers any retry. An asynchronous call is only stored as a message.
// - A followed change is a change to a record in a collection that the kind subscribes to. Routing
//   turns it into a message.
// - A Draft collects the reads and writes of turns. Each read becomes a condition of the commit,
//   and a turn "conflicts" if such a condition fails.
// - An actor is blocked if its first stored message cannot run. Calls then overtake its messages.
// - A group is a set of turns that the program runs in advance, in one round trip.
// - The Program runs the user's handlers, and Records reads this node's replica.
//
// The implementation has these files:
//
//   shard.cpp           runs turns
//   shard_group.cpp     sends several turns to the program at once
//   shard_letters.cpp   stores answers and dead letters
//   shard_report.cpp    reports counters and problems
//   shard_scan.cpp      finds stored messages and timers, and orders them
#pragma once

#include <algorithm>
#include <bitset>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "runtime/actor/follow.hpp"
#include "runtime/actor/turn.hpp"
#include "runtime/cluster/mail_order.hpp"
#include "runtime/replication/wire/actor_frames.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::actor {

struct ShardOptions {
  std::string kind;
  std::uint32_t shard = 0;
  std::uint32_t shards = 1;
  std::vector<FollowRule> follow = {};
  std::size_t batch_turns_max = 64;
};

class Shard {
 public:
  using Respond = std::function<void(wire::ActorReply)>;
  struct Submission {
    // Identifies the command in the call to finish().
    std::uint64_t ticket = 0;
    record::Command command;  // The caller must assign the operation ID.
  };
  struct MethodReport {
    // `turns` counts the committed turns, including the `rejections`.
    std::uint64_t turns = 0, rejections = 0, failures = 0;
    std::vector<Micros> durations;  // One for each run of the handler.
  };
  // The counters and warnings since the last call of take_report().
  struct Report {
    std::uint64_t turns = 0, failures = 0, repeats = 0;
    std::uint64_t skipped = 0, looped = 0;                  // See Following::Tally.
    std::uint64_t overdue_timers = 0, repeated_timers = 0;  // See TurnResult.
    Millis timer_lateness{0};
    Counts counts;
    std::map<std::string, MethodReport> methods;  // It has only methods that the program has.
    std::vector<std::string> warnings;
  };

  // The references must outlive the shard. The clock's wall time is the cluster time.
  Shard(ShardOptions options, Records& records, Program& program, const sys::Clock& clock);

  // `respond` is called at most once. A call that expires before its turn gets no response.
  void call(wire::ActorCall call, Respond respond);
  // Finds stored messages, due timers and maintenance work. `view` must include everything that was
  // committed before `current_millis`. Timers that are due after that time do not fire.
  void scan(const record::StateReader& view, std::uint64_t current_millis);
  // Returns the collections whose changes should trigger another scan.
  std::vector<std::string> inputs() const;
  // Returns whether the last scan left followed changes unrouted, so that another scan is needed
  // even without a further change.
  bool is_behind_feed() const { return is_behind_feed_; }
  // Returns whether next() would do anything.
  bool has_work() const;
  // Runs one batch of turns. The caller submits the command and passes its outcome to finish().
  std::optional<Submission> next();
  // Returns true if a scan is likely to find more work, as after one page of followed changes.
  bool finish(std::uint64_t ticket, const Result<record::Outcome>& outcome);

  // Returns the due time of the earliest timer that the last scan did not load, or never_millis.
  std::uint64_t next_timer_millis() const { return next_timer_millis_; }
  // Returns the earliest time at which an actor's backoff ends.
  std::optional<MonotonicTime> next_retry() const;
  // Returns the age of the oldest stored message or overdue timer that is ready to run.
  Millis lag() const { return std::max(lag_, timer_lag_); }
  // Returns the reason why some work cannot proceed without an operator, or "".
  std::string stuck() const;
  // The actors whose handlers have called retry_later(). They wait on purpose, and are not stuck.
  struct Deferred {
    std::size_t actors = 0;
    Millis longest{0};
    std::string reason = {};                          // That of the longest wait.
    std::map<std::string, std::string> reasons = {};  // Those of the longest waits, by actor key.
  };
  Deferred deferred() const;
  Report take_report();

 private:
  // One input for an actor. It is either a call, or the name of a stored message or timer that is
  // read just before its turn.
  struct Item {
    std::string name;
    std::uint64_t millis = 0;   // When the item arrived or was due.
    std::string sort_key = {};  // The sort key among an actor's stored messages.
    std::optional<wire::ActorCall> call = {};
    Respond respond = {};
    MonotonicTime deadline = {};
    // How often the handler has failed on this item.
    std::uint32_t failures = 0;
    bool runs_alone = false;   // True after a batch that contained the item was rejected.
    bool is_in_doubt = false;  // True if an earlier command with this item may still commit.
    std::optional<Error> rejection = {};  // Why the cluster rejected the item's turn.
    bool is_rejection_failure = false;    // Neither a schema nor a ledger's limit was the cause.
    // The time since which the handler has kept calling retry_later().
    std::optional<MonotonicTime> deferred_since = {};
    std::uint64_t group_ticket = 0;  // 0 until the item has been sent to the program in a group.
    // The results of the item's last turn, which are reported only after the commit.
    wire::ActorReply reply = {};
    std::string method = {};
    bool is_refused = false;
    Counts counts = {};
    std::uint64_t overdue_timers = 0, repeated_timers = 0;
    std::string warning = {};
    // The due time of the earliest timer that the turn has set.
    std::uint64_t timer_millis = never_millis;
    // False if the handler did not run, for example because a stored receipt answered the call.
    bool has_run = false;
    // The turn's place in the batch's command, which tells whether the turn was committed.
    Draft::Extent extent = {};
    // True if the call stops waiting for timers, because a timer keeps firing without advancing its
    // due time.
    bool passes_timers = false;
    std::uint64_t barriers = 0;  // The number of read barriers completed before the call arrived.
    // The call runs after the actor's messages up to this revision. It is 0 until the revision is
    // known.
    record::Revision awaited = 0;
    bool has_mail = false;  // True once the actor's messages up to `awaited` have run.
  };
  // The queue of one actor. Each mailbox is in exactly one of `ready_`, `sleeping_` and `batches_`.
  struct Mailbox {
    std::deque<Item> items;
    std::size_t submitted = 0;  // This many items at the front are in a batch.
    // The number of consecutive commits that failed with a conflict.
    std::uint32_t conflicts = 0;
    Millis pause{0};    // The delay before the next turn.
    Millis backoff{0};  // The last delay that `obstacle` has caused.
    // The reason why the first item cannot run, or empty.
    std::string obstacle;
    MonotonicTime wakes_at;
  };
  using Mailboxes = std::map<std::string, Mailbox, std::less<>>;
  using Box = Mailboxes::iterator;
  // The turns that are committed together in one command, and the mailboxes that they come from.
  struct Batch {
    std::vector<Box> boxes;
    std::size_t turns = 0;
    // For each action of the command, whether it posts a ledger entry.
    std::vector<bool> posts;
    // True once the batch accepts no further turns.
    bool is_closed = false;
    // The time after which the batch should start no further turn.
    MonotonicTime closes_at;
  };
  // The draft for one turn, and the turn's result if it has already run in a group.
  struct Prepared {
    Draft draft;
    TurnAhead ahead;
  };
  using Group = std::map<std::uint64_t, Prepared>;  // The key is Item::group_ticket.
  struct SlotScan;

  std::uint64_t now_millis() const { return sys::millis_of(clock_.wall()); }
  // Returns the mailbox with this name, and creates it if necessary.
  Box mailbox(std::string_view key);
  bool is_blocked(std::string_view key) const;
  // Fails if the shard cannot accept the call, because it is not usable or is overloaded.
  Result<void> admit(const wire::ActorCall& call) const;
  // Runs the turns of one mailbox, and adds them to the batch and its `draft`. For each item:
  //
  //   1. An expired call is dropped.
  //   2. A call that must wait for an earlier message or timer is held back.
  //   3. The turn runs in a draft of its own, or its result is taken from `group`.
  //   4. A finished turn joins the batch if it fits. A turn that must be retried pauses the
  //      mailbox, and a blocked turn goes to obstruct().
  void fill(Batch& batch, Draft& draft, Group& group, Box box);
  static mail::Row message_of_call(const Item& item);
  // Returns whether the stored row still matches the loaded item and may run. Since the scan, the
  // row may have become a receipt or a dead letter, or a timer may have been set to another time.
  bool is_due(const Item& item, const mail::Row& message) const;
  // run_call() handles a client's call. If the call has a stored row, it is a retry and gets the
  // stored result. run_stored() handles a stored message or timer. Both use attempt() to run the
  // handler.
  //
  // All three return false if the turn must be retried soon. An error means that the turn is
  // blocked.
  Result<bool> run_call(Item& item, Draft& draft, TurnAhead& ahead);
  Result<bool> run_stored(Item& item, Draft& draft, TurnAhead& ahead);
  Result<bool> attempt(Item& item, mail::Row& message, Draft& draft, TurnAhead& ahead);
  // Runs the handler and measures it, unless the cluster has already rejected the item's turn.
  TurnResult result_of(Item& item, const mail::Row& message, Draft& draft, TurnAhead ahead);
  // Stores the reply to a message whose sender has asked for one, as a message to that sender.
  Result<void> answer(const Item& item, const mail::Row& request, Draft& draft);
  // Stores a failed message as a dead letter. Fails if the kind has too many dead letters.
  Result<void> make_dead_letter(Item& item, mail::Row message, Draft& draft);
  // Marks the actor's earlier dead letters, to record that a later message has run before them.
  Result<void> overtake_letters(const Item& item, const mail::Row& message, Draft& draft) const;
  std::string describe(const mail::Row& message) const;
  // After a commit, answers the mailbox's committed calls and removes its committed items.
  void complete(Mailbox& box, const record::Outcome& outcome);
  // Prepares the mailbox's submitted turns to run again after their command has failed.
  // `is_refusal` means that the state machine rejected the command, so it certainly did not commit.
  // `was_alone` means that the command held only one turn. The action depends on the error:
  //
  // - After a conflict, the turns run again at once.
  // - After a permanent rejection of several turns, each runs alone, to find the one at fault.
  // - After a permanent rejection of a single turn, the error becomes that turn's result. If
  //   storing this result is rejected too, the turn is blocked.
  // - A full disk blocks the turn, and so does `wrong_region` for a single turn.
  // - After any other error, the turns run again after a short pause.
  void repeat(Mailbox& box, const Error& error, bool is_refusal, bool was_alone);
  // Marks the actor as blocked if calls have waited too long behind a message that keeps
  // conflicting. The calls can then overtake that message.
  void let_calls_pass(Mailbox& box) const;
  // Handles a turn that cannot run. A call fails, and a stored message blocks its actor.
  void obstruct(Mailbox& box, const Error& error);
  // Removes the item from the counters or from `loaded_`. The caller removes it from its mailbox.
  void forget(const Item& item);
  // These two functions return whether the mailbox's next item is a call that must wait, because an
  // earlier timer or message of its actor has not run yet.
  bool awaits_timer(Box box, Draft& draft) const;
  bool awaits_mail(Box box, Draft& draft);
  // Waits until the replica has every acknowledged write. Returns false if that fails.
  bool pass_barrier();
  // Delays the waiting call at the front of the mailbox, or moves earlier input ahead of it.
  void hold_call(Mailbox& box);
  // Returns the send time in a stored message, or 0 if the message does not exist.
  std::uint64_t sent_millis(const std::string& name) const;
  // Returns whether the item arrived after the time `due`.
  bool is_after(const Item& item, std::uint64_t due) const;
  // Removes the stored items from the mailbox that must run after a timer that was due at `due`. A
  // later scan loads them again. If a turn has just set that timer, it may also precede the loaded
  // timers of the same time, so `is_new` removes those too.
  void yield_to_timer(Mailbox& box, std::uint64_t due, bool is_new);
  // Puts the mailbox into `ready_` or `sleeping_`, or deletes it if it is empty.
  void schedule(Box box);
  // Ends the backoff of a blocked actor.
  void wake(std::string_view key);
  void warn(std::string text);
  // Adds a committed turn to the report.
  void count_turn(Item& item);
  // Looks for a waiting timer whose method the program lacks.
  void check_timer_methods(const record::StateReader& view);

  std::optional<mail::Row> message_for_group(const Item& item, Draft& draft) const;
  // run_group() runs the first turn of each ready actor in advance. prepare() returns the item's
  // result from that group if it is still valid, and otherwise an empty draft.
  Group run_group(Draft& draft);
  Prepared prepare(Group& group, Draft& draft, const Item& item);

  // Requests the declaration of the kind's collections. Returns true once they are usable.
  bool set_up(const record::StateReader& view);
  // Chooses the follow rules to use while the shards have different definitions. Returns a problem
  // description, or "".
  std::string agree_on_rules(const record::StateReader& view);
  void scan_messages(const record::StateReader& view, SlotScan& slot);
  void scan_timers(const record::StateReader& view, SlotScan& slot);
  bool add_message(std::string_view key, Item item);
  void add_timer(std::string_view key, std::string_view name, std::uint64_t due);
  // Returns the commands that remove expired receipts.
  std::deque<record::Command> sweep(const record::StateReader& view) const;
  void finish_chore(std::uint64_t ticket, const std::optional<Error>& error);

  const ShardOptions options_;
  // The collection that stores the kind's messages, timers and receipts.
  const std::string collection_;
  Records& records_;
  Program& program_;
  const sys::Clock& clock_;
  // Reads the change feed, and builds the commands that route followed changes.
  Following following_;
  // Generates the sort keys of the messages that this shard stores.
  Sequence sequence_;

  Mailboxes mailboxes_;
  std::deque<Box> ready_;
  std::multimap<MonotonicTime, Box> sleeping_;
  std::map<std::uint64_t, Batch> batches_;  // The batches in flight, by ticket.
  // The name and time of each stored message or timer that is in a mailbox.
  std::unordered_map<std::string, std::uint64_t> loaded_;
  std::size_t calls_ = 0, call_bytes_ = 0;
  std::uint64_t group_tickets_ = 0;
  MonotonicTime serial_until_;  // Until this time, at most one batch is in flight.

  // A chore is a maintenance command that holds no turns. It declares collections, routes followed
  // changes or removes old receipts. At most one chore of each kind is in flight, and the kind
  // serves as its ticket.
  enum ChoreKind : std::uint8_t { declaring, routing, sweeping, chore_kinds };
  struct Chore {
    std::deque<record::Command> commands;  // The commands that have not been submitted yet.
    bool is_in_flight = false;
    std::string problem;

    bool is_ready() const { return !commands.empty() && !is_in_flight; }
  };
  std::vector<Chore> chores_ = std::vector<Chore>(chore_kinds);
  std::uint64_t tickets_ = chore_kinds;
  Following::Tally routing_tally_;  // That of the pending routing command.

  // The time since which this shard has waited for the first shard to use the same follow rules.
  std::optional<MonotonicTime> rules_differ_since_;
  std::string rule_problem_;
  // The methods with which the timers were last compared, and a timer that names none of them.
  std::set<std::string> checked_methods_;
  std::string orphaned_timer_;
  std::uint32_t unchecked_slot_ = mail::slots;  // The slot at which that comparison continues.
  // `is_loading_` is true while a follow rule receives the existing records. No message may run
  // then.
  bool is_set_up_ = false, is_behind_feed_ = false, is_loading_ = false;
  // The slot (hash bucket of actors) at which the last scan started, as an index among this shard's
  // slots.
  std::uint32_t scans_ = 0;
  record::Revision routed_ = 0;  // All followed changes up to this revision have been routed.
  // A read barrier waits until the replica has every acknowledged write. One barrier serves all
  // calls that have arrived before it. These fields hold the number of barriers and the revision at
  // the last one.
  std::uint64_t barriers_ = 0;
  record::Revision barrier_revision_ = 0;
  // The slots (hash buckets of actors) that had messages at the last barrier.
  std::bitset<mail::slots> barrier_slots_;
  // After a failed barrier, no other is attempted before this time.
  MonotonicTime barrier_after_;
  // True if blocked actors have used up the limit on loaded messages, so that no more can be
  // loaded.
  bool is_clogged_ = false;
  std::size_t dead_letters_ = 0;
  mail::LetterLines letters_;  // The dead letters, including those that are being committed.
  std::uint64_t last_letter_millis_ = 0;
  std::uint64_t next_timer_millis_ = never_millis;
  // The earliest due time of any timer, including the loaded timers.
  std::uint64_t first_timer_millis_ = never_millis;
  Millis lag_{0}, timer_lag_{0};
  Report report_;
};

}  // namespace mainstay::actor
