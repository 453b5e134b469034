// The settings that locate a backup repository. A backup service's definition and the tool's
// context file use the same names.
#pragma once

#include <string>

#include "runtime/operations/backup/storage/storage.hpp"

namespace mainstay::tool {

struct RepositorySetting {
  const char* name;
  std::string backup::StorageOptions::*member;
  bool is_file = false;  // True if the value is the path of a file.
};

inline constexpr RepositorySetting repository_settings[] = {
    {"sftp_key", &backup::StorageOptions::key_file, true},
    {"sftp_known_hosts", &backup::StorageOptions::known_hosts, true},
    {"s3_ca", &backup::StorageOptions::ca_file, true},
    {"s3_credentials", &backup::StorageOptions::credentials_file, true},
    {"s3_endpoint", &backup::StorageOptions::endpoint},
    {"s3_region", &backup::StorageOptions::region},
    {"s3_profile", &backup::StorageOptions::profile},
    {"s3_addressing", &backup::StorageOptions::addressing},
    {"s3_proxy", &backup::StorageOptions::proxy},
    {"repository", &backup::StorageOptions::url}};

}  // namespace mainstay::tool
