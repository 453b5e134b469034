#include "runtime/net/tls/signature.hpp"

#include <cstdlib>

#include "runtime/sys/file.hpp"
#include "tests/unit/net/tls/tls_fixture.hpp"

namespace mainstay::tls {
namespace {

class SignatureTest : public TlsTest {
 protected:
  // Returns whether the openssl command-line tool accepts the signature.
  bool verifies(const std::string& text, const std::string& signature) const {
    const std::filesystem::path at = temporary_.path();
    EXPECT_TRUE(sys::write_file_durably(at / "text", text));
    EXPECT_TRUE(sys::write_file_durably(at / "text.p7s", signature));
    const std::string command = "cd '" + at.string() +
                                "' && openssl cms -verify -binary -purpose any -CAfile ca/ca.pem "
                                "-inform DER -in text.p7s -content text >/dev/null 2>&1";
    // NOLINTNEXTLINE(bugprone-command-processor): The test writes the command.
    return std::system(command.c_str()) == 0;
  }
};

TEST_F(SignatureTest, OpensslsToolChecksWhatANodeSigned) {
  const auto directory = authority("ca", "plant");
  node(directory, one);
  const Files files = files_of(directory, one.node);
  const std::string text = "{\"passed\":true}\n";
  const auto signature = sign_text(files.certificate, files.key, text);
  ASSERT_TRUE(signature) << signature.error().message;
  EXPECT_TRUE(verifies(text, *signature));
  EXPECT_FALSE(verifies("{\"passed\":false}\n", *signature));
  const auto stranger = authority("other", "plant");
  node(stranger, one);
  const Files others = files_of(stranger, one.node);
  EXPECT_FALSE(verifies(text, sign_text(others.certificate, others.key, text).value()));
  EXPECT_EQ(sign_text(files.certificate, others.key, text).error().code, Errc::invalid_argument);
  EXPECT_EQ(sign_text(files.certificate, "/nowhere", text).error().code, Errc::not_found);
}

}  // namespace
}  // namespace mainstay::tls
