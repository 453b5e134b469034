#include "runtime/answers/moves.hpp"

#include <algorithm>

#include "runtime/base/ascii.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/integration/mapping/names.hpp"

namespace mainstay::answers {

void Move::read(std::string_view stored) {
  fields_.clear();
  Raw{stored}.fields(
      [this](std::string_view name, Raw value) { fields_.emplace_back(name, value); });
}

Raw Move::field(std::string_view name) const {
  for (const auto& [known, value] : fields_)
    if (known == name) return value;
  return {};
}

std::string Move::dimension(std::string_view end, std::string_view name) const {
  // A dimension with the same value at both ends is stored only once, at the top level.
  const Raw shared = field(name);
  return (shared.is_string() ? shared : field(end)[name]).text();
}

// Returns the move's quantity. The parser handles only digits and a decimal point, because a stored
// quantity is always positive and has no exponent.
Decimal Move::quantity() const {
  Decimal::Units units = 0;
  unsigned scale = 0;
  bool is_fraction = false;
  const std::string_view number = field("quantity").source();
  for (const char c : number) {
    is_fraction = is_fraction || c == '.';
    if (!is_digit(c)) continue;
    units = units * 10 + (c - '0');
    scale += is_fraction ? 1 : 0;
  }
  return {units, scale};
}

void Locations::add(Raw location) {
  const std::string code = location["location"].text(), type = location["type"].text();
  if (code.empty()) return;
  Location& known = locations_[code];
  if (known.type.empty()) known.type = type;
  if (known.parent.empty()) known.parent = location["parent"].text();
  parents_.insert(known.parent);
  if (!type.empty() && is_outside(type) != is_outside(known.type)) known.is_disputed = true;
}

std::string Locations::type_of(const std::string& code) const {
  const std::string* name = &code;
  for (int depth = 0; depth < depth_max; ++depth) {
    const auto at = locations_.find(*name);
    if (at != locations_.end() && !at->second.type.empty())
      return at->second.is_disputed ? "" : at->second.type;
    if (std::string type = lower(*name); is_outside(type)) return type;
    if (at == locations_.end()) break;
    name = &at->second.parent;
  }
  return {};
}

Place Locations::place_of(const std::string& code) const {
  constexpr std::pair<std::string_view, Place> places[] = {{"", Place::untyped},
                                                           {"transit", Place::transit},
                                                           {"production", Place::production},
                                                           {"supplier", Place::supplier},
                                                           {"customer", Place::customer},
                                                           {"loss", Place::loss}};
  const auto [at, is_new] = places_.try_emplace(code, Place::stock);
  if (!is_new) return at->second;
  const std::string type = type_of(code);
  for (const auto& [name, place] : places)
    if (name == type) at->second = place;
  return at->second;
}

bool Locations::is_in_other_warehouse(const std::string& from, const std::string& to) const {
  auto at = locations_.find(to);
  for (int depth = 0; depth < depth_max && at != locations_.end(); ++depth) {
    if (at->second.type == "warehouse" || at->second.type == "site")
      return !is_within(from, at->first);
    at = locations_.find(at->second.parent);
  }
  return false;
}

bool Locations::is_within(const std::string& code, const std::string& area) const {
  const std::string* name = &code;
  for (int depth = 0; depth < depth_max && *name != area; ++depth) {
    const auto at = locations_.find(*name);
    if (at == locations_.end()) break;
    name = &at->second.parent;
  }
  return *name == area;
}

bool names_unit(std::string_view dimension) {
  constexpr std::string_view names[] = {"unit",    "units", "uom", "unit_of_measure",
                                        "einheit", "meins"};
  return std::ranges::count(names, dimension) != 0;
}

std::string reversed_key(std::string_view key, const Move& entry) {
  constexpr std::string_view lead = "reverses ";
  if (const Raw own = entry.field("reverses"); own.is_string()) return own.text();
  const Raw data = entry.field("data");
  if (data.source().find("verses") == std::string_view::npos) return "";
  const std::string note = data["note"].text();
  std::string number = data["extension"]["reverses"].text();
  if (number.empty() && note.starts_with(lead)) number = note.substr(lead.size());
  if (number.empty()) return "";
  // The original has the same system prefix, such as "erp/", as this entry.
  return std::string{key.substr(0, key.find('/') + 1)} + integration::key_part(number);
}

bool Reversals::add(const record::StateReader& view, const std::string& ledger,
                    std::string_view key, const record::Record& stored) {
  // The search for the end of the word "reverses" avoids parsing most entries.
  if (stored.value.view().find("verses") == std::string_view::npos) return false;
  Move entry;
  entry.read(stored.value.view());
  const std::string original = reversed_key(key, entry);
  if (original.empty() || original.size() > limits::record_key_bytes_max ||
      !view.find_record(ledger, original) || !originals_.emplace(key, original).second)
    return false;
  by_original_.emplace(original, std::pair{std::string{key}, entry.quantity()});
  return true;
}

std::optional<record::Record> Reversals::original_of(const record::StateReader& view,
                                                     const std::string& ledger,
                                                     std::string_view key) const {
  const auto at = originals_.find(key);
  return at == originals_.end() ? std::nullopt : view.find_record(ledger, at->second);
}

// Subtracts the entry's reversals from `quantity`, and adds back the reversals of those reversals,
// and so on. This walk always ends. It starts at an entry that reverses nothing, and each entry
// reverses at most one other entry, so it cannot reach a cycle.
bool Reversals::is_out_of_force(std::string_view key, const Decimal& quantity) const {
  if (originals_.contains(key)) return true;
  Decimal rest = quantity;
  // The flag is true if the entry's reversals reduce the quantity. It alternates at each level,
  // because the reversal of a reversal restores the quantity.
  std::vector<std::pair<std::string_view, bool>> to_visit{{key, true}};
  while (!to_visit.empty()) {
    const auto [reversed, counts] = to_visit.back();
    to_visit.pop_back();
    for (auto [at, end] = by_original_.equal_range(reversed); at != end; ++at) {
      const auto& [reversal, amount] = at->second;
      rest = rest.plus(counts ? amount.negated() : amount).value_or(rest);
      to_visit.emplace_back(reversal, !counts);
    }
  }
  return rest.is_zero();
}

bool Locations::may_be_within(const std::string& code, const std::string& area) const {
  return !locations_.contains(code) && type_of(code).empty() &&
         (parents_.contains(area) || type_of(area) == "warehouse");
}

}  // namespace mainstay::answers
