// Implements `mainstay deploy --backup`, which defines the backup service in a deployment directory
// and manages its keys. The deployment directory (`folder`) is the local directory with a cluster's
// configuration files. A "share" is a backup repository in a directory that all hosts and this
// machine have mounted.
#pragma once

#include <string>
#include <vector>

#include "runtime/tool/backup/backup_sets.hpp"
#include "runtime/tool/deploy/deployed_site.hpp"

namespace mainstay::tool {

struct SiteBackup {
  std::string service;
  backup::StorageOptions storage;  // The repository, with file paths as this machine sees them.
  // The public keys with which the backups are encrypted.
  json::Array recipients;
};
// Returns the backup services that the deployment directory defines. The service that writes to
// `preferred` comes first, or else the service named "backup". Fails with `not_found` if there is
// none.
Result<std::vector<SiteBackup>> backups_in(const std::filesystem::path& folder,
                                           const backup::StorageOptions& preferred = {});
// Returns the first service of backups_in().
Result<SiteBackup> backup_in(const std::filesystem::path& folder,
                             const backup::StorageOptions& preferred = {});

// Checks the repository `storage` that --backup names. If the site backs up only to other
// repositories, this fails with `conflict`, because the user could mean either to add a repository
// or to replace one. As an exception, --restore and --join (`is_rebuilt`) may replace a site's only
// repository.
Result<void> check_repository_is_kept(const Run& run, const std::filesystem::path& folder,
                                      const backup::StorageOptions& storage, bool is_rebuilt);

// Defines the backup service in `folder`, keeps its other settings, and returns the files that were
// written. A new service gets the public keys of the deployment directory `peer`, or else two new
// keys.
//
// Credential files are copied to services/ unless their paths are already inside services/. If
// `folder` is a temporary copy for a dry run, those paths point into the real directory, which
// `original` must then name.
Result<std::vector<std::string>> define_backup(const backup::StorageOptions& storage,
                                               const std::filesystem::path& folder,
                                               const std::filesystem::path& peer,
                                               const std::filesystem::path& original = {});

// The options --keep and --drill, with which the backups look after themselves. An option that is
// not given leaves the definitions as they are. deploy_backup_care.cpp has their functions.
struct BackupCare {
  std::string keep = {};  // The retention period, such as "35d".
  bool drill = false;
};
// Applies the options to the service in `folder` that writes to `storage`, and returns the files
// that were written. A drill gets its own key, which the hosts receive.
Result<std::vector<std::string>> define_backup_care(const BackupCare& care,
                                                    const backup::StorageOptions& storage,
                                                    const std::filesystem::path& folder);
// Waits a few minutes at most for the drill that --drill has defined. Fails if that drill has
// failed.
Result<void> confirm_drill(const Run& run, const DeployedSite& site,
                           const backup::StorageOptions& storage);
// Names the options that would set up what the site's backups lack.
void print_missing_care(const Run& run, const DeployedSite& site);

// Checks that this machine can read the repository, which every restore needs.
Result<void> check_repository(const backup::StorageOptions& storage);

// Returns the backup repositories on shared mounts that `folder` defines and that no deployment has
// checked yet. Fails with `conflict` if one of them does not exist on this machine.
Result<std::vector<SiteBackup>> new_shares_of(const DeployedSite& site,
                                              const std::filesystem::path& folder);

// Returns the path of the marker file that identifies a repository on a share, or "" if this
// machine sees none.
std::string share_mark_of(const SiteBackup& backup);

// Returns `given` if it is not empty. Otherwise searches the deployment directories of this site
// and its peer region for a key file that can decrypt these backups.
Result<std::string> find_recovery_key(const std::string& given, const DeployedSite& site,
                                      const SiteBackup& backup);

// Returns true if one of the site's keys decrypts a backup in a repository that `folder` defines.
// That proves that the site has had a cluster, even if this copy of its directory does not record
// one.
Result<bool> has_own_backup(const DeployedSite& site, const std::filesystem::path& folder);

// Records in each of the site's repositories that the cluster with this ID has been replaced. It
// only prints a notice if this machine cannot do that.
void retire_replaced_cluster(const Run& run, const DeployedSite& site, const std::string& cluster);

// Makes the running cluster take a backup, checks that this machine can read it, and saves the
// cluster's ID.
Result<void> confirm_backup(const Run& run, DeployedSite& site,
                            const backup::StorageOptions& preferred = {});

}  // namespace mainstay::tool
