// Detects a stock move that would count goods twice, because the opening stock already includes it
// or because another system has reported it. An opening move is a ledger entry that records the
// initial stock of a location.
//
// The ledger has no index for either case, so the check scans it once and then follows the change
// feed. MoveCheck is not thread-safe.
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

  // Returns the reason why an operator must review this entry of `stock_moves`, or "" if it can be
  // posted.
  std::string objection(const record::StateReader& view, const std::string& key,
                        const json::Value& entry, WallTime now);

 private:
  struct Move;
  struct Seen {
    std::string key;
    WallTime time;
  };
  using SeenMoves = std::unordered_map<std::string, Seen>;

  // Reads the ledger entries that were committed since the last call, and passes the relevant ones
  // to note().
  void keep_up(const record::StateReader& view, WallTime now);
  // Adds a move to the maps below.
  void note(std::string_view key, const Move& move);
  // These functions return the key of a conflicting entry, or "". against_opening() looks for an
  // opening move that is later than an ordinary move of the same stock, and `move` can be either of
  // the two. against_others() looks for the same move from another system.
  std::string against_opening(const record::StateReader& view, const Move& move, WallTime now);
  std::string against_others(const record::StateReader& view, const Move& move) const;

  const std::string adapter_;
  std::optional<record::Revision> revision_;  // The ledger has been read up to this revision.
  // The earliest opening move and the earliest ordinary move for each item, lot and location.
  // `openings_` also has an entry for each location as a whole. Until `reads_all_` is set,
  // `earliest_` holds only moves that are not committed yet.
  SeenMoves openings_, earliest_;
  // Set once an opening move arrives for an existing balance, which requires reading all moves.
  bool reads_all_ = false;
  SeenMoves of_others_;  // The recent moves of other systems, keyed by content and day.
};

}  // namespace mainstay::integration
