// Whether the cluster can go on to another version (runtime/record/versions/version.hpp). Pure.
#pragma once

#include <string>
#include <vector>

#include "runtime/replica/view.hpp"

namespace mainstay::replica {

// What stands in the way now, each by its name; empty: nothing. As the node of this view knows it:
// what the leader says counts.
std::vector<std::string> obstacles(const View& view, record::ClusterVersion to);

// Errors: conflict, with all of them.
Result<void> check_version(const View& view, record::ClusterVersion to);

}  // namespace mainstay::replica
