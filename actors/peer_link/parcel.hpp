// A parcel is the payload of a kit::WireFrame, the CAF message that travels between nodes. It holds
// an optional encoded wire::Frame and a trailer of two 64-bit little-endian integers:
//
//   token      Identifies the connection. It is derived from the TLS session's secrets, so
//              only the two ends of the connection know it.
//   received   The total frame bytes that the sender has received on this connection. This
//              acknowledges them, so that the other end may send more (it returns credit).
//
// The trailer comes last so that the frame need not be moved in memory. See
// docs/design.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "runtime/base/bytes.hpp"

namespace mainstay::peer_link {

struct Parcel {
  Bytes frame;  // Empty if the parcel only returns credit.
  std::uint64_t token = 0;
  std::uint64_t received = 0;
};

inline constexpr std::size_t parcel_trailer_bytes = 16;

// Appends the trailer to an encoded frame.
std::string seal_parcel(std::string frame, std::uint64_t token, std::uint64_t received);
// Splits a parcel into frame and trailer. Any input is safe. Returns nothing if `blob` is too
// short.
std::optional<Parcel> open_parcel(std::string blob);

}  // namespace mainstay::peer_link
