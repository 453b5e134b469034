// Gives a text to the readers in pieces, as a file does.
#pragma once

#include <string>

#include "runtime/integration/text/source.hpp"

namespace mainstay::text {

// `bytes` must outlive the Source.
inline Source in_pieces(const std::string& bytes) {
  return Source{[&bytes, at = std::size_t{0}]() mutable -> Result<std::string> {
    std::string piece = bytes.substr(at, 256 * 1024);
    at += piece.size();
    return piece;
  }};
}

}  // namespace mainstay::text
