// The parsed settings of the backup service and the drill service.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/backup/schedule.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/operations/backup/format/keys.hpp"
#include "runtime/operations/backup/storage/storage.hpp"

namespace mainstay::services {

// Returns the repository's name as it is stored in the services' status rows (the collections
// hub-backups and hub-drills). It includes the S3 endpoint, because buckets on two servers may have
// the same name.
std::string name_of(const backup::StorageOptions& storage);

struct BackupSettings {
  backup::StorageOptions storage;
  // The public keys with which the backups are encrypted.
  std::vector<backup::Recipient> recipients;
  // The schedules for full and differential backups.
  Schedule full, increment;
  // The interval at which the log is archived.
  Millis log_every{};
  // The retention period. Without it, the service deletes no backups.
  std::optional<std::chrono::days> keep;

  // Errors: invalid_argument, with a message that names the setting and the expected value.
  static Result<BackupSettings> parse(const json::Value& settings);
};

struct DrillSettings {
  backup::StorageOptions storage;
  // The private keys that decrypt the backups.
  std::vector<backup::SecretKey> keys;
  Schedule at;

  // Errors: invalid_argument for an invalid setting, or if the private key file cannot be read.
  static Result<DrillSettings> parse(const json::Value& settings);
};

// The dependencies and limits of the backup and drill services that tests replace.
struct Outside {
  std::function<Result<std::unique_ptr<backup::Storage>>(const backup::StorageOptions&)>
      open_storage = backup::open_storage;
  // If false, background work runs without separate threads.
  bool threads = true;
  // Enables the periodic listing (lister.hpp) and rereading (verifier.hpp).
  bool lists_repository = true;
  // The disk space that a drill must leave free.
  std::uint64_t left_free_bytes = 2048 * limits::mib;
  // Once a restore would have to replay this many commits after the last backup, the service makes
  // a differential backup.
  std::uint64_t replayed_max = 1'000'000;
  // The size limit for tracking the rows that have changed since the full backup. Each write takes
  // about 170 bytes.
  std::uint64_t tracked_bytes_max = 64 * limits::mib;
};

}  // namespace mainstay::services
