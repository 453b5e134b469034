// Strongly typed identifiers. Each has its own type, so a node ID cannot be passed as a group ID.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"

namespace mainstay {

template <class Tag>
struct NumericId {
  std::uint64_t value = 0;

  constexpr explicit operator bool() const { return value != 0; }
  auto operator<=>(const NumericId&) const = default;
};

// Identifies a node in the cluster. The operator assigns it, starting at 1. 0 means "none".
using NodeId = NumericId<struct NodeTag>;
// A random ID that is generated when a data directory is initialised. A node that has lost its disk
// gets a different incarnation. It then counts as a different cluster member, even with the same
// node ID. 0 means "none".
using Incarnation = NumericId<struct IncarnationTag>;
// Identifies one run of a process. It is generated at random on every start.
using BootId = NumericId<struct BootTag>;
// Identifies a Raft group. A cluster has exactly one group.
using GroupId = NumericId<struct GroupTag>;

inline constexpr GroupId first_group{1};

// 128 random bits, printed as 32 lower-case hexadecimal digits.
template <class Tag>
struct WideId {
  std::array<std::uint64_t, 2> words{};  // The most significant word comes first.

  constexpr explicit operator bool() const { return words[0] != 0 || words[1] != 0; }
  auto operator<=>(const WideId&) const = default;
};

using ClusterId = WideId<struct ClusterTag>;

std::string hex_of(const std::array<std::uint64_t, 2>& words);
// Parses the output of hex_of(). Errors: invalid_argument unless the text is 32 hexadecimal digits.
Result<std::array<std::uint64_t, 2>> words_of_hex(std::string_view text);

template <class Tag>
std::string to_string(const NumericId<Tag>& id) {
  return std::to_string(id.value);
}

template <class Tag>
std::string to_string(const WideId<Tag>& id) {
  return hex_of(id.words);
}

namespace config {

// Identifies a server on the network.
struct Endpoint {
  std::string host;  // An IPv6 address is stored without brackets.
  std::uint16_t port = 0;

  bool operator==(const Endpoint&) const = default;
};

}  // namespace config

}  // namespace mainstay

template <class Tag>
struct std::hash<mainstay::NumericId<Tag>> {
  std::size_t operator()(const mainstay::NumericId<Tag>& id) const noexcept {
    return std::hash<std::uint64_t>{}(id.value);
  }
};
