// The base class for handlers of Boost.JSON parser events. It sets no size limits of its own, and
// ignores comments. This header is internal to runtime/base.
#pragma once

#include <cstddef>

#include <boost/json/basic_parser_impl.hpp>

namespace mainstay::json {

struct Listener {
  static constexpr std::size_t max_object_size = std::size_t(-1);
  static constexpr std::size_t max_array_size = std::size_t(-1);
  static constexpr std::size_t max_key_size = std::size_t(-1);
  static constexpr std::size_t max_string_size = std::size_t(-1);
  using Code = boost::json::error_code;
  using Text = boost::json::string_view;

  static bool on_document_begin(Code&) { return true; }
  static bool on_document_end(Code&) { return true; }
  static bool on_comment_part(Text, Code&) { return true; }
  static bool on_comment(Text, Code&) { return true; }
};

}  // namespace mainstay::json
