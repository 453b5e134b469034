// Finds an earlier version of one record by revision or by time, and restores it as the current
// version. Internal to runtime/api.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "runtime/api/context.hpp"

namespace mainstay::api {

// A point in a record's history. At most one of the two fields is set. If neither is set, it means
// the current state.
struct RecordMoment {
  std::optional<record::Revision> revision;
  std::optional<std::uint64_t> millis;

  bool is_past() const { return revision || millis; }
  // Returns a phrase for messages, such as " at revision 7", or "" for the current state.
  std::string text() const;
};
// `at` is an RFC 3339 time, or null. Errors: invalid_argument.
Result<RecordMoment> record_moment_of(std::optional<record::Revision> revision,
                                      const std::string* at);

// Returns the version of the record that was current at `moment`. Errors:
// - not_found, if there is no such collection, or the record did not exist then.
// - compacted, if the version is no longer retained.
// - conflict, if the cluster's clocks were wrong at that time.
Result<record::Record> live_record_at(const Context& context, const record::StateReader& view,
                                      const std::string& collection, const std::string& key,
                                      const RecordMoment& moment);

// Returns true if the clocks were wrong at the time `millis`, so that timestamps do not show which
// writes preceded it. It is defined in cluster_time.cpp.
bool is_time_uncertain(const record::StateReader& view, const ClusterView& cluster,
                       std::uint64_t millis);

void add_record_restore_routes(Routes& routes);

}  // namespace mainstay::api
