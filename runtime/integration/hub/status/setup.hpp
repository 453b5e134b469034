// Finds what is missing in an adapter's set-up before a document fails or is missed.
#pragma once

#include <string>
#include <vector>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/status/notices.hpp"

namespace mainstay::integration {

// The kind of notice that also makes an adapter "misconfigured".
inline constexpr const char* destination_notice = "destination_setup";

struct SetupCheck {
  std::string subject;       // A table, for example.
  std::string problem = {};  // "" if it is fine
};

// A second base class for an adapter that can inspect its external system without changing it.
// Errors: the system cannot be reached.
class ChecksSetup {
 public:
  virtual ~ChecksSetup() = default;
  // Finds what would make fetch() miss messages without an error.
  virtual Result<std::vector<SetupCheck>> check_source() { return std::vector<SetupCheck>{}; }
  // Returns one check for each type of operation. A problem makes all such operations fail.
  virtual Result<std::vector<SetupCheck>> check_destinations() = 0;
};

// Repeats an adapter's checks now and then, and turns their problems into notices. One thread.
class SetupWatch {
 public:
  // Both must outlive it.
  SetupWatch(ChecksSetup& adapter, const ReportsNotices& notices)
      : adapter_{adapter}, notices_{notices} {}

  void watch_source(MonotonicTime now);
  void watch_destinations(MonotonicTime now);

 private:
  ChecksSetup& adapter_;
  const ReportsNotices& notices_;
  MonotonicTime next_source_check_{}, next_destination_check_{};
};

// Reports the canonical collections that the source writes to, but that have no schema.
Result<Step> report_bare_collections(cluster::Port& port, const Tenure& tenure,
                                     const SourceDefinition& source);

}  // namespace mainstay::integration
