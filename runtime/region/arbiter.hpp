// A region's dealings with the arbiter, which is any cluster at a third site. It holds one record
// for the pair, and both regions change it with conditional writes. Passive. The rules are in
// docs/decisions/0019-region-link.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "runtime/region/replicator.hpp"
#include "runtime/region/rows.hpp"

namespace mainstay::region {

// A linearizable read of the record `key`, or a conditional write to it.
struct ArbiterCall {
  std::string key;
  std::string value = {};       // to write; empty for a read
  record::Version version = 0;  // that the record must have for a write; 0: it must not exist
};
// The record that was read. Both members are empty if there is none, and after a write. A write
// whose condition fails is the error precondition_failed.
struct ArbiterAnswer {
  record::Version version = 0;
  std::string value = {};
};

// The result of one round.
struct Verdict {
  std::string arbiter;            // identifies the record; a record that is created again differs
  record::Revision asked_at = 0;  // this region's revision before the round
  bool is_granted = false;        // false: the peer has marked this region as lost
  bool must_take_over = false;    // this region has marked the peer as lost
  bool ends_override = false;     // the record now reflects an operator's take-over
};

// A round reads the record and writes it back with this region's counter raised.
class ArbiterRounds {
 public:
  // Starts a round, unless one is running.
  void begin();
  std::optional<ArbiterCall> next_call(const Moment& moment);
  void on_answer(Result<ArbiterAnswer> answer);

  // Whether the peer holds a home, but for a whole lease has reached neither this region nor the
  // arbiter. Its pages may still arrive.
  bool is_peer_cut_off(const Moment& moment) const;

  // Each verdict is returned once.
  std::optional<Verdict> take_verdict() { return std::exchange(verdict_, std::nullopt); }
  bool has_result() const { return fault_ || !last_arbiter_.empty(); }
  const std::optional<Fault>& fault() const { return fault_; }
  // Verdict::arbiter of the last round that had a verdict, or empty.
  const std::string& last_arbiter() const { return last_arbiter_; }
  // Why this region would not take over from a lost peer, as of the last round.
  const std::optional<Fault>& obstacle() const { return obstacle_; }
  // To be stored in the report, where the rounds find it after a restart.
  const std::optional<InStep>& in_step() const { return in_step_; }

 private:
  enum class Stage : std::uint8_t { idle, due, reading, read, writing };

  std::optional<ArbiterCall> decide(const Moment& moment);
  bool is_peer_gone(const Moment& moment, const std::string& arbiter, std::uint64_t peer_counter);
  void watch_renewals(const Moment& moment, std::uint64_t peer_counter);
  void check_fitness(const Moment& moment, const InStep& seen);
  void finish(std::optional<Fault> fault);

  Stage stage_ = Stage::idle;
  int attempts_ = 0;
  ArbiterAnswer read_;
  Verdict pending_;  // holds if the write succeeds
  std::optional<Verdict> verdict_;
  std::optional<Fault> fault_;
  std::string last_arbiter_;
  std::optional<Fault> obstacle_;
  std::optional<InStep> in_step_;
  // The peer's signs of life: a record, its counter there, and the position of its pages.
  std::tuple<std::string, std::uint64_t, record::Revision> watched_;
  MonotonicTime watched_since_{};  // unchanged since then
  MonotonicTime watched_at_{};     // the last read
  // The signs that the peer can renew its lease: its counter, and what it has acknowledged.
  std::pair<std::uint64_t, record::Revision> renewals_;
  MonotonicTime renewals_since_{};  // unchanged since then
};

}  // namespace mainstay::region
