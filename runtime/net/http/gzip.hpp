// Implements the HTTP content codings gzip and deflate, for compressing large responses and for
// decompressing received bodies.
#pragma once

#include <string>
#include <string_view>

#include "runtime/base/result.hpp"
#include "runtime/net/http/message.hpp"

namespace mainstay::http {

// Returns true if the Accept-Encoding header allows gzip (RFC 9110, section 12.5.3). Returns false
// if the header is missing.
bool accepts_gzip(const Headers& headers);

// Compresses `text` with gzip (RFC 1952), favoring speed over size.
std::string gzip(std::string_view text);

// Returns true if the Content-Encoding header is gzip or deflate.
bool is_packed(const Headers& headers);

// Decompresses gzip or deflate data. Fails with `too_large`, or with `invalid_argument` if the data
// is corrupted or truncated.
Result<std::string> unpack(std::string_view packed, std::size_t bytes_max);

}  // namespace mainstay::http
