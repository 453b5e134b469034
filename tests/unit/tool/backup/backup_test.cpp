// Tests the backup and restore commands, from the data directory of a stopped node to that of a
// restored cluster's first node. Also tests the cases that they reject.
#include <filesystem>

#include "runtime/base/json.hpp"
#include "runtime/operations/backup/format/set.hpp"
#include "runtime/replication/store/row_export.hpp"
#include "runtime/tool/document.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

namespace fs = std::filesystem;
using testing::AllOf;
using testing::HasSubstr;

class BackupTest : public store::StoreTest {
 protected:
  BackupTest() {
    formed();
    run({store::noop(1, 1), store::batch_entry(2, 1, {store::put("op1", "A", "{\"a\":1}")})});
    close();
    recipient_ = ok({"backup", "keygen", "--out", path("key")});
    recipient_.pop_back();
  }

  std::string path(const std::string& name) const { return (directory_.path() / name).string(); }
  static std::string ok(const std::vector<std::string>& arguments) {
    const Ran ran = run_tool(arguments);
    EXPECT_EQ(ran.code, 0) << testing::PrintToString(arguments) << ": " << ran.err;
    return ran.out;
  }
  static json::Value document(const std::vector<std::string>& arguments) {
    return json::parse(ok(arguments)).value_or(json::Value{});
  }
  std::vector<std::string> rescue_to(const std::string& repository) const {
    return {"backup",         "rescue", path("node"),  "--to",
            path(repository), "--json", "--recipient", recipient_};
  }
  // Writes a configuration file for node 1 with its data in `directory`, and returns the file's
  // path.
  std::string configuration(const std::string& directory, const std::string& more = {}) const {
    std::string file = path(directory + ".toml");
    store::write_whole(file, "[node]\nid = 1\n[data]\ndirectory = \"" + path(directory) +
                                 "\"\n[storage]\nfree_min = \"16MiB\"\n" + more);
    return file;
  }
  std::string with_peers(const std::string& directory) const {
    return configuration(directory,
                         "[tls]\nca = \"a\"\ncertificate = \"b\"\nkey = \"c\"\n[cluster]\npeers = ["
                         "{id = 1, peer = \"127.0.0.1:1\"}, {id = 2, peer = \"127.0.0.1:2\"}]\n");
  }
  std::vector<std::string> restore(const std::string& configuration,
                                   const char* key = "key") const {
    return {"restore", "cluster", "--from",   path("backups"), "--identity",
            path(key), "--json",  "--config", configuration};
  }
  void expect_refused(std::vector<std::string> arguments, Errc code, const std::string& why) const {
    const Ran ran = run_tool(arguments);
    EXPECT_EQ(ran.code, exit_code_of(code)) << testing::PrintToString(arguments) << ran.out;
    EXPECT_THAT(ran.err, testing::AllOf(HasSubstr(to_string(code)), HasSubstr(why)));
  }

  std::string recipient_;
};

TEST_F(BackupTest, WhatAStoppedNodeHeldBeginsANewCluster) {
  std::vector<std::string> plan = rescue_to("backups");
  plan.emplace_back("--plan");
  EXPECT_THAT(ok(plan),
              HasSubstr("back up the data of node 1 of cluster " + to_string(store::test_cluster)));
  EXPECT_FALSE(fs::exists(path("backups")));
  const json::Value saved = document(rescue_to("backups"));
  EXPECT_EQ(number_at(saved, "entry"), 2U);
  EXPECT_EQ(number_at(saved, "records"), 1U);
  EXPECT_THAT(ok({"backup", "list", path("backups")}), HasSubstr(text_of(saved, "set")));
  EXPECT_THAT(ok({"backup", "verify", path("backups"), "--identity", path("key")}),
              HasSubstr(text_of(saved, "set") + ": whole, 1 records"));

  plan = restore(with_peers("new"));
  plan.emplace_back("--plan");
  EXPECT_THAT(ok(plan), HasSubstr("as node 1 of a new cluster, which node 2 can join"));
  EXPECT_FALSE(fs::exists(path("new")));
  const json::Value first = document(restore(with_peers("new")));
  const json::Value second = document(restore(with_peers("newer")));
  EXPECT_EQ(text_of(first, "state_hash"), text_of(saved, "state_hash"));
  EXPECT_EQ(text_of(first, "state_hash"), text_of(second, "state_hash"));
  EXPECT_NE(text_of(first, "cluster"), text_of(second, "cluster"));
  options_.directory = path("new");
  open();
  EXPECT_EQ(value_of("A"), "{\"a\":1}");
  EXPECT_EQ(to_string(node_->identity().cluster), text_of(first, "cluster"));
  EXPECT_EQ(node_->initial_state().membership.members.size(), 2U);
}

TEST_F(BackupTest, ASingleNodeIsRestoredWithoutAListOfPeers) {
  ok(rescue_to("backups"));
  ok(restore(configuration("new")));
  options_.directory = path("new");
  open();
  EXPECT_EQ(value_of("A"), "{\"a\":1}");
  EXPECT_EQ(node_->initial_state().membership.members.size(), 1U);
}

TEST_F(BackupTest, OfSeveralDisksTheOneWithMostOfTheLogCounts) {
  ok(rescue_to("backups"));
  open();
  run({store::batch_entry(3, 2, {store::put("op2", "B", "2")})});
  close();
  const json::Value newest = document(rescue_to("backups"));
  fs::remove_all(path("node"));
  formed();
  run({store::noop(1, 1), store::noop(2, 1), store::noop(3, 1), store::noop(4, 1)});
  close();
  ok(rescue_to("backups"));
  EXPECT_EQ(text_of(document(restore(with_peers("new"))), "set"), text_of(newest, "set"))
      << "a later term counts more than more entries";
}

TEST_F(BackupTest, BadInputIsRefusedAndHarmsNothing) {
  expect_refused({"backup", "keygen", "--out", path("key")}, Errc::already_exists, "key");
  expect_refused(
      {"backup", "rescue", path("node"), "--to", path("backups"), "--recipient", "age1x"},
      Errc::invalid_argument, "");
  expect_refused(restore(with_peers("new")), Errc::not_found, "backups");
  open();
  expect_refused(rescue_to("backups"), Errc::conflict, "locked by process");
  close();
  const json::Value saved = document(rescue_to("backups"));

  ok({"backup", "keygen", "--out", path("other")});
  expect_refused(restore(with_peers("new"), "other"), Errc::unauthorized, "");
  expect_refused(restore(path("none.toml")), Errc::not_found, "none.toml");
  expect_refused(restore(with_peers("node")), Errc::conflict, "move its data directory away");
  std::vector<std::string> another = restore(with_peers("new"));
  another.insert(another.end(), {"--set", "full-0"});
  expect_refused(another, Errc::not_found, "no complete backup 'full-0'");
  std::string roomy = store::read_whole(with_peers("new"));
  roomy.replace(roomy.find("16MiB"), 5, "1000TiB");
  store::write_whole(path("roomy.toml"), roomy);
  expect_refused(restore(path("roomy.toml")), Errc::storage_full, "free");
  EXPECT_FALSE(fs::exists(path("new")));

  const fs::path set =
      fs::path{path("backups")} / text_of(saved, "cluster") / text_of(saved, "set");
  std::string rows = store::read_whole(set / "rows-0001.age");
  rows[rows.size() / 2] ^= 1;
  store::write_whole(set / "rows-0001.age", rows);
  expect_refused({"backup", "verify", path("backups"), "--identity", path("key")}, Errc::corrupt,
                 text_of(saved, "set"));
  expect_refused(restore(with_peers("new")), Errc::corrupt, "rows-0001");
  EXPECT_TRUE(fs::exists(path("new"))) << "the node's directory, with nothing in it";
  fs::remove(set / "manifest.age");
  expect_refused(restore(with_peers("new")), Errc::not_found, "no complete backup");
}

TEST_F(BackupTest, ANewerRescueForOtherKeysIsSkippedOnlyOnRequest) {
  const json::Value ours = document(rescue_to("backups"));
  open();
  run({store::batch_entry(3, 1, {store::put("op2", "B", "2")})});
  close();
  std::vector<std::string> for_others = rescue_to("backups");
  for_others.back() = ok({"backup", "keygen", "--out", path("other")});
  for_others.back().pop_back();
  const std::string theirs = text_of(document(for_others), "set");
  std::vector<std::string> arguments = restore(with_peers("new"));
  arguments.emplace_back("--plan");
  expect_refused(arguments, Errc::precondition_failed, "add --accept-loss");
  arguments.back() = "--accept-loss";
  const Ran ran = run_tool(arguments);
  EXPECT_THAT(ran.out, HasSubstr(text_of(ours, "set")));
  EXPECT_THAT(ran.err, AllOf(HasSubstr("skipped a backup file that cannot be used: "),
                             HasSubstr(theirs), HasSubstr("encrypted with a different key")));
  EXPECT_THAT(ok(restore(with_peers("newer"), "other")), HasSubstr(theirs));
}

TEST_F(BackupTest, RowsOfANewerReleaseAreRefusedByName) {
  backup::Manifest about;
  about.release = "9.9";
  about.data_format = store::data_format() + 1;
  about.cluster = store::test_cluster;
  const auto keys = backup::read_key_file(path("key")).value();
  const auto storage = backup::open_storage({path("backups")}).value();
  ASSERT_TRUE(storage->make());
  ASSERT_TRUE(
      backup::SetWriter::create(*storage, about, {keys.front().recipient()}).value()->finish());
  expect_refused(restore(with_peers("new")), Errc::wrong_version, "Use release 9.9");
}

}  // namespace
}  // namespace mainstay::tool
