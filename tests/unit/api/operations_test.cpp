#include <fmt/format.h>
#include <gmock/gmock.h>

#include "runtime/api/request_parts.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::api {
namespace {

using http::Method;

class OperationsTest : public testing::Test, protected ApiFixture {
 protected:
  OperationsTest() { backend.declare("orders"); }

  http::Response fence(const std::string& id) {
    return ask(Method::post, "/v1/operations/" + id + "/fence");
  }
};

TEST_F(OperationsTest, AFencedOperationNeverHappens) {
  const auto fenced = fence("op-1");
  EXPECT_EQ(fenced.status, 200) << fenced.body.view();
  EXPECT_EQ(fenced.body.view(), R"({"operation":"op-1","state":"fenced"})");
  EXPECT_EQ(fence("op-1").body.view(), fenced.body.view()) << "may be repeated";
  const auto late = ask(Method::put, a1, "1", {{"Idempotency-Key", "op-1"}});
  EXPECT_EQ(problem_of(late), "operation_fenced");
  EXPECT_EQ(ask(Method::get, a1).status, 404);
  EXPECT_EQ(body_of(ask(Method::get, "/v1/operations/op-1")).at("state"), "fenced");
}

TEST_F(OperationsTest, AFenceThatComesTooLateTellsTheOutcome) {
  ask(Method::put, a1, "1", {{"Idempotency-Key", "op-1"}});
  const auto committed = body_of(fence("op-1"));
  EXPECT_EQ(committed.at("state"), "committed");
  EXPECT_EQ(committed.at("revision"), 2);
  ask(Method::put, a1, "1", {{"Idempotency-Key", "op-2"}, {"If-None-Match", "*"}});
  const auto refused = body_of(fence("op-2"));
  EXPECT_EQ(refused.at("state"), "refused");
  EXPECT_EQ(refused.at("error"), "precondition_failed");
  EXPECT_EQ(ask(Method::get, a1).body.view(), "1");
}

TEST_F(OperationsTest, IdsMayHoldASlash) {
  const auto fenced = fence("load-7%2F3");
  EXPECT_EQ(body_of(fenced).at("operation"), "load-7/3");
  EXPECT_EQ(body_of(ask(Method::get, "/v1/operations/load-7%2F3")).at("state"), "fenced");
}

TEST_F(OperationsTest, BadFencesAreRefused) {
  EXPECT_EQ(problem_of(fence(std::string(129, 'x'))), "invalid_argument");
  EXPECT_EQ(problem_of(fence("a%0ab")), "invalid_argument");
  EXPECT_EQ(problem_of(ask(Method::post, "/v1/operations/a/fence?x=1")), "invalid_argument");
  EXPECT_EQ(problem_of(ask(Method::post, "/v1/operations/a/fence", "{}")), "invalid_argument");
  EXPECT_TRUE(backend.commands.empty());
  backend.refusal = Error{Errc::outcome_unknown, "no answer in time"};
  EXPECT_EQ(problem_of(fence("op-1")), "outcome_unknown");
}

TEST_F(OperationsTest, ALateFenceDoesNotDenyAnAppliedWrite) {
  backend.declare("loads");
  const auto key = [this] {
    return fmt::format("py-{:012x}{:020}", backend.state->counters().stamp.millis, 7);
  };
  for (const unsigned version : {5U, 6U}) {
    backend.cluster_view.cluster_version = version;
    const std::string old = key() + "-0";
    ask(Method::put, "/v1/collections/loads/records/a", "1", {{"Idempotency-Key", old}});
    EXPECT_EQ(body_of(fence(old)).at("state"), "committed");
    while (backend.state->find_operation(old)) {
      clock.passed += Millis{3'600'000};
      ask(Method::put, "/v1/collections/loads/records/b", "1");
    }
    EXPECT_EQ(problem_of(fence(old)), "conflict");
    EXPECT_EQ(problem_of(ask(Method::get, "/v1/operations/" + old)), "conflict");
    EXPECT_EQ(body_of(fence(key())).at("state"), "fenced");
  }
}

TEST_F(OperationsTest, AFenceIsCertainOnlyIfTheOutcomeCannotHaveExpired) {
  backend.cluster_view.cluster_version = record::newest_version();
  const auto keys = [this] {
    const std::string time = fmt::format("{:012x}", sys::millis_of(clock.wall()));
    const std::string rest(20, 'a');
    std::vector<std::string> all{
        time.substr(0, 8) + "-" + time.substr(8) + "-7ABC-8DEF-0123456789AB",
        fmt::format("{}-{}-console", time, rest)};
    for (const char* prefix : {"~t", "tool-", "py-", "java-", "net-"})
      all.push_back(fmt::format("{}{}{}", prefix, time, rest));
    return all;
  };
  const std::vector<std::string> old = keys();
  ask(Method::put, a1, "1", {{"Idempotency-Key", "ship-1"}});
  EXPECT_EQ(text_of(fence("unused"), "state"), "fenced") << "nothing has expired yet";
  while (backend.state->find_operation("ship-1")) {
    clock.passed += Millis{3'600'000};
    ask(Method::put, a1, "2");
  }
  for (const char* timeless : {"ship-1", "ffffffff-ffff-4abc-8def-0123456789ab", "py-ffffffffffff"})
    EXPECT_THAT(text_of(fence(timeless), "detail"), testing::HasSubstr("the outcome is unknown"));
  EXPECT_EQ(problem_of(ask(Method::put, a1, "3", {{"Idempotency-Key", "ship-1"}})),
            "operation_fenced");
  for (const std::string& key : old) EXPECT_EQ(problem_of(fence(key)), "conflict") << key;
  for (const std::string& key : keys()) EXPECT_EQ(text_of(fence(key), "state"), "fenced") << key;
}

}  // namespace
}  // namespace mainstay::api
