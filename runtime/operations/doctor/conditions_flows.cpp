// The checks ("conditions") of `mainstay doctor` for the integration hub. They cover the adapters,
// their messages and outbound operations, and discrepancies with the external systems.
//
// Each check is a function that reads the Evidence, which is the data that the doctor has
// collected. For each problem, the function calls found.add(subject, observation, advice,
// parameters). The table at the end lists each check with its name, severity, meaning and risk.
//
// The code uses these terms:
//
//   effect       an outbound operation
//   lane         a delivery worker, which sends outbound operations
//   counterpart  the external system
//   path         a part of an adapter that moves data: its source, export or a delivery worker
//   heartbeat    a test message that is sent along each path at regular intervals
//   left alone   the circuit breaker of a path is open
//   parked       in the dead-letter queue
//   mistake      a configuration error
#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/operations/doctor/findings.hpp"
#include "runtime/operations/doctor/wording.hpp"

namespace mainstay::doctor {

namespace {

// An outbound operation that has been pending for longer than this counts as stuck.
constexpr std::int64_t effect_seconds_max = 600;
// The verification after a restore, with its full resyncs and reconciliations, should finish within
// this time.
constexpr std::int64_t verification_seconds_max = 24 * 3600;
// A reconciliation that has missed this many scheduled runs is reported as overdue.
constexpr std::uint64_t runs_missed_max = 3;
// A path of an adapter (its source, export or a delivery worker) is normally reported after it has
// missed three heartbeats, which are periodic test messages. That could take hours, during which
// the adapter's state would already be "failing". A path with an error is therefore reported as
// soon as its last heartbeat is this old.
constexpr std::uint64_t failing_path_age_ms_max = 60'000;

std::int64_t seconds_since(const Evidence& evidence, std::int64_t unix_seconds) {
  return std::chrono::duration_cast<std::chrono::seconds>(evidence.now.time_since_epoch()).count() -
         unix_seconds;
}

std::string subject_of(const AdapterSeen& adapter) {
  return "adapter " + adapter.name;
}

bool node_is_up(const Evidence& evidence, std::uint64_t id) {
  const ClusterView* view = newest_view(evidence);
  if (view == nullptr) return true;
  return std::any_of(view->members.begin(), view->members.end(), [&](const MemberView& member) {
    return member.id.value == id && is_up(evidence, member);
  });
}

void adapter_without_node(const Evidence& evidence, Found& found) {
  for (const AdapterSeen& adapter : evidence.adapters) {
    if (adapter.paused) continue;
    if (adapter.node != 0 && node_is_up(evidence, adapter.node)) continue;
    if (adapter.hash_of.empty()) continue;  // No node has a valid definition of the adapter.
    std::string nodes;
    for (const auto& [node, hash] : adapter.hash_of)
      nodes += (nodes.empty() ? "" : ", ") + std::to_string(node);
    found.add(subject_of(adapter),
              adapter.node == 0
                  ? std::string{"the adapter is not running on any node"}
                  : fmt::format("the adapter last ran on node {}, which is down", adapter.node),
              fmt::format("start a node that has the adapter's definition ({}), or copy the "
                          "definition to adapters.directory on another node",
                          nodes),
              {{"adapter", adapter.name}, {"node", NodeId{adapter.node}}});
  }
}

void definitions_differ(const Evidence& evidence, Found& found) {
  for (const AdapterSeen& adapter : evidence.adapters) {
    // For each hash of the definition, the IDs of the nodes that have it, separated by commas.
    std::map<std::string, std::string> nodes_of;
    for (const auto& [node, hash] : adapter.hash_of) {
      std::string& nodes = nodes_of[hash];
      nodes += (nodes.empty() ? "" : ", ") + std::to_string(node);
    }
    const auto differs = [&nodes_of](const auto& one) {
      return placement::hashes_differ(one.first, nodes_of.begin()->first);
    };
    if (std::ranges::none_of(nodes_of, differs)) continue;
    std::string text;
    for (const auto& [hash, nodes] : nodes_of)
      text += fmt::format("{}definition hash {} is on {} {}", text.empty() ? "" : "; ", hash,
                          nodes.find(',') == std::string::npos ? "node" : "nodes", nodes);
    found.add(subject_of(adapter), text, "copy the same definition and mapping files to every node",
              {{"adapter", adapter.name}});
  }
}

void definition_mistaken(const Evidence& evidence, Found& found) {
  for (const AdapterSeen& adapter : evidence.adapters) {
    std::map<std::string, std::vector<std::uint64_t>> nodes_with;
    for (const auto& [node, mistake] : adapter.mistake_at) nodes_with[mistake].push_back(node);
    for (const auto& [mistake, nodes] : nodes_with)
      found.add(subject_of(adapter),
                fmt::format("node{} {}: {}", nodes.size() == 1 ? "" : "s", fmt::join(nodes, ", "),
                            mistake),
                nodes.size() == 1 ? "fix the definition or mapping file on that node. The node "
                                    "reloads it without a restart"
                                  : "fix the definition or mapping file on these nodes. They "
                                    "reload it without a restart",
                {{"adapter", adapter.name},
                 {"node", nodes.front()},
                 {"nodes", nodes},
                 {"detail", mistake}});
  }
}

void adapter_setup(const Evidence& evidence, Found& found) {
  for (const AdapterSeen& adapter : evidence.adapters)
    if (adapter.has_setup_problem)
      found.add(subject_of(adapter), adapter.detail, "mainstay flow notices " + adapter.name,
                {{"adapter", adapter.name}, {"detail", adapter.detail}});
}

void dead_letters(const Evidence& evidence, Found& found) {
  for (const AdapterSeen& adapter : evidence.adapters) {
    std::uint64_t count = adapter.parked;
    for (const auto& [setting, waiting] : adapter.missing) count -= std::min(count, waiting);
    if (count > 0)
      found.add(subject_of(adapter),
                fmt::format("{} dead {} waiting", count, count == 1 ? "letter is" : "letters are"),
                "mainstay flow dead-letters " + adapter.name,
                {{"adapter", adapter.name}, {"count", count}});
  }
}

// The parameter is not named "count", because a growing count would repeat the alert.
void declaration_missing(const Evidence& evidence, Found& found) {
  for (const AdapterSeen& adapter : evidence.adapters)
    for (const auto& [setting, waiting] : adapter.missing)
      found.add(subject_of(adapter) + ", " + setting,
                fmt::format("{} dead {} waiting for the setting '{}'", waiting,
                            waiting == 1 ? "letter is" : "letters are", setting),
                "add the setting to the adapter's definition on every node. To see the line to "
                "add, run: mainstay flow dead-letters " +
                    adapter.name,
                {{"adapter", adapter.name}, {"setting", setting}, {"waiting", waiting}});
}

void lane_stuck(const Evidence& evidence, Found& found) {
  for (const AdapterSeen& adapter : evidence.adapters) {
    if (adapter.paused || adapter.oldest_pending == 0) continue;
    const std::int64_t age = seconds_since(evidence, adapter.oldest_pending);
    if (age <= effect_seconds_max) continue;
    found.add(subject_of(adapter),
              fmt::format("{} outbound {} pending, the oldest for {} s", adapter.pending,
                          adapter.pending == 1 ? "operation is" : "operations are", age),
              "check the external system, then run: mainstay flow status " + adapter.name,
              {{"adapter", adapter.name}, {"pending", adapter.pending}, {"age_seconds", age}});
  }
}

std::string because(const std::string& trouble) {
  return trouble.empty() ? "" : ": " + trouble;
}

bool is_failing_path(const PathSeen& path) {
  return !path.trouble.empty() && !path.left_alone && path.age_ms > failing_path_age_ms_max;
}

void heartbeat_overdue(const Evidence& evidence, Found& found) {
  for (const AdapterSeen& adapter : evidence.adapters)
    for (const PathSeen& path : adapter.paths)
      if ((path.overdue || is_failing_path(path)) && !adapter.paused)
        found.add(
            subject_of(adapter),
            fmt::format("{}: the last heartbeat (test message) that arrived is {} s old, but a "
                        "heartbeat should arrive every {} s{}",
                        path.name, path.age_ms / 1000, path.every_ms / 1000, because(path.trouble)),
            "check the external system and the log of the node that runs the adapter, then run: "
            "mainstay flow status " +
                adapter.name,
            {{"adapter", adapter.name},
             {"path", path.name},
             {"age_seconds", path.age_ms / 1000},
             {"every_seconds", path.every_ms / 1000},
             {"early_warning", !path.overdue},
             {"pending", adapter.pending},
             {"detail", path.trouble}});
}

void counterpart_left_alone(const Evidence& evidence, Found& found) {
  for (const AdapterSeen& adapter : evidence.adapters)
    for (const PathSeen& path : adapter.paths)
      if (path.left_alone && !adapter.paused)
        found.add(
            subject_of(adapter),
            fmt::format(
                "{}: calls to the external system are paused because too many failed in a row{}",
                path.name, because(path.trouble)),
            "fix the external system. The adapter retries automatically. To check, run: mainstay "
            "flow status " +
                adapter.name,
            {{"adapter", adapter.name},
             {"path", path.name},
             {"pending", adapter.pending},
             {"detail", path.trouble}});
}

// Reports files that have been waiting for too long. The path "source" counts the inbound files
// that the adapter has not read. Other paths count the outbound files that the external system has
// not collected.
void add_left_files(const Evidence& evidence, bool is_inbound, const char* fix, Found& found) {
  for (const AdapterSeen& adapter : evidence.adapters)
    for (const PathSeen& path : adapter.paths)
      if (path.overdue_files > 0 && (path.name == "source") == is_inbound && !adapter.paused)
        found.add(
            subject_of(adapter),
            fmt::format("{} {} not been {}. The oldest is '{}'", path.overdue_files,
                        path.overdue_files == 1 ? "file has" : "files have",
                        is_inbound ? "read" : "collected", path.oldest_file),
            fix,
            {{"adapter", adapter.name}, {"count", path.overdue_files}, {"file", path.oldest_file}});
}

void files_unread(const Evidence& evidence, Found& found) {
  add_left_files(evidence, true,
                 "rename each file so that it matches a pattern of the adapter, correct the "
                 "pattern, or move the file away if it is no document",
                 found);
}

void files_uncollected(const Evidence& evidence, Found& found) {
  add_left_files(
      evidence, false,
      "check that the external system reads the files and moves them to the done_directory. If it "
      "collects them at longer intervals, state that in the adapter's setting 'collect_within'",
      found);
}

void adapter_paused(const Evidence& evidence, Found& found) {
  for (const AdapterSeen& adapter : evidence.adapters) {
    if (adapter.rests_since_restore)
      found.add(subject_of(adapter), "the adapter was paused when the cluster was restored",
                "make sure that the old cluster is shut down, then run: mainstay restore resume",
                {{"adapter", adapter.name}, {"by", "restore"}});
    else if (adapter.paused && adapter.quarantine.empty() && !adapter.is_renamed)
      found.add(subject_of(adapter), "an operator paused the adapter",
                "mainstay flow resume " + adapter.name,
                {{"adapter", adapter.name}, {"by", "operator"}});
  }
}

void adapter_renamed(const Evidence& evidence, Found& found) {
  for (const AdapterSeen& adapter : evidence.adapters)
    if (adapter.is_renamed && !adapter.hash_of.empty())
      found.add(subject_of(adapter), "the adapter started paused" + because(adapter.detail),
                "give the definition file its old name again. If the adapter is really new, run: "
                "mainstay flow resume " +
                    adapter.name,
                {{"adapter", adapter.name}, {"detail", adapter.detail}});
}

// Reports the adapter's notices. A notice names a document, file or table that a person should
// check. The evidence holds only the first few notices, which are grouped by their text.
void doubtful_documents(const Evidence& evidence, Found& found) {
  for (const AdapterSeen& adapter : evidence.adapters) {
    if (adapter.first_notices.empty()) continue;
    std::vector<std::string> documents, parts;
    std::map<std::string, std::vector<std::string>> by_detail;
    for (const auto& [document, detail] : adapter.first_notices) {
      documents.push_back(document);
      by_detail[detail].push_back(document);
    }
    parts.reserve(by_detail.size() + 1);
    for (const auto& [detail, names] : by_detail)
      parts.push_back(fmt::format("{}: {}", fmt::join(names, ", "), detail));
    if (adapter.notices > documents.size())
      parts.push_back(fmt::format("and {}{} more", adapter.has_more_notices ? "at least " : "",
                                  adapter.notices - documents.size()));
    found.add(subject_of(adapter), fmt::format("{}", fmt::join(parts, "; ")),
              "check each entry of `mainstay flow notices " + adapter.name +
                  "`, then run that command with --dismiss",
              {{"adapter", adapter.name},
               {"count", adapter.notices},
               {"documents", documents},
               {"detail", adapter.first_notices.front().second}});
  }
}

// Reports adapters that are still verifying their state against the external system, which they do
// after a restore or a take-over. The template gives two checks. If `NeedsOperator` is true, it
// reports at once the verifications that cannot finish without an operator. If it is false, it
// reports the other verifications once they take too long.
template <bool NeedsOperator>
void adapter_verifying(const Evidence& evidence, Found& found) {
  for (const AdapterSeen& adapter : evidence.adapters) {
    if (adapter.paused || adapter.verifying_since == 0) continue;
    if (adapter.verification_needs_operator != NeedsOperator) continue;
    if (!NeedsOperator &&
        seconds_since(evidence, adapter.verifying_since) <= verification_seconds_max)
      continue;
    found.add(
        subject_of(adapter),
        "the adapter has not finished its verification after a restore or a take-over. It is "
        "waiting for " +
            adapter.verification_waits_for,
        "when you are sure that the adapter has recovered everything that was lost before the "
        "restore or the take-over, run: mainstay flow end-verification " +
            adapter.name,
        {{"adapter", adapter.name}, {"detail", adapter.verification_waits_for}});
  }
}

void counterpart_differs(const Evidence& evidence, Found& found) {
  for (const AdapterSeen& adapter : evidence.adapters)
    for (const ReconciliationSeen& seen : adapter.reconciliations)
      if (seen.open > 0)
        found.add(
            subject_of(adapter),
            fmt::format("{}: {} unexplained {}", seen.name, seen.open,
                        seen.open == 1 ? "discrepancy" : "discrepancies"),
            fmt::format("list the discrepancies with `mainstay flow discrepancies {0} --name {1}`, "
                        "then preview "
                        "a repair with `mainstay flow reconcile {0} --name {1} --repair --dry-run`",
                        adapter.name, seen.name),
            {{"adapter", adapter.name}, {"reconciliation", seen.name}, {"count", seen.open}});
}

// Reports scheduled reconciliations that have never run, are overdue, or have failed. `detail`
// holds the error of the last run.
void reconciliation_old(const Evidence& evidence, Found& found) {
  for (const AdapterSeen& adapter : evidence.adapters)
    for (const ReconciliationSeen& seen : adapter.reconciliations) {
      if (adapter.paused || seen.every_ms == 0) continue;
      const std::int64_t age = seconds_since(evidence, seen.last_run);
      // The allowed age in seconds is `runs_missed_max` intervals plus one minute.
      const auto allowed = static_cast<std::int64_t>(runs_missed_max * seen.every_ms / 1000) + 60;
      if (seen.last_run != 0 && age <= allowed && seen.detail.empty()) continue;
      const std::string why = seen.detail.empty() ? "" : ": " + seen.detail;
      found.add(subject_of(adapter),
                seen.last_run == 0 ? seen.name + " has never run" + why
                : age <= allowed
                    ? "the last run of the reconciliation " + seen.name + " failed" + why
                    : fmt::format(
                          "the reconciliation {} last ran {} s ago, but it should run every {} s{}",
                          seen.name, age, seen.every_ms / 1000, why),
                "mainstay flow reconcile " + adapter.name + " --name " + seen.name,
                {{"adapter", adapter.name},
                 {"reconciliation", seen.name},
                 {"last_run", time_value(seen.last_run)},
                 {"every_seconds", seen.every_ms / 1000},
                 {"detail", seen.detail}});
    }
}

constexpr std::array flows_table{
    Condition{"adapter-without-node", Severity::critical,
              "an adapter is not running on any available node",
              "no data is exchanged with the adapter's external system", adapter_without_node},
    Condition{"dead-letters", Severity::warning,
              "messages or outbound operations are in the dead-letter queue",
              "a change is missing until you retry the dead letter. Later operations with the same "
              "ordering key wait, and so do later messages of a source with `order = \"strict\"`",
              dead_letters},
    Condition{
        "declaration-missing", Severity::warning,
        "an adapter holds messages or outbound operations, because its definition lacks a "
        "fact that they need",
        "they wait until you add the setting, and so does later work with the same ordering key",
        declaration_missing},
    Condition{"adapter-setup", Severity::warning,
              "an adapter has found a problem with a table, or its look-back keeps failing",
              "changes can be missed, or outbound operations can fail", adapter_setup},
    Condition{"lane-stuck", Severity::warning,
              "an outbound operation has been pending for more than ten minutes",
              "the external system has outdated data", lane_stuck},
    Condition{
        "heartbeat-overdue", Severity::warning,
        "an adapter has missed three heartbeats (test messages) in a row, or cannot read its "
        "source",
        "real messages probably do not arrive either, although the adapter appears to be running",
        heartbeat_overdue},
    Condition{"counterpart-left-alone", Severity::warning,
              "an adapter has paused its calls to the external system after repeated failures (the "
              "circuit breaker is open)",
              "outbound operations wait until the external system responds again",
              counterpart_left_alone},
    Condition{"files-unread", Severity::warning,
              "an inbound file matches no pattern, or its upload was abandoned",
              "the documents in the file do not reach Mainstay", files_unread},
    Condition{"files-uncollected", Severity::warning,
              "an outbound file has been waiting for the external system for longer than "
              "`collect_within` (one hour by default)",
              "the external system has outdated data", files_uncollected},
    Condition{"definitions-differ", Severity::warning,
              "the nodes have different definitions of an adapter",
              "if the adapter moves to another node, its behavior changes", definitions_differ},
    Condition{"definition-mistaken", Severity::warning,
              "a node found an error in an adapter's definition file or mapping file",
              "the adapter does not run on that node, or keeps using its last valid definition",
              definition_mistaken},
    Condition{"counterpart-differs", Severity::warning,
              "a reconciliation found differences between Mainstay and the external system, and "
              "messages in transit do not explain them",
              "either Mainstay or the external system has incorrect data", counterpart_differs},
    Condition{"reconciliation-old", Severity::warning,
              "a scheduled reconciliation is overdue or failing",
              "discrepancies with the external system are not detected", reconciliation_old},
    Condition{"adapter-renamed", Severity::warning,
              "a new adapter is paused because it seems to be a removed adapter under another name",
              "no data is exchanged. If you resume the adapter, it may duplicate documents",
              adapter_renamed},
    Condition{"verification-waits", Severity::warning,
              "after a restore or a take-over, an adapter cannot recover the lost period by itself",
              "documents of that period may be missing", adapter_verifying<true>},
    Condition{"doubtful-documents", Severity::note,
              "an adapter has found documents, files or tables that a person should check",
              "data may be wrong or missing, although there is no dead letter", doubtful_documents},
    Condition{"adapter-in-doubt", Severity::note,
              "an adapter has been verifying its outbound operations for more than one day. "
              "Verification starts after a restore or a take-over",
              "delivery is slower because the adapter queries the external system before each "
              "outbound operation",
              adapter_verifying<false>},
    Condition{"adapter-paused", Severity::note, "an adapter is paused",
              "messages and outbound operations wait until you resume the adapter", adapter_paused},
};

}  // namespace

std::span<const Condition> flow_conditions() {
  return flows_table;
}

}  // namespace mainstay::doctor
