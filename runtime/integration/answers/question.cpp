// Runs a query's steps, reads records for them, and builds the answer. It also checks for purged
// records, each of which leaves a summary, called a mark, in the collection hub-purged.
#include "runtime/integration/answers/question.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/integration/answers/effects.hpp"
#include "runtime/integration/canonical/usable_index.hpp"
#include "runtime/integration/hub/purge/marks.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/index_key.hpp"

namespace mainstay::answers {

using json::Value;

namespace {

constexpr Gap purged_gap{"purged",
                         "Old records of these collections are only in the purge archives"};

// Reverses the escaping of integration::key_part(). The result is wrong if that function shortened
// the key.
std::string unescaped_key(std::string_view part) {
  std::string key;
  for (std::size_t at = 0; at < part.size(); ++at) {
    auto byte = static_cast<unsigned char>(part[at]);
    if (byte == '%' && at + 2 < part.size()) {
      std::from_chars(part.data() + at + 1, part.data() + at + 3, byte, 16);
      at += 2;
    }
    key += static_cast<char>(byte);
  }
  return key;
}

// Returns whether the record that a purge mark describes is still missing. The mark remains when
// its record is imported again. Its key is the collection's name, a slash and the record's escaped
// key.
bool is_still_purged(const record::StateReader& view, const std::string& collection,
                     std::string_view mark_key) {
  const auto row =
      view.find_record(collection, unescaped_key(mark_key.substr(collection.size() + 1)));
  return !row || row->tombstone;
}

}  // namespace

Result<bool> Question::advance(const record::StateReader& view, std::size_t budget) {
  view_ = &view;
  budget_ = budget;
  indexes_.clear();
  while (!steps_.empty()) {
    if (steps_.front()()) steps_.pop_front();
    if (!spend(row_cost)) break;
  }
  view_ = nullptr;
  if (!error_) return steps_.empty();
  steps_.clear();
  return Failure{*error_};
}

bool Question::continue_scan(const std::string& collection, std::string& after,
                             const Visit& visit) {
  view().scan_records(collection, "", std::exchange(after, {}),
                      [&](std::string_view key, const record::Record& record) {
                        if (!record.tombstone) visit(key, record);
                        if (!spend(row_cost + record.value.size())) after = key;
                        return after.empty();
                      });
  return after.empty();
}

void Question::then_scan(std::string collection, Visit visit) {
  then([this, name = std::move(collection), take = std::move(visit),
        after = std::string{}]() mutable {
    return !may_read(name) || continue_scan(name, after, take);
  });
}

void Question::then_scan_index(std::string collection, std::optional<std::uint16_t> index,
                               const std::string& value, Visit visit, Values values) {
  const std::string wanted =
      value.empty() ? "" : record::index_key(string_value(value)).value_or("");
  // `from` and `after` are the value and the key at which the previous slice stopped.
  then([this, name = std::move(collection), index, wanted, values, take = std::move(visit),
        from = wanted, after = std::string{}]() mutable {
    const auto row = view().find_collection(name);
    if (!row || !index) return !row || continue_scan(name, after, take);
    bool has_more = false;
    view().scan_index(row->id, *index, std::string{from}, std::string{after},
                      [&](std::string_view at, std::string_view key) {
                        if (values == Values::equal && !wanted.empty() && at != wanted)
                          return false;
                        from = at;
                        after = key;
                        const auto record = view().find_record(name, key);
                        if (record && !record->tombstone) take(after, *record);
                        has_more = !spend(parse_cost_factor * row_cost);
                        return !has_more;
                      });
    return !has_more;
  });
}

void Question::then_read_locations() {
  if (asker_.may_see("locations")) return then_read_all_locations();
  then([this] { may_read("locations"); });
}

void Question::then_read_all_locations() {
  then_scan_index("locations", std::nullopt, "",
                  [this](std::string_view key, const record::Record& stored) {
                    keep(key.size());
                    locations_.add(Raw{stored.value.view()});
                  });
}

// Shipments are always scanned, because each of their lines can name a different order.
void Question::then_link(const std::string& collection) {
  if (!may_read(collection)) return;
  Links& links = links_[collection];
  links.is_indexed = index_of(collection, "order").has_value();
  if (links.is_indexed && collection != "shipments") return;
  then_scan(collection, [this, &links, collection](std::string_view key, const auto& record) {
    const std::string_view stored = record.value.view();
    // An indexed shipment matters here only if it has an order key, or a line has an `order`.
    const bool has_keys = stored.find("key\"") != stored.npos;
    if (links.is_indexed && !has_keys &&
        stored.find("order\"", stored.find("lines\"")) == stored.npos)
      return;
    const std::string own = Raw{stored}["order"].text();
    const auto link = [&](const std::string& name) {
      keep(name.size() + key.size());
      links.keys.emplace(name, key);
    };
    if (!links.is_indexed) link(own);
    if (has_keys)
      std::ranges::for_each(integration::order_keys_of(read(collection, std::string{key})), link);
    Raw{stored}["lines"].items([&](Raw line) {
      if (const std::string number = line["order"].text(); !number.empty() && number != own)
        link(number);
    });
  });
}

integration::Facts Question::linked(const std::string& collection, const std::string& number,
                                    const std::string& order_key) {
  const auto links = links_.find(collection);
  if (links == links_.end() || number.empty()) return {};
  const auto index = index_of(collection, "order");
  if (!index && links->second.is_indexed)
    give_up({Errc::not_ready, "an index of '" + collection + "' was just changed. Retry"});
  const std::vector<std::string> listed = keys_in(collection, index, string_value(number));
  std::set<std::string> keys{listed.begin(), listed.end()};
  for (const std::string* name : {&number, &order_key})
    for (auto [at, end] = links->second.keys.equal_range(*name); at != end; ++at)
      keys.insert(at->second);
  if (collection == "orders") keys.erase(order_key);
  integration::Facts facts;
  for (const std::string& key : keys)
    if (integration::Fact one = fact_of(collection, key);
        collection == "shipments" || text_of(one.value, "order") == number)
      facts.push_back(std::move(one));
  return facts;
}

bool Question::spend(std::size_t cost) {
  budget_ -= std::min(cost, budget_);
  return budget_ != 0 && !error_;
}

void Question::keep(std::size_t bytes) {
  constexpr std::size_t overhead_bytes = 80;
  kept_ += overhead_bytes + bytes;
  if (kept_ > kept_bytes_max)
    give_up({Errc::too_large,
             "the answer needs more than 256 MiB of memory. Add a filter, or compute it from the "
             "output of `mainstay export`"});
}

void Question::add_to(Decimal& sum, const Decimal& more) {
  const auto result = sum.plus(more);
  if (!result) return give_up(result.error());
  sum = *result;
}

bool Question::may_read(const std::string& collection) {
  if (!view().find_collection(collection)) return false;
  if (asker_.may_see(collection)) return true;
  add_gap({"no_access", "The token may not read these collections"}, collection);
  return false;
}

void Question::then_check_marks(std::string collection,
                                std::function<bool(const record::Record& mark)> matters,
                                std::string_view prefix) {
  if (!asker_.may_see(collection)) return;
  const std::string marks = collection + "/" + integration::key_part(prefix);
  then([=, this, after = std::string{}]() mutable {
    const auto check = [&](std::string_view key, const record::Record& mark) {
      const bool counts = !mark.tombstone && (!matters || matters(mark)) &&
                          is_still_purged(view(), collection, key);
      if (counts) add_gap(purged_gap, collection);
      if (!counts && !spend(row_cost + mark.value.size())) after = key;
      return !counts && after.empty();
    };
    view().scan_records(integration::hub::purged, marks, std::exchange(after, {}), check);
    return after.empty();
  });
}

void Question::check_purged_key(const std::string& collection, std::string_view key) {
  const auto mark = integration::purge_mark(view(), collection, key);
  if (mark && !mark->tombstone && asker_.may_see(collection)) add_gap(purged_gap, collection);
}

integration::ItemUnits& Question::units(const std::string& order_key) {
  if (!item_units_) item_units_.emplace(view(), order_key, asker_.may_see("items"));
  item_units_->use_view(view(), order_key);
  return *item_units_;
}

Value Question::read(std::string_view collection, const std::string& key) {
  return fact_of(collection, key).value;
}

integration::Fact Question::fact_of(std::string_view collection, const std::string& key) {
  const auto stored = view().find_record(collection, key);
  if (!stored || stored->tombstone) return {key, {}};
  spend(row_cost + parse_cost_factor * stored->value.size());
  Value value = json::parse(stored->value.view()).value_or(Value{});
  const WallTime time = integration::fact_time(value, *stored);
  return {key, std::move(value), time, stored->created_revision};
}

std::optional<std::uint16_t> Question::index_of(const std::string& collection,
                                                const std::string& field) {
  const auto [at, is_new] = indexes_.try_emplace(collection + "/" + field);
  if (!is_new) return at->second;
  const std::string name = field.substr(field.rfind('/') + 1);
  if (const auto row = view().find_collection(collection))
    if (const auto* index = integration::usable_index(view(), collection, *row, name, "/" + field))
      at->second = index->id;
  return at->second;
}

std::vector<std::string> Question::keys_in(const std::string& collection,
                                           std::optional<std::uint16_t> index, const Value& value,
                                           std::size_t most) {
  std::vector<std::string> keys;
  const std::string wanted = record::index_key(value).value_or("");
  if (const auto row = index ? view().find_collection(collection) : std::nullopt)
    view().scan_index(row->id, *index, wanted, "", [&](std::string_view at, std::string_view key) {
      if (at == wanted) keys.emplace_back(key);
      return at == wanted && keys.size() < most;
    });
  spend(row_cost * (1 + keys.size()));
  return keys;
}

void Question::add_row(const Value& row) {
  if (error_) return;
  const std::size_t before = rows_.size() + sheet_.bytes();
  if (asker_.wants_csv) {
    sheet_.add(asker_.wants_name_columns ? names_.beside_codes(view(), row) : row);
  } else {
    names_.note(view(), row);
    if (count_++ != 0) rows_ += ',';
    json::append_text(rows_, row);
  }
  const std::size_t bytes = rows_.size() + sheet_.bytes();
  spend(parse_cost_factor * (bytes - before));
  if (bytes > answer_bytes_max)
    give_up({Errc::too_large,
             "the answer would exceed 32 MiB. Add a filter, or use `mainstay export`"});
}

void Question::set(std::string name, Value value) {
  names_.note(view(), value);
  fields_.set(std::move(name), std::move(value));
}

void Question::add_gap(const Gap& gap, std::string_view name, std::string_view detail) {
  constexpr std::size_t names_max = 20;
  Found& found = gaps_[gap.code];
  found.text = gap.text;
  found.may_miss = found.may_miss || gap.effect == Effect::missing;
  if (found.names.size() == names_max && !found.names.contains(std::string{name})) {
    found.has_more = true;
    return;
  }
  std::set<std::string>& details = found.names[std::string{name}];
  if (details.size() == names_max)
    found.has_more = true;
  else if (!detail.empty())
    details.emplace(detail);
}

std::string Question::body() const {
  json::Array gaps;
  std::vector<std::string> notes;
  for (const auto& [code, found] : gaps_) {
    json::Array names;
    std::string sentence = found.text;
    for (const auto& [name, details] : found.names) {
      sentence.append(names.empty() ? ": " : ", ").append(name);
      if (!details.empty()) sentence += fmt::format(" ({})", fmt::join(details, "; "));
      names.push_back(string_value(name));
    }
    sentence += found.has_more ? " and others." : ".";
    const char* effect = found.may_miss ? "missing" : "excess";
    notes.push_back(fmt::format("INCOMPLETE: {} {}", sentence, effect_sentence(effect)));
    gaps.push_back(Value::object({{"code", string_value(code)},
                                  {"effect", string_value(effect)},
                                  {"text", string_value(sentence)},
                                  {"names", Value::array(std::move(names))}}));
  }
  if (asker_.wants_csv) return sheet_.file(notes);
  Value head = Value::object({{"complete", Value::boolean(is_complete())},
                              {"gaps", Value::array(std::move(gaps))},
                              {"count", Value::number(count_)}});
  for (const auto& [name, value] : fields_.members()) head.set(name, value);
  if (Value names = names_.found(); names.is(json::Type::object))
    head.set("names", std::move(names));
  std::string out = json::to_text(head);
  // The rows are already JSON text, so they are spliced in at the object's closing brace.
  out.back() = ',';
  out.append("\"rows\":[").append(rows_).append("]}");
  return out;
}

Value quantity_value(const Decimal& quantity) {
  std::string digits = quantity.to_string();
  if (quantity.scale() != 0) digits.erase(digits.find_last_not_of('0') + 1);
  if (digits.ends_with('.')) digits.pop_back();
  return Value::string(std::move(digits));
}

}  // namespace mainstay::answers
