// Sealed files in the format age v1 (https://c2sp.org/age), for X25519 keys alone. Private to
// runtime/backup: backups are packed before they are sealed (sealed_file.hpp).
//
//   file  := header (age_header.hpp) ∙ nonce:16 ∙ chunk …
//   chunk := ChaCha20-Poly1305 of 64 KiB, the last one of less; empty only in an empty file. Its
//            nonce is its number and whether it is the last, so that none can be left out,
//            exchanged or added.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/backup/format/keys.hpp"

namespace mainstay::backup {

class AgeWriter {
 public:
  // Errors: invalid_argument: no recipient, or too many.
  static Result<AgeWriter> begin(const std::vector<Recipient>& recipients);

  void write(std::string_view bytes);
  // The whole file; the last call.
  std::string finish();

 private:
  AgeWriter() = default;
  void put_chunk(std::string_view bytes, bool last);

  std::string key_;
  std::uint64_t chunk_ = 0;
  std::string pending_;  // the last chunk looks different, so one is always held back
  std::string sealed_;
};

// What was written, in the memory that held the file. Errors are what is wrong with it, to be put
// behind its name: unauthorized: it was sealed for other keys; unsupported: for no X25519 key;
// wrong_version: a later version of age; corrupt: it was changed, cut off or lengthened.
Result<std::string> open_age(std::string sealed, const std::vector<SecretKey>& keys);

}  // namespace mainstay::backup
