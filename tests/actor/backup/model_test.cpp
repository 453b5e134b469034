// A randomized model test with two backup services in one cluster. Each has its own unreliable
// repository, which can be slow or unreachable, store a file but lose the response, or list a file
// late.
//
// The test checks that the log entry which a service reports as restorable can be restored from its
// repository. The same must hold for every earlier entry, and the restored records must equal the
// cluster's records at that entry.
#include "actors/backup/backup.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/operations/backup/repository.hpp"
#include "runtime/operations/backup/restore/rebuild.hpp"
#include "tests/actor/backup/service_fixture.hpp"
#include "tests/harness/effort.hpp"
#include "tests/unit/replication/store/random_commands.hpp"

namespace mainstay::services {
namespace {

using consensus::Index;

// The current faults of one repository.
struct Mood {
  explicit Mood(std::uint64_t seed) : random{seed} {}
  bool draws(std::uint64_t one_in) { return is_bad && random.between(1, one_in) == 1; }

  SeededRandom random;
  std::function<void()> meanwhile;  // A hook that runs during a slow call.
  bool is_bad = true, is_away = false;
  bool lists_late = false;
  std::string late;  // The name of the latest file while listings still omit it.
};

class UnreliableStorage final : public backup::Storage {
 public:
  UnreliableStorage(Repository& repository, Mood& mood) : storage_{repository}, mood_{mood} {}

  std::string text() const override { return storage_.text(); }
  Result<void> make() override { return begin(); }
  Result<std::vector<backup::StorageEntry>> list(const std::string& folder) override {
    TRY(begin());
    TRY_ASSIGN(std::vector<backup::StorageEntry> found, storage_.list(folder));
    std::erase_if(found, [&](const auto& one) { return folder + "/" + one.name == mood_.late; });
    return found;
  }
  Result<std::string> get(const std::string& name, std::size_t bytes_max) override {
    TRY(begin());
    return storage_.get(name, bytes_max);
  }
  Result<void> put(const std::string& name, std::string_view content) override {
    TRY(begin());
    TRY(storage_.put(name, content));
    mood_.late = mood_.lists_late && mood_.draws(4) ? name : "";
    return end();
  }
  Result<void> remove(const std::string& name) override {
    TRY(begin());
    TRY(storage_.remove(name));
    return end();
  }

 private:
  Result<void> begin() {
    if (mood_.draws(5)) mood_.meanwhile();
    if (mood_.is_away || mood_.draws(30)) return fail(Errc::unavailable, "away");
    return {};
  }
  Result<void> end() {
    if (mood_.draws(15)) return fail(Errc::deadline_exceeded, "the answer is lost");
    return {};
  }

  MemoryStorage storage_;
  Mood& mood_;
};

const backup::SecretKey model_key = backup::SecretKey::generate();

class BackupModelTest : public ServiceTest, public ::testing::WithParamInterface<std::uint64_t> {
 protected:
  struct Vault {
    explicit Vault(std::string name, std::uint64_t seed) : name{std::move(name)}, mood{seed} {}
    std::string name;
    Mood mood;
    caf::actor service;
  };

  BackupModelTest() {
    cluster.run(store::command_of("ledger", {store::RandomCommands::ledger()}));
    for (Vault& vault : vaults) {
      vault.mood.meanwhile = [this] {
        clock.passed += Millis{draw.between(1, 700)};
        write();
      };
      start(vault);
    }
  }

  std::unique_ptr<backup::Storage> storage_at(const std::string& url) override {
    for (Vault& vault : vaults)
      if (url == "/" + vault.name)
        return std::make_unique<UnreliableStorage>(repositories[url], vault.mood);
    return nullptr;
  }
  void start(Vault& vault) {
    vault.service = run_service<Backup>(
        "backup", vault.name,
        {{"repository", json::Value::string("/" + vault.name)},
         {"recipients", json::Value::array({json::Value::string(model_key.recipient().text())})}});
    settle();
  }
  void write() { cluster.run(commands.next(cluster.past.size())); }
  // Discards the log entries that no service holds.
  void forget_log() {
    const Index needed = holds.first(cluster.past.size());
    ASSERT_TRUE(cluster.node->records().sync());
    ASSERT_TRUE(cluster.node->log().compact(needed - 1));
  }

  void do_something() {
    Vault& vault = vaults[draw.between(0, vaults.size() - 1)];
    switch (draw.between(0, 11)) {
      case 0:
        stop(vault.service);
        return start(vault);
      case 1:
        vault.mood.is_away = !vault.mood.is_away;
        return;
      case 2:
      case 3:
        return put(cluster::backups::requests, vault.name,
                   to_value(cluster::backups::Request{
                       cluster.make_operation_id(), draw.between(0, 3) == 0 ? "full" : "increment",
                       "anna", ""}));
      case 4:
        return forget_log();
      default:
        for (std::uint64_t i = draw.between(1, 9); i > 0; --i) write();
    }
  }

  std::string reported(const Vault& vault, const std::string& member) {
    return reported_in(cluster::backups::states, vault.name, member);
  }
  // Returns the last entry that the service reports as restorable, or 0 if there is none yet.
  Index promised(const Vault& vault) {
    const std::string entry = reported(vault, "entry");
    return entry.empty() ? 0 : std::stoull(entry);
  }
  WallTime promised_until(const Vault& vault) {
    return time_of(reported(vault, "restorable_until")).value_or(WallTime{});
  }
  // Checks that every write that was acknowledged before `restorable_until` is among the restorable
  // entries. Only the backup services' own rows may wait.
  void check_promise(const Vault& vault) {
    for (Index entry = promised(vault) + 1; entry <= cluster.past.size(); ++entry) {
      if (changes_only_backup_rows(entry)) continue;
      ASSERT_GE(cluster.past[entry - 1].at, promised_until(vault)) << vault.name << " " << entry;
    }
  }
  bool changes_only_backup_rows(Index entry) {
    const record::Revision before = entry == 1 ? 0 : cluster.past[entry - 2].counters.revision;
    if (before == cluster.past[entry - 1].counters.revision) return true;
    bool is_backup_row = false;
    cluster.view().value()->scan_commits(before, [&is_backup_row](const record::Commit& commit) {
      is_backup_row = std::ranges::all_of(commit.changes, [](const record::Change& change) {
        return change.collection.starts_with("hub-backup");
      });
      return false;
    });
    return is_backup_row;
  }

  // Checks that `entry` can be restored from the repository alone.
  void check_restore(const Vault& vault, Index entry) {
    MemoryStorage storage{repositories["/" + vault.name]};
    backup::Watcher watcher;
    watcher.damaged = [](const Error& error) { ADD_FAILURE() << error.message; };
    auto rebuild =
        backup::Rebuild::prepare(storage, {model_key}, backup::list_sets(storage).value(),
                                 {{}, entry, {}}, std::move(watcher));
    ASSERT_TRUE(rebuild) << vault.name << " " << entry << ": " << to_string(rebuild.error());
    const auto rebuilt = rebuild->run([this] {
      return store::RowImport::begin(store::test_options(cluster.directory.path() / "rebuilt"),
                                     draw);
    });
    ASSERT_TRUE(rebuilt) << vault.name << " " << entry << ": " << to_string(rebuilt.error());
    ASSERT_EQ(rebuilt->counters, cluster.past[entry - 1].counters) << vault.name << " " << entry;
  }
  void check_restores(const Vault& vault) {
    MemoryStorage storage{repositories["/" + vault.name]};
    const auto sets = backup::list_sets(storage).value();
    const Index last = promised(vault);
    ASSERT_GE(last, sets.back().entry);
    check_restore(vault, last);
    for (int i = 0; i < 5; ++i) check_restore(vault, draw.between(sets.back().entry, last));
  }

  SeededRandom draw{GetParam()};
  store::RandomCommands commands{GetParam()};
  std::array<Vault, 2> vaults{Vault{"near", 2 * GetParam()}, Vault{"far", 2 * GetParam() + 1}};
};

TEST_P(BackupModelTest, WhatIsPromisedCanBeRestored) {
  for (int step = 0; step < 60; ++step) {
    do_something();
    pass(Millis{100 * draw.between(1, 30)});
    for (Vault& vault : vaults) {
      ASSERT_NO_FATAL_FAILURE(check_promise(vault));
      // Delay listings only after the first backup. If the repository appeared to be empty, the
      // service would start its archived log again.
      vault.mood.lists_late = promised(vault) != 0;
      vault.mood.late.clear();
    }
  }
  for (Vault& vault : vaults) vault.mood.is_bad = vault.mood.is_away = false;
  write();
  const WallTime end = clock.wall();
  for (Vault& vault : vaults) {
    for (int minute = 0; minute < 90 && promised_until(vault) < end; ++minute) pass(Millis{60'000});
    ASSERT_GE(promised_until(vault), end) << vault.name << ": " << reported(vault, "problem");
    ASSERT_NO_FATAL_FAILURE(check_promise(vault));
    ASSERT_NO_FATAL_FAILURE(check_restores(vault));
  }
}

// Returns the number of seeds. MAINSTAY_BACKUP=full raises it to 1,000.
std::uint64_t seeds() {
  const char* much = std::getenv("MAINSTAY_BACKUP");
  return much != nullptr && std::string_view{much} == "full" ? 1000 : harness::effort(15);
}

INSTANTIATE_TEST_SUITE_P(Seeds, BackupModelTest, ::testing::Range<std::uint64_t>(1, 1 + seeds()));

}  // namespace
}  // namespace mainstay::services
