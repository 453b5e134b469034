#include "actors/gateway/node_backend.hpp"

#include <thread>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/actor/storage/storage_fixture.hpp"

namespace mainstay::gateway {
namespace {

class StillClock final : public sys::Clock {
 public:
  MonotonicTime monotonic() const override { return now; }
  WallTime wall() const override { return WallTime{Millis{1000}}; }

  MonotonicTime now{Millis{1}};
};

// Runs a NodeBackend without a gateway, so submitted requests stay in the inbox.
class NodeBackendTest : public ::testing::Test {
 protected:
  NodeBackendTest() {
    state->formed = true;
    BackendParts parts;
    parts.node = NodeId{1};
    parts.boot = BootId{7};
    parts.inbox = inbox;
    parts.admission = admission;
    parts.state = state;
    parts.view = view;
    parts.storage = storage;
    parts.overview = overview;
    parts.services = services;
    parts.release = "0.5.0";
    parts.forms = forms;
    parts.administer = [this](const api::AdminCommand&, MonotonicTime, const auto& done) {
      ++administered;
      done("done");
    };
    parts.store = &*store;
    parts.metrics = &metrics;
    parts.clock = &clock;
    backend.emplace(std::move(parts));
  }

  std::string barrier(api::ReadNeed need) {
    std::string ended = "waits";
    backend->read_barrier(need, deadline, [&ended](Result<void> result) {
      ended = result ? "done" : std::string{to_string(result.error().code)};
    });
    return ended;
  }
  std::string wait(record::Revision after) {
    std::string ended = "waits";
    backend->wait_revision(after, deadline, [&ended](Result<record::Revision> revision) {
      ended = revision ? std::to_string(*revision) : std::string{to_string(revision.error().code)};
    });
    return ended;
  }
  std::string submit(record::Command command) {
    std::string ended = "waits";
    backend->submit(std::move(command), deadline, [&ended](Result<record::Outcome> outcome) {
      ended = !outcome           ? std::string{to_string(outcome.error().code)}
              : outcome->refused ? "refused: " + outcome->detail
                                 : "done";
    });
    return ended;
  }
  static record::Command command_of(record::ActionKind kind, const std::string& collection) {
    return record::single({kind, collection, "key", Bytes{std::string{"{}"}}});
  }

  // Applies a command directly as a log entry, without the backend's checks. An earlier release or
  // another node could have proposed such an entry.
  void apply(record::Command command) {
    const record::Batch batch{NodeId{1}, BootId{7}, ++applied, {std::move(command)}};
    consensus::Entry entry;
    entry.index = applied;
    entry.term = 1;
    entry.kind = consensus::EntryKind::batch;
    entry.payload = Bytes{wire::encode_log_batch(1000, {Bytes{wire::encode(batch)}})};
    ASSERT_TRUE(store->records().apply(std::vector{entry}));
  }
  void declare(const std::string& name, const std::string& declaration) {
    record::Command command =
        record::single({record::ActionKind::declare, record::system_collection::collections, name,
                        Bytes{declaration}});
    command.operation = "declare-" + name;
    apply(std::move(command));
  }

  storage::TestStore store{1};
  std::uint64_t applied = 0;
  StillClock clock;
  metrics::NodeMetrics metrics{"test"};
  std::shared_ptr<Inbox> inbox = std::make_shared<Inbox>([] {});
  std::shared_ptr<Admission> admission = std::make_shared<Admission>();
  std::shared_ptr<NodeState> state = std::make_shared<NodeState>();
  std::shared_ptr<replica::Published<replica::View>> view =
      std::make_shared<replica::Published<replica::View>>();
  std::shared_ptr<replica::Published<metrics::Overview>> overview =
      std::make_shared<replica::Published<metrics::Overview>>();
  std::shared_ptr<replica::Published<std::vector<kit::ChildStatus>>> services =
      std::make_shared<replica::Published<std::vector<kit::ChildStatus>>>();
  std::shared_ptr<storage::SharedState> storage = std::make_shared<storage::SharedState>();
  const MonotonicTime deadline{Millis{100}};
  // The record forms of the cluster versions 2 to 6. The last one reports every record as
  // impossible to represent in version 5.
  const std::array<record::RecordForm, 5> forms{
      record::same_form, record::same_form, record::same_form, record::same_form,
      record::RecordForm{[](record::Record&, NodeId) {}, [](record::Record&) { return true; }}};
  int administered = 0;
  std::optional<NodeBackend> backend;
};

TEST_F(NodeBackendTest, LivenessFailsIfTheSupervisorIsSilentForAMinute) {
  const auto failure_after = [this](Millis time) {
    replica::View now;
    now.published = clock.now += time;
    view->set(std::make_shared<const replica::View>(now));
    const api::Check last = backend->liveness().back();
    return last.ok ? "" : last.name;
  };
  EXPECT_EQ(failure_after(Millis{600'000}), "") << "it has not started yet";
  state->supervised = clock.now;
  EXPECT_EQ(failure_after(Millis{59'000}), "");
  EXPECT_EQ(failure_after(Millis{2'000}), "supervisor");
  state->supervised = clock.now;
  EXPECT_EQ(failure_after(Millis{1'000}), "");
}

TEST_F(NodeBackendTest, LivenessFailsIfNothingIsAppliedForAMinute) {
  replica::View now;
  now.status.commit = 10;
  const auto live_after = [&](Millis time) {
    clock.now += time;
    now.published = clock.now;
    view->set(std::make_shared<const replica::View>(now));
    return backend->liveness().back().ok;
  };
  EXPECT_TRUE(live_after(Millis{600'000})) << "the wait has only just been seen";
  EXPECT_TRUE(live_after(Millis{59'000}));
  storage->applied = 1;
  EXPECT_TRUE(live_after(Millis{59'000})) << "slow, but it makes progress";
  EXPECT_FALSE(live_after(Millis{60'000}));
  now.participation.needs_snapshot = true;
  EXPECT_TRUE(live_after(Millis{60'000}));
  now.participation.needs_snapshot = false;
  storage->applied = 10;
  EXPECT_TRUE(live_after(Millis{60'000}));
  EXPECT_TRUE(live_after(Millis{60'000})) << "there is nothing to apply";
}

TEST_F(NodeBackendTest, AFullBulkQueueRejectsOnlyBulkRequests) {
  using requests::WriteClass;
  admission->set_full(WriteClass::bulk, true);
  EXPECT_EQ(backend->admit_write(api::WriteSize::bulk).error().code, Errc::busy);
  EXPECT_TRUE(backend->admit_write(api::WriteSize::small));
  for (const auto& [collection, queue] : {std::pair{"orders", WriteClass::hosted},
                                          {"hub-nodes", WriteClass::control},
                                          {"_audit", WriteClass::control}}) {
    EXPECT_EQ(submit(command_of(record::ActionKind::put, collection)), "waits");
    EXPECT_EQ(inbox->take().writes.at(0).write_class, queue);
  }
  clock.now += Millis{5000};
  EXPECT_FALSE(backend->admit_write(api::WriteSize::bulk));
  const std::string_view names[] = {"mainstay_overload_seconds"};
  EXPECT_EQ(backend->samples(names).at("mainstay_overload_seconds"), 5);
}

TEST_F(NodeBackendTest, ATransactionOfManyActionsIsBulkWorkAndLeavesRoomForOthers) {
  const auto is_rejected = [this](std::size_t actions) {
    record::Command command = command_of(record::ActionKind::put, "orders");
    command.actions = std::vector(actions, command.actions.front());
    const auto rejected = std::make_shared<bool>(false);
    backend->submit_for_client(api::WriteSize::small, command, deadline,
                               [rejected](const auto& outcome) {
                                 *rejected = !outcome && outcome.error().code == Errc::busy;
                               });
    return *rejected;
  };
  EXPECT_FALSE(is_rejected(100));
  EXPECT_EQ(inbox->take().writes.at(0).write_class, requests::WriteClass::bulk);
  admission->set_full(requests::WriteClass::bulk, true);
  EXPECT_TRUE(is_rejected(100));
  admission->set_full(requests::WriteClass::bulk, false);
  ASSERT_TRUE(admission->enter(limits::gateway_buffer_bytes_max / 8 * 7));
  EXPECT_TRUE(is_rejected(100));
  EXPECT_FALSE(is_rejected(1));
}

TEST_F(NodeBackendTest, AWriteIsBriefOnceItIsKnownThatNoSchemaChecksIt) {
  const auto briefly = [this](const std::string& collection) {
    record::Command command = command_of(record::ActionKind::put, collection);
    std::function<void(Result<record::Outcome>)> done = [](const auto&) { ADD_FAILURE(); };
    const bool taken = backend->submit_briefly(command, deadline, done);
    EXPECT_EQ(inbox->take().writes.size(), taken ? 1U : 0U);
    EXPECT_TRUE(taken || (done && command.actions.size() == 1)) << "both are left for submit()";
    return taken;
  };
  const auto slowly = [this](const std::string& collection) {
    EXPECT_EQ(submit(command_of(record::ActionKind::put, collection)), "waits");
    inbox->take();
  };
  const std::string checked = R"({"schema":{"type":"object"}})";
  declare("free", "{}");
  declare("checked", checked);
  EXPECT_FALSE(briefly("free")) << "its declaration has not been read yet";
  slowly("free");
  slowly("checked");
  EXPECT_TRUE(briefly("free"));
  EXPECT_FALSE(briefly("checked"));
  storage->suspect = true;
  EXPECT_FALSE(briefly("free")) << "submit() refuses it";
  storage->suspect = false;
  record::Command again =
      record::single({record::ActionKind::declare, record::system_collection::collections, "free",
                      Bytes{checked}});
  again.operation = "again";
  apply(std::move(again));
  EXPECT_FALSE(briefly("free"));
}

TEST_F(NodeBackendTest, ASessionReadWaitsOnlyForWhatIsNotAppliedHere) {
  storage->revision = 5;
  EXPECT_EQ(barrier({api::ReadLevel::session, 0}), "done");
  EXPECT_EQ(barrier({api::ReadLevel::session, 5}), "done");
  EXPECT_EQ(admission->requests(), 0u);
  EXPECT_EQ(barrier({api::ReadLevel::session, 6}), "waits");
  const Inbox::Items items = inbox->take();
  ASSERT_EQ(items.revisions.size(), 1u);
  EXPECT_EQ(items.revisions[0].after, 5u);
  EXPECT_FALSE(items.revisions[0].feed);
  EXPECT_EQ(items.revisions[0].deadline, deadline);
  EXPECT_EQ(admission->requests(), 1u) << "a read is a request, and a drain waits for it";
}

TEST_F(NodeBackendTest, ALocalReadWaitsForNothingAndALinearizableOneForARound) {
  EXPECT_EQ(barrier({api::ReadLevel::local, 0}), "done");
  EXPECT_EQ(barrier({api::ReadLevel::linearizable, 0}), "waits");
  EXPECT_EQ(inbox->take().reads.size(), 1u);
}

TEST_F(NodeBackendTest, AFeedWaitsForWhatIsNewAndEndsWhenTheNodeStops) {
  storage->revision = 5;
  EXPECT_EQ(wait(4), "5");
  EXPECT_EQ(wait(5), "waits");
  EXPECT_TRUE(inbox->take().revisions.at(0).feed);
  EXPECT_EQ(admission->requests(), 0u) << "a drain does not wait for feeds";
  EXPECT_EQ(admission->feeds(), 1u);
  state->draining = true;
  EXPECT_EQ(wait(5), "not_ready");
}

TEST_F(NodeBackendTest, APacedFeedWaitsAlthoughThereIsSomethingNew) {
  storage->revision = 5;
  admission->pace_feeds(true);
  EXPECT_EQ(wait(4), "waits");
}

TEST_F(NodeBackendTest, FeedsAreBounded) {
  for (std::size_t i = 0; i < limits::gateway_feeds_max; ++i) ASSERT_TRUE(admission->enter_feed());
  EXPECT_EQ(wait(5), "busy");
  EXPECT_EQ(admission->feeds(), limits::gateway_feeds_max);
}

TEST_F(NodeBackendTest, ANodeShortOfDiskSpaceLeavesItToTheLeaderWhatIsRefused) {
  storage->disk_low = true;
  EXPECT_EQ(submit(command_of(record::ActionKind::put, "orders")), "waits");
  EXPECT_EQ(inbox->take().writes.size(), 1u);
}

TEST_F(NodeBackendTest, WaitingCommandsCountWithEverythingTheyHold) {
  record::Command command = command_of(record::ActionKind::put, "orders");
  command.actions[0].value = Bytes{std::string(1000, ' ')};
  record::RecordCheck& check = command.checks.emplace_back();
  check.condition.fields.push_back({"/a", Bytes{std::string(500, ' ')}});
  ASSERT_EQ(submit(command), "waits");
  EXPECT_GE(admission->bytes(), 1500u);
  EXPECT_LT(admission->bytes(), 2500u);
}

// The collection has an expensive pattern, which was declared before such patterns were rejected. A
// write that would take too long to validate must never enter the log. An accepted write counts
// against the admission limit by its validation cost.
TEST_F(NodeBackendTest, AWriteThatWouldHoldUpTheApplyStepIsNotProposed) {
  declare("notes", R"({"schema":{"pattern":"[a-z]{1,500} [0-9]"}})");
  record::Command command = command_of(record::ActionKind::put, "notes");
  command.operation = "a";
  command.actions[0].value = Bytes{'"' + std::string(1'000'000, 'a') + '"'};
  EXPECT_THAT(submit(command),
              ::testing::StartsWith("refused: at '': checking a string of 1000000 bytes"));
  EXPECT_TRUE(inbox->take().writes.empty());
  EXPECT_EQ(admission->bytes(), 0u);
  command.actions[0].value = Bytes{'"' + std::string(15'000, 'a') + '"'};
  EXPECT_EQ(submit(command), "waits");
  EXPECT_GT(admission->bytes(), limits::gateway_buffer_bytes_max / 4);
  for (int i = 0; i < 3; ++i) submit(command);
  EXPECT_EQ(submit(command), "busy") << "a short time is what may wait";
}

// An earlier release has already applied the write. Its retry must get the original response.
TEST_F(NodeBackendTest, WhatWasCarriedOutOnceIsProposedWhateverItWouldCost) {
  declare("notes", R"({"schema":{"not":{"pattern":"[a-z]{1,500}!"}}})");
  record::Command command = command_of(record::ActionKind::put, "notes");
  command.operation = "a";
  command.actions[0].value = Bytes{'"' + std::string(30'000, 'a') + '"'};
  EXPECT_THAT(submit(command), ::testing::StartsWith("refused: "));
  apply(command);
  EXPECT_EQ(submit(command), "waits");
}

TEST_F(NodeBackendTest, AWriteWhoseTimeIsOverIsNotProposed) {
  clock.now = deadline;
  EXPECT_EQ(submit(command_of(record::ActionKind::put, "orders")), "deadline_exceeded");
}

TEST_F(NodeBackendTest, ANodeThatMetDamageServesNothingUntilThatIsDecided) {
  storage->suspect = true;
  EXPECT_EQ(backend->look_up("orders", "A").error().code, Errc::not_ready);
  const auto checks = backend->readiness();
  EXPECT_TRUE(std::any_of(checks.begin(), checks.end(), [](const api::Check& check) {
    return check.name == "integrity" && !check.ok;
  }));
}

TEST_F(NodeBackendTest, ANodeIsNotReadyUntilItHasAnnouncedItsServicesAndAdapters) {
  const auto waits = [this] {
    return std::ranges::any_of(backend->readiness(), [](const api::Check& check) {
      return check.name == "announced" && !check.ok;
    });
  };
  state->announcing_services = state->announcing_adapters = true;
  EXPECT_TRUE(waits());
  EXPECT_EQ(backend->readiness().back().detail,
            "the node needs a leader to register its services and adapters");
  state->announcing_services = false;
  EXPECT_TRUE(waits());
  state->announcing_adapters = false;
  EXPECT_FALSE(waits());
}

TEST_F(NodeBackendTest, ANodeThatDiffersServesAndAdministersNothing) {
  replica::View shown;
  shown.quarantined = true;
  view->set(std::make_shared<const replica::View>(shown));
  EXPECT_EQ(backend->look_up("orders", "A").error().code, Errc::not_ready);
  std::optional<Errc> refused;
  backend->administer({}, deadline, [&](const Result<std::string>& result) {
    if (!result) refused = result.error().code;
  });
  EXPECT_EQ(refused, Errc::not_ready);
}

TEST_F(NodeBackendTest, WhoLeadsTellsWhomItHears) {
  EXPECT_FALSE(backend->standing().started);
  replica::View shown;
  shown.member = true;
  shown.leader_contact = MonotonicTime{Millis{1}};
  shown.status.id = shown.status.leader = NodeId{1};
  shown.status.role = consensus::CoreRole::leader;
  consensus::Member self;
  self.id = NodeId{1};
  self.role = consensus::MemberRole::voter;
  shown.status.membership.members.push_back(self);
  for (const std::uint64_t id : {1, 2, 3}) {
    consensus::MemberStatus& member = shown.status.members.emplace_back();
    member.id = NodeId{id};
    member.recently_active = id == 3;
  }
  view->set(std::make_shared<const replica::View>(shown));
  const cluster::Standing standing = backend->standing();
  EXPECT_TRUE(standing.started);
  EXPECT_TRUE(standing.leads);
  EXPECT_EQ(standing.active, (std::vector{NodeId{1}, NodeId{3}}));
}

TEST_F(NodeBackendTest, ANodeNeverShowsLessCommittedThanApplied) {
  replica::View shown;
  shown.status.commit = 10;
  view->set(std::make_shared<const replica::View>(shown));
  storage->applied = 12;
  EXPECT_EQ(backend->cluster().commit, 12u);
  EXPECT_EQ(backend->cluster().apply_lag, 0u);
}

TEST_F(NodeBackendTest, TheClusterViewTellsOfEachMemberWhatItsLinkKnows) {
  replica::View shown;
  for (const std::uint64_t id : {1, 2, 3}) {
    consensus::Member member;
    member.id = NodeId{id};
    shown.status.membership.members.push_back(member);
  }
  view->set(std::make_shared<const replica::View>(shown));
  metrics::Overview seen;
  peer_link::LinkReport link;
  link.node = NodeId{3};
  link.release = "0.6.0";
  link.protocol = 1;
  link.clock_offset_ms = -250;
  seen.links.links.push_back(link);
  seen.links.certificate_expires_unix = 77;
  seen.actors.push_back({"gateway", kit::ChildState::running, false, 2, 9, "it failed"});
  seen.fsync_ms = 1.5;
  overview->set(std::make_shared<const metrics::Overview>(seen));
  state->api_certificate_expires = 88;
  const api::ClusterView cluster = backend->cluster();
  ASSERT_EQ(cluster.members.size(), 3u);
  EXPECT_EQ(cluster.members[0].release, "0.5.0") << "this node itself";
  EXPECT_EQ(cluster.members[0].protocol, wire::protocol_version_max);
  EXPECT_EQ(cluster.members[1].release, "") << "never linked";
  EXPECT_EQ(cluster.members[2].release, "0.6.0");
  EXPECT_EQ(cluster.members[2].clock_offset_ms, -250);
  EXPECT_EQ(cluster.release, "0.5.0");
  EXPECT_EQ(cluster.peer_certificate_expires, 77);
  EXPECT_EQ(cluster.api_certificate_expires, 88);
  EXPECT_EQ(cluster.fsync_ms, 1.5);
  ASSERT_EQ(cluster.actors.size(), 1u);
  EXPECT_EQ(cluster.actors[0].name, "gateway");
  EXPECT_EQ(cluster.actors[0].state, "running");
  EXPECT_EQ(cluster.actors[0].restarts, 2u);
}

TEST_F(NodeBackendTest, WhatAnEarlierVersionCannotHoldNeedsConsent) {
  declare("orders", "{}");
  const auto ask = [this](bool accept_loss) {
    api::AdminCommand command;
    command.kind = api::AdminCommand::Kind::set_version;
    command.version = 5;
    command.accept_loss = accept_loss;
    std::string ended;
    backend->administer(command, deadline, [&ended](const Result<std::string>& result) {
      ended = result ? *result : result.error().message;
    });
    return ended;
  };
  storage->version = 5;
  EXPECT_EQ(ask(false), "the cluster has version 5");
  storage->version = 6;
  const auto plan = backend->plan_version(5);
  ASSERT_TRUE(plan);
  EXPECT_EQ(plan->rows, 1u) << "the declaration";
  EXPECT_EQ(plan->lossy, 1u);
  EXPECT_THAT(ask(false), ::testing::HasSubstr("would lose data in 1 of the stored records"));
  EXPECT_EQ(administered, 0);
  EXPECT_EQ(ask(true), "done");
  EXPECT_EQ(administered, 1);
}

TEST_F(NodeBackendTest, ANodeBelowTheFloorAnswersOnlyStatusRequests) {
  replica::View shown;
  shown.member = true;
  shown.leader_contact = clock.now;
  shown.status.leader = NodeId{2};
  shown.status.membership.members.emplace_back().id = NodeId{1};
  shown.participation.caught_up = true;
  view->set(std::make_shared<const replica::View>(shown));
  const auto failing = [this] {
    std::string names;
    for (const api::Check& check : backend->readiness())
      if (!check.ok) names += check.name;
    return names;
  };
  const auto drain = [this] {
    api::AdminCommand command;
    command.kind = api::AdminCommand::Kind::drain;
    backend->administer(command, deadline, [](const Result<std::string>&) {});
    return administered;
  };

  storage->version = record::version_floor - 1;
  EXPECT_EQ(submit(command_of(record::ActionKind::put, "orders")), "not_ready");
  EXPECT_EQ(barrier({api::ReadLevel::local, 0}), "not_ready");
  EXPECT_EQ(wait(0), "not_ready");
  EXPECT_FALSE(backend->view());
  EXPECT_FALSE(backend->look_up("orders", "key"));
  EXPECT_TRUE(backend->look_up(record::system_collection::tokens, "key"));
  EXPECT_EQ(drain(), 0);
  EXPECT_FALSE(backend->standing().started);
  EXPECT_EQ(failing(), "version");

  storage->version = record::version_floor;
  EXPECT_EQ(barrier({api::ReadLevel::local, 0}), "done");
  EXPECT_TRUE(backend->view());
  EXPECT_TRUE(backend->look_up("orders", "key"));
  EXPECT_EQ(drain(), 1);
  EXPECT_TRUE(backend->standing().started);
  EXPECT_EQ(failing(), "");
}

TEST_F(NodeBackendTest, AVersionBelowTheFloorIsRefusedWithTheWayToGo) {
  api::AdminCommand command;
  command.kind = api::AdminCommand::Kind::set_version;
  command.version = record::version_floor - 1;
  command.accept_loss = true;
  std::string refusal;
  backend->administer(command, deadline, [&refusal](const Result<std::string>& result) {
    if (!result && result.error().code == Errc::conflict) refusal = result.error().message;
  });
  EXPECT_THAT(refusal, ::testing::HasSubstr("downgrade to release 0.9.0 first"));
  EXPECT_EQ(administered, 0);
  EXPECT_FALSE(backend->plan_version(command.version));
}

TEST_F(NodeBackendTest, OnlyAVoterThatHasCaughtUpIsReady) {
  replica::View shown;
  shown.member = true;
  shown.leader_contact = clock.now;
  shown.status.leader = NodeId{2};
  shown.status.membership.members.emplace_back().id = NodeId{1};
  shown.participation.leader_commit = 474;
  storage->applied = shown.status.commit = shown.status.applied = 7;
  const auto failing = [&] {
    view->set(std::make_shared<const replica::View>(shown));
    std::string text;
    for (const api::Check& check : backend->readiness())
      if (!check.ok) text += check.name + ": " + check.detail;
    return text;
  };
  EXPECT_EQ(failing(), "applied: committed log entries not applied yet: 467");
  shown.participation.caught_up = true;
  EXPECT_EQ(failing(), "");
  shown.status.membership.members[0].role = consensus::MemberRole::learner;
  EXPECT_THAT(failing(), ::testing::StartsWith("voter: "));
}

TEST_F(NodeBackendTest, ANodeWithoutNewsFromALeaderIsNotCurrent) {
  EXPECT_TRUE(backend->check_current());
  clock.now += Millis{6'000};
  EXPECT_EQ(backend->check_current().error().code, Errc::not_ready);
}

TEST_F(NodeBackendTest, ReadinessSaysWhyASnapshotDoesNotFit) {
  replica::View fetching;
  fetching.status.leader = NodeId{2};
  fetching.participation.caught_up = false;
  fetching.participation.leader_commit = 100;
  fetching.participation.needs_snapshot = true;
  view->set(std::make_shared<const replica::View>(fetching));
  state->snapshot_problem.set(std::make_shared<const std::string>("Free another 25 MiB"));
  EXPECT_THAT(backend->readiness(), ::testing::Contains(::testing::Field(
                                        &api::Check::detail, ::testing::HasSubstr("25 MiB"))));
}

// The deleter marks a released list instead of freeing it, so that the test detects a use after
// release without a sanitizer.
TEST_F(NodeBackendTest, TheListOfServicesCanBeReplacedWhileItIsRead) {
  using Statuses = std::vector<kit::ChildStatus>;
  Statuses list(20'000);
  for (int round = 0; round < 20; ++round) {
    list.back().restarts = 0;
    services->set({&list, [](Statuses* released) { released->back().restarts = 1; }});
    const std::jthread host{[this] {
      std::this_thread::sleep_for(Micros{200});
      services->set(std::make_shared<const Statuses>(1));
    }};
    ASSERT_EQ(backend->cluster().actors.back().restarts, 0U);
  }
}

}  // namespace
}  // namespace mainstay::gateway
