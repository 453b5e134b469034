#include "runtime/integration/answers/moves.hpp"

#include <array>
#include <chrono>
#include <utility>

#include "runtime/base/ascii.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/integration/canonical/lattice.hpp"
#include "runtime/integration/canonical/lookup.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::answers {

namespace {

// The limit for a chain of parent locations or of reversals, because both may form a cycle.
constexpr std::size_t chain_max = 16;

// A set of places, with one bit for each Place.
using Places = unsigned;
constexpr Places only(Place place) {
  return 1U << static_cast<unsigned>(place);
}

struct RoleRule {
  // The places, under short names that keep the table readable.
  static constexpr Places untyped = only(Place::untyped),
                          own = untyped | only(Place::stock) | only(Place::transit),
                          production = only(Place::production), supplier = only(Place::supplier),
                          customer = only(Place::customer), loss = only(Place::loss), any = ~0U;
  static constexpr bool job = true;

  Role role;
  Places from, to;
  // The rule needs one of these reasons, if it lists any. "-" stands for a move without a reason.
  std::array<std::string_view, 4> reasons = {};
  bool needs_job = false;

  bool is_for_target() const { return role >= Role::issue; }
  bool fits(const StockMove& move) const {
    if ((from & only(move.from.place)) == 0 || (to & only(move.to.place)) == 0) return false;
    if (needs_job && move.job.empty()) return false;
    const std::string_view reason = move.reason.empty() ? "-" : std::string_view{move.reason};
    return reasons.front().empty() || std::ranges::count(reasons, reason) != 0;
  }
};

// The first rule that fits decides the role of an end. Without one, the role is `own`.
using R = RoleRule;
constexpr RoleRule role_rules[] = {
    {Role::opening, R::any, R::any, {"opening"}},
    {Role::receipt, R::supplier, R::any},
    {Role::find, R::loss, R::any},
    {Role::output, R::production, R::any, {"production"}},
    {Role::output, R::own, ~R::production, {"production"}},
    {Role::handover, R::production, R::production},
    {Role::handover, R::production, R::loss, {"consumption"}, R::job},
    {Role::waste, R::production, R::loss},
    {Role::unused, R::production, R::any, {"consumption", "return"}},
    {Role::leftover, R::production, R::any},
    {Role::passed_on, R::customer, R::customer},
    {Role::correction, R::customer, R::any, {"ship", "correction"}},
    {Role::returned, R::customer, R::any, {"return"}},
    {Role::used_up, R::customer, R::any, {"consumption"}},
    {Role::used_up, R::customer, R::loss},
    {Role::provided, R::customer, R::any, {"receipt"}},
    {Role::returned, R::customer, R::any},

    {Role::staged, R::production, R::production, {"production"}},
    {Role::issue, R::any, R::production},
    {Role::issue, R::any, R::supplier, {"-", "transfer", "ship", "consumption"}, R::job},
    {Role::issue, R::any, R::loss, {"consumption"}, R::job},
    {Role::issue, R::own, R::own | R::supplier, {"consumption"}},
    {Role::departure, R::any, R::customer},
    {Role::departure, ~R::customer, R::untyped | R::supplier, {"ship"}},
    {Role::sent_back, R::any, R::supplier, {"return", "receipt", "correction", "opening"}},
    {Role::loan, R::any, R::supplier},
    {Role::write_off, R::any, R::loss},
};

void read_dimension(std::string_view name, Raw value, StockMove::End& end) {
  if (name == "item") end.item = value.text();
  if (name == "lot") end.lot = named_lot(value.text());
  if (name == "unit") end.unit = value.text();
  if (name == "location") end.location = value.text();
}

// Copies a field of an entry's `data` into `move`, if it is the reason or a reference.
void read_reference(std::string_view name, Raw value, StockMove& move) {
  if (name == "reason") move.reason = value.text();
  if (name == "order") move.order = value.text();
  if (name == "line") move.line = value.text();
  if (name == "shipment") move.shipment = value.text();
  if (name == "production_order") move.job = value.text();
  if (name == "extension" && value["order_key"].is_string())
    move.order_key = value["order_key"].text();
  if (name == "extension") move.is_owed_again = value["owed_again"].is_true();
}

void read_move_data(Raw data, const record::Record& stored, StockMove& move) {
  bool is_local_day = false;
  data.fields([&](std::string_view name, Raw value) {
    read_reference(name, value, move);
    if (name == "time") move.time = value.text();
    if (name == "extension") is_local_day = value["day"].is_string();
  });
  move.period = period_of(move.time, stored);
  if (is_local_day && move.period.is_stated()) move.period = move.period.widened(zone_offset_max);
}

// Returns the key of the entry that this entry corrects, or "" if there is none. The ledger's own
// field `reverses` does not allow a partial correction. For that case, mappings put the original's
// number into `data.extension.reverses` or `data.note`.
std::string reversed_key(std::string_view key, const record::Record& stored) {
  constexpr std::string_view lead = "reverses ";
  // The search for the end of the word "reverses" avoids parsing most entries.
  if (stored.value.view().find("verses") == std::string_view::npos) return "";
  const Raw entry{stored.value.view()}, data = entry["data"];
  if (entry["reverses"].is_string()) return entry["reverses"].text();
  const std::string note = data["note"].text();
  std::string number = data["extension"]["reverses"].text();
  if (number.empty() && note.starts_with(lead)) number = note.substr(lead.size());
  return number.empty() ? "" : integration::system_prefix(key) + integration::key_part(number);
}

// An end outside the plant's stock that names no lot has the goods of the other end.
void share_lot(StockMove::End& end, const StockMove::End& other) {
  if (end.role == Role::own || !end.lot.empty() || other.lot.empty()) return;
  end.item = other.item;
  end.lot = other.lot;
  end.unit = other.unit;
}

void classify(StockMove& move) {
  for (const RoleRule& rule : role_rules) {
    Role& role = rule.is_for_target() ? move.to.role : move.from.role;
    if (role == Role::own && rule.fits(move)) role = rule.role;
  }
  share_lot(move.from, move.to);
  share_lot(move.to, move.from);
  // Goods that are consumed into another lot are in stock as that lot.
  if (move.is_relabel() && move.to.role == Role::issue && is_on_hand(move.to.place))
    move.to.role = Role::own;
}

// Returns true if the goods get another identity that can be traced.
bool is_renamed(const StockMove& move) {
  return move.is_relabel() && !(move.to.lot.empty() && move.to.item == move.from.item);
}

}  // namespace

bool StockMove::adds_spare() const {
  return to.role == Role::own && (from.role != Role::own || is_renamed(*this));
}

bool StockMove::takes_spare() const {
  return from.role == Role::own && to.role != Role::write_off &&
         (to.role != Role::own || is_renamed(*this));
}

std::optional<Decimal> quantity_of_line(Raw line) {
  for (const char* name : {"shipped", "picked", "requested"})
    if (const auto quantity = Decimal::parse(line[name].text())) return *quantity;
  return std::nullopt;
}

// A stored quantity is always positive and has no exponent.
Decimal entry_quantity(Raw field) {
  Decimal::Units units = 0;
  unsigned scale = 0;
  bool is_fraction = false;
  for (const char c : field.source()) {
    is_fraction = is_fraction || c == '.';
    if (!is_digit(c)) continue;
    units = units * 10 + (c - '0');
    scale += is_fraction ? 1 : 0;
  }
  return {units, scale};
}

Decimal rounded_sum(const Decimal& sum) {
  // A value with fewer than twelve places contains no converted quantity, and stays exact.
  if (sum.scale() < 12) return sum;
  Decimal::Units step = 1;
  for (unsigned scale = 6; scale < sum.scale(); ++scale) step *= 10;
  return {(sum.units() + (sum.is_negative() ? -step : step) / 2) / step, 6};
}

Decimal excess_of(const Decimal& amount, const Decimal& limit) {
  return std::max(Decimal{}, sum_of(amount, limit.negated()));
}

std::vector<Original> originals_of(const record::StateReader& view, const std::string& ledger,
                                   std::string_view key, const record::Record& stored) {
  std::vector<Original> chain;
  std::string next = reversed_key(key, stored);
  while (!next.empty() && next.size() <= limits::record_key_bytes_max && chain.size() < chain_max) {
    const auto original = view.find_record(ledger, next);
    if (!original) break;
    chain.push_back({next, *original});
    next = reversed_key(next, *original);
  }
  return chain;
}

void Locations::add(Raw location) {
  const std::string code = location["location"].text(), type = location["type"].text();
  if (code.empty()) return;
  Location& known = locations_[code];
  if (known.type.empty()) known.type = type;
  if (known.parent.empty()) known.parent = location["parent"].text();
  parents_.insert(known.parent);
  if (!type.empty() && integration::is_outside(type) != integration::is_outside(known.type))
    known.is_disputed = true;
}

std::vector<std::pair<std::string, Locations::Location>> Locations::path_of(
    std::string code) const {
  std::vector<std::pair<std::string, Location>> path;
  for (; !code.empty() && path.size() < chain_max; code = path.back().second.parent)
    path.emplace_back(code, locations_.contains(code) ? locations_.at(code) : Location{});
  return path;
}

const std::string& Locations::type_of(const std::string& code) const {
  const auto [at, is_new] = types_.try_emplace(code);
  if (!is_new) return at->second;
  for (const auto& [name, known] : path_of(code)) {
    if (!known.type.empty()) return at->second = known.is_disputed ? "" : known.type;
    if (integration::is_outside(lower(name))) return at->second = lower(name);
  }
  return at->second;
}

Place Locations::place_of(const std::string& code) const {
  const std::string_view type = type_of(code);
  if (type == "transit") return Place::transit;
  if (type == "production") return Place::production;
  if (type == "supplier") return Place::supplier;
  if (type == "customer") return Place::customer;
  if (type == "loss") return Place::loss;
  return type.empty() ? Place::untyped : Place::stock;
}

bool Locations::is_in_other_warehouse(const std::string& from, const std::string& to) const {
  for (const auto& [name, known] : path_of(to))
    if (known.type == "warehouse" || known.type == "site") return !is_within(from, name);
  return false;
}

bool Locations::is_within(const std::string& code, const std::string& area) const {
  return std::ranges::any_of(path_of(code), [&](const auto& one) { return one.first == area; });
}

bool Locations::may_be_within(const std::string& code, const std::string& area) const {
  return !locations_.contains(code) && type_of(code).empty() &&
         (parents_.contains(area) || type_of(area) == "warehouse");
}

Period period_of(const std::string& stated, const record::Record& stored) {
  constexpr Millis day = std::chrono::days{1};
  const auto time = time_of(stated);
  if (!time) return {WallTime{}, WallTime{Millis{stored.stamp.millis}}};
  const bool is_midnight = time->time_since_epoch() % day == Millis{0};
  return {*time, is_midnight ? *time + day - Millis{1} : *time};
}

std::string named_lot(std::string lot) {
  if (lot == "-") lot.clear();
  return lot;
}

StockMove classified(const record::StateReader& view, const std::string& ledger,
                     const Locations& locations, std::string_view key,
                     const record::Record& stored) {
  StockMove move;
  move.key = key;
  Raw{stored.value.view()}.fields([&](std::string_view name, Raw value) {
    if (name == "quantity") move.quantity = entry_quantity(value);
    if (name == "data") read_move_data(value, stored, move);
    // A dimension with the same value at both ends is stored only once, at the top level.
    for (StockMove::End* end : {&move.from, &move.to}) read_dimension(name, value, *end);
    StockMove::End& end = name == "from" ? move.from : move.to;
    if (name == "from" || name == "to")
      value.fields([&end](std::string_view inner, Raw code) { read_dimension(inner, code, end); });
  });
  if (move.period.is_empty()) move.period = period_of("", stored);
  for (StockMove::End* end : {&move.from, &move.to}) end->place = locations.place_of(end->location);
  // A reversal is turned around, and gets the reason and the references of its original.
  for (const Original& original : originals_of(view, ledger, key, stored)) {
    if (move.reverses.empty()) move.reverses = original.key;
    std::swap(move.from, move.to);
    move.quantity = move.quantity.negated();
    move.reason.clear();
    move.is_owed_again = false;
    Raw{original.stored.value.view()}["data"].fields(
        [&move](std::string_view name, Raw value) { read_reference(name, value, move); });
  }
  classify(move);
  return move;
}

}  // namespace mainstay::answers
