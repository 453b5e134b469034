#include "runtime/net/tls/distrust.hpp"

#include <ctime>

namespace mainstay::tls {

namespace {

// The slots of OpenSSL's application data (ex_data). A connection's slot points to the string that
// receives the message. A context's slot points to the name of the CA setting.
constexpr int message_slot = 0;
constexpr int setting_slot = 0;

// Returns the common name, such as "cluster plant" for O=Mainstay,CN=cluster plant. Returns the
// whole name if it has no common name.
std::string text_of(const X509_NAME* name) {
  const int at = X509_NAME_get_index_by_NID(name, NID_commonName, -1);
  const BioPtr bio{BIO_new(BIO_s_mem())};
  if (at >= 0)
    ASN1_STRING_print_ex(bio.get(), X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, at)),
                         ASN1_STRFLGS_RFC2253 & ~ASN1_STRFLGS_ESC_MSB);
  else
    X509_NAME_print_ex(bio.get(), name, 0, XN_FLAG_ONELINE);
  char* data = nullptr;
  const long size = BIO_get_mem_data(bio.get(), &data);
  return std::string{data, static_cast<std::size_t>(size)};
}

// Returns the host name or IP address that the certificate is checked against.
std::string wanted_host(X509_STORE_CTX& check) {
  X509_VERIFY_PARAM* wanted = X509_STORE_CTX_get0_param(&check);
  if (const char* host = X509_VERIFY_PARAM_get0_host(wanted, 0); host != nullptr) return host;
  const std::unique_ptr<char, decltype([](char* text) { OPENSSL_free(text); })> address{
      X509_VERIFY_PARAM_get1_ip_asc(wanted)};
  return address ? address.get() : "this host";
}

std::string wrong_name(X509_STORE_CTX& check, X509& certificate) {
  std::string names;
  for (const std::string& host : hosts_of(certificate)) names += (names.empty() ? "" : ", ") + host;
  return "its certificate is for " + (names.empty() ? "no name or address" : names) + ", not for " +
         wanted_host(check) +
         ". Connect with a name that the certificate lists, or issue a certificate for this name";
}

// Returns true if a Mainstay CA issued the certificate. Such a CA never signs other CAs, so no
// intermediate certificate can be missing.
bool is_made_by_us(X509& certificate) {
  char organization[64] = {};
  X509_NAME_get_text_by_NID(X509_get_issuer_name(&certificate), NID_organizationName, organization,
                            sizeof organization);
  return std::string_view{organization} == "Mainstay";
}

std::string how_to_trust(const std::string& setting) {
  return ". To trust this CA, set " + setting + " to the CA's certificate file";
}

std::string unknown_issuer(X509& certificate, const std::string& setting) {
  const std::string issuer = "'" + text_of(X509_get_issuer_name(&certificate)) + "'";
  if (is_made_by_us(certificate))
    return "its certificate is signed by the untrusted CA " + issuer + how_to_trust(setting);
  return "its certificate is signed by " + issuer +
         ", whose certificate is missing. If the signer is an intermediate CA, configure the "
         "server to send that CA's certificate too. If the signer is a root CA, set " +
         setting + " to its certificate file";
}

// Returns the message for a verification error. `setting` is the option that names the trusted CAs.
std::string words_for(int error, X509_STORE_CTX& check, X509& certificate,
                      const std::string& setting) {
  // A depth above 0 means that a CA's certificate has expired, and not the server's own.
  if (error == X509_V_ERR_CERT_HAS_EXPIRED && X509_STORE_CTX_get_error_depth(&check) > 0)
    return "the certificate of its CA '" + text_of(X509_get_subject_name(&certificate)) +
           "' has expired. Replace the CA, and set " + setting +
           " to the new CA's certificate file";
  switch (error) {
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return wrong_name(check, certificate);
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
      return unknown_issuer(certificate, setting);
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
      return "its certificate comes from the untrusted CA '" +
             text_of(X509_get_subject_name(&certificate)) + "'" + how_to_trust(setting);
    default:
      return "its certificate is invalid: " + text_of_verify_result(error);
  }
}

}  // namespace

void capture_distrust(SSL& ssl, std::string& why) {
  SSL_set_ex_data(&ssl, message_slot, &why);
}

void name_ca_setting(SSL_CTX& context, std::string& setting) {
  SSL_CTX_set_ex_data(&context, setting_slot, &setting);
}

int note_distrust(int trusted, X509_STORE_CTX* check) {
  if (trusted == 1) return trusted;
  auto* const ssl =
      static_cast<SSL*>(X509_STORE_CTX_get_ex_data(check, SSL_get_ex_data_X509_STORE_CTX_idx()));
  auto* const why = static_cast<std::string*>(SSL_get_ex_data(ssl, message_slot));
  X509* const certificate = X509_STORE_CTX_get_current_cert(check);
  const auto* const setting =
      static_cast<const std::string*>(SSL_CTX_get_ex_data(SSL_get_SSL_CTX(ssl), setting_slot));
  // The first rejection ends the verification, so the message is set only once.
  if (why != nullptr && certificate != nullptr)
    *why = words_for(X509_STORE_CTX_get_error(check), *check, *certificate,
                     setting == nullptr ? "the CA file" : *setting);
  return trusted;
}

}  // namespace mainstay::tls
