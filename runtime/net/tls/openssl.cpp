#include "runtime/net/tls/openssl.hpp"

#include <algorithm>
#include <array>
#include <ctime>

#include <arpa/inet.h>

namespace mainstay::tls {

namespace {

std::string text_of_address(const ASN1_OCTET_STRING& bytes) {
  char text[INET6_ADDRSTRLEN] = "";
  const int family = ASN1_STRING_length(&bytes) == 4 ? AF_INET : AF_INET6;
  if (family == AF_INET6 && ASN1_STRING_length(&bytes) != 16) return {};
  return ::inet_ntop(family, ASN1_STRING_get0_data(&bytes), text, sizeof text);
}

}  // namespace

std::string take_openssl_errors() {
  std::string text;
  while (const unsigned long code = ERR_get_error()) {
    std::array<char, 256> line{};
    ERR_error_string_n(code, line.data(), line.size());
    text += (text.empty() ? "" : "; ") + std::string{line.data()};
  }
  return text.empty() ? "no reason given" : text;
}

Result<Identity> identity_of(X509& certificate) {
  const NamesPtr names{static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(&certificate, NID_subject_alt_name, nullptr, nullptr))};
  std::string found;
  for (int i = 0; names && i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(names.get(), i);
    if (name->type != GEN_URI) continue;
    const ASN1_IA5STRING* text = name->d.uniformResourceIdentifier;
    if (!found.empty())
      return fail(Errc::invalid_argument, "the certificate contains more than one node identity");
    found.assign(reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
                 static_cast<std::size_t>(ASN1_STRING_length(text)));
  }
  if (found.empty())
    return fail(Errc::invalid_argument,
                "the certificate contains no node identity (mainstay://<cluster>/node/<id>)");
  return identity_of_uri(found);
}

std::vector<std::string> hosts_of(X509& certificate) {
  std::vector<std::string> hosts;
  const NamesPtr names{static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(&certificate, NID_subject_alt_name, nullptr, nullptr))};
  for (int i = 0; names && i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(names.get(), i);
    if (name->type == GEN_DNS)
      hosts.emplace_back(reinterpret_cast<const char*>(ASN1_STRING_get0_data(name->d.dNSName)),
                         static_cast<std::size_t>(ASN1_STRING_length(name->d.dNSName)));
    if (name->type == GEN_IPADD) hosts.push_back(text_of_address(*name->d.iPAddress));
  }
  return hosts;
}

WallTime wall_time_of(const ASN1_TIME* time) {
  std::tm broken_down{};
  if (ASN1_TIME_to_tm(time, &broken_down) != 1) return WallTime{};
  // WallTime ends in 2262, but a certificate that never expires has the year 9999 (RFC 5280).
  const std::chrono::seconds since_1970{::timegm(&broken_down)};
  return WallTime{std::clamp<std::chrono::seconds>(since_1970, {}, std::chrono::years{285})};
}

std::string text_of_verify_result(long result) {
  return X509_verify_cert_error_string(result);
}

}  // namespace mainstay::tls
