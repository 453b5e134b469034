#include "runtime/net/remote/ssh_keys.hpp"

#include <gmock/gmock.h>

namespace mainstay::remote {
namespace {

using ::testing::HasSubstr;

TEST(HostKeys, RsaComesLastAndOtherHostsAreLeftOut) {
  const HostKeys keys = host_keys_of(
      "\xEF\xBB\xBF"
      "vault ssh-rsa R\r\n# vault ssh-ed25519 comment\r\nother ssh-ed25519 O\r\n"
      "10.0.0.1,VAULT ecdsa-sha2-nistp256 C root@vault\r\nvault\tssh-ed25519 E",
      "vault:22");
  EXPECT_EQ(keys.lines, "vault ssh-ed25519 E\nvault ecdsa-sha2-nistp256 C\nvault ssh-rsa R\n");
  EXPECT_FALSE(keys.only_rsa);
  EXPECT_TRUE(host_keys_of("vault ssh-rsa R\n", "vault").only_rsa);
}

TEST(HostKeys, TheEntryForThePortComesFirst) {
  EXPECT_EQ(host_keys_of("vault ssh-ed25519 A\n[vault]:2222 ssh-rsa B\n[vault]:23 ssh-rsa C\n",
                         "vault:2222")
                .lines,
            "[vault]:2222 ssh-rsa B\n[vault]:2222 ssh-ed25519 A\n");
  EXPECT_EQ(host_keys_of("[::1]:2222 ssh-ed25519 A", "[::1]:2222").lines,
            "[::1]:2222 ssh-ed25519 A\n");
  EXPECT_EQ(host_keys_of("::1 ssh-ed25519 A", "[::1]").lines, "::1 ssh-ed25519 A\n");
}

TEST(HostKeys, PatternsHashesAndRevocationsApply) {
  const std::string_view patterns =
      "*.example,!test.example ssh-ed25519 A\n*.example ssh-rsa B\n@revoked * ssh-rsa B\n"
      "@cert-authority *.example ssh-ed25519 C\n";
  EXPECT_EQ(host_keys_of(patterns, "vault.example").lines, "vault.example ssh-ed25519 A\n");
  EXPECT_EQ(host_keys_of(patterns, "test.example").lines, "");
  const std::string_view hashed =
      "|1|dHdlbnR5IGJ5dGVzIG9mIHNhbHQ=|cUgf/CdSN6C69GiIb9xcPi2GR8o= ssh-ed25519 A\n";
  EXPECT_EQ(host_keys_of(hashed, "vault").lines, "vault ssh-ed25519 A\n");
  EXPECT_EQ(host_keys_of(hashed, "other").lines, "");
}

std::string key_file(const std::string& kind, const std::string& content) {
  return "-----BEGIN " + kind + " KEY-----\n" + content + "\n-----END " + kind + " KEY-----\n";
}

// The test data are not complete keys. They contain only the unencrypted header of each key format.
TEST(PrivateKeys, TheReasonForAFailedLoginIsNamed) {
  const std::string openssh = "OPENSSH PRIVATE";
  EXPECT_EQ(private_key_problem(key_file(
                openssh, "b3BlbnNzaC1rZXktdjEAAAAABG5vbmUAAAAEbm9uZQAAAAAAAAALc3NoLWVkMjU1MTk=")),
            "");
  EXPECT_THAT(private_key_problem(key_file(
                  openssh, "b3BlbnNzaC1rZXktdjEAAAAABG5vbmUAAAAEbm9uZQAAAAAAAAAHc3NoLXJzYQ==")),
              HasSubstr("RSA"));
  EXPECT_THAT(private_key_problem(key_file(
                  openssh, "b3BlbnNzaC1rZXktdjEAAAAACmFlczI1Ni1jdHIAAAAGYmNyeXB0AAAAAAAAAAA=")),
              HasSubstr("passphrase"));
  EXPECT_THAT(private_key_problem(key_file("RSA PRIVATE", "AAAA")), HasSubstr("RSA"));
  EXPECT_THAT(private_key_problem("ssh-ed25519 AAAA user@host\n"), HasSubstr(".pub"));
  EXPECT_THAT(private_key_problem("PuTTY-User-Key-File-3: ssh-ed25519\n"), HasSubstr("PuTTY"));
}

}  // namespace
}  // namespace mainstay::remote
