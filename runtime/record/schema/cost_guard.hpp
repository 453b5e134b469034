// Keeps out of the log what would hold up the apply step, and with it every write of the cluster:
// values whose check against the collection's schema is too much work, and new schemas that ask for
// such checks. The apply step itself carries out whatever is in the log, as it always did.
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "runtime/record/declaration.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::record {

struct Forecast {
  std::size_t steps = 0;           // of about 10 ns, that the schemas will take
  std::optional<Outcome> refused;  // as if by the apply step: it is not to be proposed
};

// What a node has applied, as far as a forecast asks.
struct Applied {
  std::function<Result<Lookup>(const std::string& collection, const std::string& key)> look_up;
  std::function<bool(const std::string& operation)> is_known;  // slower
};

// Thread-safe.
class CostGuard {
 public:
  // Takes as long as the checks themselves. A command that was carried out before, perhaps by an
  // older release, costs nothing: it gets the answer that it got. Errors: those of `look_up`.
  Result<Forecast> forecast(const Command& command, const Applied& applied);
  // Whether an earlier forecast has shown that no schema has a say in it. Takes no time to speak
  // of.
  bool is_free(const Command& command, const Applied& applied);

 private:
  struct InForce {
    Revision revision = 0;  // of the declaration
    Declaration declaration;
    std::atomic<bool> is_dear = false;  // a value took long to check
  };
  using InForcePtr = std::shared_ptr<InForce>;

  InForcePtr remembered(const std::string& collection, Revision revision);  // null: it is not
  // Null: no declaration, or one of Mainstay's own collections.
  Result<InForcePtr> in_force(const std::string& collection, const Applied& applied);
  // The steps that an action takes, `most` at most. Errors: too_large, invalid_argument: it is not
  // to be proposed; those of `look_up`.
  Result<std::size_t> steps_of_value(const std::string& operation, const Action& action,
                                     std::size_t most, const Applied& applied);
  Result<std::size_t> steps_of_declaration(const Action& action, const Applied& applied);

  std::mutex mutex_;
  std::map<std::string, InForcePtr, std::less<>> in_force_;
};

}  // namespace mainstay::record
