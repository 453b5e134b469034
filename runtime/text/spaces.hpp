// The spaces that nobody sees at the ends of a cell. Pure.
#pragma once

#include <string_view>

namespace mainstay::text {

// Removes ordinary, no-break and full-width spaces from both ends.
inline std::string_view without_outer_spaces(std::string_view cell) {
  constexpr std::string_view spaces[] = {" ", "\u00A0", "\u3000"};
  for (std::size_t before = 0; before != cell.size();) {
    before = cell.size();
    for (const std::string_view space : spaces) {
      if (cell.starts_with(space)) cell.remove_prefix(space.size());
      if (cell.ends_with(space)) cell.remove_suffix(space.size());
    }
  }
  return cell;
}

}  // namespace mainstay::text
