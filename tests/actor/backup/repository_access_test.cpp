#include "actors/backup/repository_access.hpp"

#include <filesystem>

#include <gmock/gmock.h>
#include <unistd.h>

#include "runtime/cluster/backups.hpp"
#include "runtime/operations/backup/format/catalogue.hpp"
#include "tests/actor/backup/service_fixture.hpp"

namespace mainstay::services {
namespace {

using RepositoryAccessTest = ServiceTest;

TEST_F(RepositoryAccessTest, OnlyTheRepositoryWithTheKnownIdPasses) {
  using json::Value;
  const std::string path = testing::TempDir() + "repository-" + std::to_string(::getpid());
  const std::string id(32, 'a'), recipient = backup::SecretKey::generate().recipient().text();
  const Value settings = Value::object({{"repository", Value::string(path)},
                                        {"recipients", Value::array({Value::string(recipient)})}});
  const auto test = [&] { return repository_test("backup", settings, *cluster.view().value())(); };
  EXPECT_EQ(test().error().code, Errc::unavailable);
  std::filesystem::create_directory(path);
  EXPECT_TRUE(test()) << "before the first backup";
  const Value catalogue =
      Value::object({{"id", Value::string(id)}, {"location", Value::string(path)}});
  put(cluster::backups::states, "backup", Value::object({{"catalogue", catalogue}}));
  EXPECT_THAT(test().error().message, testing::HasSubstr("unmounted"));
  EXPECT_TRUE(std::filesystem::is_empty(path));
  EXPECT_TRUE(backup::write_repository_id(*backup::open_storage({path}).value(), id));
  EXPECT_TRUE(test());
  EXPECT_FALSE(repository_test("low-stock", settings, *cluster.view().value()));
  std::filesystem::remove_all(path);
}

}  // namespace
}  // namespace mainstay::services
