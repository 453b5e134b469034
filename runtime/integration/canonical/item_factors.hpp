// Reads the current and former unit conversion factors of an item, such as 1 box = 12 pieces. An
// old document must be converted with the factors of its time.
//
// Former factors are found in the history of the item's record, but that history expires. The hub
// therefore saves replaced factors in the row hub-states/%factors/<item key>. Readers combine that
// row with the newer part of the history, so the row need not be up to date. The functions do no
// I/O. The row has this form:
//
//   {"through": <time of last version read>, "replaced": [{"unit", "quantity", "of", "until"}]}
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/time.hpp"
#include "runtime/integration/mapping/own_units.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

inline constexpr const char* item_factors_prefix = "%factors/";

// A former factor. Before the time `until`, one `unit` equalled `quantity` times the unit `of`.
struct ReplacedFactor {
  std::string unit, quantity, of;
  WallTime until;
};

struct ItemFactors {
  // Each entry gives a unit and its size in the base unit, in which the item is counted. The base
  // unit itself comes first. The list is empty for an unknown item.
  std::vector<OwnUnit> current;
  std::vector<ReplacedFactor> replaced;  // The former factors, oldest first.
  // The time of the newest item version that has been read.
  WallTime through;
  bool is_saved = true;  // Whether the stored row contains all of `replaced`.

  // Returns the factors that were valid at `time`. A unit's first factor also applies to all
  // earlier times.
  std::vector<OwnUnit> at(WallTime time) const;
};
json::Value to_value(const ItemFactors& factors);

// Reads the factors of the record `key` in the collection `items`.
ItemFactors read_factors(const record::StateReader& view, std::string_view key);

// Returns the writes that save the replaced factors of a limited number of items after `cursor`.
// Advances `cursor`, and clears it after the last item.
std::vector<record::Action> save_some_factors(const record::StateReader& view, std::string& cursor);

// Returns a command that removes a mistyped factor from the item's past. It removes the last
// replaced factor with this unit and quantity, so that the factor that replaced it applies instead.
// Errors: not_found.
Result<record::Command> drop_factor(const record::StateReader& view, std::string_view key,
                                    const OwnUnit& mistyped);

}  // namespace mainstay::integration
