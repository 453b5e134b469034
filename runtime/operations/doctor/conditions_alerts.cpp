// The checks ("conditions") of `mainstay doctor` that use the status of each node's alert notifier.
// They cover the disk space forecast, faults that only the node itself records, and failures of the
// alerts themselves.
//
// Each check is a function that reads the Evidence, which is the data that the doctor has
// collected. For each problem, the function calls found.add(subject, observation, advice,
// parameters). The table at the end lists each check with its name, severity, meaning and risk.
#include <array>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "runtime/operations/doctor/alert_status.hpp"
#include "runtime/operations/doctor/findings.hpp"
#include "runtime/operations/doctor/wording.hpp"

namespace mainstay::doctor {

namespace {

constexpr std::chrono::hours disk_full_soon_within{4};
// The minimum number of unclean starts that is reported. One or two are usually caused by power
// cuts.
constexpr std::uint64_t crashes_min = 3;

std::map<NodeId, AlertStatus> alert_statuses(const Evidence& evidence) {
  std::map<NodeId, AlertStatus> statuses;
  for (const NodeSeen& node : evidence.nodes)
    if (auto status = decode_alert_status(node.alerts); status && node.view)
      statuses.emplace(node.id, *std::move(status));
  return statuses;
}

// Implements two checks. If `Soon` is true, it reports the disks that will fill up within
// `disk_full_soon_within`. Otherwise, it reports the disks that will fill up later.
template <bool Soon>
void disk_forecast(const Evidence& evidence, Found& found) {
  for (const auto& [node, status] : alert_statuses(evidence)) {
    const ClusterView& view = *find_node(evidence, node)->view;
    if (!status.disk_seconds_left || view.disk_low) continue;
    const std::chrono::seconds left{static_cast<std::int64_t>(*status.disk_seconds_left)};
    if ((left <= disk_full_soon_within) != Soon) continue;
    found.add(node_name(node),
              fmt::format("{} free, which at the current rate falls below storage.free_min in {}",
                          size_text(view.disk_free_bytes), clock_span_text(left)),
              "enlarge the disk, or find out what is growing with: du -xh --max-depth=1 "
              "/var/lib/mainstay | sort -h",
              {{"node", node},
               {"free_bytes", view.disk_free_bytes},
               {"seconds", left.count()},
               {"early_warning", true}});
  }
}

// node_crashing() and node_repaired() report past events. They set the parameter "early_warning",
// which keeps a finding from changing the doctor's exit code. A script that waits for a healthy
// cluster thus does not fail.
void node_crashing(const Evidence& evidence, Found& found) {
  for (const auto& [node, status] : alert_statuses(evidence))
    if (status.crashes >= crashes_min)
      found.add(node_name(node),
                fmt::format(
                    "within the last 24 hours, the node started {} times without having shut down",
                    status.crashes),
                "find the cause with `journalctl -u mainstayd -p warning`. For a lack of memory, "
                "also read `journalctl -k`",
                {{"node", node}, {"count", status.crashes}, {"early_warning", true}});
}

void node_repaired(const Evidence& evidence, Found& found) {
  for (const auto& [node, status] : alert_statuses(evidence))
    if (!status.faults.repair.empty())
      found.add(node_name(node), "the node discarded its data: " + status.faults.repair,
                "check the host's memory, and its disk with `smartctl -a`. The old data is in "
                "evidence/ in the data directory",
                {{"node", node},
                 {"detail", status.faults.repair},
                 {"time_ms", status.faults.repair_time_ms},
                 {"early_warning", true}});
}

void certificate_unusable(const Evidence& evidence, Found& found) {
  for (const auto& [node, status] : alert_statuses(evidence))
    if (!status.faults.certificate.empty())
      found.add(node_name(node), status.faults.certificate,
                "copy the matching certificates and keys to the node, and let the user mainstay "
                "read them. Do not restart the node until then",
                {{"node", node}, {"detail", status.faults.certificate}});
}

void sign_in_failing(const Evidence& evidence, Found& found) {
  for (const auto& [node, status] : alert_statuses(evidence))
    if (!status.faults.sign_in.empty())
      return found.add(
          "sign-in", fmt::format("{}: {}", node_name(node), status.faults.sign_in),
          "check sign-in.conf, the client secret and the identity provider, then sign in at " +
              node_name(node),
          {{"node", node}, {"detail", status.faults.sign_in}});
}

void alerts_failing(const Evidence& evidence, Found& found) {
  // Each channel is reported only once, even if it fails on several nodes.
  std::set<std::string> named;
  for (const auto& [node, status] : alert_statuses(evidence))
    for (const auto& [name, channel] : status.channels)
      if (!channel.problem.empty() && named.insert(name).second)
        found.add("alert channel " + name,
                  fmt::format("a delivery from {} failed: {}", node_name(node), channel.problem),
                  "check the receiver and the channel's settings in alerts.conf, then run "
                  "`mainstay alerts test`",
                  {{"channel", name}, {"node", node}, {"detail", channel.problem}});
}

void alerts_invalid(const Evidence& evidence, Found& found) {
  for (const auto& [node, status] : alert_statuses(evidence))
    if (!status.definition_error.empty())
      found.add(node_name(node), status.definition_error,
                "correct the file. The node loads it again automatically",
                {{"node", node}, {"detail", status.definition_error}});
}

// Reports the first difference between the nodes. It compares the hashes of alerts.conf first, and
// then the receiver of each channel, whose URL may come from a separate file.
void alerts_differ(const Evidence& evidence, Found& found) {
  const std::pair<const NodeId, AlertStatus>* first = nullptr;
  const auto statuses = alert_statuses(evidence);
  for (const auto& entry : statuses) {
    if (!entry.second.definition_error.empty()) continue;
    if (first == nullptr) first = &entry;
    if (entry.second.definition_hash != first->second.definition_hash)
      return found.add("cluster",
                       fmt::format("{} and {} do not have the same alerts.conf",
                                   node_name(first->first), node_name(entry.first)),
                       "copy the same alerts.conf to services.directory on every node",
                       {{"node", entry.first}, {"reference", first->first}});
  }
  std::map<std::string, std::pair<NodeId, std::string>> receivers;
  for (const auto& [node, status] : statuses)
    for (const auto& [name, channel] : status.channels) {
      if (channel.receiver.empty() || !status.definition_error.empty()) continue;
      const auto& [other, receiver] =
          receivers.try_emplace(name, node, channel.receiver).first->second;
      if (receiver != channel.receiver)
        return found.add("cluster",
                         fmt::format("{} and {} have different URLs for the channel {}",
                                     node_name(other), node_name(node), name),
                         "copy the channel's current url_file to every node",
                         {{"node", node}, {"reference", other}, {"channel", name}});
    }
}

constexpr std::string_view full_disk_risk =
    "if a majority of the nodes are low on space, the cluster rejects writes";

constexpr std::array alert_table{
    Condition{"disk-full-soon", Severity::critical,
              "at the current rate, a node's disk will be full within 4 hours", full_disk_risk,
              disk_forecast<true>},
    Condition{"disk-forecast", Severity::warning,
              "at the current rate, a node's disk will be full within 7 days", full_disk_risk,
              disk_forecast<false>},
    Condition{"node-crashing", Severity::warning,
              "a node has crashed or was killed at least three times within 24 hours",
              "each crash interrupts requests and reduces the cluster's redundancy", node_crashing},
    Condition{"node-repaired", Severity::warning,
              "within the last 24 hours, a node replaced its corrupted or diverged data with a "
              "copy from the other nodes",
              "the host may have a faulty disk or faulty memory", node_repaired},
    Condition{"certificate-unusable", Severity::warning,
              "the certificate files of a running node are unreadable or do not match",
              "after a restart or a power cut, the node cannot start or cannot rejoin",
              certificate_unusable},
    Condition{"sign-in-failing", Severity::warning,
              "single sign-on fails because of its settings or the identity provider",
              "people cannot sign in to the console. Existing sessions and tokens keep working",
              sign_in_failing},
    Condition{"alerts-failing", Severity::warning, "an alert or a heartbeat could not be delivered",
              "you may not hear of problems", alerts_failing},
    Condition{"alerts-invalid", Severity::warning, "a node cannot load its alert definition",
              "the node uses the last valid definition until it restarts, and then at most its "
              "valid channels",
              alerts_invalid},
    Condition{"alerts-differ", Severity::warning, "the nodes have different alert definitions",
              "if a node fails, alerts may go to other recipients or to nobody", alerts_differ},
};

}  // namespace

std::span<const Condition> alert_conditions() {
  return alert_table;
}

}  // namespace mainstay::doctor
