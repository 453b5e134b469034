// The definition of one service, from the file <services.directory>/<name>.toml. The file must be
// the same on every node that may run the service. docs/services.md describes it for users.
//
//   kind = "low-stock"        The type of service. Add library = "/path/libmine.so" for a kind
//                             that is not built in.
//   placement = "one"         Runs on one node at a time. "each" runs on every node that has it.
//   zone = "east"             The preferred zone.
//   answers_within = "10s"    A service that does not respond for longer is replaced.
//   shards = 3                The number of shards, only for durable actors.
//   [restarts]                After more than `max` restarts `within` this time, the service
//   max = 5, within = "1m"    moves to another node or waits for half a minute.
//   [settings]                The service's own settings.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/kit/restart_policy.hpp"
#include "actors/kit/service.hpp"
#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/cluster/placement/rows.hpp"

namespace mainstay::actor {
class CheckedProgram;
}

namespace mainstay::service_host {

struct Definition {
  std::string name;
  std::string kind;
  std::string library;  // Empty if the kind is built in.
  // True if the service runs on every node, which the setting placement = "each" selects.
  bool everywhere = false;
  kit::RestartBudget restarts{5, Millis{60'000}};
  Millis answers_within{10'000};
  json::Value settings = json::Value::object();
  std::string hash;  // A hash of the entire definition. It shows operators whether the nodes agree.
  service::Kind made_by;  // The service's factory. The caller of parse_definition() sets it.
  std::string zone = {};
  // Each shard has its own Definition, whose name comes from placement::shard_name().
  std::uint32_t shard = 0;
  std::uint32_t shards = 1;
  std::string directory = {};  // The absolute path of the directory that holds the file.
  // True if `answers_within` was set explicitly or derived from the settings.
  bool has_answer_limit = false;
  // The code that loads the definition files sets these two fields. `program` is the validated
  // program of durable actors, and is null for any other service.
  std::function<placement::Content()> content = nullptr;
  std::shared_ptr<const actor::CheckedProgram> program = nullptr;
  // Returns the next access test (access_check.hpp). It is null for a kind without one.
  std::function<std::function<Result<void>()>(const record::StateReader&)> access_test = nullptr;

  // Returns whether this defines durable actors. A kind named "actor" from a library does not
  // count.
  bool runs_actors() const;
};

// The services that a node can run, according to the files in its services directory.
struct Definitions {
  // Sorted by name. If a file has become invalid, this holds its last valid definition.
  std::vector<std::shared_ptr<const Definition>> usable;
  // The configuration error of each invalid definition, by service name.
  std::map<std::string, std::string> mistakes;
};
using DefinitionsPtr = std::shared_ptr<const Definitions>;
// Returns the current definitions and never returns null. Unchanged definitions keep their
// pointers. Only one thread may call it.
using DefinitionsProvider = std::function<DefinitionsPtr()>;

// Returns a source of definitions that expands each definition into one Definition per shard.
DefinitionsProvider with_shards(DefinitionsProvider provider);

// Parses a definition. `text` is the TOML file converted to JSON. Errors: invalid_argument, with a
// message that names the field and the expected value.
Result<Definition> parse_definition(const std::string& name, const json::Value& text);

}  // namespace mainstay::service_host
