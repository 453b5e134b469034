// A notice warns about a questionable document that does not justify a dead letter, because it is
// old or only possibly wrong. `mainstay doctor` shows one finding for all notices of an adapter,
// and sends no alert.
//
// Each notice is a row hub-states/%notice/<adapter>/<kind>/<document>. Earlier releases never read
// these keys, and nothing depends on the rows, so they need no particular cluster version. Only one
// worker may report a given kind and document.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/cluster/port.hpp"
#include "runtime/integration/hub/epoch.hpp"

namespace mainstay::integration {

struct Notice {
  std::string kind;      // A stable code, such as "quarantined".
  std::string document;  // A record's key, or the name of a file or a table.
  // The problem and the advice for the operator. An empty text withdraws the notice. A dismissed
  // notice reappears when this text changes. It must not contain personal data, because erasure
  // does not clear notices.
  std::string detail = {};

  bool operator==(const Notice&) const = default;
};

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

// An additional base class for an adapter that reports notices.
class ReportsNotices {
 public:
  using Sink = std::function<Result<void>(const std::vector<Notice>&, std::string_view whole_kind)>;
  using Reader = std::function<Result<std::vector<std::string>>(std::string_view kind)>;

  virtual ~ReportsNotices() = default;
  virtual void take_notice_sink(Sink sink) { sink_ = std::move(sink); }
  virtual void take_notice_reader(Reader reader) { reader_ = std::move(reader); }

  // Stores or withdraws notices, like report_notices(). It must not be called from
  // Adapter::decode(). Fails with `unavailable` if they cannot be committed.
  Result<void> report(const std::vector<Notice>& notices, std::string_view whole_kind = {}) const {
    return sink_ ? sink_(notices, whole_kind) : Result<void>{};
  }
  // Returns the documents of this kind's notices that are not dismissed. The restrictions of
  // report() apply.
  Result<std::vector<std::string>> reported(std::string_view kind) const {
    if (reader_) return reader_(kind);
    return std::vector<std::string>{};
  }

 private:
  Sink sink_;
  Reader reader_;
};

// Connects the adapter to the cluster's notices. `port` must stay valid while the adapter uses
// them.
void connect_notices(ReportsNotices& adapter, cluster::Port& port, const AdapterEpoch& epoch);

}  // namespace mainstay::integration
