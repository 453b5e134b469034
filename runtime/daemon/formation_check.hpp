// Keeps nodes that have started without their data volumes from forming an empty cluster, whose
// adapters would consume messages that the real cluster then lacks.
//
// Two facts outside the data directory show that a node has had data before:
//
//   - `mainstay deploy` records the incarnation of the node's data directory in a file next to the
//     configuration. An empty directory gets another incarnation.
//   - A backup repository holds a current cluster that ran with this node and the same keys.
//
// An operator who wants an empty cluster says so with a file in the data directory.
#pragma once

#include <future>
#include <string>
#include <vector>

#include "actors/service_host/definition.hpp"
#include "runtime/base/config/config.hpp"
#include "runtime/replication/store/node_store.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::daemon {

// Only one thread may use this class at a time.
class FormationCheck {
 public:
  // `config` must outlive the object. `configuration_file` may be empty.
  FormationCheck(const config::Config& config, const sys::Path& configuration_file,
                 Incarnation incarnation, service_host::DefinitionsPtr services);

  // Does not block. Errors: busy while the repositories are being searched, and conflict if the
  // node has had data before.
  Result<void> check();

 private:
  // Returns the evidence that the repositories hold, or "". Errors: busy.
  Result<std::string> search_repositories();
  void start_searches();

  const config::Config& config_;
  const service_host::DefinitionsPtr services_;
  bool is_declared_new_ = false;
  std::string recorded_evidence_;  // The evidence of `mainstay deploy`, or "".
  // The searches of the repositories. Each first reports whether its repository responds.
  struct Search {
    std::future<void> responded;
    std::shared_future<std::string> evidence;
  };
  std::vector<Search> searches_;
  MonotonicTime began_{};  // When the searches began, or zero.
};

}  // namespace mainstay::daemon
