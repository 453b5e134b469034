// Converts API responses into the Evidence that the doctor's checks evaluate. Both the node and the
// tool read the cluster's stored state through the public routes, so the evidence holds only data
// that the caller's token may read.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/doctor/evidence.hpp"

namespace mainstay::doctor {

// Sends GET for a path with its query, and returns the JSON object of the response.
using Fetch = std::function<Result<json::Value>(const std::string& target)>;

// Reads collections, adapters, services, backups, drills and the region without needing a quorum.
// Each list that cannot be read is added to `evidence.unseen`, so that the doctor reports it as
// unchecked.
void collect_stored_state(const Fetch& fetch, Evidence& evidence);
// Reads the last upgrade, if there was one. The errors are those of `fetch`.
Result<void> collect_upgrade(const Fetch& fetch, Evidence& evidence);

// Returns the names of the metrics that the doctor's checks ("conditions") read.
std::span<const std::string_view> metrics_for_conditions();
// Extracts the samples of these metrics from a text in the Prometheus format.
Metrics samples_for_conditions(const std::string& text);

// Parses lines such as `name{label="x"} 1.5`. Each key is the name together with its unparsed
// labels.
Metrics parse_metrics(const std::string& text);

// Parses one item of GET /v1/collections.
CollectionSeen collection_of(const json::Value& collection);
// These functions parse one item of GET /v1/adapters, of GET /v1/services, and of an adapter's
// reconciliations.
AdapterSeen adapter_of(const json::Value& adapter);
ServiceSeen service_of(const json::Value& service);
ReconciliationSeen reconciliation_of(const json::Value& reconciliation);
// Parses one item of GET /v1/backups.
BackupSeen backup_of(const json::Value& backup);
// Parses one item of GET /v1/drills.
DrillSeen drill_of(const json::Value& drill);

}  // namespace mainstay::doctor
