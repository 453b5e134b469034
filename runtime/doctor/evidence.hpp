// What doctor knows before it judges: plain values, filled in by the collectors in the
// node and in the tool, or by a test. Nothing in here asks anybody.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/time.hpp"
#include "runtime/cluster/cluster_view.hpp"
#include "runtime/cluster/recovery.hpp"
#include "runtime/config/config.hpp"
#include "runtime/placement/rows.hpp"
#include "runtime/upgrade/plan.hpp"

namespace mainstay::doctor {

using cluster::ActorView;
using cluster::Check;
using cluster::ClusterView;
using cluster::MemberView;

// Samples of the Prometheus text by their names with labels: "mainstay_link_up{peer=\"2\"}".
using Metrics = std::map<std::string, double, std::less<>>;

// Why whoever asked was not served, though somebody answers.
enum class Barred : std::uint8_t { no, by_token, by_certificate };

// A node's API, asked twice with a pause between.
struct NodeSeen {
  std::string address;
  NodeId id;                        // none: an endpoint that did not say
  std::optional<ClusterView> view;  // the later answer
  std::string problem;              // why there is no view
  Barred barred = Barred::no;
  bool ready = false;
  std::vector<Check> checks;
  Metrics metrics;                         // empty: not to be had
  std::optional<ClusterView> before = {};  // the earlier answers
  Metrics metrics_before = {};
  // The next two are set only by a node, for a linked peer that has sent no view.
  bool runs_old_release = false;  // It is up, but its release sends no reports.
  std::string release = {};
  std::string alerts = {};  // As in cluster::NodeReport. Only a node collects it.
};

struct CollectionSeen {
  std::string name;
  std::vector<std::string> unready_indexes;
};

// Of a reconciliation of an adapter.
struct ReconciliationSeen {
  std::string name;
  bool passed = true;
  std::uint64_t open = 0;     // differences that nothing explains
  std::int64_t last_run = 0;  // Unix seconds; 0: never
  std::uint64_t every_ms = 0;
  std::string detail;  // why the last run could not be made
};

// An adapter of the integration hub.
// A path of an adapter: its source, its export, a lane.
struct PathSeen {
  std::string name;
  std::uint64_t age_ms = 0;    // of its newest heartbeat
  std::uint64_t every_ms = 0;  // one should come so often
  bool overdue = false;
  bool left_alone = false;          // its breaker is open
  std::string trouble;              // with the counterpart
  std::uint64_t overdue_files = 0;  // unread on the path "source", and otherwise uncollected
  std::string oldest_file = {};
};

struct AdapterSeen {
  std::string name;
  std::uint64_t node = 0;  // where it runs; 0: nowhere
  bool paused = false;
  bool rests_since_restore = false;                 // paused by it, and not by people
  std::int64_t doubt_since = 0;                     // after a restore, Unix seconds; 0: no doubt
  std::string doubt_waits_for;                      // what would end it
  std::map<std::uint64_t, std::string> hash_of;     // of its definition, by candidate node
  std::map<std::uint64_t, std::string> mistake_at;  // in its files, by node
  std::uint64_t parked = 0;                         // in and out
  std::uint64_t pending = 0;                        // out
  std::int64_t oldest_pending = 0;                  // out, Unix seconds; 0: none
  std::vector<PathSeen> paths;
  std::vector<ReconciliationSeen> reconciliations;
  std::string quarantine = {};  // The reason, or "" if the adapter is not quarantined.
  bool is_renamed = false;      // It has started paused.
  std::string detail = {};      // The reason for its state.
  std::uint64_t notices = 0;
  bool has_more_notices = false;
  std::vector<std::pair<std::string, std::string>> first_notices = {};  // document, detail
  bool doubt_needs_operator = false;
};

// Each text gives a reason, and is empty if the service does not have that problem.
struct ServiceSeen {
  std::string name;
  std::string quarantine;
  std::string stuck;
  std::string last_rejection;
  std::uint64_t lag_seconds = 0;
  std::uint64_t dead_letters = 0;
  std::map<std::uint64_t, placement::Content> content_at = {};  // By node.
};

// An adapter, a service or a kind of actor that should work in this region, but does not.
struct StoppedWork {
  enum class Cause : std::uint8_t { paused, restored, removed, failed };
  std::string type;  // "adapter" or "service"
  std::string name;
  Cause cause = Cause::failed;
  std::string detail = {};

  std::string subject() const { return type + " " + name; }
};

using BackupSeen = cluster::backups::SavedState;

// A service that restores backups as a test. Times in Unix seconds; 0: none.
struct DrillSeen {
  std::string name;
  std::string state;  // of the service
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
  std::string name;  // Empty if the caller may not know it.
  WallTime expires;

  std::string label() const { return name.empty() ? id : name + " (" + id + ")"; }
};

struct FileMissing {
  std::string option, path, problem;
  bool denied = false;  // to whoever runs doctor
};

struct CertificateSeen {
  std::string option;  // "tls.certificate"
  std::string path;
  std::int64_t expires = 0;  // Unix seconds
};

struct PortTaken {
  std::string option, address;
  std::string holder;  // "pid 17 (nginx)", "" unknown
};

// The data directory, looked at without changing it.
struct DirectorySeen {
  std::string path;
  bool exists = false;
  std::string denied;        // what whoever runs doctor may not look into; "" nothing
  std::string damage;        // what is wrong with it; "" nothing that was found
  std::uint64_t node = 0;    // of identity.json; 0: there is none
  std::string cluster;       // 32 hexadecimal digits; "" there is none, or not formed
  bool locked = false;       // a process holds its lock file
  std::uint64_t holder = 0;  // the process that holds it, as it wrote itself; 0 unknown
  std::string holder_name;   // its program
  bool evidence = false;     // it keeps what a former life of the node differed in
  std::string lost_writes;   // what its lost-writes.txt says; "" it has none
  std::string network_disk;  // "nfs" and the like; "" local
  std::uint64_t free_bytes = 0, total_bytes = 0;
  std::uint64_t device = 0;  // of the file system
};

// One node as its host shows it: its configuration file and what that names.
struct HostSeen {
  std::string file;                      // of the configuration
  std::vector<std::string> problems;     // what is wrong with it, a line each
  std::string denied;                    // why it may not be read by whoever runs doctor
  std::optional<config::Config> config;  // when there are no problems
  std::vector<FileMissing> missing;
  std::vector<CertificateSeen> certificates;
  std::string identity_problem;  // certificates that do not belong to this node or to each other
  std::optional<DirectorySeen> directory;
  std::vector<PortTaken> taken;
  std::uint64_t files_max = 0;  // open files allowed; 0 unknown
  // Who answers at the API address: a node id; 0: nobody.
  std::uint64_t answers = 0;
  std::vector<std::string> repositories_on_data_disk = {};
};

// What doctor asked for and did not get.
struct Unseen {
  std::string what, why;
  bool forbidden = false;  // to this token, which is enough for the rest
};

struct Evidence {
  WallTime now;
  bool has_token = true;        // whether doctor was given an API token
  std::vector<NodeSeen> nodes;  // the members, then endpoints of nobody
  std::vector<Unseen> unseen;
  std::vector<CollectionSeen> collections;
  std::vector<AdapterSeen> adapters;
  std::vector<ServiceSeen> services;
  std::vector<BackupSeen> backups;
  std::vector<DrillSeen> drills;
  std::vector<RegionProblemSeen> region_problems = {};
  // The services that have ever reported to the cluster. Empty if the lists above are incomplete.
  struct Reported {
    std::vector<std::string> backups, drills;
  };
  std::optional<Reported> reported;
  bool strict = false;                   // a cluster must have a backup and a drill
  std::optional<upgrade::Plan> upgrade;  // the last one
  std::vector<HostSeen> hosts;
  NodeId observer = {};  // The node that collected this evidence. None if the tool collected it.
  std::vector<TokenSeen> tokens = {};  // Only a node collects these.
  std::vector<StoppedWork> stopped = {};
};

// The view with the highest term that knows a leader, else any; null when no node answered.
const ClusterView* newest_view(const Evidence& evidence);
// The leader's own view, else null.
const ClusterView* leader_view(const Evidence& evidence);
const NodeSeen* find_node(const Evidence& evidence, NodeId id);
const MemberView* member_of(const ClusterView& view, NodeId id);
// Nobody gave a view, and somebody would have to another token or with another authority.
bool is_barred(const Evidence& evidence);
// What the leader holds and `member` does not, as the leader tells in its `view`.
std::uint64_t behind(const ClusterView& view, const MemberView& member);
// `member` lacks entries of the leader and took none between the two looks at it.
bool stands_still(const Evidence& evidence, const ClusterView& leader, const MemberView& member);
// Reached from here, or by the leader, with entries going through.
bool is_up(const Evidence& evidence, const MemberView& member);
std::size_t voters_of(const ClusterView& view);
std::size_t voters_up(const Evidence& evidence, const ClusterView& view);

// 0 when there is no such sample.
double sample(const Metrics& metrics, std::string_view name);
// How much a counter grew between the two times the node was asked.
double growth(const NodeSeen& node, std::string_view name);

bool is_loopback(std::string_view host);

}  // namespace mainstay::doctor
