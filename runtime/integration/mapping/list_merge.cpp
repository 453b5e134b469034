#include "runtime/integration/mapping/list_merge.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "runtime/base/json_members.hpp"

namespace mainstay::integration {

using json::Type;
using json::Value;

namespace {

// Returns the item's identifying field as comparable text, or "" if it is missing.
std::string name_of(const Value& item, const std::string& member) {
  const Value* found = item.is(Type::object) ? item.find(member) : nullptr;
  return found == nullptr ? std::string{} : json::canonical_text(*found);
}

// Returns the line number without leading zeros, or an empty string if it is not numeric.
std::string number_of_line(const Value& line) {
  const std::string name = json::text_of(line, "line");
  if (name.empty() || name.find_first_not_of("0123456789") != name.npos) return "";
  return name.substr(std::min(name.find_first_not_of('0'), name.size() - 1));
}

}  // namespace

void respell_lines(const Value& stored, MappedRecord& mapped) {
  for (const auto& [list, member] : mapped.lists) {
    // `member` is the field that identifies the list's items.
    if (member != "line" || json::items_at(mapped.value, list).empty()) continue;
    std::map<std::string, std::vector<const Value*>> spellings;
    for (const Value& line : json::items_at(stored, list))
      if (const std::string number = number_of_line(line); !number.empty())
        spellings[number].push_back(line.find("line"));
    for (Value& change : mapped.value.find(list)->items())
      // A number that is stored in several spellings is ambiguous, and stays unchanged.
      if (const auto known = spellings.find(number_of_line(change));
          known != spellings.end() && known->second.size() == 1)
        change.set("line", *known->second.front());
  }
}

void merge_lists(const Value& stored, MappedRecord& mapped) {
  respell_lines(stored, mapped);
  for (const auto& [list, member] : mapped.lists) {
    const Value* before = stored.is(Type::object) ? stored.find(list) : nullptr;
    Value* changes = mapped.value.is(Type::object) ? mapped.value.find(list) : nullptr;
    if (changes == nullptr || !changes->is(Type::array)) continue;
    json::Array all =
        before != nullptr && before->is(Type::array) ? before->items() : json::Array{};
    std::map<std::string, std::size_t> known;
    for (std::size_t i = 0; i < all.size(); ++i) known.try_emplace(name_of(all[i], member), i);
    for (Value& change : changes->items()) {
      const std::string name = name_of(change, member);
      const auto [at, is_new] = known.try_emplace(name, all.size());
      if (is_new || name.empty())
        all.push_back(std::move(change));
      else
        json::merge(all[at->second], change);
    }
    *changes = Value::array(std::move(all));
  }
}

}  // namespace mainstay::integration
