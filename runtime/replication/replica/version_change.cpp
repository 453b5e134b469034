#include "runtime/replication/replica/version_change.hpp"

#include <fmt/format.h>

#include "runtime/base/mutant.hpp"

namespace mainstay::replica {

std::vector<std::string> obstacles(const View& view, record::ClusterVersion to) {
  std::vector<std::string> found;
  for (const consensus::Member& member : view.status.membership.members) {
    const auto peer = view.connected.find(member.id);
    if (peer == view.connected.end())
      found.push_back(fmt::format("node {} is not connected", to_string(member.id)));
    else if (peer->second < to && !MUTANT(finalize_with_old_member))
      found.push_back(fmt::format("the release on node {} supports cluster versions only up to {}",
                                  to_string(member.id), peer->second));
  }
  if (!view.hashes_agree)
    found.emplace_back("the nodes do not hold identical data (their state hashes differ)");
  return found;
}

Result<void> check_version(const View& view, record::ClusterVersion to) {
  const std::vector<std::string> found = obstacles(view, to);
  if (found.empty()) return {};
  return fail(Errc::conflict, fmt::format("cannot change the cluster version to {}: {}", to,
                                          fmt::join(found, "; ")));
}

}  // namespace mainstay::replica
