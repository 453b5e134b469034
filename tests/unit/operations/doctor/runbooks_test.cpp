// tests/tidy/runbooks_test.py checks that the sections exist in both languages and in the console.
#include "runtime/operations/doctor/runbooks.hpp"

#include <gmock/gmock.h>

#include "runtime/operations/doctor/findings.hpp"

namespace mainstay::doctor {
namespace {

TEST(Runbooks, EachConditionLeadsToASectionInBothLanguages) {
  const json::Value params = to_json(Params{});
  for (const Condition* condition : catalogue()) {
    SCOPED_TRACE(std::string{condition->name});
    EXPECT_THAT(runbook_of(condition->name, params), ::testing::HasSubstr(".md#"));
    EXPECT_THAT(chinese_runbook_of(condition->name, params),
                ::testing::ContainsRegex("^docs/zh-CN/.*[.]md#"));
  }
}

TEST(Runbooks, EachKindOfCertificateHasItsOwn) {
  const auto link_for = [](const char* kind) {
    return runbook_of("certificate-expiring", to_json(Params{{"certificate", kind}}));
  };
  EXPECT_EQ(link_for("node"), "docs/security.md#renew-a-node-certificate");
  EXPECT_EQ(link_for("api"), "docs/security.md#renew-the-api-certificate");
  EXPECT_EQ(link_for("ca"), "docs/security.md#replace-the-certificate-authority");
}

TEST(Runbooks, APartOfANameIsAnUnknownCondition) {
  EXPECT_EQ(runbook_of("disk", to_json(Params{})), "docs/troubleshooting.md");
}

}  // namespace
}  // namespace mainstay::doctor
