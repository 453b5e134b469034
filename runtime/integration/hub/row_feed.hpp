// Follows the change feed for one adapter's rows in the hub's collections. A worker reads its rows
// once, and afterwards receives only the changed ones. The cost of waiting thus does not depend on
// the number of rows. RowFeed is not thread-safe.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

class RowFeed {
 public:
  // `collections` must be hub collections whose keys begin with the adapter's name.
  RowFeed(const std::string& adapter, std::vector<std::string_view> collections);

  // Records that the caller has read all rows in `view`.
  void begin(const record::StateReader& view) { seen_ = view.counters().revision; }
  // Resets the feed, so that all rows must be read again.
  void forget() { seen_ = 0; }

  // Receives the current value of a changed row.
  using Visit = std::function<void(const std::string& collection, const std::string& key,
                                   const json::Value& value)>;
  // Calls `visit` once for each row that was written since the last call. Returns false if the
  // caller must read all rows instead. That happens if nothing has been read yet, if the feed no
  // longer reaches back far enough, or if a full read is faster.
  bool follow(const record::StateReader& view, const Visit& visit);

  // Receives the current value of a row that has changed or is open. An open row still needs
  // action.
  using OnRow = std::function<void(std::string_view key, const json::Value& value)>;
  // Calls `see` for each changed row. If follow() returns false, it calls `clear` instead, and then
  // `see` for every open row.
  void keep_up(const record::StateReader& view, const std::function<void()>& clear,
               const OnRow& see);

 private:
  const std::string adapter_;
  const std::vector<std::string_view> collections_;
  record::Revision seen_ = 0;
};

}  // namespace mainstay::integration
