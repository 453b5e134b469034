// Describes the files that remain in an exchange directory, because the hub has not read them or
// the external system has not collected them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/base/json_members.hpp"

namespace mainstay::integration {

struct LeftFiles {
  static constexpr std::size_t names_max = 10;

  std::uint64_t count = 0;
  std::uint64_t overdue = 0;  // How many of them should already have been collected.
  // A sample of the paths: the overdue ones first, and then the oldest.
  std::vector<std::string> names;
  std::string since;  // When the first of these was written.

  bool operator==(const LeftFiles&) const = default;
};

inline json::Value to_value(const LeftFiles& files) {
  using json::Value;
  json::Array names;
  for (const std::string& name : files.names) names.push_back(Value::string(name));
  return Value::object({{"count", Value::number(files.count)},
                        {"overdue", Value::number(files.overdue)},
                        {"names", Value::array(std::move(names))},
                        {"since", Value::string(files.since)}});
}

inline LeftFiles left_files_of(const json::Value& value) {
  LeftFiles files{json::number_at(value, "count"),
                  json::number_at(value, "overdue"),
                  {},
                  text_of(value, "since")};
  for (const json::Value& name : json::items_at(value, "names")) files.names.push_back(name.text());
  return files;
}

}  // namespace mainstay::integration
