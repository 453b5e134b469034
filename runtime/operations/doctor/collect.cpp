// The doctor's checks are called conditions. They read only the Evidence, which holds one struct
// for each object that was found, such as AdapterSeen or ServiceSeen. Two of its lists are filled
// from several places in this file:
//
//   unseen   the data that could not be read, with the reason
//   stopped  the adapters and services that are not running, with the cause
//
// The order in collect_stored_state() matters. The adapters and services first add to `stopped`.
// collect_backups() and collect_region() then remove the items that must not be reported.
#include "runtime/operations/doctor/collect.hpp"

#include <algorithm>
#include <cstdlib>
#include <sstream>

#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/operations/doctor/findings.hpp"
#include "runtime/operations/doctor/wording.hpp"

namespace mainstay::doctor {

namespace {

// The metrics that the doctor's checks read. Nodes send only these metrics to each other, so a
// check that reads another metric must add it here.
constexpr std::string_view judged_metrics[] = {
    "mainstay_ca_certificate_expires_timestamp_seconds",
    "mainstay_certificate_expires_timestamp_seconds",
    "mainstay_clock_confirmed",
    "mainstay_clock_jump_seconds",
    "mainstay_cluster_time_seconds",
    "mainstay_gateway_requests_waiting",
    "mainstay_gateway_waiting_bytes",
    "mainstay_leader_changes_total",
    "mainstay_links_refused_total",
    "mainstay_log_write_seconds_count",
    "mainstay_log_write_seconds_sum",
    "mainstay_overload_seconds",
    "mainstay_requests_busy_total",
    "mainstay_snapshot_received_bytes_total",
    "mainstay_snapshots_installed_total",
    "mainstay_state_hash_no_majority",
    "mainstay_storage_damaged",
    "mainstay_stored_time_ahead_seconds",
    "mainstay_tick_lateness_seconds_count",
    "mainstay_ticks_late_total",
    "mainstay_uptime_seconds",
    "mainstay_writes_unknown_total",
};

constexpr json::Form<std::int64_t> as_unix_seconds{
    [](const std::int64_t& seconds) { return time_value(seconds); },
    [](const json::Value& value, std::int64_t& seconds) {
      const WallTime time = json::read<WallTime>(value);
      seconds = std::chrono::duration_cast<std::chrono::seconds>(time.time_since_epoch()).count();
      return true;
    }};

// The following field lists read the items of the API's lists. Nothing is written with them.

void reconciliation_seen_fields(json::Fields& f, ReconciliationSeen& seen) {
  seen.passed = false;  // A missing result is no success.
  f("name", seen.name);
  f("passed", seen.passed);
  f("open", seen.open);
  f("last_run", seen.last_run, as_unix_seconds);
  f("every_ms", seen.every_ms);
  f("detail", seen.detail);
}

void drill_seen_fields(json::Fields& f, DrillSeen& seen) {
  f("service", seen.name);
  f("state", seen.state);
  f("repository", seen.repository);
  f("next", seen.next, as_unix_seconds);
  f.object("last", [&seen](json::Fields& last) {
    last("at", seen.last, as_unix_seconds);
    last("passed", seen.passed);
    last("problem", seen.problem);
  });
}

void service_seen_fields(json::Fields& f, ServiceSeen& seen) {
  f("service", seen.name);
  f("quarantine", seen.quarantine);
  f("stuck", seen.stuck);
  f("last_rejection", seen.last_rejection);
  f("lag_seconds", seen.lag_seconds);
  f("dead_letters", seen.dead_letters);
}

void adapter_seen_fields(json::Fields& f, AdapterSeen& seen) {
  f("adapter", seen.name);
  f("node", seen.node);
  f("paused", seen.paused);
  f("quarantine", seen.quarantine);
  f("detail", seen.detail);
  f("missing", seen.missing, [](json::Fields& one, std::string& setting, std::uint64_t& waiting) {
    one("setting", setting);
    one("waiting", waiting);
  });
}

// These fields of an adapter change without any operator action.
void adapter_progress_fields(json::Fields& f, AdapterSeen& seen) {
  f.object("doubt", [&seen](json::Fields& verification) {
    verification("since", seen.verifying_since, as_unix_seconds);
    verification("waits_for", seen.verification_waits_for);
    verification("needs_operator", seen.verification_needs_operator);
  });
  // The candidates are the nodes that could run the adapter. Their `content_hash` ignores secrets
  // and site addresses.
  f("candidates", seen.hash_of, [](json::Fields& one, std::uint64_t& node, std::string& hash) {
    one("node", node);
    one("content_hash", hash);
  });
  f("mistakes", seen.mistake_at, [](json::Fields& one, std::uint64_t& node, std::string& mistake) {
    one("node", node);
    one("mistake", mistake);
  });
  f.object("out", [&seen](json::Fields& out) {
    out("pending", seen.pending);
    out("oldest_pending", seen.oldest_pending, as_unix_seconds);
  });
}

CollectionSeen collection_of(const json::Value& collection) {
  CollectionSeen seen{text_of(collection, "name"), {}};
  for (const json::Value& index : items_at(collection, "indexes"))
    if (!flag_at(index, "ready")) seen.unready_indexes.push_back(text_of(index, "name"));
  return seen;
}

AdapterSeen adapter_of(const json::Value& adapter) {
  AdapterSeen seen = json::read<AdapterSeen>(adapter, adapter_seen_fields);
  seen.rests_since_restore = text_of(adapter, "paused_by") == "restore";
  seen.is_renamed = text_of(adapter, "paused_by") == "rename";
  for (const char* side : {"in", "out"})
    if (const json::Value* counts = adapter.find(side)) seen.parked += number_at(*counts, "parked");
  if (const json::Value* notices = adapter.find("notices")) {
    seen.notices = number_at(*notices, "count");
    seen.has_more_notices = !flag_at(*notices, "complete");
    for (const json::Value& notice : items_at(*notices, "first"))
      seen.first_notices.emplace_back(text_of(notice, "document"), text_of(notice, "detail"));
  }
  // The state is "unknown" if this node's data is stale. The remaining fields would then mislead,
  // and are left unset.
  if (text_of(adapter, "state") == "unknown") return seen;
  json::read_into(adapter, seen, adapter_progress_fields);
  seen.has_setup_problem = text_of(adapter, "state") == "misconfigured" && seen.mistake_at.empty();
  for (const json::Value& path : items_at(adapter, "paths")) {
    seen.paths.push_back({text_of(path, "path"), number_at(path, "age_ms"),
                          number_at(path, "every_ms"), flag_at(path, "overdue"),
                          text_of(path, "breaker") == "open", text_of(path, "trouble")});
    if (const json::Value* oldest = json::find(path, "/files/names/0")) {
      seen.paths.back().overdue_files = number_at(*path.find("files"), "overdue");
      seen.paths.back().oldest_file = oldest->text();
    }
  }
  return seen;
}

ServiceSeen service_of(const json::Value& service) {
  ServiceSeen seen = json::read<ServiceSeen>(service, service_seen_fields);
  // `content_at` holds the hash of the service's code and definition on each node, so that the
  // doctor can compare the nodes. It stays empty in three cases:
  //
  //   - The item is one shard of an actor kind, and has the same files as the kind itself.
  //   - The item is a backup service, whose definitions a separate check compares.
  //   - The state is "unknown", which means that the responding node's data is stale.
  if (placement::definition_name(seen.name) != seen.name ||
      text_of(service, "kind") == cluster::backups::kind || text_of(service, "state") == "unknown")
    return seen;
  for (const json::Value& candidate : items_at(service, "candidates"))
    seen.content_at[number_at(candidate, "node")] = placement::content_of(candidate);
  return seen;
}

// Returns a function that reads one item with this field list.
template <class Seen>
auto reader_of(void (*list)(json::Fields&, Seen&)) {
  return [list](const json::Value& item) { return json::read<Seen>(item, list); };
}

// Reads all pages of a list. A failure is added to `unseen`, because an unread list would otherwise
// appear to have no faults. `not_found` is ignored, because the collection or the adapter that the
// list belongs to may not exist.
template <class Parse>
auto read_list(const Fetch& fetch, const std::string& path, std::string_view member, Parse parse,
               std::vector<Unseen>& unseen) {
  std::vector<decltype(parse(json::Value{}))> items;
  const std::string first = path + "?limit=1000&level=local";
  for (std::string target = first;;) {
    const auto page = fetch(target);
    if (!page) {
      const Error& error = page.error();
      if (error.code != Errc::not_found)
        unseen.push_back({path, error.message, error.code == Errc::forbidden});
      return items;
    }
    for (const json::Value& item : items_at(*page, member)) items.push_back(parse(item));
    const std::string next = text_of(*page, "next");
    if (next.empty()) return items;
    target = first + "&after=" + http::percent_encode(next);
  }
}

// Adds an item of GET /v1/adapters or /v1/services (`row`) to `evidence.stopped`. `type` is
// "adapter" or "service". An actor kind is listed with one item for each shard, but is added only
// once.
void add_stopped(const char* type, const json::Value& row, Evidence& evidence) {
  using Cause = StoppedWork::Cause;
  StoppedWork work{type, placement::definition_name(text_of(row, type)), Cause::failed,
                   text_of(row, "detail")};
  if (work.detail.empty()) work.detail = text_of(row, "state");
  if (flag_at(row, "paused")) work.cause = Cause::paused;
  // The adapter or service counts as removed if no node has a definition file for it. "candidates"
  // lists the nodes with a valid definition, and "mistakes" lists the nodes with an invalid one.
  if (items_at(row, "candidates").empty() && items_at(row, "mistakes").empty()) {
    // An item with a nonzero "epoch" has run before. If it is assigned to no node, an operator has
    // retired it with the `forget` command, and it is not reported.
    if (number_at(row, "node") == 0 && number_at(row, "epoch") != 0) return;
    work.cause = Cause::removed;
  }
  if (text_of(row, "paused_by") == "restore") work.cause = Cause::restored;
  if (std::ranges::count(evidence.stopped, work.subject(), &StoppedWork::subject) == 0)
    evidence.stopped.push_back(std::move(work));
}

// Adds the nodes' test results from such an item, unless the responding node's data is stale.
void add_access(const char* type, const json::Value& row, Evidence& evidence) {
  if (text_of(row, "state") == "unknown") return;
  AccessSeen& seen = evidence.access.emplace_back(AccessSeen{type, text_of(row, type), {}});
  for (const json::Value& candidate : items_at(row, "candidates"))
    seen.by_node[number_at(candidate, "node")] = placement::content_of(candidate).access;
}

// Reads the services, and adds those that are not running to `evidence.stopped`. A stuck or
// quarantined service is not added, because the doctor has separate checks for these states.
void collect_services(const Fetch& fetch, Evidence& evidence) {
  const auto noting_stops = [&evidence](const json::Value& row) {
    const std::string state = text_of(row, "state");
    if (state != "running" && state != "stuck" && state != "quarantined")
      add_stopped("service", row, evidence);
    add_access("service", row, evidence);
    return service_of(row);
  };
  evidence.services = read_list(fetch, "/v1/services", "services", noting_stops, evidence.unseen);
}

// Reads the adapters with their reconciliations. An adapter has the state "standby" if the other
// region runs it, and "unknown" if this node's data is stale. In both cases the local timestamps
// grow old even though the adapter works. The function therefore sets `oldest_pending` and
// `every_ms` to 0, which disables the checks for overdue work.
void collect_adapters(const Fetch& fetch, Evidence& evidence) {
  const auto with_reconciliations = [&](const json::Value& row) {
    AdapterSeen adapter = adapter_of(row);
    add_access("adapter", row, evidence);
    if (const std::string cause = text_of(row, "cause");
        cause == "paused" || cause == "not_defined" || cause == "workers_fail")
      add_stopped("adapter", row, evidence);
    adapter.reconciliations =
        read_list(fetch, "/v1/adapters/" + http::percent_encode(adapter.name) + "/reconciliations",
                  "reconciliations", reader_of(reconciliation_seen_fields), evidence.unseen);
    if (const std::string state = text_of(row, "state"); state == "standby" || state == "unknown") {
      adapter.oldest_pending = 0;
      for (ReconciliationSeen& seen : adapter.reconciliations) seen.every_ms = 0;
    }
    return adapter;
  };
  evidence.adapters =
      read_list(fetch, "/v1/adapters", "adapters", with_reconciliations, evidence.unseen);
}

void collect_backups(const Fetch& fetch, Evidence& evidence) {
  const std::size_t failures = evidence.unseen.size();
  evidence.backups =
      read_list(fetch, "/v1/backups", "backups", cluster::backups::saved_state_of, evidence.unseen);
  evidence.drills =
      read_list(fetch, "/v1/drills", "drills", reader_of(drill_seen_fields), evidence.unseen);
  // Stop if the list of backup services or drills could not be read completely. The doctor compares
  // these lists with the services that have ever run, so an existing service would appear to have
  // been removed.
  if (evidence.unseen.size() != failures) return;
  // Each backup or drill service keeps a status record under its name. names_in() returns the keys
  // of these records, and thus the names of all such services that have ever run.
  const auto names_in = [&](const std::string& collection) {
    return read_list(
        fetch, "/v1/collections/" + collection + "/records", "records",
        [](const json::Value& row) { return text_of(row, "key"); }, evidence.unseen);
  };
  evidence.reported =
      Evidence::Reported{names_in(cluster::backups::states), names_in(cluster::backups::drills)};
  // Backup and drill services have their own conditions, so they are not reported as stopped.
  for (const auto* names : {&evidence.reported->backups, &evidence.reported->drills})
    std::erase_if(evidence.stopped, [names](const StoppedWork& work) {
      return work.type == "service" && std::ranges::count(*names, work.name) != 0;
    });
}

void collect_region(const Fetch& fetch, Evidence& evidence) {
  const std::string path = "/v1/region";
  const auto region = fetch(path + "?level=local");
  if (!region && region.error().code != Errc::not_found)
    evidence.unseen.push_back(
        {path, region.error().message, region.error().code == Errc::forbidden});
  if (!region) return;
  // Adapters and services are not expected to run in a standby region.
  if (flag_at(*region, "paired") && !flag_at(*region, "is_primary")) evidence.stopped.clear();
  for (const json::Value& problem : items_at(*region, "problems")) {
    RegionProblemSeen seen{text_of(*region, "region"), text_of(problem, "code"),
                           text_of(problem, "text"), text_of(problem, "mend")};
    if (const json::Value* params = find(problem, "params", json::Type::object))
      seen.params = params->members();
    // The problems come from a node, which may run a later release. A problem for which this
    // release has no check (Condition) is listed as unchecked data.
    if (std::ranges::count(catalogue(), seen.code, &Condition::name) == 0)
      evidence.unseen.push_back({path, seen.text});
    else
      evidence.region_problems.push_back(std::move(seen));
  }
}

}  // namespace

void collect_stored_state(const Fetch& fetch, Evidence& evidence) {
  std::vector<Unseen>& unseen = evidence.unseen;
  evidence.collections = read_list(fetch, "/v1/collections", "collections", collection_of, unseen);
  collect_adapters(fetch, evidence);
  collect_services(fetch, evidence);
  collect_backups(fetch, evidence);
  collect_region(fetch, evidence);
}

Result<void> collect_upgrade(const Fetch& fetch, Evidence& evidence) {
  TRY_ASSIGN(const json::Value answer, fetch("/v1/upgrade?level=local"));
  if (const json::Value* row = find(answer, "upgrade", json::Type::object)) {
    TRY_ASSIGN(evidence.upgrade, upgrade::plan_of(*row));
  }
  return {};
}

std::span<const std::string_view> metrics_for_conditions() {
  return judged_metrics;
}

Metrics parse_metrics(const std::string& text) {
  Metrics metrics;
  std::istringstream lines{text};
  for (std::string line; std::getline(lines, line);) {
    const std::size_t space = line.rfind(' ');
    if (line.empty() || line[0] == '#' || space == std::string::npos) continue;
    metrics[line.substr(0, space)] = std::strtod(line.c_str() + space, nullptr);
  }
  return metrics;
}

}  // namespace mainstay::doctor
