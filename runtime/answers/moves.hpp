// Stock moves and their locations, as the questions read them. Pure.
#pragma once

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

// A view of a stored ledger entry. One object reads many entries without allocating.
class Move {
 public:
  void read(std::string_view stored);

  Raw field(std::string_view name) const;
  // `end` is "from" or "to".
  std::string dimension(std::string_view end, std::string_view name) const;
  Decimal quantity() const;

 private:
  std::vector<std::pair<std::string, Raw>> fields_;
};

// Whether a ledger's dimension has one of the usual names for the unit.
bool names_unit(std::string_view dimension);

// The key of the entry that this one corrects, wholly or in part, or "". The ledger's own
// `reverses` accepts no partial correction, so mappings put the number into the extension or the
// note.
std::string reversed_key(std::string_view key, const Move& entry);
inline bool may_be_reversal(const record::Record& entry) {
  return entry.value.view().find("verses") != std::string_view::npos;
}

// Entries are permanent, so only a reversal can end a doubt about one.
class Reversals {
 public:
  // Returns whether the entry reverses one of the ledger, and therefore takes memory.
  bool add(const record::StateReader& view, const std::string& ledger, std::string_view key,
           const record::Record& stored);
  std::optional<record::Record> original_of(const record::StateReader& view,
                                            const std::string& ledger, std::string_view key) const;
  // Whether the entry is a reversal, or was taken back in full by reversals that still count.
  bool is_out_of_force(std::string_view key, const Decimal& quantity) const;

 private:
  std::map<std::string, std::string, std::less<>> originals_;
  std::multimap<std::string, std::pair<std::string, Decimal>, std::less<>> by_original_;
};

using integration::is_outside;

class Locations {
 public:
  // Takes a record of the collection `locations`.
  void add(Raw location);
  // A location without a type has that of its parent. The names SUPPLIER, CUSTOMER, PRODUCTION,
  // LOSS and TRANSIT need no record. Returns "" if the type is unknown, or if two systems disagree
  // on whether the location is outside.
  std::string type_of(const std::string& code) const;
  // Whether the location is `area` or lies below it.
  bool is_within(const std::string& code, const std::string& area) const;
  // Whether the location has no record, and `area` is of a kind that contains others.
  bool may_be_within(const std::string& code, const std::string& area) const;

 private:
  static constexpr int depth_max = 16;  // Parents may form a cycle.

  struct Location {
    std::string type, parent;
    bool is_disputed = false;
  };
  std::unordered_map<std::string, Location> locations_;
  std::unordered_set<std::string> parents_;
};

}  // namespace mainstay::answers
