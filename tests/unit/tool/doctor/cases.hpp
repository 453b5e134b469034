// Test cases for `mainstay doctor`. Each case changes one thing in a healthy cluster, and lists the
// findings that the doctor must report.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "tests/unit/tool/doctor/healthy.hpp"

namespace mainstay::tool::doctor {

struct Case {
  const char* title;
  std::function<void(Evidence&)> change;
  std::vector<std::string> conditions;  // The expected findings, in the order reported.
  const char* evidence;                 // Text that the first finding's evidence must contain.
};

// Returns the cases about node reachability, membership, replication and pruning.
std::vector<Case> cluster_cases();
// Returns the cases about the adapters of the integration hub.
std::vector<Case> adapter_cases();

inline void each_view(Evidence& evidence, const std::function<void(ClusterView&)>& change) {
  for (NodeSeen& node : evidence.nodes)
    for (const auto view : {&node.view, &node.before})
      if (*view) change(**view);
}

inline HostSeen& host(Evidence& evidence) {
  return evidence.hosts.at(0);
}

inline config::Config& config_of(Evidence& evidence) {
  return *host(evidence).config;
}

inline void stop_the_node(Evidence& evidence) {
  host(evidence).directory->locked = false;
  host(evidence).answers = 0;
}

}  // namespace mainstay::tool::doctor
