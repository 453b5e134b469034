// Finds the fields of an input document that no mapping rule has read, so that they can be reported
// as unmapped. A Coverage is the set of the document's values that the rules have read.
#include <charconv>

#include "runtime/base/json_pointer.hpp"
#include "runtime/integration/mapping/rule.hpp"

namespace mainstay::integration::rules {

namespace {

using json::Type;

class Unread {
 public:
  explicit Unread(Coverage& coverage) : coverage_{coverage} {}

  // Returns JSON pointers to the unread scalar values of `root`. `dropped` holds the paths that the
  // mapping ignores on purpose, each split into its steps. For example, "/lines/*/note" has the
  // steps "lines", "*" and "note", where "*" matches any field or index.
  std::vector<std::string> of(const Value& root,
                              const std::vector<std::vector<std::string>>& dropped) {
    for (const auto& steps : dropped) mark(root, steps, 0);
    std::string pointer;
    walk(root, pointer);
    return std::move(unread_);
  }

 private:
  // Adds the values below `at` that match the path `steps`, from step `next` on, to the coverage.
  // Dropped values thus count as read.
  void mark(const Value& at, const std::vector<std::string>& steps, std::size_t next) {
    if (next == steps.size()) return coverage_.add(&at);
    const std::string& step = steps[next];
    if (at.is(Type::array)) {
      std::size_t wanted = 0;
      const auto [rest, error] = std::from_chars(step.data(), step.data() + step.size(), wanted);
      const bool index = error == std::errc{} && rest == step.data() + step.size();
      for (std::size_t i = 0; i < at.items().size(); ++i)
        if (step == "*" || (index && wanted == i)) mark(at.items()[i], steps, next + 1);
    } else if (at.is(Type::object)) {
      for (const auto& [name, member] : at.members())
        if (step == "*" || step == name) mark(member, steps, next + 1);
    }
  }

  // Collects the unread scalar values at or below `at`, whose JSON pointer is `pointer`. An object
  // or array that was read as a whole is skipped.
  void walk(const Value& at, std::string& pointer) {
    if (coverage_.has(&at) || unread_.size() >= limits::mapping_unmapped_max) return;
    const std::size_t length = pointer.size();
    if (at.is(Type::array)) {
      for (std::size_t i = 0; i < at.items().size(); ++i) {
        pointer += "/" + std::to_string(i);
        walk(at.items()[i], pointer);
        pointer.resize(length);
      }
    } else if (at.is(Type::object)) {
      for (const auto& [name, member] : at.members()) {
        pointer += json::step_to(name);
        walk(member, pointer);
        pointer.resize(length);
      }
    } else {
      unread_.push_back(pointer);
    }
  }

  Coverage& coverage_;
  std::vector<std::string> unread_;
};

}  // namespace

std::vector<std::string> unread_in(const Value& root,
                                   const std::vector<std::vector<std::string>>& dropped,
                                   Coverage& coverage) {
  return Unread{coverage}.of(root, dropped);
}

}  // namespace mainstay::integration::rules
