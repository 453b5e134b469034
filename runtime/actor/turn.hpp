// One turn: gives a message and the state to the program, answers its reads, checks its effects and
// writes them into a draft. docs/formats/actors.md describes what the two sides exchange. Pure.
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

// The user's handlers.
class Program {
 public:
  using Reader = std::function<json::Value(const json::Value& request)>;

  virtual ~Program() = default;
  virtual bool is_ready() const = 0;
  virtual const std::set<std::string>& methods() const = 0;
  // Identifies the running code. It is empty if that is unknown.
  virtual std::string code_hash() const { return {}; }
  // Returns the message that ends the turn. The error unavailable means that the turn never began.
  // Any other error is the turn's fault.
  virtual Result<json::Value> run(const json::Value& turn, const Reader& read) = 0;

  // Whether can_group() holds for any method.
  virtual bool has_groups() const { return false; }
  // Whether the method's turns are likely to read nothing.
  virtual bool can_group(const std::string& /*method*/) const { return false; }
  // Returns the messages that end the first few turns, with null for a turn that needs a read. If
  // the program dies, no turn is at fault.
  virtual json::Array run_group(json::Array&& /*turns*/) { return {}; }
};

// Numbers the messages of one runner. A runner has seen the stamps of all commits of its
// predecessors, so a sender's messages keep their order when its shard moves, whatever the clocks.
class Sequence {
 public:
  void witness(HlcStamp stamp) { stamp_ = std::max(stamp_, stamp); }
  mail::Order next() { return {stamp_.millis, stamp_.counter, ++count_}; }

 private:
  HlcStamp stamp_;
  std::uint64_t count_ = 0;
};

using Counts = std::map<std::string, std::uint64_t>;

struct TurnResult {
  enum class End : std::uint8_t {
    done,
    refused,      // Another attempt would end in the same way.
    failed,       // The handler threw, crashed or exceeded a limit.
    postponed,    // Something that the turn needs is missing for now.
    interrupted,  // The program had ended before the turn.
  };
  End end = End::done;
  Error error = {};
  std::string reply = "null";
  Counts counts = {};
  std::optional<std::uint64_t> timer_millis = {};  // The earliest timer that it has set.
};

struct TurnContext {
  const std::string& kind;
  Program& program;
  Sequence& sequence;
  std::uint64_t now_millis;
};

// What a group has returned for a turn, and the time that the turn was given.
struct TurnAhead {
  json::Value last;  // If it is null, the program must still run the turn.
  std::uint64_t now_millis = 0;
};

// The message that begins a turn.
json::Value turn_request(const std::string& kind, const mail::Row& message, const Bytes& state,
                         std::uint64_t now_millis);
// Unless the turn is done, the caller must discard the draft's writes.
TurnResult run_turn(TurnContext context, const mail::Row& message, Draft& draft,
                    TurnAhead ahead = {});
// Errors: not_found, with the methods that exist.
Result<void> check_known(const std::string& kind, const Program& program,
                         const std::string& method);
// Derives an ID from the message alone. If two regions run the same turn, its ledger entries and
// messages therefore merge.
std::string derived_id(const std::string& kind, const mail::Row& message);

}  // namespace mainstay::actor
