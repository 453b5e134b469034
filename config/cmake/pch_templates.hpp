// The instances of standard templates that most units of the quick build need. GCC would compile
// them again for each unit. The precompiled header declares them, and pch_templates.cpp defines
// them once. An instance costs about a second, so it pays only if about 20 units use it.
#pragma once

#include <cstdint>
#include <format>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"

// These names belong to the inside of libstdc++, so another release goes without this file.
#if _GLIBCXX_RELEASE == 16

#ifndef MAINSTAY_INSTANCE
#define MAINSTAY_INSTANCE extern template
#endif

// <chrono> makes each unit instantiate all of std::format. libstdc++ has both instances, but
// declares them only for C++20, because they lack the specifier `?` of C++23.
namespace std::__format {
extern template _Sink_iter<char> __do_vformat_to<char, 1>(_Sink_iter<char>, string_view,
                                                          format_context&);
extern template _Sink_iter<wchar_t> __do_vformat_to<wchar_t, 1>(_Sink_iter<wchar_t>, wstring_view,
                                                                wformat_context&);
}  // namespace std::__format

#define MAINSTAY_VECTOR(...)                        \
  MAINSTAY_INSTANCE class std::vector<__VA_ARGS__>; \
  MAINSTAY_INSTANCE struct std::_Vector_base<__VA_ARGS__, std::allocator<__VA_ARGS__>>
#define MAINSTAY_MAP(Key, Value)                                                      \
  MAINSTAY_INSTANCE class std::map<Key, Value>;                                       \
  MAINSTAY_INSTANCE class std::_Rb_tree<Key, std::pair<const Key, Value>,             \
                                        std::_Select1st<std::pair<const Key, Value>>, \
                                        std::less<Key>>
#define MAINSTAY_SET(Key)                \
  MAINSTAY_INSTANCE class std::set<Key>; \
  MAINSTAY_INSTANCE class std::_Rb_tree<Key, Key, std::_Identity<Key>, std::less<Key>>
#define MAINSTAY_OPTIONAL(Value)                \
  MAINSTAY_INSTANCE class std::optional<Value>; \
  MAINSTAY_INSTANCE struct std::_Optional_payload_base<Value>

MAINSTAY_INSTANCE class std::basic_string<char>;
MAINSTAY_INSTANCE class std::basic_string_view<char>;
MAINSTAY_INSTANCE class std::_Sp_counted_base<>;
MAINSTAY_INSTANCE class std::__shared_count<>;
MAINSTAY_INSTANCE class std::expected<void, mainstay::Error>;
MAINSTAY_INSTANCE class std::expected<bool, mainstay::Error>;
MAINSTAY_INSTANCE class std::expected<std::string, mainstay::Error>;
MAINSTAY_INSTANCE class std::expected<mainstay::json::Value, mainstay::Error>;

MAINSTAY_VECTOR(std::uint64_t);
MAINSTAY_VECTOR(std::string);
MAINSTAY_VECTOR(std::pair<std::string, std::string>);
MAINSTAY_VECTOR(mainstay::json::Value);
MAINSTAY_VECTOR(mainstay::json::Member);

MAINSTAY_MAP(std::string, std::string);
MAINSTAY_MAP(std::string, std::uint64_t);
MAINSTAY_SET(std::string);

MAINSTAY_OPTIONAL(std::uint64_t);
MAINSTAY_OPTIONAL(std::string);
MAINSTAY_OPTIONAL(mainstay::Error);
MAINSTAY_OPTIONAL(mainstay::json::Value);

#endif
