// An in-memory index of the references to orders that no stored index covers. There are two kinds.
// A line of a shipment or receipt can name another order than its header. An ERP's copy of an
// order, such as a web shop's order, can name its original in `extension.copy_of`.
//
// Each collection is scanned once and then followed through the change feed, so the pages of a
// purge need not scan it again. Entries are not removed when a record changes, so the caller must
// check the records.
#pragma once

#include <map>
#include <mutex>
#include <set>
#include <string>
#include <string_view>

#include "runtime/record/state.hpp"

namespace mainstay::integration {

class OrderLinks {
 public:
  // Threads that share the object must take this lock before they open their view, and hold it
  // during keys().
  std::unique_lock<std::mutex> lock() { return std::unique_lock{mutex_}; }
  // Returns the keys of the records in `collection` that refer to an order. `name` is the order's
  // number or, for the collection `orders`, may also be its key.
  std::set<std::string> keys(const record::StateReader& view, const std::string& collection,
                             const std::string& name);

 private:
  struct Links {
    void catch_up(const record::StateReader& view, const std::string& collection);
    void add(const record::StateReader& view, const std::string& collection, std::string_view key,
             std::string_view stored);

    // The revision up to which `keys` is complete.
    record::Revision seen = 0;
    std::map<std::string, std::set<std::string>> keys;  // Keyed by the order's number or key.
  };

  std::mutex mutex_;
  std::map<std::string, Links> collections_;
};

}  // namespace mainstay::integration
