#include "runtime/operations/backup/format/keys.hpp"

#include <algorithm>

#include "runtime/base/ascii.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/operations/backup/format/codings.hpp"
#include "runtime/operations/backup/format/crypto.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/new_file.hpp"

namespace mainstay::backup {

namespace {

constexpr std::string_view recipient_prefix = "age";
constexpr std::string_view secret_prefix = "age-secret-key-";
constexpr std::size_t key_file_bytes_max = 64 * limits::kib;

std::string_view without_spaces(std::string_view line) {
  const std::size_t first = line.find_first_not_of(" \t\r");
  if (first == std::string_view::npos) return {};
  return line.substr(first, line.find_last_not_of(" \t\r") - first + 1);
}

Failure bad_key_file(const sys::Path& path, const std::string& why) {
  return fail(Errc::invalid_argument, "'" + path.string() + "' " + why);
}

}  // namespace

Result<Recipient> Recipient::parse(std::string_view text) {
  // A private key gets its own error, because the general error would show the text on the screen
  // or in a log.
  if (lower(text).starts_with(secret_prefix))
    return fail(Errc::invalid_argument,
                "a private key was given, but a public key (age1…) is required. Copy the public "
                "key from the comment in the key file");
  TRY(crypto::check_algorithms());
  const auto point = bytes_of_bech32(recipient_prefix, text);
  // A trial key exchange rejects low-order points, for which the shared secret would not be secret.
  if (!point || point->size() != crypto::key_bytes ||
      !crypto::x25519(std::string(crypto::key_bytes, '\x01'), *point))
    return fail(Errc::invalid_argument,
                "'" + std::string{text} +
                    "' is not a valid public key. Expected 'age1' followed by 58 characters");
  return Recipient{*point};
}

std::string Recipient::text() const {
  return bech32(recipient_prefix, point);
}

SecretKey SecretKey::generate() {
  return SecretKey{crypto::random_bytes(crypto::key_bytes)};
}

Result<SecretKey> SecretKey::parse(std::string_view text) {
  TRY(crypto::check_algorithms());
  const auto secret = bytes_of_bech32(secret_prefix, text);
  if (!secret || secret->size() != crypto::key_bytes)
    return fail(Errc::invalid_argument,
                "not a valid private key. Expected 'AGE-SECRET-KEY-1' followed by 58 characters");
  return SecretKey{*secret};
}

std::string SecretKey::text() const {
  return upper_case(bech32(secret_prefix, secret));
}

Recipient SecretKey::recipient() const {
  return Recipient{crypto::x25519_point(secret)};
}

Result<void> write_key_file(const sys::Path& path, const SecretKey& key) {
  TRY(crypto::check_algorithms());
  const std::string content = "# created: " + time_text(sys::system_clock().wall()) +
                              "\n# public key: " + key.recipient().text() + "\n" + key.text() +
                              "\n";
  return sys::write_new_file(path, content, 0600);
}

Result<std::vector<SecretKey>> read_key_file(const sys::Path& path) {
  TRY_ASSIGN(const std::string content, sys::read_text_file(path, key_file_bytes_max));
  if (content.starts_with("age-encryption.org/") || content.starts_with("-----BEGIN AGE"))
    return bad_key_file(path, "is encrypted. Decrypt it with `age -d` first");
  std::vector<SecretKey> keys;
  std::size_t number = 0;
  for (std::size_t at = 0; at < content.size(); ++at) {
    const std::size_t end = std::min(content.find('\n', at), content.size());
    const std::string_view line = without_spaces(std::string_view{content}.substr(at, end - at));
    at = end;
    ++number;
    if (line.empty() || line.front() == '#') continue;
    const auto key = SecretKey::parse(line);
    if (!key)
      return bad_key_file(path, "line " + std::to_string(number) + ": " + key.error().message);
    keys.push_back(*key);
  }
  if (keys.empty()) return bad_key_file(path, "does not contain a private key");
  return keys;
}

}  // namespace mainstay::backup
