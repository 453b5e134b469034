#include "runtime/lab/torture/accounts.hpp"

#include <gtest/gtest.h>

namespace mainstay::torture {
namespace {

struct AccountBookTest : testing::Test {
  AccountBookTest() { evidence.expect(check::turns, "calls"); }
  Evidence evidence;
  AccountBook book{evidence};
};

TEST_F(AccountBookTest, OnlyConcurrentCallsMayGetTheirNumbersInAnyOrder) {
  book.acknowledge({0, 1, 5, 0}, 3);
  book.acknowledge({0, 1, 5, 0}, 1);
  EXPECT_TRUE(evidence.checks().front().passed());
  book.acknowledge({0, 1, 5, 0}, 3);
  book.acknowledge({0, 1, 5, book.last_number(0)}, 2);
  EXPECT_EQ(evidence.checks().front().wrong, 2U);
}

TEST_F(AccountBookTest, ACallMayWaitForAMoveButNotForMinutes) {
  book.acknowledge({0, 1, 5, 0}, 1, Millis{5'000});
  EXPECT_TRUE(evidence.checks().front().passed());
  book.acknowledge({0, 1, 5, 1}, 2, Millis{61'000});
  EXPECT_FALSE(evidence.checks().front().passed());
}

TEST_F(AccountBookTest, LostAndRepeatedTurnsAreDifferences) {
  book.acknowledge({0, 1, 5, 0}, 1);
  EXPECT_EQ(
      book.difference(0, object_in(R"({"state":{"calls":1,"ticks":1,"balance":-5},"version":2})")),
      "");
  EXPECT_EQ(book.difference(1, object_in(R"({"state":{"balance":5}})")), "");
  EXPECT_EQ(book.difference(2, object_in(R"({"state":null})")), "");
  for (const char* actor :
       {"", R"({"state":null})", R"({"state":{"balance":10}})",
        R"({"state":{"balance":5,"credits":2},"version":1})",
        R"({"state":{"balance":5,"calls":1}})", R"({"state":{"balance":5,"ticks":1}})",
        R"({"state":{"balance":5},"dead_letters":[{}]})"})
    EXPECT_NE(book.difference(1, object_in(actor)), "") << actor;
}

}  // namespace
}  // namespace mainstay::torture
