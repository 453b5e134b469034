// Checks an adapter's setup, so that a problem is reported before a document fails or is missed.
#pragma once

#include <string>
#include <vector>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/status/notices.hpp"

namespace mainstay::integration {

// The kinds of notices that also put the adapter into the state "misconfigured".
inline constexpr const char* source_notice = "source_setup";
inline constexpr const char* destination_notice = "destination_setup";

struct SetupCheck {
  std::string subject;       // The object that was checked, such as a table.
  std::string problem = {};  // Empty if the check passed.
};

// An additional base class for an adapter that can inspect its external system without changing it.
// The methods return an error if that system is unreachable.
class ChecksSetup {
 public:
  virtual ~ChecksSetup() = default;
  // Checks for conditions under which fetch() would silently miss messages.
  virtual Result<std::vector<SetupCheck>> check_source() { return std::vector<SetupCheck>{}; }
  // Returns one check for each type of operation. A problem makes all such operations fail.
  virtual Result<std::vector<SetupCheck>> check_destinations() = 0;
};

// Runs an adapter's checks periodically, and reports their problems as notices. It is not
// thread-safe.
class SetupWatch {
 public:
  // Both references must outlive this object.
  SetupWatch(ChecksSetup& adapter, const ReportsNotices& notices)
      : adapter_{adapter}, notices_{notices} {}

  void watch_source(MonotonicTime now);
  void watch_destinations(MonotonicTime now);

 private:
  ChecksSetup& adapter_;
  const ReportsNotices& notices_;
  MonotonicTime next_source_check_{}, next_destination_check_{};
};

// Adds a notice for each standard collection, such as `orders`, that the source writes to but that
// has no schema.
Result<Step> report_bare_collections(cluster::Port& port, const AdapterEpoch& epoch,
                                     const SourceDefinition& source);

}  // namespace mainstay::integration
