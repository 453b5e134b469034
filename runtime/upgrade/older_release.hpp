// The warnings that an operator must see before the nodes return to an older release.
#pragma once

#include <string>
#include <vector>

#include "runtime/cluster/coded_text.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::upgrade {

// Returns the warnings about a change from release `from` to release `to`. `peer_version` is the
// cluster version of the other region, or 0 if there is none.
std::vector<cluster::CodedText> older_release_warnings(const std::string& from,
                                                       const std::string& to,
                                                       record::ClusterVersion peer_version = 0);

}  // namespace mainstay::upgrade
