// A randomized model test that interleaves writes with every known way to break a backup. Whenever
// the status is healthy, a restore with any current key must return exactly the state at the
// requested time. With MAINSTAY_BACKUP=full, the test runs 2,000 seeds.
#include <cstdlib>
#include <filesystem>

#include "runtime/cluster/placement/pause.hpp"
#include "runtime/operations/backup/archive/retention.hpp"
#include "tests/actor/backup/plant_fixture.hpp"
#include "tests/harness/effort.hpp"

namespace mainstay::services {
namespace {

// The service needs up to this long to notice that a file is missing.
constexpr int notice_seconds = 33;

class RestoreModelTest : public PlantTest, public ::testing::WithParamInterface<std::uint64_t> {
 protected:
  bool draws(std::uint64_t one_in) { return draw.between(1, one_in) == 1; }
  int seconds(int most) { return static_cast<int>(draw.between(1, most)); }

  void change_keys() {
    intact_since.reset();
    const Keys before = std::exchange(keys, {key(draw.between(0, 2))});
    if (draws(3)) keys.push_back(key(draw.between(0, 2)));
    if (draws(2)) standby_keys = keys;
    if (names_of(keys) != names_of(before) || names_of(keys) == names_of(standby_keys))
      current_keys = keys;
    publish_definitions();
    restart();
  }
  void fail_over() {
    if (draws(2)) cluster.append(store::noop(cluster.past.size() + 1, ++cluster.term));
    // The other node may have discarded a part of its log, as in forget_log().
    if (!is_healthy()) intact_since.reset();
    move_service();
  }
  void take_differential() {
    const std::string before = reported("increment");
    const bool was_healthy = is_healthy();
    write();
    request("increment");
    wait(2);
    if (!was_healthy || !is_healthy() || reported("increment") == before) return;
    // A restore would silently skip a bad differential backup, so also check which backup it used.
    const auto restored = restore(current_keys.front());
    ASSERT_TRUE(is_everything(restored));
    ASSERT_EQ(restored->from_set,
              json::number_at(json::parse(reported("increment")).value(), "entry"));
  }
  // Simulates the loss of the site. A restored cluster then continues with the same repository.
  void take_over() {
    if (!is_healthy()) return;
    stop(service);
    const ClusterId former = cluster.id();
    const consensus::Formed formed{ClusterId{{draw.next(), draw.next()}}, store::members({1, 2})};
    MemoryStorage storage{repository, false};
    const auto sets = backup::list_sets_of(storage, former).value().sets;
    cluster.replace_by_restored([&](const store::StoreOptions& options) {
      auto rebuild = backup::Rebuild::prepare(storage, current_keys, sets, {}).value();
      const auto rebuilt =
          rebuild.run([&] { return store::RowImport::begin(options, random); }).value();
      EXPECT_TRUE(rebuilt.import->finish(formed, [](const record::StateReader& view) {
        return placement::pause_all(view, placement::services, {});
      }));
      return rebuilt.counters.applied_index;
    });
    intact_since.reset();
    publish_definitions();
    wait(seconds(3));
    start();
  }
  // Simulates a period under release 0.5.1, which supports neither the catalogue nor the record of
  // the keys in use. That release may encrypt with other keys, and it updates only some fields of
  // the service's row.
  void run_older_release() {
    if (draws(2)) lowered = upgrade_and_downgrade();
    wait(3);
    if (!is_healthy()) return;
    stop(service);
    intact_since.reset();
    repository.refused.clear();
    repository.log_uploads = Repository::Uploads::kept;
    const std::atomic<bool> never{false};
    backup::ArchiverParts parts;
    parts.storage = std::make_shared<MemoryStorage>(repository, false);
    parts.node = cluster.node.get();
    parts.cluster = cluster.id();
    parts.recipients = {(draws(2) ? keys.front() : key(draw.between(0, 2))).recipient()};
    parts.stopping = &never;
    backup::Archiver archiver{parts};
    auto segments = backup::list_segments(*parts.storage, parts.cluster).value();
    backup::sort(segments);
    archiver.continue_after(segments, backup::list_sets_of(*parts.storage, parts.cluster)->sets);
    auto row =
        record::find_value(*cluster.view().value(), cluster::backups::states, "vault").value();
    for (int i = seconds(3); i > 0; --i) {
      wait(1);
      write();
      if (draws(3)) make_older_backup(parts);
      const backup::Archiver::Saved saved = archiver.save().value();
      for (const char* time : {"at", "restorable_until"})
        row.set(time, json::Value::string(time_text(clock.wall())));
      row.set("entry", json::Value::number(saved.entry));
      row.set("revision", json::Value::number(saved.revision));
      put(cluster::backups::states, "vault", row);
    }
    start();
  }
  void make_older_backup(const backup::ArchiverParts& parts) {
    backup::SetOrder order;
    order.increment = draws(2);
    order.recipients = parts.recipients;
    order.at = clock.wall();
    order.digest = cluster.node->directory() / "backups/vault.digest";
    order.stopping = parts.stopping;
    // The service also creates this directory.
    std::filesystem::create_directories(order.digest.parent_path());
    const auto made = backup::make_set(*parts.storage, *cluster.node, order);
    ASSERT_TRUE(made) << to_string(made.error());
    erase_files(backup::SetName::of(made->manifest).folder() + "/contents.json");
  }
  void forget_log() {
    ASSERT_TRUE(cluster.node->records().sync());
    const bool ignores_holds = draws(3);
    // In this fixture, a stopped service does not hold back the log.
    if (ignores_holds || holds.all().empty()) intact_since.reset();
    const consensus::Index needed =
        ignores_holds ? cluster.past.size() : holds.first(cluster.past.size());
    if (needed > cluster.node->log().first_index()) {
      ASSERT_TRUE(cluster.node->log().compact(needed - 1));
    }
  }
  void stop_for_days() {
    stop(service);
    if (draws(2)) write();
    if (draws(3)) forget_log();
    clock.passed += std::chrono::hours{draw.between(1, 100)};
    start();
  }
  void unmount() {
    auto share = std::exchange(repository.files, {});
    if (draws(3)) restart();
    write();
    wait(seconds(5));
    check();
    repository.files = std::move(share);
  }
  void lose_files() {
    if (repository.files.empty()) return;
    intact_since.reset();
    if (draws(5)) {
      repository.files.clear();
    } else if (draws(3)) {
      repository.files = older_copy;
    } else {
      // Often pick one of the latest files, because a restore depends most on them.
      const auto names = repository.names(draws(2) ? "/log/" : draws(2) ? "/full-" : "");
      if (names.empty()) return;
      const std::size_t among = draws(2) ? std::min<std::size_t>(4, names.size()) : names.size();
      const std::string& name = names[names.size() - draw.between(1, among)];
      std::string& content = repository.files[name];
      // If a log segment has no receipt yet, only the service instance that has seen it knows its
      // size. Other instances can detect only an empty or missing file, so truncate it partly only
      // when healthy.
      if (name.ends_with(".age") && !content.empty() && draws(3))
        content.resize(is_healthy() ? draw.between(0, content.size() - 1) : 0);
      else
        repository.files.erase(name);
    }
    wait(notice_seconds);
  }
  void copy_host() {
    // The fixture can copy only the first cluster.
    if (cluster.id() != store::test_cluster) return;
    intact_since.reset();
    const bool is_stopped = draws(4);
    if (is_stopped) stop(service);
    run_copy(seconds(6));
    if (is_stopped) start();
    if (draws(2)) cluster.append(store::noop(cluster.past.size() + 1, ++cluster.term));
  }
  void prune() {
    MemoryStorage storage{repository, false};
    const auto pruning = backup::plan_pruning(storage, cluster.id(),
                                              backup::list_sets_of(storage, cluster.id())->sets,
                                              clock.wall(), std::chrono::days{1});
    if (!pruning) {
      EXPECT_EQ(pruning.error().code, Errc::conflict) << pruning.error().message;
      return;
    }
    if (intact_since) intact_since = std::max(*intact_since, clock.wall() - std::chrono::days{1});
    for (const std::string& file : pruning->files) repository.files.erase(file);
  }
  // Clears the faults, and performs the steps that the status asks the operator to take.
  void repair() {
    repository.trouble.reset();
    repository.refused.clear();
    repository.log_uploads = Repository::Uploads::kept;
    const std::string problem = reported("problem");
    if (problem.find("--new-repository") != std::string::npos) request("full", true);
    if (problem.starts_with("cannot create a backup")) request("full");
    if (problem.find("out of the repository") != std::string::npos)
      erase_files(to_string(cluster.id()));
    if (problem.starts_with("the nodes have different definitions")) copy_definition();
  }
  void copy_definition() {
    const bool changes_own_file = draws(2);
    current_keys = keys = standby_keys = changes_own_file ? current_keys : keys;
    publish_definitions();
    if (changes_own_file) return restart();
    intact_since.reset();
  }

  void do_something() {
    switch (draw.between(0, 23)) {
      case 0:
        return change_keys();
      case 1:
        return stop_for_days();
      case 2:
        return unmount();
      case 3:
        return lose_files();
      case 4:
        return copy_host();
      case 5:
        return prune();
      case 6:
        lowered = upgrade_and_downgrade();
        return;
      case 7:
        repository.trouble = Error{Errc::unavailable, "away"};
        return;
      case 8:
        repository.refused = draws(2) ? "/full-" : draws(2) ? "/log/" : "/catalogue/";
        return;
      case 9:
        return request(draws(2) ? "full" : "increment");
      case 10:
        older_copy = repository.files;
        return forget_log();
      case 15:
        return fail_over();
      case 16:
        return take_over();
      case 17:
        return run_older_release();
      case 18:
      case 19:
        return take_differential();
      case 20:
        repository.log_uploads = draws(2) ? Repository::Uploads::dropped : Repository::Uploads::cut;
        return;
      case 11:
      case 12:
      case 13:
      case 14:
        repair();
        return wait(seconds(20));
      default:
        for (int i = seconds(3); i > 0; --i) {
          write();
          wait(1);
        }
    }
  }

  // Restores to a random earlier time. A time before the last data loss may be impossible to
  // restore, but a restore must never return a wrong state.
  void check_earlier_time(const backup::SecretKey& with) {
    const std::size_t back =
        draws(2) ? cluster.past.size() : std::min<std::size_t>(12, cluster.past.size());
    const WallTime at = cluster.past[cluster.past.size() - draw.between(1, back)].at;
    const auto restored = restore(with, {at, {}, {}});
    if (!restored && (!intact_since || at < *intact_since)) return;
    ASSERT_TRUE(restored) << to_string(restored.error());
    const auto later = std::find_if(cluster.past.begin(), cluster.past.end(),
                                    [at](const auto& one) { return one.at > at; });
    const record::Counters& counters = restored->counters;
    ASSERT_EQ(counters, cluster.past.at(counters.applied_index - 1).counters);
    ASSERT_LE(counters.revision, std::prev(later)->counters.revision);
    // Only the service's own status writes may be missing, because it archives them slightly later.
    if (counters.revision != std::prev(later)->counters.revision) {
      ASSERT_TRUE(cluster::backups::is_idle_since(*cluster.view().value(), counters.revision));
    }
  }
  void check() {
    if (!is_healthy()) return;
    const backup::SecretKey& with = current_keys[draw.between(0, current_keys.size() - 1)];
    backup::Moment now;
    if (draws(2)) now.at = clock.wall();
    const auto restored = restore(with, now);
    ASSERT_TRUE(is_everything(restored));
    ASSERT_GE(restored->from_set, lowered) << "the running release cannot replay this log";
    if (!intact_since) intact_since = clock.wall();
    if (draws(2)) check_earlier_time(with);
  }

  SeededRandom draw{GetParam()};
  std::map<std::string, std::string> older_copy;
  Keys current_keys = keys;  // The keys that the operator has activated most recently.
  consensus::Index lowered = 0;
  std::optional<WallTime> intact_since;  // Every point in time since then must be restorable.
};

TEST_P(RestoreModelTest, HealthyMeansRestorable) {
  if (draws(4)) tracked_bytes_max = 4'000;
  start();
  wait(3);
  for (int step = 0; step < 16; ++step) {
    SCOPED_TRACE(step);
    ASSERT_NO_FATAL_FAILURE(do_something());
    if (draws(2)) write();
    wait(seconds(5));
    ASSERT_NO_FATAL_FAILURE(check());
  }
  write();
  for (int round = 0; round < 400 && !is_healthy(); ++round) {
    repair();
    wait(10);
  }
  ASSERT_TRUE(is_healthy()) << "the service does not recover: " << reported("problem");
  check();
}

std::uint64_t restore_model_seeds() {
  const char* much = std::getenv("MAINSTAY_BACKUP");
  return much != nullptr && std::string_view{much} == "full" ? 2000 : harness::effort(30);
}

INSTANTIATE_TEST_SUITE_P(Seeds, RestoreModelTest,
                         ::testing::Range<std::uint64_t>(1, 1 + restore_model_seeds()));

}  // namespace
}  // namespace mainstay::services
