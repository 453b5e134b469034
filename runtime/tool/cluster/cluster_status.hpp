// Collects the status of every node of a cluster. It queries the configured endpoints in parallel,
// and then the other members that their responses name. A "view" is a node's response to GET
// /v1/cluster, which describes the cluster as that node sees it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/cluster/cluster_view.hpp"
#include "runtime/net/client/session.hpp"
#include "runtime/tool/document.hpp"

namespace mainstay::tool {

// The outcome of a request for a node's view of the cluster.
enum class Answer : std::uint8_t {
  none,       // The node is unreachable or did not respond in time.
  refused,    // The node rejected the token.
  untrusted,  // The node's certificate is not trusted.
  foreign,    // A response arrived, but it is not a cluster view.
  given,
};

// The collected status of one node.
struct NodeStatus {
  NodeId id;  // Zero if the endpoint did not identify itself.
  std::string address;
  std::string role = "-";  // The member's role, "voter" or "learner".
  Answer answer = Answer::none;
  std::optional<cluster::ClusterView> view;
  // The view's original JSON, including any fields that this release does not parse.
  json::Value answered;
  std::string problem;  // The reason why there is no view, or why it is ignored.
  bool of_another_cluster = false;
  bool ready = false;                  // Always false if the node returned no view of the cluster.
  std::vector<cluster::Check> checks;  // The checks from /readyz.
  std::string metrics;  // The metrics in Prometheus text format, if they were requested.
};

// The status of all nodes at one point in time.
struct ClusterStatus {
  // The members in order of their ids, followed by the endpoints that are not members.
  std::vector<NodeStatus> nodes;

  // Returns the most current view, or null if there is none. A view that has a leader is preferred,
  // and then the view with the highest term.
  const cluster::ClusterView* newest() const;
  // Returns the number of ready nodes. whole() returns true if all nodes are ready.
  std::size_t ready() const;
  bool whole() const { return !nodes.empty() && ready() == nodes.size(); }
  // Returns true if there is no view and some node rejected the token or has an untrusted
  // certificate. The user must then fix the tool's settings.
  bool refused() const;
};

// The upper limit for the time that a status query waits for a node.
inline constexpr Millis status_wait_max{2000};
// Queries all nodes, and waits at most `wait` for each round of requests. With `metrics`, it also
// fetches /metrics. It never fails: a node that gives no view is listed with its `problem`.
ClusterStatus query_cluster(client::Session& session, Millis wait, bool metrics = false);

}  // namespace mainstay::tool
