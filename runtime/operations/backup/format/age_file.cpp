#include "runtime/operations/backup/format/age_file.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/limits.hpp"
#include "runtime/operations/backup/format/age_header.hpp"
#include "runtime/operations/backup/format/crypto.hpp"

namespace mainstay::backup {

namespace {

// The maximum number of public keys for one file. It keeps the file's header within the size that
// readers accept.
constexpr std::size_t recipients_max = 100;
constexpr std::size_t payload_nonce_bytes = 16;
constexpr std::size_t chunk_bytes = 64 * limits::kib;
constexpr std::size_t sealed_chunk_bytes = chunk_bytes + crypto::tag_bytes;

std::string payload_key(std::string_view file_key, std::string_view nonce) {
  return crypto::hkdf_sha256(file_key, nonce, "payload");
}

// The nonce is the chunk's number in 11 bytes (big-endian), followed by 1 for the last chunk and 0
// for the others.
std::string chunk_nonce(std::uint64_t chunk, bool last) {
  std::string nonce(crypto::nonce_bytes, '\0');
  for (std::size_t i = 0; i < sizeof chunk; ++i)
    nonce[crypto::nonce_bytes - 2 - i] = static_cast<char>(chunk >> 8 * i & 0xff);
  nonce.back() = last ? '\x01' : '\0';
  return nonce;
}

}  // namespace

Result<AgeWriter> AgeWriter::begin(const std::vector<Recipient>& recipients) {
  if (recipients.empty() || recipients.size() > recipients_max)
    return fail(Errc::invalid_argument, "a backup must be encrypted with 1 to " +
                                            std::to_string(recipients_max) + " public keys, not " +
                                            std::to_string(recipients.size()));
  AgeWriter writer;
  const std::string file_key = crypto::random_bytes(age_file_key_bytes);
  const std::string nonce = crypto::random_bytes(payload_nonce_bytes);
  writer.key_ = payload_key(file_key, nonce);
  writer.sealed_ = make_age_header(recipients, file_key) + nonce;
  return writer;
}

void AgeWriter::put_chunk(std::string_view bytes, bool last) {
  sealed_ += crypto::seal(key_, chunk_nonce(chunk_++, last), bytes);
}

void AgeWriter::write(std::string_view bytes) {
  pending_ += bytes;
  std::size_t at = 0;
  for (; pending_.size() - at > chunk_bytes; at += chunk_bytes)
    put_chunk(std::string_view{pending_}.substr(at, chunk_bytes), false);
  pending_.erase(0, at);
}

std::string AgeWriter::finish() {
  put_chunk(pending_, true);
  return std::move(sealed_);
}

Result<std::string> open_age(std::string sealed, const std::vector<SecretKey>& keys) {
  TRY_ASSIGN(const AgeHeader header,
             open_age_header(std::string_view{sealed}.substr(0, age_header_bytes_max), keys));
  const std::string key = payload_key(
      header.file_key, std::string_view{sealed}.substr(header.bytes, payload_nonce_bytes));
  std::size_t at = std::min(header.bytes + payload_nonce_bytes, sealed.size());
  // The decrypted text is written to the start of the same buffer, and `opened` is its size so far.
  std::size_t opened = 0;
  // Even an empty file has one chunk, and only that chunk may be empty.
  for (std::uint64_t number = 0; number == 0 || at < sealed.size(); ++number) {
    const std::string_view chunk = std::string_view{sealed}.substr(at, sealed_chunk_bytes);
    const bool last = at + chunk.size() == sealed.size();
    const auto text = crypto::unseal(key, chunk_nonce(number, last), chunk);
    if (!text || (text->empty() && number > 0))
      return fail(Errc::corrupt, "was modified, truncated or extended: decryption failed at byte " +
                                     std::to_string(at));
    at += chunk.size();
    text->copy(sealed.data() + opened, text->size());
    opened += text->size();
  }
  sealed.resize(opened);
  return sealed;
}

}  // namespace mainstay::backup
