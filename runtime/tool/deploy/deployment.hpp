// Installs the packages and files of one cluster on its hosts. It never changes stored records.
//
// prepare() completes the deployment directory, the local directory with the cluster's certificates
// and configuration files. inspect_hosts() then asks each host which steps it needs, and
// carry_out() applies them. A "step" is one line of the host script's output, such as "restart the
// node". A "parcel" is the directory of files that is sent to one host.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "runtime/tool/deploy/deploy_backup.hpp"
#include "runtime/tool/deploy/deploy_data.hpp"
#include "runtime/tool/deploy/deploy_host.hpp"
#include "runtime/tool/deploy/deploy_sites.hpp"
#include "runtime/tool/deploy/deployed_site.hpp"
#include "runtime/tool/scratch.hpp"

namespace mainstay::tool {

// The settings from the command line.
struct DeploySettings {
  std::string cluster = "mainstay", packages = {};
  SiteOptions sites = {};
  backup::StorageOptions backup = {};  // If it has no URL, no backup service is defined.
  // True if the site joins a pair or is restored, and may therefore have new addresses.
  bool is_rebuilt = false;
  BackupCare care = {};  // Applies to the service that writes to `backup`.
};

// Selects what config/deploy/host.sh does with a node when it installs its files. `all` starts or
// restarts it as needed. `running` leaves a stopped node stopped, and `none` does not restart a
// running node either. `certificates` only replaces the certificates and keys of a running node.
enum class NodeStart : std::uint8_t { all, running, none, certificates };

class Deployment {
 public:
  // Creates the missing files of the site's deployment directory. With `is_draft`, it works on a
  // temporary copy instead. `run` must outlive the result.
  static Result<Deployment> prepare(const Run& run, const DeployedSite& site,
                                    const DeploySettings& settings, bool is_draft);

  const std::filesystem::path& folder() const { return folder_; }
  // Returns the directory with services/ and adapters/ as the hosts receive them.
  std::filesystem::path definitions() const { return scratch_->path() / "definitions"; }
  const std::string& name() const { return name_; }
  void print_warnings() const;

  // Inspects all hosts. If `others` is given, each host also tries to connect to those addresses
  // and to all nodes of its cluster.
  Result<HostSurveys> survey(const std::vector<std::string>* others = nullptr) const;
  // Drops the hosts that are unreachable or have no data, and returns the surveys of the remaining
  // hosts. This keeps a lost host of the other region from blocking this region's deployment.
  HostSurveys leave_out_lost_hosts(const std::vector<std::string>& addresses = {});
  // Fails with `unavailable` and names the dropped hosts, if there are any.
  Result<void> check_none_left_out() const;

  // Collects the planned steps from every host before any host is changed. The error has one line
  // for each host that rejects the deployment. With `may_leave_out`, an unreachable minority of
  // hosts is dropped, unless a node must start or restart.
  Result<void> inspect_hosts(NodeStart start, bool may_leave_out = false);
  // Applies the steps that inspect_hosts() has collected, one host at a time.
  Result<void> carry_out();
  // Plans the steps with `inspect_hosts()` and then calls carry_out().
  Result<void> roll_out(NodeStart start);
  // Returns true if the steps start a node that is stopped or not ready.
  bool is_repair() const;
  // Waits about a minute at most until all nodes are ready. Fails with `not_ready` otherwise.
  Result<void> wait_until_ready() const;
  // Writes an Ansible playbook and the files for each host into the deployment directory, instead
  // of changing the hosts. Returns the exit code.
  Result<int> write_playbook();

  // document() and report() describe the written files and the steps of each host, as JSON and as
  // text.
  json::Value document() const;
  std::string report() const;

 private:
  struct HostSteps {
    DeployHost host;
    config::Config configuration;
    std::vector<std::string> steps;  // The steps that the host needs.
  };

  Deployment(const Run& run, DeployedSite site, const std::filesystem::path& scratch);
  // Creates or updates the certificates, configurations and backup service in `folder_`.
  Result<void> write_files(const DeploySettings& settings);
  // Adds `files` to `made_`, or passes on their error.
  Result<void> note_written(const Result<std::vector<std::string>>& files);
  // Writes the files that are sent to the host into the directory `parcel`. With `named_only`, the
  // packages are empty files with the right names.
  Result<void> make_parcel(const HostSteps& each, bool named_only,
                           const std::filesystem::path& parcel);
  // Runs the host script on one host, and returns the steps that it reports.
  Result<std::vector<std::string>> run_on(const HostSteps& each, DeployMode mode, NodeStart start);
  // Fails with `conflict` if a host could get a credential that another host has retired.
  Result<void> check_credentials(const std::vector<HostSteps>& planned) const;
  // Returns the cluster ID that a majority of all hosts hold, or "". Only the hosts in `trusted`,
  // which have accepted the deployment directory's CA, count towards that majority.
  std::string cluster_of_majority(const std::vector<HostSteps>& trusted) const;

  const Run* run_;
  DeployedSite site_;
  std::unique_ptr<Scratch> scratch_;
  // The directory that is worked on: the deployment directory, or its temporary copy.
  std::filesystem::path folder_;
  std::string name_;
  // The backup repositories that are directories (shares), and the marker files that identify them.
  // Each string has one path per line.
  std::string shares_, share_marks_;
  std::string asked_share_;  // The backup directory on a shared mount that --backup names.
  std::vector<std::filesystem::path> packages_;
  // The files of the deployment directory that were created or changed.
  std::vector<std::string> made_;
  std::vector<HostSteps> hosts_;
  std::string cluster_;  // The cluster's ID, which is determined only if a host has another CA.
  // One line for each dropped host, with the reason.
  std::string left_out_;
  NodeStart start_ = NodeStart::all;
};

}  // namespace mainstay::tool
