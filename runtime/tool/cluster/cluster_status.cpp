#include "runtime/tool/cluster/cluster_status.hpp"

#include <algorithm>
#include <chrono>
#include <map>

#include "runtime/base/http_date.hpp"

namespace mainstay::tool {

namespace {

using cluster::ClusterView;
using Endpoints = std::vector<config::Endpoint>;

// Stores the response of /readyz in `node`. A proxy in front of a node may also respond with 200,
// so the node counts as ready only if it has answered GET /v1/cluster too.
void read_readiness(NodeStatus& node, const http::Reply& reply) {
  const auto body = object_of(reply);
  if (!body) return;
  node.ready = node.view && reply.status == 200;
  for (const json::Value& check : items_at(*body, "checks"))
    node.checks.push_back({text_of(check, "name"), flag_at(check, "ok"), text_of(check, "detail")});
}

void read_view(NodeStatus& node, const Result<http::Reply>& reply) {
  if (!reply) {
    node.answer = reply.error().code == Errc::unauthorized ? Answer::untrusted : Answer::none;
    node.problem = reply.error().message;
    return;
  }
  auto answered = object_of(*reply);
  auto view = answered ? cluster::view_of(*answered) : Failure{answered.error()};
  if (reply->status == 200 && view) {
    node.answer = Answer::given;
    node.id = view->self;
    node.view = std::move(*view);
    node.answered = std::move(*answered);
    return;
  }
  const bool refused = reply->status == 401 || reply->status == 403;
  node.answer = refused ? Answer::refused : Answer::foreign;
  node.problem = node.address + ": " + client::problem_of(*reply).message;
}

// Returns the metrics with an added line "http_date_seconds", which holds the time from the
// response's Date header. No other metric shows the wall clock of a node that has no peers.
std::string with_http_date(const http::Reply& metrics) {
  const auto date = parse_http_date(metrics.headers.find("Date").value_or(""));
  if (!date || !metrics.body.ends_with('\n')) return metrics.body;
  return metrics.body + "http_date_seconds " +
         std::to_string(std::chrono::system_clock::to_time_t(*date)) + "\n";
}

// Requests the view and the readiness of all endpoints in parallel.
std::vector<NodeStatus> ask(client::Session& session, const Endpoints& endpoints, Millis wait,
                            bool metrics) {
  std::vector<std::string> paths{"/v1/cluster", "/readyz"};
  if (metrics) paths.emplace_back("/metrics");
  std::vector<std::pair<config::Endpoint, std::string>> targets;
  for (const config::Endpoint& endpoint : endpoints)
    for (const std::string& path : paths) targets.emplace_back(endpoint, path);
  const auto replies = session.ask_each(targets, wait);
  std::vector<NodeStatus> nodes;
  for (std::size_t i = 0; i < endpoints.size(); ++i) {
    // The endpoint's replies are in the order of `paths`.
    const auto* own = &replies[i * paths.size()];
    NodeStatus node;
    node.address = to_string(endpoints[i]);
    read_view(node, own[0]);
    if (own[1]) read_readiness(node, *own[1]);
    if (metrics && own[2] && own[2]->status == 200) node.metrics = with_http_date(*own[2]);
    nodes.push_back(std::move(node));
  }
  return nodes;
}

const ClusterView* newest_of(const std::vector<NodeStatus>& nodes) {
  const ClusterView* newest = nullptr;
  const auto rank = [](const ClusterView& view) { return std::pair{bool{view.leader}, view.term}; };
  for (const NodeStatus& node : nodes)
    if (node.view && (newest == nullptr || rank(*node.view) > rank(*newest))) newest = &*node.view;
  return newest;
}

using Members = std::map<NodeId, NodeStatus>;

// Returns the members that the newest view names. Adds the endpoints of those that have not been
// queried yet to `more`.
Members members_of(const std::vector<NodeStatus>& asked, Endpoints& more) {
  Members members;
  const ClusterView* view = newest_of(asked);
  if (view == nullptr) return members;
  for (const cluster::MemberView& member : view->members) {
    NodeStatus& node = members[member.id];
    node.id = member.id;
    node.role = member.role();
    node.address = member.api_address;
    const bool known = std::any_of(asked.begin(), asked.end(), [&](const NodeStatus& other) {
      return other.id == node.id || (!other.id && other.address == node.address);
    });
    auto endpoint = config::parse_endpoint(node.address);
    if (!known && endpoint) more.push_back(*endpoint);
  }
  return members;
}

// Returns true if the node belongs to another cluster, in which case its node id must not be
// matched with a member.
bool is_of_another(const NodeStatus& node, const ClusterId& cluster) {
  return node.view && node.view->formed && node.view->cluster != cluster;
}

}  // namespace

const ClusterView* ClusterStatus::newest() const {
  return newest_of(nodes);
}

std::size_t ClusterStatus::ready() const {
  return static_cast<std::size_t>(
      std::count_if(nodes.begin(), nodes.end(), [](const NodeStatus& node) { return node.ready; }));
}

bool ClusterStatus::refused() const {
  return newest() == nullptr && std::any_of(nodes.begin(), nodes.end(), [](const NodeStatus& node) {
           return node.answer == Answer::refused || node.answer == Answer::untrusted;
         });
}

ClusterStatus query_cluster(client::Session& session, Millis wait, bool metrics) {
  std::vector<NodeStatus> asked = ask(session, session.endpoints(), wait, metrics);
  Endpoints more;
  Members members = members_of(asked, more);
  for (NodeStatus& node : ask(session, more, wait, metrics)) asked.push_back(std::move(node));
  const ClusterView* newest = newest_of(asked);
  const ClusterId cluster = newest == nullptr ? ClusterId{} : newest->cluster;
  // Match each response with a member, by node ID or else by address. `strangers` collects the
  // responses that match no member of this cluster.
  std::vector<NodeStatus> strangers;
  for (NodeStatus& node : asked) {
    const auto at = std::find_if(members.begin(), members.end(), [&](const auto& member) {
      return node.id ? member.first == node.id : member.second.address == node.address;
    });
    if (is_of_another(node, cluster)) {
      node.of_another_cluster = true;
      node.ready = false;
      node.problem = node.address + " belongs to cluster " + to_string(node.view->cluster);
    }
    if (at == members.end() || node.of_another_cluster) {
      strangers.push_back(std::move(node));
      continue;
    }
    if (at->second.view) continue;  // Two endpoints lead to the same node.
    node.role = at->second.role;
    node.id = at->second.id;
    at->second = std::move(node);
  }
  ClusterStatus seen;
  for (auto& member : members) seen.nodes.push_back(std::move(member.second));
  for (NodeStatus& node : strangers) seen.nodes.push_back(std::move(node));
  return seen;
}

}  // namespace mainstay::tool
