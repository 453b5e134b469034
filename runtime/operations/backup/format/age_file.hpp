// Encrypts and decrypts files in the age v1 format (https://c2sp.org/age), with X25519 keys only.
// "Sealed" means encrypted. This header is private to runtime/operations/backup, because backups
// are also compressed before they are encrypted (see sealed_file.hpp).
//
//   file := header (age_header.hpp) ∙ nonce:16 ∙ chunk …
//
// Each chunk is 64 KiB of data, encrypted with ChaCha20-Poly1305. The last chunk may be shorter,
// and is empty only in an empty file. A chunk's nonce encodes its number and whether it is the
// last, so that no chunk can be omitted, reordered or added without detection.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/operations/backup/format/keys.hpp"

namespace mainstay::backup {

class AgeWriter {
 public:
  // Errors: invalid_argument, if there are no recipients or too many.
  static Result<AgeWriter> begin(const std::vector<Recipient>& recipients);

  void write(std::string_view bytes);
  // Returns the complete encrypted file. It must be the last call.
  std::string finish();

 private:
  AgeWriter() = default;
  void put_chunk(std::string_view bytes, bool last);

  std::string key_;
  std::uint64_t chunk_ = 0;
  // The data that is not encrypted yet. The last chunk gets a different nonce, so a chunk is held
  // back until more data follows or finish() is called.
  std::string pending_;
  std::string sealed_;
};

// Decrypts a file, reusing the memory of `sealed` for the result. Each error message is worded to
// follow the file's name. Errors:
// - unauthorized, if the file was encrypted for other keys.
// - unsupported, if it was encrypted for no X25519 key.
// - wrong_version, if it has a later version of the age format.
// - corrupt, if it was modified, truncated or extended.
Result<std::string> open_age(std::string sealed, const std::vector<SecretKey>& keys);

}  // namespace mainstay::backup
