// The stored rows that assign adapters and services to nodes. Adapters and services each have two
// internal collections. One holds Placement rows, which name the node that runs each adapter or
// service. The other holds Node rows, which list the definitions that each node could run. A shard
// is one of the parts into which a definition of durable actors is split, and is placed like a
// service. Does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::placement {

// The collection names and JSON field names for either adapters or services.
struct Tables {
  const char* placed;  // The collection of Placement rows, keyed by adapter or service name.
  const char* nodes;   // The collection of Node rows, keyed by node ID.
  const char* one;     // The field of a Placement row that holds the name.
  const char* many;    // The field of a Node row that holds the candidates.
};
inline constexpr Tables adapters{"hub-adapters", "hub-nodes", "adapter", "adapters"};
inline constexpr Tables services{"hub-services", "hub-service-nodes", "service", "services"};

// The assignment of one adapter, service or shard to a node.
struct Placement {
  std::string name;
  std::uint64_t node = 0;  // 0 if no node is assigned.
  std::string boot;        // The boot ID of the node's process.
  // The fencing token, which increases with every assignment.
  std::uint64_t epoch = 0;
  bool paused = false;
  std::uint64_t prefer = 0;     // The node that an operator chose, or 0 for any node.
  std::string since;            // The time of the assignment, in RFC 3339 format.
  std::string paused_by = {};   // "restore" or "quarantine", or empty for an operator's pause.
  std::string quarantine = {};  // The reason for the quarantine.
  std::uint64_t releases = 0;   // How often an operator has ended a quarantine.

  bool operator==(const Placement&) const = default;
};

// The progress of a service on one node.
struct Progress {
  std::uint64_t lag_seconds = 0;      // The age of the oldest change that it has not processed.
  std::string stuck = {};             // The reason why it makes no progress, or empty.
  std::uint64_t rejected_writes = 0;  // Counted since the service started on this node.
  std::string last_rejection = {};    // The reason why a recent write was rejected, or empty.
  // The reasons of the durable actors that have waited longest after retry_later(), by actor key.
  std::map<std::string, std::string> deferred = {};

  bool operator==(const Progress&) const = default;
};

// The result of a node's access test, which tries the share or server that its work needs.
struct Access {
  // The state is `untested` before the first result, while the work is paused, if the kind of work
  // has no test, and on a node whose release makes no tests.
  enum class State : std::uint8_t { untested, passed, failed };

  State state = State::untested;
  WallTime since = {};       // When the tests began to give this result.
  std::string problem = {};  // The reason why the test fails.

  bool has_passed() const { return state == State::passed; }
  bool has_failed() const { return state == State::failed; }
  bool operator==(const Access&) const = default;
};

// Identifies the code and the definition that a node has, and tells whether they work there. The
// hashes exclude secrets and site addresses.
struct Content {
  // The hash of the version that the node runs or would run. Empty if unknown.
  std::string hash = {};
  // The hash of a durable actor's installed files, even if they failed validation.
  std::string installed = {};
  std::string problem = {};  // The reason why the installed files failed validation.
  // True if the installed files are invalid and no earlier version can start either.
  bool cannot_start = false;
  std::string directory = {};  // The directory in which an adapter exchanges files.
  Access access = {};

  bool operator==(const Content&) const = default;
};
// Adds the fields that are set to an object.
void add_content(json::Value& object, const Content& content);
Content content_of(const json::Value& object);
// Returns whether two content hashes are known to differ, which is never the case if one is empty.
// A service's shared library is built for one Mainstay release, so its hash ends with "@RELEASE".
// Such a hash is compared only with hashes of the same release.
bool hashes_differ(std::string_view one, std::string_view other);

// An adapter, service or shard that a node could run.
struct Candidate {
  std::string name;
  std::string kind;
  std::string hash;  // The hash of its definition.
  // If true, the service runs on every node that has its definition, and gets no Placement row.
  bool everywhere = false;
  // The state of the adapter, service or shard on this node, such as "running" or "failed". The
  // state is empty if it does not run there or the node reports no state. `detail` gives the
  // reason.
  std::string state;
  std::string detail;
  Progress progress = {};
  std::string zone = {};  // The zone that its definition prefers, or "".
  // If not empty, the node asks that another node run this candidate if possible, and gives this
  // reason.
  std::string declines = {};
  Content content = {};

  bool operator==(const Candidate&) const = default;
};

// The status row that one node stores about itself. `boot` changes whenever its process restarts.
struct Node {
  std::uint64_t node = 0;
  std::string boot;
  bool draining = false;
  std::vector<Candidate> candidates;
  // The configuration errors on this node, by adapter or service name. If a definition was valid
  // before, its last valid version keeps running.
  std::map<std::string, std::string> mistakes;
  std::string zone = {};
  std::uint64_t priority = limits::node_priority_default;

  bool operator==(const Node&) const = default;
};

// Adds the fields that are not zero or empty to an object.
void add_progress(json::Value& object, const Progress& progress);
json::Value to_value(const Tables& tables, const Placement& row);
json::Value to_value(const Tables& tables, const Node& row);
// Parse a stored row. Errors: corrupt, with the name of the missing field.
Result<Placement> placement_of(const Tables& tables, const json::Value& value);
Result<Node> node_of(const Tables& tables, const json::Value& value);

}  // namespace mainstay::placement
