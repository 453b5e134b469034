#include "runtime/integration/answers/lot_books.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace mainstay::answers {

namespace {

// A Label computes the key by which offset() matches flows. An empty key matches nothing.
using Label = std::function<std::string(const Flow&)>;

std::string any_flow(const Flow&) {
  return "*";
}

// Returns a Label that applies `label` only to the flows whose `field` is empty.
Label without(std::string Flow::*field, Label label = any_flow) {
  return [field, label = std::move(label)](const Flow& flow) {
    return (flow.*field).empty() ? label(flow) : "";
  };
}

bool is_settled(const Flow& flow) {
  return !is_positive(flow.rest);
}

// Cancels matching debits and credits against each other, by reducing the `rest` of both.
void offset(Flows& debits, const Label& debit_label, Flows& credits, const Label& credit_label) {
  if (std::ranges::all_of(debits, is_settled)) return;
  std::multimap<std::string, Flow*> open;
  for (Flow& credit : credits)
    if (std::string label = is_settled(credit) ? "" : credit_label(credit); !label.empty())
      open.emplace(std::move(label), &credit);
  for (Flow& debit : debits) {
    if (open.empty()) return;
    const std::string label = debit_label(debit);
    for (auto at = open.lower_bound(label); at != open.end() && at->first == label;
         at = open.erase(at)) {
      const Decimal shared = std::min(debit.rest, at->second->rest).negated();
      increase(debit.rest, shared);
      increase(at->second->rest, shared);
      if (!is_settled(*at->second)) break;
    }
  }
}

void offset(Flows& debits, Flows& credits, const Label& label) {
  offset(debits, label, credits, label);
}

// Identifies the order within a shipment, because one truck can serve several customers.
std::string shipment_and_order(const Flow& flow) {
  return flow.shipment.empty() ? "" : flow.shipment + '\0' + flow.order + '\0' + flow.order_key;
}

// Subtracts the corrections from the moves, using the most specific reference first. A correction
// without any reference never cancels a move that names a shipment or an order, because that could
// hide an affected customer.
void net_moves(Flows& moves, Flows& corrections) {
  offset(moves, &Flow::key, corrections, &Flow::reverses);
  offset(moves, corrections, shipment_and_order);
  offset(moves, corrections, &Flow::shipment);
  offset(moves, without(&Flow::shipment, &Flow::order), corrections, &Flow::order);
  offset(moves, &Flow::order, corrections, without(&Flow::shipment, &Flow::order));
  offset(moves, without(&Flow::shipment, without(&Flow::order)), corrections, any_flow);
}

}  // namespace

// Cumulative reports of one machine, session and step are readings of one counter. Any other report
// is a counter of its own.
Decimal& JobUse::reading(const std::string& key, Raw report, bool has_steps) {
  const std::string segment = report["segment"].text(), machine = report["machine"].text();
  const std::string counter =
      report["cumulative"].is_true() ? machine + '\0' + report["session"].text() : key;
  return readings[segment.empty() && has_steps ? machine : segment][counter];
}

Decimal JobUse::reported() const {
  Decimal largest;
  for (const auto& [step, counters] : readings) {
    Decimal total;
    for (const auto& [counter, amount] : counters) increase(total, amount);
    largest = std::max(largest, total);
  }
  return largest;
}

void DeliveryBook::balance() {
  // The reversal of a return or of a resale was booked as a departure.
  offset(departures, &Flow::reverses, returns, &Flow::key);
  offset(departures, &Flow::reverses, passed_on, &Flow::key);
  net_moves(departures, corrections);
  returns.insert(returns.end(), corrections.begin(), corrections.end());
  net_moves(sent, arrived);
  offset(sent, arrived, any_flow);
  std::erase_if(sent, is_settled);

  // Match the departures with the lines: by shipment, then by order, and then without a reference
  // if either side has none.
  offset(departures, lines, shipment_and_order);
  offset(departures, lines, &Flow::shipment);
  offset(departures, without(&Flow::shipment, &Flow::order), lines, &Flow::order);
  offset(departures, without(&Flow::shipment), lines, without(&Flow::order));
  offset(departures, without(&Flow::shipment, without(&Flow::order)), lines, any_flow);
  for (Flows* flows : {&departures, &returns, &passed_on}) std::erase_if(*flows, is_settled);

  // A shipment whose goods have moved is not waiting, even if its status says so.
  std::set<std::string> moved;
  for (const Flows* flows : {&departures, &sent})
    for (const Flow& flow : *flows) moved.insert(flow.shipment);
  std::erase_if(waiting, [&moved](const Flow& flow) { return moved.contains(flow.shipment); });
}

}  // namespace mainstay::answers
