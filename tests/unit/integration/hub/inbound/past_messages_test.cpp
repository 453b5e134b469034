#include "runtime/integration/hub/inbound/past_messages.hpp"

#include "tests/unit/integration/hub/reread_lab.hpp"

namespace mainstay::integration {
namespace {

TEST_F(RereadTest, ExpiredMessagesUndoNothingHoweverTheyComeAgain) {
  live();
  expire();
  command("sweep");
  reset();
  run();
  give(order_message("A", "1"));
  give(order_message("C", "1"));
  run();
  give(order_message("lost", "1"));
  restore();
  run();
  expect_nothing_undone();
  EXPECT_EQ(state_of("lost"), "confirmed");
  EXPECT_EQ(cluster.count(hub::letters), 0u);
  EXPECT_EQ(memory_of(cluster.state, "erp"), Memory{});
}

TEST_F(RereadTest, APolledItemThatStaysTheSameNeverUndoesACorrection) {
  counterpart.has_positions = false;
  give(order_message("A", state_version("a")));
  give(order_message("B", "1"));
  run();
  correct("A");
  correct("B");
  expire();
  command("sweep");
  EXPECT_EQ(state_of("A") + " " + state_of("B"), "corrected corrected");
}

TEST_F(RereadTest, ContentThatReturnsAfterOtherContentIsNews) {
  const RawMessage held = order_message("A", std::string(32, 'a'), "held");
  for (const RawMessage& message : {held, order_message("A", std::string(32, 'b'), "free"), held}) {
    give(message);
    run();
    expire();
  }
  EXPECT_EQ(state_of("A"), "held");
  correct("A");
  give(held);
  run();
  EXPECT_EQ(state_of("A"), "corrected");
  EXPECT_EQ(conflicts(), 0u) << "the record's hash shows that the sender only repeats itself";
}

TEST_F(RereadTest, AFileThatReturnsIsParkedIfItWouldUndoAnotherFile) {
  RawMessage hold = order_message("A", std::string(32, 'a'), "held");
  RawMessage release = order_message("A", std::string(32, 'b'), "free");
  hold.id = "hold.csv#1", release.id = "release.csv#1";
  for (const RawMessage& message : {hold, hold, release, hold}) {
    EXPECT_EQ(conflicts(), 0u);
    give(message);
    run();
    expire();
  }
  EXPECT_EQ(state_of("A"), "free");
  EXPECT_EQ(conflicts(), 1u);
}

TEST_F(RereadTest, AnExpiredIdCanBeUsedForOtherContent) {
  give(order_message("A", "1"));
  run();
  expire();
  give(order_message("A", "1", "other"));
  run();
  command("sweep");
  EXPECT_EQ(state_of("A"), "other");
  EXPECT_EQ(conflicts(), 0u);
}

TEST_F(RereadTest, AConflictingMessageIsNotAppliedByALaterSweep) {
  give(order_message("A", "1"));
  give(order_message("A", "1", "other"));
  run();
  expire();
  command("sweep");
  EXPECT_EQ(state_of("A"), "confirmed");
}

// An adapter that presents each message as an archived file. A query by age finds the first four.
struct ArchiveAdapter final : ExtendedAdapter, ExchangeFiles {
  explicit ArchiveAdapter(RereadTest& test)
      : test{test}, inner{test.counterpart, test.executioner} {}
  AdapterTraits traits() const override { return inner.traits(); }
  Result<std::vector<json::Value>> decode(const RawMessage& message) override {
    return inner.decode(message);
  }
  Result<Page> fetch(const std::string& position, std::size_t most) override {
    TRY_ASSIGN(Page page, inner.fetch(position, most));
    names = names_of(page.messages);
    return page;
  }
  Result<Page> backfill(const Range&, const std::string& position, std::size_t most) override {
    return fetch(position, most);
  }
  ExchangeFiles* exchange_files() override { return this; }
  Result<LeftFiles> unread() override { return left; }
  Result<LeftFiles> uncollected() override { return left; }
  Result<std::vector<std::string>> archived(std::optional<Millis> age) override {
    std::vector<std::string> all = names_of(test.counterpart.messages);
    if (age) all.resize(4);
    return all;
  }
  Result<std::vector<RawMessage>> quarantined() override { return unreadable; }
  const std::vector<std::string>& files_of_page() const override { return names; }

  static std::vector<std::string> names_of(const std::vector<RawMessage>& messages) {
    std::vector<std::string> all;
    all.reserve(messages.size());
    for (const RawMessage& message : messages) all.push_back(message.id + message.version);
    return all;
  }
  void run() {
    Source source{test.definition, test.epoch, *this, test.cluster, test.random};
    while (source.step().value() == Step::worked) continue;
  }

  RereadTest& test;
  LabAdapter inner;
  std::vector<std::string> names;
  Result<std::vector<RawMessage>> unreadable = std::vector<RawMessage>{};
  LeftFiles left;
};

struct ArchiveTest : RereadTest, testing::WithParamInterface<bool> {};
INSTANTIATE_TEST_SUITE_P(UpgradedBeforeTheLoss, ArchiveTest, testing::Bool());

TEST_P(ArchiveTest, TheArchiveShowsWhatAnOldReleaseHasForgotten) {
  live();
  expire_in_old_release();
  ArchiveAdapter files{*this};
  if (GetParam()) files.run();
  give(order_message("lost", "1"));
  restore();
  files.run();
  expect_nothing_undone();
  EXPECT_EQ(state_of("lost"), "confirmed");
  EXPECT_EQ(cluster.count(hub::letters), 0u);
  EXPECT_FALSE(memory_of(cluster.state, "erp").has_gaps);
}

TEST_F(RereadTest, ALostFileDoesNotOverwriteOneThatArrivedAfterTheRestore) {
  definition.source->messages_max = 1;
  live();
  give(order_message("C", "3", "lost"));
  restore();
  give(order_message("C", "4", "newest"));
  ArchiveAdapter{*this}.run();
  EXPECT_EQ(state_of("C"), "newest");
  EXPECT_EQ(conflicts(), 0u);
}

TEST_F(RereadTest, ARecoveryBringsBackTheDeadLetterOfAQuarantinedFile) {
  live();
  ArchiveAdapter files{*this};
  files.unreadable->push_back(order_message("cut", "1"));
  files.unreadable->back().body = "{";
  files.run();
  EXPECT_EQ(cluster.count(hub::letters), 0u);
  restore();
  files.run();
  EXPECT_EQ(cluster.count(hub::letters), 1u);
}

TEST_F(RereadTest, ARecoveryWaitsForTheQuarantineDirectory) {
  live();
  restore();
  ArchiveAdapter files{*this};
  files.unreadable = fail(Errc::io_error, "permission denied");
  files.run();
  EXPECT_TRUE(is_recovering(cluster.state, "erp"));
  files.unreadable = std::vector<RawMessage>{};
  files.run();
  EXPECT_FALSE(is_recovering(cluster.state, "erp"));
}

TEST_F(RereadTest, UnreadFilesAreStoredWithTheSourcesPath) {
  ArchiveAdapter files{*this};
  for (const LeftFiles& left :
       {LeftFiles{1, 1, {"in/a"}, time_text(cluster.wall())}, LeftFiles{}}) {
    files.left = left;
    files.run();
    EXPECT_EQ(path_of(cluster.state, definition, source_path, cluster.wall()).files, left);
  }
}

}  // namespace
}  // namespace mainstay::integration
