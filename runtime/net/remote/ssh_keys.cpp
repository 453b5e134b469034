#include "runtime/net/remote/ssh_keys.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <tuple>
#include <vector>

#include <fnmatch.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/base64.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/net/tls/digest.hpp"

namespace mainstay::remote {

namespace {

// The supported types of host keys, in order of preference.
constexpr std::array<std::string_view, 6> host_key_types = {
    "ssh-ed25519", "ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521", "ssh-rsa",
    "ssh-dss"};

struct KnownKey {
  bool lacks_port = false;  // The entry names the host without its port, which libssh2 accepts.
  std::size_t type = 0;     // An index into host_key_types.
  std::string_view key;
};

// Splits `text` at any of the separators, and omits empty parts.
std::vector<std::string_view> split_at(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    const std::string_view part = text.substr(0, text.find_first_of(separators));
    if (!part.empty()) parts.push_back(part);
    text.remove_prefix(std::min(text.size(), part.size() + 1));
  }
  return parts;
}

// Returns whether a hashed host name in known_hosts stands for `name`. A hashed name has the form
// "|1|SALT|HMAC-SHA1(SALT, name)". The salt and the hash are in base64.
bool matches_hash(std::string_view hashed, const std::string& name) {
  const std::vector<std::string_view> parts = split_at(hashed, "|");
  if (parts.size() != 3) return false;
  const std::string hash = tls::hmac_sha1(bytes_of_base64(parts[1]), name);
  return !hash.empty() && hash == bytes_of_base64(parts[2]);
}

// Only '*' and '?' are special in the patterns of known_hosts.
bool matches_pattern(std::string_view pattern, const std::string& name) {
  std::string escaped;
  for (const char c : pattern) {
    if (c == '[' || c == ']' || c == '\\') escaped += '\\';
    escaped += lower(c);
  }
  return ::fnmatch(escaped.c_str(), name.c_str(), 0) == 0;
}

// Returns whether the host field of a known_hosts line covers `name`. The field is a hash, or a
// list of patterns in which a leading '!' excludes a name.
bool names_host(std::string_view patterns, const std::string& name) {
  if (patterns.starts_with('|')) return matches_hash(patterns, name);
  bool found = false;
  for (const std::string_view pattern : split_at(patterns, ",")) {
    if (pattern.starts_with('!') && matches_pattern(pattern.substr(1), name)) return false;
    found = found || matches_pattern(pattern, name);
  }
  return found;
}

// Returns the keys that are listed for `name` (with the port) or `host` (without it), except for
// revoked keys. A line has the form "[@marker] hosts type key".
std::vector<KnownKey> keys_of_host(std::string_view text, const std::string& host,
                                   const std::string& name) {
  std::vector<KnownKey> keys;
  std::set<std::string_view> revoked;
  for (const std::string_view line : split_at(text, "\r\n")) {
    const std::vector<std::string_view> words = split_at(line, " \t");
    if (words.size() >= 4 && words[0] == "@revoked") revoked.insert(words[3]);
    if (words.size() < 3 || words[0].starts_with('#') || words[0].starts_with('@')) continue;
    const auto* type = std::find(host_key_types.begin(), host_key_types.end(), words[1]);
    const bool exact = names_host(words[0], name);
    if (type != host_key_types.end() && (exact || names_host(words[0], host)))
      keys.push_back({!exact, static_cast<std::size_t>(type - host_key_types.begin()), words[2]});
  }
  std::erase_if(keys, [&revoked](const KnownKey& one) { return revoked.contains(one.key); });
  return keys;
}

}  // namespace

std::pair<std::string, std::string> host_and_port_of(std::string_view address) {
  const std::size_t colon = address.ends_with(']') ? address.npos : address.rfind(':');
  return {std::string{trimmed(address.substr(0, colon), "[]")},
          std::string{colon == address.npos ? "22" : address.substr(colon + 1)}};
}

HostKeys host_keys_of(std::string_view known_hosts, std::string_view address) {
  // Skip a UTF-8 byte order mark.
  if (known_hosts.starts_with("\xEF\xBB\xBF")) known_hosts.remove_prefix(3);
  const auto [host, port] = host_and_port_of(address);
  const std::string name = port == "22" ? host : "[" + host + "]:" + port;
  std::vector<KnownKey> keys = keys_of_host(known_hosts, lower(host), lower(name));
  std::stable_sort(keys.begin(), keys.end(), [](const KnownKey& a, const KnownKey& b) {
    return std::tie(a.lacks_port, a.type) < std::tie(b.lacks_port, b.type);
  });
  HostKeys found;
  for (const KnownKey& one : keys) {
    found.lines.append(name).append(" ").append(host_key_types[one.type]);
    found.lines.append(" ").append(one.key).append("\n");
  }
  found.only_rsa = !keys.empty() && host_key_types[keys.front().type] == "ssh-rsa";
  return found;
}

std::string private_key_problem(std::string_view key) {
  const std::string create = "Create a key with `ssh-keygen -t ed25519 -N ''`";
  if (has_utf16_mark(key) || key.starts_with("\xEF\xBB\xBF"))
    return "The file starts with a byte order mark. Save it as UTF-8 without a byte order mark";
  if (key.find("PuTTY-User-Key-File") != key.npos)
    return "The key is in PuTTY's format. Export it as an OpenSSH key without a passphrase";
  if (key.find("PRIVATE KEY-----") == key.npos)
    return "The file contains no private key. Use the file whose name does not end with .pub";
  std::string encoded;
  for (const std::string_view line : split_at(key, "\r\n"))
    if (line.find("-----") == line.npos) encoded += line;
  // OpenSSH's format starts with its name, the cipher and the public key, which are not encrypted.
  const std::string start = bytes_of_base64(encoded).substr(0, 96);
  const bool is_openssh = start.starts_with("openssh-key-v1");
  // An OpenSSH key without a passphrase has the cipher "none". A PEM key with a passphrase contains
  // the word "ENCRYPTED".
  if (is_openssh ? start.find("none") == start.npos : key.find("ENCRYPTED") != key.npos)
    return "The key has a passphrase, which is not supported. " + create;
  // The object identifier of RSA in a PKCS #8 key.
  const std::string_view rsa_oid = "\x2a\x86\x48\x86\xf7\x0d\x01\x01\x01";
  if (start.find(is_openssh ? "ssh-rsa" : rsa_oid) != start.npos ||
      key.find("BEGIN RSA") != key.npos)
    return "The key is an RSA key. With RSA keys, the SSH library (libssh2 before 1.11) can make "
           "only SHA-1 signatures, which OpenSSH 8.8 and later rejects. " +
           create;
  return "";
}

}  // namespace mainstay::remote
