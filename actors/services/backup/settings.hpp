// What the definitions of the services backup and drill say.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/services/backup/schedule.hpp"
#include "runtime/backup/format/keys.hpp"
#include "runtime/backup/places/place.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/limits.hpp"

namespace mainstay::services {

// A repository as hub-backups and hub-drills name it: buckets of two servers may have the same
// name.
std::string name_of(const backup::PlaceOptions& place);

struct BackupSettings {
  backup::PlaceOptions place;
  std::vector<backup::Recipient> recipients;
  Schedule full, increment;
  Millis log_every{};

  // Errors: invalid_argument, naming the setting and what is expected.
  static Result<BackupSettings> parse(const json::Value& settings);
};

struct DrillSettings {
  backup::PlaceOptions place;
  std::vector<backup::SecretKey> keys;
  Schedule at;

  // Errors: as above; the key must be there.
  static Result<DrillSettings> parse(const json::Value& settings);
};

// What tests put in the place of the world.
struct Outside {
  std::function<Result<std::unique_ptr<backup::Place>>(const backup::PlaceOptions&)> open_place =
      backup::open_place;
  bool threads = true;
  bool lists_repository = true;                        // see lister.hpp
  std::uint64_t left_free_bytes = 2048 * limits::mib;  // by a drill
  // A restore may replay so many commits behind the last set.
  std::uint64_t replayed_max = 1'000'000;
  // The notes of which rows have changed since the full backup take about 170 bytes for a write.
  std::uint64_t tracked_bytes_max = 64 * limits::mib;
};

}  // namespace mainstay::services
