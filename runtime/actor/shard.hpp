// The scheduler for one shard of a durable actor kind. A turn is one run of an actor's handler. The
// Shard decides which turn runs next, which turns are committed together as a batch, and how to
// handle the outcome.
//
// It holds only the work that is ready to run, so an idle actor uses no memory, and the Shard can
// be destroyed at any time without losing stored work. It does no I/O of its own and is not
// thread-safe. "Mail" means an actor's stored messages.
//
//   shard.cpp         runs turns
//   shard_group.cpp   sends several turns to the program at once
//   shard_scan.cpp    finds stored messages and timers, and orders them
#pragma once

#include <algorithm>
#include <bitset>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "runtime/actor/follow.hpp"
#include "runtime/actor/turn.hpp"
#include "runtime/cluster/mail_order.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/wire/actor_frames.hpp"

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
    std::uint64_t ticket = 0;
    record::Command command;  // The caller must assign the operation ID.
  };
  // The counters and warnings since the last call of take_report().
  struct Report {
    std::uint64_t turns = 0, failures = 0, repeats = 0, skipped = 0;
    Millis timer_lateness{0};
    Counts counts;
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
  // Returns the reason why some work cannot proceed, or "".
  std::string stuck() const;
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
    std::uint32_t failures = 0;
    bool runs_alone = false;   // True after a batch that contained the item was rejected.
    bool is_in_doubt = false;  // True if an earlier command with this item may still commit.
    std::optional<Error> rejection = {};  // Why the cluster rejected the item's turn.
    std::uint64_t group_ticket = 0;  // 0 until the item has been sent to the program in a group.
    // The results of the item's last turn, which are reported only after the commit.
    wire::ActorReply reply = {};
    Counts counts = {};
    std::string warning = {};
    std::uint64_t timer_millis = never_millis;
    bool has_run = false;
    Draft::Extent extent = {};
    // True if the call stops waiting for timers, because a timer keeps firing without advancing its
    // due time.
    bool passes_timers = false;
    std::uint64_t barriers = 0;  // The number of read barriers completed before the call arrived.
    // The call runs after the actor's messages up to this revision. It is 0 until the revision is
    // known.
    record::Revision awaited = 0;
    bool has_mail = false;  // True once those messages have run.
  };
  // The queue of one actor. Each mailbox is in exactly one of `ready_`, `sleeping_` and `batches_`.
  struct Mailbox {
    std::deque<Item> items;
    std::size_t submitted = 0;  // This many items at the front are in a batch.
    std::uint32_t conflicts = 0;
    Millis pause{0};    // The delay before the next turn.
    Millis backoff{0};  // The last delay that `obstacle` has caused.
    // The reason why the first item cannot run, or empty.
    std::string obstacle;
    MonotonicTime wakes_at;
  };
  using Mailboxes = std::map<std::string, Mailbox, std::less<>>;
  using Box = Mailboxes::iterator;
  struct Batch {
    std::vector<Box> boxes;
    std::size_t turns = 0;
    bool is_closed = false;
    MonotonicTime closes_at;
  };
  struct Prepared {
    Draft draft;
    TurnAhead ahead;
  };
  using Group = std::map<std::uint64_t, Prepared>;  // The key is Item::group_ticket.
  struct SlotScan;

  std::uint64_t now_millis() const { return sys::millis_of(clock_.wall()); }
  Box mailbox(std::string_view key);
  bool is_blocked(std::string_view key) const;
  Result<void> admit(const wire::ActorCall& call) const;
  void fill(Batch& batch, Draft& draft, Group& group, Box box);
  static mail::Row message_of_call(const Item& item);
  bool is_due(const Item& item, const mail::Row& message) const;
  // These three functions return false if the turn must be retried soon. An error means that the
  // turn is blocked.
  Result<bool> run_call(Item& item, Draft& draft, TurnAhead& ahead);
  Result<bool> run_stored(Item& item, Draft& draft, TurnAhead& ahead);
  Result<bool> attempt(Item& item, mail::Row& message, Draft& draft, TurnAhead& ahead);
  Result<void> answer(const Item& item, const mail::Row& request, Draft& draft);
  Result<void> make_dead_letter(Item& item, mail::Row message, Draft& draft);
  Result<void> overtake_letters(const Item& item, const mail::Row& message, Draft& draft) const;
  std::string describe(const mail::Row& message) const;
  void complete(Mailbox& box, const record::Outcome& outcome);
  void repeat(Mailbox& box, const Error& error, bool is_refusal, bool was_alone);
  void let_calls_pass(Mailbox& box) const;
  void obstruct(Mailbox& box, const Error& error);
  void forget(const Item& item);
  bool awaits_timer(Box box, Draft& draft) const;
  bool awaits_mail(Box box, Draft& draft);
  bool pass_barrier();
  void hold_call(Mailbox& box);
  std::uint64_t sent_millis(const std::string& name) const;
  bool is_after(const Item& item, std::uint64_t due) const;
  void yield_to_timer(Mailbox& box, std::uint64_t due);
  void schedule(Box box);
  void wake(std::string_view key);
  void warn(std::string text);

  std::optional<mail::Row> message_for_group(const Item& item, Draft& draft) const;
  Group run_group(Draft& draft);
  Prepared prepare(Group& group, Draft& draft, const Item& item);

  bool set_up(const record::StateReader& view);
  std::string agree_on_rules(const record::StateReader& view);
  void scan_messages(const record::StateReader& view, SlotScan& slot);
  void scan_timers(const record::StateReader& view, SlotScan& slot);
  bool add_message(std::string_view key, Item item);
  void add_timer(std::string_view key, std::string_view name, std::uint64_t due);
  std::deque<record::Command> sweep(const record::StateReader& view) const;
  void finish_chore(std::uint64_t ticket, const std::optional<Error>& error);

  const ShardOptions options_;
  // The collection that stores the kind's messages, timers and receipts.
  const std::string collection_;
  Records& records_;
  Program& program_;
  const sys::Clock& clock_;
  Following following_;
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
  std::vector<std::string> skipped_;  // The records that the pending routing command skips.

  std::optional<MonotonicTime> rules_differ_since_;
  std::string rule_problem_;
  bool is_set_up_ = false, is_behind_feed_ = false, is_loading_ = false;
  std::uint32_t scans_ = 0;
  record::Revision routed_ = 0;  // All followed changes up to this revision have been routed.
  // One read barrier serves all calls that have arrived before it.
  std::uint64_t barriers_ = 0;
  record::Revision barrier_revision_ = 0;
  // The slots (hash buckets of actors) that had messages at the last barrier.
  std::bitset<mail::slots> barrier_slots_;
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
