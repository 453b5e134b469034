// Each comparison is a series of offset() calls, from the most specific match to the least
// specific. For example, offset(moves, lines, by(&Flow::document)) matches flows with the same
// document and item. The Label without(&Flow::document) matches by item alone, but only flows that
// name no document.
#include "runtime/answers/lot_balance.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>

namespace mainstay::answers {

namespace {

// A Label computes the key by which offset() matches flows. Two flows match if they have the same
// unit and the same key. An empty key matches nothing.
using Label = std::function<std::string(const Flow&)>;

// Returns a Label that matches flows by `field` and item.
Label by(std::string Flow::*field) {
  return [field](const Flow& flow) {
    return (flow.*field).empty() ? "" : flow.*field + '\0' + flow.item;
  };
}

// Returns a Label that applies `label` only to the flows whose `field` is empty.
Label without(std::string Flow::*field, Label label = by(&Flow::item)) {
  return [field, label = std::move(label)](const Flow& flow) {
    return (flow.*field).empty() ? label(flow) : "";
  };
}

// Adds `more` to the flow's unexplained quantity (`rest`). If the sum overflows, `rest` stays
// unchanged, and the recall later fails when it adds up its totals.
void add_rest(Flow& flow, const Decimal& more) {
  flow.rest = flow.rest.plus(more).value_or(flow.rest);
}

// Cancels matching debits and credits against each other, by reducing the `rest` of both.
void offset(Flows& debits, const Label& debit_label, Flows& credits, const Label& credit_label) {
  if (std::ranges::none_of(debits, has_rest)) return;
  std::multimap<std::string, Flow*> open;
  for (Flow& credit : credits)
    if (const std::string label = has_rest(credit) ? credit_label(credit) : ""; !label.empty())
      open.emplace(label + '\0' + credit.unit, &credit);
  for (Flow& debit : debits) {
    if (open.empty()) return;
    const std::string label = debit_label(debit) + '\0' + debit.unit;
    for (auto at = open.lower_bound(label); at != open.end() && at->first == label;
         at = open.erase(at)) {
      const Decimal shared = std::min(debit.rest, at->second->rest).negated();
      add_rest(debit, shared);
      add_rest(*at->second, shared);
      if (has_rest(*at->second)) break;
    }
  }
}

void offset(Flows& debits, Flows& credits, const Label& label) {
  offset(debits, label, credits, label);
}

// Subtracts the corrections from the moves, using the most specific reference first. A correction
// without any reference never cancels a move that names a shipment or an order, because that could
// hide an affected customer.
void net_moves(Flows& moves, Flows& corrections) {
  offset(moves, by(&Flow::key), corrections, by(&Flow::reverses));
  offset(moves, corrections, by(&Flow::document));
  offset(moves, without(&Flow::document, by(&Flow::order)), corrections, by(&Flow::order));
  offset(moves, by(&Flow::order), corrections, without(&Flow::document, by(&Flow::order)));
  offset(moves, without(&Flow::document, without(&Flow::order)), corrections, by(&Flow::item));
}

// How merged() combines the unmatched quantities (Flow::rest) of several flows.
enum class Merge : char { sum, largest, smallest };

// Combines the flows that have the same label, document, item and unit into one flow.
Flows merged(Flows flows, Merge how, const Label& label) {
  std::map<std::string, std::size_t> indexes;
  Flows result;
  for (Flow& flow : flows) {
    const auto [at, is_new] = indexes.try_emplace(
        label(flow) + '\0' + flow.document + '\0' + flow.item + '\0' + flow.unit, result.size());
    if (is_new)
      result.push_back(std::move(flow));
    else if (how == Merge::sum)
      add_rest(result[at->second], flow.rest);
    else if ((flow.rest > result[at->second].rest) == (how == Merge::largest))
      result[at->second].rest = flow.rest;
  }
  return result;
}

void append(Flows& flows, const Flows& more) {
  flows.insert(flows.end(), more.begin(), more.end());
}

std::set<std::string> documents_of(const Flows& flows) {
  std::set<std::string> numbers;
  for (const Flow& flow : flows) numbers.insert(flow.document);
  return numbers;
}

}  // namespace

Decimal rounded_sum(const Decimal& sum) {
  // A value with fewer than twelve places contains no converted quantity, and stays exact.
  if (sum.scale() < 12) return sum;
  Decimal::Units step = 1;
  for (unsigned scale = 6; scale < sum.scale(); ++scale) step *= 10;
  return {(sum.units() + (sum.is_negative() ? -step : step) / 2) / step, 6};
}

Flows ProductionBook::uses() {
  net_moves(issues, unused);
  std::erase_if(issues, std::not_fn(has_rest));
  const std::set<std::string> reporting = documents_of(reported);
  std::erase_if(planned, [&](const Flow& flow) { return reporting.contains(flow.document); });
  append(finished, planned);
  // Compute each job's reported use. The lines of one report add up, and a running total counts
  // with its largest reading. Each step may report the same material again, so the largest step
  // counts.
  Flows listed = merged(std::move(reported), Merge::sum, &Flow::key);
  listed = merged(std::move(listed), Merge::largest, &Flow::counter);
  listed = merged(std::move(listed), Merge::sum, &Flow::step);
  unbooked = merged(listed, Merge::largest, &Flow::document);
  for (Flow& flow : unbooked) flow.amount = flow.rest;
  // `unreported_issues` becomes the issued material that no report has used up.
  Flows unreported_issues = issues;
  offset(unreported_issues, unbooked, by(&Flow::document));
  const auto lacks_report = [&](const Flow& flow) {
    return !flow.document.empty() && !reporting.contains(flow.document);
  };
  is_unreported = std::erase_if(unreported_issues, lacks_report) != 0;
  offset(unreported_issues, unbooked, by(&Flow::item));
  has_leftovers = std::ranges::any_of(unreported_issues, has_rest);
  // Material that left the job again, as a product or unused, is not at the production line.
  Flows back = made;
  offset(unreported_issues, back, by(&Flow::document));
  offset(unreported_issues, unused, by(&Flow::item));
  // Issues that name no job are not counted here. They are returned to the caller as uses that
  // belong to no job.
  std::erase_if(unreported_issues, [](const Flow& flow) { return flow.document.empty(); });
  at_line = std::move(unreported_issues);
  // A job's documented use of the lot is the quantity in its reports or the quantity in its
  // finished order, whichever is larger.
  append(listed, merged(std::move(finished), Merge::sum, &Flow::key));
  listed = merged(std::move(listed), Merge::largest, &Flow::document);
  Flows credits = listed;
  offset(issues, credits, by(&Flow::document));
  offset(issues, without(&Flow::document), credits, by(&Flow::item));
  direct = unbooked;
  for (const Flow& credit : credits)
    if (!reporting.contains(credit.document)) direct.push_back(credit);
  // A job's total use is its documented use plus the issues that exceed it.
  append(issues, listed);
  // A rework job returns the lot under the same lot number, which reduces its net use.
  offset(issues, made, by(&Flow::document));
  return merged(std::move(issues), Merge::sum, &Flow::document);
}

// Computes how much of the lot the documents show as produced or purchased, and returns the part
// that no stock move or direct use accounts for.
//
// Each step of a job reports the same goods again, minus its scrap, so the smallest step total
// counts. Each external system lists the same receipts again, so the largest system total counts.
Flows ArrivalBook::unbooked(Flows used) {
  std::erase_if(reported, std::not_fn(has_rest));
  Flows output = merged(std::move(reported), Merge::largest, &Flow::counter);
  output = merged(std::move(output), Merge::sum, &Flow::step);
  output = merged(std::move(output), Merge::smallest, &Flow::document);
  Flows bought = merged(std::move(received), Merge::sum, &Flow::step);
  bought = merged(std::move(bought), Merge::largest, &Flow::document);
  for (Flows* flows : {&output, &bought})
    for (Flow& flow : *flows) flow.amount = flow.rest;
  append(used, moves);
  offset(output, used, by(&Flow::document));
  offset(output, used, by(&Flow::item));
  offset(bought, moves, by(&Flow::item));
  append(output, bought);
  std::erase_if(output, std::not_fn(has_rest));
  return output;
}

Flows DeliveryBook::balance() {
  offset(departures, by(&Flow::reverses), returns, by(&Flow::key));
  net_moves(departures, corrections);
  // Goods can leave in several moves, for example via a dock and then a truck. Only the last move
  // counts.
  if (std::ranges::any_of(departures, [](const Flow& flow) { return !flow.to.empty(); })) {
    Flows onward = departures;
    const auto at = [](std::string Flow::*member) {
      return [member](const Flow& flow) { return flow.document + '\0' + by(member)(flow); };
    };
    offset(departures, at(&Flow::to), onward, at(&Flow::from));
    offset(departures, by(&Flow::to), onward, without(&Flow::document, by(&Flow::from)));
    offset(departures, without(&Flow::document, by(&Flow::to)), onward, by(&Flow::from));
  }
  for (const Flow& flow : departures)
    if (flow.ends_in_stock) still_in_stock.push_back(flow);
  append(returns, corrections);
  std::erase_if(returns, std::not_fn(has_rest));

  // Match the departures with shipment lines: by shipment, then by order, and then by item alone if
  // either side has no such reference.
  offset(departures, delivered, by(&Flow::document));
  offset(departures, delivered, &Flow::document);  // Two systems may use different item codes.
  offset(departures, without(&Flow::document, by(&Flow::order)), delivered, by(&Flow::order));
  offset(departures, without(&Flow::document), delivered, without(&Flow::order));
  offset(departures, without(&Flow::document, without(&Flow::order)), delivered, by(&Flow::item));
  std::erase_if(departures, std::not_fn(has_rest));
  if (departures.empty()) return {};

  const std::set<std::string> documented = documents_of(delivered),
                              moved = documents_of(departures);
  // A shipment whose goods have moved is no longer waiting, even if its status says so.
  std::erase_if(waiting, [&](const Flow& flow) { return moved.contains(flow.document); });
  // A remaining departure is an excess if its shipment has delivered lines. Goods that were passed
  // on or returned under the same shipment reduce the excess.
  Flows excess, taken_back = returns;
  for (Flow& flow : std::exchange(departures, {}))
    (documented.contains(flow.document) ? excess : departures).push_back(std::move(flow));
  offset(excess, passed_on, by(&Flow::document));
  std::erase_if(passed_on, std::not_fn(has_rest));
  offset(excess, taken_back, by(&Flow::document));
  return excess;
}

}  // namespace mainstay::answers
