// A service that proposes purchases. It follows a stock ledger, and writes a proposal when an
// item's stock at a location falls below the minimum. The proposal stays open until a user closes
// it.
//
//   stock_levels/<item>/<location>         {"minimum": "20", "order": "100"}, written by users
//   purchase_proposals/<item>/<location>   {"item", "location", "on_hand", "minimum", "order",
//                                           "state": "open"}
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/kit/service.hpp"

namespace mainstay::services {

class LowStock {
 public:
  explicit LowStock(service::Self& self);

  // Errors: invalid_argument.
  static Result<void> check(const json::Value& settings);
  caf::behavior make_behavior();

 private:
  void on_changes(const service::Changes& changes);
  std::vector<record::Command> proposals_for(const service::Changes& changes) const;
  // Collects the keys of the stock levels that a change may affect.
  void add_level_keys(const record::StateReader& view, const service::Change& change,
                      std::set<std::string>& level_keys) const;
  // Maps a location to its area, which is the set of that location and all locations below it.
  using Areas = std::map<std::string, std::set<std::string>>;
  // Returns the proposal to write for a stock level key, or JSON null if none is needed.
  json::Value proposal_for(const record::StateReader& view, const std::string& level_key,
                           Areas& areas) const;

  service::Self& self_;
  std::string ledger_, levels_, proposals_;
};

}  // namespace mainstay::services
