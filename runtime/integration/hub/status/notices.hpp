// Notices name doubtful documents that deserve no dead letter, because they are old or only may be
// wrong. The doctor shows one finding for all notices of an adapter, and sends no alert.
//
// Each is a row hub-states/%notice/<adapter>/<kind>/<document>. Earlier releases never read these
// keys, and nothing depends on the rows, so they need no cluster version. Only one worker may
// report each kind and document.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/cluster/port.hpp"
#include "runtime/integration/hub/tenure.hpp"

namespace mainstay::integration {

struct Notice {
  std::string kind;      // A stable code, such as "quarantined".
  std::string document;  // A record's key, or the name of a file or a table.
  // What is doubtful, and what to do. "" withdraws the notice. A dismissed notice returns when this
  // text changes. It must not contain personal data, because erasure does not look here.
  std::string detail = {};

  bool operator==(const Notice&) const = default;
};

// The actions that store or withdraw these notices, at most one for each. A notice that is stored
// already needs none. With `whole_kind`, all other notices of that kind are withdrawn.
std::vector<record::Action> notice_changes(const record::StateReader& view,
                                           std::string_view adapter,
                                           const std::vector<Notice>& notices,
                                           std::string_view whole_kind = {});
// Commits those actions. REQUIRES: no view is held. Errors: as of commit_actions.
Result<Step> report_notices(cluster::Port& port, const Tenure& tenure,
                            const std::vector<Notice>& notices, std::string_view whole_kind = {});

// Visits the notices that are not dismissed, in the order of their IDs, until `visit` says false.
void scan_notices(const record::StateReader& view, std::string_view adapter, std::string_view after,
                  const std::function<bool(std::string_view id, const Notice&)>& visit);
std::vector<Notice> notices_of(const record::StateReader& view, std::string_view adapter,
                               std::size_t most = SIZE_MAX);
record::Action dismiss_notice(std::string_view adapter, std::string_view id, const Notice& notice);
json::Value to_value(const Notice& notice);

// A second base class for an adapter that reports notices.
class ReportsNotices {
 public:
  using Sink = std::function<Result<void>(const std::vector<Notice>&, std::string_view whole_kind)>;
  using Reader = std::function<Result<std::vector<std::string>>(std::string_view kind)>;

  virtual ~ReportsNotices() = default;
  virtual void take_notice_sink(Sink sink) { sink_ = std::move(sink); }
  virtual void take_notice_reader(Reader reader) { reader_ = std::move(reader); }

  // As report_notices. Do not call it from decode(). Errors: unavailable.
  Result<void> report(const std::vector<Notice>& notices, std::string_view whole_kind = {}) const {
    return sink_ ? sink_(notices, whole_kind) : Result<void>{};
  }
  // The documents of the notices of this kind that are not dismissed. Otherwise as report().
  Result<std::vector<std::string>> reported(std::string_view kind) const {
    if (reader_) return reader_(kind);
    return std::vector<std::string>{};
  }

 private:
  Sink sink_;
  Reader reader_;
};

// Lets the adapter use the cluster's notices. `port` must outlive its calls.
void connect_notices(ReportsNotices& adapter, cluster::Port& port, const Tenure& tenure);

}  // namespace mainstay::integration
