#include "runtime/operations/backup/format/keys.hpp"

#include <gmock/gmock.h>
#include <openssl/evp.h>

#include "runtime/base/ascii.hpp"
#include "runtime/operations/backup/format/codings.hpp"
#include "tests/unit/operations/backup/backup_fixture.hpp"

namespace mainstay::backup {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class KeysTest : public BackupTest {};

// The example keys from the age specification.
constexpr const char* known_secret =
    "AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX";
constexpr const char* known_recipient =
    "age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj";

TEST_F(KeysTest, AreWrittenAsAgeWritesThem) {
  const auto secret = SecretKey::parse(known_secret);
  ASSERT_TRUE(secret);
  EXPECT_EQ(secret->text(), known_secret);
  EXPECT_EQ(secret->recipient().text(), known_recipient);
  EXPECT_EQ(Recipient::parse(known_recipient).value(), secret->recipient());
  EXPECT_EQ(SecretKey::parse(lower(known_secret)).value(), *secret);
  EXPECT_EQ(Recipient::parse(upper_case(known_recipient)).value(), secret->recipient());
}

TEST_F(KeysTest, OthersAreRefused) {
  // The invalid keys include another key type, a typo, a key that is too short, and a low-order
  // point, which gives the same shared secret for every private key.
  for (const std::string& text :
       {std::string{"ssh-ed25519 AAAA"}, std::string{known_recipient} + "q", bech32("age", "short"),
        bech32("age", std::string(32, '\0')), std::string{}})
    EXPECT_EQ(Recipient::parse(text).error().code, Errc::invalid_argument) << text;
  EXPECT_FALSE(SecretKey::parse(known_recipient));
}

TEST_F(KeysTest, ASecretIsNeverRepeated) {
  const std::string mistyped = std::string{known_secret} + "Q";
  EXPECT_THAT(Recipient::parse(known_secret).error().message, Not(HasSubstr("GFPYYSJZ")));
  EXPECT_THAT(SecretKey::parse(mistyped).error().message, Not(HasSubstr("GFPYYSJZ")));
  write_whole(file("keys"), "# mine\n\n" + mistyped);
  const Error error = read_key_file(file("keys")).error();
  EXPECT_THAT(error.message, Not(HasSubstr("GFPYYSJZ")));
  EXPECT_THAT(error.message, HasSubstr("line 3"));
}

TEST_F(KeysTest, TheirFileIsForItsOwnerAlone) {
  ASSERT_TRUE(write_key_file(file("key"), key_));
  EXPECT_EQ(std::filesystem::status(file("key")).permissions(),
            std::filesystem::perms::owner_read | std::filesystem::perms::owner_write);
  EXPECT_EQ(read_key_file(file("key")).value(), std::vector{key_});
  EXPECT_EQ(write_key_file(file("key"), SecretKey::generate()).error().code, Errc::already_exists);
  EXPECT_EQ(read_key_file(file("key")).value(), std::vector{key_});
}

TEST_F(KeysTest, AFileMayHaveSeveral) {
  const SecretKey other = SecretKey::generate();
  write_whole(file("keys"), key_.text() + "\r\n# the second\r\n  " + other.text());
  EXPECT_EQ(read_key_file(file("keys")).value(), (std::vector{key_, other}));
  EXPECT_EQ(read_key_file(file("none")).error().code, Errc::not_found);
  for (const char* content : {"", "# nothing\n", "age-encryption.org/v1\n-> scrypt"}) {
    write_whole(file("keys"), content);
    EXPECT_EQ(read_key_file(file("keys")).error().code, Errc::invalid_argument) << content;
  }
}

TEST_F(KeysTest, AgeKeygenAgrees) {
  ASSERT_TRUE(write_key_file(file("ours"), key_));
  EXPECT_EQ(output_of("age-keygen -y " + file("ours").string()), key_.recipient().text() + "\n");
  output_of("age-keygen -o " + file("theirs").string() + " 2>&1");
  const auto theirs = read_key_file(file("theirs"));
  ASSERT_TRUE(theirs) << theirs.error().message;
  EXPECT_EQ(output_of("age-keygen -y " + file("theirs").string()),
            theirs->front().recipient().text() + "\n");
}

TEST(KeysInFipsMode, AreRejectedWithTheMissingAlgorithms) {
  const SecretKey key = SecretKey::generate();
  const std::string public_text = key.recipient().text();
  ASSERT_EQ(EVP_set_default_properties(nullptr, "fips=yes"), 1);
  const auto recipient = Recipient::parse(public_text);
  const auto secret = SecretKey::parse(key.text());
  const auto written = write_key_file("", key);
  ASSERT_EQ(EVP_set_default_properties(nullptr, ""), 1);
  ASSERT_FALSE(recipient || secret || written);
  EXPECT_EQ(written.error(), recipient.error());
  EXPECT_NE(recipient.error().message.find("X25519"), std::string::npos);
}

}  // namespace
}  // namespace mainstay::backup
