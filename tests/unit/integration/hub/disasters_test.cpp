// Tests which operations the hub holds back, what it waits for, and which problems it reports after
// a region take-over or a restore.
#include <gmock/gmock.h>

#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/commands.hpp"
#include "runtime/integration/hub/letters/letter_changes.hpp"
#include "runtime/integration/hub/status/notices.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/pair_lab.hpp"
#include "tests/unit/integration/hub/reread_lab.hpp"

namespace mainstay::integration {
namespace {

struct TakeOverTest : PairTest {
  void read_in(LabHub& region) {
    Source source{definition, start(region), adapter, region, random};
    for (int i = 0; i < 3; ++i, pass(Millis{500})) drain(source);
  }
  // North sends order A, the trading partner collects the file, and north is lost. Returns the
  // operations that south then sends for A and for a new order B.
  std::vector<std::string> interchanges_after_loss(const char* settings) {
    use_kind(definition, "edi", settings);
    pair();
    order(south, "A", "new");
    exchange();
    work(north);
    counterpart.effects.clear();
    lose_north();
    order(south, "B", "new");
    work(south, 15);
    return counterpart.effects;
  }
  // Returns the number of seconds from a take-over until south sends an operation. `automatic` is
  // the JSON of the record that marks the take-over as automatic, or null for none.
  int wait_after_take_over(const char* automatic, Millis north_timeout, Millis south_timeout) {
    pair();
    must(north, record::set_times({record::arbiter_lease_ms, record::arbiter_silence_ms}));
    must(north, record::region_heartbeat("arbiter"));
    definition.effects.call_timeout = north_timeout;
    work(north);
    exchange();
    lost = &north;
    pass(Millis{record::arbiter_silence_ms});
    std::vector<record::Action> with;
    if (automatic != nullptr)
      with.push_back(put_action(record::system_collection::regions, record::automatic_key,
                                json::parse(automatic).value()));
    must(south, record::take_over(with));
    definition.effects.call_timeout = south_timeout;
    order(south, "A", "new");
    export_in(south);
    Lane lane{definition, start(south), 0, adapter, south, random};
    int seconds = 0;
    for (drain(lane); counterpart.effects.empty() && seconds < 60; drain(lane), ++seconds)
      pass(Millis{1'000});
    return seconds;
  }

  static constexpr const char* new_peer = R"({"silence_ms":14000,"peer_version":5})";
  static constexpr Millis usual{10'000};
};

TEST_F(TakeOverTest, TheWaitIsShortAfterAnAutomaticTakeOver) {
  EXPECT_EQ(wait_after_take_over(new_peer, usual, usual), 3);
}

TEST_F(TakeOverTest, AManualTakeOverKeepsTheWait) {
  EXPECT_EQ(wait_after_take_over(nullptr, usual, usual), 14);
}

TEST_F(TakeOverTest, AnOlderPeerKeepsTheWait) {
  EXPECT_EQ(wait_after_take_over(R"({"silence_ms":14000,"peer_version":4})", usual, usual), 14);
}

TEST_F(TakeOverTest, ALongerTimeoutKeepsTheWait) {
  EXPECT_EQ(wait_after_take_over(new_peer, 2 * usual, 2 * usual), 24);
}

TEST_F(TakeOverTest, ALongerTimeoutInThePeerIsAwaitedToo) {
  EXPECT_EQ(wait_after_take_over(new_peer, 3 * usual, usual), 34);
}

TEST_F(TakeOverTest, AnInterchangeThatMayHaveBeenCollectedWaitsForAPerson) {
  EXPECT_THAT(interchanges_after_loss("{}"), testing::IsEmpty())
      << "the client may be repeating a lost write of B";
  must(south,
       replay_letter(south.state, {"erp", letter_key("erp", "out", "ship/A/1").substr(4)}).value());
  work(south, 15);
  EXPECT_THAT(counterpart.effects, testing::ElementsAre("ship/A/1"));
}

TEST_F(TakeOverTest, AnInterchangeThatIsNotInTheDoneDirectoryIsSent) {
  EXPECT_EQ(interchanges_after_loss(R"({"out":[{"type":"ship","done_directory":"done"}]})").size(),
            2U);
}

TEST_F(TakeOverTest, MessagesThatCannotBeReadAgainAreMissingOnlyUntilThePeerReturns) {
  definition.exports.clear();
  counterpart.without_past = {"order"};
  pair();
  lose_north();
  read_in(south);
  EXPECT_EQ(notices_of(south.state, "erp").at(0).kind, "unsent_period");
  Source source{definition, start(south), adapter, south, random};
  return_north();
  drain(source);
  hand_over(south);
  write(north, update_verification(north.state, definition, north.wall()));
  EXPECT_FALSE(verification_of(north.state, "erp"));
  EXPECT_THAT(notices_of(north.state, "erp"), testing::IsEmpty());
}

TEST_F(TakeOverTest, ALaterRestoreDoesNotCountOnThePeerForItsLostMessages) {
  definition.exports.clear();
  counterpart.without_past = {"order"};
  pair();
  lose_north();
  read_in(south);
  return_north();
  read_in(south);
  write(south, update_verification(south.state, definition, south.wall()));
  ASSERT_THAT(notices_of(south.state, "erp"), testing::IsEmpty());

  write(south, begin_verification(south.state, {"erp"}));
  read_in(south);
  EXPECT_THAT(notices_of(south.state, "erp"),
              testing::ElementsAre(testing::Field(&Notice::kind, "lost_period")));
  EXPECT_TRUE(verification_of(south.state, "erp"));
}

TEST_F(TakeOverTest, AnOrderThatEachRegionCountedInAnotherSessionIsNamedOnce) {
  use_kind(definition, "mqtt", R"({"counters":[{"type":"order"}]})");
  const auto count = [this](LabHub& region, const std::string& machine, const std::string& session,
                            const std::string& job) {
    InboxRow row;
    row.adapter = "erp", row.type = "order", row.subject = machine, row.trace = job;
    row.id = machine + "#" + session;
    row.records = {{"reports", row.id + job}};
    write(region, {put_action(hub::inbox, inbox_key("erp", row.id, time_text(region.wall())),
                              to_value(row))});
    pass(Millis{100});
  };
  pair();
  count(north, "replicated", "0@1", "M");
  exchange();
  for (const char* machine : {"press", "steady", "next"}) count(north, machine, "1@5", "M");
  lose_north();
  read_in(south);
  count(south, "press", "1@9", "M");
  count(south, "replicated", "1@9", "M");
  count(south, "steady", "1@5", "M");
  count(south, "steady", "2@9", "M");
  count(south, "next", "1@9", "N");
  return_north();
  read_in(south);
  const std::string key = letter_key("erp", "in", "reports/press#1@5M/overlap");
  EXPECT_THAT(south.text(hub::letters, key, "/reason"), testing::HasSubstr("'reports/press#1@9M'"));
  must(south, discard_letter(south.state, {"erp", key.substr(4)}, "kim", "now").value());
  read_in(south);
  EXPECT_EQ(south.count(hub::letters), 1U);
  EXPECT_EQ(south.text(hub::letters, key, "/state"), "discarded");
}

TEST_F(TakeOverTest, AMachineThatIsSilentUntilThePeerHasReturnedIsComparedAtItsNextCount) {
  use_kind(definition, "mqtt", R"({"counters":[{"type":"order"}]})");
  map_states(definition, "order", R"({"mapping":"in","version":1,"trace":"/state",
      "records":[{"collection":"orders","key":"/id","value":{"good":"/seq"}}]})");
  const auto count = [this](const std::string& machine, const char* session, const char* job) {
    auto& sent = counterpart.messages;
    sent.push_back(order_message(machine + "#" + session, std::to_string(sent.size()), job));
    sent.back().subject = machine;
  };
  pair();
  for (const char* machine : {"hall/press", "steady", "next"}) count(machine, "1@5", "M");
  read_in(north);
  const auto lost_counts = std::exchange(counterpart.messages, {});
  lose_north();
  read_in(south);
  return_north();
  read_in(south);
  EXPECT_EQ(south.count(hub::letters), 0U);
  counterpart.messages = lost_counts;
  read_in(south);
  count("hall/press", "1@9", "M");
  count("steady", "1@5", "M");
  count("next", "1@9", "N");
  read_in(south);
  count("steady", "2@9", "M");
  read_in(south);
  const std::string key = letter_key("erp", "in", "orders/hall/press#1@5/overlap");
  EXPECT_THAT(south.text(hub::letters, key, "/reason"), testing::HasSubstr("press#1@9'"));
  EXPECT_EQ(south.count(hub::letters), 1U);
  scan_rows(south.state, hub::states, "%overlaps/", [](std::string_view left, const json::Value&) {
    ADD_FAILURE() << left;
    return true;
  });
}

struct LostPeriodTest : RereadTest {
  void expect_named_period() {
    definition.exports.clear();
    run();
    const std::string since = time_text(cluster.wall());
    cluster.advance(Millis{5'000});
    restore();
    write(prepare_adapter(cluster.state, definition, cluster.wall()));
    run();
    for (int i = 0; i < 3; ++i) {
      write(update_verification(cluster.state, definition, cluster.wall()));
      write(old_commands(cluster.state, "erp", cluster.wall()));
    }
    EXPECT_THAT(verification_of(cluster.state, "erp").value().detail, testing::HasSubstr(since));
    const Notice notice = notices_of(cluster.state, "erp").at(0);
    EXPECT_EQ(notice.kind + " " + notice.document, "lost_period order");
  }
};

struct DoneRowsTest : RereadTest {
  // The hub reads row A of a database table. The cluster is then restored, and the table contains
  // only `row`. Returns the hub's notices.
  std::vector<Notice> notices_with(const char* row) {
    use_kind(definition, "odbc", R"({"poll":[{"type":"order","done":"Y"}]})");
    run();
    give(order_message("A", "1"));
    run();
    counterpart.messages.back() = order_message(row, "1");
    restore();
    write(prepare_adapter(cluster.state, definition, cluster.wall()));
    run();
    return notices_of(cluster.state, "erp");
  }
};

TEST_F(DoneRowsTest, AKeptRowVouchesForLaterOnes) {
  EXPECT_TRUE(notices_with("A").empty());
}

TEST_F(DoneRowsTest, AClearedTableIsNamed) {
  EXPECT_EQ(notices_with("B").at(0).kind, "lost_period");
  EXPECT_TRUE(incomplete_recovery(cluster.state, "erp"));
}

TEST_F(LostPeriodTest, AFailedResyncKeepsTheVerificationOpen) {
  counterpart.without_past = {"order"};
  expect_named_period();
}

TEST_F(LostPeriodTest, ARecoveryOutlastsAnOutageWhateverItsErrorIs) {
  run();
  give(order_message("A", "1"));
  restore();
  write(prepare_adapter(cluster.state, definition, cluster.wall()));
  counterpart.down = true;
  counterpart.without_past = {"order"};
  run();
  EXPECT_TRUE(is_recovering(cluster.state, "erp"));
  counterpart.down = false;
  counterpart.without_past.clear();
  run();
  EXPECT_EQ(state_of("A"), "confirmed");
  EXPECT_FALSE(incomplete_recovery(cluster.state, "erp"));
}

// An adapter whose polls reach an unreadable table only after some pages of other tables.
struct PartlyReadableAdapter final : ExtendedAdapter {
  AdapterTraits traits() const override { return {.has_source = true}; }
  Result<Page> fetch(const std::string& position, std::size_t) override {
    return Page{{}, position, ++fetches < 4};
  }
  Result<Page> backfill(const Range&, const std::string&, std::size_t) override {
    return fail(Errc::unauthorized, "permission denied");
  }
  Result<std::vector<json::Value>> decode(const RawMessage&) override {
    return std::vector<json::Value>{};
  }
  std::string unreadable() const override { return fetches < 4 ? "" : "permission denied"; }

  int fetches = 0;
};

TEST_F(LostPeriodTest, ARecoveryWaitsForOneUnreadableTable) {
  run();
  give(order_message("A", "1"));
  restore();
  write(prepare_adapter(cluster.state, definition, cluster.wall()));
  PartlyReadableAdapter tables;
  Source source{definition, epoch, tables, cluster, random};
  for (int i = 0; i < 30; ++i) ASSERT_TRUE(source.step());
  EXPECT_TRUE(is_recovering(cluster.state, "erp"));
  EXPECT_GT(source.pause(), Millis{0});
  run();
  EXPECT_EQ(state_of("A"), "confirmed");
  EXPECT_FALSE(incomplete_recovery(cluster.state, "erp"));
}

TEST_F(LostPeriodTest, AnOutboxWhoseRowsAreDeletedKeepsItOpenToo) {
  use_kind(definition, "postgres", R"({"consumed":"delete"})");
  expect_named_period();
}

}  // namespace
}  // namespace mainstay::integration
