// Tests the sandbox that runs a service in tests. Through the sandbox, it also tests how a service
// handles dead letters, rejected writes and timers.
#include "actors/service_host/sandbox.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "actors/service_host/temporary_error.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/cluster/dead_letters.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::service {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

// A service that copies each order's customer to the collection `names`, and deletes the copy when
// the order is deleted. The setting `how` selects the way in which it writes. It accepts a null
// customer only if the record `fixes/null` exists.
class Copier {
 public:
  explicit Copier(Self& self) : self_{self}, how_{json::text_of(self.settings(), "how")} {}
  caf::behavior make_behavior() {
    self_.follow({"orders"});
    return {[this](const Changes& changes) { on_changes(changes); },
            [this](const Submitted& answer) {
              must_accept(answer.outcome);
              must(self_.finish(unfinished_));
            }};
  }

 private:
  void on_changes(const Changes& changes) {
    if (how_ == "forgets") return;
    record::Command command;
    for (const Change& change : changes.changes) record::append(command, command_for(change));
    if (how_.empty() || changes.from_start) {
      must(self_.finish(changes, std::move(command)));
      return;
    }
    if (how_ == "submits") {
      unfinished_ = changes;
      return self_.submit(1, std::move(command), 1s);
    }
    if (how_ == "strict")
      must_accept(self_.commit(std::move(command)));
    else if (how_ == "careless")
      must(self_.commit(std::move(command)));
    must(self_.finish(changes));
  }
  record::Command command_for(const Change& change) {
    const auto view = must(self_.view());
    if (change.removed) return record::guarded_remove(*view, "names", change.key);
    const json::Value& customer = *change.value.find("customer");
    const bool is_fixed = record::find_value(*view, "fixes", "null").has_value();
    const json::Value name = is_fixed ? customer : json::Value::string(customer.text());
    return record::guarded_put(*view, "names", change.key, name);
  }

  Self& self_;
  const std::string how_;
  Changes unfinished_;
};

class SandboxTest : public ::testing::Test {
 protected:
  SandboxTest() {
    for (const char* name : {"orders", "fixes"}) sandbox.declare(name);
  }
  void order(const std::string& key, const std::string& customer) {
    sandbox.put("orders", key, R"({"customer":)" + customer + "}");
  }
  record::Version version_of(const std::string& key) {
    return sandbox.view().find_record("names", key).value_or(record::Record{}).version;
  }

  Sandbox sandbox;
};

TEST_F(SandboxTest, BadChangesBecomeDeadLettersAndTheOthersAreProcessedOnce) {
  sandbox.declare("names");
  sandbox.start<Copier>();
  for (int i = 0; i < 40; ++i) order(std::to_string(i), i % 2 == 0 ? R"("Acme")" : "null");
  sandbox.run(10s);
  for (int i = 0; i < 40; ++i) EXPECT_EQ(version_of(std::to_string(i)), i % 2 == 0 ? 1U : 0U) << i;
  ASSERT_EQ(sandbox.dead_letters().size(), 20U);
  EXPECT_EQ(sandbox.dead_letters()[0].change.key, "1");
  EXPECT_THAT(sandbox.dead_letters()[0].error, HasSubstr("has the type null"));
  EXPECT_EQ(sandbox.problem(), "") << "the restart budget is not used up";
  sandbox.remove("orders", "0");
  sandbox.remove("orders", "1");
  sandbox.run();
  EXPECT_FALSE(sandbox.get("names", "0"));
  EXPECT_EQ(sandbox.dead_letters().size(), 20U);
}

TEST_F(SandboxTest, ARetriedLetterStaysUntilTheServiceCanProcessIt) {
  sandbox.declare("names");
  sandbox.start<Copier>();
  order("A", "null");
  sandbox.run(72h);
  sandbox.retry_dead_letters();
  sandbox.run();
  const auto letter = sandbox.dead_letters().at(0);
  const auto stored = cluster::dead_letters::find(sandbox.view(), "test",
                                                  std::to_string(letter.change.revision) + "-0");
  EXPECT_EQ(stored.value().attempts, 6U);
  EXPECT_FALSE(stored.value().is_retrying);
  sandbox.put("fixes", "null", "true");
  sandbox.retry_dead_letters();
  sandbox.start<Copier>();
  EXPECT_EQ(sandbox.get("names", "A"), "null");
  EXPECT_EQ(version_of("A"), 1U);
  EXPECT_TRUE(sandbox.dead_letters().empty());
}

TEST_F(SandboxTest, AFullQueueStopsTheServiceInsteadOfSkippingMore) {
  sandbox.declare("names");
  sandbox.start<Copier>();
  for (std::size_t i = 0; i <= cluster::dead_letters::letters_max; ++i) order("A", "null");
  sandbox.run(400s);
  EXPECT_EQ(sandbox.dead_letters().size(), cluster::dead_letters::letters_max);
  EXPECT_THAT(sandbox.problem(), HasSubstr("skips no further change"));
}

class RejectionTest : public SandboxTest, public ::testing::WithParamInterface<const char*> {};
INSTANTIATE_TEST_SUITE_P(, RejectionTest,
                         ::testing::Values("{}", R"({"how":"strict"})", R"({"how":"submits"})"));

TEST_P(RejectionTest, AMissingCollectionMakesTheServiceWait) {
  sandbox.start<Copier>(GetParam());
  order("A", R"("Acme")");
  sandbox.run(20s);
  EXPECT_THAT(sandbox.problem(), HasSubstr("there is no collection 'names'"));
  sandbox.declare("names");
  sandbox.run(2s);
  EXPECT_EQ(sandbox.get("names", "A"), R"("Acme")");
  EXPECT_EQ(sandbox.problem(), "");
  EXPECT_TRUE(sandbox.dead_letters().empty());
}

TEST_P(RejectionTest, RejectedDataBecomesADeadLetter) {
  sandbox.declare("names", R"({"schema":{"type":"string","maxLength":4}})");
  sandbox.start<Copier>(GetParam());
  order("A", R"("far too long")");
  order("B", R"("Acme")");
  sandbox.run();
  EXPECT_THAT(sandbox.dead_letters().at(0).error, HasSubstr("rejected a write"));
  EXPECT_EQ(version_of("B"), 1U);
  EXPECT_EQ(sandbox.problem(), "");
}

TEST_F(SandboxTest, ARejectionThatTheServiceIgnoresIsReportedForAnHour) {
  sandbox.start<Copier>(R"({"how":"careless"})");
  order("A", R"("Acme")");
  sandbox.run(59min);
  EXPECT_THAT(sandbox.problem(), HasSubstr("there is no collection 'names'"));
  EXPECT_THAT(sandbox.metrics(), HasSubstr(R"(rejected_writes_total{service="test"} 1)"));
  sandbox.run(2min);
  EXPECT_EQ(sandbox.problem(), "");
}

class TimeForger {
 public:
  explicit TimeForger(Self& self) : self_{self} {}
  caf::behavior make_behavior() {
    must(self_.commit(record::single({record::ActionKind::put, "_time", "state", Bytes{"{}"}})));
    return {[](const Changes&) {}};
  }

 private:
  Self& self_;
};

TEST_F(SandboxTest, AServiceCannotWriteTheClusterTime) {
  sandbox.start<TimeForger>("{}");
  sandbox.run();
  EXPECT_THAT(sandbox.problem(), HasSubstr("cannot write to the system collection '_time'"));
  EXPECT_FALSE(sandbox.view().find_record("_time", "state"));
}

class RegionForger {
 public:
  explicit RegionForger(Self& self) : self_{self} {}
  caf::behavior make_behavior() {
    must(self_.commit(record::pair_regions("north", "south")));
    return {[](const Changes&) {}};
  }

 private:
  Self& self_;
};

TEST_F(SandboxTest, AServiceCannotControlTheRegions) {
  sandbox.start<RegionForger>("{}");
  sandbox.run();
  EXPECT_THAT(sandbox.problem(), HasSubstr("only a service of the kind 'region'"));
}

TEST_F(SandboxTest, AServiceThatNeverFinishesIsStuck) {
  sandbox.start<Copier>(R"({"how":"forgets"})");
  EXPECT_EQ(sandbox.problem(), "");
  sandbox.run(1min);
  EXPECT_THAT(sandbox.problem(), HasSubstr("has not called finish()"));
}

// A service that sends the key of each order to an external system, which may be down.
class Sender {
 public:
  struct Remote {
    bool is_down;
    int calls;
    std::vector<std::string> keys;
  };
  static inline Remote remote{};

  explicit Sender(Self& self) : self_{self} {}
  caf::behavior make_behavior() {
    self_.follow({"orders"});
    return {[this](const Changes& changes) {
      ++remote.calls;
      if (remote.is_down) throw TemporaryError{"the ERP is down"};
      for (const Change& change : changes.changes) remote.keys.push_back(change.key);
      must(self_.finish(changes));
    }};
  }

 private:
  Self& self_;
};

TEST_F(SandboxTest, ATemporaryFailureIsRetriedWithBackoffAndSkipsNothing) {
  Sender::remote = {false, 0, {}};
  sandbox.start<Sender>();
  Sender::remote = {true, 0, {}};
  order("A", "1");
  order("B", "2");
  sandbox.run(10min);
  EXPECT_EQ(sandbox.problem(), "temporary failure: the ERP is down");
  EXPECT_EQ(Sender::remote.calls, 24) << "at 0, 1, 3, 7, 15 and 31 s, and then every 30 s";
  Sender::remote.is_down = false;
  sandbox.run(31s);
  EXPECT_THAT(Sender::remote.keys, ::testing::ElementsAre("A", "B"));
  EXPECT_EQ(sandbox.problem(), "");
  EXPECT_TRUE(sandbox.dead_letters().empty());

  Sender::remote = {true, 0, {}};
  order("C", "3");
  sandbox.run(5s);
  EXPECT_EQ(Sender::remote.calls, 3) << "progress resets the backoff";
}

TEST_F(SandboxTest, ATemporaryFailureOfTheFirstScanDoesNotUseUpTheRestartBudget) {
  Sender::remote = {true, 0, {}};
  sandbox.start<Sender>();
  sandbox.run(1h);
  EXPECT_EQ(sandbox.problem(), "temporary failure: the ERP is down");
  Sender::remote.is_down = false;
  sandbox.run(31s);
  EXPECT_EQ(sandbox.problem(), "");
}

// A service that posts a ledger entry for each timer that expires.
class Alarm {
 public:
  explicit Alarm(Self& self) : self_{self} {}
  caf::behavior make_behavior() {
    self_.set_timer("replaced", 1min);
    self_.set_timer("replaced", 2h);
    self_.set_timer("cancelled", 1min);
    self_.cancel_timer("cancelled");
    self_.set_timer("past", time_of("2020-01-01T00:00:00Z").value());
    self_.set_timer("noon", time_of("2030-01-01T20:00:00+08:00").value());
    return {[this](const Timer& timer) {
      const auto entry = json::parse(R"({"quantity":1,"from":{"at":"a"},"to":{"at":"b"}})");
      must_accept(self_.commit(record::single(record::post_action("rings", timer.name, *entry))));
    }};
  }

 private:
  Self& self_;
};

TEST_F(SandboxTest, TimersExpireUnlessTheyAreReplacedOrCancelled) {
  sandbox.declare("rings", R"({"kind":"ledger","ledger":{"dimensions":["at"]}})");
  sandbox.start<Alarm>();
  EXPECT_TRUE(sandbox.get("rings", "past"));
  sandbox.run(1h);
  EXPECT_FALSE(sandbox.get("rings", "replaced"));
  sandbox.run(10h);
  EXPECT_TRUE(sandbox.get("rings", "replaced"));
  EXPECT_FALSE(sandbox.get("rings", "noon"));
  sandbox.run(1h);
  EXPECT_TRUE(sandbox.get("rings", "noon"));
  EXPECT_FALSE(sandbox.get("rings", "cancelled"));
  EXPECT_EQ(time_text(sandbox.now()), "2030-01-01T12:00:01.000Z");
}

TEST_F(SandboxTest, AFailureThatNoChangeCausedUsesUpTheRestartBudget) {
  sandbox.start<Alarm>();
  EXPECT_THAT(sandbox.problem(), HasSubstr("too many restarts"));
  EXPECT_THROW(sandbox.put("undeclared", "A", "1"), std::runtime_error);
}

}  // namespace
}  // namespace mainstay::service
