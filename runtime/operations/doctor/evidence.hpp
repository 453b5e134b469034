// The input of the checks of `mainstay doctor`. The structs are plain values, which a node, the
// command-line tool or a test fills in. Nothing in this file does I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/config/config.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/time.hpp"
#include "runtime/cluster/cluster_view.hpp"
#include "runtime/cluster/placement/rows.hpp"
#include "runtime/cluster/recovery.hpp"
#include "runtime/operations/upgrade/plan.hpp"

namespace mainstay::doctor {

using cluster::ActorView;
using cluster::Check;
using cluster::ClusterView;
using cluster::MemberView;

// Metric samples, keyed by name and labels as in the Prometheus text format, such as
// `mainstay_link_up{peer="2"}`.
using Metrics = std::map<std::string, double, std::less<>>;

// Why the doctor could not query a node that is reachable. Either the node rejected the token, or
// the doctor does not trust the node's certificate.
enum class Barred : std::uint8_t { no, by_token, by_certificate };

// The state of one node. The doctor takes two samples of it, with a pause in between. A view is the
// state of the cluster as this node reports it.
struct NodeSeen {
  std::string address;
  NodeId id;                        // Unset for an endpoint that did not report its ID.
  std::optional<ClusterView> view;  // The view from the second sample.
  std::string problem;              // Why there is no view.
  Barred barred = Barred::no;
  bool ready = false;
  std::vector<Check> checks;
  Metrics metrics;                         // Empty if the metrics were unavailable.
  std::optional<ClusterView> before = {};  // This field and the next hold the first sample.
  Metrics metrics_before = {};
  // Set only if a node collects the evidence, for a connected peer that has sent no view.
  std::string release = {};
  // The node's encoded AlertStatus. Set only if a node collects the evidence.
  std::string alerts = {};
};

struct CollectionSeen {
  std::string name;
  std::vector<std::string> unready_indexes;
};

// The state of one reconciliation of an adapter.
struct ReconciliationSeen {
  std::string name;
  bool passed = true;
  std::uint64_t open = 0;     // The number of unexplained discrepancies.
  std::int64_t last_run = 0;  // In Unix seconds, or 0 if it has never run.
  std::uint64_t every_ms = 0;
  std::string detail;  // Why the last run failed.
};

// One "path" of an adapter, which is a part of it that moves data. The paths are the source
// (inbound), the export of record changes, and each delivery worker (outbound). Regular test
// messages, called heartbeats, show whether a path works.
struct PathSeen {
  std::string name;
  std::uint64_t age_ms = 0;    // The age of the path's newest heartbeat.
  std::uint64_t every_ms = 0;  // The expected interval between heartbeats.
  bool overdue = false;
  bool left_alone = false;  // The path's circuit breaker is open.
  std::string trouble;      // The current problem with the external system, if any.
  // The number of files that have been waiting for too long. For the path "source", these are
  // inbound files that the adapter has not read. For other paths, they are outbound files that the
  // external system has not collected.
  std::uint64_t overdue_files = 0;
  std::string oldest_file = {};
};

// An adapter of the integration hub.
struct AdapterSeen {
  std::string name;
  std::uint64_t node = 0;  // The node that runs the adapter, or 0 for none.
  bool paused = false;
  bool rests_since_restore = false;  // A restore paused the adapter, not an operator.
  // When the verification after a restore began, in Unix seconds. 0 if none is in progress.
  std::int64_t verifying_since = 0;
  std::string verification_waits_for;  // What the verification is waiting for.
  // The hash of the adapter's definition on each node that could run it.
  std::map<std::uint64_t, std::string> hash_of;
  // The configuration error in the adapter's files on each node that has one.
  std::map<std::uint64_t, std::string> mistake_at;
  std::uint64_t parked = 0;   // The number of inbound and outbound dead letters.
  std::uint64_t pending = 0;  // The number of pending outbound operations.
  // The time of the oldest pending operation in Unix seconds, or 0 for none.
  std::int64_t oldest_pending = 0;
  std::vector<PathSeen> paths;
  std::vector<ReconciliationSeen> reconciliations;
  std::string quarantine = {};  // The reason, or "" if the adapter is not quarantined.
  // The adapter started paused, because it seems to be a removed adapter under another name.
  bool is_renamed = false;
  std::string detail = {};  // The reason for the adapter's state.
  // The number of notices, which are reports about documents that a person should check. If
  // `has_more_notices` is set, the count is only a lower bound.
  std::uint64_t notices = 0;
  bool has_more_notices = false;
  // The first few notices, each as the name of the document and the text of the notice.
  std::vector<std::pair<std::string, std::string>> first_notices = {};
  bool verification_needs_operator = false;
  // How many of the dead letters in `parked` wait for each missing setting.
  std::map<std::string, std::uint64_t> missing = {};
  // Its files are valid, but `detail` names a problem with its tables or its look-back.
  bool has_setup_problem = false;
};

// The state of a service. `quarantine`, `stuck` and `last_rejection` each give a reason, and are
// empty if the service does not have that problem.
struct ServiceSeen {
  std::string name;
  std::string quarantine;
  std::string stuck;
  std::string last_rejection;
  std::uint64_t lag_seconds = 0;
  std::uint64_t dead_letters = 0;
  // The hashes of the service's code and definition on each node.
  std::map<std::uint64_t, placement::Content> content_at = {};
};

// An adapter, a service or a kind of actor that should work in this region, but does not.
struct StoppedWork {
  enum class Cause : std::uint8_t { paused, restored, removed, failed };
  std::string type;  // "adapter" or "service".
  std::string name;
  Cause cause = Cause::failed;
  std::string detail = {};

  std::string subject() const { return type + " " + name; }
};

// The results of the access tests for an adapter or a service.
struct AccessSeen {
  std::string type;  // "adapter" or "service".
  std::string name;
  std::map<std::uint64_t, placement::Access> by_node;
};

using BackupSeen = cluster::backups::SavedState;

// A drill service, which restores backups as a test. Times are in Unix seconds, and 0 means none.
struct DrillSeen {
  std::string name;
  std::string state;  // The state of the service.
  std::int64_t next = 0;
  std::int64_t last = 0;
  bool passed = false;
  std::string problem;
  std::string repository = {};  // Empty until the service has run.
};

// One of the `problems` of GET /v1/region.
struct RegionProblemSeen {
  std::string region;
  std::string code, text, mend;
  json::Object params = {};
};

// An API token that has an expiry time.
struct TokenSeen {
  std::string id;
  std::string name;  // Empty if the caller is not allowed to read the name.
  WallTime expires;
  WallTime created = {};

  std::string label() const { return name.empty() ? id : name + " (" + id + ")"; }
};

struct FileMissing {
  std::string option, path, problem;
  bool denied = false;  // The user who runs the doctor has no permission to read the file.
};

struct CertificateSeen {
  std::string option;  // For example "tls.certificate".
  std::string path;
  std::int64_t expires = 0;  // In Unix seconds.
};

struct PortTaken {
  std::string option, address;
  // The process that holds the port, such as "pid 17 (nginx)", or "" if unknown.
  std::string holder;
};

// The result of a read-only inspection of the data directory.
struct DirectorySeen {
  std::string path;
  bool exists = false;
  // The error if the user who runs the doctor may not read the directory, or "".
  std::string denied;
  std::string damage;      // A description of the damage that was found, or "".
  std::uint64_t node = 0;  // The node ID in identity.json, or 0 if there is none.
  // The cluster ID as 32 hexadecimal digits, or "" if the node has not joined a cluster.
  std::string cluster;
  bool locked = false;       // A process holds the directory's lock file.
  std::uint64_t holder = 0;  // The process ID that is written in the lock file, or 0 if unknown.
  std::string holder_name;   // The program name of that process.
  // The directory keeps diverged data from an earlier incarnation of the node.
  bool evidence = false;
  std::string lost_writes;  // The content of lost-writes.txt, or "" if there is no such file.
  // The type of network file system, such as "nfs", or "" for a local disk.
  std::string network_disk;
  std::uint64_t free_bytes = 0, total_bytes = 0;
  std::uint64_t device = 0;  // The device ID of the file system.
};

// The result of inspecting one node's configuration file on its host, and the files that it refers
// to.
struct HostSeen {
  std::string file;                   // The configuration file.
  std::vector<std::string> problems;  // One line for each configuration error.
  std::string denied;  // Why the user who runs the doctor cannot read the file, or "".
  std::optional<config::Config> config;  // Set if there are no problems.
  std::vector<FileMissing> missing;
  std::vector<CertificateSeen> certificates;
  // Set if the certificates do not belong to this node, or do not match each other.
  std::string identity_problem;
  std::optional<DirectorySeen> directory;
  std::vector<PortTaken> taken;
  std::uint64_t files_max = 0;  // The limit of open files, or 0 if unknown.
  // The ID of the node that responds at the API address, or 0 if none does.
  std::uint64_t answers = 0;
  std::vector<std::string> repositories_on_data_disk = {};
};

// Data that the doctor requested but did not get.
struct Unseen {
  std::string what, why;
  bool forbidden = false;  // The token is valid, but has no permission to read this data.
};

struct Evidence {
  WallTime now;
  bool has_token = true;        // Whether the doctor was given an API token.
  std::vector<NodeSeen> nodes;  // The members, followed by endpoints that belong to no member.
  std::vector<Unseen> unseen;
  std::vector<CollectionSeen> collections;
  std::vector<AdapterSeen> adapters;
  std::vector<ServiceSeen> services;
  std::vector<BackupSeen> backups;
  std::vector<DrillSeen> drills;
  std::vector<RegionProblemSeen> region_problems = {};
  // The names of the backup and drill services that have ever stored a status in the cluster. The
  // field `reported` is nullopt if the current backup services or drill services could not be read
  // completely.
  struct Reported {
    std::vector<std::string> backups, drills;
  };
  std::optional<Reported> reported;
  bool strict = false;  // Require the cluster to have a backup service and a drill service.
  std::optional<upgrade::Plan> upgrade;  // The most recent upgrade.
  std::vector<HostSeen> hosts;
  NodeId observer = {};  // The node that collected this evidence. Unset if the tool collected it.
  // The API tokens. They are listed only if a node collects the evidence.
  std::vector<TokenSeen> tokens = {};
  std::vector<StoppedWork> stopped = {};
  std::vector<AccessSeen> access = {};
};

// Returns the view with the highest term, preferring views that have a leader. Returns null if no
// node responded.
const ClusterView* newest_view(const Evidence& evidence);
// Returns the leader's own view, or null.
const ClusterView* leader_view(const Evidence& evidence);
const NodeSeen* find_node(const Evidence& evidence, NodeId id);
const MemberView* member_of(const ClusterView& view, NodeId id);
// Returns true if no node returned a view, and at least one failed only because of the token or an
// untrusted certificate.
bool is_barred(const Evidence& evidence);
// Returns how many committed entries `member` lacks, according to the leader's `view`.
std::uint64_t behind(const ClusterView& view, const MemberView& member);
// Returns true if `member` lacks entries of the leader, and received none between the two samples.
bool stands_still(const Evidence& evidence, const ClusterView& leader, const MemberView& member);
// Returns true if the member responded to the doctor with its expected incarnation, or if it is
// connected to the leader and its replication is not stuck.
bool is_up(const Evidence& evidence, const MemberView& member);
// Returns true if the node is a draining voter that is otherwise fit. It is not ready, but it still
// stores writes and votes, so it counts toward the quorum.
bool votes_while_draining(const ClusterView& own, const std::vector<Check>& checks);
std::size_t voters_of(const ClusterView& view);
std::size_t voters_up(const Evidence& evidence, const ClusterView& view);

// Returns the value of a metric, or 0 if there is no such sample.
double sample(const Metrics& metrics, std::string_view name);
// Returns how much a counter grew between the two samples of the node.
double growth(const NodeSeen& node, std::string_view name);

bool is_loopback(std::string_view host);

}  // namespace mainstay::doctor
