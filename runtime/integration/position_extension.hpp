// Splits and joins an adapter's read position and its optional extension. An extension is
// additional state that belongs to the position, such as the identity of the source's history. The
// hub stores the extension in a separate field, so older releases and operators see the position
// without it. A position that an operator sets has no extension.
#pragma once

#include <string>
#include <string_view>

namespace mainstay::integration {

struct PositionParts {
  std::string position;
  std::string extension;
};

inline constexpr std::string_view position_extension_mark = "#extension:";

inline PositionParts split_position(std::string_view text) {
  const std::size_t at = text.find(position_extension_mark);
  if (at == std::string_view::npos || at + position_extension_mark.size() == text.size())
    return {std::string{text}, {}};
  return {std::string{text.substr(0, at)},
          std::string{text.substr(at + position_extension_mark.size())}};
}

inline std::string join_position(const PositionParts& parts) {
  if (parts.extension.empty()) return parts.position;
  return parts.position + std::string{position_extension_mark} + parts.extension;
}

}  // namespace mainstay::integration
