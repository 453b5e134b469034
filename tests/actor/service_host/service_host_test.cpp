#include "actors/service_host/service_host.hpp"

#include <filesystem>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "actors/service_host/hosted.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/record/author.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/record/rows.hpp"
#include "tests/actor/service_host/host_fixture.hpp"

namespace mainstay::service_host {
namespace {

using ::testing::HasSubstr;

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

TEST_F(ServiceHostTest, AServiceIsTheAuthorOfItsWritesWhomeverItNames) {
  start();
  pass(Millis{2'000});
  const auto posing = [](const char* key) {
    auto command = record::single(record::put_action("tally", key, json::Value::object()));
    command.operation = key;
    command.author = record::encode_author({record::AuthorKind::person, "manager"});
    return command;
  };
  EXPECT_TRUE(seen.self->commit(posing("committed")));
  seen.self->submit(2, posing("submitted"), Millis{1'000});
  seen.self->cluster().submit(posing("direct"), MonotonicTime::max(), [](const auto&) {});
  pass(Millis{200});
  stop(host);
  for (const char* key : {"all", "committed", "submitted", "direct"})
    EXPECT_EQ(backend.state->find_record("tally", key).value().author,
              record::encode_author({record::AuthorKind::service, "tally"}))
        << key;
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
  // Another epoch begins on node 2, but this host has not noticed it yet.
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

// The service runs on every node. A crash note records that it has crashed this node. The service
// has never been released from quarantine before.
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
  // A row that release 0.5 stored has no reason, but still keeps the service from starting.
  place(placement::quarantined(placed(), ""));
  pass(Millis{500});
  EXPECT_EQ(seen.made, 0);
  // The crash was reported, so the quarantine ends even if `releases` stays the same.
  placement::Placement row = placed();
  row.paused = false;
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

// A service that runs on another node, and would need the log from the index `from` if it moved
// here.
struct Standby final : Service {
  explicit Standby(std::uint64_t from) : Service{"vault", "vault", "1"}, from{from} {}
  kit::SupervisorSpec supervise(const ServiceEpoch&) const override { return {}; }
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

}  // namespace
}  // namespace mainstay::service_host
