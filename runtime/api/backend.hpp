// What the HTTP API needs of a node beside the cluster itself: what it shows of it, and
// administration. Implemented by actors/gateway, and by a fake in the API's tests; the rules for
// calls are those of cluster::Cluster.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/ids.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/cluster/cluster.hpp"
#include "runtime/cluster/cluster_view.hpp"
#include "runtime/cluster/node_report.hpp"

namespace mainstay::api {

using cluster::ActorView;
using cluster::Check;
using cluster::ClusterView;
using cluster::MemberView;
using cluster::ReadLevel;
using cluster::ReadNeed;

struct AdminCommand {
  enum class Kind {
    add_member,
    remove_member,
    promote_member,
    transfer,
    drain,
    end_drain,
    set_version
  };
  Kind kind = Kind::transfer;
  NodeId node;                // transfer: none = the most caught-up voter
  Incarnation incarnation;    // add_member
  std::string peer_address;   // add_member
  std::string api_address;    // add_member
  std::uint32_t version = 0;  // set_version: of the cluster
  bool accept_loss = false;   // set_version: though an earlier one cannot hold all that is stored
};

// What a change of the cluster's version would meet and do now.
struct VersionPlan {
  std::vector<std::string> obstacles;  // each by its name; it is refused while there are any
  std::uint64_t rows = 0;              // records and old versions that are read and converted
  std::uint64_t lossy = 0;             // of these, which the version cannot hold whole
};

// Small and bulk requests of clients wait in separate queues.
enum class WriteSize : std::uint8_t { small, bulk };

class Backend : public cluster::Cluster {
 public:
  // For a thread that must not wait (is_brief() in api.hpp). As look_up(), but busy where that
  // would wait or take long.
  virtual Result<record::Lookup> glance(const std::string& collection, const std::string& key) {
    return look_up(collection, key);
  }
  // Decides on a client's whole request, before its body is parsed. Errors: busy.
  virtual Result<void> admit_write(WriteSize) { return {}; }
  // Counts a rejection because of overload, and returns its error.
  virtual Error reject_write() {
    return {Errc::busy,
            "the cluster is overloaded: writes arrive faster than it can apply them. This request "
            "was not run. Retry later"};
  }
  // As submit(), but the write waits with those of clients.
  virtual void submit_for_client(WriteSize, record::Command command, MonotonicTime deadline,
                                 std::function<void(Result<record::Outcome>)> done) {
    submit(std::move(command), deadline, std::move(done));
  }
  // The same for a small write. It takes `command` and `done`, unless that could wait or take long:
  // then false.
  virtual bool submit_briefly(record::Command& command, MonotonicTime deadline,
                              std::function<void(Result<record::Outcome>)>& done) {
    submit(std::move(command), deadline, std::move(done));
    return true;
  }

  virtual void administer(AdminCommand command, MonotonicTime deadline,
                          std::function<void(Result<std::string>)> done) = 0;

  // Reads all records where the version is an earlier one. Errors: busy; unsupported: no node.
  virtual Result<VersionPlan> plan_version(std::uint32_t) {
    return fail(Errc::unsupported, "only a cluster node can plan a change of the cluster version");
  }

  // Tells the nodes of the zone to drop their links to the other zones for this time. The caller
  // checks that this is safe. Errors: unsupported: no node.
  virtual Result<void> isolate_zone(const std::string& /*zone*/, std::uint32_t /*seconds*/) {
    return fail(Errc::unsupported, "only a cluster node can isolate a zone");
  }

  virtual ClusterView cluster() = 0;
  // What this node and its peers have last reported. Never null.
  virtual std::shared_ptr<const cluster::NodeReports> node_reports() {
    return std::make_shared<const cluster::NodeReports>();
  }
  virtual std::vector<Check> liveness() = 0;
  virtual std::vector<Check> readiness() = 0;
  // Prometheus text format, from the metrics actor.
  virtual void metrics(MonotonicTime deadline, std::function<void(Result<std::string>)> done) = 0;
  // The current values of some metrics, as metrics::Registry::samples() gives them.
  virtual std::map<std::string, double, std::less<>> samples(std::span<const std::string_view>) {
    return {};
  }

  // Errors: not_ready: for several seconds, this node has had no proof that it receives all
  // changes.
  virtual Result<void> check_current() { return {}; }
};

}  // namespace mainstay::api
