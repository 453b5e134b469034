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
#include "runtime/operations/doctor/evidence.hpp"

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

// Parses lines such as `name{label="x"} 1.5`. Each key is the name together with its unparsed
// labels.
Metrics parse_metrics(const std::string& text);

}  // namespace mainstay::doctor
