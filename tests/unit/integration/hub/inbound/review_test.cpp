// Tests the reviews, in which a source reads old rows again: the listing of rows that precede its
// first start, and the periodic look-back for missed changes.
#include <gmock/gmock.h>

#include "runtime/integration/hub/inbound/beginning.hpp"
#include "runtime/integration/hub/status/notices.hpp"
#include "tests/unit/integration/hub/built_in_kinds.hpp"
#include "tests/unit/integration/hub/reread_lab.hpp"

namespace mainstay::integration {
namespace {

// The fixture is also an adapter that simulates a database table. A fetch returns only the rows
// that were passed to announce(). A backfill returns all rows, one per page.
struct ReviewTest : RereadTest, ExtendedAdapter {
  ReviewTest() { poll(""); }
  void poll(const std::string& more) {
    use_kind(definition, "odbc", R"({"poll":[{"type":"order")" + more + "}]}");
  }
  AdapterTraits traits() const override { return inner.traits(); }
  Result<std::vector<json::Value>> decode(const RawMessage& one) override {
    return inner.decode(one);
  }
  Result<Page> fetch(const std::string& at, std::size_t most) override {
    return inner.fetch(at, most);
  }
  Result<Page> backfill(const Range&, const std::string& after, std::size_t) override {
    ++pages;
    const auto row = table.upper_bound(after);
    if (row == table.end()) return Page{};
    if (row->first == broken) return fail(Errc::unavailable, "timeout");
    Page page{{row->second}, row->first, true};
    if (after_page) std::exchange(after_page, {})();
    return page;
  }

  void set(const std::string& id, const std::string& state, const std::string& version = "") {
    table[id] = order_message(id, version.empty() ? state_version(state) : version, state);
  }
  void announce(const std::string& id, const std::string& state, const std::string& version = "") {
    set(id, state, version);
    give(table[id]);
  }
  void work(int seconds = 20) {
    Source source{definition, epoch, *this, cluster, random};
    for (int i = 0; i < 2 * seconds; ++i, cluster.advance(Millis{500}))
      for (int steps = 0; source.step().value() == Step::worked; ++steps) ASSERT_LT(steps, 100);
  }
  void next_day(int seconds = 20) {
    cluster.advance(day);
    work(seconds);
  }
  void ask(const char* name) {
    CommandRow row;
    row.adapter = "erp", row.id = row.command = name;
    write({put_action(hub::commands, "erp/" + row.id, to_value(row))});
    work();
  }
  // Returns the keys of the open dead letters by message ID.
  std::map<std::string, std::string> letters() {
    std::map<std::string, std::string> keys;
    scan_open(cluster.state, hub::letters, "erp",
              [&keys](std::string_view key, const json::Value& row, const record::Record&) {
                keys.emplace(text_of(row, "id"), key);
                return true;
              });
    return keys;
  }
  void decide(const std::string& id, LetterState state) {
    write({patch_action(hub::letters, letters().at(id), letter_patch(state, ""))});
    work();
  }
  // Lists the dead letters and the notices.
  std::string noticed() {
    std::string all;
    for (const auto& [id, key] : letters()) all += "held " + id + ";";
    for (const Notice& one : notices_of(cluster.state, "erp"))
      all += one.kind + " " + one.document + ";";
    return all;
  }

  static constexpr Millis day{86'400'000};
  LabAdapter inner{counterpart, executioner};
  std::map<std::string, RawMessage> table;
  std::function<void()> after_page;
  std::string broken;
  int pages = 0;
};

TEST_F(ReviewTest, OnlyABackfillImportsRowsFromBeforeTheFirstStart) {
  poll(R"(,"done":"Y")");
  for (const char* id : {"A", "Y", "Z"}) set(id, "old");
  after_page = [this] { announce("M", "pending"); };
  work();
  EXPECT_FALSE(precedes_beginning(cluster.state, "erp", table["M"]));
  announce("B", "lost");
  announce("Y", "reopened");
  restore();
  work();
  ask("sweep");
  EXPECT_EQ(state_of("A") + state_of("B") + state_of("Y") + state_of("Z"), "lost");
  EXPECT_EQ(noticed(), "held Y;");
  decide("Y", LetterState::replay);
  EXPECT_EQ(state_of("Y") + noticed(), "reopened");
  EXPECT_THAT(cluster.text(hub::commands, "erp/sweep", "/detail"),
              testing::HasSubstr("skipped (2)"));
  ask("backfill");
  EXPECT_EQ(state_of("A") + state_of("Z"), "oldold");
}

TEST_F(ReviewTest, ARecoveryWithoutACompleteListHoldsTheUnknownRows) {
  poll(R"(,"done":"Y")");
  announce("A", "read");
  set(broken = "B", "old");
  work(90);
  broken.clear();
  announce("C", "lost");
  restore();
  work();
  EXPECT_EQ(state_of("B") + state_of("C") + noticed(), "held B;held C;");
  decide("B", LetterState::discarded);
  decide("C", LetterState::replay);
  ask("sweep");
  EXPECT_EQ(state_of("B") + state_of("C") + noticed(), "lost");
}

TEST_F(ReviewTest, RowsBeforeASetPositionStayOut) {
  announce("A", "old");
  announce("B", "new");
  write({put_position("erp", {"1", time_text(cluster.wall()), "kim"})});
  definition.source->look_back = Millis{1'000};
  broken = "A";
  work(90);
  EXPECT_EQ(pages, 7) << "no look-back follows the failed attempts to list the rows";
  broken.clear();
  next_day();
  restore();
  work();
  EXPECT_EQ(state_of("A") + state_of("B") + noticed(), "new");
}

TEST_F(ReviewTest, AnItemIsHeldIfAnEarlierReleaseMayHaveSkippedIt) {
  announce("A", "old");
  write({put_position("erp", {"1", time_text(cluster.wall()), {}})});
  work();
  next_day();
  EXPECT_EQ(state_of("A") + noticed(), "held A;");
}

TEST_F(ReviewTest, OutboxRowsThatWereSkippedWithoutAListStayOut) {
  use_kind(definition, "postgres");
  set("A", "old");
  announce("B", "new");
  work();
  restore();
  work();
  EXPECT_EQ(state_of("A") + state_of("B") + noticed(), "new");
}

TEST_F(ReviewTest, AMissedChangeIsAppliedWithinADay) {
  announce("A", "two lines");
  announce("C", "two lines", "7");
  work();
  set("A", "one line");
  set("B", "late", "1");
  set("C", "one line", "7");
  EXPECT_EQ(pages, 0);
  next_day(2);
  EXPECT_EQ(pages, 2) << "one page in a second";
  work();
  EXPECT_EQ(state_of("A") + state_of("B"), "one linelate");
  EXPECT_EQ(noticed(), "held C;") << "its version is unchanged, which a poll would hold too";
  next_day();
  EXPECT_EQ(cluster.count(hub::letters), 1u);
}

TEST_F(ReviewTest, ARestoredSourceIsHeldAndUndoesNothing) {
  announce("A", "5");
  announce("B", "5", "9");
  announce("C", "5", "zz");
  const auto backup = table;
  announce("A", "9");
  announce("B", "9", "10");
  announce("C", "9", "aa");
  announce("D", "9");
  work();
  table = backup;
  next_day();
  const std::string all = "held A;held B;held C;held vanished/orders/D;";
  EXPECT_EQ(noticed(), all);
  EXPECT_EQ(state_of("A") + state_of("B") + state_of("C") + state_of("D"), "9999");
  broken = "B";
  next_day(90);
  EXPECT_EQ(noticed(), all) << "one failure is only retried";
  cluster.advance(day / 24);
  work(90);
  EXPECT_EQ(noticed(), all + "look_back_failed order;");
  broken.clear();
  decide("A", LetterState::replay);
  decide("B", LetterState::discarded);
  announce("C", "12", "bb");
  next_day();
  EXPECT_EQ(state_of("A") + state_of("B") + state_of("C") + noticed(),
            "5912held vanished/orders/D;");
}

TEST_F(ReviewTest, ChangesByClientsAndMappingsAreNoDifference) {
  announce("A", "read");
  announce("B", "read", "1");
  announce("C", "read", "1");
  work();
  correct("A");
  correct("B");
  write({record::remove_action("orders", "C")});
  for (int round = 0; round < 2; ++round, pass_inbox_kept()) {
    next_day();
    EXPECT_EQ(state_of("A") + state_of("B") + state_of("C") + noticed(), "correctedcorrected");
    map_states(definition, "order", R"({"mapping":"in","version":2,
        "records":[{"collection":"orders","key":"/id","value":{"state":"/id"}}]})");
  }
  EXPECT_EQ(pages, 8);
}

TEST_F(ReviewTest, AChangeDuringTheLookBackIsLeftToThePoll) {
  announce("B", "first");
  work();
  set("B", "missed");
  after_page = [this] {
    for (const char* id : {"A", "B", "C"}) announce(id, "newest");
  };
  next_day();
  EXPECT_EQ(state_of("B") + noticed(), "newest");
}

// The table starts with two confirmed orders and a closed one, which have all been imported.
struct VanishedTest : ReviewTest {
  VanishedTest() {
    map_to("orders");
    for (const char* id : {"A", "B"}) announce(id, "confirmed", "1");
    announce("C", "closed", "1");
  }
  void map_to(const std::string& name) {
    collection = name;
    map_states(definition, "order",
               R"({"mapping":"in","version":1,"records":[{"key":"/id",
        "sequence":"/seq","value":{"order":"/id","status":"/state"},"collection":")" +
                   name + "\"}]}");
  }
  void declare(Contract::Vanished meaning) {
    definition.source->contracts.at("order").vanished = meaning;
    definition.hash += "changed";
  }
  void lose(const char* id) {
    work();
    table.erase(id);
    next_day();
  }
  std::string status_of(const char* id) { return cluster.text(collection, id, "/status"); }

  std::string collection;
};

TEST_F(VanishedTest, ADeletedOrderIsHeldUntilItsMeaningIsDeclared) {
  table.erase("C");
  lose("A");
  next_day();
  EXPECT_EQ(status_of("A") + noticed(), "confirmedheld vanished/orders/A;");
  EXPECT_EQ(cluster.text(hub::letters, letters().begin()->second, "/missing"),
            "source.types.order.vanished");
  definition.hash = "another setting has changed";
  decide("vanished/orders/A", LetterState::replay);
  EXPECT_EQ(status_of("A") + noticed(), "confirmedheld vanished/orders/A;");
  declare(Contract::Vanished::cancelled);
  work();
  EXPECT_EQ(status_of("A") + status_of("B") + status_of("C") + noticed(),
            "cancelledconfirmedclosed");
  EXPECT_EQ(cluster.count(hub::letters), 1u);
}

TEST_F(VanishedTest, AFinishedOrderIsClosedWithoutADeadLetter) {
  declare(Contract::Vanished::finished);
  lose("A");
  EXPECT_EQ(status_of("A") + status_of("B"), "closedconfirmed");
  EXPECT_EQ(cluster.count(hub::letters), 0u);
}

TEST_F(VanishedTest, MasterDataIsArchived) {
  cluster.declare("items");
  map_to("items");
  declare(Contract::Vanished::cancelled);
  lose("A");
  EXPECT_EQ(status_of("A") + noticed(), "archived");
}

TEST_F(VanishedTest, ANarrowerPollCancelsNothingByItself) {
  declare(Contract::Vanished::cancelled);
  work();
  poll(R"(,"where":"site = 1")");
  lose("A");
  lose("B");
  EXPECT_EQ(status_of("A") + status_of("B") + noticed(),
            "confirmedcancelledheld vanished/orders/A;");
  decide("vanished/orders/A", LetterState::replay);
  EXPECT_EQ(status_of("A") + noticed(), "cancelled");
}

TEST_F(VanishedTest, ARecordWhoseItemIsStillListedIsNotCancelled) {
  declare(Contract::Vanished::cancelled);
  work();
  cluster.put("orders", "old key", json::to_text(cluster.value("orders", "A").value()));
  cluster.put("orders", "imported", R"({"status":"confirmed","origin":{"system":"erp"}})");
  next_day();
  EXPECT_EQ(status_of("old key") + status_of("imported") + noticed(),
            "confirmedconfirmedheld vanished/orders/old key;");
}

TEST_F(VanishedTest, AnItemOfAnotherTypeMayHaveTheSameId) {
  declare(Contract::Vanished::cancelled);
  definition.source->types["note"] = lab_mapping(R"({"mapping":"note","version":1,
      "records":[{"collection":"orders","key":{"$const":"note"},"value":{"id":"/id"}}]})");
  table["note"] = table.at("A");
  table["note"].type = "note";
  lose("A");
  EXPECT_EQ(status_of("A") + noticed(), "cancelled");
}

TEST_F(VanishedTest, EventsMayDisappear) {
  definition.source->contracts.at("order") = {};
  lose("A");
  EXPECT_EQ(status_of("A") + noticed(), "confirmed");
}

TEST_F(VanishedTest, AnItemThatOneRunSkipsHasNotVanished) {
  declare(Contract::Vanished::cancelled);
  work();
  const RawMessage skipped = table.extract("A").mapped();
  after_page = [this, skipped] { table["A"] = skipped; };
  next_day();
  EXPECT_EQ(status_of("A") + noticed(), "confirmed");
}

TEST_F(VanishedTest, TheDeadLetterEndsIfTheItemReturns) {
  const RawMessage hidden = table.extract("B").mapped();
  lose("A");
  announce("A", "released", "2");
  work();
  EXPECT_EQ(noticed(), "held vanished/orders/B;");
  table["B"] = hidden;
  next_day();
  EXPECT_EQ(noticed(), "");
  lose("B");
  EXPECT_EQ(noticed(), "held vanished/orders/B;");
  decide("vanished/orders/B", LetterState::discarded);
  next_day();
  EXPECT_EQ(status_of("B") + noticed(), "confirmed");
}

TEST_F(VanishedTest, AnOperatorReopensACancelledOrderThatReturns) {
  declare(Contract::Vanished::cancelled);
  const RawMessage hidden = table.at("A");
  lose("A");
  table["A"] = hidden;
  next_day();
  EXPECT_EQ(status_of("A") + noticed(), "cancelledheld A;");
  decide("A", LetterState::replay);
  EXPECT_EQ(status_of("A") + noticed(), "confirmed");
}

// A variant of the fixture that presents the table's rows as archived files.
struct ArchiveReviewTest : ReviewTest, ExchangeFiles {
  ExchangeFiles* exchange_files() override { return this; }
  Result<LeftFiles> unread() override { return LeftFiles{}; }
  Result<LeftFiles> uncollected() override { return LeftFiles{}; }
  Result<std::vector<std::string>> archived(std::optional<Millis>) override {
    return std::vector<std::string>(table.size());
  }
  Result<std::vector<RawMessage>> quarantined() override { return std::vector<RawMessage>{}; }
  const std::vector<std::string>& files_of_page() const override { return no_names; }

  std::vector<std::string> no_names;
};

TEST_F(ArchiveReviewTest, ARecoverySkipsFilesFromBeforeTheFirstStartAndImportsTheOthers) {
  use_kind(definition, "file");
  set("old", "confirmed", "1");
  work();
  set("lost", "confirmed", "1");
  restore();
  work();
  EXPECT_EQ(state_of("old") + "|" + state_of("lost"), "|confirmed");
  EXPECT_EQ(noticed(), "");
}

TEST_F(ReviewTest, ASourceThatIsNewerThanTheBackupReportsALostPeriodAndImportsOnlyPendingOnes) {
  poll(R"(,"done":"Y")");
  set("done", "confirmed", "1");
  announce("a pending", "confirmed", "1");
  write(begin_verification(cluster.state, {"erp"}));
  write(prepare_adapter(cluster.state, definition, cluster.wall()));
  work();
  EXPECT_EQ(state_of("done") + "|" + state_of("a pending"), "|confirmed");
  EXPECT_EQ(noticed(), "lost_period order;");
  EXPECT_TRUE(incomplete_recovery(cluster.state, "erp"));
}

}  // namespace
}  // namespace mainstay::integration
