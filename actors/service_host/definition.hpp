// The definition of one service: the file <services.directory>/<name>.toml, the same on every node
// that may run it. docs/writing-an-actor.md describes it for users.
//
//   kind = "low-stock"              which service; or library = "/path/libmine.so" and its kind
//   placement = "one"               on one node at a time; or "each": on every node that has it
//   zone = "east"                   the zone in which it prefers to run
//   answers_within = "10s"          a service that stays silent for longer is replaced
//   shards = 3                      only for durable actors
//   [restarts] max = 5, within = "1m"       then it moves, or waits for half a minute
//   [settings]                      the service's own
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
#include "runtime/placement/rows.hpp"

namespace mainstay::actor {
class CheckedProgram;
}

namespace mainstay::service_host {

struct Definition {
  std::string name;
  std::string kind;
  std::string library;  // "": the kind is built in
  bool everywhere = false;
  kit::RestartBudget restarts{5, Millis{60'000}};
  Millis answers_within{10'000};
  json::Value settings = json::Value::object();
  std::string hash;       // of all of it, for people: do the nodes agree?
  service::Kind made_by;  // set by whoever knows the kinds
  std::string zone = {};
  // Each shard has a definition of its own, which is named by placement::shard_name().
  std::uint32_t shard = 0;
  std::uint32_t shards = 1;
  std::string directory = {};     // The absolute path of the directory that holds the file.
  bool has_answer_limit = false;  // `answers_within` was given, or follows from the settings.
  // Whoever reads the files sets these two. Only durable actors have a program.
  std::function<placement::Content()> content = nullptr;
  std::shared_ptr<const actor::CheckedProgram> program = nullptr;

  // A library may have a kind of its own with the name "actor".
  bool runs_actors() const;
};

// What a node could run, as the files of its directory say it.
struct Definitions {
  // By name. One whose file is wrong is here as it was when it was last right.
  std::vector<std::shared_ptr<const Definition>> usable;
  std::map<std::string, std::string> mistakes;  // by service: file, member, what is expected
};
using DefinitionsPtr = std::shared_ptr<const Definitions>;
// Gives them as they are now: the same pointers for what has not changed. Never null. Of one
// thread.
using LookAtDefinitions = std::function<DefinitionsPtr()>;

// Replaces each definition with one for each of its shards.
LookAtDefinitions with_shards(LookAtDefinitions look);

// `text`: the definition as JSON (the TOML file converted). Errors: invalid_argument, naming the
// member and what is expected.
Result<Definition> parse_definition(const std::string& name, const json::Value& text);

}  // namespace mainstay::service_host
