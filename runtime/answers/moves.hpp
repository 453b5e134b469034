// Read-only access to stock moves, their reversals and their locations, for the business queries.
// This code does no I/O.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "runtime/answers/raw.hpp"
#include "runtime/base/decimal.hpp"
#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::answers {

// A view of one stored ledger entry, which is a stock move. An object can be reused for many
// entries without allocating.
class Move {
 public:
  void read(std::string_view stored);

  Raw field(std::string_view name) const;
  // Returns a dimension, such as the item or location, at one end of the move. `end` is "from" or
  // "to".
  std::string dimension(std::string_view end, std::string_view name) const;
  Decimal quantity() const;

 private:
  std::vector<std::pair<std::string, Raw>> fields_;
};

// Returns true if the name of a ledger dimension is one of the usual names for the unit of measure.
bool names_unit(std::string_view dimension);

// Returns the key of the entry that this entry corrects, wholly or in part, or "" if there is none.
// The ledger's own field `reverses` does not allow a partial correction. For that case, mappings
// put the original's number into `data.extension.reverses` or `data.note`.
std::string reversed_key(std::string_view key, const Move& entry);

// Records which ledger entries reverse which others. Entries are immutable, so a reversal is the
// only way to resolve a problem that a query reports about an entry.
class Reversals {
 public:
  // Remembers the entry if it reverses an existing entry of the ledger. Returns true if it is new,
  // so that the caller can account for the memory.
  bool add(const record::StateReader& view, const std::string& ledger, std::string_view key,
           const record::Record& stored);
  // Returns the entry that the entry `key` reverses, or nullopt if it is not a reversal.
  std::optional<record::Record> original_of(const record::StateReader& view,
                                            const std::string& ledger, std::string_view key) const;
  // Returns true if the entry is a reversal, or if its whole `quantity` is cancelled by reversals
  // that were not themselves reversed.
  bool is_out_of_force(std::string_view key, const Decimal& quantity) const;

 private:
  // Maps the key of each reversal to the key of the entry that it reverses.
  std::map<std::string, std::string, std::less<>> originals_;
  // The key and the quantity of each reversal, by the key of the reversed entry.
  std::multimap<std::string, std::pair<std::string, Decimal>, std::less<>> by_original_;
};

using integration::is_outside;

// Where the goods at a location are.
enum class Place : std::uint8_t { untyped, stock, transit, production, supplier, customer, loss };
inline bool is_on_hand(Place place) {
  return place == Place::untyped || place == Place::stock;
}
// Goods on hand or in transit belong to the plant.
inline bool is_own(Place place) {
  return is_on_hand(place) || place == Place::transit;
}

// The hierarchy and the types of the stock locations.
class Locations {
 public:
  // Adds a record of the collection `locations`.
  void add(Raw location);
  // Returns the location's type. A location without a type inherits its parent's type. The names
  // SUPPLIER, CUSTOMER, PRODUCTION, LOSS and TRANSIT are their own type and need no record. Returns
  // "" if the type is unknown, or if two systems disagree on whether the location is outside the
  // plant's stock.
  std::string type_of(const std::string& code) const;
  // Returns the place that the location's type stands for. REQUIRES: all locations are added.
  Place place_of(const std::string& code) const;
  // Returns true if `to` is in a warehouse or site that does not contain `from`.
  bool is_in_other_warehouse(const std::string& from, const std::string& to) const;
  // Returns true if the location is `area` or a descendant of it.
  bool is_within(const std::string& code, const std::string& area) const;
  // Returns true if the location is unknown, and `area` is a warehouse or a parent of other
  // locations.
  bool may_be_within(const std::string& code, const std::string& area) const;

 private:
  // The limit for the walk up the hierarchy, because the parents may form a cycle.
  static constexpr int depth_max = 16;

  struct Location {
    std::string type, parent;
    bool is_disputed = false;
  };
  std::unordered_map<std::string, Location> locations_;
  std::unordered_set<std::string> parents_;
  mutable std::unordered_map<std::string, Place> places_;  // The results of place_of().
};

}  // namespace mainstay::answers
