#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/tool/doctor/findings.hpp"

namespace mainstay::tool::doctor {
namespace {

TEST(ServiceConditions, EachFindsItsOwnProblemAndNoOther) {
  Evidence evidence;
  evidence.services = {{"healthy", "", "", "", 300, 0},
                       {"service-quarantined", "crash", "", "", 0, 0},
                       {"service-stuck", "", "no collection", "", 900, 0},
                       {"service-writes-rejected", "", "", "schema", 0, 0},
                       {"service-lagging", "", "", "", 301, 0},
                       {"service-dead-letters", "", "", "", 0, 1}};
  evidence.services[0].content_at = {{1, {"a@0.8.0"}}, {2, {""}}, {3, {"b@0.9.0"}}};
  evidence.services.push_back({"service-code-differs", "", "", "", 0, 0, {{1, {"a"}}, {2, {"b"}}}});
  evidence.services.push_back(
      {"program-cannot-start", "", "", "", 0, 0, {{1, {"a", "b", "no module"}}, {2, {"b", "b"}}}});
  evidence.adapters.resize(2);
  evidence.adapters[0].name = "adapter-quarantined";
  evidence.adapters[0].quarantine = "crash";
  for (const Condition& condition : service_conditions()) {
    Found found;
    condition.detect(evidence, found);
    ASSERT_EQ(found.items().size(), 1U) << condition.name;
    EXPECT_THAT(found.items()[0].subject, testing::EndsWith(std::string{condition.name}));
  }
}

}  // namespace
}  // namespace mainstay::tool::doctor
