#include "runtime/integration/answers/job_products.hpp"

#include <algorithm>
#include <utility>

namespace mainstay::answers {

namespace {

// The quantities of one part of a job, in one unit.
struct PartTotals {
  Decimal issued, made, back;
  bool is_comparable = true;  // False if a conversion factor is missing.
};

PartTotals totals_of(const Job& job, const Job::Part& part, integration::ItemUnits& units) {
  PartTotals totals;
  std::string unit;
  const auto add = [&](Decimal& sum, const integration::DatedAmounts& amounts) {
    for (const integration::DatedAmount& one : amounts) {
      if (unit.empty()) unit = one.unit;
      const auto converted =
          one.unit == unit ? Result<Decimal>{one.amount} : units.total(part.lot->item, {one}, unit);
      totals.is_comparable = totals.is_comparable && converted.has_value();
      increase(sum, converted.value_or(one.amount));
    }
  };
  add(totals.issued, part.issued);
  add(totals.made, part.output->made);
  add(totals.back, part.output->back);
  // Goods from any other supplier were only bought for the job.
  if (job.contractors.contains(part.output->supplier)) add(totals.back, part.output->received);
  return totals;
}

// Returns true if the lot began as the job's output, which a later step of the job may then use.
bool begins_in_job(const Job::Part& part) {
  const Lot& lot = *part.lot;
  return lot.makers.size() == 1 && !lot.is_supplied() && !lot.is_made_without_job() &&
         lot.events.is_stated() && part.output->first <= lot.events.from;
}

bool has_taken(const Job& job, const Lot& lot) {
  const auto at = job.parts.find(lot.id);
  return at != job.parts.end() && (at->second.is_consumed || !at->second.issued.empty());
}

// A job that took the set itself only gave it back, and did not pack it.
bool is_component(const Lot& component, const Lot& set) {
  return std::ranges::any_of(set.makers, [&](const Job* maker) {
    return !has_taken(*maker, set) && has_taken(*maker, component);
  });
}

}  // namespace

JobProducts::JobProducts(const Job& job, integration::ItemUnits& units) : job_{job} {
  std::vector<Product> spares;
  std::vector<const Lot*> outputs;
  for (const auto& [id, part] : job.parts) {
    if (!part.output) continue;
    const Lot& lot = *part.lot;
    const PartTotals totals = totals_of(job, part, units);
    const Decimal out = sum_of(totals.made, totals.back);
    const bool is_new = is_positive(totals.made) && begins_in_job(part);
    const bool has_gained =
        is_new || (is_positive(out) && (out > totals.issued || !totals.is_comparable));
    if (lot.number.empty()) {
      if (is_positive(totals.made) || (has_gained && !part.output->received.empty()))
        bare_items_.insert(lot.item);
      continue;
    }
    Product product{&lot, std::max(part.output->last, lot.made_without_job)};
    product.is_named = part.output->is_named;
    product.passes_through = is_positive(totals.issued) && !has_gained;
    product.exists = is_positive(out) || part.output->is_counted || job.is_finished ||
                     (lot.is_made_without_job() && !product.passes_through);
    if (!product.exists || product.last_output == WallTime::min())
      product.last_output = WallTime::max();
    if (is_positive(out)) outputs.push_back(&lot);
    product.is_whole = out == totals.issued;
    product.is_made = is_positive(totals.made);
    if (is_positive(out) && product.passes_through) passed_.emplace(&lot, product);
    if (product.is_made || product.is_named || (has_gained && !lot.is_bought)) {
      products_.push_back(product);
      if (!product.passes_through) created_.insert(&lot);
    } else if (is_positive(out) && is_positive(totals.issued)) {
      spares.push_back(product);
    }
  }
  add_spares(std::move(spares));
  if (outputs.size() > 1) find_sets(outputs);
}

// A spare is material that came back without the reason "production". It is unused if the job has a
// new product of another item, or if it is only a rest. Otherwise, the job may have processed it,
// as in a sterilization.
void JobProducts::add_spares(std::vector<Product> spares) {
  const bool has_made = std::ranges::any_of(products_, &Product::is_made);
  for (Product& spare : spares) {
    const bool is_ordered = job_.items.contains(spare.lot->item);
    spare.is_doubtful = !is_ordered && !job_.items.empty() && !job_.is_finished;
    const bool is_rest = has_made && spare.passes_through && !spare.is_whole;
    if (is_ordered || (created_.empty() && !is_rest)) products_.push_back(spare);
  }
}

// A job takes a set apart if several items that had gone into the set come out again. A single one
// proves nothing, because the job may have blended the goods back into their bulk.
void JobProducts::find_sets(const std::vector<const Lot*>& outputs) {
  for (const auto& [id, part] : job_.parts) {
    if (!has_taken(job_, *part.lot)) continue;
    std::set<const Lot*> components;
    std::set<std::string> items;
    for (const Lot* output : outputs) {
      if (!is_component(*output, *part.lot)) continue;
      components.insert(output);
      items.insert(output->item);
    }
    if (items.size() < 2) continue;
    sets_.insert(part.lot);
    for (Product& product : products_)
      product.is_recovered = product.is_recovered || components.contains(product.lot);
  }
}

bool JobProducts::has_made_lot_of(const std::string& item) const {
  return std::ranges::any_of(
      products_, [&item](const Product& one) { return one.is_made && one.lot->item == item; });
}

bool JobProducts::may_lack_number(const Lot& lot) const {
  return bare_items_.contains(lot.item) || (has_output_without_lot() && !has_made_lot_of(lot.item));
}

bool JobProducts::gives_back(const Lot& lot) const {
  const auto at = passed_.find(&lot);
  return sets_.contains(&lot) ||
         (at != passed_.end() &&
          (at->second.is_whole || at->second.is_made || job_.items.contains(lot.item)));
}

std::vector<JobProducts::Product> JobProducts::made_of(const Lot& material, WallTime since) const {
  const bool is_set = sets_.contains(&material);
  // Two lots that pass through stay apart if nothing of the material is missing, or if both are
  // sorted alike. Otherwise, the material may be an additive of which only a rest came back. That
  // also applies if only the other lot is named as the product.
  const auto own = passed_.find(&material);
  const auto stays_apart = [&](const Product& other) {
    if (own == passed_.end() || !other.passes_through) return false;
    const bool is_alike = other.lot->item == material.item &&
                          other.is_made == own->second.is_made &&
                          (!other.is_named || own->second.is_named);
    return own->second.is_whole || is_alike;
  };
  std::vector<Product> later, earlier;
  for (Product product : products_) {
    if (product.lot == &material || (is_set && product.is_recovered) || stays_apart(product))
      continue;
    // Orders of two systems for different items can have one number.
    product.is_doubtful = product.is_doubtful || (job_.items.size() > 1 && products_.size() > 1);
    (product.last_output < since ? earlier : later).push_back(product);
  }
  const bool may_continue = job_.has_order && !job_.is_finished;
  // A lot that was only planned or scrapped has no time of output, so it proves nothing.
  const auto came_out = [this](const Product& one) {
    return is_positive(one.lot->created) || job_.parts.at(one.lot->id).output->is_counted ||
           !has_made_lot_of(one.lot->item);
  };
  if (std::ranges::any_of(later, came_out) || gives_back(material) || may_continue) return later;
  // The material went into something, so one of the stated times must be wrong.
  for (Product& product : earlier) product.is_doubtful = true;
  earlier.insert(earlier.end(), later.begin(), later.end());
  return earlier;
}

}  // namespace mainstay::answers
