// The conversion factors that an item has and had. A record's history expires, so the hub copies
// replaced factors to hub-states/%factors/<item key>. Readers combine that row with the history,
// and so never wait for the copy. Pure.
//
//   {"through": <time of the last version read>, "replaced": [{"unit", "quantity", "of", "until"}]}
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
// The cluster version from which the rows are written.
inline constexpr unsigned item_factors_version = 5;

// Before `until`, one `unit` was `quantity` of the unit `of`.
struct ReplacedFactor {
  std::string unit, quantity, of;
  WallTime until;
};

struct ItemFactors {
  std::vector<OwnUnit> current;          // The first is the base unit. Empty for an unknown item.
  std::vector<ReplacedFactor> replaced;  // Oldest first.
  WallTime through;
  bool is_saved = true;  // Whether the row has all of `replaced`.

  // A unit's first factor also applies to all earlier times.
  std::vector<OwnUnit> at(WallTime time) const;
};
json::Value to_value(const ItemFactors& factors);

// `key` is that of a record in `items`.
ItemFactors read_factors(const record::StateReader& view, std::string_view key);

// Saves the replaced factors of some items after `cursor`, and advances it. It is empty after the
// last item.
std::vector<record::Action> save_some_factors(const record::StateReader& view, std::string& cursor);

// Forgets the last replaced factor with this unit and quantity, so that its successor applies
// instead. Errors: not_found.
Result<record::Command> drop_factor(const record::StateReader& view, std::string_view key,
                                    const OwnUnit& mistyped);

}  // namespace mainstay::integration
