#include "actors/service_host/service_host.hpp"

#include <filesystem>
#include <stdexcept>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "actors/service_host/hosted.hpp"
#include "runtime/placement/quarantine.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/record/rows.hpp"
#include "tests/actor/kit/actor_fixture.hpp"
#include "tests/unit/api/fake_backend.hpp"

namespace mainstay::service_host {
namespace {

using ::testing::HasSubstr;

// What the test sees of the services, and tells them.
struct Seen {
  service::Self* self = nullptr;
  int alive = 0;
  int made = 0;
  std::vector<std::string> changes;  // "start", or keys
  bool throws = false;
  bool has_bad_timer = false;
  bool submits = false;  // It writes with submit(), and throws if that fails.
  Result<record::Outcome> finished;
  std::vector<service::Submitted> submitted;
  std::vector<service::Reached> reached;
};

// Counts every order once: tally/all = {"n": …}.
class Tally {
 public:
  Tally(service::Self& self, Seen& seen) : self_{self}, seen_{seen} {
    seen_.self = &self;
    ++seen_.made;
    if (seen_.throws) throw std::runtime_error{"planted"};
    ++seen_.alive;
  }
  ~Tally() { --seen_.alive; }

  caf::behavior make_behavior() {
    self_.follow({"orders"});
    if (seen_.has_bad_timer) self_.set_timer("bad", Millis{0});
    self_.reach(7, Millis{1'000});
    return {
        [this](const service::Changes& changes) { on_changes(changes); },
        [this](const service::Submitted& done) {
          seen_.submitted.push_back(done);
          if (seen_.submits) service::must(done.outcome);
        },
        [this](const service::Reached& done) { seen_.reached.push_back(done); },
        [](const service::Timer&) { throw std::runtime_error{"planted"}; },
    };
  }

 private:
  void on_changes(const service::Changes& changes) {
    if (changes.from_start) seen_.changes.push_back("start");
    for (const service::Change& change : changes.changes) seen_.changes.push_back(change.key);
    record::Command command;
    {
      const auto view = self_.view().value();
      const json::Value known =
          record::find_value(*view, "tally", "all").value_or(json::Value::object());
      record::RowReader in{known, "a tally"};
      const std::uint64_t sum = in.number("n") + changes.changes.size();
      command = record::single(record::put_action(
          "tally", "all", json::Value::object({{"n", json::Value::number(sum)}})));
    }
    if (seen_.submits) return self_.submit(1, std::move(command), Millis{1'000});
    seen_.finished = self_.finish(changes, std::move(command));
  }

  service::Self& self_;
  Seen& seen_;
};

class ServiceHostTest : public testing::ActorTest {
 protected:
  ServiceHostTest() {
    backend.declare("orders");
    backend.declare("tally");
    backend.cluster_view.self = backend.cluster_view.leader = NodeId{1};
    backend.cluster_view.role = "leader";
    backend.cluster_view.members.emplace_back().id = NodeId{1};
    define();
    parts.collections = collections();
    parts.again_after = Millis{30'000};
    parts.node = NodeId{1};
    parts.boot = BootId{7};
    parts.cluster = &backend;
    parts.clock = &clock;
    parts.statuses = statuses;
    parts.registry = &registry;
    HostedParts hosted{
        NodeId{1}, &backend,
        &clock,    &random,
        &registry, [this](const std::string& name, std::uint64_t from) {
                         holds[name] = from; },
        false};
    parts.services = services_of([this] { return definitions; }, std::move(hosted));
  }

  // As its file says it now.
  void define(bool everywhere = false, const std::string& hash = "1") {
    Definition definition;
    definition.name = "tally";
    definition.kind = "tally";
    definition.hash = hash;
    definition.library = library;
    definition.shards = shards;
    definition.everywhere = everywhere;
    definition.restarts = {3, Millis{60'000}};
    definition.made_by.make = [this](service::Self& self) -> std::unique_ptr<service::Life> {
      struct Made final : service::Life {
        Made(service::Self& self, Seen& seen) : tally{self, seen} {}
        caf::behavior make_behavior() override { return tally.make_behavior(); }
        Tally tally;
      };
      return std::make_unique<Made>(self, seen);
    };
    auto next = std::make_shared<Definitions>();
    next->usable.push_back(std::make_shared<const Definition>(std::move(definition)));
    definitions = std::move(next);
  }
  void start() { host = spawn<ServiceHost>(parts); }
  // Actors and the cluster have one time.
  void pass(Millis time) {
    for (Millis passed{0}; passed < time; passed += Millis{50}) {
      clock.passed += Millis{50};
      run_for(Millis{50});
      backend.wake();
    }
  }
  void put(const std::string& collection, const std::string& key, const json::Value& value) {
    auto command = record::single(record::put_action(collection, key, value));
    command.operation = backend.make_operation_id();
    ASSERT_FALSE(backend.apply(std::move(command)).refused);
  }
  void order(const std::string& key) { put("orders", key, json::Value::object()); }
  std::string tally() {
    const auto row = record::find_value(*backend.state, "tally", "all");
    return row ? json::to_text(*row) : "";
  }
  placement::Placement placed() {
    const auto row = record::find_value(*backend.state, "hub-services", "tally");
    return row ? placement::placement_of(placement::services, *row).value()
               : placement::Placement{};
  }
  void place(const placement::Placement& row) {
    put("hub-services", "tally", to_value(placement::services, row));
  }
  std::string state() { return statuses->get()->empty() ? "" : to_string(statuses->get()->at(0)); }
  static std::string to_string(const kit::ChildStatus& status) {
    return status.name + " " + std::string{kit::to_string(status.state)};
  }

  api::ManualClock clock;
  api::FakeBackend backend{clock};
  SeededRandom random{1};
  metrics::Registry registry;
  Seen seen;
  std::string library;
  std::uint32_t shards = 1;
  std::map<std::string, std::uint64_t> holds;
  DefinitionsPtr definitions;
  std::shared_ptr<Statuses> statuses = std::make_shared<Statuses>();
  HostParts parts;
  caf::actor host;
};

TEST_F(ServiceHostTest, ReportsTheAnnouncementOnlyWhenTheClusterKnowsTheService) {
  std::vector<bool> was_known;
  parts.on_announced = [&] {
    was_known.push_back(
        record::find_value(*backend.state, placement::services.nodes, "1").has_value());
  };
  backend.is_started = false;
  start();
  pass(Millis{500});
  EXPECT_TRUE(was_known.empty());
  backend.is_started = true;
  pass(Millis{200});
  stop(host);
  EXPECT_THAT(was_known,
              ::testing::AllOf(::testing::SizeIs(::testing::Gt(1U)), ::testing::Each(true)));
}

TEST_F(ServiceHostTest, CreatesMissingCollectionsAndChangesOnlyItsOwn) {
  for (const char* name : {"orders", "items", "hub-own"})
    parts.collections.emplace_back(name, R"({"description":"built in"})");
  for (const char* name : {"orders", "hub-own"})
    backend.declare(name, R"({"description":"stored"})");
  const auto description = [this](const char* name) {
    return text_of(record::find_value(*backend.state, "_collections", name).value_or(json::Value{}),
                   "description");
  };
  start();
  pass(Millis{2'000});
  EXPECT_EQ(seen.alive, 1);
  auto removal = record::single({record::ActionKind::undeclare, "_collections", "items", {}});
  removal.operation = "remove";
  EXPECT_FALSE(backend.apply(removal).refused);
  define(false, "2");
  pass(Millis{500});
  stop(host);
  EXPECT_EQ(description("orders"), "stored");
  EXPECT_EQ(description("items"), "built in");
  EXPECT_EQ(description("hub-own"), "built in");
}

TEST_F(ServiceHostTest, RunsAServiceOnlyInThePrimaryRegionAndFromTheStartAfterAMove) {
  backend.cluster_view.cluster_version = record::regions_version;
  const auto apply = [this](record::Command command) {
    command.operation = backend.make_operation_id();
    const record::Outcome outcome = backend.apply(std::move(command));
    EXPECT_FALSE(outcome.refused) << outcome.detail;
    pass(Millis{2'000});
  };
  start();
  pass(Millis{2'000});
  apply(record::pair_regions("north", "south"));
  order("a");
  pass(Millis{500});
  EXPECT_THAT(seen.changes, ::testing::ElementsAre("start", "a"));
  record::Counters counters = backend.state->counters();
  const record::Revision copied = std::exchange(counters.revision, record::restored_revisions);
  backend.state->set_counters(counters);
  apply(record::join_region("south", copied));
  EXPECT_EQ(seen.alive, 0);
  order("b");
  apply(record::remove_region());
  stop(host);
  EXPECT_THAT(seen.changes, ::testing::ElementsAre("start", "a", "start"));
}

TEST_F(ServiceHostTest, ReportsAnInvalidDefinitionUntilItIsCorrected) {
  auto invalid = std::make_shared<Definitions>(*definitions);
  invalid->mistakes = {{"other", "library 'gone.so' cannot be loaded"}, {"tally", "unknown field"}};
  definitions = invalid;
  const auto failures = [this] {
    std::vector<std::string> all;
    const auto shown = statuses->get();
    for (const kit::ChildStatus& status : *shown)
      if (status.state == kit::ChildState::failed)
        all.push_back(status.name + ": " + status.last_end);
    return all;
  };
  start();
  pass(Millis{2'500});
  EXPECT_THAT(failures(),
              ::testing::ElementsAre(
                  HasSubstr("other (definition): the service cannot run on this node: library"),
                  HasSubstr("tally (definition): the service keeps its last valid definition")));
  define();
  pass(Millis{2'500});
  EXPECT_THAT(failures(), ::testing::IsEmpty());
  stop(host);
}

TEST_F(ServiceHostTest, AFullDiskDoesNotKeepTheNodeFromBecomingReady) {
  bool announced = false;
  parts.on_announced = [&announced] { announced = true; };
  backend.is_full = true;
  start();
  pass(Millis{200});
  EXPECT_TRUE(announced);
  stop(host);
}

TEST_F(ServiceHostTest, AServiceFollowsChangesAndFinishesEachOnce) {
  order("A");
  start();
  pass(Millis{2'500});
  EXPECT_EQ(placed().node, 1u);
  EXPECT_EQ(seen.changes, (std::vector<std::string>{"start"})) << "what was before is looked at";
  EXPECT_EQ(state(), "tally running");
  order("B");
  order("C");
  put("tally", "other", json::Value::object());
  pass(Millis{500});
  EXPECT_EQ(tally(), R"({"n":2})");
  stop(host);
  pass(Millis{200});
  EXPECT_EQ(seen.alive, 0);
  order("D");
  parts.boot = BootId{8};
  start();
  pass(Millis{1'500});
  EXPECT_EQ(tally(), R"({"n":3})") << "it goes on behind what is finished";
  EXPECT_EQ(placed().epoch, 2u);
  ASSERT_FALSE(seen.reached.empty());
  EXPECT_EQ(seen.reached[0].ticket, 7u);
  EXPECT_TRUE(seen.reached[0].reached);
}

TEST_F(ServiceHostTest, NothingStartsOnceTheNodeIsStopping) {
  parts.node_stopping = std::make_shared<std::atomic<bool>>(true);
  start();
  pass(Millis{2'500});
  EXPECT_FALSE(backend.state->find_collection("hub-services"));
  EXPECT_EQ(seen.made, 0);
  stop(host);
  pass(Millis{200});
}

TEST_F(ServiceHostTest, WhoeverWasReplacedCannotFinish) {
  start();
  pass(Millis{1'500});
  backend.cluster_view.role = "follower";
  // Another tenure began, and the host has not seen it yet.
  placement::Placement row = placed();
  row.epoch += 1;
  row.node = 2;
  order("B");
  place(row);
  backend.wake();
  run_for(Millis{10});
  ASSERT_TRUE(seen.finished);
  EXPECT_EQ(seen.finished->refused, Errc::precondition_failed);
  EXPECT_EQ(tally(), R"({"n":0})");
  pass(Millis{500});
  EXPECT_EQ(seen.alive, 0);
}

TEST_F(ServiceHostTest, OneThatThrowsIsShownAsFailedAndTriedAgain) {
  seen.throws = true;
  start();
  pass(Millis{3'500});
  EXPECT_EQ(seen.made, 4) << "as often as its budget allows";
  EXPECT_EQ(state(), "tally failed");
  EXPECT_THAT(statuses->get()->at(0).last_end, HasSubstr("planted"));
  const auto row = record::find_value(*backend.state, "hub-service-nodes", "1").value();
  const auto node = placement::node_of(placement::services, row).value();
  EXPECT_EQ(node.candidates.at(0).state, "failed");
  EXPECT_THAT(node.candidates.at(0).detail, HasSubstr("planted"));
  EXPECT_THAT(registry.text(), HasSubstr(R"(mainstay_service_down{service="tally"} 1)"));
  seen.throws = false;
  pass(Millis{32'000});
  EXPECT_EQ(state(), "tally running");
  EXPECT_THAT(registry.text(), HasSubstr(R"(mainstay_service_down{service="tally"} 0)"));
}

TEST_F(ServiceHostTest, OneThatRunsEverywhereNeedsNoPlaceAndCanBePaused) {
  backend.cluster_view.role = "follower";
  define(true);
  start();
  pass(Millis{1'500});
  EXPECT_EQ(seen.alive, 1);
  EXPECT_EQ(placed().node, 0u);
  EXPECT_TRUE(record::find_value(*backend.state, "hub-service-positions", "tally/1"));
  placement::Placement row;
  row.name = "tally";
  row.paused = true;
  place(row);
  pass(Millis{500});
  EXPECT_EQ(seen.alive, 0);
  row.paused = false;
  place(row);
  pass(Millis{500});
  EXPECT_EQ(seen.alive, 1);
}

TEST_F(ServiceHostTest, AChangedDefinitionStartsItAnew) {
  start();
  pass(Millis{1'500});
  pass(Millis{1'500});
  EXPECT_EQ(seen.made, 1);
  define(false, "2");
  pass(Millis{1'500});
  EXPECT_EQ(seen.made, 2);
  EXPECT_EQ(seen.alive, 1);
}

TEST_F(ServiceHostTest, ChangesThatCannotBeFinishedComeAgain) {
  start();
  pass(Millis{1'500});
  backend.refusal = Error{Errc::busy, "later"};
  order("B");
  pass(Millis{200});
  EXPECT_FALSE(seen.finished);
  backend.refusal.reset();
  pass(Millis{1'500});
  EXPECT_EQ(tally(), R"({"n":1})");
}

TEST_F(ServiceHostTest, AServiceWithoutProgressShowsItsLagAndIsStuck) {
  start();
  pass(Millis{1'500});
  backend.lost_collection = "tally";
  order("B");
  pass(Millis{35'000});
  const auto row = record::find_value(*backend.state, "hub-service-nodes", "1").value();
  const auto progress = placement::node_of(placement::services, row)->candidates.at(0).progress;
  EXPECT_GE(progress.lag_seconds, 30U);
  EXPECT_THAT(progress.stuck, HasSubstr("outcome_unknown"));
  EXPECT_THAT(registry.text(), HasSubstr(R"(mainstay_service_stuck{service="tally"} 1)"));
  backend.lost_collection.clear();
  pass(Millis{3'000});
  EXPECT_EQ(tally(), R"({"n":1})") << "an outage makes no dead letter";
  EXPECT_THAT(registry.text(), HasSubstr(R"(mainstay_service_lag_seconds{service="tally"} 0)"));
}

TEST_F(ServiceHostTest, AnOutageDuringASubmitMakesNoDeadLetter) {
  start();
  pass(Millis{1'500});
  seen.submits = true;
  backend.lost_collection = "tally";
  order("B");
  pass(Millis{3'000});
  EXPECT_GE(seen.submitted.size(), 3U);
  EXPECT_EQ(cluster::dead_letters::count(*backend.state, "tally"), 0U);
}

TEST_F(ServiceHostTest, OneThatRunsEverywhereIsStuckOnANodeWithoutALeader) {
  define(true);
  start();
  pass(Millis{1'500});
  backend.cluster_view.leader = NodeId{};
  pass(Millis{7'000});
  EXPECT_THAT(registry.text(), HasSubstr(R"(mainstay_service_stuck{service="tally"} 1)"));
  backend.cluster_view.leader = NodeId{1};
  pass(Millis{1'500});
  EXPECT_THAT(registry.text(), HasSubstr(R"(mainstay_service_stuck{service="tally"} 0)"));
}

// The service runs on each node, and crashed this one before it had ever been released.
class CrashedServiceTest : public ServiceHostTest {
 protected:
  CrashedServiceTest() {
    define(true);
    std::filesystem::create_directories(note.parent_path());
    EXPECT_TRUE(sys::write_file_durably(note, "running 0 new\nSIGSEGV"));
    parts.crashes = &notes.emplace(data, "service");
  }
  ~CrashedServiceTest() override { std::filesystem::remove_all(data); }

  sys::Path data = std::filesystem::temp_directory_path() / ("host-" + std::to_string(getpid()));
  sys::Path note = data / "crashes" / "service.tally";
  std::optional<sys::CrashNotes> notes;
};

TEST_F(CrashedServiceTest, DoesNotStartUntilItIsReleased) {
  backend.lost_collection = "hub-services";
  start();
  pass(Millis{1'500});
  EXPECT_EQ(state(), "tally quarantined") << "even while the cluster cannot be told";
  backend.lost_collection.clear();
  pass(Millis{500});
  EXPECT_EQ(placement::quarantine_of(placed()), "its code crashed node 1 with SIGSEGV");
  EXPECT_THAT(registry.text(), HasSubstr(R"(mainstay_service_quarantined{service="tally"} 1)"));
  EXPECT_THAT(registry.text(), HasSubstr(R"(mainstay_service_down{service="tally"} 1)"));
  EXPECT_EQ(seen.made, 0);
  place(placement::quarantined(placed(), ""));  // as a leader of release 0.5 rewrites it
  pass(Millis{500});
  placement::Placement row = placed();
  EXPECT_THAT(row.quarantine, HasSubstr("SIGSEGV"));
  row.paused = false;  // as a node of release 0.5 resumes it
  place(row);
  pass(Millis{500});
  EXPECT_EQ(seen.alive, 1);
  EXPECT_FALSE(std::filesystem::exists(note));
}

TEST_F(CrashedServiceTest, ACrashFromBeforeTheLastReleaseIsForgotten) {
  backend.declare("hub-services");
  placement::Placement row;
  row.name = "tally";
  row.releases = 1;
  place(row);
  start();
  pass(Millis{1'500});
  EXPECT_EQ(seen.alive, 1);
}

// One that runs elsewhere.
struct Standby final : Service {
  explicit Standby(std::uint64_t from) : Service{"vault", "vault", "1"}, from{from} {}
  kit::SupervisorSpec supervise(const Tenure&) const override { return {}; }
  std::uint64_t needs_log_from(const record::StateReader&) const override { return from; }
  const std::uint64_t from;
};

TEST_F(ServiceHostTest, TheLogIsHeldForServicesThatMayComeHere) {
  backend.cluster_view.role = "follower";
  auto services = std::make_shared<Services>();
  for (const std::uint64_t from : {0, 9, 7, 8})
    services->usable.push_back(std::make_shared<const Standby>(from));
  parts.services = [&services] { return services; };
  std::uint64_t held = 0;
  parts.hold_log = [&held](std::uint64_t from) { held = from; };
  start();
  pass(Millis{1'500});
  EXPECT_EQ(held, 7U);
  services = std::make_shared<Services>();
  pass(Millis{6'000});
  EXPECT_EQ(held, 0U);
  stop(host);
}

class SupervisionTest : public ServiceHostTest {
 protected:
  void run_service() {
    start();
    pass(Millis{2'500});
  }
  placement::Candidate candidate() {
    const auto row = record::find_value(*backend.state, "hub-service-nodes", "1").value();
    return placement::node_of(placement::services, row).value().candidates.at(0);
  }
  void pause() {
    placement::Placement row = placed();
    row.paused = true;
    place(row);
    pass(Millis{500});
  }
  Result<record::Outcome> write_through(cluster::Cluster& cluster) {
    auto command = record::single(record::put_action("tally", "child", json::Value::object()));
    command.operation = cluster.make_operation_id();
    Result<record::Outcome> outcome;
    cluster.submit(std::move(command), clock.monotonic() + Millis{1'000},
                   [&outcome](auto given) { outcome = std::move(given); });
    settle();
    return outcome;
  }
};

TEST_F(SupervisionTest, ChildrenAreShownAndFencedAndEndWithTheirService) {
  run_service();
  const caf::actor child = seen.self->spawn([] { return caf::behavior{[](int) {}}; });
  supervision_of(*seen.self).show_worker({4711});
  cluster::Cluster& lent = seen.self->cluster();
  pass(Millis{200});
  ASSERT_EQ(parts.branches->get()->size(), 2U);
  EXPECT_EQ(parts.branches->get()->at(0).pid, 4711U);
  EXPECT_EQ(parts.branches->get()->at(1).supervisor, "tally");
  EXPECT_FALSE(write_through(lent).value().refused);
  placement::Placement row = placed();
  row.epoch += 1;
  place(row);
  EXPECT_EQ(write_through(lent).value().refused, Errc::precondition_failed);
  EXPECT_EQ(seen.alive, 0) << "before the host has looked";
  EXPECT_FALSE(alive(child));
  EXPECT_FALSE(write_through(lent));
}

TEST_F(SupervisionTest, AViewIsReleasedWithItsServiceEvenInTheMiddleOfAScan) {
  library = "libtally.so";
  define();
  for (int i = 0; i < 200; ++i) order(std::to_string(i));
  run_service();
  const auto holders = backend.state.use_count();
  const auto view = seen.self->view().value();
  EXPECT_EQ(backend.state.use_count(), holders + 1);
  std::vector<std::string> keys;
  view->scan_records("orders", "", "", [&](std::string_view key, const record::Record&) {
    if (keys.empty()) pause();
    EXPECT_EQ(backend.state.use_count(), holders);
    keys.emplace_back(key);
    return true;
  });
  EXPECT_EQ(keys.size(), 200U);
  EXPECT_EQ(std::ranges::adjacent_find(keys, std::greater_equal<>{}), keys.end());
}

TEST_F(SupervisionTest, AFailingTimerBacksOffWhileChangesGoOn) {
  seen.has_bad_timer = true;
  run_service();
  pass(Millis{40'000});
  order("A");
  pass(Millis{500});
  EXPECT_EQ(tally(), R"({"n":1})");
  EXPECT_LT(seen.made, 9);
  EXPECT_THAT(candidate().progress.stuck, HasSubstr("timer 'bad' keeps failing: planted"));
}

TEST_F(SupervisionTest, ReplacedTimersLeaveNothingInTheClock) {
  run_service();
  const auto& schedule = dynamic_cast<caf::detail::test_actor_clock&>(system().clock()).schedule();
  const std::size_t before = schedule.size();
  for (int minutes = 1'000; minutes > 0; --minutes)
    seen.self->set_timer("watchdog", std::chrono::minutes{minutes});
  EXPECT_EQ(schedule.size(), before + 1);
}

TEST_F(SupervisionTest, ANodeDeclinesAFailedServiceUntilAnOperatorActs) {
  seen.throws = true;
  run_service();
  EXPECT_THAT(candidate().declines, HasSubstr("planted"));
  pause();
  EXPECT_EQ(candidate().declines, "");
}

TEST_F(SupervisionTest, EachShardRunsAndFollowsThePauseOfTheFirst) {
  shards = 3;
  define();
  run_service();
  definitions = std::make_shared<Definitions>(*definitions);
  pass(Millis{500});
  EXPECT_EQ(seen.made, 3);
  EXPECT_EQ(seen.self->service(), "tally.2");
  pause();
  EXPECT_EQ(seen.alive, 0);
}

// An adapter whose worker receives nothing while it hangs.
struct Hanging final : Service {
  struct Deaf final : caf::event_based_actor {
    Deaf(caf::actor_config& config, const bool* flag) : event_based_actor{config}, hangs{flag} {}
    using event_based_actor::enqueue;
    void enqueue(caf::mailbox_element_ptr message, caf::execution_unit* from) override {
      if (!*hangs) event_based_actor::enqueue(std::move(message), from);
    }
    caf::behavior make_behavior() override {
      return {[](int) {}};
    }
    const bool* hangs;
  };

  Hanging() : Service{"tally", "tally", "1"} {}
  kit::SupervisorSpec supervise(const Tenure&) const override {
    kit::SupervisorSpec spec;
    kit::ChildSpec& child = spec.children.emplace_back();
    child.answers_within = Millis{500};
    child.start = [this](kit::StartContext& context) -> Result<caf::actor> {
      return workers.emplace_back(context.spawn<Deaf>(&hangs));
    };
    return spec;
  }
  bool hangs = true;
  mutable std::vector<caf::actor> workers;
};

TEST_F(SupervisionTest, AHungAdapterIsReplacedTwiceUnderNewEpochs) {
  const auto hanging = std::make_shared<Hanging>();
  parts.statuses = nullptr;
  parts.services = [all = std::make_shared<Services>(Services{{hanging}, {}})] { return all; };
  start();
  pass(Millis{40'000});
  EXPECT_EQ(hanging->workers.size(), 3U);
  EXPECT_EQ(placed().epoch, 3U);
  EXPECT_THAT(candidate().declines, HasSubstr("still hang"));
  hanging->hangs = false;
  for (const caf::actor& worker : std::exchange(hanging->workers, {})) stop(worker);
}

}  // namespace
}  // namespace mainstay::service_host
