// Executes one turn, which is one run of a durable actor's handler. It passes a message and the
// actor's state to the program, serves the program's reads, validates the actions that it requests,
// and records them in a Draft. docs/formats/actors.md describes the protocol.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "runtime/actor/draft.hpp"
#include "runtime/base/json.hpp"
#include "runtime/cluster/mail.hpp"

namespace mainstay::actor {

namespace mail = cluster::mail;

// The interface to the user's handlers.
class Program {
 public:
  using Reader = std::function<json::Value(const json::Value& request)>;

  virtual ~Program() = default;
  virtual bool is_ready() const = 0;
  virtual const std::set<std::string>& methods() const = 0;
  // Returns a hash that identifies the running code, or "" if it is unknown.
  virtual std::string code_hash() const { return {}; }
  // Runs a turn and returns the program's final protocol message. The error unavailable means that
  // the turn never began. Any other error counts as a failure of the turn.
  virtual Result<json::Value> run(const json::Value& turn, const Reader& read) = 0;

  // Returns whether can_group() is true for any method.
  virtual bool has_groups() const { return false; }
  // Returns whether the method's turns are likely to read no records, so that several can be sent
  // at once.
  virtual bool can_group(const std::string& /*method*/) const { return false; }
  // Runs several turns at once, and returns their final protocol messages in order. The result may
  // cover only the first few turns, and has null for a turn that needs to read a record. If the
  // program dies, no turn counts as failed.
  virtual json::Array run_group(json::Array&& /*turns*/) { return {}; }
};

// Generates the sort order of the messages that one shard sends. The order starts with the newest
// commit timestamp that was passed to witness(). A shard that moves to another node first sees the
// commits that it made on the previous node. A sender's messages therefore keep their order, even
// if the nodes' clocks differ.
class Sequence {
 public:
  void witness(HlcStamp stamp) { stamp_ = std::max(stamp_, stamp); }
  mail::Order next() { return {stamp_.millis, stamp_.counter, ++count_}; }

 private:
  HlcStamp stamp_;
  std::uint64_t count_ = 0;
};

// The increments of the handler's own counters, by name.
using Counts = std::map<std::string, std::uint64_t>;

struct TurnResult {
  enum class End : std::uint8_t {
    done,
    // The handler has refused the message or found its body to be wrong, or a schema or a ledger's
    // limit has rejected the turn.
    refused,
    failed,       // Any other error, which corrected code may not have.
    deferred,     // The handler has called retry_later().
    postponed,    // Something that the turn needs is not available yet.
    interrupted,  // The program had exited before the turn began.
  };
  End end = End::done;
  Error error = {};
  std::string reply = "null";
  Counts counts = {};
  // The time in the queue of the earliest timer that the turn has set.
  std::optional<std::uint64_t> timer_millis = {};
  // The timers that the turn has set to a time that has passed, and those among them that a timer's
  // turn has set without advancing the due time.
  std::uint64_t overdue_timers = 0, repeated_timers = 0;
};

struct TurnContext {
  const std::string& kind;
  Program& program;
  Sequence& sequence;
  std::uint64_t now_millis;
};

// The result of a turn that was run in advance by Program::run_group(), and the time that was
// passed to it.
struct TurnAhead {
  json::Value last;  // The final protocol message. If it is null, the turn has yet to run.
  std::uint64_t now_millis = 0;
  Micros took{0};
};

// Returns the protocol message that starts a turn.
json::Value turn_request(const std::string& kind, const mail::Row& message, const Bytes& state,
                         std::uint64_t now_millis);
// Runs a turn. Unless the result is End::done, the caller must discard the draft's writes.
TurnResult run_turn(TurnContext context, const mail::Row& message, Draft& draft,
                    TurnAhead ahead = {});
// Errors: not_found, with a message that lists the existing methods.
Result<void> check_known(const std::string& kind, const Program& program,
                         const std::string& method);
// Returns an ID that depends only on the message. If two regions run the same turn, its ledger
// entries and messages thus get the same IDs and are merged.
std::string derived_id(const std::string& kind, const mail::Row& message);

}  // namespace mainstay::actor
