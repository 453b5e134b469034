// Who can open a backup: X25519 keys as the tool `age` makes and reads them
// (https://age-encryption.org/v1). Plain values; any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::backup {

// The public part of a key: what backups are sealed to.
struct Recipient {
  std::string point;  // 32 bytes

  // "age1…". Errors: invalid_argument.
  static Result<Recipient> parse(std::string_view text);
  std::string text() const;

  bool operator==(const Recipient&) const = default;
};

struct SecretKey {
  std::string secret;  // 32 bytes

  // From the operating system's generator.
  static SecretKey generate();
  // "AGE-SECRET-KEY-1…". Errors: invalid_argument, without the text.
  static Result<SecretKey> parse(std::string_view text);
  std::string text() const;
  Recipient recipient() const;

  bool operator==(const SecretKey&) const = default;
};

// A new file with this key, for its owner's eyes alone (0600). Errors: already_exists: no key is
// ever overwritten.
Result<void> write_key_file(const sys::Path& path, const SecretKey& key);
// The keys of a file: one a line, between comments (#). Errors: not_found; invalid_argument with
// the line.
Result<std::vector<SecretKey>> read_key_file(const sys::Path& path);

}  // namespace mainstay::backup
