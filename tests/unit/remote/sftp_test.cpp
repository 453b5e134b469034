#include "runtime/remote/sftp.hpp"

#include <gtest/gtest.h>

#include "runtime/remote/curl_handle.hpp"

namespace mainstay::remote {
namespace {

TEST(Sftp, ListingsGiveFilesAndFoldersByName) {
  const auto files = files_of(
      "drwxr-xr-x    2 user  group      4096 Nov 28 07:12 .\n"
      "drwxr-xr-x    2 user  group      4096 Nov 28 07:12 ..\n"
      "drwxr-xr-x    2 user  group      4096 Nov 28 07:12 in\n"
      "lrwxrwxrwx    1 user  group         5 Nov 28 07:12 l -> b\n"
      "-rw-r--r--    1 user  group      1234 Nov 28 07:12 b name.csv\n"
      "-rw-r--r--    1 user  group         7 Nov 28  2025 a.csv\r\n",
      ".\n..\nin\nl\nb name.csv\na.csv\nname.csv\n");
  ASSERT_EQ(files.size(), 3u);
  EXPECT_EQ(files[0].name, "a.csv");
  EXPECT_EQ(files[0].stamp, "7-Nov.28.2025.");
  EXPECT_EQ(files[1].name, "b name.csv");
  EXPECT_EQ(files[1].size, 1234u);
  EXPECT_EQ(files[1].stamp, "1234-Nov.28.07:12.");
  EXPECT_EQ(files[2].name, "in");
  EXPECT_TRUE(files[2].is_folder && !files[1].is_folder);
}

TEST(Sftp, OwnersWithSpacesHideNoFile) {
  const auto files = files_of(
      "-rw-r--r--    1 Max Muster Domain Users      1234 Nov 28 07:12 a.csv\n"
      "-rw-r--r--    1 0 0 99 2026-11-28 07:12 b.csv\n"
      "11-28-26  07:12AM  12 c d.csv\n",
      "a.csv\nb.csv\nc d.csv\n");
  ASSERT_EQ(files.size(), 3u);
  EXPECT_EQ(files[0].stamp, "1234-Nov.28.07:12.");
  EXPECT_NE(files[1].stamp, "");
  EXPECT_EQ(files[2].name, "c d.csv");
  EXPECT_TRUE(files[0].is_exact);
  EXPECT_FALSE(files[1].is_exact || files[2].is_exact);
}

TEST(Sftp, UrlsAreChecked) {
  EXPECT_TRUE(check_sftp_url("sftp://user@host/dir"));
  EXPECT_TRUE(check_sftp_url("sftp://user@host:2222/~/dir"));
  for (const char* wrong : {"", "ftp://user@host/dir", "sftp://host/dir", "sftp://user@host",
                            "sftp://user:secret@host/dir", "sftp://@host/dir"})
    EXPECT_FALSE(check_sftp_url(wrong)) << wrong;
}

TEST(Curl, ARejectedOptionFailsOnlyItsOwnCall) {
  CurlHandle curl;
  const auto error_of = [&curl](const std::string& url) {
    curl.reset();
    curl.set(CURLOPT_URL, url.c_str());
    return curl.perform().why;
  };
  // libcurl accepts at most 8 MB for an option.
  // NOLINTNEXTLINE(bugprone-string-constructor): the text must exceed the limit of libcurl
  EXPECT_NE(error_of("http://[?" + std::string(9'000'000, 'x')).find("rejects the option URL"),
            std::string::npos);
  EXPECT_EQ(error_of("http://[").find("rejects the option"), std::string::npos);
}

}  // namespace
}  // namespace mainstay::remote
