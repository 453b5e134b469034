#include "runtime/answers/move_roles.hpp"

#include <array>
#include <chrono>
#include <utility>

#include "runtime/base/limits.hpp"
#include "runtime/base/time_text.hpp"

namespace mainstay::answers {

namespace {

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

// Copies the reason and the references that `data` states into `move`.
void read_references(Raw data, StockMove& move) {
  data.fields([&move](std::string_view name, Raw value) {
    if (name == "reason") move.reason = value.text();
    if (name == "order") move.order = value.text();
    if (name == "line") move.line = value.text();
    if (name == "shipment") move.shipment = value.text();
    if (name == "production_order") move.job = value.text();
    if (name == "extension" && value["order_key"].is_string())
      move.order_key = value["order_key"].text();
  });
}

void read_time(Raw data, const record::Record& stored, StockMove& move) {
  bool is_local_day = false;
  data.fields([&](std::string_view name, Raw value) {
    if (name == "time") move.time = value.text();
    if (name == "extension") is_local_day = value["day"].is_string();
  });
  move.period = period_of(move.time, stored);
  if (!is_local_day || !move.period.is_stated()) return;
  constexpr std::chrono::hours zone_offset_max{14};
  move.period = {move.period.from - zone_offset_max, move.period.to + zone_offset_max};
}

// Turns a reversal around, and gives it the references of its original. The original may be a
// reversal too. The chain has a limit, because the references of mappings can form a cycle.
void undo_reversals(const record::StateReader& view, StockMove& move) {
  constexpr int chain_max = 16;
  std::string key = move.reverses;
  for (int depth = 0; depth < chain_max && !key.empty(); ++depth) {
    if (key.size() > limits::record_key_bytes_max) return;
    const auto stored = view.find_record("stock_moves", key);
    if (!stored) return;
    Move original;
    original.read(stored->value.view());
    std::swap(move.from, move.to);
    move.quantity = move.quantity.negated();
    move.reason.clear();
    read_references(original.field("data"), move);
    key = reversed_key(key, original);
  }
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

}  // namespace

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

StockMove classified(const record::StateReader& view, const Locations& locations,
                     std::string_view key, const record::Record& stored, const Move& entry) {
  StockMove move;
  for (auto [end, name] : {std::pair{&move.from, "from"}, std::pair{&move.to, "to"}}) {
    end->item = entry.dimension(name, "item");
    end->lot = named_lot(entry.dimension(name, "lot"));
    end->unit = entry.dimension(name, "unit");
    end->location = entry.dimension(name, "location");
    end->place = locations.place_of(end->location);
  }
  move.quantity = entry.quantity();
  read_references(entry.field("data"), move);
  read_time(entry.field("data"), stored, move);
  move.reverses = reversed_key(key, entry);
  undo_reversals(view, move);
  classify(move);
  return move;
}

}  // namespace mainstay::answers
