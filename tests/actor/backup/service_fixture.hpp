// A test fixture that runs backup services for a single-node cluster. The cluster has a real store,
// and the repositories are in memory.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "actors/backup/settings.hpp"
#include "actors/service_host/hosted.hpp"
#include "actors/storage/log_holds.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/record/rows.hpp"
#include "tests/actor/backup/memory_storage.hpp"
#include "tests/actor/backup/store_cluster.hpp"
#include "tests/actor/kit/actor_fixture.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::services {

class ServiceTest : public fixtures::ActorTest {
 protected:
  ServiceTest() {
    for (const auto& [name, declaration] : service_host::collections()) declare(name, declaration);
    declare("orders", "{}");
  }

  void declare(const std::string& name, const std::string& declaration) {
    record::Action action;
    action.kind = record::ActionKind::declare;
    action.collection = record::system_collection::collections;
    action.key = name;
    action.value = Bytes{declaration};
    EXPECT_FALSE(cluster.run(record::single(std::move(action))).refused);
  }
  void put(const std::string& collection, const std::string& name, const json::Value& value) {
    EXPECT_FALSE(cluster.run(record::single(record::put_action(collection, name, value))).refused);
  }
  void order(const std::string& name) { put("orders", name, json::Value::object()); }

  // Starts a service. It runs on the test's cluster, unless `host` points to another one, such as a
  // copy.
  template <class Service>
  caf::actor run_service(const std::string& kind, const std::string& name, json::Object settings,
                         StoreCluster* host = nullptr) {
    const bool is_copy = host != nullptr && host != &cluster;
    StoreCluster& on = is_copy ? *host : cluster;
    const placement::Placement row{name, 1, "b", 1, false, 0, ""};
    on.run(record::single(
        record::put_action("hub-services", name, to_value(placement::services, row))));
    auto definition = std::make_shared<service_host::Definition>();
    definition->name = name;
    definition->kind = kind;
    definition->settings = json::Value::object(std::move(settings));
    if (definition->settings.find("repository") == nullptr)
      definition->settings.set("repository", json::Value::string("/memory"));
    definition->made_by.make = [this,
                                is_copy](service::Self& self) -> std::unique_ptr<service::Life> {
      struct Made final : service::Life {
        Made(service::Self& self, Outside outside) : actor{self, std::move(outside)} {}
        caf::behavior make_behavior() override { return actor.make_behavior(); }
        Service actor;
      };
      return std::make_unique<Made>(self, outside(is_copy));
    };
    service_host::HostedParts parts;
    parts.node = NodeId{1};
    parts.cluster = &on;
    parts.clock = &clock;
    parts.random = &random;
    parts.registry = &registry;
    parts.store = on.node.get();
    parts.hold_log = [this, is_copy](const std::string& who, std::uint64_t from) {
      if (!is_copy) holds.hold(who, from);
    };
    parts.threads = false;
    parts.sign = [](std::string_view text) { return "signed: " + std::string{text}; };
    return spawn<service_host::Hosted>(
        std::shared_ptr<const service_host::Definition>{definition},
        service_host::ServiceEpoch{1, std::make_shared<std::atomic<bool>>(false)}, parts);
  }
  Outside outside(bool is_copy) {
    Outside outside;
    outside.open_storage =
        [this, is_copy](
            const backup::StorageOptions& storage) -> Result<std::unique_ptr<backup::Storage>> {
      // A copy of the host can reach the repository even while the original cannot.
      if (is_copy) return std::make_unique<MemoryStorage>(repository, false);
      return storage_at(storage.endpoint.empty() ? storage.url
                                                 : storage.endpoint + "/" + storage.url);
    };
    outside.threads = false;
    outside.lists_repository = lists_repository;
    outside.left_free_bytes = 0;
    outside.replayed_max = replayed_max;
    outside.tracked_bytes_max = tracked_bytes_max;
    return outside;
  }

  virtual std::unique_ptr<backup::Storage> storage_at(const std::string& url) {
    return std::make_unique<MemoryStorage>(repositories[url]);
  }

  void pass(Millis time) {
    for (Millis passed{}; passed < time; passed += Millis{100}) {
      clock.passed += Millis{100};
      run_for(Millis{100});
    }
  }
  // Returns the field `member` of the service's row in `collection`. A string is returned as it is,
  // and any other value as JSON. The result is empty if the field is missing.
  std::string reported_in(const char* collection, const std::string& service,
                          const std::string& member) {
    const auto row = record::find_value(*cluster.view().value(), collection, service);
    const json::Value* found = row ? row->find(member) : nullptr;
    if (found == nullptr) return "";
    return found->is(json::Type::string) ? found->text() : json::to_text(*found);
  }

  api::ManualClock clock;
  StoreCluster cluster{clock};
  std::map<std::string, Repository> repositories;
  Repository& repository = repositories["/memory"];
  std::uint64_t tracked_bytes_max = Outside{}.tracked_bytes_max;
  std::uint64_t replayed_max = 100;
  bool lists_repository = false;
  SeededRandom random{1};
  metrics::Registry registry;
  storage::LogHolds holds;
};

}  // namespace mainstay::services
