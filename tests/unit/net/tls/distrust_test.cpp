// Tests that a wrong host name, an untrusted CA and a missing intermediate certificate give
// different error messages, because each needs a different fix. The chains are built directly with
// OpenSSL, because Mainstay does not create intermediate certificates.
#include "runtime/net/tls/distrust.hpp"

#include <fstream>

#include <gmock/gmock.h>
#include <openssl/pem.h>

#include "runtime/net/tls/api_context.hpp"
#include "tests/unit/net/tls/tls_fixture.hpp"

namespace mainstay::tls {
namespace {

using ::testing::HasSubstr;

struct Signed {
  KeyPtr key;
  CertificatePtr certificate;
};

void extend(X509& certificate, int kind, const char* value) {
  const ExtensionPtr extension{X509V3_EXT_conf_nid(nullptr, nullptr, kind, value)};
  ASSERT_EQ(X509_add_ext(&certificate, extension.get(), -1), 1);
}

// Creates a certificate that is signed by `by`, or self-signed if `by` is null.
Signed sign(const char* name, const Signed* by, const char* host = nullptr) {
  Signed made{KeyPtr{EVP_EC_gen("P-256")}, CertificatePtr{X509_new()}};
  X509& certificate = *made.certificate;
  X509_set_version(&certificate, X509_VERSION_3);
  ASN1_INTEGER_set(X509_get_serialNumber(&certificate), 1);
  X509_gmtime_adj(X509_getm_notBefore(&certificate), -3600);
  X509_gmtime_adj(X509_getm_notAfter(&certificate), 3600);
  X509_NAME_add_entry_by_txt(X509_get_subject_name(&certificate), "CN", MBSTRING_UTF8,
                             reinterpret_cast<const unsigned char*>(name), -1, -1, 0);
  const Signed& issuer = by == nullptr ? made : *by;
  X509_set_issuer_name(&certificate, X509_get_subject_name(issuer.certificate.get()));
  X509_set_pubkey(&certificate, made.key.get());
  extend(certificate, NID_basic_constraints, host == nullptr ? "critical,CA:TRUE" : "CA:FALSE");
  if (host != nullptr) extend(certificate, NID_subject_alt_name, host);
  X509_sign(&certificate, issuer.key.get(), EVP_sha256());
  return made;
}

class DistrustTest : public TlsTest {
 protected:
  std::string file(const char* name) const { return (temporary_.path() / name).string(); }

  std::string write(const char* name, const std::vector<const Signed*>& certificates) const {
    const BioPtr out{BIO_new_file(file(name).c_str(), "w")};
    for (const Signed* one : certificates) PEM_write_bio_X509(out.get(), one->certificate.get());
    return file(name);
  }

  // Connects a client that trusts `authority` to a server that presents `chain`, with its own
  // certificate first. Returns the client's error message, or "" on success.
  std::string verdict(const std::string& authority, const std::vector<const Signed*>& chain,
                      const std::string& host) const {
    {
      const BioPtr out{BIO_new_file(file("key").c_str(), "w")};
      PEM_write_bio_PrivateKey(out.get(), chain.front()->key.get(), nullptr, nullptr, 0, nullptr,
                               nullptr);
    }
    const auto server = ServerContext::load({write("chain", chain), file("key")}).value();
    const auto client = ClientContext::load(authority, "--ca").value();
    std::array<int, 2> sockets{};
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, sockets.data()), 0);
    auto dialler = client->dial(sockets[0], host);
    auto listener = server->accept(sockets[1]);
    for (int round = 0; round < 10 && dialler->handshake() != Progress::failed; ++round)
      listener->handshake();
    std::string text = dialler->distrusted() ? dialler->failure_text() : "";
    dialler.reset();
    listener.reset();
    for (const int socket : sockets) ::close(socket);
    return text;
  }
};

TEST_F(DistrustTest, EachCauseHasItsOwnWords) {
  const Signed root = sign("Root", nullptr), other = sign("Other", nullptr);
  const Signed between = sign("Between", &root);
  const Signed leaf = sign("api", &between, "DNS:plant-a,IP:10.0.0.1");
  const std::string trusted = write("root.pem", {&root});
  EXPECT_EQ(verdict(trusted, {&leaf, &between}, "plant-a"), "");
  EXPECT_THAT(verdict(trusted, {&leaf, &between}, "plant-b"),
              HasSubstr("for plant-a, 10.0.0.1, not for plant-b"));
  EXPECT_THAT(verdict(trusted, {&leaf, &between}, "10.0.0.2"), HasSubstr("not for 10.0.0.2"));
  EXPECT_THAT(verdict(trusted, {&leaf}, "plant-a"),
              HasSubstr("signed by 'Between', whose certificate is missing"));
  EXPECT_THAT(verdict(write("other.pem", {&other}), {&leaf, &between, &root}, "plant-a"),
              HasSubstr("from the untrusted CA 'Root'"));
  const Signed alone = sign("alone", nullptr, "DNS:plant-a");
  EXPECT_THAT(verdict(trusted, {&alone}, "plant-a"), HasSubstr("the untrusted CA 'alone'"));
}

TEST_F(DistrustTest, TheMessageNamesTheSettingToChange) {
  const Signed root = sign("Root", nullptr), other = sign("Other", nullptr);
  const Signed leaf = sign("api", &root, "DNS:plant-a");
  const std::string trusted = write("other.pem", {&other});
  EXPECT_THAT(verdict(trusted, {&leaf, &root}, "plant-a"), HasSubstr("set --ca to the CA's"));
  EXPECT_THAT(verdict(trusted, {&leaf}, "plant-a"), HasSubstr("set --ca to its certificate"));
}

TEST_F(DistrustTest, AnExpiredIntermediateCaIsNamedAndEndsTheChain) {
  const Signed root = sign("Root", nullptr), between = sign("Between", &root);
  X509_gmtime_adj(X509_getm_notAfter(between.certificate.get()), -60);
  X509_sign(between.certificate.get(), root.key.get(), EVP_sha256());
  const Signed leaf = sign("api", &between, "DNS:plant-a");
  EXPECT_THAT(verdict(write("root.pem", {&root}), {&leaf, &between}, "plant-a"),
              HasSubstr("its CA 'Between' has expired"));
  EXPECT_LT(ServerContext::load({file("chain"), file("key")}).value()->expires(),
            sys::system_clock().wall());
}

}  // namespace
}  // namespace mainstay::tls
