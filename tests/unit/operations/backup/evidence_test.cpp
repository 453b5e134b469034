#include "runtime/operations/backup/evidence.hpp"

#include "tests/unit/operations/backup/backup_fixture.hpp"

namespace mainstay::backup {
namespace {

class EvidenceTest : public BackupTest {
 protected:
  Result<std::string> keep(const Sign& sign, Millis later = {}) {
    return keep_evidence(storage_, ClusterId{{1, 2}}, WallTime{Millis{1'700'000'000'000}} + later,
                         json::Value::object({{"passed", json::Value::boolean(true)}}), sign);
  }
};

TEST_F(EvidenceTest, TheTextAndItsSignatureLieBesideEachOther) {
  const auto name = keep([](std::string_view text) { return "signed: " + std::string{text}; });
  ASSERT_TRUE(name) << name.error().message;
  EXPECT_EQ(*name, to_string(ClusterId{{1, 2}}) + "/evidence/20231114T221320.000Z.json");
  EXPECT_EQ(read_whole(file(*name)), "{\"passed\":true}\n");
  EXPECT_EQ(read_whole(file(*name + ".p7s")), "signed: {\"passed\":true}\n");
}

TEST_F(EvidenceTest, WithoutTheSignatureThereIsNoEvidence) {
  const auto refused = keep([](std::string_view) { return fail(Errc::not_found, "no key"); });
  EXPECT_EQ(refused.error().message, "no key");
  EXPECT_TRUE(std::filesystem::is_empty(directory_.path()));
  const auto name = keep({});
  ASSERT_TRUE(name);
  EXPECT_FALSE(std::filesystem::exists(file(*name + ".p7s"))) << "nobody was to sign it";
}

TEST_F(EvidenceTest, TwoDrillsOfOneSecondAreBothKept) {
  EXPECT_TRUE(keep({}));
  EXPECT_TRUE(keep({}, Millis{1}));
}

}  // namespace
}  // namespace mainstay::backup
