#include <gmock/gmock.h>

#include "runtime/operations/backup/storage/s3_storage.hpp"
#include "tests/unit/operations/backup/backup_fixture.hpp"

namespace mainstay::backup {
namespace {

class S3CredentialsTest : public BackupTest {
 protected:
  // Parses `text` as a credentials file. Returns "key secret token", or the error message.
  std::string read(const std::string& text, const std::string& profile = "") {
    write_whole(file("credentials"), text);
    const auto found = read_s3_credentials(file("credentials"), profile);
    return found ? found->key_id + " " + found->secret + " " + found->session_token
                 : found.error().message;
  }
};

TEST_F(S3CredentialsTest, FilesAreReadAsPeopleSaveThem) {
  for (const char* text : {
           "aws_access_key_id=K\naws_secret_access_key=s/+=",
           "\xEF\xBB\xBF[default]\r\naws_access_key_id = K\r\naws_secret_access_key = s/+=\r\n",
           "aws_access_key_id = K\raws_secret_access_key = s/+=\r",
           "; old\n# aws_access_key_id = X\n\taws_access_key_id = \"K\" # new\n"
           "aws_secret_access_key: s/+=  ; rotated\n",
           "export AWS_ACCESS_KEY_ID='K'\nexport AWS_SECRET_ACCESS_KEY=s/+=\n",
           "$Env:AWS_ACCESS_KEY_ID=\"K\"\r\n$Env:AWS_SECRET_ACCESS_KEY=\"s/+=\"",
           "\xEF\xBB\xBF"
           "Access key ID,Secret access key\r\nK,s/+=\r\n",
           "\"AccessKey ID\",\"AccessKey Secret\"\n\"K\",\"s/+=\"",
       })
    EXPECT_EQ(read(text), "K s/+= ") << text;
  std::string utf16 = "\xFF\xFE";
  for (const char c : std::string{"aws_access_key_id=K\r\naws_secret_access_key=s\r\n"})
    utf16.append({c, '\0'});
  EXPECT_EQ(read(utf16), "K s ");
}

TEST_F(S3CredentialsTest, TheNamedProfileWinsThenDefaultThenTheFirst) {
  const std::string others =
      "[test]\naws_access_key_id=T\naws_secret_access_key=t\naws_session_token=token\n"
      "[profile plant]\naws_access_key_id=P\naws_secret_access_key=p\n";
  const std::string all = others + "[default]\naws_access_key_id=D\naws_secret_access_key=d\n";
  EXPECT_EQ(read(all, "plant"), "P p ");
  EXPECT_EQ(read(all), "D d ");
  EXPECT_EQ(read(others), "T t token");
  EXPECT_THAT(read(all, "none"), ::testing::HasSubstr("one of: test, plant, default"));
}

TEST_F(S3CredentialsTest, HalfAKeyIsNoKey) {
  for (const char* text : {"", "\n", "[default", "aws_access_key_id = K",
                           "[a]\naws_access_key_id=K\n[b]\naws_secret_access_key=s"})
    EXPECT_THAT(read(text), ::testing::HasSubstr("contains no credentials")) << text;
}

}  // namespace
}  // namespace mainstay::backup
