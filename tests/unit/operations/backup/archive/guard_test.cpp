#include "runtime/operations/backup/archive/guard.hpp"

#include "tests/unit/operations/backup/backup_fixture.hpp"

namespace mainstay::backup {
namespace {

class GuardTest : public BackupTest {
 protected:
  Guard instance(const Remembered& remembered, const std::string& recipient = "age1a") {
    const json::Value stored = remembered.to_value();
    return Guard{{ClusterId{{3, 4}},
                  {},
                  "vault",
                  hex_of({7, ++instances_}),
                  {recipient},
                  Remembered::of(&stored, remembered.head)}};
  }
  Guard claimed(const Remembered& remembered, consensus::Index applied,
                const std::string& recipient = "age1a") {
    Guard guard = instance(remembered, recipient);
    EXPECT_TRUE(guard.inspect(storage_) && guard.claim(storage_, applied) &&
                guard.inspect(storage_));
    EXPECT_TRUE(guard.has_claim());
    return guard;
  }

  std::uint64_t instances_ = 0;
};

TEST_F(GuardTest, ASuccessorContinuesUnlessTheKeysHaveChanged) {
  const Guard first = claimed({}, 10);
  const Guard second = claimed(first.remembered(), 20);
  EXPECT_EQ(second.sets_from(), 10U);
  EXPECT_FALSE(first.finds_no_later_claim(storage_).value());
  EXPECT_EQ(claimed(second.remembered(), 30, "age1b").sets_from(), 30U);
}

TEST_F(GuardTest, ManyInstancesThatNeverClaimDoNotDisplaceTheLastWriter) {
  Remembered remembered = claimed({}, 10).remembered();
  for (int i = 0; i < 20; ++i) {
    Guard guard = instance(remembered);
    ASSERT_TRUE(guard.inspect(storage_)) << i;
    remembered = guard.remembered();
  }
  EXPECT_LE(remembered.writers.size(), 8U);
}

TEST_F(GuardTest, ACopyIsRefusedOnceTheOriginalHasAnswered) {
  Guard original = claimed({}, 10);
  Guard copy = instance(original.remembered());
  ASSERT_TRUE(copy.inspect(storage_));
  EXPECT_TRUE(copy.claim(storage_, 12).value()) << "it must wait";
  ASSERT_TRUE(original.inspect(storage_));
  EXPECT_TRUE(original.is_challenged());
  EXPECT_FALSE(original.claim(storage_, 11).value());
  EXPECT_EQ(original.sets_from(), 10U);
  const auto refused = copy.inspect(storage_);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Errc::conflict);
  copy.forget();
  EXPECT_FALSE(copy.inspect(storage_)) << "accepting a new repository does not override a claim";
}

}  // namespace
}  // namespace mainstay::backup
