// The checks ("conditions") of `mainstay doctor` for the setup of the cluster. They cover its
// voters, hosts, releases and indexes.
//
// Each check is a function that reads the Evidence, which is the data that the doctor has
// collected. For each problem, the function calls found.add(subject, observation, advice,
// parameters). The table at the end lists each check with its name, severity, meaning and risk.
#include <array>

#include <fmt/format.h>

#include "runtime/operations/doctor/findings.hpp"
#include "runtime/operations/doctor/wording.hpp"
#include "runtime/operations/upgrade/progress.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::doctor {

namespace {

void even_voters(const Evidence& evidence, Found& found) {
  const ClusterView* view = newest_view(evidence);
  if (view == nullptr || voters_of(*view) == 0 || voters_of(*view) % 2 != 0) return;
  found.add(
      "cluster",
      fmt::format("a cluster of {} voters survives only as many failures as a cluster of {}",
                  voters_of(*view), voters_of(*view) - 1),
      unless_learner_joins(
          *view,
          std::string{"add a node with `mainstay member add ID PEER-ADDRESS API-ADDRESS`"} +
              (voters_of(*view) > 2 ? ", or remove one with `mainstay member remove ID`" : "")),
      {{"voters", voters_of(*view)}});
}

void single_voter(const Evidence& evidence, Found& found) {
  const ClusterView* view = newest_view(evidence);
  if (view == nullptr || !view->formed || voters_of(*view) != 1) return;
  found.add(
      "cluster", "the cluster has only one voter",
      unless_learner_joins(
          *view, "add two nodes, each with: mainstay member add ID PEER-ADDRESS API-ADDRESS"));
}

void shared_host(const Evidence& evidence, Found& found) {
  const ClusterView* view = newest_view(evidence);
  if (view == nullptr) return;
  std::map<std::string, std::vector<std::uint64_t>> by_host;
  for (const MemberView& member : view->members) {
    const std::string host = host_of(member.peer_address);
    // Loopback addresses are ignored. Such a cluster is for testing, and is not expected to survive
    // a host failure.
    if (member.voter && !is_loopback(host)) by_host[host].push_back(member.id.value);
  }
  for (const auto& [host, ids] : by_host) {
    if (ids.size() < 2) continue;
    found.add("cluster",
              fmt::format("nodes {} and {} both run on the host {}", ids[0], ids[1], host),
              fmt::format("first add a node on a separate host with `mainstay member add`. When it "
                          "is a voter, run `mainstay member remove {}`",
                          ids[1]),
              {{"host", host}, {"nodes", ids}});
  }
}

void version_mix(const Evidence& evidence, Found& found) {
  // For each release, the IDs of the nodes that run it, separated by commas.
  std::map<std::string, std::string> nodes_of;
  for (const NodeSeen& node : evidence.nodes) {
    const std::string& release = node.view ? node.view->release : node.release;
    if (release.empty()) continue;
    std::string& nodes = nodes_of[release];
    nodes += (nodes.empty() ? "" : ", ") + to_string(node.id);
  }
  if (nodes_of.size() < 2) return;
  std::string text;
  std::vector<std::string> releases;
  for (const auto& [release, nodes] : nodes_of) {
    releases.push_back(release);
    text += fmt::format("{}release {} runs on {} {}", text.empty() ? "" : "; ", release,
                        nodes.find(',') == std::string::npos ? "node" : "nodes", nodes);
  }
  found.add("cluster", text, "check the upgrade with `mainstay upgrade status`, and finish it",
            {{"releases", releases}});
}

// Reports an upgrade that needs an operator's decision. The advice depends on the state:
//
//   ended       the upgrade has failed or was rolled back
//   finalizing  the cluster version is being raised
//   soaking     all nodes run the new release, and a rollback is still possible
void upgrade_waits(const Evidence& evidence, Found& found) {
  using upgrade::State;
  if (!evidence.upgrade) return;
  const upgrade::Plan& plan = *evidence.upgrade;
  const std::string question = upgrade::health_of(plan, {}, sys::millis_of(evidence.now)).problem;
  if (question.empty()) return;
  found.add("the upgrade to " + plan.to, question,
            plan.state == State::ended
                ? "fix the cause, then start the upgrade again with `mainstay upgrade run`. If a "
                  "node stopped, its log shows whether the release was the cause"
            : plan.state == State::finalizing ? "mainstay status"
            : plan.state == State::soaking    ? "keep the new release with `mainstay upgrade "
                                                "finalize`, or run `mainstay upgrade rollback`"
                                           : "read `mainstay upgrade report`, then run `mainstay "
                                             "upgrade resume` or `mainstay upgrade rollback`",
            {{"release", plan.to}, {"detail", question}});
}

// Reports that all nodes support a newer cluster version than the cluster uses. The cluster version
// determines which formats and features the nodes may write. Finalizing an upgrade raises it.
void version_not_finalized(const Evidence& evidence, Found& found) {
  const ClusterView* view = newest_view(evidence);
  if (view == nullptr) return;
  const auto version = upgrade::unfinalized_version(evidence.upgrade, upgrade::facts_of(*view, {}));
  if (!version) return;
  found.add(
      "cluster",
      fmt::format("the cluster uses cluster version {}, although all nodes support version {}",
                  view->cluster_version, *version),
      "if you do not plan to return to the previous release, run `mainstay upgrade finalize`",
      {{"version", view->cluster_version}, {"supported", *version}});
}

void index_not_ready(const Evidence& evidence, Found& found) {
  for (const CollectionSeen& collection : evidence.collections)
    for (const std::string& index : collection.unready_indexes)
      found.add("collection " + collection.name,
                "index " + index + " is declared but not ready yet",
                "mainstay collection show " + collection.name +
                    "   # if the index never becomes ready, remove it from the declaration and add "
                    "it again",
                {{"collection", collection.name}, {"index", index}});
}

constexpr std::array setup_table{
    Condition{"version-mix", Severity::warning, "the nodes run different releases",
              "new features stay disabled until the upgrade is finished", version_mix},
    Condition{"upgrade-waits", Severity::warning,
              "an upgrade was rolled back automatically or is waiting for an operator",
              "the cluster has not finished upgrading to the new release", upgrade_waits},
    Condition{"even-voters", Severity::warning, "the number of voters is even",
              "the extra voter adds no fault tolerance. For example, four voters survive only one "
              "failure, as three voters do",
              even_voters},
    Condition{"shared-host", Severity::warning, "two voters run on the same host",
              "if the host fails, the cluster loses both voters", shared_host},
    Condition{"single-voter", Severity::note, "the cluster has one voter",
              "the cluster stops if this node fails, and the data is lost if its disk fails",
              single_voter},
    Condition{"version-not-finalized", Severity::note,
              "all nodes support a newer cluster version, and no upgrade is in progress",
              "features and fixes that need the newer cluster version stay disabled",
              version_not_finalized},
    Condition{"index-not-ready", Severity::note, "a declared index is still being built",
              "reads that use the index fail with the error `not_ready`", index_not_ready},
};

}  // namespace

std::span<const Condition> setup_conditions() {
  return setup_table;
}

}  // namespace mainstay::doctor
