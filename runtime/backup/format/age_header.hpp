// The head of an age file: text that gives the file's key to each recipient. Private to
// runtime/backup. Pure but for random numbers. Errors are what is wrong with the file, to be put
// behind its name.
//
//   header    := "age-encryption.org/v1" LF ∙ stanza … ∙ "--- " mac LF
//   stanza    := "-> " argument (" " argument)… LF ∙ body, 64 characters a line, the last of fewer
//   ours      := "-> X25519 " one-time point LF ∙ the file's key, sealed
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/backup/format/keys.hpp"

namespace mainstay::backup {

inline constexpr std::size_t age_header_bytes_max = 64 * 1024;  // that are read
inline constexpr std::size_t age_file_key_bytes = 16;

std::string make_age_header(const std::vector<Recipient>& recipients, std::string_view file_key);

struct AgeHeader {
  std::size_t bytes = 0;
  std::string file_key;
};
// `begin`: of the file. Errors: as AgeReader::open().
Result<AgeHeader> open_age_header(std::string_view begin, const std::vector<SecretKey>& keys);

}  // namespace mainstay::backup
