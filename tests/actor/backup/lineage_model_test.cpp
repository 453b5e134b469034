// A randomized model test in which several sites share one backup repository. The sites are
// restored from each other's backups, from a restore plan that is used twice, and from disk
// snapshots. They stop and boot in any order. The model tracks only which orders each site has.
// With MAINSTAY_BACKUP=full, the test runs 500 seeds.
#include <algorithm>
#include <cstdlib>
#include <list>

#include "runtime/operations/backup/archive/mark.hpp"
#include "runtime/operations/backup/archive/retention.hpp"
#include "runtime/operations/backup/lineage.hpp"
#include "runtime/operations/backup/restore/last_actions.hpp"
#include "runtime/operations/backup/retirement.hpp"
#include "tests/actor/backup/plant_fixture.hpp"
#include "tests/harness/effort.hpp"

namespace mainstay::services {
namespace {

class LineageTest : public PlantTest {
 protected:
  using Orders = std::set<std::string>;
  struct Plan {
    ClusterId from, to;
    consensus::Index entry = 0;
    backup::Position offered;
    // The orders of the cluster `from` that were in the repository when the plan was made.
    Orders known;
  };
  struct Site {
    explicit Site(const sys::Clock& time) : host{time} {}
    StoreCluster host;
    std::optional<Plan> plan;
    caf::actor running;
  };
  // The data that the repository must hold for one cluster ID.
  struct History {
    Orders orders;
    // The log indexes that the service has reported as archived.
    std::vector<consensus::Index> points;
    std::set<ClusterId> ancestors;
    // The ancestors that were still running when this cluster, or one of its ancestors, first
    // started.
    std::set<ClusterId> witnesses;
    // For each ancestor, the orders that it had archived when it was restored.
    std::map<ClusterId, Orders> known;
    bool is_retired = false;
  };

  LineageTest() { boot(add_site({}, &cluster)); }
  ~LineageTest() override {
    for (Site& site : sites) halt(site);
  }

  static Orders orders_in(const record::StateReader& view) {
    Orders orders;
    record::scan_rows(view, "orders", "", [&orders](std::string_view name, const json::Value&) {
      orders.emplace(name);
      return true;
    });
    return orders;
  }
  Result<backup::Rebuilt> rebuild(ClusterId id, std::optional<consensus::Index> entry,
                                  const store::StoreOptions& options) {
    TRY_ASSIGN(auto files,
               backup::Rebuild::prepare(storage, keys, backup::list_sets_of(storage, id)->sets,
                                        {{}, entry, {}}));
    return files.run([&] { return store::RowImport::begin(options, random); });
  }
  Site& add_site(const std::optional<Plan>& plan, const StoreCluster* snapshot_of = nullptr) {
    Site& site = sites.emplace_back(clock);
    site.plan = plan;
    if (plan)
      site.host.replace_by_restored([&](const store::StoreOptions& options) {
        const auto rebuilt = rebuild(plan->from, plan->entry, options).value();
        EXPECT_TRUE(rebuilt.import->finish(
            {plan->to, store::members({1, 2})}, [&](const record::StateReader& view) {
              return backup::note_restore_point(view, plan->from, rebuilt.counters, plan->offered);
            }));
        return plan->entry;
      });
    if (snapshot_of != nullptr) site.host.become_copy_of(*snapshot_of);
    site.host.number_operations_from(static_cast<int>(sites.size()) * 100'000);
    return site;
  }
  Plan plan_from(const Site& site) {
    const History& history = histories.at(site.host.id());
    return {site.host.id(), ClusterId{{99, ++numbers}}, history.points.back(),
            backup::archived_position(storage, site.host.id()), history.orders};
  }
  void add_orders(Site& site, int count = 1) {
    for (int i = 0; i < count; ++i)
      site.host.run(record::single(
          record::put_action("orders", std::to_string(++numbers), json::Value::object())));
    observe(2);
  }
  void boot(Site& site) {
    if (!site.running) site.running = start_on(site.host);
    observe(8);
  }
  void halt(Site& site) {
    if (site.running) stop(std::exchange(site.running, {}));
  }
  void retire(ClusterId id) {
    const auto seen = backup::survey_cluster(storage, id).value();
    ASSERT_TRUE(backup::write_retirement(storage, id, {seen.end, seen.mark.value().revision}));
    histories.at(id).is_retired = true;
  }

  static json::Value row_of(Site& site) {
    return record::find_value(*site.host.view().value(), cluster::backups::states, "vault").value();
  }
  static bool is_protected(Site& site) {
    if (!site.running) return false;
    const json::Value row = row_of(site);
    return row.find("problem") == nullptr && row.find("revision") != nullptr &&
           cluster::backups::is_idle_since(*site.host.view().value(),
                                           json::number_at(row, "revision"));
  }
  History& history_of(const Site& site) {
    const auto [at, is_new] = histories.try_emplace(site.host.id());
    History& history = at->second;
    if (!is_new || !site.plan) return history;
    history.ancestors = histories.at(site.plan->from).ancestors;
    history.ancestors.insert(site.plan->from);
    history.known = histories.at(site.plan->from).known;
    history.known[site.plan->from] = site.plan->known;
    history.witnesses = histories.at(site.plan->from).witnesses;
    for (Site& other : sites)
      if (history.ancestors.contains(other.host.id()) && is_protected(other))
        history.witnesses.insert(other.host.id());
    return history;
  }
  void observe(int seconds) {
    wait(seconds);
    for (Site& site : sites) {
      if (!is_protected(site)) continue;
      History& history = history_of(site);
      const Orders orders = orders_in(*site.host.view().value());
      EXPECT_TRUE(std::ranges::includes(orders, history.orders)) << "it continues a foreign log";
      if (orders != history.orders) history.is_retired = false;
      history.orders = orders;
      history.points.push_back(json::number_at(row_of(site), "archived_entry"));
    }
  }

  void check_restores() {
    for (const auto& [id, history] : histories) {
      const auto rebuilt =
          rebuild(id, {}, store::test_options(cluster.directory.path() / "rebuilt"));
      ASSERT_TRUE(rebuilt) << to_string(rebuilt.error());
      EXPECT_FALSE(rebuilt->hole);
      EXPECT_EQ(orders_in(*rebuilt->import->view().value()), history.orders);
    }
  }
  // Returns the cluster that a restore selects by default, or a zero ID if the operator must
  // choose.
  ClusterId default_cluster() {
    const backup::Clusters all = backup::survey_clusters(storage).value();
    const backup::ClusterSeen* found = backup::find_default(all);
    return found != nullptr ? found->cluster : ClusterId{};
  }
  // Computes the default cluster from the model. A site that has been replaced still counts as
  // replaced if it runs during a later restore.
  ClusterId expected_default() const {
    std::vector<ClusterId> left;
    for (const auto& [id, history] : histories) {
      bool is_gone = history.is_retired && histories.size() > 1;
      for (const auto& [other, heir] : histories)
        if (!heir.is_retired && heir.ancestors.contains(id) && !heir.witnesses.contains(id) &&
            std::ranges::includes(heir.known.at(id), history.orders))
          is_gone = true;
      if (!is_gone) left.push_back(id);
    }
    return left.size() == 1 ? left.front() : ClusterId{};
  }
  bool expires(const Site& site, int days_later) {
    return backup::plan_expiry(storage, backup::survey_clusters(storage).value(),
                               backup::survey_cluster(storage, site.host.id()).value(),
                               clock.wall() + std::chrono::days{days_later}, std::chrono::days{35})
        .value()
        .has_value();
  }

  MemoryStorage storage{repository, false};
  std::list<Site> sites;
  std::map<ClusterId, History> histories;
  std::uint64_t numbers = 0;
};

TEST_F(LineageTest, TheSecondClusterFromAPlanDoesNotContinueTheLogOfTheFirst) {
  const Plan plan = plan_from(sites.front());
  Site& trial = add_site(plan);
  boot(trial);
  add_orders(trial);
  halt(trial);
  Site& plant = add_site(plan);
  add_orders(plant, 40);
  boot(plant);
  EXPECT_FALSE(is_protected(plant));
  EXPECT_NE(json::to_text(row_of(plant)).find("repository_diverged"), std::string::npos);
  EXPECT_TRUE(backup::read_refusal(storage, plan.to).value());
  check_restores();
}

TEST_F(LineageTest, ALogThatCannotBeComparedIsFollowedByAFullBackup) {
  const Plan plan = plan_from(sites.front());
  Site& trial = add_site(plan);
  boot(trial);
  halt(trial);
  for (const std::string& name : repository.names("/receipts/")) repository.files[name] = "{}";
  Site& plant = add_site(plan);
  add_orders(plant, 40);
  boot(plant);
  EXPECT_TRUE(is_protected(plant));
  check_restores();
}

TEST_F(LineageTest, AnOldSiteThatBootsStaysReplacedUntilItTakesAWrite) {
  Site& old = sites.front();
  add_orders(old);
  halt(old);
  Site& plant = add_site(plan_from(old));
  boot(plant);
  boot(old);
  EXPECT_TRUE(default_cluster() == plant.host.id());
  EXPECT_EQ(json::items_at(row_of(old), "rivals").size(), 1U);
  EXPECT_FALSE(expires(old, 35));
  EXPECT_TRUE(expires(old, 36));
  EXPECT_FALSE(expires(plant, 36));
  add_orders(old);
  wait(30);
  EXPECT_FALSE(default_cluster());
  EXPECT_EQ(json::items_at(row_of(plant), "rivals").size(), 1U);
  EXPECT_FALSE(expires(old, 36));
  retire(old.host.id());
  wait(31);
  EXPECT_TRUE(json::items_at(row_of(plant), "rivals").empty());
  EXPECT_TRUE(expires(old, 36));
  erase_files(backup::list_sets_of(storage, plant.host.id())->sets.front().folder() + "/rows-");
  EXPECT_FALSE(expires(old, 36)) << "its successor cannot be restored";
}

TEST_F(LineageTest, ARestoreToAnEarlierTimeReplacesItsSourceButKeepsItsBackups) {
  Site& old = sites.front();
  const consensus::Index earlier = plan_from(old).entry;
  add_orders(old);
  halt(old);
  Plan plan = plan_from(old);
  plan.entry = earlier;
  boot(add_site(plan));
  EXPECT_TRUE(default_cluster() == plan.to);
  EXPECT_FALSE(expires(old, 36));
  retire(plan.from);
  EXPECT_TRUE(expires(old, 36));
}

TEST_F(LineageTest, DeadLettersAndMailCountAsWrites) {
  StoreCluster& host = sites.front().host;
  halt(sites.front());
  const auto last_write = [&host] { return backup::mark_of(*host.view().value(), {}).last_write; };
  for (const char* name : {"hub-letters", "hub-mail-orders"}) {
    const auto before = last_write();
    host.run(record::declare_rows(name, "{}"));
    EXPECT_EQ(last_write(), before);
    host.run(record::single(record::put_action(name, "1", json::Value::object())));
    EXPECT_GT(last_write(), before);
  }
}

TEST_F(LineageTest, ATestRestoreDoesNotReplaceAnIdleCluster) {
  Site& test = add_site(plan_from(sites.front()));
  boot(test);
  add_orders(test);
  EXPECT_FALSE(default_cluster());
  retire(test.host.id());
  EXPECT_TRUE(default_cluster() == cluster.id());
}

struct RetirementTest : LineageTest {
  Site& replace(Site& running, const Site& source) {
    add_orders(running);
    halt(running);
    Site& next = add_site(plan_from(source));
    boot(next);
    return next;
  }
  // Retires the site's cluster. Returns the clusters that become current again as a result.
  std::vector<ClusterId> retire_site(const Site& site) {
    auto named = backup::current_again(backup::survey_clusters(storage).value(), site.host.id());
    retire(site.host.id());
    return named;
  }

  Site& first = sites.front();
  Site& second = replace(first, first);
  Site& third = replace(second, second);
  Site& branch = replace(third, first);
};

TEST_F(RetirementTest, EachClusterOfAnAbandonedBranchIsNamedInTurn) {
  EXPECT_TRUE(retire_site(third) == std::vector{second.host.id()});
  EXPECT_TRUE(retire_site(second).empty());
  EXPECT_TRUE(default_cluster() == branch.host.id());
}

TEST_F(RetirementTest, ALostProductionClusterOutlastsTwoTrialRestores) {
  retire_site(third);
  EXPECT_FALSE(default_cluster());
  EXPECT_FALSE(expires(second, 36));
  EXPECT_TRUE(retire_site(branch).empty());
  EXPECT_TRUE(default_cluster() == second.host.id());
}

class LineageModelTest : public LineageTest, public ::testing::WithParamInterface<std::uint64_t> {
 protected:
  template <class Range>
  auto& one_of(Range& all) {
    return *std::next(all.begin(), static_cast<std::ptrdiff_t>(draw.between(0, all.size() - 1)));
  }
  bool draws(std::uint64_t one_in) { return draw.between(1, one_in) == 1; }

  void restore_from(Site& site) {
    if (!draws(4)) halt(site);
    Plan plan = plan_from(site);
    if (draws(3)) plan.entry = one_of(histories.at(plan.from).points);
    boot(add_site(plan));
  }
  // Boots a second site with the same cluster ID. It writes beyond the archived log before its
  // backup service starts.
  void boot_twin(Site& site, bool reuses_plan) {
    Site& twin = add_site(site.plan, reuses_plan ? nullptr : &site.host);
    if (draws(2)) add_orders(site);
    if (draws(2)) halt(site);
    add_orders(twin, 40);
    boot(twin);
    if (!is_protected(twin)) halt(twin);
  }
  void do_something(Site& site) {
    switch (draw.between(0, 8)) {
      case 0:
      case 1:
        return restore_from(site);
      case 2:
      case 3:
        return boot_twin(site, site.plan && draws(2));
      case 4:
        return halt(site);
      case 5:
        return retire(site.host.id());
      case 6:
        return add_orders(site);
      default:
        return boot(site);
    }
  }

  SeededRandom draw{GetParam()};
};

TEST_P(LineageModelTest, NoHistoryIsMixedUpAndTheDefaultHasEverything) {
  for (int step = 0; step < 8 && !HasFailure(); ++step) {
    SCOPED_TRACE(step);
    do_something(one_of(sites));
    EXPECT_EQ(to_string(default_cluster()), to_string(expected_default()));
  }
  check_restores();
}

std::uint64_t lineage_model_seeds() {
  const char* much = std::getenv("MAINSTAY_BACKUP");
  return much != nullptr && std::string_view{much} == "full" ? 500 : harness::effort(20);
}

INSTANTIATE_TEST_SUITE_P(Seeds, LineageModelTest,
                         ::testing::Range<std::uint64_t>(1, 1 + lineage_model_seeds()));

}  // namespace
}  // namespace mainstay::services
