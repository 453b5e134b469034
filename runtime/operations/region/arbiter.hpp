// A region's protocol with the arbiter, which is any Mainstay cluster at a third site. The arbiter
// holds one record for the pair of regions, and both regions update it with conditional writes. The
// record has a liveness counter for each region, and can mark one region as lost.
//
// A region needs a lease to use its homes (rights to write). Incrementing its counter allows it to
// renew that lease. If the other region (the peer) stops doing so, this region marks it as lost and
// takes over its homes.
//
// This class does no I/O, so its caller makes the calls. The rules are in
// docs/design.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "runtime/operations/region/replicator.hpp"
#include "runtime/operations/region/rows.hpp"

namespace mainstay::region {

// A linearizable read of the record `key`, or a conditional write to it.
struct ArbiterCall {
  std::string key;
  std::string value = {};  // The value to write, or empty for a read.
  // The version that the record must have for a write, or 0 if it must not exist.
  record::Version version = 0;
};
// The result of a call. After a read, it holds the record. Both fields are empty after a write, or
// if the record does not exist. A write whose condition fails yields the error precondition_failed
// instead.
struct ArbiterAnswer {
  record::Version version = 0;
  std::string value = {};
};

// The result of one round, which is one read and update of the arbiter's record.
struct Verdict {
  // The ID of the arbiter's record. A record that is created again has a different ID.
  std::string arbiter;
  record::Revision asked_at = 0;  // This region's revision before the round.
  bool is_granted = false;        // False if the peer has marked this region as lost.
  bool must_take_over = false;    // True if this region has marked the peer as lost.
  // True if an operator has forced a take-over, and this round has recorded that take-over at the
  // arbiter. The row that overrides the arbiter can then be removed.
  bool ends_override = false;
};

// Runs the rounds with the arbiter. A round reads the record, and writes it back with this region's
// counter incremented.
class ArbiterRounds {
 public:
  // Starts a round, unless one is running.
  void begin();
  // Returns the call that the caller must make next, if there is one. Report its result with
  // on_answer().
  std::optional<ArbiterCall> next_call(const Moment& moment);
  void on_answer(Result<ArbiterAnswer> answer);

  // Returns whether the peer holds a home (a right to write), but has reached neither this region
  // nor the arbiter for a full lease period. This region may still be able to fetch the peer's
  // changes.
  bool is_peer_cut_off(const Moment& moment) const;

  // Returns each verdict only once.
  std::optional<Verdict> take_verdict() { return std::exchange(verdict_, std::nullopt); }
  // Returns whether any round has ended with a verdict or a fault.
  bool has_result() const { return fault_ || !last_arbiter_.empty(); }
  const std::optional<Fault>& fault() const { return fault_; }
  // Returns Verdict::arbiter of the last round that had a verdict, or an empty string.
  const std::string& last_arbiter() const { return last_arbiter_; }
  // Returns the reason why this region would not take over from a lost peer, as of the last round.
  const std::optional<Fault>& obstacle() const { return obstacle_; }
  // Returns the peer's counter as of the last time when this region was up to date with the peer's
  // writes. The caller stores it in the region service's Report (rows.hpp), from which it is
  // restored after a restart.
  const std::optional<InStep>& in_step() const { return in_step_; }

 private:
  // A round passes through these stages in order. In `due`, the read has yet to be sent. In `read`,
  // the record has arrived and the write has yet to be decided.
  enum class Stage : std::uint8_t { idle, due, reading, read, writing };

  // Evaluates the record that has been read. Returns the write, or nullopt if the round ends
  // without a write.
  std::optional<ArbiterCall> decide(const Moment& moment);
  // Returns whether the peer's lease has certainly expired and the peer holds a home. It updates
  // `watched_` and its times, so it must be called in each round.
  bool is_peer_gone(const Moment& moment, const std::string& arbiter, std::uint64_t peer_counter);
  // Updates `renewals_` and `renewals_since_`, which is_peer_cut_off() evaluates.
  void watch_renewals(const Moment& moment, std::uint64_t peer_counter);
  // Updates `in_step_` and `obstacle_`. `seen` holds the peer's current counter.
  void check_fitness(const Moment& moment, const InStep& seen);
  // Ends the round. It yields a verdict if there is no fault, or if this region is marked as lost.
  void finish(std::optional<Fault> fault);

  Stage stage_ = Stage::idle;
  // The number of reads in this round. A write that conflicts with the peer's write causes another
  // read.
  int attempts_ = 0;
  ArbiterAnswer read_;
  Verdict pending_;  // Becomes the verdict if the write succeeds.
  std::optional<Verdict> verdict_;
  std::optional<Fault> fault_;
  std::string last_arbiter_;
  std::optional<Fault> obstacle_;
  std::optional<InStep> in_step_;
  // The values that change while the peer is alive: the ID of the arbiter's record, the peer's
  // counter in it, and the merged position of the peer's commits.
  std::tuple<std::string, std::uint64_t, record::Revision> watched_;
  MonotonicTime watched_since_{};  // When `watched_` last changed.
  MonotonicTime watched_at_{};     // When the arbiter's record was last read.
  // The values that change while the peer can renew its lease: its counter at the arbiter, and the
  // revision that it has acknowledged.
  std::pair<std::uint64_t, record::Revision> renewals_;
  MonotonicTime renewals_since_{};  // When `renewals_` last changed.
};

}  // namespace mainstay::region
