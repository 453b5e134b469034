// Writes and parses the header of an age file. The header is text that holds the file's key,
// encrypted for each recipient in one "stanza". Private to runtime/operations/backup. The functions
// do no I/O other than drawing random numbers. Each error message is worded to follow the file's
// name.
//
//   header := "age-encryption.org/v1" LF ∙ stanza … ∙ "--- " mac LF
//   stanza := "-> " argument (" " argument)… LF ∙ body
//
// A body has lines of 64 characters, and a shorter last line. Mainstay writes only this stanza:
//
//   "-> X25519 " ephemeral public key LF ∙ encrypted file key
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/operations/backup/format/keys.hpp"

namespace mainstay::backup {

inline constexpr std::size_t age_header_bytes_max = 64 * 1024;  // A longer header is not read.
inline constexpr std::size_t age_file_key_bytes = 16;

std::string make_age_header(const std::vector<Recipient>& recipients, std::string_view file_key);

struct AgeHeader {
  // The size of the header in the file.
  std::size_t bytes = 0;
  std::string file_key;
};
// Parses the header and decrypts the file's key. `begin` is the start of the file. Errors: as
// open_age().
Result<AgeHeader> open_age_header(std::string_view begin, const std::vector<SecretKey>& keys);

}  // namespace mainstay::backup
