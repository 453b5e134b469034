#include "runtime/answers/job_products.hpp"

#include <algorithm>
#include <utility>

#include "runtime/answers/lot_books.hpp"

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

bool is_component(const Lot& component, const Lot& set, const Job& except) {
  return &component != &set && std::ranges::any_of(set.makers, [&](const Job* maker) {
    const auto at = maker->parts.find(component.id);
    return maker != &except && at != maker->parts.end() &&
           (at->second.is_consumed || !at->second.issued.empty());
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
    const bool has_gained = is_positive(out) && (out > totals.issued || !totals.is_comparable);
    if (lot.number.empty()) {
      has_bare_output_ = has_bare_output_ || is_positive(totals.made) ||
                         (has_gained && !part.output->received.empty());
      continue;
    }
    Product product{&lot, part.output->last};
    if (part.output->is_named)
      product.last_output = std::max(product.last_output, lot.made_without_job);
    product.passes_through = is_positive(totals.issued) && !has_gained;
    product.exists = is_positive(out) || part.output->is_counted || job.is_finished ||
                     (lot.is_made_without_job() && !product.passes_through);
    if (!product.exists || product.last_output == WallTime::min())
      product.last_output = WallTime::max();
    if (is_positive(out)) outputs.push_back(&lot);
    if (is_positive(out) && product.passes_through) given_back_.insert(&lot);
    if (is_positive(totals.made) || part.output->is_named || (has_gained && !lot.is_bought)) {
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
// new product of another item. Otherwise, the job may have processed it, as in a sterilization.
void JobProducts::add_spares(std::vector<Product> spares) {
  for (Product& spare : spares) {
    const bool is_ordered = job_.items.contains(spare.lot->item);
    spare.is_doubtful = !is_ordered && !job_.items.empty() && !job_.is_finished;
    if (is_ordered || created_.empty()) products_.push_back(spare);
  }
}

// A job takes a set apart if several items that had gone into the set come out again. A single one
// proves nothing, because the job may have blended the goods back into their bulk.
void JobProducts::find_sets(const std::vector<const Lot*>& outputs) {
  for (const auto& [id, part] : job_.parts) {
    if (part.issued.empty() && !part.is_consumed) continue;
    std::set<const Lot*> components;
    std::set<std::string> items;
    for (const Lot* output : outputs) {
      if (!is_component(*output, *part.lot, job_)) continue;
      components.insert(output);
      items.insert(output->item);
    }
    if (items.size() < 2) continue;
    sets_.insert(part.lot);
    given_back_.insert(part.lot);
    for (Product& product : products_)
      product.is_recovered = product.is_recovered || components.contains(product.lot);
  }
}

std::vector<JobProducts::Product> JobProducts::made_of(const Lot& material, WallTime since) const {
  const bool is_set = sets_.contains(&material);
  const bool stays_apart = gives_back(material);
  std::vector<Product> later, earlier;
  for (Product product : products_) {
    if (product.lot == &material || (is_set && product.is_recovered) ||
        (stays_apart && product.passes_through))
      continue;
    // Orders of two systems for different items can have one number.
    product.is_doubtful = product.is_doubtful || (job_.items.size() > 1 && products_.size() > 1);
    (product.last_output < since ? earlier : later).push_back(product);
  }
  const bool may_continue = job_.has_order && !job_.is_finished;
  if (!later.empty() || stays_apart || may_continue) return later;
  // The material went into something, so one of the stated times must be wrong.
  for (Product& product : earlier) product.is_doubtful = true;
  return earlier;
}

}  // namespace mainstay::answers
