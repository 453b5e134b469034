// The base class of the business queries. A Question is one running query, and its answer may need
// all records of several collections. It is computed in short slices. Each slice uses a fresh read
// view of the store, because a view that stays open keeps the store from reusing pages and from
// installing a snapshot. A Question starts no threads, and only one thread may use it at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <unordered_map>
#include <utility>
#include <vector>

#include "runtime/base/json_members.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/integration/answers/code_names.hpp"
#include "runtime/integration/answers/moves.hpp"
#include "runtime/integration/answers/sheet.hpp"
#include "runtime/integration/canonical/item_units.hpp"
#include "runtime/integration/canonical/order_references.hpp"

namespace mainstay::integration {
struct Definitions;
}  // namespace mainstay::integration

namespace mainstay::answers {

// The cost of work is measured in bytes read. `slice_cost` is the default budget of one slice.
// Finding a row costs `row_cost`, and parsing a value costs `parse_cost_factor` times its size.
inline constexpr std::size_t slice_cost = 4U << 20U, row_cost = 256, parse_cost_factor = 12;
inline constexpr std::size_t answer_bytes_max = 32U << 20U;
// The memory limit for the intermediate results of one query, as estimated by keep().
inline constexpr std::size_t kept_bytes_max = 256U << 20U;

// The permissions and output options of the client that runs a query.
struct Asker {
  std::function<bool(std::string_view collection)> may_see;
  bool wants_csv = false;
  // Whether CSV output gets columns such as `item_name` next to its codes.
  bool wants_name_columns = false;
  WallTime now = {};
  // This node's adapter definitions, or null.
  std::shared_ptr<const integration::Definitions> adapters = {};
};

// How a gap can make the answer wrong. `missing` is the worse effect, so it also covers the gaps
// that can have both.
enum class Effect : std::uint8_t { missing, excess };

// A reason why a query's answer may be incomplete.
struct Gap {
  const char* code;
  const char* text;
  Effect effect = Effect::missing;
};
inline constexpr Gap changed_factors_gap{
    "changed_factors", "A unit of these items changed its size while goods were in stock"};
inline constexpr Gap differing_copies_gap{"differing_copies",
                                          "These documents differ from their copies in the ERP"};
inline constexpr Gap limit_gap{"limit", "These collections have more matches"};

// A subclass schedules its work as steps, with the then*() functions. The steps produce the answer
// with add_row(), set() and add_gap(). The caller repeats advance() until it returns true, and then
// calls body().
class Question {
 public:
  explicit Question(Asker asker) : asker_{std::move(asker)} {}
  Question(const Question&) = delete;
  Question& operator=(const Question&) = delete;
  virtual ~Question() = default;

  // Runs one slice, until about `budget` units of work are spent. Returns true when the answer is
  // ready. Errors: invalid_argument, too_large.
  Result<bool> advance(const record::StateReader& view, std::size_t budget = slice_cost);

  const Asker& asker() const { return asker_; }
  bool is_complete() const { return gaps_.empty(); }
  // Returns the answer as JSON or CSV. REQUIRES: advance() has returned true.
  virtual std::string body() const;

 protected:
  using Visit = std::function<void(std::string_view key, const record::Record& record)>;

  // The functions named then*() each append a step to the query's plan. Steps run in order. A step
  // that returns nothing runs once, and any other is called until it returns true.
  template <class Step>
  void then(Step step) {
    if constexpr (std::is_void_v<std::invoke_result_t<Step&>>)
      steps_.emplace_back([once = std::move(step)] {
        once();
        return true;
      });
    else
      steps_.emplace_back(std::move(step));
  }
  // Visits the collection's records except tombstones, if the client may read the collection.
  void then_scan(std::string collection, Visit visit);
  // Calls `take` for each element of `items`, which may still change until the step begins.
  template <class Items, class Take>
  void then_each(Items& items, Take take) {
    then([&items, take, next = std::optional<decltype(items.begin())>{}]() mutable {
      if (!next) next = items.begin();
      if (*next != items.end()) take(*(*next)++);
      return *next == items.end();
    });
  }
  // Visits the records that the index lists for the text `value`, or for any value if it is empty.
  // Without an index, it visits all records. The client's permissions are not checked. With
  // Values::from, all later values count too.
  enum class Values : std::uint8_t { equal, from };
  void then_scan_index(std::string collection, std::optional<std::uint16_t> index,
                       const std::string& value, Visit visit, Values values = Values::equal);
  void then_read_locations();
  // Like then_read_locations(), but regardless of the client's permissions.
  void then_read_all_locations();
  // Prepares linked() for the collection, if the client may read it. Call this function and the
  // next two from inside a step.
  void then_link(const std::string& collection);
  // Visits the unresolved dead letters of inbound messages that contain one of the codes in
  // `words`, regardless of the client's permissions.
  void then_find_letters(const std::set<std::string>& words, Visit visit);
  // Marks the answer as incomplete if an adapter that writes these collections has stopped, or has
  // a dead letter that may mention one of the codes in `subjects`. If `subjects` is empty, every
  // dead letter of such an adapter counts. With `only_without_lot`, the lines of a dead letter that
  // name a lot are ignored.
  void then_check_sources(std::vector<std::string> collections,
                          const std::set<std::string>& subjects, bool only_without_lot = false);
  // A purged record leaves a summary, called a mark. This step marks the answer as incomplete if a
  // record whose key begins with `prefix` was purged, unless `matters` returns false for its mark.
  void then_check_marks(std::string collection,
                        std::function<bool(const record::Record& mark)> matters = {},
                        std::string_view prefix = {});

  // The remaining functions may be called from inside a step.
  const record::StateReader& view() const { return *view_; }
  const Locations& locations() const { return locations_; }
  // Charges `cost` to the slice's budget. Returns true if the slice may continue.
  bool spend(std::size_t cost);
  // Accounts for `bytes` of memory, and fails the query if it exceeds `kept_bytes_max`.
  void keep(std::size_t bytes);
  void give_up(Error error) { error_ = std::move(error); }
  // Adds `more` to `sum`, and fails the query if that overflows.
  void add_to(Decimal& sum, const Decimal& more);
  // Returns false if the collection does not exist or the client may not read it. The latter also
  // marks the answer as incomplete.
  bool may_read(const std::string& collection);
  // Marks the answer as incomplete if the record with this key was purged.
  void check_purged_key(const std::string& collection, std::string_view key);
  // Returns the items' conversion factors. `order_key` names the order whose quantities are
  // converted, if there is one.
  integration::ItemUnits& units(const std::string& order_key = {});
  // Reads a record. The value is null if the record does not exist.
  integration::Fact fact_of(std::string_view collection, const std::string& key);
  json::Value read(std::string_view collection, const std::string& key);
  // Returns the ID of the usable index that is named after the field, or nullopt if there is none.
  // `field` is a path such as "data/order".
  std::optional<std::uint16_t> index_of(const std::string& collection, const std::string& field);
  // Returns the keys that the index lists for `value`, or none without an index. The index
  // truncates long values, so the result may include records whose value only begins the same way.
  std::vector<std::string> keys_in(const std::string& collection,
                                   std::optional<std::uint16_t> index, const json::Value& value,
                                   std::size_t most = SIZE_MAX);
  // Returns the records that refer to an order by its number or its key. For the collection
  // `orders`, these are the other orders with the number.
  integration::Facts linked(const std::string& collection, const std::string& number,
                            const std::string& order_key);

  void set_columns(const std::vector<std::string>& columns) { sheet_ = Sheet{columns}; }
  void add_row(const json::Value& row);
  // Sets a field of the JSON answer. `count` defaults to the number of rows.
  void set(std::string name, json::Value value);
  // Marks the answer as incomplete. `name` is the affected object. `detail` appears only in the
  // gap's text, and not in its list of names.
  void add_gap(const Gap& gap, std::string_view name, std::string_view detail = {});

 private:
  // The occurrences of one Gap.
  struct Found {
    std::string text;
    std::map<std::string, std::set<std::string>> names;  // The details of each affected object.
    bool has_more = false, may_miss = false;
  };

  // The references to orders that no index covers.
  struct Links {
    bool is_indexed = false;
    std::unordered_multimap<std::string, std::string> keys;  // By order number or order key.
  };

  // Continues a scan after the key `after`. Returns true at its end. If the slice's budget is spent
  // first, it sets `after` and returns false.
  bool continue_scan(const std::string& collection, std::string& after, const Visit& visit);
  // missing_messages.cpp
  void then_scan_letters(Visit visit);
  void check_stopped_sources(const std::vector<std::string>& collections);
  void check_quarantines(const std::vector<std::string>& collections);

  Asker asker_;
  CodeNames names_{asker_.may_see};
  std::optional<integration::ItemUnits> item_units_;
  Locations locations_;
  std::map<std::string, Links> links_;  // By collection.
  std::deque<std::function<bool()>> steps_;
  const record::StateReader* view_ = nullptr;
  // The work left in this slice, the bytes passed to keep(), and the number of JSON rows.
  std::size_t budget_ = 0, kept_ = 0, count_ = 0;
  std::optional<Error> error_;
  std::map<std::string, std::optional<std::uint16_t>> indexes_;  // A cache, valid for one slice.
  // The result rows. `rows_` holds them as comma-separated JSON text, and `sheet_` holds them for
  // CSV.
  std::string rows_;
  Sheet sheet_;
  json::Value fields_ = json::Value::object();
  std::map<std::string, Found> gaps_;
};
using QuestionPtr = std::shared_ptr<Question>;

using json::string_value;
// Returns the quantity as a JSON string, without trailing zeros after the decimal point.
json::Value quantity_value(const Decimal& quantity);

}  // namespace mainstay::answers
