// Defines the kinds of option values and parses them. A value has the same text form in the file,
// in the environment and in a flag. The functions are thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/ids.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::config {

enum class Kind {
  integer,   // For example 3.
  text,      // Any string.
  path,      // A file or a directory.
  size,      // For example 256MiB. The units are B, KiB, MiB, GiB and TiB.
  duration,  // For example 1500ms. The units are ms, s, m and h.
  boolean,   // true or false.
  address,   // host:port or [IPv6]:port.
  choice,    // One of the words in the option's range.
  // A list such as 1@host:port/api=host:port,2@…. A file normally uses an array of tables instead.
  peers,
};
std::string_view to_string(Kind kind);

// Returns "host:port", with brackets around an IPv6 host.
std::string to_string(const Endpoint& endpoint);

// A node of the initial cluster.
struct Peer {
  NodeId id;
  std::string peer_address;  // The host:port for other nodes.
  std::string api_address;   // The host:port for clients, or "" if it was not given.

  bool operator==(const Peer&) const = default;
};

// The C++ type that holds a value of a kind.
template <Kind kind>
struct ValueOf {
  using Type = std::string;
};
template <>
struct ValueOf<Kind::integer> {
  using Type = std::uint64_t;
};
template <>
struct ValueOf<Kind::size> {
  using Type = std::uint64_t;  // In bytes.
};
template <>
struct ValueOf<Kind::duration> {
  using Type = Millis;
};
template <>
struct ValueOf<Kind::boolean> {
  using Type = bool;
};
template <>
struct ValueOf<Kind::peers> {
  using Type = std::vector<Peer>;
};

// All parsers fail with `invalid_argument`, and the message describes the expected form.
Result<std::uint64_t> parse_integer(std::string_view text);
Result<std::uint64_t> parse_size(std::string_view text);
Result<Millis> parse_duration(std::string_view text);
Result<bool> parse_boolean(std::string_view text);
Result<Endpoint> parse_endpoint(std::string_view text);
Result<std::vector<Peer>> parse_peers(std::string_view text);

// Returns the Levenshtein distance between two words, for "did you mean" suggestions.
std::size_t edit_distance(std::string_view a, std::string_view b);

}  // namespace mainstay::config
