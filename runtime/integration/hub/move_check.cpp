// objection() first updates the in-memory maps from the ledger, and then runs two checks:
//
//   against_opening()  A receipt of 5 is dated 1 March, and the opening stock of the same item,
//                      lot and location was counted on 3 March. The count includes the 5.
//   against_others()   The ERP has reported that 5 of an item left a location, and the
//                      warehouse system reports the same quantity within a day.
//
// A move that passes is added to the maps at once, so that it is known before it is committed. In
// this file, a "position" is a combination of item, lot and location. The ledger keeps balances for
// each position, which scan_balances() visits.
#include "runtime/integration/hub/move_check.hpp"

#include <algorithm>
#include <array>
#include <chrono>

#include <fmt/format.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/decimal.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/lookup.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

using json::Value;

namespace {

constexpr const char* checked_ledger = "stock_moves";
constexpr std::chrono::days other_moves_kept{7};
constexpr std::size_t other_moves_max = 100'000;

// Returns whether the location is virtual, such as "customer". All warehouses share these
// locations, so a match on one proves nothing.
bool is_virtual_location(const record::StateReader& view, const std::string& code) {
  bool is_virtual = is_outside(lower(code));
  if (!is_virtual)
    scan_by(view, "locations", "location", code, "",
            [&is_virtual](std::string_view, const Value& location, const record::Record&) {
              is_virtual = is_outside(text_of(location, "type"));
              return !is_virtual;
            });
  return is_virtual;
}

}  // namespace

// A view of one ledger entry. A move has two ends, "from" and "to".
struct MoveCheck::Move {
  explicit Move(const Value& value) : entry{value} {
    const Value* data = entry.find("data");
    if (data == nullptr) return;
    is_opening = text_of(*data, "reason") == "opening";
    if (const auto stated = time_of(text_of(*data, "time")))
      time = std::chrono::floor<std::chrono::seconds>(*stated);
    if (const Value* origin = data->find("origin")) system = text_of(*origin, "system");
  }

  // Returns the item, lot or location at one end. A value that the end does not state comes from
  // the entry itself.
  std::string dimension(const char* end, const char* name) const {
    const Value* own = entry.find(end);
    return text_of(own != nullptr && own->find(name) != nullptr ? *own : entry, name);
  }
  // Returns the key prefix of the balances at one end ("from" or "to") of the move.
  std::string position(const char* end) const {
    return dimension(end, "item") + '\0' + dimension(end, "lot") + '\0' +
           dimension(end, "location") + '\0';
  }
  // Returns the key by which moves of different systems are matched. It omits the lot, the unit and
  // the other end, because systems disagree on lots, unit codes and the names of virtual locations.
  std::string content(const char* end, int days_later) const {
    const auto quantity = Decimal::parse(text_of(entry, "quantity")).value_or(Decimal{});
    return fmt::format("{}\n{}\n{}\n{}\n{}", end, dimension(end, "item"),
                       dimension(end, "location"),
                       quantity.rescaled(6).value_or(quantity).to_string(),
                       time->time_since_epoch() / std::chrono::days{1} + days_later);
  }
  // Returns the latest time at which the move may have happened. A time of midnight may stand for
  // the whole day.
  WallTime latest() const {
    return *time + std::chrono::days{*time == std::chrono::floor<std::chrono::days>(*time) ? 1 : 0};
  }
  // Returns whether the times, reasons or orders prove that the two moves are different events.
  bool contradicts(const Move& other) const {
    const bool are_exact = latest() == *time && other.latest() == *other.time;
    if (are_exact && std::chrono::abs(*time - *other.time) > std::chrono::hours{12}) return true;
    return std::ranges::any_of(std::array{"reason", "order", "production_order"}, [&](auto name) {
      const std::string ours = text_of(*entry.find("data"), name);
      const std::string theirs = text_of(*other.entry.find("data"), name);
      const auto is_vague = [](const std::string& one) { return one.empty() || one == "transfer"; };
      return ours != theirs && !is_vague(ours) && !is_vague(theirs);
    });
  }

  const Value& entry;
  bool is_opening = false;
  std::optional<WallTime> time;
  std::string system;
};

void MoveCheck::note(std::string_view key, const Move& move) {
  if (!move.time) return;
  const auto keep_first = [key](SeenMoves& moves, const std::string& position, WallTime time) {
    Seen& seen = moves[position];
    if (seen.key.empty() || time < seen.time) seen = {std::string{key}, time};
  };
  if (move.is_opening) {
    keep_first(openings_, move.dimension("to", "location"), *move.time);
    return keep_first(openings_, move.position("to"), *move.time);
  }
  if (of_others_.size() > 2 * other_moves_max) of_others_.clear();
  for (const char* end : {"from", "to"}) {
    keep_first(earliest_, move.position(end), move.latest());
    if (!move.system.empty() && move.system != adapter_)
      keep_first(of_others_, move.content(end, 0), *move.time);
  }
}

void MoveCheck::keep_up(const record::StateReader& view, WallTime now) {
  const record::Counters counters = view.counters();
  if (revision_ == counters.revision) return;
  const std::string own = adapter_ + "/";
  std::size_t others = 0;
  const auto read = [&](std::string_view key, const record::Record& stored) {
    const bool is_recent = WallTime{Millis{stored.stamp.millis}} > now - other_moves_kept;
    // An entry is parsed in three cases: all moves are needed, it is a recent entry of another
    // adapter, or it may be an opening move. The search for "pening" finds both "opening" and
    // "Opening" without parsing the entry.
    if (reads_all_ || (is_recent && !key.starts_with(own) && ++others < other_moves_max) ||
        stored.value.view().find("pening\"") != std::string_view::npos)
      note(key, Move{json::parse(stored.value.view()).value_or(Value{})});
    return true;
  };
  // Scan the whole ledger on the first call, or if the change feed no longer reaches back far
  // enough.
  if (!revision_ || *revision_ < counters.floor)
    view.scan_records(checked_ledger, "", "", read);
  else
    view.scan_commits(*revision_, [&](const record::Commit& commit) {
      for (const record::Change& change : commit.changes)
        if (change.collection == checked_ledger)
          if (const auto stored = view.find_record(checked_ledger, change.key))
            read(change.key, *stored);
      return true;
    });
  revision_ = counters.revision;
  // `earliest_` maps each item, lot and location to its earliest ordinary move. Unless `reads_all_`
  // is set, it only has to cover moves that are not committed yet, so it is cleared here.
  if (!reads_all_) earliest_ = {};
}

std::string MoveCheck::against_opening(const record::StateReader& view, const Move& move,
                                       WallTime now) {
  // An ordinary move conflicts with a later opening move at either of its ends. `is_counted` means
  // that an opening move exists for this very item and lot, and not only for the location.
  if (!move.is_opening) {
    for (const char* end : {"from", "to"}) {
      const std::string location = move.dimension(end, "location");
      const bool is_counted = openings_.contains(move.position(end));
      const auto at = openings_.find(is_counted ? move.position(end) : location);
      if (at == openings_.end() || move.latest() >= at->second.time) continue;
      if (is_counted) return at->second.key;
      // The location's opening stock was counted after this move, but does not list this lot. If
      // the lot has no balance there, it is assumed to have been counted as empty, so the move
      // conflicts with that count.
      bool has_history = false;
      view.scan_balances(checked_ledger, move.position(end), "", [&has_history](auto, const auto&) {
        has_history = true;
        return false;
      });
      if (!has_history && !is_virtual_location(view, location)) return at->second.key;
    }
    return "";
  }
  // `move` is an opening move. Earlier moves can exist only if its stock already has a balance, and
  // only then is the whole ledger read.
  if (!reads_all_) {
    view.scan_balances(checked_ledger, move.position("to"), "", [this](auto, const auto&) {
      reads_all_ = true;
      revision_.reset();
      return false;
    });
    keep_up(view, now);
  }
  const auto at = earliest_.find(move.position("to"));
  return at != earliest_.end() && at->second.time < *move.time ? at->second.key : "";
}

std::string MoveCheck::against_others(const record::StateReader& view, const Move& move) const {
  if (of_others_.empty() || move.is_opening) return "";
  for (const char* end : {"from", "to"})
    // The other system may have dated the move one day earlier or later.
    for (const int days_later : {0, -1, 1}) {
      const auto at = of_others_.find(move.content(end, days_later));
      if (at == of_others_.end()) continue;
      const auto stored = record::find_value(view, checked_ledger, at->second.key);
      if (!stored) continue;
      const Move other{*stored};
      const std::string ours = move.dimension(end, "lot"), theirs = other.dimension(end, "lot");
      // The lot "-" means that the move names no lot.
      if (other.system != move.system && other.time && !move.contradicts(other) &&
          (ours == theirs || ours == "-" || theirs == "-") &&
          !is_virtual_location(view, move.dimension(end, "location")))
        return at->second.key;
    }
  return "";
}

std::string MoveCheck::objection(const record::StateReader& view, const std::string& key,
                                 const Value& entry, WallTime now) {
  const Move move{entry};
  if (!move.time || view.find_record(checked_ledger, key)) return "";
  keep_up(view, now);
  if (const std::string other = against_opening(view, move, now); !other.empty())
    return fmt::format(
        "the move '{}' is older than the opening stock '{}', which probably includes it. To count "
        "both, replay the dead letter",
        move.is_opening ? other : key, move.is_opening ? key : other);
  if (const std::string other = against_others(view, move); !other.empty())
    return fmt::format(
        "another system has probably reported the move '{}' as '{}'. Only one system may report "
        "the moves of a location. To count both, replay the dead letter",
        key, other);
  note(key, move);
  return "";
}

}  // namespace mainstay::integration
