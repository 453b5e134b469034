#include "actors/service_host/revocable_view.hpp"

#include <algorithm>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/kit/service.hpp"

namespace mainstay::service_host {

namespace {

// Scans by copying a few rows at a time, and calls `visit` on the copies. A visitor that hangs then
// does not keep a scan of the store open. `scan(last, collect)` must continue after the row `last`,
// which is null for the first page.
template <class Value, class Scan, class Visit>
void scan_in_pages(const Scan& scan, const Visit& visit) {
  using PageRow = std::pair<std::string, Value>;
  constexpr std::size_t page_rows_max = 64;
  std::optional<PageRow> last;
  for (std::size_t size = 2;; size = std::min(2 * size, page_rows_max)) {
    std::vector<PageRow> page;
    scan(last ? &*last : nullptr, [&page, size](std::string_view key, const auto& value) {
      page.emplace_back(key, value);
      return page.size() < size;
    });
    for (const auto& [key, value] : page)
      if (!visit(key, value)) return;
    if (page.size() < size) return;
    last = std::move(page.back());
  }
}

class ForwardingView final : public RevocableView {
 public:
  using Text = std::string_view;
  template <class... Parts>
  using Visitor = std::function<bool(Parts...)>;

  ForwardingView(std::shared_ptr<const StateReader> view, cluster::Cluster& cluster)
      : cluster_{cluster}, view_{std::move(view)} {}

  void revoke() override {
    const std::lock_guard lock{mutex_};
    view_.reset();
  }

  void scan_records(Text collection, Text prefix, Text after,
                    const RecordVisitor& visit) const override {
    scan_in_pages<record::Record>(
        [this, collection, prefix, after](const auto* last, const RecordVisitor& collect) {
          pin()->scan_records(collection, prefix, last ? Text{last->first} : after, collect);
        },
        visit);
  }
  void scan_balances(Text collection, Text prefix, Text after,
                     const BalanceVisitor& visit) const override {
    scan_in_pages<record::Balance>(
        [this, collection, prefix, after](const auto* last, const BalanceVisitor& collect) {
          pin()->scan_balances(collection, prefix, last ? Text{last->first} : after, collect);
        },
        visit);
  }
  void scan_index(std::uint32_t collection, std::uint16_t index, Text from, Text after_key,
                  const IndexVisitor& visit) const override {
    scan_index_within(collection, index, "", from, after_key, visit);
  }
  void scan_index_within(std::uint32_t collection, std::uint16_t index, Text prefix, Text from,
                         Text after_key, const IndexVisitor& visit) const override {
    scan_in_pages<std::string>(
        [this, collection, index, from, after_key, prefix](const auto* last,
                                                           const IndexVisitor& collect) {
          pin()->scan_index_within(collection, index, prefix, last ? Text{last->first} : from,
                                   last ? Text{last->second} : after_key, collect);
        },
        visit);
  }

  record::Counters counters() const override { return pin()->counters(); }
  std::optional<record::Record> find_record(Text collection, Text key) const override {
    return pin()->find_record(collection, key);
  }
  void scan_history(Text collection, Text key, record::Revision at_most,
                    const HistoryVisitor& visit) const override {
    pin()->scan_history(collection, key, at_most, visit);
  }
  record::OldVersion oldest_version(Text collection, Text key,
                                    record::Revision before) const override {
    return pin()->oldest_version(collection, key, before);
  }
  void scan_commits(record::Revision after, const CommitVisitor& visit) const override {
    pin()->scan_commits(after, visit);
  }
  std::optional<record::Operation> find_operation(Text operation) const override {
    return pin()->find_operation(operation);
  }
  std::optional<record::Collection> find_collection(Text name) const override {
    return pin()->find_collection(name);
  }
  void scan_collections(const CollectionVisitor& visit) const override {
    pin()->scan_collections(visit);
  }
  std::optional<record::Balance> find_balance(Text collection, Text position) const override {
    return pin()->find_balance(collection, position);
  }
  void scan_all_records(const Visitor<Text, Text, const record::Record&>& visit) const override {
    pin()->scan_all_records(visit);
  }
  void scan_all_history(const Visitor<Text, Text, const record::Record&>& visit) const override {
    pin()->scan_all_history(visit);
  }
  void scan_all_operations(const Visitor<Text, const record::Operation&>& visit) const override {
    pin()->scan_all_operations(visit);
  }
  void scan_all_balances(const Visitor<Text, Text, const record::Balance&>& visit) const override {
    pin()->scan_all_balances(visit);
  }

 private:
  // Returns the view to read from. The returned pointer keeps the transaction open for one call.
  std::shared_ptr<const StateReader> pin() const {
    if (const std::lock_guard lock{mutex_}; view_) return view_;
    return service::must(cluster_.view());
  }

  cluster::Cluster& cluster_;
  mutable std::mutex mutex_;
  std::shared_ptr<const StateReader> view_;
};

}  // namespace

std::shared_ptr<RevocableView> make_revocable(std::shared_ptr<const record::StateReader> view,
                                              cluster::Cluster& cluster) {
  return std::make_shared<ForwardingView>(std::move(view), cluster);
}

}  // namespace mainstay::service_host
