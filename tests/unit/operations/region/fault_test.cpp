#include "runtime/operations/region/fault.hpp"

#include "tests/unit/operations/region/linked_regions.hpp"

namespace mainstay::region {
namespace {

TEST(Fault, EveryCauseHasANameATextAndARemedy) {
  for (auto number = 0; number <= static_cast<int>(Cause::definitions_missing); ++number) {
    const auto cause = static_cast<Cause>(number);
    EXPECT_EQ(cause_of(to_string(cause)), cause);
    EXPECT_THAT(describe({cause, "why"}, "south").text, testing::EndsWith("why"));
    EXPECT_NE(describe({cause}, "south").text, "");
    EXPECT_NE(remedy_of(cause, "south"), "");
  }
}

TEST(Fault, OnlyWhatAnOperatorMustFixStopsTheLink) {
  for (const Errc code : {Errc::unauthorized, Errc::forbidden, Errc::wrong_cluster, Errc::conflict,
                          Errc::compacted, Errc::not_found, Errc::corrupt})
    EXPECT_TRUE(needs_operator(fault_of_peer({code, ""}).cause)) << to_string(code);
  for (const Errc code : {Errc::unavailable, Errc::busy, Errc::not_ready, Errc::deadline_exceeded})
    EXPECT_EQ(fault_of_peer({code, ""}).cause, Cause::unreachable) << to_string(code);
}

}  // namespace
}  // namespace mainstay::region
