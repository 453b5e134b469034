#include <chrono>
#include <filesystem>
#include <string>

#include "runtime/operations/backup/format/set_name.hpp"
#include "runtime/operations/backup/lineage.hpp"
#include "runtime/operations/backup/repository.hpp"
#include "runtime/operations/backup/storage/directory_storage.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using testing::HasSubstr;

// The repository holds backups of two clusters: `source_`, and `copy_`, which was restored from it.
class BackupRetireTest : public ToolTest {
 protected:
  BackupRetireTest() {
    add_backup(source_, 20'000);
    add_backup(copy_, 20'001);
    EXPECT_TRUE(backup::write_ancestors(storage_, copy_, {{source_}}));
  }
  // Creates a dummy backup. This is enough, because the command reads only the file names.
  void add_backup(ClusterId cluster, int day) {
    const backup::SetName name{cluster, 10, 1, WallTime{std::chrono::days{day}}, 0, {}};
    std::filesystem::create_directories(path(name.folder()));
    write_file(name.folder() + "/" + std::string{backup::manifest_file}, "manifest");
  }
  Ran retire(ClusterId cluster) {
    return tool({"backup", "retire", directory_, "--cluster", to_string(cluster)});
  }
  bool is_retired(ClusterId cluster) {
    return backup::survey_cluster(storage_, cluster).value().is_retired;
  }

  backup::DirectoryStorage storage_{directory_};
  const ClusterId source_{{1, 2}}, copy_{{3, 4}};
};

TEST_F(BackupRetireTest, RetiringACopyNamesTheSourceThatIsCurrentAgain) {
  EXPECT_THAT(ok({"backup", "retire", directory_, "--cluster", to_string(copy_), "--dry-run"}),
              HasSubstr("would retire cluster " + to_string(copy_)));
  EXPECT_FALSE(is_retired(copy_));
  EXPECT_THAT(retire(copy_).out, HasSubstr("cluster " + to_string(source_) + " current again"));
  EXPECT_TRUE(is_retired(copy_));
}

TEST_F(BackupRetireTest, TheShortIdOfStatusNamesOneCluster) {
  const ClusterId first{{0x1111'1111'0000'0001, 0x1111'1111'0000'0001}};
  const ClusterId second{{0x1111'1111'0000'0002, 0x1111'1111'0000'0002}};
  const std::string id = to_string(first);
  const auto plan_for = [this](const std::string& name) {
    return tool({"backup", "retire", directory_, "--cluster", name, "--dry-run"});
  };
  add_backup(first, 20'002);
  EXPECT_THAT(plan_for(id.substr(0, 8)).out, HasSubstr("would retire cluster " + id));
  EXPECT_EQ(plan_for(id.substr(0, 7)).code, 3);
  add_backup(second, 20'003);
  EXPECT_THAT(plan_for(id.substr(0, 8)).err, HasSubstr("Give the complete ID"));
}

TEST_F(BackupRetireTest, TheLastClusterAndAnUnknownOneAreRefused) {
  EXPECT_EQ(retire(ClusterId{{5, 6}}).code, 3);
  EXPECT_EQ(retire(source_).code, 0);
  EXPECT_THAT(retire(copy_).err, HasSubstr("no other cluster would remain"));
  EXPECT_FALSE(is_retired(copy_));
}

}  // namespace
}  // namespace mainstay::tool
