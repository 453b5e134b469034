#include "runtime/operations/backup/format/catalogue.hpp"

#include <sys/stat.h>

#include "tests/unit/operations/backup/backup_fixture.hpp"

namespace mainstay::backup {
namespace {

class CatalogueTest : public BackupTest {
 protected:
  const ClusterId cluster_{{3, 4}};
};

TEST_F(CatalogueTest, TheRepositoryIsKnownByItsId) {
  const std::string id = hex_of({1, 2});
  ASSERT_TRUE(storage_.put("repository-notes.json", "{}"));
  EXPECT_TRUE(repository_ids(storage_.list("").value()).empty());
  ASSERT_TRUE(write_repository_id(storage_, id));
  ASSERT_TRUE(write_repository_id(storage_, id));
  EXPECT_EQ(repository_ids(storage_.list("").value()), std::vector{id});
}

TEST_F(CatalogueTest, EachServiceHasItsOwnClaims) {
  const Claim first{9, "a", {"age1x"}, 5}, second{10, "b", {"age1y"}, 7}, other{11, "c", {}, 6};
  ASSERT_TRUE(write_claim(storage_, cluster_, "vault", first));
  ASSERT_TRUE(write_claim(storage_, cluster_, "vault", second));
  ASSERT_TRUE(write_claim(storage_, cluster_, "vault-2", other));
  EXPECT_EQ(write_claim(storage_, cluster_, "vault", first).error().code, Errc::already_exists);
  EXPECT_EQ(read_last_claim(storage_, cluster_, "vault").value(), second);
  EXPECT_EQ(read_last_claim(storage_, cluster_, "none").value(), std::nullopt);
  EXPECT_EQ(sets_required_from(storage_, cluster_).value(), 7U);
  ASSERT_TRUE(write_claim(storage_, cluster_, "vault", other));
  EXPECT_EQ(list_old_claims(storage_, cluster_).value(),
            std::vector{claim_path(cluster_, "vault", 9)});
}

TEST_F(CatalogueTest, TheHeadIsTheHighestEntryWhateverItsTime) {
  const SegmentName early{cluster_, 5, {9, 1, WallTime{std::chrono::days{30'000}}}};
  const SegmentName late{cluster_, 10, {1U << 25, 1, WallTime{std::chrono::days{20'000}}}};
  EXPECT_EQ(read_head(storage_, cluster_).value(), std::nullopt);
  ASSERT_TRUE(write_receipt(storage_, late, std::nullopt));
  ASSERT_TRUE(write_receipt(storage_, early, FileEntry::of("x")));
  EXPECT_EQ(read_head(storage_, cluster_).value(), late);
  EXPECT_EQ(list_receipts(storage_, cluster_).value(), (std::vector{early, late}));
  EXPECT_EQ(read_receipt(storage_, early).value(), FileEntry::of("x"));
  EXPECT_EQ(read_receipt(storage_, late).value(), std::nullopt);
}

TEST_F(CatalogueTest, NewFoldersAreOpenToTheRepositorysGroupWhateverTheUmask) {
  namespace fs = std::filesystem;
  fs::permissions(directory_.path(), fs::perms::owner_all | fs::perms::group_all);
  const auto before = ::umask(077);
  const auto written = write_fork(storage_, cluster_, 7);
  ::umask(before);
  ASSERT_TRUE(written);
  for (const auto& one : fs::recursive_directory_iterator{directory_.path()})
    EXPECT_EQ(one.status().permissions() & (fs::perms::group_all | fs::perms::others_all),
              one.is_directory() ? fs::perms::group_all : fs::perms::group_read)
        << one.path();
  EXPECT_EQ(read_fork(storage_, cluster_).value(), 7U);
}

}  // namespace
}  // namespace mainstay::backup
