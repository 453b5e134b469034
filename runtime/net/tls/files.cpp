#include "runtime/net/tls/files.hpp"

#include <algorithm>
#include <vector>

#include <openssl/x509err.h>
#include <sys/stat.h>

#include "runtime/base/log.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::tls {

namespace fs = std::filesystem;

std::string bytes_of(BIO& memory) {
  char* data = nullptr;
  const long size = BIO_get_mem_data(&memory, &data);
  return std::string{data, static_cast<std::size_t>(size)};
}

namespace {

template <class Object, class Read>
Result<Object> load_pem(const fs::path& path, const char* what, Read read) {
  TRY_ASSIGN(const std::string pem, sys::read_file(path, pem_bytes_max));
  const BioPtr bio{BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()))};
  Object object{read(bio.get(), nullptr, nullptr, nullptr)};
  if (object) return object;
  take_openssl_errors();
  return fail(Errc::invalid_argument,
              "'" + path.string() + "' contains no " + what + " (PEM)" + sys::utf16_advice(path));
}

// Returns the context's chain certificates and trusted CAs. The context keeps ownership of them.
std::vector<X509*> possible_issuers(SSL_CTX& context) {
  std::vector<X509*> all;
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_ctrl(&context, SSL_CTRL_GET_CHAIN_CERTS, 0, static_cast<void*>(&chain));
  all.reserve(static_cast<std::size_t>(std::max(0, sk_X509_num(chain))));
  for (int i = 0; i < sk_X509_num(chain); ++i) all.push_back(sk_X509_value(chain, i));
  const auto* trusted = X509_STORE_get0_objects(SSL_CTX_get_cert_store(&context));
  for (int i = 0; i < sk_X509_OBJECT_num(trusted); ++i)
    if (X509* one = X509_OBJECT_get0_X509(sk_X509_OBJECT_value(trusted, i)); one != nullptr)
      all.push_back(one);
  return all;
}

WallTime not_after_of(const X509& certificate) {
  return wall_time_of(X509_get0_notAfter(&certificate));
}

// Finds the issuer of a certificate. While a CA is being replaced, two CAs have the same name, so
// the signature decides. If a CA was renewed with the same key, both certificates match, and the
// one that expires later is returned.
X509* issuer_among(const std::vector<X509*>& candidates, X509& certificate) {
  X509* issuer = nullptr;
  for (X509* candidate : candidates)
    if (X509_check_issued(candidate, &certificate) == X509_V_OK &&
        X509_verify(&certificate, X509_get0_pubkey(candidate)) == 1 &&
        (issuer == nullptr || not_after_of(*candidate) > not_after_of(*issuer)))
      issuer = candidate;
  ERR_clear_error();
  return issuer;
}

}  // namespace

Result<CertificatePtr> load_certificate(const fs::path& path) {
  return load_pem<CertificatePtr>(path, "certificate", PEM_read_bio_X509);
}

Result<KeyPtr> load_key(const fs::path& path) {
  return load_pem<KeyPtr>(path, "private key", PEM_read_bio_PrivateKey);
}

Failure bad_file(const fs::path& path, const std::string& what) {
  return fail(Errc::invalid_argument, "'" + path.string() + "' " + what + ": " +
                                          take_openssl_errors() + sys::utf16_advice(path));
}

Result<void> require_file(const fs::path& path) {
  const auto file = sys::File::open(path, sys::File::Mode::read);
  if (file) return {};
  if (file.error().code != Errc::not_found) return Failure{file.error()};
  return fail(Errc::not_found, "there is no file '" + path.string() + "'");
}

Result<void> load_pair(SSL_CTX& context, const fs::path& certificate, const fs::path& key) {
  // A daemon cannot prompt for a passphrase.
  SSL_CTX_set_default_passwd_cb(&context, [](char*, int, int, void*) { return 0; });
  if (SSL_CTX_use_certificate_chain_file(&context, certificate.c_str()) != 1)
    return bad_file(certificate, "cannot be used as a certificate");
  const bool taken = SSL_CTX_use_PrivateKey_file(&context, key.c_str(), SSL_FILETYPE_PEM) == 1;
  const int reason = ERR_GET_REASON(ERR_peek_last_error());
  if (!taken && (reason == X509_R_KEY_VALUES_MISMATCH || reason == X509_R_KEY_TYPE_MISMATCH))
    return bad_file(key,
                    "is not the private key for the certificate '" + certificate.string() + "'");
  if (!taken) return bad_file(key, "cannot be used as the private key for the certificate");
  if (SSL_CTX_check_private_key(&context) != 1)
    return bad_file(key,
                    "is not the private key for the certificate '" + certificate.string() + "'");
  return {};
}

WallTime expiry_of(const SSL_CTX& context) {
  return not_after_of(*SSL_CTX_get0_certificate(&context));
}

std::optional<WallTime> issuer_expiry_of(SSL_CTX& context) {
  std::vector<X509*> candidates = possible_issuers(context);
  std::optional<WallTime> earliest;
  X509* certificate = SSL_CTX_get0_certificate(&context);
  while (X509_self_signed(certificate, 0) != 1) {
    certificate = issuer_among(candidates, *certificate);
    if (certificate == nullptr) break;
    std::erase(candidates, certificate);  // CAs that signed each other must not cause a loop.
    earliest = std::min(earliest.value_or(WallTime::max()), not_after_of(*certificate));
  }
  return earliest;
}

std::string stamp_of(const fs::path& path) {
  struct ::stat status {};
  if (::stat(path.c_str(), &status) != 0) return "missing";
  return std::to_string(status.st_ino) + "." + std::to_string(status.st_size) + "." +
         std::to_string(status.st_mtim.tv_sec) + "." + std::to_string(status.st_mtim.tv_nsec);
}

void log_renewal(const std::string& what, WallTime expires, const std::string& error) {
  if (!error.empty()) {
    log_error("tls", "cannot reload {}, so the previous certificate stays in use: {}", what, error);
    return;
  }
  log_info("tls", "reloaded {}, which is valid until {}", what, utc_text(expires, "%F %TZ"));
}

}  // namespace mainstay::tls
