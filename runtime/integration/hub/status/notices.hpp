// Stores notices, which are warnings that do not justify a dead letter (extended_adapter.hpp).
//
// Each notice is a row hub-states/%notice/<adapter>/<kind>/<document>. Earlier releases never read
// these keys, and nothing depends on the rows, so they need no particular cluster version. Only one
// worker may report a given kind and document.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/cluster/port.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/epoch.hpp"

namespace mainstay::integration {

// Returns the writes that store or withdraw these notices. A notice that is already stored needs no
// write. If `whole_kind` is given, all other notices of that kind are withdrawn.
std::vector<record::Action> notice_changes(const record::StateReader& view,
                                           std::string_view adapter,
                                           const std::vector<Notice>& notices,
                                           std::string_view whole_kind = {});
// Commits the writes of notice_changes(). The caller must not hold a view. Returns Step::ended if
// the adapter's epoch has ended, and an error if the commit fails.
Result<Step> report_notices(cluster::Port& port, const AdapterEpoch& epoch,
                            const std::vector<Notice>& notices, std::string_view whole_kind = {});

// Visits the notices that are not dismissed, in the order of their IDs, until `visit` returns
// false.
void scan_notices(const record::StateReader& view, std::string_view adapter, std::string_view after,
                  const std::function<bool(std::string_view id, const Notice&)>& visit);
std::vector<Notice> notices_of(const record::StateReader& view, std::string_view adapter,
                               std::size_t most = SIZE_MAX);
record::Action dismiss_notice(std::string_view adapter, std::string_view id, const Notice& notice);
json::Value to_value(const Notice& notice);

// Returns an adapter's access to its notices. `port` must stay valid while the adapter uses it.
NoticeBoard notice_board(cluster::Port& port, const AdapterEpoch& epoch);

}  // namespace mainstay::integration
