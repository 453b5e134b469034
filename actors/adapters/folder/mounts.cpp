#include "actors/adapters/folder/mounts.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include <mntent.h>

namespace mainstay::adapters {

namespace {

// Returns true if the fstab entry is a network share. Only such entries are checked for a missing
// mount, because the fstab of a container or a cloned machine often lists local disks that do not
// exist.
bool is_network_share(const mntent& entry) {
  const std::string_view type = entry.mnt_type;
  constexpr std::array types{"nfs", "cifs", "smb", "fuse", "sshfs", "davfs", "glusterfs", "ceph"};
  return ::hasmntopt(&entry, "_netdev") != nullptr ||
         std::ranges::any_of(types, [type](const char* each) { return type.starts_with(each); });
}

// Returns the mount points in a table, except the root. Returns nullopt if the table cannot be
// opened.
std::optional<std::set<std::filesystem::path>> mount_points_of(const std::string& table,
                                                               bool shares_only) {
  FILE* file = ::setmntent(table.c_str(), "re");
  if (file == nullptr) return std::nullopt;
  std::set<std::filesystem::path> points;
  mntent entry{};
  std::array<char, 8192> line{};
  while (::getmntent_r(file, &entry, line.data(), line.size()) != nullptr) {
    std::string point = entry.mnt_dir;
    while (point.ends_with('/')) point.pop_back();
    if (!point.empty() && (!shares_only || is_network_share(entry))) points.insert(point);
  }
  ::endmntent(file);
  return points;
}

}  // namespace

std::optional<std::filesystem::path> MountWatch::missing_for(
    const std::filesystem::path& directory) {
  std::error_code error;
  const std::string real = std::filesystem::weakly_canonical(directory, error).string() + "/";
  const auto is_above = [&real](const std::filesystem::path& point) {
    return real.starts_with(point.string() + "/");
  };
  const auto mounted = mount_points_of(mounted_, false);
  if (error || !mounted) return std::nullopt;
  auto needed = mount_points_of(configured_, true).value_or(decltype(seen_){});
  has_configured_shares_ = !needed.empty();
  needed.insert(seen_.begin(), seen_.end());
  for (const std::filesystem::path& point : needed)
    if (is_above(point) && !mounted->contains(point)) return point;
  for (const std::filesystem::path& point : *mounted)
    if (is_above(point)) seen_.insert(point);
  return std::nullopt;
}

}  // namespace mainstay::adapters
