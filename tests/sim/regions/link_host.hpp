// Simulates the `region` service of one site, which replicates from the other region. It runs the
// real region::Link over a network with cuts, delays and losses, and it applies some commands late
// or twice.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "runtime/operations/region/link.hpp"
#include "runtime/operations/region/source.hpp"
#include "tests/sim/regions/site.hpp"

namespace mainstay::sim::regions {

// The arbiter's records, by key. The arbiter runs at a third site.
using Arbiter = std::map<std::string, region::ArbiterAnswer>;

class LinkHost {
 public:
  // `arbiter` is null if the region has none.
  LinkHost(Stage& stage, Site& site, Arbiter* arbiter);

  // Does all work that is due. `peer` is null while there is no other region.
  void step(Site* peer);
  // Restarts the service, as when it moves to another node. Commands that the previous instance
  // proposed can still be applied.
  void restart();
  // Stops the service with its whole site. Pending commands are lost.
  void stop();

  bool is_peer_cut = false;  // If true, requests for pages of changes get no response.
  bool is_arbiter_cut = false;

 private:
  struct Poll {
    std::uint64_t ticket = 0;
    region::PageSource source;
  };

  bool deliver_answers();
  void answer(Millis delay, std::function<void()> deliver);
  Millis network_delay();
  void begin_poll(region::Fetch fetch, Site* peer);
  void continue_poll(Site* peer, bool is_over);
  Result<record::Outcome> propose(record::Command command);
  void call_arbiter(const region::ArbiterCall& call);
  Result<region::ArbiterAnswer> run_at_arbiter(const region::ArbiterCall& call);

  Stage& stage_;
  Site& site_;
  Arbiter* const arbiter_;
  std::optional<region::Link> link_;
  std::optional<Poll> poll_;  // The long-poll request that is waiting at the peer.
  std::multimap<Millis, std::function<void()>> answers_;
  std::multimap<Millis, record::Command> late_commands_;
};

}  // namespace mainstay::sim::regions
