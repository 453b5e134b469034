// Each stanza is made by an X25519 key exchange between a fresh ephemeral key and one recipient.
// The ephemeral public key is the "share", and is stored in the stanza. The shared secret yields
// the "wrapping key", which encrypts the file's key. A public key is also called a `point`.
#include "runtime/operations/backup/format/age_header.hpp"

#include <algorithm>
#include <optional>

#include "runtime/base/assert.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/operations/backup/format/codings.hpp"
#include "runtime/operations/backup/format/crypto.hpp"

namespace mainstay::backup {

namespace {

constexpr std::string_view any_version = "age-encryption.org/";
constexpr std::string_view version_line = "age-encryption.org/v1";
constexpr std::string_view x25519_kind = "X25519";
constexpr std::size_t body_columns = 64;

struct Stanza {
  std::vector<std::string_view> arguments;  // The first is the stanza's type.
  std::string body;
};

struct ParsedHeader {
  std::size_t bytes = 0;
  std::vector<Stanza> stanzas;
  std::string_view covered;  // The part of the header that the MAC covers.
  std::string mac;
};

class Lines {
 public:
  explicit Lines(std::string_view text) : text_{text} {}

  std::optional<std::string_view> next() {
    const std::size_t end = text_.find('\n', at_);
    if (end == std::string_view::npos) return std::nullopt;
    const std::string_view line = text_.substr(at_, end - at_);
    at_ = end + 1;
    return line;
  }
  std::size_t at() const { return at_; }

 private:
  std::string_view text_;
  std::size_t at_ = 0;
};

Failure damaged_header() {
  return fail(Errc::corrupt, "is corrupted: its encryption header is invalid");
}

// Returns true if the text is not empty and has only printable ASCII characters other than space.
bool is_visible(std::string_view text) {
  return !text.empty() &&
         std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c < 127; });
}

std::optional<Stanza> parse_stanza(std::string_view first_line, Lines& lines) {
  Stanza stanza;
  std::string_view rest = first_line.substr(2);  // Skips "->".
  while (!rest.empty()) {
    const std::size_t end = std::min(rest.find(' ', 1), rest.size());
    if (rest.front() != ' ' || !is_visible(rest.substr(1, end - 1))) return std::nullopt;
    stanza.arguments.push_back(rest.substr(1, end - 1));
    rest.remove_prefix(end);
  }
  std::string body;
  std::optional<std::string_view> line;
  do {
    line = lines.next();
    if (!line || line->size() > body_columns) return std::nullopt;
    body += *line;
  } while (line->size() == body_columns);
  auto bytes = bytes_of_base64(body);
  if (stanza.arguments.empty() || !bytes) return std::nullopt;
  stanza.body = *std::move(bytes);
  return stanza;
}

Result<ParsedHeader> parse_header(std::string_view begin) {
  if (!begin.starts_with(any_version))
    return fail(Errc::corrupt, "is not a file encrypted with the 'age' encryption format");
  Lines lines{begin};
  const auto version = lines.next();
  if (!version || !is_visible(*version)) return damaged_header();
  if (*version != version_line)
    return fail(Errc::wrong_version, "is encrypted in the format '" + std::string{*version} +
                                         "', but this release supports only '" +
                                         std::string{version_line} + "'");
  ParsedHeader header;
  for (auto line = lines.next(); line; line = lines.next()) {
    if (line->starts_with("->")) {
      auto stanza = parse_stanza(*line, lines);
      if (!stanza) return damaged_header();
      header.stanzas.push_back(*std::move(stanza));
      continue;
    }
    if (!line->starts_with("--- ") || header.stanzas.empty()) break;
    const auto mac = bytes_of_base64(line->substr(4));
    if (!mac || mac->size() != crypto::key_bytes) break;
    header.mac = *mac;
    header.bytes = lines.at();
    // The MAC covers the header up to and including "---".
    header.covered = begin.substr(0, static_cast<std::size_t>(line->data() - begin.data()) + 3);
    return header;
  }
  return damaged_header();
}

// Returns true if a passphrase (scrypt) stanza is mixed with other stanzas, which the format
// forbids. A reader who opens a file with a passphrase assumes that its author knew the passphrase.
// With a second stanza, that other recipient would know the file's key and could forge the content.
bool mixes_passphrase(const std::vector<Stanza>& stanzas) {
  return stanzas.size() > 1 &&
         std::any_of(stanzas.begin(), stanzas.end(),
                     [](const Stanza& stanza) { return stanza.arguments.front() == "scrypt"; });
}

std::string wrapping_key(std::string_view shared, std::string_view share, const Recipient& to) {
  return crypto::hkdf_sha256(shared, std::string{share} + to.point, "age-encryption.org/v1/X25519");
}

std::string wrapping_nonce() {
  return std::string(crypto::nonce_bytes, '\0');  // A zero nonce is safe, as each key is used once.
}

std::string mac_of(std::string_view file_key, std::string_view covered) {
  return tls::hmac_sha256(crypto::hkdf_sha256(file_key, {}, "header"), covered);
}

// Decrypts the file's key from an X25519 stanza. Returns nullopt if none of the `keys` fits.
Result<std::optional<std::string>> unwrap(const Stanza& stanza,
                                          const std::vector<SecretKey>& keys) {
  const auto share =
      stanza.arguments.size() == 2 ? bytes_of_base64(stanza.arguments[1]) : std::nullopt;
  if (!share || share->size() != crypto::key_bytes ||
      stanza.body.size() != age_file_key_bytes + crypto::tag_bytes)
    return damaged_header();
  for (const SecretKey& key : keys) {
    const auto shared = crypto::x25519(key.secret, *share);
    if (!shared) return damaged_header();
    auto file_key = crypto::unseal(wrapping_key(*shared, *share, key.recipient()), wrapping_nonce(),
                                   stanza.body);
    if (file_key) return file_key;
  }
  return std::nullopt;
}

Result<std::string> find_file_key(const std::vector<Stanza>& stanzas,
                                  const std::vector<SecretKey>& keys) {
  std::string kinds;
  bool ours = false;
  for (const Stanza& stanza : stanzas) {
    const std::string_view kind = stanza.arguments.front();
    kinds.append(kinds.empty() ? "" : ", ").append(kind);
    if (kind != x25519_kind) continue;
    ours = true;
    TRY_ASSIGN(auto file_key, unwrap(stanza, keys));
    if (file_key) return *std::move(file_key);
  }
  if (ours)
    return fail(
        Errc::unauthorized,
        "cannot be decrypted with the given private keys. It was encrypted with a different key");
  return fail(Errc::unsupported, "is encrypted with unsupported key types (" + kinds + ")");
}

}  // namespace

std::string make_age_header(const std::vector<Recipient>& recipients, std::string_view file_key) {
  std::string header{version_line};
  for (const Recipient& to : recipients) {
    const std::string secret = crypto::random_bytes(crypto::key_bytes);
    const std::string share = crypto::x25519_point(secret);
    const auto shared = crypto::x25519(secret, to.point);
    ASSERT_MSG(shared, "Recipient::parse() refuses such points");
    const std::string body =
        crypto::seal(wrapping_key(*shared, share, to), wrapping_nonce(), file_key);
    header += "\n-> X25519 " + base64(share) + "\n" + base64(body);
  }
  header += "\n---";
  return header + " " + base64(mac_of(file_key, header)) + "\n";
}

Result<AgeHeader> open_age_header(std::string_view begin, const std::vector<SecretKey>& keys) {
  TRY_ASSIGN(const ParsedHeader header, parse_header(begin));
  if (mixes_passphrase(header.stanzas)) return damaged_header();
  TRY_ASSIGN(const std::string file_key, find_file_key(header.stanzas, keys));
  if (mac_of(file_key, header.covered) != header.mac) return damaged_header();
  return AgeHeader{header.bytes, file_key};
}

}  // namespace mainstay::backup
