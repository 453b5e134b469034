// Parses IPv4 packets and their TCP headers, and builds the TCP resets that end a packet's
// connection. These functions do no I/O. The formats are in RFC 791 and RFC 9293.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace mainstay::torture {

// An IPv4 address in host order.
using Address = std::uint32_t;
constexpr Address address_of(std::uint8_t a, std::uint8_t b, std::uint8_t c, std::uint8_t d) {
  return (Address{a} << 24) | (Address{b} << 16) | (Address{c} << 8) | Address{d};
}

struct Route {
  Address from = 0;
  Address to = 0;
};
// Returns the source and destination addresses, or nullopt if this is not an IPv4 packet.
std::optional<Route> route_of(std::string_view packet);

// Returns the destination port of a TCP segment, or 0 for any other packet.
std::uint16_t destination_port_of(std::string_view packet);

// The two TCP resets that a firewall would send to both ends instead of forwarding `packet`. Both
// are empty if the packet is not a TCP segment, or is itself a reset or a SYN.
struct Resets {
  std::string forward;   // The reset for the receiver of `packet`.
  std::string backward;  // The reset for its sender.
};
Resets resets_of(std::string_view packet);

// Returns the Internet checksum (RFC 1071) of `bytes`, starting from the partial sum `sum`.
std::uint16_t internet_checksum(std::string_view bytes, std::uint32_t sum = 0);

}  // namespace mainstay::torture
