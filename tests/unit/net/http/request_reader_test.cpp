#include "runtime/net/http/request_reader.hpp"

#include <gmock/gmock.h>

namespace mainstay::http {
namespace {

using ::testing::HasSubstr;

constexpr RequestLimits limits{2'000, 1'000};

std::size_t put(RequestReader& reader, std::string_view text) {
  return reader.put({text.data(), text.size()});
}

TEST(RequestReader, TakesWhatBelongsToOneRequest) {
  RequestReader reader{limits};
  const std::string first = "PUT /a?b=1 HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\nabc";
  EXPECT_EQ(put(reader, first + "GET /next"), first.size());
  ASSERT_TRUE(reader.is_done());
  const auto [request, traits] = reader.take();
  EXPECT_EQ(request.method, Method::put);
  EXPECT_EQ(request.target, "/a?b=1");
  EXPECT_EQ(request.body.view(), "abc");
  EXPECT_EQ(request.headers.find("HOST"), "x");
  EXPECT_TRUE(traits.keep_alive);
  EXPECT_FALSE(traits.http_1_0);
}

TEST(RequestReader, TakesBytesOneByOne) {
  RequestReader reader{limits};
  std::string pending;
  for (const char c :
       std::string_view{"HEAD /a HTTP/1.0\r\nConnection: keep-alive\r\nX: y\r\n\r\n"}) {
    EXPECT_FALSE(reader.is_done());
    pending += c;
    pending.erase(0, put(reader, pending));
  }
  ASSERT_TRUE(reader.is_done());
  const auto [request, traits] = reader.take();
  EXPECT_TRUE(traits.http_1_0);
  EXPECT_TRUE(traits.head);
  EXPECT_TRUE(traits.keep_alive);
}

// Without the workaround in chunk_guard.hpp, Boost.Beast aborts the process on this input.
TEST(RequestReader, AnEmptyChunkedBodyMayComeByteByByte) {
  for (const char* end : {"0\r\n\r\n", "0\r\nA: b\r\n\r\n", "1\r\nx\r\n0\r\n\r\n"}) {
    RequestReader reader{limits};
    std::string pending;
    for (const char c :
         "POST /a HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n" + std::string{end}) {
      pending += c;
      pending.erase(0, put(reader, pending));
    }
    EXPECT_TRUE(reader.is_done()) << end;
    EXPECT_EQ(pending, "") << end;
  }
}

TEST(RequestReader, WaitsForThoseWhoWantToBeTold) {
  RequestReader reader{limits};
  put(reader, "PUT /a HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 1\r\n");
  EXPECT_FALSE(reader.expects_continue()) << "the header is not whole yet";
  RequestReader whole{limits};
  put(whole, "PUT /a HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n");
  EXPECT_TRUE(whole.expects_continue());
  RequestReader spelled{limits};
  put(spelled, "PUT /a HTTP/1.1\r\nHost: x\r\nexpect: 100-Continue\r\nContent-Length: 1\r\n\r\n");
  EXPECT_TRUE(spelled.expects_continue());
  RequestReader old{limits};
  put(old, "PUT /a HTTP/1.0\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n");
  EXPECT_FALSE(old.expects_continue()) << "HTTP/1.0 knows no interim answers";
}

TEST(RequestReader, ATargetMayBeAWholeAddress) {
  const auto target_of = [](const std::string& target) {
    RequestReader reader{limits};
    put(reader, "GET " + target + " HTTP/1.1\r\nHost: x\r\n\r\n");
    EXPECT_TRUE(reader.is_done()) << target;
    return reader.take().first.target;
  };
  EXPECT_EQ(target_of("http://10.0.0.1:7400/v1/cluster?a=/b"), "/v1/cluster?a=/b");
  EXPECT_EQ(target_of("HTTPS://mainstay.example/livez"), "/livez");
  EXPECT_EQ(target_of("http://mainstay.example"), "/");
  EXPECT_EQ(target_of("http://mainstay.example?a=1"), "/?a=1");
  EXPECT_EQ(target_of("/http://a/b"), "/http://a/b");
}

TEST(RequestReader, FieldsBehindTheBodyAreNoHeader) {
  RequestReader reader{limits};
  put(reader,
      "PUT /a HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\nTrailer: If-Match\r\n\r\n"
      "1\r\n7\r\n0\r\nIf-Match: *\r\nHost: y\r\nConnection: close\r\n\r\n");
  ASSERT_TRUE(reader.is_done());
  const auto [request, traits] = reader.take();
  EXPECT_EQ(request.body.view(), "7");
  EXPECT_EQ(request.headers.find("If-Match"), std::nullopt);
  EXPECT_EQ(request.headers.find("Host"), "x");
  EXPECT_TRUE(traits.keep_alive);
}

// If the end of a body is ambiguous, its remainder could be parsed as another request (request
// smuggling).
TEST(RequestReader, ABodyWithoutACertainEndIsRefused) {
  const auto refused = [](const std::string& version, const std::string& fields) {
    RequestReader reader{limits};
    put(reader, "POST /a HTTP/" + version + "\r\nHost: x\r\n" + fields + "\r\n0\r\n\r\n");
    return reader.bad().has_value();
  };
  EXPECT_FALSE(refused("1.1", "Transfer-Encoding: Chunked\r\n"));
  EXPECT_TRUE(refused("1.1", "Transfer-Encoding: chunked, identity\r\n"));
  EXPECT_TRUE(refused("1.1", "Transfer-Encoding: chunked\r\nTransfer-Encoding: identity\r\n"));
  EXPECT_TRUE(refused("1.1", "Transfer-Encoding: identity\r\n"));
  EXPECT_TRUE(refused("1.1", "Transfer-Encoding: gzip, chunked\r\n"));
  EXPECT_TRUE(refused("1.1", "Transfer-Encoding: chunked, chunked\r\n"));
  EXPECT_TRUE(refused("1.1", "Transfer-Encoding: chunked;q=1\r\n"));
  EXPECT_TRUE(refused("1.1", "Transfer-Encoding: chunked, @\r\n")) << "others may see two codings";
  EXPECT_TRUE(refused("1.1", "Transfer-Encoding:\r\n"));
  EXPECT_TRUE(refused("1.1", "Transfer-Encoding: identity\r\nContent-Length: 5\r\n"));
  EXPECT_TRUE(refused("1.1", "Transfer-Encoding: chunked\r\nContent-Length: 5\r\n"));
  EXPECT_TRUE(refused("1.0", "Transfer-Encoding: chunked\r\n"));
}

TEST(RequestReader, TellsWhatIsWrong) {
  const auto refusal = [](const std::string& text) {
    RequestReader reader{limits};
    put(reader, text);
    return reader.bad() ? std::to_string(reader.bad()->status) + " " + reader.bad()->error.message
                        : std::string{"(fine)"};
  };
  EXPECT_THAT(refusal("GET / HTTP/1.1\r\n\r\n"), HasSubstr("exactly one Host"));
  EXPECT_THAT(refusal("GET / HTTP/1.1\r\nHost: x\r\nHost: y\r\n\r\n"), HasSubstr("exactly one"));
  EXPECT_THAT(refusal("GET / HTTP/1.1\r\nX: " + std::string(3'000, 'x')), HasSubstr("431 "));
  EXPECT_THAT(refusal("PUT / HTTP/1.1\r\nHost: x\r\nContent-Length: 1001\r\n\r\n"),
              HasSubstr("0 the request's body is larger than 1000 bytes"));
  EXPECT_THAT(refusal("nonsense\r\n\r\n"), HasSubstr("not valid HTTP/1.1"));
}

}  // namespace
}  // namespace mainstay::http
