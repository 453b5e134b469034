// Describes the files that remain in an exchange directory, because the hub has not read them or
// the external system has not collected them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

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

}  // namespace mainstay::integration
