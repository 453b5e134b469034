// Rejects commands with expensive schema checks before they enter the log. A slow check in the
// apply step would delay every write in the cluster. The guard rejects values that take too long to
// validate, and new schemas with expensive patterns. The apply step itself still runs every command
// that is in the log.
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
  std::size_t steps = 0;  // The estimated cost of the schema checks, in steps of about 10 ns.
  // If set, the command must not be proposed, and this is its outcome.
  std::optional<Outcome> refused;
};

// Two callbacks through which CostGuard reads this node's applied state. `look_up` returns a
// record.
struct Applied {
  std::function<Result<Lookup>(const std::string& collection, const std::string& key)> look_up;
  // Whether an idempotency key has a stored outcome. It is slower than `look_up`.
  std::function<bool(const std::string& operation)> is_known;
};

// Thread-safe.
class CostGuard {
 public:
  // Estimates the cost of a command by running its schema checks, so the call takes as long as
  // those checks. A command that has already been applied, perhaps by an older release, is never
  // rejected, because it only gets its stored outcome. Errors: any error that `applied.look_up`
  // returns.
  Result<Forecast> forecast(const Command& command, const Applied& applied);
  // Returns true if the declarations cached by earlier forecasts show that the command needs no
  // schema check. This call is cheap.
  bool is_free(const Command& command, const Applied& applied);

 private:
  // The cached current declaration of a collection.
  struct InForce {
    Revision revision = 0;  // The revision of the declaration.
    Declaration declaration;
    std::atomic<bool> is_expensive = false;  // Whether some value was expensive to check.
  };
  using InForcePtr = std::shared_ptr<InForce>;

  // Returns null if this revision is not cached.
  InForcePtr remembered(const std::string& collection, Revision revision);
  // Returns the collection's declaration, or null for an undeclared or system collection.
  Result<InForcePtr> in_force(const std::string& collection, const Applied& applied);
  // steps_of_value() returns the cost of a put, patch or post in steps, up to `most`.
  // steps_of_declaration() only checks the patterns of a declared schema, and returns 0. Errors:
  // too_large or invalid_argument if the command must be rejected, and the errors of `look_up`.
  Result<std::size_t> steps_of_value(const std::string& operation, const Action& action,
                                     std::size_t most, const Applied& applied);
  Result<std::size_t> steps_of_declaration(const Action& action, const Applied& applied);

  std::mutex mutex_;
  std::map<std::string, InForcePtr, std::less<>> in_force_;
};

}  // namespace mainstay::record
