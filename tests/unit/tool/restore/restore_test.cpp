// Tests point-in-time recovery of whole clusters, single records and collections.
#include <csignal>

#include "tests/unit/tool/restore_fixture.hpp"

namespace mainstay::tool::restore_tests {
namespace {

TEST_F(RestoreTest, AClusterComesBackAsOfAnyMoment) {
  archive(3, 4);
  EXPECT_EQ(entry_of({}), 4U);
  EXPECT_EQ(entry_of({"--entry", "3"}), 3U);
  EXPECT_EQ(entry_of({"--at", "2023-11-14T22:13:23Z"}), 3U);
  EXPECT_EQ(entry_of({"--at", "2023-11-14T23:13:22.999+01:00"}), 2U);
  EXPECT_EQ(entry_of({"--before", "op-4"}), 3U);
  const Ran ran = tool(cluster({"--at", "2023-11-15T00:00Z"}));
  EXPECT_THAT(ran.out, AllOf(HasSubstr("\"entry\":4"), HasSubstr("\"records\":3"),
                             HasSubstr("\"last_write\":\"2023-11-14T22:13:24.000Z\"")));
  EXPECT_THAT(ran.err, HasSubstr("contain no writes after 2023-11-14T22:13:24Z"));
  EXPECT_THAT(ok(cluster({"--plan"})), HasSubstr("and the next 2 log entries"));
  EXPECT_THAT(ok(cluster({"--plan", "--at", "2023-11-14 23:13:23+01:00"})),
              HasSubstr("write everything as of 2023-11-14T22:13:23.000Z: 3 records"));
  const std::string set = text_of(json::parse(ran.out).value(), "set");
  EXPECT_EQ(entry_of({"--set", set}), 2U) << "as it is";
  EXPECT_EQ(entry_of({"--set", set, "--entry", "3"}), 3U);
}

TEST_F(RestoreTest, AHoleIsNamedAndWhatIsLostBehindIt) {
  add({put("A-4", "4")});
  archive(3, 3);
  archive(5, 5);
  const std::string hole = "the archived log has a gap between entry 3 and entry 5";
  expect_refused(cluster({"--entry", "5"}), Errc::not_found, hole);
  expect_refused(cluster({}), Errc::precondition_failed, "add --accept-loss");
  EXPECT_THAT(tool(cluster({"--plan"})).out,
              AllOf(HasSubstr(hole), HasSubstr("\"complete\":false")));
  const Ran ran = tool(cluster({"--accept-loss"}));
  EXPECT_THAT(ran.out, AllOf(HasSubstr("\"entry\":3"), HasSubstr("\"complete\":false")));
  EXPECT_THAT(ran.err, AllOf(HasSubstr(hole), HasSubstr("Later writes cannot be restored")));
}

TEST_F(RestoreTest, ATimeLongAfterTheLastArchivedWriteIsALoss) {
  archive(3, 4);
  expect_refused(cluster({"--at", "2023-11-16T00:00Z"}), Errc::precondition_failed,
                 "--accept-loss");
  EXPECT_THAT(tool(cluster({"--at", "2023-11-16T00:00Z", "--plan"})).out,
              HasSubstr("\"complete\":false"));
  EXPECT_EQ(entry_of({"--at", "2023-11-16T00:00Z", "--accept-loss"}), 4U);
}

TEST_F(RestoreTest, VerifyNamesAClusterWithoutACompleteBackup) {
  const std::string other = to_string(ClusterId{{9, 9}});
  std::filesystem::create_directories(path("backups/" + other + "/log"));
  expect_refused({"backup", "verify", path("backups"), "--identity", path("key")}, Errc::corrupt,
                 other);
}

TEST_F(RestoreTest, ALossThatShowsOnlyWhileReadingLeavesNoNode) {
  archive(3, 3);
  store::write_whole(archive(4, 4), "damaged");
  expect_refused(cluster({}), Errc::precondition_failed, "add --accept-loss");
  EXPECT_FALSE(std::filesystem::exists(path("new1/identity.json")));
}

TEST_F(RestoreTest, VerifyFindsALogThatDoesNotConnectAndABackupThatIsTooOld) {
  const std::string first = archive(3, 3);
  archive(4, 4);
  std::vector<std::string> verify{"backup",    "verify",    path("backups"), "--identity",
                                  path("key"), "--max-age", "1000000h"};
  ok(verify);
  verify.back() = "2h";
  expect_refused(verify, Errc::precondition_failed, "is too old");
  verify.resize(5);
  std::filesystem::remove(first);
  expect_refused(verify, Errc::corrupt, "a gap between entry 2 and entry 4");
}

TEST_F(RestoreTest, ARescueIsAsOldAsItsLastWrite) {
  expect_refused(
      {"backup", "verify", path("backups"), "--identity", path("key"), "--max-age", "2h"},
      Errc::precondition_failed, "only up to 2023-11-14T22:13:22");
  expect_refused(cluster({"--at", "2023-11-16T00:00Z"}), Errc::precondition_failed,
                 "--accept-loss");
}

TEST_F(RestoreTest, ADiskThatHasLeftTheArchivedHistoryIsNotRescuedIntoIt) {
  // The archive has entry 5 of term 1. The node, whose disk was reverted, never had that entry and
  // has continued with other entries.
  log_.push_back(
      store::batch_entry(5, 1, {store::command_of("op-5", {put("A-4", "4")})}, began + 5000));
  archive(3, 5);
  run({store::noop(5, 2), store::noop(6, 2)});
  close();
  const std::string recipient =
      backup::read_key_file(path("key")).value().front().recipient().text();
  expect_refused(
      {"backup", "rescue", path("node"), "--to", path("backups"), "--recipient", recipient},
      Errc::conflict, "lacks writes that the repository has");
  EXPECT_EQ(entry_of({}), 5U);
  ok({"backup", "rescue", path("node"), "--to", path("other"), "--recipient", recipient});
}

// The archived log has entry 5. The node, whose disk was reverted, has different entries in the
// same term.
class DivergedDiskTest : public RestoreTest {
 protected:
  DivergedDiskTest() { log_.push_back(write_at(5, 5000)); }

  static Entry write_at(Index index, std::uint64_t millis) {
    const std::string name = "W-" + std::to_string(millis);
    return store::batch_entry(index, 1, {store::command_of(name, {put(name, "4")})},
                              began + millis);
  }
  void compact(Index to) {
    ASSERT_TRUE(records().sync());
    ASSERT_EQ(node_->log().compact(to).value(), to + 1);
  }
  std::vector<std::string> rescue() {
    close();
    return {"backup",
            "rescue",
            path("node"),
            "--to",
            path("backups"),
            "--recipient",
            backup::read_key_file(path("key")).value().front().recipient().text()};
  }
};

TEST_F(DivergedDiskTest, OtherWritesInTheSameTermAreRefused) {
  archive(3, 5);
  run({write_at(5, 90'000), write_at(6, 91'000)});
  expect_refused(rescue(), Errc::conflict, "lacks writes that the repository has");
  EXPECT_EQ(entry_of({}), 5U);
}

TEST_F(DivergedDiskTest, ADryRunComparesTooAndChangesNothing) {
  archive(3, 4);
  run({write_at(5, 90'000), write_at(6, 91'000)});
  std::vector<std::string> dry_run = rescue();
  dry_run.emplace_back("--dry-run");
  // Opening the data directory would delete this directory, so it shows whether the dry run did.
  std::filesystem::create_directory(path("node/records.old"));
  EXPECT_THAT(ok(dry_run), HasSubstr("would back up"));
  archive(5, 5);
  expect_refused(dry_run, Errc::conflict,
                 "'" + path("node") + "' lacks writes that the repository has");
  EXPECT_TRUE(std::filesystem::exists(path("node/records.old")));
}

TEST_F(DivergedDiskTest, OtherWritesThatWereCompactedAreRefused) {
  archive(3, 5);
  run({write_at(5, 90'000), write_at(6, 91'000), write_at(7, 92'000)});
  compact(6);
  expect_refused(rescue(), Errc::conflict, "cannot prove that");
}

TEST_F(DivergedDiskTest, TheSameWritesAreAcceptedAlthoughTheyWereCompacted) {
  archive(3, 5);
  run({log_.back(), write_at(6, 91'000), write_at(7, 92'000)});
  compact(6);
  ok(rescue());
  EXPECT_EQ(entry_of({}), 7U);
}

// The names of the log files do not reveal this divergence. The restore finds it by reading them.
TEST_F(DivergedDiskTest, ARestoreSkipsARescueThatLacksAWriteInTheMiddleOfALogFile) {
  log_.push_back(write_at(6, 6000));
  archive(3, 6);
  run({store::noop(5, 1)});
  ok(rescue());
  EXPECT_THAT(ok(cluster({})), AllOf(HasSubstr("\"entry\":6"), HasSubstr("\"records\":5")));
}

TEST_F(RestoreTest, ANamedBackupIsUsedOnlyIfItIsRelatedOrItsClusterIsNamed) {
  archive(3, 4);
  ok({"put", "orders", "A-1", "{\"a\":\"live\"}"});
  node_now_.backend.cluster_view.cluster = ClusterId{{9, 9}};
  auto restore = with({"restore", "record", "orders", "A-1"}, {"--at", "2023-11-14T22:13:23Z"});
  expect_refused(restore, Errc::invalid_argument, "the backups of another cluster");
  restore.insert(restore.end(), {"--cluster", to_string(store::test_cluster)});
  EXPECT_THAT(ok(restore), HasSubstr("version 2, {\"a\":7}"));
  EXPECT_EQ(tool({"restore", "record", "orders", "A-1", "--entry", "2", "--cluster", "7"}).code, 2);
}

// The operations of the batch "load" lie both before and after a backup.
TEST_F(RestoreTest, ABatchIsNamedByItsOwnOperation) {
  add({put("B-1", "1")}, "load/10");
  save();
  add({put("B-0", "0")}, "load/0");
  add({put("C", "0")}, "load/zero");
  archive(3, 7);
  EXPECT_EQ(entry_of({"--before", "load"}), 4U);
  EXPECT_EQ(entry_of({"--before", "load/0"}), 5U);
  expect_refused(cluster({"--before", "loa"}), Errc::not_found,
                 "no operation with the idempotency key 'loa'");

  for (const char* operation : {"load/1", "load/0"}) {
    record::Command command = record::single(put(operation, "1"));
    command.operation = operation;
    node_now_.backend.apply(std::move(command));
  }
  ok({"delete", "orders", "load/0"});
  EXPECT_THAT(ok({"restore", "collection", "orders", "--before", "load/0"}),
              HasSubstr("restored 0 records of orders as of the moment before load/0; 0 that"));
  EXPECT_THAT(ok({"restore", "collection", "orders", "--before", "load"}),
              HasSubstr("restored 0 records of orders as of the moment before load; 1 that"));
  expect_refused(
      {"restore", "collection", "orders", "--before", "loa"}, Errc::compacted,
      "loa is unknown or older than the retention window. To restore from a backup, give the "
      "repository with --from");
}

TEST_F(RestoreTest, MomentsThatMakeNoSenseAreRefused) {
  expect_refused(cluster({"--at", "yesterday"}), Errc::invalid_argument, "is not a valid time");
  expect_refused(cluster({"--at", "2199-01-01 00:00"}), Errc::invalid_argument, "is in the future");
  expect_refused(cluster({"--at", "2001-01-01 00:00"}), Errc::not_found,
                 "is before the oldest backup");
  expect_refused(cluster({"--before", "never"}), Errc::not_found,
                 "no operation with the idempotency key 'never'");
  EXPECT_EQ(tool(cluster({"--entry", "3", "--before", "op-4"})).code, 2);
  EXPECT_EQ(tool(cluster({"--at", ""})).code, 2);
  EXPECT_EQ(tool(cluster({"--before", ""})).code, 2);
  expect_refused(cluster({"--cluster", "7"}), Errc::not_found, "no backup of cluster 7");
  expect_refused({"restore", "record", "orders", "A-1"}, Errc::invalid_argument,
                 "a restore point is required");
}

TEST_F(RestoreTest, OfSeveralClustersOneIsChosen) {
  close();
  options_.directory = path("node");
  std::filesystem::remove_all(path("node"));
  const std::string other = to_string(ClusterId{{9, 9}});
  std::filesystem::copy(path("backups/" + to_string(store::test_cluster)), path("backups/" + other),
                        std::filesystem::copy_options::recursive);
  expect_refused(cluster({}), Errc::invalid_argument, "Choose one with --cluster: ");
  EXPECT_EQ(entry_of({"--cluster", to_string(store::test_cluster)}), 2U);
}

TEST_F(RestoreTest, TheArchivedLogIsListedAndVerified) {
  add({put("A-4", "4")});
  archive(3, 4);
  EXPECT_THAT(ok({"backup", "list", path("backups")}),
              AllOf(HasSubstr("ANY MOMENT UNTIL"), HasSubstr("2023-11-14T22:13:24Z")));
  const std::vector<std::string> verify{"backup", "verify", path("backups"), "--identity",
                                        path("key")};
  EXPECT_THAT(ok(verify), HasSubstr(": whole, entries 3 to 4, until 2023-11-14T22:13:24Z"));
  const std::string file = archive(5, 5);
  EXPECT_THAT(ok(verify), HasSubstr(": whole, entries 3 to 5"));
  store::write_whole(file, "damaged");
  expect_refused(verify, Errc::corrupt, std::filesystem::path{file}.filename());
  std::filesystem::remove(file);
  archive(5, 5);
  std::filesystem::remove(archive(3, 4));
  archive(3, 3);
  expect_refused(verify, Errc::corrupt, "the archived log has a gap between entry 3 and entry 5");
}

TEST_F(RestoreTest, WhatNoMomentOfTheWindowNeedsIsPruned) {
  backup::DirectoryStorage storage{path("backups")};
  backup::SetName old{store::test_cluster, 1, 1, WallTime{std::chrono::days{15'000}}, 0, {}};
  backup::SetName older = old;
  older.taken_at -= std::chrono::days{7};
  older.entry = 0;
  for (const backup::SetName& one : {old, older}) {
    ASSERT_TRUE(storage.put(one.folder() + "/manifest.age", "x"));
    ASSERT_TRUE(backup::write_contents(
        storage, one, {{}, false, {}, {{"manifest.age", backup::FileEntry::of("x")}}}));
  }
  std::vector<std::string> prune{"backup", "prune", path("backups"), "--keep", "35d", "--plan"};
  EXPECT_THAT(ok(prune), HasSubstr("would delete 1 backups, 0 files of the log"));
  EXPECT_TRUE(backup::is_finished(storage, older).value());
  prune.pop_back();
  EXPECT_THAT(ok(prune), HasSubstr("deleted 1 backups"));
  EXPECT_FALSE(backup::is_finished(storage, older).value());
  EXPECT_TRUE(backup::is_finished(storage, old).value()) << "the window begins there";
  for (const char* window : {"35", "d", "-1d", "0d", "35m", "99999999999d"}) {
    prune.back() = window;
    EXPECT_EQ(tool(prune).code, 2) << window;
  }
}

TEST_F(RestoreTest, ARecordComesOutOfTheClustersOwnHistory) {
  ok({"put", "orders", "A-1", "{\"a\":1}"});
  node_now_.clock.passed += Millis{60'000};
  ok({"put", "orders", "A-1", "{\"a\":9}", "--operation", "mistake"});
  const std::vector<std::string> restore{"restore", "record", "orders",
                                         "A-1",     "--at",   "2023-11-14T22:14:00Z"};
  std::vector<std::string> plan = restore;
  plan.emplace_back("--plan");
  EXPECT_EQ(ok(plan),
            "would replace orders/A-1, which is at version 2, {\"a\":9}, by {\"a\":1} as of "
            "2023-11-14T22:14:00.000Z\n");
  EXPECT_EQ(ok(restore),
            "restored orders/A-1 as of 2023-11-14T22:14:00.000Z: version 3, {\"a\":1}\n");
  EXPECT_THAT(ok(restore), HasSubstr("is as it was"));
  ok({"delete", "orders", "A-1"});
  EXPECT_EQ(ok({"restore", "record", "orders", "A-1", "--before", "mistake"}),
            "restored orders/A-1 as of the moment before mistake: version 5, {\"a\":1}\n");
  expect_refused({"restore", "record", "orders", "A-1", "--at", "2023-11-14 00:00Z"},
                 Errc::not_found, "record orders/A-1 did not exist");
  expect_refused({"restore", "record", "orders", "A-1", "--entry", "7"}, Errc::compacted, "--from");
}

TEST_F(RestoreTest, TheNodeFindsARecordByTheMillisecondOrByRevision) {
  node_now_.backend.cluster_view.clock.millis = sys::millis_of(node_now_.clock.wall()) + 1000;
  node_now_.backend.cluster_view.clock.confirmed = true;
  for (const char* value : {"1", "2", "3"}) {
    node_now_.clock.passed += Millis{100};
    ok({"put", "orders", "A-1", value});
  }
  const std::string first = std::to_string(node_now_.backend.revision() - 2);
  EXPECT_THAT(ok({"restore", "record", "orders", "A-1", "--at", "2023-11-14T22:13:20.200Z"}),
              HasSubstr("version 4, 2"));
  EXPECT_THAT(ok({"restore", "record", "orders", "A-1", "--revision", first}),
              HasSubstr("version 5, 1"));
}

TEST_F(RestoreTest, ARecordComesOutOfABackup) {
  archive(3, 4);
  const auto restore = [&](const std::string& key, const std::string& entry) {
    return with({"restore", "record", "orders", key}, {"--entry", entry, "--scratch", path("")});
  };
  EXPECT_EQ(ok(restore("A-1", "2")), "restored orders/A-1 as of entry 2: version 1, {\"a\":1}\n");
  EXPECT_EQ(ok(restore("A-1", "3")), "restored orders/A-1 as of entry 3: version 2, {\"a\":7}\n");
  expect_refused(restore("A-2", "4"), Errc::not_found, "record orders/A-2 did not exist");
  EXPECT_EQ(scratch(), "");
}

int signals_passed_on = 0;

// An output buffer that simulates Ctrl-C as soon as the tool prints that it is reading the backup.
class Interrupter final : public std::stringbuf {
 public:
  explicit Interrupter(std::function<void()> on_call) : on_call_{std::move(on_call)} {}

 private:
  std::streamsize xsputn(const char* text, std::streamsize size) override {
    if (std::string_view{text, static_cast<std::size_t>(size)}.starts_with("reading ")) {
      on_call_();
      std::raise(SIGINT);
    }
    return std::stringbuf::xsputn(text, size);
  }
  const std::function<void()> on_call_;
};

TEST_F(RestoreTest, WhatIsReadLiesOpenToNobodyAndGoesWithASignal) {
  archive(3, 4);
  Interrupter buffer{[this] {
    EXPECT_EQ(std::filesystem::status(scratch()).permissions(), std::filesystem::perms::owner_all);
  }};
  std::istringstream in;
  std::ostringstream out;
  std::ostream err{&buffer};
  SeededRandom random{1};
  const World world{
      in, out, err, {{"MAINSTAY_ENDPOINTS", node_now_.address()}}, sys::system_clock(), random};
  const auto before = std::signal(SIGINT, [](int) { ++signals_passed_on; });
  const int code = tool::run(
      with({"restore", "record", "orders", "A-1"}, {"--entry", "3", "--scratch", path("")}), world,
      "1.2.3");
  std::signal(SIGINT, before);
  EXPECT_EQ(code, exit_code_of(Errc::unavailable)) << buffer.str();
  EXPECT_EQ(signals_passed_on, 1) << "the process ends by it";
  EXPECT_EQ(scratch(), "");
  EXPECT_EQ(tool({"get", "orders", "A-1"}).code, 3) << "nothing is changed";
}

TEST_F(RestoreTest, ValuesAreShownAsText) {
  ok({"put", "orders", "A", "[\"\u009b2J\",\n\"\x7f\"]"});
  ok({"put", "orders", "A", "[\n\"\u009b\"]", "--operation", "mistake"});
  EXPECT_EQ(ok({"restore", "record", "orders", "A", "--before", "mistake", "--plan"}),
            "would replace orders/A, which is at version 2, [\"\\x9b\"], by "
            "[\"\\x9b2J\",\"\\x7f\"] as of the moment before mistake\n");
}

// A restored cluster has a gap in its revisions. The oldest changes before that gap have expired.
TEST_F(RestoreTest, MomentsBeforeTheClusterItselfWasRestoredAreFound) {
  const auto put_later = [this](const std::string& value, std::chrono::hours later) {
    node_now_.clock.passed += later;
    ok({"put", "orders", "A", value});
  };
  const auto value_at = [this](const std::string& time) {
    ok({"restore", "collection", "orders", "--at", time});
    return ok({"get", "orders", "A"});
  };
  for (const char* value : {"1", "2", "3"}) put_later(value, std::chrono::hours{1});
  for (const char* value : {"4", "5", "6"}) put_later(value, std::chrono::hours{24});
  record::Counters counters = node_now_.backend.state->counters();
  counters.revision = record::restored_revisions;
  node_now_.backend.state->set_counters(counters);
  for (const char* value : {"7", "8"}) put_later(value, std::chrono::hours{1});
  EXPECT_EQ(value_at("2023-11-18T03:00Z"), "7\n");
  EXPECT_EQ(value_at("2023-11-18T02:00Z"), "6\n");
  EXPECT_EQ(value_at("2023-11-17T02:00Z"), "5\n");
  expect_refused({"restore", "collection", "orders", "--at", "2023-11-15T00:30Z"}, Errc::compacted,
                 "--from");
}

TEST_F(RestoreTest, ACollectionComesBackAndNewRecordsStay) {
  for (const char* key : {"A", "B", "C"}) ok({"put", "orders", key, "1"});
  node_now_.clock.passed += Millis{60'000};
  ok({"put", "orders", "B", "2"});
  ok({"delete", "orders", "C"});
  ok({"put", "orders", "D", "4"});
  const std::vector<std::string> restore{"restore", "collection", "orders", "--at",
                                         "2023-11-14T22:14:00Z"};
  std::vector<std::string> plan = restore;
  plan.emplace_back("--plan");
  EXPECT_EQ(ok(plan),
            "KEY  NOW  THEN\nB    2    1\nC         1\n"
            "would restore 2 records of orders as of 2023-11-14T22:14:00.000Z; 1 that were created "
            "since then stay\n");
  EXPECT_THAT(ok(restore), HasSubstr("restored 2 records of orders as of"));
  EXPECT_EQ(ok({"list", "orders", "--json"}).find("\"value\":2"), std::string::npos);
  EXPECT_THAT(ok(restore), HasSubstr("restored 0 records"));

  archive(3, 4);
  EXPECT_EQ(ok(with({"restore", "collection", "orders"}, {"--entry", "2"})),
            "restored 2 records of orders as of entry 2; 4 that were created since then stay\n");
  EXPECT_EQ(ok({"get", "orders", "A-2"}), "[2]\n");
  ok({"collection", "declare", "stock", R"({"kind":"ledger","ledger":{"dimensions":["item"]}})"});
  expect_refused({"restore", "collection", "stock", "--at", "2023-11-14 22:14Z"},
                 Errc::invalid_argument, "is a ledger");
}

TEST_F(RestoreTest, APeriodIsUndoneAndLaterWritesStay) {
  for (const char* key : {"changed", "deleted", "later", "again", "recreated"})
    ok({"put", "orders", key, "1"});
  node_now_.clock.passed += Millis{60'000};
  for (const char* key : {"changed", "again", "new"}) ok({"put", "orders", key, "2"});
  for (const char* key : {"deleted", "recreated"}) ok({"delete", "orders", key});
  node_now_.clock.passed += Millis{60'000};
  for (const char* key : {"later", "again", "recreated", "newer"}) ok({"put", "orders", key, "3"});
  std::vector<std::string> restore{"restore", "collection",           "orders",
                                   "--at",    "2023-11-14T22:14:00Z", "--dry-run"};
  EXPECT_THAT(
      tool(restore).err,
      HasSubstr("this undoes 7 writes after the restore point (the last at 2023-11-14T22:15:"));

  restore.back() = "--until=2023-11-14T22:13:00Z";
  expect_refused(restore, Errc::invalid_argument, "--until must be after the restore point");
  restore.back() = "--until=2023-11-14T22:15:00Z";
  const Ran ran = tool(restore);
  EXPECT_EQ(ran.out,
            "restored 2 records of orders as of 2023-11-14T22:14:00.000Z; 1 that were created in "
            "the period stay, and so do 2 that changed again\n");
  EXPECT_THAT(ran.err, AllOf(HasSubstr("Keys: again, recreated\n"), HasSubstr("Keys: new\n")));
  for (const char* key : {"changed", "deleted"}) EXPECT_EQ(ok({"get", "orders", key}), "1\n");
  for (const char* key : {"later", "again", "recreated"})
    EXPECT_EQ(ok({"get", "orders", key}), "3\n");
  EXPECT_THAT(ok(restore),
              AllOf(HasSubstr("restored 0 records"), HasSubstr("2 that changed again")));
}

TEST_F(RestoreTest, ARejectedRecordIsNamedAndTheOthersComeBack) {
  for (const std::string key : {"A", "B", "C"}) ok({"put", "orders", key, key == "B" ? "[]" : "1"});
  ok({"collection", "declare", "orders", R"({"schema":{"type":"number"}})"});
  for (const char* key : {"A", "B", "C"}) ok({"delete", "orders", key, "--operation", key});
  expect_refused({"restore", "collection", "orders", "--before", "A"}, Errc::invalid_argument,
                 "B was not restored");
  for (const char* key : {"A", "C"}) EXPECT_EQ(ok({"get", "orders", key}), "1\n");
}

// Another client writes the record after the command has read it.
TEST_F(RestoreTest, WhatWasWrittenMeanwhileIsNotOverwritten) {
  ok({"put", "orders", "A", "1"});
  node_now_.clock.passed += Millis{60'000};
  ok({"put", "orders", "A", "2"});
  node_now_.backend.on_submit = [this] {
    node_now_.backend.on_submit = nullptr;
    record::Command late = record::single({record::ActionKind::put, "orders", "A", Bytes{"3"}});
    late.operation = "late";
    node_now_.backend.apply(std::move(late));
  };
  expect_refused({"restore", "collection", "orders", "--at", "2023-11-14T22:14:00Z"},
                 Errc::precondition_failed, "Run it again to restore the rest");
  EXPECT_EQ(ok({"get", "orders", "A"}), "3\n");
}

}  // namespace
}  // namespace mainstay::tool::restore_tests
