// Runs a query's steps, builds its answer, and implements the checks for data that the answer may
// lack. Each such finding is a "gap". The checks look for:
//
// - Writes of the other region that have not arrived. record::Pairing describes that replication.
// - Adapters that have stopped receiving (stopped_sources()). may_write() tells whether an adapter
//   writes a collection that the query reads.
// - Dead letters ("letters") that mention the query's codes (Subjects), and quarantined files.
// - Purged records. Each leaves a summary, called a mark, in the collection hub-purged.
#include "runtime/answers/question.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/answers/effects.hpp"
#include "runtime/answers/missing_messages.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/integration/canonical/usable_index.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/status/adapter_health.hpp"
#include "runtime/integration/hub/status/notices.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/index_key.hpp"
#include "runtime/record/regions/pairing.hpp"

namespace mainstay::answers {

using json::Value;

namespace {

// Returns true if the other region's writes may be delayed by more than one lease period. That is
// so in four cases:
//
// - This region was created from the other's backup, and has merged nothing since.
// - This region has taken over, and the other's last commits may still arrive.
// - Nothing has been merged for a lease period.
// - The last merged commit is a lease period behind the other region's clock.
bool may_lack_peers_writes(const record::Pairing& pairing, WallTime now) {
  if (!pairing.is_paired()) return false;
  if (!pairing.has_heard_peer()) return pairing.has_joined();
  return pairing.awaits_return() ||
         now >= WallTime{Millis{pairing.heard_millis + pairing.times.lease_ms}} ||
         pairing.peer_clock_millis >= pairing.position_millis + pairing.times.lease_ms;
}

constexpr Gap region_gap{"delayed_region",
                         "Recent writes of the other region may not have arrived"};
constexpr Gap stopped_gap{"stopped_sources", "Messages are not arriving from these sources"};
constexpr Gap purged_gap{"purged",
                         "Old records of these collections are only in the purge archives"};
constexpr Gap letters_gap{"dead_letters", "These rejected messages may change the answer"};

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

// Returns the message type from the dead letter of a quarantined file, or "". Quarantine adds a
// hash to the file's name, which is removed here to find the dead letter.
std::string type_of_quarantined(const record::StateReader& view, const std::string& adapter,
                                const std::string& path) {
  constexpr std::size_t hash_bytes = 1 + 16;  // A dot and 16 hash characters.
  std::string name = path.substr(path.rfind('/') + 1), type;
  const std::size_t dot = name.rfind('.');
  if (dot == name.npos) return type;
  // The hash is at the end of the name, or directly before the extension.
  const std::size_t end = name.size() - dot == hash_bytes ? name.size() : dot;
  if (end < hash_bytes) return type;
  name.erase(end - hash_bytes, hash_bytes);
  view.scan_records(integration::hub::letters, integration::letter_key(adapter, "in", name + "@"),
                    "", [&type](std::string_view, const record::Record& letter) {
                      if (!letter.tombstone) type = Raw{letter.value.view()}["type"].text();
                      return type.empty();
                    });
  return type;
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
                               const std::string& value, Visit visit) {
  const std::string wanted =
      value.empty() ? "" : record::index_key(string_value(value)).value_or("");
  // `from` and `after` are the value and the key at which the previous slice stopped.
  then([this, name = std::move(collection), index, wanted, take = std::move(visit), from = wanted,
        after = std::string{}]() mutable {
    const auto row = view().find_collection(name);
    if (!row || !index) return !row || continue_scan(name, after, take);
    bool has_more = false;
    view().scan_index(row->id, *index, std::string{from}, std::string{after},
                      [&](std::string_view at, std::string_view key) {
                        if (!wanted.empty() && at != wanted) return false;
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

void Question::then_read_locations(Locations& locations) {
  then_scan("locations", [this, &locations](std::string_view key, const record::Record& stored) {
    keep(key.size());
    locations.add(Raw{stored.value.view()});
  });
}

void Question::then_scan_letters(std::function<void(const std::string& key, Raw letter)> visit) {
  then_scan_index(integration::hub::letters, index_of(integration::hub::letters, "open"), "",
                  [this, take = std::move(visit)](std::string_view key, const record::Record& row) {
                    spend(parse_cost_factor * row.value.size());
                    const Raw letter{row.value.view()};
                    if (letter["direction"].text() == "in" && letter["open"].is_string())
                      take(std::string{key}, letter);
                  });
}

// Schedules the checks for missing input: a delayed region, stopped adapters, dead letters and
// quarantined files. If the client's token may not read the hub's internal collections, the gaps
// name only the affected collections, and no adapters or dead letters.
void Question::then_check_sources(std::vector<std::string> collections,
                                  const std::set<std::string>& subjects, bool only_without_lot) {
  std::erase_if(collections, [this](const std::string& name) { return !asker_.may_see(name); });
  then([this, collections] {
    if (const auto pairing = record::read_pairing(view());
        may_lack_peers_writes(pairing, asker_.now))
      add_gap(region_gap, pairing.peer_name);
    for (const std::string& adapter : stopped_sources(view(), asker_.now))
      for (const std::string& collection : collections) {
        if (!may_write(asker_.adapters.get(), adapter, "", collection)) continue;
        if (!asker_.may_see(integration::hub::adapters))
          add_gap(stopped_gap, collection);
        else if (asker_.adapters &&
                 integration::definition_named(*asker_.adapters, adapter) != nullptr)
          add_gap(stopped_gap, adapter);
        else
          add_gap(stopped_gap, adapter,
                  "if it is retired, run `mainstay flow forget " + adapter + "`");
      }
  });
  if (MUTANT(rule_letters_leave_no_gap)) return;
  then_scan_letters([this, collections, words = Subjects{subjects, only_without_lot}](
                        const std::string& key, Raw letter) {
    const std::string adapter = letter["adapter"].text(), type = letter["type"].text();
    const auto affected = std::ranges::find_if(collections, [&](const std::string& name) {
      return may_write(asker_.adapters.get(), adapter, type, name);
    });
    if (affected == collections.end() || !words.may_concern(letter)) return;
    if (asker_.may_see(integration::hub::letters))
      add_gap(letters_gap, key, letter["trace"].text());
    else
      add_gap(letters_gap, *affected);
  });
  then([this, collections] {
    if (!gaps_.contains(letters_gap.code)) check_quarantines(collections);
  });
}

// Adds a gap for files that are still in quarantine. Checking dead letters is not enough, because a
// later file with the same name resolves the dead letter even if it holds other documents.
void Question::check_quarantines(const std::vector<std::string>& collections) {
  if (!view().find_collection(integration::hub::adapters)) return;
  for (const auto& known : integration::adapter_health(view(), asker_.now, {})) {
    const std::string& adapter = known.first;
    integration::scan_notices(
        view(), adapter, "quarantined", [&](std::string_view, const integration::Notice& notice) {
          if (notice.kind != "quarantined") return false;
          const std::string type = type_of_quarantined(view(), adapter, notice.document);
          const auto affected = std::ranges::find_if(collections, [&](const std::string& name) {
            return may_write(asker_.adapters.get(), adapter, type, name);
          });
          if (affected == collections.end()) return true;
          add_gap({"quarantined_files",
                   "These unreadable files are still in quarantine, and may change the answer"},
                  asker_.may_see(integration::hub::letters) ? adapter + "/" + notice.document
                                                            : *affected);
          return true;
        });
  }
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
  then([this, name = std::move(collection), counts = std::move(matters), marks,
        after = std::string{}]() mutable {
    view().scan_records(
        "hub-purged", marks, std::exchange(after, {}),
        [&](std::string_view key, const record::Record& mark) {
          if (!mark.tombstone && (!counts || counts(mark)) && is_still_purged(view(), name, key)) {
            add_gap(purged_gap, name);
            return false;
          }
          if (!spend(row_cost + mark.value.size())) after = key;
          return after.empty();
        });
    return after.empty();
  });
}

void Question::check_purged_key(const std::string& collection, std::string_view key) {
  if (!asker_.may_see(collection)) return;
  const std::string name = collection + "/" + integration::key_part(key);
  const auto mark = view().find_record("hub-purged", name);
  if (mark && !mark->tombstone && is_still_purged(view(), collection, name))
    add_gap(purged_gap, collection);
}

integration::ItemUnits& Question::units(const std::string& order_key) {
  if (!item_units_) item_units_.emplace(view(), order_key, asker_.may_see("items"));
  item_units_->use_view(view(), order_key);
  return *item_units_;
}

Value Question::read(std::string_view collection, std::string_view key) {
  const auto record = view().find_record(collection, key);
  if (!record || record->tombstone) return {};
  spend(row_cost + parse_cost_factor * record->value.size());
  return json::parse(record->value.view()).value_or(Value{});
}

std::optional<std::uint16_t> Question::index_of(const std::string& collection,
                                                const std::string& field,
                                                const std::string& parent) {
  const auto [at, is_new] = indexes_.try_emplace(collection + "/" + field);
  if (!is_new) return at->second;
  if (const auto row = view().find_collection(collection))
    if (const auto* index =
            integration::usable_index(view(), collection, *row, field, parent + "/" + field))
      at->second = index->id;
  return at->second;
}

std::vector<std::string> Question::keys_in(const std::string& collection, std::uint16_t index,
                                           const Value& value, std::size_t most) {
  std::vector<std::string> keys;
  const std::string wanted = record::index_key(value).value_or("");
  if (const auto row = view().find_collection(collection))
    view().scan_index(row->id, index, wanted, "", [&](std::string_view at, std::string_view key) {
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
    note_names(row);
    if (count_++ != 0) rows_ += ',';
    json::append_text(rows_, row);
  }
  const std::size_t bytes = rows_.size() + sheet_.bytes();
  spend(parse_cost_factor * (bytes - before));
  if (bytes > answer_bytes_max)
    give_up({Errc::too_large,
             "the answer would exceed 32 MiB. Add a filter, or use `mainstay export`"});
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
