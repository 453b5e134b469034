// Decides which lots a production order ("job") made of a given material. A lot counts unless the
// records prove that the material is not in it. This code does no I/O.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "runtime/integration/answers/lot_graph.hpp"

namespace mainstay::answers {

class JobProducts {
 public:
  struct Product {
    const Lot* lot;
    // The latest time at which the lot came out. It is WallTime::max() if that is unknown.
    WallTime last_output;
    bool exists = false;  // False while the lot is only planned.
    // True if the lot went into the job, and no more of it came out, as in sorting or rework.
    bool passes_through = false;
    // Whether all that went in came out again, and whether it did so with the reason "production".
    bool is_whole = false, is_made = false;
    bool is_named = false;  // True if the order or a report names the lot as the product.
    // True if the lot is a component that came back when the job took a set apart.
    bool is_recovered = false;
    bool is_doubtful = false;
  };

  JobProducts(const Job& job, integration::ItemUnits& units);

  // Returns the other lots that may contain the material. No goods of it existed before `since`.
  std::vector<Product> made_of(const Lot& material, WallTime since) const;
  // Returns true if the job created goods of the lot, and did not only give them back.
  bool creates(const Lot& lot) const { return created_.contains(&lot); }
  // Returns true if the job gave the lot back, as itself or its components, and not only a rest.
  bool gives_back(const Lot& lot) const;
  bool has_output_without_lot() const { return !bare_items_.empty(); }
  // Returns true if the job's output without a lot may be goods of this lot. Another item is only a
  // by-product if moves show the lot's own output. Otherwise, it may be another system's code.
  bool may_lack_number(const Lot& lot) const;
  // Returns true if moves show that the job made a lot of the item.
  bool has_made_lot_of(const std::string& item) const;

 private:
  void add_spares(std::vector<Product> spares);
  void find_sets(const std::vector<const Lot*>& outputs);

  const Job& job_;
  std::vector<Product> products_;
  std::map<const Lot*, Product> passed_;  // The lots that pass through.
  std::set<const Lot*> created_, sets_;
  std::set<std::string> bare_items_;  // The items of the output without a lot.
};

}  // namespace mainstay::answers
