// Recognizes a stock move that would count goods twice, because the opening stock includes it or
// because another system has reported it. The ledger has no index for either, so the check reads it
// once and then follows its changes. One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "runtime/base/json.hpp"
#include "runtime/base/time.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

class MoveCheck {
 public:
  explicit MoveCheck(std::string adapter) : adapter_{std::move(adapter)} {}

  // Returns why a person must decide about this entry of `stock_moves`, or "".
  std::string objection(const record::StateReader& view, const std::string& key,
                        const json::Value& entry, WallTime now);

 private:
  struct Move;
  struct Seen {
    std::string key;
    WallTime time;
  };
  using SeenMoves = std::unordered_map<std::string, Seen>;

  void keep_up(const record::StateReader& view, WallTime now);
  void note(std::string_view key, const Move& move);
  std::string against_opening(const record::StateReader& view, const Move& move, WallTime now);
  std::string against_others(const record::StateReader& view, const Move& move) const;

  const std::string adapter_;
  std::optional<record::Revision> revision_;  // The ledger is read up to here.
  // By item, lot and location. Until an opening move needs more, `earliest_` has only the moves
  // that are not committed yet.
  SeenMoves openings_, earliest_;
  bool reads_all_ = false;
  SeenMoves of_others_;  // The recent moves of other systems, by content and day.
};

}  // namespace mainstay::integration
