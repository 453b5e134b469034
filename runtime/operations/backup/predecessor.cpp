#include "runtime/operations/backup/predecessor.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/operations/backup/lineage.hpp"
#include "runtime/operations/backup/repository.hpp"

namespace mainstay::backup {

namespace {

std::string name_of_this_host() {
  constexpr std::size_t host_name_bytes_max = 256;
  return sys::read_text_file("/proc/sys/kernel/hostname", host_name_bytes_max).value_or("");
}

// A folder that cannot be read belongs to another user, and thus to another cluster.
bool has_run_with(Storage& storage, ClusterId cluster, const std::string& member,
                  const std::vector<std::string>& recipients) {
  const auto claims = read_other_claims(storage, cluster, "").value_or(ClaimsByService{});
  return std::ranges::any_of(claims, [&](const auto& one) {
    const Claim& claim = one.second;
    return claim.recipients == recipients && std::ranges::count(claim.members, member) != 0;
  });
}

}  // namespace

std::string member_fingerprint(NodeId node, const std::string& peer_address, std::size_t members,
                               const sys::Path& data_directory) {
  std::string text = fmt::format("{} {}", node.value, peer_address);
  if (members <= 1) text += fmt::format(" {} {}", name_of_this_host(), data_directory.string());
  return hex_of(xxh3_128(text));
}

Result<std::optional<ClusterId>> find_predecessor(Storage& storage, const std::string& member,
                                                  const std::vector<std::string>& recipients) {
  TRY_ASSIGN(std::vector<ClusterId> candidates, list_clusters(storage));
  std::erase_if(candidates,
                [&](ClusterId id) { return !has_run_with(storage, id, member, recipients); });
  if (candidates.empty()) return std::optional<ClusterId>{};
  const auto all = survey_clusters(storage);
  // A candidate counts unless the repository proves that it has ended.
  if (!all) return std::optional{candidates.front()};
  for (const ClusterSeen& one : *all)
    if (one.has_backup && is_current(*all, one) && std::ranges::count(candidates, one.cluster) != 0)
      return std::optional{one.cluster};
  return std::optional<ClusterId>{};
}

}  // namespace mainstay::backup
