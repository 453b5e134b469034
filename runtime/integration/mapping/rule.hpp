// The compiled rules of a mapping. A rule is evaluated at a position in a document, and produces a
// JSON value or no value. Rules are immutable. This header is private to the mapping's sources.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/result.hpp"
#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::integration::rules {

using json::Value;

// The remaining work and output size allowed for one document. The document is rejected when either
// is used up.
struct Budget {
  std::size_t steps = limits::mapping_steps_max;
  std::size_t bytes = limits::mapping_output_bytes_max;
  // They become Mapped::guesses.
  std::vector<std::string> guesses = {};

  void spend(std::size_t more) { steps -= std::min(steps, more); }
};

// The position in the document at which a rule is evaluated.
struct Scope {
  const Value& root;
  const MapContext& context;
  Budget& budget;
  const Value* item;             // The value at which relative paths start.
  std::size_t index = 0;         // The index of `item` in its `each` list.
  const Scope* outer = nullptr;  // The enclosing scope, which "../" refers to.
};

// All positions at which a rule could be evaluated. The search for unmapped fields visits each rule
// once with all its positions, so its work grows only linearly with the document.
struct Reach {
  std::vector<Scope> scopes;     // It is never empty.
  const Reach* outer = nullptr;  // The positions that "../" could refer to.
  // Whether every position of `outer` reaches these items, as with the list "/lines". Otherwise,
  // each item belongs only to its own Scope::outer.
  bool is_shared = false;
};

// Collects the values of a document that at least one rule could read.
class Coverage {
 public:
  void add(const Value* value) {
    if (value != nullptr) read_.insert(value);
  }
  bool has(const Value* value) const { return read_.count(value) != 0; }
  // If not null, this map receives each path in the mapping that copies a document value, such as
  // "/order". An entry is true if the path has matched a value.
  std::map<std::string, bool>* paths = nullptr;
  const std::unordered_set<const Value*>& all() const { return read_; }

  // If not null, this map collects the document values that a $decimal rule reads without a prior
  // conversion. For each value, it holds the decimal mark ('.' or ',') that the rule expects.
  std::unordered_map<const Value*, char>* points = nullptr;

 private:
  std::unordered_set<const Value*> read_;
};

// Returns JSON pointers to the scalar values that are neither in `coverage` nor in `dropped`. In
// `dropped`, the step "*" matches any field or index.
std::vector<std::string> unread_in(const Value& root,
                                   const std::vector<std::vector<std::string>>& dropped,
                                   Coverage& coverage);

using Outcome = Result<std::optional<Value>>;

class Condition {
 public:
  virtual ~Condition() = default;
  virtual Result<bool> holds(const Scope& scope) const = 0;
  virtual void cover(const Reach& reach, Coverage& coverage) const = 0;
};
using ConditionPtr = std::unique_ptr<const Condition>;

class Rule;
using RulePtr = std::unique_ptr<Rule>;

class Rule {
 public:
  virtual ~Rule() = default;

  // Evaluates the rule. Returns nullopt if the rule's input is missing. Errors: invalid_argument,
  // with a JSON pointer into the document and the rule's location in the mapping.
  Outcome eval(const Scope& scope) const;
  // Adds the document values that the rule could read to `coverage`.
  void cover(const Reach& reach, Coverage& coverage) const;

  // Returns the JSON pointer to the rule's input, for error messages.
  virtual std::string where(const Scope& scope) const;
  // Returns an error that names the position in the document and the rule's place in the mapping.
  Failure refuse(const Scope& scope, std::string_view what) const;

  // The options that every rule accepts in addition to its own.
  struct Common {
    std::string location;  // The rule's location in the mapping.
    ConditionPtr when;
    // The option "default", which applies if the rule has no value.
    RulePtr fallback;
    bool required = false;
    // Whether null counts as a value. Otherwise it counts as missing.
    bool keep_null = false;
  };
  void set(Common common) { common_ = std::move(common); }

 protected:
  // Subclasses implement these two. eval() and cover() call them, and apply the common options.
  virtual Outcome make(const Scope& scope) const = 0;
  virtual void cover_parts(const Reach& reach, Coverage& coverage) const = 0;
  bool has_default() const { return common_.fallback != nullptr; }

 private:
  Common common_;
};

// A path into the document. "/a/b" starts at the document root, "a/b" at the current item, and
// "../a" at the enclosing item. "." is the current item.
class Path {
 public:
  // Errors: invalid_argument.
  static Result<Path> parse(std::string_view text);

  const Value* find(const Scope& scope) const;  // Returns null if the path matches no value.
  // Returns each value that the path matches from any position of `reach`, with a position from
  // which it does.
  std::vector<std::pair<const Value*, const Scope*>> find_all(const Reach& reach) const;
  std::string pointer(const Scope& scope) const;
  const std::string& text() const { return text_; }
  bool starts_at_item() const { return !absolute_ && up_ == 0; }

 private:
  // Follows the steps that come after the last "../".
  const Value* follow(const Scope& start) const;

  bool absolute_ = false;
  // The number of "../" steps.
  unsigned up_ = 0;
  std::string text_, pointer_;

  struct Step {
    std::string name;
    std::optional<std::size_t> index;
  };
  std::vector<Step> steps_;  // The steps of `pointer_`.
};

// The path of a list to iterate over. If `single` is set, a value that is not an array counts as a
// list with one item.
struct EachPath {
  Path path;
  bool single = false;

  // Returns the list's items, or no items if the value is missing or null. Errors: invalid_argument
  // if the value is not an array and `single` is not set.
  Result<std::vector<const Value*>> items(const Scope& scope) const;
};

// go_through() iterates over nested `lists`, outermost first, and calls `visit` for each item of
// the innermost list. If `lists` is empty, it calls `visit` once with `scope`. It stops at the
// first error from `visit` or from a list.
using Visit = std::function<Result<void>(const Scope&)>;
Result<void> go_through(const std::vector<EachPath>& lists, const Scope& scope, const Visit& visit,
                        std::size_t level = 0);
// Calls `visit` once with all items of the innermost lists, unless there are none.
void reach_into(std::span<const EachPath> lists, const Reach& reach,
                const std::function<void(const Reach&)>& visit);

// Returns the text of a string, number or boolean, or nullopt for any other type.
std::optional<std::string> text_of(const Value& value);
// Returns the beginning of the value's JSON text, for error messages.
std::string shown(const Value& value);
// Returns the approximate size of a copy of the value, in bytes.
std::size_t bytes_of(const Value& value);
// Splits a JSON pointer into its unescaped steps. REQUIRES: the pointer is valid.
std::vector<std::string> steps_of(std::string_view pointer);
// Returns the JSON pointer to `wanted` within `root`. Returns an empty string if `wanted` is the
// root or is not found.
std::string pointer_of(const Value& root, const Value* wanted);

}  // namespace mainstay::integration::rules
