#include "runtime/net/remote/sftp.hpp"

#include <gmock/gmock.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include "runtime/net/remote/curl_handle.hpp"
#include "runtime/sys/memory_file.hpp"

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

TEST(Sftp, TheAccessTestLeavesNoConnectionForTheServer) {
  const int server = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  ::sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  ::socklen_t size = sizeof address;
  ASSERT_EQ(::bind(server, reinterpret_cast<::sockaddr*>(&address), size), 0);
  ASSERT_EQ(::getsockname(server, reinterpret_cast<::sockaddr*>(&address), &size), 0);
  const std::string port = std::to_string(ntohs(address.sin_port));
  const auto test = [&port](const std::string& known_host) {
    const auto key = sys::MemoryFile::create("-----BEGIN OPENSSH PRIVATE KEY-----\n").value();
    const auto known = sys::MemoryFile::create(known_host + " ssh-ed25519 AAAA\n").value();
    const auto tested =
        Sftp{{"sftp://hub@127.0.0.1:" + port + "/in", key->path().string(), known->path().string()}}
            .test_connection();
    return tested ? "passed" : tested.error().message;
  };
  const std::string name = "[127.0.0.1]:" + port;
  EXPECT_THAT(test(name), testing::HasSubstr("cannot be reached"));
  ASSERT_EQ(::listen(server, 8), 0);
  EXPECT_THAT(test("other.example"), testing::HasSubstr("has no key for this server"));
  EXPECT_EQ(test(name), "passed");
  EXPECT_EQ(::accept(server, nullptr, nullptr), -1);
  ::close(server);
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
