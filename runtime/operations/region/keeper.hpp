// Maintains a region's lease, which is its time-limited permission to use its homes (rights to
// write). It commits the heartbeats that extend the lease. If the pair of regions has an arbiter (a
// third cluster), it also consults the arbiter, and takes over when the arbiter confirms that the
// other region (the peer) is lost. It does no I/O itself, and link.hpp describes how it is driven.
#pragma once

#include <optional>
#include <string_view>

#include "runtime/operations/region/arbiter.hpp"

namespace mainstay::region {

// The value of Pairing::arbiter while a region is in the process of giving up its arbiter. Until
// the peer has received this value, the peer may still take over with that arbiter's consent.
// During this time, only the peer's acknowledgements renew the lease.
inline constexpr std::string_view changing_arbiter = "changing";

class Keeper {
 public:
  explicit Keeper(bool has_arbiter) : has_arbiter_{has_arbiter} {}

  // Returns the next command to commit, if one is due. Call this only while no earlier command is
  // outstanding, and report the outcome of each with on_committed().
  std::optional<record::Command> next_command(const Moment& moment);
  void on_committed(const Result<record::Outcome>& outcome);
  MonotonicTime wake_at() const { return heartbeat_at_; }

  // These three functions pass the calls to the arbiter, and their results, to and from
  // ArbiterRounds.
  std::optional<ArbiterCall> next_call(const Moment& moment) { return rounds_.next_call(moment); }
  void on_arbiter(Result<ArbiterAnswer> answer) { rounds_.on_answer(std::move(answer)); }
  bool is_peer_cut_off(const Moment& moment) const { return rounds_.is_peer_cut_off(moment); }

  // Fills in the report's fields about the arbiter, as far as they are known.
  void fill(Report& report, const record::Pairing& pairing) const;

 private:
  // Returns the command that deletes the row with which an operator has overridden the arbiter,
  // once that row is no longer needed.
  std::optional<record::Command> end_override(const Moment& moment) const;
  // Returns the command that switches the pair to the default lease and silence times, which depend
  // on whether it has an arbiter. Times that an operator has set are kept.
  std::optional<record::Command> follow_defaults(const Moment& moment) const;
  record::Command heartbeat(const Moment& moment, const std::optional<Verdict>& verdict);
  // Returns the heartbeat of a region that is ending its use of an arbiter (see
  // `changing_arbiter`).
  record::Command leave_arbiter(const Moment& moment);

  const bool has_arbiter_;
  ArbiterRounds rounds_;
  std::optional<Verdict> verdict_;  // The arbiter's verdict, to be used by the next heartbeat.
  MonotonicTime heartbeat_at_{};
  bool is_beating_ = false;  // True if the outstanding command is a heartbeat.
  // Each committed heartbeat sets these two flags, so that end_override() and follow_defaults() are
  // tried once per heartbeat.
  bool may_end_override_ = false;
  bool may_set_times_ = false;
  // A revision at which Pairing::arbiter was already `changing_arbiter`, or 0.
  record::Revision changing_at_ = 0;
};

}  // namespace mainstay::region
