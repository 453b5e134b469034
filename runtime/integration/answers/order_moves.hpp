// Corrects the shipped quantities of an order by its stock moves. The shipments alone do not show
// goods that were refused, a departure that was reversed, or one whose shipment is missing. The
// order query and the purge share this class, so they agree on which orders are open again.
//
// A return counts only if it has `extension.owed_again`. Any other return is credited or brings
// back empties, and the customer expects no replacement.
#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "runtime/integration/answers/question.hpp"
#include "runtime/integration/canonical/from_facts.hpp"

namespace mainstay::answers {

// Returns how a move that counts for an order changes the shipped quantity.
Decimal shipped_by(const StockMove& move);

class OrderMoves : public Question {
 public:
  using Question::Question;

  // Does the work of plan_moves() and apply_moves() without slices, for a caller that is no query.
  // All calls need the same view. Returns false if the moves exceed the memory limit.
  bool apply_at_once(const record::StateReader& state, const std::string& key, json::Value& order,
                     const integration::Facts& shipments, bool is_unique);

 protected:
  // Schedules the search for the moves that take goods back from customers, regardless of the
  // client's permissions.
  void plan_moves();
  // Changes the field `shipped` of the order's lines. `shipments` are those that the field counts.
  // `is_unique` is true if no other order has the number. If a line has changed, it returns
  // the moves that count.
  std::vector<StockMove> apply_moves(const std::string& key, json::Value& order,
                                     const integration::Facts& shipments, bool is_unique);

 private:
  std::vector<StockMove> moves_of(const std::string& key, const json::Value& order,
                                  const integration::Facts& shipments, bool is_unique);

  // The keys of the moves that plan_moves() has found, by each order, order key and shipment that
  // they name.
  std::unordered_multimap<std::string, std::string> moves_;
  bool is_planned_ = false, has_indexes_ = false;
};

}  // namespace mainstay::answers
