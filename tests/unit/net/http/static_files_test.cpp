#include "runtime/net/http/static_files.hpp"

#include <gmock/gmock.h>

#include "runtime/net/http/gzip.hpp"

namespace mainstay::http {
namespace {

class StaticFilesTest : public ::testing::Test {
 protected:
  struct Reply final : Exchange {
    void answer(Response given) override { response = std::move(given); }
    void stream(Response, std::shared_ptr<BodySource>) override { FAIL(); }
    void post(std::function<void()> work) override { work(); }
    Response response;
  };
  using Fields = std::vector<std::pair<std::string, std::string>>;

  Response get(const std::string& target, const Fields& fields = {}) const {
    const std::string page = gzip("<html>"), script = gzip(script_);
    const StaticFile files[] = {{"app.js", script}, {"index.html", page}};
    Router router;
    add_static_files(router, "/console", files);
    Request request;
    request.target = target;
    for (const auto& [name, value] : fields) request.headers.add(name, value);
    const auto reply = std::make_shared<Reply>();
    router(std::move(request), Responder{reply});
    return reply->response;
  }
  static std::string field(const Response& response, std::string_view name) {
    for (const auto& [key, value] : response.headers)
      if (key == name) return value;
    return {};
  }

  std::string script_ = "one release";
};

TEST_F(StaticFilesTest, OnlyTheBuiltInFilesAreServed) {
  EXPECT_EQ(get("/").body.view(), "<html>");
  EXPECT_EQ(get("/?from=mail").content_type, "text/html; charset=utf-8");
  EXPECT_EQ(get("/console/app.js").content_type, "text/javascript; charset=utf-8");
  for (const char* target : {"//", "/app.js", "/console", "/console/", "/console/index.html",
                             "/console/../app.js", "/console/app.js/"})
    EXPECT_EQ(get(target).status, 404) << target;
}

TEST_F(StaticFilesTest, ThePageMayLoadNothingFromElsewhere) {
  const std::string policy = field(get("/"), "Content-Security-Policy");
  EXPECT_THAT(policy, ::testing::StartsWith("default-src 'none'; script-src 'self';"));
  EXPECT_THAT(policy, ::testing::HasSubstr("frame-ancestors 'none'"));
  EXPECT_THAT(policy, ::testing::Not(::testing::HasSubstr("unsafe")));
  EXPECT_EQ(field(get("/console/app.js"), "X-Content-Type-Options"), "nosniff");
}

TEST_F(StaticFilesTest, AFileIsCompressedOnlyForClientsThatAcceptIt) {
  const Response packed = get("/console/app.js", {{"Accept-Encoding", "br, gzip"}});
  EXPECT_EQ(field(packed, "Content-Encoding"), "gzip");
  EXPECT_EQ(unpack(packed.body.view(), 100).value(), script_);
  const Response plain = get("/console/app.js", {{"Accept-Encoding", "gzip;q=0"}});
  EXPECT_EQ(field(plain, "Content-Encoding"), "");
  EXPECT_EQ(plain.body.view(), script_);
  EXPECT_EQ(field(plain, "Vary"), "Accept-Encoding");
  EXPECT_NE(field(plain, "ETag"), field(packed, "ETag"));
}

TEST_F(StaticFilesTest, ACachedFileIsValidUntilItsContentChanges) {
  const Response first = get("/console/app.js");
  EXPECT_EQ(field(first, "Cache-Control"), "no-cache");
  const std::string etag = field(first, "ETag");
  for (const std::string& tags : {etag, "W/" + etag, "\"other\", " + etag}) {
    const Response again = get("/console/app.js", {{"If-None-Match", tags}});
    EXPECT_EQ(again.status, 304) << tags;
    EXPECT_TRUE(again.body.empty());
  }
  script_ = "the next release";
  EXPECT_EQ(get("/console/app.js", {{"If-None-Match", etag}}).body.view(), script_);
}

}  // namespace
}  // namespace mainstay::http
