// Test data for the upgrade API: three nodes that run release 0.9.0 and have release 0.9.1
// installed.
#pragma once

#include "runtime/operations/upgrade/plan.hpp"
#include "tests/unit/api/hub_rows.hpp"

namespace mainstay::api {

inline void fill_upgrade(FakeBackend& backend) {
  backend.declare(upgrade::rows, upgrade::declaration);
  for (std::uint64_t node = 1; node <= 3; ++node) {
    backend.cluster_view.members.emplace_back().id = NodeId{node};
    put_row(backend, upgrade::rows, upgrade::node_key(node),
            to_value(upgrade::Host{.node = node,
                                   .release = "0.9.0",
                                   .installed = {"0.9.0", "0.9.1"},
                                   .ready_since = 1'700'000'000'000}));
  }
  backend.cluster_view.leader = NodeId{1};
}

// Stores an upgrade in which all nodes run the new release. It waits for an operator to finalize it
// or roll it back.
inline void open_upgrade(FakeBackend& backend) {
  upgrade::Plan plan;
  plan.number = plan.since = 1'700'000'000'000;
  plan.from = "0.9.0";
  plan.to = "0.9.1";
  plan.state = upgrade::State::soaking;
  plan.order = {2, 3, 1};
  plan.moved = 3;
  put_row(backend, upgrade::rows, upgrade::plan_key, to_value(plan));
}

}  // namespace mainstay::api
