// An HTTP request that a client sends, and the response that it receives, as plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/bytes.hpp"

namespace mainstay::http {

enum class Method : std::uint8_t { get, head, put, post, remove, options, patch, other };
std::string_view to_string(Method method);  // For example "DELETE". Returns "" for Method::other.

// Header fields in their original order, stored in one buffer. Names are compared
// case-insensitively.
class Headers {
 public:
  void add(std::string_view name, std::string_view value);
  // Returns the value of the first field with this name.
  std::optional<std::string_view> find(std::string_view name) const;
  std::size_t count(std::string_view name) const;
  std::size_t size() const { return spans_.size(); }
  std::pair<std::string_view, std::string_view> at(std::size_t position) const;
  void reserve(std::size_t fields, std::size_t bytes);

 private:
  struct Span {
    std::uint32_t begin, name_size, value_size;
  };
  std::string text_;
  std::vector<Span> spans_;
};

struct Call {
  Method method = Method::get;
  std::string target;  // The percent-encoded path and query.
  std::vector<std::pair<std::string, std::string>> headers = {};
  Bytes body = {};
  // Marks a POST or PATCH as safe to send twice, for example because it only reads.
  bool repeatable = false;
};

struct Reply {
  int status = 0;
  Headers headers;
  std::string body;
};

}  // namespace mainstay::http
