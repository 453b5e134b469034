// The checks ("conditions") of `mainstay doctor` for services and durable actors, and for
// quarantined adapters. A service or adapter is quarantined, and thus stopped on all nodes, after
// its code has crashed a node.
//
// Each check is a function that reads the Evidence, which is the data that the doctor has
// collected. For each problem, the function calls found.add(subject, observation, advice,
// parameters). The table at the end lists each check with its name, severity, meaning and risk.
#include <array>

#include <fmt/format.h>

#include "runtime/operations/doctor/findings.hpp"

namespace mainstay::doctor {

namespace {

constexpr std::uint64_t service_lag_seconds_max = 300;

void service_quarantined(const Evidence& evidence, Found& found) {
  for (const ServiceSeen& service : evidence.services)
    if (!service.quarantine.empty())
      found.add("service " + service.name, service.quarantine,
                "deploy a fixed library, then run: mainstay service resume " + service.name,
                {{"service", service.name}, {"detail", service.quarantine}});
}

void adapter_quarantined(const Evidence& evidence, Found& found) {
  for (const AdapterSeen& adapter : evidence.adapters)
    if (!adapter.quarantine.empty())
      found.add("adapter " + adapter.name, adapter.quarantine,
                "deploy a fixed library, then run: mainstay flow resume " + adapter.name,
                {{"adapter", adapter.name}, {"detail", adapter.quarantine}});
}

void service_stuck(const Evidence& evidence, Found& found) {
  for (const ServiceSeen& service : evidence.services)
    if (!service.stuck.empty())
      found.add("service " + service.name, service.stuck,
                "remove the cause, for example by declaring a missing collection with `mainstay "
                "collection declare`. The service retries automatically",
                {{"service", service.name}, {"detail", service.stuck}});
}

void service_lagging(const Evidence& evidence, Found& found) {
  for (const ServiceSeen& service : evidence.services)
    if (service.stuck.empty() && service.lag_seconds > service_lag_seconds_max)
      found.add("service " + service.name,
                fmt::format("the oldest unprocessed change is {} seconds old", service.lag_seconds),
                "check with `mainstay service list` whether the lag is falling. If it is not, move "
                "the service to a node with less load: mainstay service move " +
                    service.name + " NODE",
                {{"service", service.name}, {"lag_seconds", service.lag_seconds}});
}

void service_dead_letters(const Evidence& evidence, Found& found) {
  for (const ServiceSeen& service : evidence.services)
    if (service.dead_letters != 0)
      found.add("service " + service.name,
                fmt::format("changes that the service failed to process: {}", service.dead_letters),
                "run `mainstay service dead-letters " + service.name +
                    "`, then `mainstay service retry` or `mainstay service discard`",
                {{"service", service.name}, {"count", service.dead_letters}});
}

void service_writes_rejected(const Evidence& evidence, Found& found) {
  for (const ServiceSeen& service : evidence.services)
    if (!service.last_rejection.empty())
      found.add("service " + service.name, service.last_rejection,
                "remove the cause, and write the missing data again. The node's log names each "
                "rejected write. To clear this finding, pause and resume the service",
                {{"service", service.name}, {"detail", service.last_rejection}});
}

// Returns the Content of the service for each node that is up. The last report of a node that is
// down or was removed may not match its current files. A Content has these fields:
//
//   hash          the hash of the code and definition that the node runs or would run
//   installed     the hash of an actor kind's installed files, even if they failed their check
//   problem       why the installed files failed their check
//   cannot_start  true if no earlier version can start either
std::map<std::uint64_t, placement::Content> current_contents(const Evidence& evidence,
                                                             const ServiceSeen& service) {
  auto contents = service.content_at;
  if (const ClusterView* view = newest_view(evidence))
    std::erase_if(contents, [&](const auto& one) {
      const MemberView* member = member_of(*view, NodeId{one.first});
      return member == nullptr || !is_up(evidence, *member);
    });
  return contents;
}

void program_cannot_start(const Evidence& evidence, Found& found) {
  for (const ServiceSeen& service : evidence.services) {
    std::vector<std::uint64_t> nodes;
    placement::Content worst;
    for (const auto& [node, content] : current_contents(evidence, service)) {
      if (content.problem.empty()) continue;
      nodes.push_back(node);
      // Prefer to describe a node on which no version starts at all.
      if (!worst.cannot_start) worst = content;
    }
    if (nodes.empty()) continue;
    found.add("service " + service.name,
              fmt::format("the installed program cannot start on {} {}{}: {}",
                          nodes.size() == 1 ? "node" : "nodes", fmt::join(nodes, ", "),
                          worst.cannot_start ? "" : ", so the previous one runs", worst.problem),
              "deploy a corrected program or the previous files, then check: mainstay actor list",
              {{"service", service.name},
               {"nodes", nodes},
               {"count", nodes.size()},
               {"stopped", worst.cannot_start},
               {"detail", worst.problem}});
  }
}

// Reports services whose running version differs between nodes. Two nodes that have the same files
// installed do not count as different, even if one of them runs an earlier version because the
// files failed there. The condition program-cannot-start reports that case.
void service_code_differs(const Evidence& evidence, Found& found) {
  for (const ServiceSeen& service : evidence.services) {
    const auto contents = current_contents(evidence, service);
    std::vector<std::string> hashes;
    bool differs = false;
    for (const auto& [node, one] : contents) {
      if (!one.hash.empty()) hashes.push_back(fmt::format("node {} has {}", node, one.hash));
      for (const auto& [other_node, other] : contents)
        differs = differs || (placement::hashes_differ(one.hash, other.hash) &&
                              (one.installed.empty() || one.installed != other.installed));
    }
    if (differs)
      found.add("service " + service.name,
                fmt::format("the hashes differ: {}", fmt::join(hashes, ", ")),
                "deploy the same definition and code on every node", {{"service", service.name}});
  }
}

constexpr std::array service_table{
    Condition{"service-quarantined", Severity::critical,
              "a service is stopped on all nodes because its code crashed a node",
              "the service does no work until you resume it", service_quarantined},
    Condition{"adapter-quarantined", Severity::critical,
              "an adapter is stopped on all nodes because its code crashed a node",
              "messages and outbound operations wait until you resume the adapter",
              adapter_quarantined},
    Condition{"program-cannot-start", Severity::warning,
              "the installed program of a kind of actors cannot start on a node",
              "the node runs the previous program. If it has none, it cannot run the kind",
              program_cannot_start},
    Condition{"service-code-differs", Severity::warning,
              "the nodes have different code or settings for a service or a kind of actors",
              "the results depend on the node, and a failover can bring old code back",
              service_code_differs},
    Condition{"service-stuck", Severity::warning, "a service is running but makes no progress",
              "the service does not process later changes, and these changes expire from the "
              "change feed after the retention window",
              service_stuck},
    Condition{"service-lagging", Severity::warning,
              "a service has not processed a change that is more than five minutes old",
              "the results of the service are out of date", service_lagging},
    Condition{"service-dead-letters", Severity::warning,
              "a service has skipped changes that it failed to process",
              "the results of the service are incomplete", service_dead_letters},
    Condition{"service-writes-rejected", Severity::warning,
              "within the last hour, the cluster rejected a write from a service, and the service "
              "continued its work",
              "the data that the service tried to write may be missing", service_writes_rejected},
};

}  // namespace

std::span<const Condition> service_conditions() {
  return service_table;
}

}  // namespace mainstay::doctor
