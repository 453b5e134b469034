// Connections to both regions of a pair, for the commands that need both.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "runtime/tool/region/region_status.hpp"

namespace mainstay::tool {

// The command-line options that say how to reach the other region, which is called the peer.
struct PeerOptions {
  std::vector<std::string> endpoints;
  std::string context, ca, token_file;
  // The value of --wait-max, which limits each wait for a region.
  std::string wait_max = "2m";
};
void add_peer_options(CLI::App* command, PeerOptions& options);

// The connection to one region, with that region's name.
struct Side {
  Run* run = nullptr;
  std::string name;

  Result<RegionStatus> status() const;
};

class RegionPair {
 public:
  // Connects to the local region and to its peer. `run` must outlive the result. Fails with
  // `conflict` if the two clusters are not paired with each other.
  static Result<RegionPair> open(Run& run, const PeerOptions& options);

  // here() is the local region, which the tool's ordinary options select. there() is its peer.
  const Side& here() const { return here_; }
  const Side& there() const { return there_; }

  // Waits until the region's status satisfies `is_reached`. `goal` completes the error message
  // "region north did not …". Fails with `deadline_exceeded` after --wait-max, or with
  // `unavailable` after a signal (see held_signals.hpp).
  Result<void> wait_for(const Side& side, const std::string& goal,
                        const std::function<bool(const RegionStatus&)>& is_reached) const;
  // Waits until each region has merged all writes that the other region had committed at the time
  // of the call.
  Result<void> catch_up() const;
  // After this call, a signal such as Ctrl-C that HeldSignals has deferred does not interrupt
  // wait_for().
  void ignore_signals() { stops_on_signal_ = false; }

 private:
  std::unique_ptr<Run> peer_run_;
  Side here_, there_;
  Millis wait_max_{};
  bool stops_on_signal_ = true;
};

}  // namespace mainstay::tool
