// A test fixture for a cluster with one backup service. Its helpers simulate operator actions and
// accidents.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "actors/backup/backup.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/operations/backup/restore/rebuild.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "tests/actor/backup/service_fixture.hpp"

namespace mainstay::services {

class PlantTest : public ServiceTest {
 protected:
  using Keys = std::vector<backup::SecretKey>;

  static const backup::SecretKey& key(std::size_t number) {
    static const Keys all{backup::SecretKey::generate(), backup::SecretKey::generate(),
                          backup::SecretKey::generate()};
    return all.at(number);
  }

  caf::actor start_on(StoreCluster& host) {
    return run_service<Backup>("backup", "vault", {{"recipients", names_of(keys)}}, &host);
  }
  static json::Value names_of(const Keys& all) {
    std::set<std::string> sorted;
    for (const backup::SecretKey& one : all) sorted.insert(one.recipient().text());
    json::Array names;
    for (const std::string& name : sorted) names.push_back(json::Value::string(name));
    return json::Value::array(std::move(names));
  }
  // Publishes the hash of each node's backup definition in the cluster, as the nodes would.
  void publish_definitions() {
    const std::uint64_t own = cluster.node->identity().node.value;
    for (const std::uint64_t id : {1U, 2U}) {
      const std::string hash = json::to_text(names_of(id == own ? keys : standby_keys));
      const placement::Node row{id, "b", false, {{"vault", "backup", hash, false, "", ""}}, {}};
      put(placement::services.nodes, std::to_string(id), to_value(placement::services, row));
    }
  }
  // Moves the service to the other node, which has its own keys.
  void move_service() {
    stop(service);
    cluster.switch_node();
    std::swap(keys, standby_keys);
    start();
  }
  void start() {
    service = start_on(cluster);
    settle();
  }
  void restart() {
    stop(service);
    start();
  }
  void wait(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      clock.passed += Millis{1'000};
      run_for(Millis{1'000}, Millis{1'000});
    }
  }
  void write() { order("A-" + std::to_string(cluster.past.size() % 7)); }
  void request(const std::string& what, bool new_repository = false) {
    put(cluster::backups::requests, "vault",
        to_value(cluster::backups::Request{cluster.make_operation_id(), what, "anna", "",
                                           new_repository}));
  }

  // Runs a copy of the host with the same settings for `seconds`. The copy writes a record and
  // requests a full backup. Returns the problem that the copy's backup service reports, or an empty
  // string.
  std::string run_copy(int seconds) {
    StoreCluster copy{clock};
    copy.become_copy_of(cluster);
    const caf::actor copied = start_on(copy);
    copy.run(record::single(record::put_action("orders", "TEST", json::Value::object())));
    copy.run(record::single(record::put_action(
        cluster::backups::requests, "vault",
        to_value(cluster::backups::Request{copy.make_operation_id(), "full", "tester", ""}))));
    wait(seconds);
    stop(copied);
    const auto row = record::find_value(*copy.view().value(), cluster::backups::states, "vault");
    return row ? text_of(*row, "problem") : "";
  }

  // Raises the cluster version and lowers it again. Returns the index of the entry that lowers it.
  consensus::Index upgrade_and_downgrade() {
    const auto next = [this] { return cluster.node->log().last_index() + 1; };
    for (const record::VersionChange change : {record::VersionChange{1, 2}, {2, 1}}) {
      consensus::Entry entry = store::noop(next(), cluster.term);
      entry.kind = consensus::EntryKind::version;
      entry.payload = Bytes{wire::encode(change)};
      cluster.append(entry);
    }
    const consensus::Index lowered = next() - 1;
    while (cluster.node->records().newest_row_version() != 1)
      cluster.append(store::check_entry(next(), cluster.term));
    return lowered;
  }

  // Returns a field of the backup service's status row.
  std::string reported(const std::string& member) {
    return reported_in(cluster::backups::states, "vault", member);
  }
  // Returns whether the backup is healthy, by the same rule as GET /v1/backups.
  bool is_healthy() {
    const std::string revision = reported("revision");
    return reported("problem").empty() && !revision.empty() &&
           cluster::backups::is_idle_since(*cluster.view().value(), std::stoull(revision));
  }

  struct Restored {
    record::Counters counters;
    consensus::Index from_set = 0;
    bool has_loss = false;
  };
  // Restores from the repository alone, using the private key `with`.
  Result<Restored> restore(const backup::SecretKey& with, backup::Moment moment = {}) {
    MemoryStorage storage{repository, false};
    TRY_ASSIGN(auto listing, backup::list_sets_of(storage, cluster.id()));
    TRY_ASSIGN(auto rebuild, backup::Rebuild::prepare(storage, {with}, std::move(listing.sets),
                                                      std::move(moment)));
    TRY_ASSIGN(const auto rebuilt, rebuild.run([this] {
      return store::RowImport::begin(store::test_options(cluster.directory.path() / "rebuilt"),
                                     random);
    }));
    return Restored{rebuilt.counters, rebuild.plan().set.entry, rebuilt.hole.has_value()};
  }
  ::testing::AssertionResult restores_everything(const backup::SecretKey& with) {
    return is_everything(restore(with));
  }
  ::testing::AssertionResult is_everything(const Result<Restored>& restored) {
    if (!restored) return ::testing::AssertionFailure() << to_string(restored.error());
    const record::Counters& counters = restored->counters;
    if (restored->has_loss) return ::testing::AssertionFailure() << "the restore reports a loss";
    if (counters.applied_index > cluster.past.size() ||
        counters != cluster.past[counters.applied_index - 1].counters)
      return ::testing::AssertionFailure() << "the cluster never had these records";
    if (!cluster::backups::is_idle_since(*cluster.view().value(), counters.revision))
      return ::testing::AssertionFailure() << "writes after entry " << counters.applied_index
                                           << " of " << cluster.past.size() << " are missing";
    return ::testing::AssertionSuccess();
  }

  void erase_files(const std::string& part) {
    for (const std::string& name : repository.names(part)) repository.files.erase(name);
  }

  // The keys in the definition file of the node that runs the service, and those of the other node.
  Keys keys{key(0)}, standby_keys{key(0)};
  caf::actor service;
};

}  // namespace mainstay::services
