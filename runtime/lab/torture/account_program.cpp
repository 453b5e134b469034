// The actor program of the torture test's accounts (see accounts.hpp). A "turn" is one run of a
// handler. Each handler checks a guarantee of durable actors, such as the order of messages. On a
// violation, it rejects the message. That creates a dead letter, which the test finds later.
#include <csignal>
#include <cstdint>
#include <string>

#include "runtime/actor/actor.hpp"
#include "runtime/lab/torture/accounts.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::torture {

namespace {

constexpr Millis account_timer_after{500};
// The worker process kills itself during the first transfer after this time, to test recovery from
// a crash in the middle of a turn.
constexpr Millis account_worker_lives{15'000};

// Adds `more` to a counter in the actor's state, and returns the new value.
std::int64_t add_to(actor::Turn& turn, const std::string& field, std::int64_t more) {
  turn.state.set(field, turn.state.integer(field, 0) + more);
  return turn.state.integer(field);
}

// Tests the isolation of turns. All accounts compete for one dock, which at most one may have
// booked. A booking is a separate record in the same collection as the actors' states.
void book_or_free_dock(actor::Turn& turn) {
  const auto bookings = turn.list(account_kind, "dock/");
  if (bookings.size() > 1) turn.refuse("two turns found the dock free, and both booked it");
  if (bookings.empty())
    turn.put(account_kind, "dock/" + turn.key, true);
  else
    turn.remove(account_kind, bookings.begin()->first);
}

// Debits the account, sends the amount to another account, and replies with the number of this
// call. The messages to each receiver are numbered, so that the receiver can detect a gap. Each
// call sets its own "tick" timer, which must fire once. It also replaces or cancels the single
// "idle" timer, which may therefore fire only for the latest call.
void on_transfer(actor::Turn& turn) {
  const std::string to = turn.body.text("to");
  const std::int64_t amount = turn.body.integer("amount"), number = add_to(turn, "calls", 1);
  add_to(turn, "balance", -amount);
  turn.send(account_kind, to, "credit",
            {{"amount", amount}, {"number", add_to(turn, "to " + to, 1)}});
  const WallTime due = turn.now + account_timer_after;
  turn.set_timer("tick/" + std::to_string(number), due, {{"due", due}});
  if (number % 3 == 0)
    turn.cancel_timer("idle");
  else
    turn.set_timer("idle", due, {{"number", number}});
  turn.reply(number);
}

}  // namespace

int serve_accounts() {
  actor::Kind kind{account_kind};
  kind.on("transfer", [dies = sys::monotonic_now() + account_worker_lives](actor::Turn& turn) {
    on_transfer(turn);
    if (sys::monotonic_now() > dies) std::raise(SIGKILL);
  });
  kind.on("credit", [](actor::Turn& turn) {
    if (add_to(turn, "from " + turn.sender, 1) != turn.body.integer("number"))
      turn.refuse("a message was lost, repeated or overtaken");
    add_to(turn, "balance", turn.body.integer("amount"));
    add_to(turn, "credits", 1);
    book_or_free_dock(turn);
  });
  kind.on("tick", [](actor::Turn& turn) {
    if (turn.now < turn.body.time("due")) turn.refuse("a timer fired early");
    add_to(turn, "ticks", 1);
  });
  kind.on("idle", [](actor::Turn& turn) {
    if (turn.body.integer("number") != turn.state.integer("calls"))
      turn.refuse("a timer fired after it was replaced or cancelled");
  });
  return actor::serve({kind});
}

}  // namespace mainstay::torture
