// Tests the rules for lot status decisions that people make, as described under "Lot status" in
// docs/integration/records.md.
#include "runtime/integration/hub/manual_status.hpp"

#include <string>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/mapping/names.hpp"
#include "runtime/record/author.hpp"
#include "tests/unit/integration/hub/authored_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

struct ManualStatusTest : AuthoredLab {
  std::string result(const char* verdict, const char* disposition = "",
                     const char* item = "BOLT") const {
    json::Value value = parsed(fmt::format(
        R"({{"result":"Q","lot":"{}","item":"{}","characteristic":"length","verdict":"{}"}})",
        number, item, verdict));
    if (*disposition != '\0') value.set("disposition", json::Value::string(disposition));
    return json::to_text(value);
  }
  std::string with_status(const char* status, const char* reason = "recall") const {
    return fmt::format(R"({{"lot":"{}","status":"{}","reason":"{}"}})", number, status, reason);
  }
  void decide(const char* status) {
    put("lot_status", number, with_status(status), record::AuthorKind::person);
  }
  // Returns the lot status that the hub derives for the record in `message`, or for the stored
  // record if `message` is empty.
  std::string settled(const std::string& message = "") {
    lot = message.empty() ? cluster.value("lot_status", number).value() : parsed(message);
    reports = fill_derived(cluster.state, "lot_status", key_part(number), lot);
    return text_of(lot, "status");
  }
  std::string disposition_after(const std::string& message) const {
    json::Value value = parsed(message);
    keep_disposition(cluster.state, "lab/Q", value);
    return text_of(value, "disposition");
  }

  std::string number = "L1";
  json::Value lot;
  Uncounted reports;
};

TEST_F(ManualStatusTest, ResultsDoNotLiftAManualBlockUntilTheStatusIsUnknown) {
  put("quality_results", "lab/Q", result("passed"));
  decide("hold");
  EXPECT_EQ(settled(), "hold");
  EXPECT_EQ(text_of(lot, "reason"), "recall");
  EXPECT_EQ(lot.find("item"), nullptr);
  EXPECT_THAT(reports, IsEmpty()) << "the block overrules an earlier result on purpose";
  put("quality_results", "lab/Q", result("passed", "released"));
  EXPECT_EQ(settled(), "hold");
  EXPECT_THAT(reports, ElementsAre(HasSubstr("blocked manually")));
  decide("unknown");
  EXPECT_EQ(settled(), "released");
  EXPECT_THAT(reports, IsEmpty());
}

TEST_F(ManualStatusTest, ResultsMakeAManualBlockMoreSevere) {
  decide("hold");
  put("quality_results", "lab/Q", result("failed"));
  EXPECT_EQ(settled(), "rejected");
}

TEST_F(ManualStatusTest, AMessageLiftsOnlyABlockThatCameInAMessage) {
  put("lot_status", number, with_status("hold", "damaged"));
  EXPECT_EQ(settled(with_status("released", "sorted")), "released");
  decide("hold");
  EXPECT_EQ(settled(with_status("released", "sorted")), "hold");
  EXPECT_EQ(text_of(lot, "reason"), "recall");
}

TEST_F(ManualStatusTest, AReleaseAgainstTheResultsIsUndoneAndReported) {
  put("quality_results", "lab/Q", result("failed"));
  decide("released");
  EXPECT_EQ(settled(), "rejected");
  EXPECT_THAT(reports, ElementsAre(HasSubstr("disposition")));
}

TEST_F(ManualStatusTest, ABlockUnderTheUnescapedKeyCountsToo) {
  number = "26/7";
  put("quality_results", "lab/Q", result("passed"));
  EXPECT_EQ(settled(with_status("unknown")), "released");
  decide("hold");
  EXPECT_EQ(settled(with_status("unknown")), "hold");
}

TEST_F(ManualStatusTest, TheBlockOfALotWithSeveralItemsNamesNone) {
  put("quality_results", "lab/Q", result("failed"));
  EXPECT_EQ(settled(with_status("unknown")), "rejected");
  EXPECT_EQ(text_of(lot, "item"), "BOLT");
  put("quality_results", "lab/R", result("passed", "", "NUT"));
  EXPECT_EQ(settled(with_status("unknown")), "rejected");
  EXPECT_EQ(lot.find("item"), nullptr);
  EXPECT_THAT(reports, ElementsAre(HasSubstr("several items")));
}

TEST_F(ManualStatusTest, ABlockOfAnotherSpellingOfAKnownLotIsReported) {
  put("lot_status", number, with_status("released"));
  number = "l1";
  decide("hold");
  EXPECT_EQ(settled(), "hold");
  EXPECT_THAT(reports, ElementsAre(HasSubstr("'L1'")));
}

TEST_F(ManualStatusTest, ARepeatedResultKeepsADispositionAndOnlyAReleaseEndsWithTheVerdict) {
  put("quality_results", "lab/Q", result("hold"));
  put("quality_results", "lab/Q", result("hold", "scrap"), record::AuthorKind::person);
  EXPECT_EQ(disposition_after(result("hold")), "scrap");
  EXPECT_EQ(disposition_after(result("passed")), "scrap");
  put("quality_results", "lab/Q", result("hold", "released"), record::AuthorKind::person);
  EXPECT_EQ(disposition_after(result("hold")), "released");
  EXPECT_EQ(disposition_after(result("failed")), "");
}

TEST_F(ManualStatusTest, ASystemMayChangeItsOwnDisposition) {
  put("quality_results", "lab/Q", result("hold", "scrap"));
  EXPECT_EQ(disposition_after(result("hold", "released")), "released");
}

}  // namespace
}  // namespace mainstay::integration
