// Detects that a local directory is under a mount point that has nothing mounted on it.
#pragma once

#include <filesystem>
#include <optional>
#include <set>
#include <string>

namespace mainstay::adapters {

class MountWatch {
 public:
  // Both files have the format of fstab(5). `configured` lists the expected mounts, and `mounted`
  // lists the actual ones.
  explicit MountWatch(std::string configured = "/etc/fstab",
                      std::string mounted = "/proc/self/mounts")
      : configured_{std::move(configured)}, mounted_{std::move(mounted)} {}

  // Returns a mount point at or above `directory` that is not mounted but should be. It should be
  // mounted if it is configured as a network share, or if it was mounted during an earlier call.
  std::optional<std::filesystem::path> missing_for(const std::filesystem::path& directory);
  // Whether any network share was configured at the last call of missing_for().
  bool has_configured_shares() const { return has_configured_shares_; }

 private:
  std::string configured_, mounted_;
  // The mount points that an earlier call of missing_for() found mounted at or above its directory.
  std::set<std::filesystem::path> seen_;
  bool has_configured_shares_ = false;
};

}  // namespace mainstay::adapters
