// A simple reference model of the record state machine, for property tests. It copies the whole
// state instead of staging changes, and searches instead of keeping auxiliary data. It uses
// integers instead of decimals, and does not parse JSON. It shares only the basic types in
// types.hpp with the real implementation.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "runtime/record/types.hpp"

namespace mainstay::record::model {

// A document of the form {"n":…,"s":…}. Both fields are optional, and `n` is in tenths.
struct Doc {
  std::optional<int> n;
  std::optional<std::string> s;
  bool operator==(const Doc&) const = default;
};

// A merge patch for a Doc. An empty outer optional leaves the field unchanged. An empty inner
// optional removes the field.
struct Patch {
  std::optional<std::optional<int>> n;
  std::optional<std::optional<std::string>> s;
};

// A ledger entry that moves a quantity of an item between two locations.
struct Move {
  int tenths = 0;
  std::string item;
  std::string from;
  std::string to;
  std::string reverses;
  bool operator==(const Move&) const = default;
};

// One action of a request. `kind` determines which of the other fields are used.
struct Act {
  ActionKind kind = ActionKind::put;
  std::string collection;  // For a declaration, this is the collection to declare.
  std::string key;
  Doc doc;
  Patch patch;
  Move move;
  int variant = 0;  // For a declaration, an index into variants().
};

// One of the fixed collection declarations that the tests use, as JSON and as parsed rules.
struct Variant {
  std::string json;
  bool is_ledger = false;
  bool has_schema = false;  // The schema requires `n` to be a non-negative integer.
  // The indexed fields, 'n' or 's'. Each index is named "by-<position>".
  std::vector<char> indexed;
  std::size_t records_max = 0;
  std::uint64_t history_ms = 0;
  unsigned scale = 0;
  // Whether balances must not fall below zero, except at the location SUPPLIER.
  bool is_guarded = false;
};
const std::vector<Variant>& variants();

struct Check {
  enum class Kind { version, not_version, exists, absent, field_n };
  std::string collection;
  std::string key;
  Kind kind = Kind::exists;
  Version version = 0;
  int tenths = 0;
};

struct BalanceAtLeast {
  std::string collection;
  std::string item;
  std::string location;
  int tenths = 0;
};

struct Request {
  std::string operation;
  bool fence = false;
  std::vector<Check> checks;
  std::vector<BalanceAtLeast> balances;
  std::vector<Act> acts;
};

Command to_command(const Request& request);
std::string text_of(const Doc& doc);

using Name = std::pair<std::string, std::string>;  // A collection and a key.
// A collection, an item and a location.
using BalanceKey = std::tuple<std::string, std::string, std::string>;

// One version of a record.
struct Version {
  std::optional<Doc> doc;    // Empty if the record is deleted or is not a document.
  std::optional<Move> move;  // Set if the record is a ledger entry.
  int variant = 0;           // Used if the record is a declaration.
  bool live = false;
  record::Version version = 0;
  Revision revision = 0;
  Revision created = 0;
  std::uint64_t millis = 0;
};

struct Declared {
  int variant = 0;
  Revision created = 0;
};

// The part of the state that a rejected command must leave unchanged.
struct World {
  std::map<Name, Version> rows;
  std::map<std::string, Declared> collections;
  std::map<BalanceKey, int> balances;
};

// The stored outcome of an operation, which a retry receives again.
struct Done {
  Hash128 hash{};
  Outcome outcome;
  std::uint64_t millis = 0;
};

class Model {
 public:
  explicit Model(std::uint64_t window_ms) : window_ms_{window_ms} {}

  // Applies the requests as one log entry, and returns their outcomes.
  std::vector<Outcome> step(std::uint64_t wall_millis, const std::vector<Request>& requests);

  const World& world() const { return world_; }
  const std::map<std::string, Done>& done() const { return done_; }
  Revision revision() const { return revision_; }
  // Returns the last revision whose commit has expired.
  Revision floor() const { return floor_; }
  // Returns all versions that each record has ever had, oldest first.
  const std::map<Name, std::vector<Version>>& all() const { return all_; }

 private:
  struct Removal {
    Revision revision = 0;
    std::uint64_t due = 0;
    Name name;
  };
  struct Commit {
    Revision revision = 0;
    std::uint64_t millis = 0;
    std::string operation;
    std::vector<Name> removed;
  };

  Outcome once(const Request& request, const Hash128& hash);
  Outcome run(const Request& request);
  std::optional<Outcome> check(const Check& check) const;
  std::optional<Outcome> check(const BalanceAtLeast& check) const;
  std::variant<Errc, ActionResult> act(World& world, const Act& act,
                                       std::vector<BalanceKey>& touched);
  std::variant<Errc, ActionResult> document(World& world, const Act& act);
  std::variant<Errc, ActionResult> post(World& world, const Act& act,
                                        std::vector<BalanceKey>& touched);
  std::variant<Errc, ActionResult> declare(World& world, const Act& act);
  ActionResult write(World& world, const Name& name, Version next);
  void age();

  std::uint64_t window_ms_;
  std::uint64_t now_ = 0;
  Revision revision_ = 0;
  Revision floor_ = 0;
  World world_;
  std::map<std::string, Done> done_;
  std::map<Name, std::vector<Version>> all_;
  std::vector<Commit> timeline_;
  std::vector<Removal> removals_;
};

}  // namespace mainstay::record::model
