// The search query, which finds records by a business number such as an order number. It works in
// these steps:
//
//   1. For each collection, compare the number with the keys and the indexed values (plan()).
//      Keys often begin with a system's name, so SO-17 is also looked up as erp/SO-17.
//   2. If that identifies an order or a shipment, check whether the number is also a lot.
//   3. Scan the dead letters and the fields without an index, such as names, barcodes and lots
//      (plan_scans()). For an identified order or shipment that is not also a lot, the field
//      scan covers only master data and shipments.
//   4. Add gaps for purged records and missing messages (check_missing()).
//   5. List the hits, best match first.
//
// The base class Question runs the query in time slices. Its then*() functions schedule steps that
// run later, and a step is repeated until it returns true. spend() and keep() account for work and
// memory. A "gap" marks the answer as incomplete, and gives the reason.
#include <algorithm>
#include <functional>

#include "runtime/base/ascii.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/integration/answers/questions.hpp"
#include "runtime/integration/canonical/lots.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::answers {

namespace {

using json::Value;

constexpr Gap unsearched{"unsearched",
                         "These collections were searched only in part, because an index is being "
                         "built or too many keys have no system name"};
// The system prefixes of a collection are found by walking its keys, skipping all further keys of
// each prefix found. This constant limits the number of keys visited.
constexpr std::size_t walked_keys_max = 200'000;
// A walk over a collection's keys looks for system prefixes such as "erp/". After this many keys
// without one, it also skips runs of similar keys. For example, after M-17 it skips all keys that
// begin with M-1.
constexpr std::size_t plain_keys_max = 1000;

std::string folded_name(std::string_view name) {
  return integration::folded_case(integration::in_ascii_capitals(name));
}

std::string_view without_zeros(std::string_view barcode) {
  return barcode.substr(std::min(barcode.find_first_not_of('0'), barcode.size()));
}

// Returns the runs of ASCII letters and digits in the text, in capitals.
std::vector<std::string> capital_words(std::string_view text) {
  std::vector<std::string> words(1);
  for (const char c : integration::in_ascii_capitals(text))
    if (is_digit(c) || (c >= 'A' && c <= 'Z'))
      words.back() += c;
    else
      words.emplace_back();
  std::erase(words, "");
  return words;
}

// Returns the tracking number that a search text may be, without separators, or "".
std::string as_tracking_number(std::string_view text) {
  const auto is_other_script = [](unsigned char c) { return c >= 0x80; };
  if (std::ranges::any_of(integration::in_ascii_capitals(text), is_other_script)) return "";
  return std::ranges::fold_left(capital_words(text), std::string{}, std::plus{});
}

// Carriers print a tracking number in groups, and one field may list several numbers. The number
// therefore matches any sequence of whole words.
bool has_tracking_number(std::string_view text, std::string_view number) {
  const std::vector<std::string> words = capital_words(text);
  for (auto first = words.begin(); first != words.end(); ++first) {
    std::string_view rest = number;
    for (auto word = first; word != words.end() && rest.starts_with(*word); ++word) {
      rest.remove_prefix(word->size());
      if (rest.empty()) return true;
    }
  }
  return false;
}

bool is_master_data(std::string_view collection) {
  return collection == "items" || collection == "parties" || collection == "locations";
}

// The moves of an order would crowd out its documents, so search skips the ledger's own indexes.
bool is_move_index(std::string_view collection, std::string_view name) {
  return collection == "stock_moves" &&
         (name == "reason" || name == "order" || name == "order_key" || name == "reverses" ||
          name == "time");
}

// The fields that are scanned in each collection, unless they have an index. In a field's path, a
// slash descends into an object or into the items of an array.
using SearchedFields = std::vector<std::string_view>;
const std::map<std::string, SearchedFields>& searched_fields() {
  static const std::map<std::string, SearchedFields> fields{
      {"items", {"item", "gtin", "description"}},
      {"locations", {"name"}},
      {"lot_status", {}},
      {"order_responses", {}},
      {"orders", {"order", "customer", "customer_reference"}},
      {"parties", {"party", "gln", "name"}},
      {"production_orders", {"lot", "inputs/lot"}},
      {"production_reports", {"lot", "consumed/lot"}},
      {"purchase_orders", {}},
      {"quality_results", {"lot"}},
      {"receipts", {"delivery_note", "lines/lot"}},
      {"shipments",
       {"order", "customer_reference", "tracking", "extension/more_tracking", "lines/lot"}},
      {"stock_moves", {"lot", "from/lot", "to/lot"}},
      {"stock_observations", {"lot"}}};
  return fields;
}

class Search final : public Question {
 public:
  Search(Asker who, const std::string& number, std::size_t limit)
      : Question{std::move(who)},
        spellings_{number},
        name_{folded_name(number)},
        tracking_{as_tracking_number(number)},
        limit_{limit} {
    spellings_.insert(integration::in_ascii_capitals(number));
    set_columns({"collection", "key", "match", "index", "version", "revision", "time"});
    then([this] {
      view().scan_collections([this](std::string_view name, const record::Collection&) {
        if (!record::is_internal(name) && asker().may_see(name)) plan(std::string{name});
        return true;
      });
      // A standard collection that the client may not read is a gap.
      for (const auto& [collection, fields] : searched_fields()) may_read(collection);
      then([this] { plan_scans(); });
    });
  }

 private:
  // How a record matches, from best to worst: by its whole key, an indexed value, a scanned field,
  // the text of a dead letter, the beginning of its key, or a part of its name or tracking numbers.
  enum class Match : std::uint8_t { key, index, field, rejected, prefix, part };
  // `index` is the name of the index or field that matched, or "".
  struct Hit {
    Match match;
    std::string collection, key, index;
  };

  // Schedules the search of one collection's keys and indexes.
  void plan(const std::string& collection) {
    searched_.push_back(collection);
    then([this, collection] {
      after_.clear();
      walked_ = 0;
      for (const std::string& number : spellings_) search_keys(collection, number);
      search_indexes(collection);
    });
    then([this, collection] { return search_next_system(collection); });
  }

  // Returns true if the number clearly identifies an order or a shipment, so that the slow scan of
  // all documents can be skipped. That is not the case if the number is also a lot, or consists
  // only of digits and could be anything.
  bool is_identified() const {
    const auto names_document = [](const Hit& hit) {
      return hit.match <= Match::index &&
             (hit.collection == "orders" || hit.collection == "shipments");
    };
    integration::LedgerLots ledger{view()};
    const auto is_lot = [&](const std::string& number) { return !ledger.items_of(number).empty(); };
    return !all_digits(name_) && std::ranges::any_of(hits_, names_document) &&
           std::ranges::count(hits_, std::string{"lot"}, &Hit::index) == 0 &&
           !(asker().may_see("stock_moves") && std::ranges::any_of(spellings_, is_lot));
  }

  // Schedules the scans of the fields that have no index and of the dead letters, and then the
  // listing of all hits.
  void plan_scans() {
    const bool scans_documents = !is_identified();
    for (const std::string& collection : searched_)
      if (const auto fields = searched_fields().find(collection); fields != searched_fields().end())
        if (scans_documents || is_master_data(collection) || collection == "shipments")
          plan_scan(collection, fields->second);
    if (asker().may_see(integration::hub::letters))
      then_find_letters(spellings_, [this](std::string_view key, const record::Record&) {
        add_scanned({Match::rejected, integration::hub::letters, std::string{key}, ""});
      });
    then([this] {
      std::ranges::stable_sort(hits_, {}, &Hit::match);
      check_missing();
    });
    then_each(hits_, [this](const Hit& hit) { list(hit); });
  }

  // Schedules a scan that compares the search text with `fields` in each record of the collection.
  // Indexed fields are left out, unless they also match in other spellings.
  void plan_scan(const std::string& collection, SearchedFields fields) {
    std::erase_if(fields, [&](std::string_view field) {
      return !is_master_data(collection) && field != "tracking" &&
             index_of(collection, std::string{field});
    });
    if (fields.empty()) return;
    then_scan(collection,
              [this, collection, fields](std::string_view key, const record::Record& row) {
                const std::string_view stored = row.value.view();
                const auto is_in = [stored](std::string_view part) {
                  return stored.find(part) != stored.npos;
                };
                // A quick substring test avoids parsing most documents. It is not reliable if the
                // JSON has escapes, or for tracking numbers and the names in master data.
                const bool may_be_tracked = !tracking_.empty() && is_in("tracking\"");
                if (!is_master_data(collection) && !is_in("\\") && !may_be_tracked &&
                    std::ranges::none_of(spellings_, is_in))
                  return;
                spend(fields.size() * stored.size());
                for (const std::string_view path : fields)
                  if (const auto match = match_at(Raw{stored}, path))
                    return add_scanned({*match, collection, std::string{key},
                                        std::string{path.substr(path.find('/') + 1)}});
              });
  }

  // Returns how the field at `path`, such as "lines/lot", matches the search text. A barcode (GTIN)
  // matches regardless of leading zeros. Names and descriptions also match in part, regardless of
  // case.
  std::optional<Match> match_at(Raw object, std::string_view path) const {
    if (const std::size_t slash = path.find('/'); slash != path.npos) {
      const Raw inner = object[path.substr(0, slash)];
      auto match = match_at(inner, path.substr(slash + 1));
      inner.items([&](Raw line) {
        if (!match) match = match_at(line, path.substr(slash + 1));
      });
      return match;
    }
    const Raw value = object[path];
    if (path.ends_with("tracking")) {
      bool is_listed = has_tracking_number(value.text(), tracking_);
      value.items(
          [&](Raw one) { is_listed = is_listed || has_tracking_number(one.text(), tracking_); });
      if (is_listed)
        return as_tracking_number(value.text()) == tracking_ ? Match::field : Match::part;
    }
    const std::string text = value.text();
    if (text.empty()) return std::nullopt;
    if (spellings_.contains(text) ||
        (path == "gtin" && without_zeros(text) == without_zeros(name_)))
      return Match::field;
    if (path != "name" && path != "description") return std::nullopt;
    const std::string name = folded_name(text);
    if (name.find(name_) == std::string::npos) return std::nullopt;
    return name == name_ ? Match::field : Match::part;
  }

  // Adds a hit that a scan has found. For each collection and kind of match, one hit more than the
  // limit is kept, so that list() can report that there are more.
  void add_scanned(Hit hit) {
    if (scanned_[{hit.collection, hit.match}]++ <= limit_) hits_.push_back(std::move(hit));
  }

  // Infers from the hits what kind of value the search text is, and returns the names of the fields
  // that hold such values. For example, a hit on a key in `parties` gives "party", "customer" and
  // "supplier". An empty result means that the text could be a value of any field.
  std::set<std::string> meanings() const {
    std::set<std::string> fields;
    for (const Hit& hit : hits_) {
      if (hit.match == Match::index || hit.match == Match::field ||
          (hit.match == Match::part && std::ranges::none_of(name_, is_digit)))
        fields.insert(hit.index);
      if (hit.match != Match::key) continue;
      if (hit.collection == "items") fields.insert("item");
      if (hit.collection == "locations") fields.insert({"location", "parent"});
      if (hit.collection == "lot_status") fields.insert("lot");
      if (hit.collection == "parties") fields.insert("party");
    }
    if (fields.contains("party")) fields.insert({"customer", "supplier"});
    if (fields.contains("name") || fields.contains("description"))
      fields.insert({"name", "description"});
    return fields;
  }

  // Adds a gap if a purged record of the collection might have matched by a field value. `meant` is
  // the result of meanings(). Only the searched fields that are in `meant` matter, or all fields if
  // it is empty.
  void check_purged_values(const std::string& collection, const std::set<std::string>& meant) {
    const auto row = view().find_collection(collection);
    if (!row) return;
    std::set<std::string> fields;
    for (const record::IndexState& index : row->indexes) fields.insert(index.name);
    // For a user-defined collection, the index names do not reveal which kind of value they hold.
    const auto scanned = searched_fields().find(collection);
    if (meant.empty() || (scanned == searched_fields().end() && !fields.empty()))
      return then_check_marks(collection);
    if (scanned == searched_fields().end()) return;
    for (const std::string_view path : scanned->second)
      fields.emplace(path.substr(path.find('/') + 1));
    std::erase_if(fields, [&meant](const std::string& one) { return !meant.contains(one); });
    if (fields.empty()) return;
    // A purged record leaves a summary (a mark) that lists its lots. A search for a lot can check
    // these marks, whereas any other field may have been in any purged record.
    if (fields.size() > fields.count("lot")) return then_check_marks(collection);
    then_check_marks(collection, [this](const record::Record& mark) {
      const Raw marked{mark.value.view()}, lots = marked["lots"];
      bool is_named = !lots.is_array() || spellings_.contains(marked["lot"].text());
      lots.items([&](Raw lot) { is_named = is_named || spellings_.contains(lot.text()); });
      return is_named;
    });
  }

  // Adds gaps for purged records and for missing messages. Purged records may contain the number as
  // a field value, unless the hits show that it is only a document's own key.
  void check_missing() {
    const auto occurs_in_other_records = [](const Hit& hit) {
      return hit.match == Match::field || hit.index == "customer" ||
             (hit.match == Match::key &&
              (is_master_data(hit.collection) || hit.collection == "lot_status"));
    };
    // If the search text matched a whole key or value, only a purged key that equals it matters.
    // Otherwise, any purged key that begins with it does.
    const bool is_whole = !hits_.empty() && hits_.front().match <= Match::field;
    for (const auto& [collection, prefix] : prefixes_)
      if (is_whole)
        check_purged_key(collection, prefix);
      else
        then_check_marks(collection, {}, prefix);
    const std::set<std::string> meant = meanings();
    if (hits_.empty() || hits_.front().match != Match::key ||
        std::ranges::any_of(hits_, occurs_in_other_records))
      for (const std::string& collection : searched_) check_purged_values(collection, meant);
    then_check_sources(searched_, spellings_);
  }

  // Adds the records whose key equals `prefix` or begins with it.
  void search_keys(const std::string& collection, const std::string& prefix) {
    if (prefix.size() > limits::record_key_bytes_max) return;
    keep(prefix.size());
    prefixes_.emplace_back(collection, prefix);
    std::size_t live = 0, seen = 0;
    view().scan_records(
        collection, prefix, "", [&](std::string_view key, const record::Record& row) {
          spend(row_cost + row.value.size());
          if (!row.tombstone) {
            ++live;
            keep(key.size());
            hits_.push_back(
                {key == prefix ? Match::key : Match::prefix, collection, std::string{key}, ""});
          }
          if (++seen == walked_keys_max) add_gap(unsearched, collection);
          return live <= limit_ && seen < walked_keys_max;
        });
  }

  // Finds the next "system/" key prefix after `after_`, and searches the keys under it. For
  // example, on reaching the key "erp/A1", it looks up "erp/NUMBER" and moves `after_` past all
  // keys that begin with "erp/". `after_` is also set if the slice's budget is spent, or to skip a
  // number series (see `plain_keys_max`). Returns true when the collection is finished.
  bool search_next_system(const std::string& collection) {
    std::string system;
    view().scan_records(collection, "", std::exchange(after_, {}),
                        [&](std::string_view key, const record::Record& row) {
                          ++walked_;
                          system = key.substr(0, key.find('/') + 1);
                          if (!spend(row_cost + row.value.size()) || !system.empty()) after_ = key;
                          const std::size_t digit = key.find_first_of("0123456789");
                          if (system.empty() && walked_ > plain_keys_max && digit != key.npos)
                            after_ = std::string{key.substr(0, digit + 1)} + '\xff';
                          return after_.empty();
                        });
    if (!system.empty() && system.size() < limits::record_key_bytes_max) {
      after_ = system + '\xff';  // No key contains this byte.
      for (const std::string& number : spellings_) {
        const std::string escaped = integration::key_part(number);
        search_keys(collection, system + escaped);
        if (escaped != number) search_keys(collection, system + number);
      }
    }
    if (after_.empty()) return true;
    if (walked_ >= walked_keys_max) add_gap(unsearched, collection);
    return walked_ >= walked_keys_max;
  }

  void search_indexes(const std::string& collection) {
    const auto row = view().find_collection(collection);
    if (!row || row->indexes.empty()) return;
    json::Array values;
    for (const std::string& number : spellings_) {
      values.push_back(string_value(number));
      if (json::is_number(number)) values.push_back(Value::number(number));
    }
    const Value declaration = read(record::system_collection::collections, collection);
    for (const Value& declared : items_at(declaration, "indexes")) {
      const auto index =
          std::ranges::find(row->indexes, text_of(declared, "name"), &record::IndexState::name);
      if (index == row->indexes.end() || is_move_index(collection, index->name)) continue;
      if (!index->ready) add_gap(unsearched, collection);
      for (const Value& value : values) {
        const auto keys = keys_in(collection, index->id, value, limit_ + 1);
        for (const std::string& key : keys) {
          // The index holds only the start of a long value, so the record itself is compared.
          const Value document = read(collection, key);
          const Value* field = json::find(document, text_of(declared, "pointer"));
          if (field != nullptr && *field == value)
            hits_.push_back({Match::index, collection, key, index->name});
          else if (keys.size() > limit_)
            add_gap(unsearched, collection);
        }
      }
    }
  }

  void list(const Hit& hit) {
    // The API's names for the values of Match. A partial match is also reported as "field".
    constexpr const char* matches[] = {"key", "index", "field", "rejected", "prefix", "field"};
    std::set<std::string>& keys = listed_[hit.collection];
    if (!keys.insert(hit.key).second) return;
    if (keys.size() > limit_) return add_gap(limit_gap, hit.collection);
    const auto row = view().find_record(hit.collection, hit.key);
    if (!row || row->tombstone) return;
    Value value = read(hit.collection, hit.key);
    if (hit.match == Match::rejected) value.erase("body");
    const Millis time{static_cast<Millis::rep>(record::read_time_state(view()).time_of(*row))};
    add_row(Value::object({{"collection", string_value(hit.collection)},
                           {"key", string_value(hit.key)},
                           {"match", string_value(matches[static_cast<std::size_t>(hit.match)])},
                           {"index", string_value(hit.index)},
                           {"version", Value::number(row->version)},
                           {"revision", Value::number(row->revision)},
                           {"time", string_value(time_text(WallTime{time}))},
                           {"value", std::move(value)}}));
  }

  // The search text as given, and in ASCII capitals.
  std::set<std::string> spellings_;
  // The search text in folded case, for comparison with names.
  const std::string name_;
  const std::string tracking_;  // The result of as_tracking_number().
  const std::size_t limit_;
  std::vector<Hit> hits_;
  std::vector<std::string> searched_;
  std::map<std::pair<std::string, Match>, std::size_t> scanned_;  // The number of hits from scans.
  std::map<std::string, std::set<std::string>> listed_;           // The keys, by collection.
  // The searched pairs of collection and key prefix.
  std::vector<std::pair<std::string, std::string>> prefixes_;
  // The progress of the key walk in the current collection.
  std::string after_;
  std::size_t walked_ = 0;
};

}  // namespace

QuestionPtr ask_search(Asker asker, const std::string& number, std::size_t limit) {
  return std::make_shared<Search>(std::move(asker), number, limit);
}

}  // namespace mainstay::answers
