// Parses and resolves the links to further pages in HTTP responses, including the Link header (RFC
// 8288).
#pragma once

#include <string>
#include <string_view>

#include "runtime/base/ascii.hpp"
#include "runtime/net/http/message.hpp"

namespace mainstay::adapters {

// Compares the names of headers or link relations, ignoring ASCII case.
bool same_name(std::string_view a, std::string_view b);

// Returns the reference to the next page from the `Link` header, or "" if there is none. The
// reference may be relative.
std::string next_link(const http::Headers& headers);

// Resolves a reference (RFC 3986) against `target`, which is the path and query of the request. The
// result is an absolute URL or a path with its query.
std::string resolved(std::string_view reference, std::string_view target);

// Returns true if the query selects a page by a row or page number, such as $skip=100. Items move
// between such pages when other items are deleted.
bool counts_rows(std::string_view target);

// Some APIs put links in the body that are relative to the configured base URL instead of the
// request. Returns the path under the base URL for such a link, or "" for an ordinary reference.
// `target` is the requested path, also relative to the base URL. For example, the link
// "shops/5/orders?page=2" with the target "/shops/5/orders" gives "/shops/5/orders?page=2".
std::string path_from_url(std::string_view link, std::string_view target);

}  // namespace mainstay::adapters
