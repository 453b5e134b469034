// Smart pointers, error messages and certificate accessors for OpenSSL. This header is internal to
// runtime/net/tls.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "runtime/base/time.hpp"
#include "runtime/net/tls/identity.hpp"

namespace mainstay::tls {

template <auto Free>
struct Freer {
  template <class T>
  void operator()(T* thing) const {
    Free(thing);
  }
};

using SslContextPtr = std::unique_ptr<SSL_CTX, Freer<SSL_CTX_free>>;
using KeyPtr = std::unique_ptr<EVP_PKEY, Freer<EVP_PKEY_free>>;
using CertificatePtr = std::unique_ptr<X509, Freer<X509_free>>;
using BioPtr = std::unique_ptr<BIO, Freer<BIO_free_all>>;
using ExtensionPtr = std::unique_ptr<X509_EXTENSION, Freer<X509_EXTENSION_free>>;
using NamesPtr = std::unique_ptr<GENERAL_NAMES, Freer<GENERAL_NAMES_free>>;

// Returns the messages in this thread's OpenSSL error queue, and empties the queue.
std::string take_openssl_errors();

// Parses the identity URI of a certificate. Fails with `invalid_argument` if the certificate has no
// URI or several.
Result<Identity> identity_of(X509& certificate);

// Returns the DNS names and IP addresses for which a certificate is valid.
std::vector<std::string> hosts_of(X509& certificate);

WallTime wall_time_of(const ASN1_TIME* time);

// Returns the message for the result of a chain verification, such as "certificate has expired".
std::string text_of_verify_result(long result);

}  // namespace mainstay::tls
