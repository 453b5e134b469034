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

// Runs an adapter's checks periodically, and reports their problems as notices. It is not
// thread-safe.
class SetupWatch {
 public:
  // Both references must outlive this object.
  SetupWatch(ExtendedAdapter& adapter, const NoticeBoard& notices)
      : adapter_{adapter}, notices_{notices} {}

  void watch_source(MonotonicTime now);
  void watch_destinations(MonotonicTime now);

 private:
  ExtendedAdapter& adapter_;
  const NoticeBoard& notices_;
  MonotonicTime next_source_check_{}, next_destination_check_{};
};

// Adds a notice for each standard collection, such as `orders`, that the source writes to but that
// has no schema.
Result<Step> report_bare_collections(cluster::Port& port, const AdapterEpoch& epoch,
                                     const SourceDefinition& source);

}  // namespace mainstay::integration
