// The interface through which the HTTP API uses a node. It extends cluster::Cluster with status
// information and administration, and has the same calling rules. It is implemented in
// actors/gateway, and by a fake in the API's tests.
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
  NodeId node;                // For transfer, an unset ID selects the most up-to-date voter.
  Incarnation incarnation;    // Only for add_member.
  std::string peer_address;   // Only for add_member.
  std::string api_address;    // Only for add_member.
  std::uint32_t version = 0;  // For set_version, the target cluster version.
  // For set_version, permits a downgrade that cannot keep all stored data.
  bool accept_loss = false;
};

// The result of a dry run for a change of the cluster version.
struct VersionPlan {
  std::vector<std::string> obstacles;  // The change is rejected unless this list is empty.
  // The number of records and old versions that would be read and converted.
  std::uint64_t rows = 0;
  std::uint64_t lossy = 0;  // The number of those rows that would lose data.
};

// Small and bulk requests of clients wait in separate queues.
enum class WriteSize : std::uint8_t { small, bulk };

class Backend : public cluster::Cluster {
 public:
  // Like look_up(), but fails with busy instead of blocking or taking long. It is for threads that
  // must not block (see is_brief() in api.hpp).
  virtual Result<record::Lookup> glance(const std::string& collection, const std::string& key) {
    return look_up(collection, key);
  }
  // Decides whether to accept a client's whole write request, before its body is parsed. Errors:
  // busy.
  virtual Result<void> admit_write(WriteSize) { return {}; }
  // Counts a write that is rejected because of overload, and returns the error for it.
  virtual Error reject_write() {
    return {Errc::busy,
            "the cluster is overloaded: writes arrive faster than it can apply them. This request "
            "was not run. Retry later"};
  }
  // Like submit(), but the write waits in the queue for clients' writes of this size.
  virtual void submit_for_client(WriteSize, record::Command command, MonotonicTime deadline,
                                 std::function<void(Result<record::Outcome>)> done) {
    submit(std::move(command), deadline, std::move(done));
  }
  // Like submit_for_client() for a small write, but never blocks. It moves from `command` and
  // `done` and returns true. If submitting could block or take long, it leaves both untouched and
  // returns false.
  virtual bool submit_briefly(record::Command& command, MonotonicTime deadline,
                              std::function<void(Result<record::Outcome>)>& done) {
    submit(std::move(command), deadline, std::move(done));
    return true;
  }

  virtual void administer(AdminCommand command, MonotonicTime deadline,
                          std::function<void(Result<std::string>)> done) = 0;

  // Computes a dry run of a change to the given cluster version. For a downgrade, it reads all
  // records. Errors: busy, or unsupported if the backend is not a cluster node.
  virtual Result<VersionPlan> plan_version(std::uint32_t) {
    return fail(Errc::unsupported, "only a cluster node can plan a change of the cluster version");
  }

  // Makes the zone's nodes drop their connections to the other zones for `seconds`. The caller must
  // check that this is safe. Errors: unsupported if the backend is not a cluster node.
  virtual Result<void> isolate_zone(const std::string& /*zone*/, std::uint32_t /*seconds*/) {
    return fail(Errc::unsupported, "only a cluster node can isolate a zone");
  }

  virtual ClusterView cluster() = 0;
  // Returns the latest status reports of this node and its peers. The result is never null.
  virtual std::shared_ptr<const cluster::NodeReports> node_reports() {
    return std::make_shared<const cluster::NodeReports>();
  }
  virtual std::vector<Check> liveness() = 0;
  virtual std::vector<Check> readiness() = 0;
  // Gets the metrics from the metrics actor, in the Prometheus text format.
  virtual void metrics(MonotonicTime deadline, std::function<void(Result<std::string>)> done) = 0;
  // Returns the current values of the named metrics, like metrics::Registry::samples().
  virtual std::map<std::string, double, std::less<>> samples(std::span<const std::string_view>) {
    return {};
  }

  // Fails with not_ready if this node has had no proof for several seconds that it is receiving all
  // changes.
  virtual Result<void> check_current() { return {}; }
};

}  // namespace mainstay::api
