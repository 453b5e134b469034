// Finds records by a business number: in keys, in keys after the system's name, and in indexes.
#include <algorithm>

#include "runtime/answers/questions.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/internal_collections.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::answers {

namespace {

using json::Value;

constexpr Gap unsearched{"unsearched",
                         "These collections were searched only in part, because an index is being "
                         "built or too many keys have no system name"};
// The names of systems are found by walking the keys, which skips all keys of a known system.
constexpr std::size_t walked_keys_max = 200'000;
// After this many keys without a system, the walk also skips series: after M-17, all keys M-1….
constexpr std::size_t plain_keys_max = 1000;

// Chinese input methods can type the full-width forms U+FF01 to U+FF5E in place of ASCII.
std::string in_ascii_capitals(std::string_view text) {
  std::string capitals;
  for (; !text.empty(); text.remove_prefix(1)) {
    char c = text.front();
    if (text.size() >= 3 && text.substr(0, 3) >= "\uFF01" && text.substr(0, 3) <= "\uFF5E") {
      c = static_cast<char>(' ' + (text[1] & 1) * 64 + (text[2] & 63));
      text.remove_prefix(2);
    }
    capitals += c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  }
  return capitals;
}

class Search final : public Question {
 public:
  Search(Asker who, const std::string& number, std::size_t limit)
      : Question{std::move(who)}, spellings_{number}, limit_{limit} {
    spellings_.insert(in_ascii_capitals(number));
    set_columns({"collection", "key", "match", "index", "version", "revision", "time"});
    then([this] {
      view().scan_collections([this](std::string_view name, const record::Collection&) {
        if (!record::is_internal(name) && asker().may_see(name)) plan(std::string{name});
        return true;
      });
      then([this] {
        std::ranges::stable_sort(hits_, {}, &Hit::match);
        // Purged records may share an indexed value, or be all that a system had.
        if (hits_.empty() || hits_.front().match != Match::key)
          for (const std::string& collection : searched_) check_purged(collection);
        return true;
      });
      then_each(hits_, [this](const Hit& hit) { list(hit); });
      return true;
    });
  }

 private:
  enum class Match : std::uint8_t { key, index, prefix };
  struct Hit {
    Match match;
    std::string collection, key, index;
  };

  void plan(const std::string& collection) {
    searched_.push_back(collection);
    then([this, collection] {
      after_.clear();
      walked_ = 0;
      for (const std::string& number : spellings_) search_keys(collection, number);
      search_indexes(collection);
      return true;
    });
    then([this, collection] { return search_next_system(collection); });
    then([this, collection] {
      std::ranges::stable_sort(found_, {}, &Hit::match);
      std::set<std::string> keys;
      for (const Hit& hit : std::exchange(found_, {}))
        if (keys.insert(hit.key).second && keys.size() <= limit_) hits_.push_back(hit);
      if (keys.size() > limit_)
        add_gap({"limit", "These collections have more matches"}, collection);
      return true;
    });
  }

  void search_keys(const std::string& collection, const std::string& prefix) {
    if (prefix.size() > limits::record_key_bytes_max) return;
    check_purged(collection, prefix);
    std::size_t live = 0, seen = 0;
    view().scan_records(
        collection, prefix, "", [&](std::string_view key, const record::Record& row) {
          spend(row_cost + row.value.size());
          if (!row.tombstone) {
            ++live;
            keep(key.size());
            found_.push_back(
                {key == prefix ? Match::key : Match::prefix, collection, std::string{key}, ""});
          }
          if (++seen == walked_keys_max) add_gap(unsearched, collection);
          return live <= limit_ && seen < walked_keys_max;
        });
  }

  // Returns whether the collection is finished.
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
      if (index == row->indexes.end()) continue;
      if (!index->ready) add_gap(unsearched, collection);
      for (const Value& value : values) {
        const auto keys = keys_in(collection, index->id, value, limit_ + 1);
        for (const std::string& key : keys) {
          // The index holds only the start of a long value.
          const Value document = read(collection, key);
          const Value* field = json::find(document, text_of(declared, "pointer"));
          if (field != nullptr && *field == value)
            found_.push_back({Match::index, collection, key, index->name});
          else if (keys.size() > limit_)
            add_gap(unsearched, collection);
        }
      }
    }
  }

  void list(const Hit& hit) {
    constexpr const char* matches[] = {"key", "index", "prefix"};
    const auto row = view().find_record(hit.collection, hit.key);
    if (!row || row->tombstone) return;
    const Millis time{static_cast<Millis::rep>(record::read_time_state(view()).time_of(*row))};
    add_row(Value::object({{"collection", string_value(hit.collection)},
                           {"key", string_value(hit.key)},
                           {"match", string_value(matches[static_cast<std::size_t>(hit.match)])},
                           {"index", string_value(hit.index)},
                           {"version", Value::number(row->version)},
                           {"revision", Value::number(row->revision)},
                           {"time", string_value(time_text(WallTime{time}))},
                           {"value", read(hit.collection, hit.key)}}));
  }

  std::set<std::string> spellings_;
  const std::size_t limit_;
  std::vector<Hit> hits_;
  std::vector<std::string> searched_;
  // These belong to the collection that is being searched.
  std::vector<Hit> found_;
  std::string after_;
  std::size_t walked_ = 0;
};

}  // namespace

QuestionPtr ask_search(Asker asker, const std::string& number, std::size_t limit) {
  return std::make_shared<Search>(std::move(asker), number, limit);
}

}  // namespace mainstay::answers
