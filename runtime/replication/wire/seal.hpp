// A seal is the 8-byte header in front of every stored value and every frame. It identifies the
// type of the data and holds its checksum.
//
//   offset  bytes  content
//   0       4      CRC32C of everything from offset 4 on, little endian
//   4       2      kind (SealKind), little endian
//   6       2      format, little endian: 1, or for a batch its cluster version
//   8       ...    one Cap'n Proto message of exactly one segment, with its segment table
//
// The message starts at a multiple of 8 bytes. Sealed data in aligned memory can therefore be read
// in place, even if it is nested in another message. Any thread may call these functions.
// docs/formats/frame.md describes the same layout.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/base/bytes.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::wire {

// The type of the sealed data. A number must never be reused.
enum class SealKind : std::uint16_t {
  frame = 1,
  batch = 2,
  log_batch = 3,
  entry = 4,
  hard_state = 5,
  membership = 6,
  snapshot_meta = 7,
  record = 8,
  operation = 9,
  counters = 10,
  commit = 11,
  collection = 12,
  balance = 13,
  version_change = 14,
};

inline constexpr std::size_t seal_bytes = 8;
inline constexpr std::uint16_t seal_format = 1;

std::string_view to_string(SealKind kind);

// Writes the seal into the first 8 bytes of `sealed`. The message must already follow these bytes.
void close_seal(SealKind kind, std::string& sealed, std::uint16_t format = seal_format);
// Returns the seal's format field. check_seal() must have succeeded.
std::uint16_t format_of(std::string_view sealed);

// Binds a row's seal to its key, which has no checksum of its own. It XORs the kind and format
// fields with the CRC32C of the key, so a second call undoes the first. Does nothing if `sealed` is
// too short for a seal.
void tie(std::string& sealed, std::string_view key);
// Returns true if the row's seal was bound to this key by tie(). It reads only the 8 bytes of the
// seal.
bool is_tied(std::string_view sealed, std::string_view key);

// Verifies the seal of arbitrary bytes. Fails with `corrupt` if they are too short, or have a wrong
// checksum or another kind. Fails with `wrong_version` for a newer format, and with `too_large` for
// more than `bytes_max` bytes.
Result<void> check_seal(SealKind kind, std::string_view sealed, std::size_t bytes_max);

// Returns `bytes` itself if it is aligned so that Cap'n Proto can read it in place, and otherwise
// an aligned copy.
Bytes aligned(Bytes bytes);

}  // namespace mainstay::wire
