// Looks at every node of a cluster at once: asks the given endpoints, then the members they name.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "runtime/client/session.hpp"
#include "runtime/cluster/cluster_view.hpp"
#include "runtime/tool/document.hpp"

namespace mainstay::tool {

// What became of the question for a node's view.
enum class Answer : std::uint8_t {
  none,       // it cannot be reached, or did not answer in time
  refused,    // it does not take this token
  untrusted,  // its certificate is not to be trusted
  foreign,    // an answer, but not a node's view
  given,
};

// What is known of one node.
struct NodeStatus {
  NodeId id;  // none: an endpoint that did not say
  std::string address;
  std::string role = "-";  // as a member: voter, learner
  Answer answer = Answer::none;
  std::optional<cluster::ClusterView> view;
  json::Value answered;  // the view as it came, with what only that node knows of
  std::string problem;   // why there is no view, or why it does not count
  bool of_another_cluster = false;
  bool ready = false;                  // with a view alone: who is not seen is not ready
  std::vector<cluster::Check> checks;  // of /readyz
  std::string metrics;                 // Prometheus text, when asked for
};

struct Look {
  std::vector<NodeStatus> nodes;  // members by id, then endpoints of nobody

  // The view with the highest term that knows a leader, else any; null without any.
  const cluster::ClusterView* newest() const;
  std::size_t ready() const;
  bool whole() const { return !nodes.empty() && ready() == nodes.size(); }
  // Nothing is known because the nodes do not take the token, or their certificates are not to be
  // trusted: what whoever asks has to mend.
  bool refused() const;
};

inline constexpr Millis look_wait_max{2000};
Look look(client::Session& session, Millis wait, bool metrics = false);

}  // namespace mainstay::tool
