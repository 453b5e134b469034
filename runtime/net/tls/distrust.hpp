// Builds messages that explain why a peer's certificate is not trusted and how to fix that. This
// header is internal to runtime/net/tls.
#pragma once

#include <string>

#include "runtime/net/tls/openssl.hpp"

namespace mainstay::tls {

// Registers `why` to receive the message if a certificate of this connection is rejected. `why`
// must outlive the connection.
void capture_distrust(SSL& ssl, std::string& why);

// Registers the name of the setting that holds the trusted CAs, for the messages of all connections
// of `context`. `setting` must outlive the context.
void name_ca_setting(SSL_CTX& context, std::string& setting);

// A callback for SSL_CTX_set_verify. It returns OpenSSL's verdict unchanged, and stores a message
// for a rejection.
int note_distrust(int trusted, X509_STORE_CTX* check);

}  // namespace mainstay::tls
