// Works around a bug in Boost.Beast 1.81 with which any client could crash the process. When the
// parser is called again for the last chunk ("0", CRLF, CRLF), it asserts that at least five bytes
// are available. However, a body without any earlier chunk may arrive in smaller pieces. The bug
// was fixed upstream in 2024 (boostorg/beast, pull request 2861), but not in Debian 12. This header
// is internal to runtime/net/http.
#pragma once

#include <cstddef>

namespace mainstay::http {

// Returns true if the buffered `bytes` must not be passed to the parser until more have arrived.
// Waiting is safe, because at least five bytes always remain in an unfinished chunked body.
template <class Parser>
bool must_wait_for_more(const Parser& parser, std::size_t bytes) {
  constexpr std::size_t last_chunk_bytes = 5;
  return parser.is_header_done() && !parser.is_done() && parser.chunked() &&
         bytes < last_chunk_bytes;
}

}  // namespace mainstay::http
