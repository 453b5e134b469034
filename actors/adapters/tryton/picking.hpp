// Computes the stock moves that a Tryton shipment needs so that exactly the picked goods leave the
// warehouse. This code does no I/O.
//
// A shipment has one outgoing move per order line, which goes to the customer. Its inventory moves
// bring the goods from storage locations (bins) to the output zone. The picks are distributed in
// sequence over the outgoing moves with the same item and unit.
#pragma once

#include <string>
#include <vector>

#include "actors/adapters/tryton/values.hpp"
#include "runtime/base/decimal.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::adapters::tryton {

// A quantity of one item that was picked from a bin. If `bin` is 0, the ERP chooses the bin.
struct Pick {
  Id product = 0;
  std::string item;
  Id bin = 0;
  Id lot = 0;
  Decimal quantity;
  Id unit = 0;  // 0 matches any unit.
  Id move = 0;  // The outgoing move that the pick belongs to, or 0 for any move.
};

// The quantity that the outgoing move of one order line still needs.
struct Wanted {
  Id move = 0;
  Id product = 0;
  Id unit = 0;
  Decimal quantity;
};

// A Tryton stock move, typically from a storage bin (`bin`) to the output zone (`to`).
struct InventoryMove {
  Id id = 0;  // 0 if the move has yet to be created.
  Id product = 0;
  Id unit = 0;
  Id bin = 0;
  Id lot = 0;
  Decimal quantity;
  Id origin = 0;  // The ID of the record that caused this move, such as an outgoing move.
  Id to = 0;
  std::string state;

  bool operator==(const InventoryMove&) const = default;
};

// Returns the inventory moves that the picks require. The existing moves in `present` supply the
// destination, and also the source bin for picks without a bin. Errors: invalid_argument if more of
// an item was picked than `wanted` allows.
Result<std::vector<InventoryMove>> allocate(const std::vector<Pick>& picks,
                                            const std::vector<Wanted>& wanted,
                                            const std::vector<InventoryMove>& present);

// Returns whether the moves in `present` take exactly the picked goods. A pick without a bin
// matches any bin.
bool fits(const std::vector<Pick>& picks, const std::vector<InventoryMove>& present);

}  // namespace mainstay::adapters::tryton
