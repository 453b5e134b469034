#include "actors/adapters/http/answers.hpp"

#include <gmock/gmock.h>

#include "tests/actor/adapters/adapter_fixture.hpp"

namespace mainstay::adapters {
namespace {

using integration::Verdict;

const WallTime asked_at = WallTime{} + std::chrono::seconds{784'111'777};  // 6 Nov 1994, 08:49:37

std::vector<BodyPattern> patterns(const std::string& pointer, const std::string& values) {
  return {{{pointer, json_of(values).items()}}};
}

integration::EffectResult judged(int status, const std::string& body, const Answers& answers) {
  return judge(http::Reply{.status = status, .headers = {}, .body = body}, true, answers, asked_at);
}

TEST(Answers, TheBodyTellsWhetherItWorked) {
  Answers answers;
  answers.success = patterns("/code", "[0,200]");
  answers.exists = patterns("/code", "[409,\"dup*\"]");
  answers.busy = patterns("/code", "[503]");
  answers.session_lost = patterns("/code", "[1001]");
  answers.message = {"/msg"};
  const auto verdict = [&](const std::string& body) { return judged(200, body, answers).verdict; };
  EXPECT_EQ(verdict(R"({"code":200})"), Verdict::done);
  EXPECT_EQ(verdict(R"({"code":"0"})"), Verdict::done) << "as a text";
  EXPECT_EQ(verdict(R"({"code":500,"msg":"no such customer"})"), Verdict::refused);
  EXPECT_EQ(verdict("{}"), Verdict::refused);
  EXPECT_EQ(verdict("done"), Verdict::unparsable);
  EXPECT_EQ(verdict(R"({"code":"duplicate"})"), Verdict::conflict);
  EXPECT_EQ(verdict(R"({"code":503})"), Verdict::transient);
  EXPECT_EQ(verdict(R"({"code":1001})"), Verdict::transient);
  EXPECT_EQ(judged(200, R"({"code":500,"msg":"no such customer"})", answers).detail,
            "status 200: no such customer");
  EXPECT_EQ(judged(400, R"({"code":409})", answers).verdict, Verdict::conflict);
  EXPECT_EQ(judged(500, R"({"code":7})", answers).verdict, Verdict::unknown);
}

TEST(Answers, APlainNoIsHeardWithoutSettings) {
  for (const char* body :
       {R"({"success":false})", R"({"ok":false,"error":"x"})", R"({"IsSuccess":"False"})",
        R"({"Result":{"ResponseStatus":{"IsSuccess":false}}})", R"({"error":"no such item"})",
        R"({"data":null,"errors":[{"message":"x"}]})", R"({"errcode":40014,"errmsg":"token"})"})
    EXPECT_EQ(judged(200, body, {}).verdict, Verdict::refused) << body;
  for (const char* body : {R"({"success":true})", R"({"id":1})", "", "OK", "[]", "<ok/>",
                           R"({"errcode":0,"error":"","errors":[ ]})", R"({"error":false})"})
    EXPECT_EQ(judged(200, body, {}).verdict, Verdict::done) << body;
}

// An HTML page, such as a login or maintenance page, does not show whether the operation was
// applied.
TEST(Answers, APageForPeopleIsNoAnswer) {
  for (const char* page : {"<!DOCTYPE html><title>Sign in</title>", "\n<HTML><body>"}) {
    EXPECT_EQ(judged(200, page, {}).verdict, Verdict::unknown);
    EXPECT_EQ(judged(404, page, {}).verdict, Verdict::conflict);
    const http::Reply reply{.status = 200, .headers = {}, .body = page};
    EXPECT_EQ(check_answer(reply, {}, "GET /").error().code, Errc::unavailable);
  }
}

TEST(Answers, ATextMayStandForWhateverIsThere) {
  const std::vector<BodyPattern> any = patterns("/errors", "[\"*\"]");
  EXPECT_TRUE(fits(R"({"errors":[{"message":"x"}]})", any[0]));
  for (const char* none : {R"({"errors":[]})", R"({"errors":null})", R"({"errors":""})", "{}"})
    EXPECT_FALSE(fits(none, any[0])) << none;
}

http::Headers fields(std::initializer_list<std::pair<const char*, const char*>> all) {
  http::Headers headers;
  for (const auto& [name, value] : all) headers.add(name, value);
  return headers;
}

// RFC 9110, section 5.6.7, defines the three date formats.
TEST(Answers, RetryAfterIsSecondsOrADate) {
  EXPECT_EQ(retry_after(fields({}), asked_at), std::nullopt);
  EXPECT_EQ(retry_after(fields({{"Retry-After", "120"}}), asked_at), Millis{120'000});
  for (const char* date : {"Sun, 06 Nov 1994 08:50:37 GMT", "Sunday, 06-Nov-94 08:50:37 GMT",
                           "Sun Nov  6 08:50:37 1994"})
    EXPECT_EQ(retry_after(fields({{"Retry-After", date}}), asked_at), Millis{60'000}) << date;
  EXPECT_EQ(retry_after(fields({{"Retry-After", "Sun, 06 Nov 1994 08:00:00 GMT"}}), asked_at),
            Millis{0});
  // The delay is computed from the response's own Date header, because the server's clock may be
  // wrong.
  EXPECT_EQ(retry_after(fields({{"Retry-After", "Sun, 06 Nov 1994 08:50:37 GMT"},
                                {"Date", "Sun, 06 Nov 1994 08:50:07 GMT"}}),
                        asked_at),
            Millis{30'000});
  const Millis day{86'400'000};
  EXPECT_EQ(retry_after(fields({{"Retry-After", "99999999999999999999"}}), asked_at), day);
  EXPECT_EQ(retry_after(fields({{"Retry-After", "Sun, 06 Nov 2094 08:49:37 GMT"}}), asked_at), day);
  EXPECT_EQ(retry_after(fields({{"Retry-After", "Fri, 31 Dec 9999 23:59:59 GMT"}}), asked_at), day);
  EXPECT_EQ(retry_after(fields({{"Retry-After", "Mon, 01 Jan 1601 00:00:00 GMT"}}), asked_at),
            Millis{0});
  for (const char* broken : {"", "soon", "-1", "Sun, 99 Nov 1994 08:49:37 GMT"})
    EXPECT_EQ(retry_after(fields({{"Retry-After", broken}}), asked_at), std::nullopt) << broken;
}

TEST(Answers, ALimitMayBeToldInOtherWays) {
  const WallTime now = WallTime{} + std::chrono::seconds{1'795'000'000};
  EXPECT_EQ(retry_after(fields({{"Retry-After", "2.0"}}), now), Millis{2'000});
  for (const char* reset : {"1795000060", "1795000060000", "60", "Wed, 18 Nov 2026 11:07:40 GMT"}) {
    EXPECT_EQ(retry_after(fields({{"Retry-After", reset}}), now), Millis{60'000}) << reset;
    const auto used_up = fields({{"X-RateLimit-Remaining", "0"}, {"X-RateLimit-Reset", reset}});
    EXPECT_EQ(retry_after(used_up, now), Millis{60'000}) << reset;
  }
  const auto some_left = fields({{"X-RateLimit-Remaining", "7"}, {"X-RateLimit-Reset", "60"}});
  EXPECT_EQ(retry_after(some_left, now), std::nullopt);
  http::Reply reply{.status = 403, .headers = fields({{"Retry-After", "30"}}), .body = ""};
  EXPECT_EQ(judge(reply, true, {}, asked_at).verdict, Verdict::transient);
  EXPECT_EQ(check_answer(reply, {}, "GET /").error().code, Errc::unavailable);
  reply.headers = {};
  EXPECT_EQ(judge(reply, true, {}, asked_at).verdict, Verdict::refused);
}

}  // namespace
}  // namespace mainstay::adapters
