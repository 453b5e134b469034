// Tests what the hub sends when a rejected step of an outbound operation is replayed. The rules are
// in docs/integration/hub-rules.md.
#include <string>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/outbound/delivery_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

struct PostingsTest : DeliveryLab {
  PostingsTest() {
    use_kind(definition, "http");
    map_state_from("/state", 1);
    fail_calls(Verdict::refused);
    order("A", "five");
    settle();
    accept_calls();
  }

  void map_state_from(const char* pointer, int version) {
    const auto step = [pointer](const char* type) {
      return fmt::format(R"({{"type":"{0}","key":{{"$format":"{0}/{{/id}}"}},"subject":"/id",
                              "document":{{"state":"{1}"}}}})",
                         type, pointer);
    };
    export_with(step("set") + "," + step("post"), version);
  }
};

TEST_F(PostingsTest, AReplayMapsTheRefusedStepAndTheLaterOnesAgain) {
  map_state_from("/id", 2);
  replay();
  EXPECT_THAT(received, ElementsAre("set/A A", "post/A A"));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(PostingsTest, AReplayIncludesTheRecordsCorrection) {
  order("A", "nine");
  settle();
  EXPECT_THAT(received, IsEmpty());
  replay();
  EXPECT_THAT(received, ElementsAre("set/A nine", "post/A nine"));
  EXPECT_THAT(letters(), IsEmpty());
}

TEST_F(PostingsTest, OtherKindsOfAdaptersKeepTheDocuments) {
  definition.capabilities.rejects_whole = false;
  map_state_from("/id", 2);
  replay();
  EXPECT_THAT(received, ElementsAre("set/A five", "post/A five"));
}

}  // namespace
}  // namespace mainstay::integration
