// The X25519 keys for encrypting and decrypting backups, in the format of the tool `age`
// (https://age-encryption.org/v1). They are plain values that any thread may use.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::backup {

// A public key. Backups are encrypted with it.
struct Recipient {
  std::string point;  // 32 bytes

  // Parses a key of the form "age1…". Errors: invalid_argument.
  static Result<Recipient> parse(std::string_view text);
  std::string text() const;

  bool operator==(const Recipient&) const = default;
};

// A private key. It decrypts the backups that were encrypted with its recipient().
struct SecretKey {
  std::string secret;  // 32 bytes

  // Creates a key from the operating system's random generator.
  static SecretKey generate();
  // Parses a key of the form "AGE-SECRET-KEY-1…". Errors: invalid_argument. The error message never
  // contains the text.
  static Result<SecretKey> parse(std::string_view text);
  std::string text() const;
  Recipient recipient() const;

  bool operator==(const SecretKey&) const = default;
};

// Creates a key file that only its owner can read (mode 0600). Errors: already_exists, because a
// key is never overwritten.
Result<void> write_key_file(const sys::Path& path, const SecretKey& key);
// Reads a key file, which has one key per line and may have comment lines (#). Errors: not_found,
// or invalid_argument with the number of the invalid line.
Result<std::vector<SecretKey>> read_key_file(const sys::Path& path);

}  // namespace mainstay::backup
