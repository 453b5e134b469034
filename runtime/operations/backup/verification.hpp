// Rereads a stored backup and the log that follows it, and compares the files with the checksums in
// the catalogue. It needs no private key. Missing files are not its subject, because a listing
// finds them more cheaply, and can tell them from an unmounted share or from pruning.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "runtime/operations/backup/format/set_name.hpp"
#include "runtime/operations/backup/storage/storage.hpp"

namespace mainstay::backup {

// What was found when one backup was last read back.
struct Verification {
  WallTime at{};
  std::string damage = {};  // Describes a damaged file of the backup itself, or is "".
  // The paths of the damaged log files between this backup and the next one.
  std::vector<std::string> damaged_log = {};
  // The number of log files in that range that a restore needs, but that have no checksum. Release
  // 0.9.0 did not record one for every file, and a node can fail before it has done so.
  std::uint64_t unchecked_log = 0;
};
// The results for one cluster, by SetName::text().
using Verifications = std::map<std::string, Verification>;

// Describes the known damage of a backup, or of its full backup if it is differential. Returns ""
// if there is none.
std::string damage_of(const SetName& set, const Verifications& known);

class Rereader {
 public:
  // Both arguments must outlive the object.
  Rereader(Storage& storage, const std::atomic<bool>& stopping)
      : storage_{storage}, stopping_{stopping} {}

  // Reads the backup's own files, and the log up to the backup `next`, or to its end if that is
  // unset. Returns nullopt if the backup has vanished, or is too old to have checksums. Errors:
  // those of Storage, and busy if `stopping` was set.
  Result<std::optional<Verification>> verify(const SetName& set, const std::optional<SetName>& next,
                                             WallTime now);
  // Returns the traffic so far. It includes an allowance for each request and each listed name.
  std::uint64_t bytes() const { return bytes_; }

 private:
  Result<void> count_file(std::uint64_t bytes);
  Result<void> check_log(const SetName& set, const std::optional<SetName>& next,
                         Verification& found);

  Storage& storage_;
  const std::atomic<bool>& stopping_;
  std::uint64_t bytes_ = 0;
};

}  // namespace mainstay::backup
