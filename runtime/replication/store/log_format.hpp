// The binary format of one log record, which docs/formats/log.md also describes. This header is
// private to runtime/replication/store.
//
//   record := crc32c:u32   checksum of the rest of the record
//           ∙ version:u8   1
//           ∙ kind:u8      consensus::EntryKind, to find membership entries without decoding
//           ∙ zero:u16
//           ∙ chain:2×u64  XXH3-128 of (previous chain ∙ index ∙ term ∙ XXH3-128 of entry)
//           ∙ index:u64
//           ∙ term:u64
//           ∙ entry        wire::encode(Entry)
//
// The chain hash makes a record valid only directly after its predecessor. Numbers are
// little-endian, and the high word of a 128-bit value comes first.
#pragma once

#include "runtime/base/checksum.hpp"
#include "runtime/base/result.hpp"
#include "runtime/replication/consensus/types.hpp"

namespace mainstay::store {

inline constexpr std::size_t log_header_bytes = 40;
inline constexpr std::uint8_t log_record_version = 1;

struct LogHeader {
  consensus::EntryKind kind = consensus::EntryKind::noop;
  Hash128 chain{};
  consensus::Index index = 0;
  consensus::Term term = 0;
};

// Returns the chain hash of a record. `encoded` is its encoded entry.
Hash128 next_chain(const Hash128& previous, consensus::Index index, consensus::Term term,
                   std::string_view encoded);

// Writes a record to `out`, which must have room for log_header_bytes + encoded.size() bytes.
// Returns the record's chain hash.
Hash128 write_log_record(char* out, const consensus::Entry& entry, std::string_view encoded,
                         const Hash128& previous);

// Parses the header, and verifies the checksum and that the record has the index `expected`. Does
// not verify the chain hash. Fails with `corrupt` or `wrong_version`.
Result<LogHeader> read_log_header(std::string_view record, consensus::Index expected);

// Works like read_log_header(), and also verifies the chain hash against the predecessor's.
Result<LogHeader> check_log_record(std::string_view record, consensus::Index expected,
                                   const Hash128& previous);

// Decodes the entry of a record that one of the two functions above has verified.
Result<consensus::Entry> decode_log_record(std::string_view record, const LogHeader& header);

}  // namespace mainstay::store
