// A StateReader wrapper that counts dead letter reads and index searches. Tests use it to check
// that an idle worker reads no dead letters.
#pragma once

#include <cstddef>

#include "runtime/integration/hub/collections.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

class CountingView final : public record::StateReader {
 public:
  explicit CountingView(const record::StateReader& state) : state_{state} {}

  std::size_t letters() const { return letters_; }
  std::size_t index_searches() const { return index_searches_; }

  std::optional<record::Record> find_record(std::string_view collection,
                                            std::string_view key) const override {
    count(collection);
    return state_.find_record(collection, key);
  }
  void scan_records(std::string_view collection, std::string_view prefix, std::string_view after,
                    const RecordVisitor& visit) const override {
    state_.scan_records(collection, prefix, after, [&](std::string_view key, const auto& record) {
      count(collection);
      return visit(key, record);
    });
  }
  record::Counters counters() const override { return state_.counters(); }
  void scan_history(std::string_view collection, std::string_view key, record::Revision at_most,
                    const HistoryVisitor& visit) const override {
    state_.scan_history(collection, key, at_most, visit);
  }
  record::OldVersion oldest_version(std::string_view collection, std::string_view key,
                                    record::Revision before) const override {
    return state_.oldest_version(collection, key, before);
  }
  void scan_commits(record::Revision after, const CommitVisitor& visit) const override {
    state_.scan_commits(after, visit);
  }
  std::optional<record::Operation> find_operation(std::string_view operation) const override {
    return state_.find_operation(operation);
  }
  std::optional<record::Collection> find_collection(std::string_view name) const override {
    return state_.find_collection(name);
  }
  void scan_collections(const CollectionVisitor& visit) const override {
    state_.scan_collections(visit);
  }
  std::optional<record::Balance> find_balance(std::string_view collection,
                                              std::string_view position) const override {
    return state_.find_balance(collection, position);
  }
  void scan_balances(std::string_view collection, std::string_view prefix, std::string_view after,
                     const BalanceVisitor& visit) const override {
    state_.scan_balances(collection, prefix, after, visit);
  }
  void scan_index(std::uint32_t collection, std::uint16_t index, std::string_view from,
                  std::string_view after_key, const IndexVisitor& visit) const override {
    ++index_searches_;
    state_.scan_index(collection, index, from, after_key, visit);
  }
  void scan_all_records(const std::function<bool(std::string_view, std::string_view,
                                                 const record::Record&)>& visit) const override {
    state_.scan_all_records(visit);
  }
  void scan_all_history(const std::function<bool(std::string_view, std::string_view,
                                                 const record::Record&)>& visit) const override {
    state_.scan_all_history(visit);
  }
  void scan_all_operations(
      const std::function<bool(std::string_view, const record::Operation&)>& visit) const override {
    state_.scan_all_operations(visit);
  }
  void scan_all_balances(const std::function<bool(std::string_view, std::string_view,
                                                  const record::Balance&)>& visit) const override {
    state_.scan_all_balances(visit);
  }

 private:
  void count(std::string_view collection) const { letters_ += collection == hub::letters ? 1 : 0; }

  const record::StateReader& state_;
  mutable std::size_t letters_ = 0, index_searches_ = 0;
};

}  // namespace mainstay::integration
