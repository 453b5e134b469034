// Checks whether the cluster can change to another cluster version
// (runtime/record/versions/version.hpp). Does no I/O.
#pragma once

#include <string>
#include <vector>

#include "runtime/replication/replica/view.hpp"

namespace mainstay::replica {

// Returns a description of each reason that currently prevents the change. The result is based on
// this node's view, and only the leader's result is authoritative.
std::vector<std::string> obstacles(const View& view, record::ClusterVersion to);

// Errors: conflict, listing all obstacles.
Result<void> check_version(const View& view, record::ClusterVersion to);

}  // namespace mainstay::replica
