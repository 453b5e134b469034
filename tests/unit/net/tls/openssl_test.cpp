#include "runtime/net/tls/openssl.hpp"

#include <gtest/gtest.h>

namespace mainstay::tls {
namespace {

TEST(Openssl, errors_are_taken_out_of_the_queue) {
  // Otherwise, only the first TLS context loads the texts.
  ASSERT_EQ(OPENSSL_init_ssl(OPENSSL_INIT_LOAD_SSL_STRINGS, nullptr), 1);
  ERR_clear_error();
  ERR_raise(ERR_LIB_SSL, SSL_R_BAD_LENGTH);
  EXPECT_NE(take_openssl_errors().find("bad length"), std::string::npos);
  EXPECT_EQ(ERR_peek_error(), 0u);
  EXPECT_EQ(take_openssl_errors(), "no reason given");
}

TEST(Openssl, a_certificate_without_an_identity_is_refused) {
  const CertificatePtr empty{X509_new()};
  EXPECT_EQ(identity_of(*empty).error().code, Errc::invalid_argument);
}

TEST(CertificateTime, TheYear9999IsInTheFuture) {
  const std::unique_ptr<ASN1_TIME, Freer<ASN1_TIME_free>> never{ASN1_TIME_new()};
  ASSERT_EQ(ASN1_TIME_set_string(never.get(), "99991231235959Z"), 1);
  EXPECT_GT(wall_time_of(never.get()), WallTime{std::chrono::years{200}});
}

}  // namespace
}  // namespace mainstay::tls
