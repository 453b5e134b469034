#include "runtime/net/http/gzip.hpp"

#include <zlib.h>

#include "tests/harness/effort.hpp"
#include "tests/unit/net/http/server_fixture.hpp"

namespace mainstay::http {
namespace {

using testing::HasSubstr;
using testing::Not;

// Decompresses `packed` as a client would. Returns an empty string if it is not complete gzip data.
std::string unpacked(std::string packed) {
  z_stream stream{};
  EXPECT_EQ(inflateInit2(&stream, 15 + 16), Z_OK);
  std::string text(8 * limits::mib, '\0');
  stream.next_in = reinterpret_cast<Bytef*>(packed.data());
  stream.avail_in = static_cast<uInt>(packed.size());
  stream.next_out = reinterpret_cast<Bytef*>(text.data());
  stream.avail_out = static_cast<uInt>(text.size());
  const bool whole = inflate(&stream, Z_FINISH) == Z_STREAM_END && stream.avail_in == 0;
  text.resize(whole ? stream.total_out : 0);
  inflateEnd(&stream);
  return text;
}

// The round trip must also work for incompressible data.
TEST(Gzip, GivesBackWhatWentIn) {
  std::string text;
  std::uint32_t state = 1;
  for (const std::size_t size : {0U, 1U, 1000U, 100'000U, 4'000'000U}) {
    while (text.size() < size)
      text += static_cast<char>((state = state * 1664525 + 1013904223) >> 24);
    EXPECT_EQ(unpacked(gzip(text)), text) << size;
  }
  EXPECT_LT(gzip(std::string(100'000, 'x')).size(), 1000U);
}

TEST(Gzip, UnpacksWhatServersCallGzipAndDeflate) {
  const std::string text = "text " + std::string(300'000, 'x');
  EXPECT_EQ(unpack(gzip(text), text.size()), text);
  EXPECT_EQ(unpack(gzip("one,") + gzip("two"), 10), "one,two") << "of several members";
  uLongf size = compressBound(text.size());
  std::string deflated(size, '\0');
  ASSERT_EQ(compress(reinterpret_cast<Bytef*>(deflated.data()), &size,
                     reinterpret_cast<const Bytef*>(text.data()), text.size()),
            Z_OK);
  deflated.resize(size);
  EXPECT_EQ(unpack(deflated, text.size()), text);
  EXPECT_EQ(unpack(deflated.substr(2, size - 6), text.size()), text) << "without zlib's frame";
}

TEST(Gzip, UnpacksNoMoreThanIsTaken) {
  EXPECT_EQ(unpack(gzip(std::string(8'000'000, 'x')), 1000).error().code, Errc::too_large);
  EXPECT_EQ(unpack(gzip(std::string(1001, 'x')), 1000).error().code, Errc::too_large);
  EXPECT_TRUE(unpack(gzip(std::string(1000, 'x')), 1000));
  for (const std::string& broken :
       {std::string{"text"}, gzip("text").substr(0, 15), gzip("a") + "b"})
    EXPECT_EQ(unpack(broken, 1000).error().code, Errc::invalid_argument);
}

TEST(Gzip, AcceptEncodingDecides) {
  const auto accepts = [](const char* value) {
    Headers headers;
    headers.add("accept-encoding", value);
    return accepts_gzip(headers);
  };
  for (const char* yes :
       {"gzip", "GZip", "deflate, gzip, br", "br;q=1.0, gzip;q=0.5", "*", "gzip;q=1"})
    EXPECT_TRUE(accepts(yes)) << yes;
  for (const char* no :
       {"", "identity", "deflate, br", "gzip;q=0", "gzip;q=0.000, *", "*;q=0", ",;="})
    EXPECT_FALSE(accepts(no)) << no;
  EXPECT_FALSE(accepts_gzip({}));
}

class GzipServerTest : public ServerTest {
 protected:
  // Sends a request with a body of `size` bytes, which the server echoes. Returns the raw response.
  std::string ask(const std::string& path, const std::string& field, std::size_t size) {
    Socket socket{server_->endpoint()};
    socket.send("POST " + path + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n" + field +
                "Content-Length: " + std::to_string(size) + "\r\n\r\n" + std::string(size, 'x'));
    EXPECT_TRUE(socket.hear_end());
    return socket.heard();
  }
  const std::string gzip_field_ = "Accept-Encoding: gzip\r\n";
};

TEST_F(GzipServerTest, ALargePageIsCompressedForWhoAsksForIt) {
  start();
  const std::string answer = ask("/page", gzip_field_, 100'000);
  const std::size_t head = answer.find("\r\n\r\n") + 4;
  EXPECT_THAT(answer, HasSubstr("Content-Encoding: gzip\r\n"));
  EXPECT_THAT(answer, HasSubstr("Vary: Accept-Encoding\r\n"));
  EXPECT_THAT(answer,
              HasSubstr("Content-Length: " + std::to_string(answer.size() - head) + "\r\n"));
  EXPECT_LT(answer.size(), 2000U);
  EXPECT_EQ(unpacked(answer.substr(head)), "POST /page " + std::string(100'000, 'x'));
}

TEST_F(GzipServerTest, WhatIsSmallOrSecretOrNotAskedForIsSentAsItIs) {
  start();
  EXPECT_THAT(ask("/page", "", 100'000), HasSubstr("Vary: Accept-Encoding\r\n"));
  for (const auto& [path, field, size] :
       {std::tuple{"/page", std::string{}, 100'000U}, std::tuple{"/page", gzip_field_, 1000U},
        std::tuple{"/other", gzip_field_, 100'000U}}) {
    const std::string answer = ask(path, field, size);
    EXPECT_THAT(answer, Not(HasSubstr("Content-Encoding")));
    EXPECT_THAT(answer, HasSubstr(std::string(size, 'x')));
  }
}

// More responses are due at once than the compression queue can hold. The excess ones are sent
// uncompressed, and none is lost.
TEST_F(GzipServerTest, ManyAtOnceAreAllAnswered) {
  start();
  std::vector<std::thread> clients;
  clients.reserve(50);
  std::atomic<int> whole = 0;
  const std::size_t size = harness::effort(1'000'000);
  for (int i = 0; i < 50; ++i)
    clients.emplace_back([&] {
      const std::string answer = ask("/page", gzip_field_, size);
      const std::string body = answer.substr(answer.find("\r\n\r\n") + 4);
      const bool packed = answer.find("Content-Encoding: gzip") != std::string::npos;
      whole += (packed ? unpacked(body) : body).size() == size + 11 ? 1 : 0;
    });
  for (std::thread& client : clients) client.join();
  EXPECT_EQ(whole, 50);
}

}  // namespace
}  // namespace mainstay::http
