// Tests messages, dead letters and records that are too large for one commit.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "runtime/base/limits.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "tests/unit/integration/hub/source_lab.hpp"

namespace mainstay::integration {
namespace {

using testing::HasSubstr;

TEST_F(SourceTest, AMessageTooLargeForALetterParksWithItsBeginning) {
  give(order_message("A", "1"));
  RawMessage poison = order_message("B", "1");
  poison.body = "{no json " + std::string(9 * limits::mib, 'x');
  give(poison);
  give(order_message("C", "1"));
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(state_of("A") + state_of("C"), "confirmedconfirmed");
  const auto letter = letter_row(*cluster.value(hub::letters, "erp/in/B@1")).value();
  EXPECT_EQ(letter.kind, "unparsable");
  EXPECT_TRUE(poison.body.starts_with(letter.body));
  EXPECT_GT(letter.body.size(), 1'000u);
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/B@1", "/body_bytes"),
            std::to_string(poison.body.size()));
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/B@1", "/body_hash"),
            cluster.text(hub::inbox, "erp/B/1", "/hash"));
  EXPECT_THAT(letter.reason, HasSubstr("flow backfill"));
}

TEST_F(SourceTest, WhatAnAdapterMayConsumeIsStoredWholeAndALetterNamesWhereTheRestIs) {
  RawMessage largest = order_message("A", "1");
  largest.body = std::string(letter_body_bytes_max / 2 - 1, '"');
  EXPECT_TRUE(fits_in_letter(largest.body));
  EXPECT_FALSE(fits_in_letter(largest.body + "x"));
  RawMessage binary = order_message("B", "1");
  binary.body = "\xFF";
  EXPECT_FALSE(fits_in_letter(binary.body));
  set_kept_in(binary, "wms_out.moves");
  give(largest);
  give(binary);
  EXPECT_EQ(run(), Step::idle);
  EXPECT_TRUE(letter_row(*cluster.value(hub::letters, "erp/in/A@1")).value().has_whole_body());
  EXPECT_THAT(cluster.text(hub::letters, "erp/in/B@1", "/reason"),
              HasSubstr("'B' unchanged in table wms_out.moves."));
}

// An adapter that returns all its messages in one page. On acknowledge(), it records in `kept` the
// truncated messages that the source must keep.
class KeepingAdapter final : public ExtendedAdapter {
 public:
  std::vector<RawMessage> messages;
  std::set<std::string> kept;

  AdapterTraits traits() const override { return {.has_source = true}; }
  Result<Page> fetch(const std::string& position, std::size_t) override {
    return Page{position.empty() ? messages : std::vector<RawMessage>{}, "end", false};
  }
  Result<std::vector<json::Value>> decode(const RawMessage& message) override {
    TRY_ASSIGN(json::Value value, json::parse(message.body));
    return std::vector<json::Value>{std::move(value)};
  }
  void keep_truncated(const TruncatedMessages& truncated) override { received_ = truncated.names; }
  Result<void> acknowledge(const std::string&) override {
    kept = received_;
    return {};
  }

 private:
  std::set<std::string> received_;
};

TEST_F(SourceTest, AnAdapterKeepsOnlyMessagesThatBecameTruncatedLetters) {
  std::vector messages{order_message("A", "1"), order_message("B", "1"), order_message("C", "1")};
  messages[0].body += std::string(2 * limits::mib, ' ');
  messages[1].body = std::string(2 * limits::mib, 'x');
  messages[2].body = "no json";
  for (const char* life : {"first", "after a restart"}) {
    KeepingAdapter adapter;
    adapter.messages = messages;
    Source source{definition, epoch, adapter, cluster, random};
    for (int i = 0; i < 5; ++i) ASSERT_TRUE(source.step());
    EXPECT_THAT(adapter.kept, testing::ElementsAre("B@1")) << life;
  }
  EXPECT_EQ(state_of("A"), "confirmed");
}

TEST_F(SourceTest, RecordsTooLargeForOneCommitParkTheirMessage) {
  map_states(definition, "parts", R"({"mapping":"parts","version":1,"records":[
      {"collection":"orders","key":{"$key":["/id",{"$const":"1"}]},"value":{"state":"/state"}},
      {"collection":"orders","key":{"$key":["/id",{"$const":"2"}]},"value":{"state":"/state"}}]})");
  give(order_message("A", "1", std::string(3 * limits::mib / 2, 'x')));
  give(order_message("B", "1", std::string(600 * limits::kib, 'x')));
  counterpart.messages.back().type = "parts";
  give(order_message("C", "1"));
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(state_of("C"), "confirmed");
  EXPECT_EQ(cluster.count("orders"), 1u);
  EXPECT_THAT(cluster.text(hub::letters, "erp/in/A@1", "/reason"), HasSubstr("too large"));
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/B@1", "/class"), "refused");
  EXPECT_THAT(cluster.text(hub::letters, "erp/in/B@1", "/reason"), HasSubstr("bytes of records"));
}

TEST_F(SourceTest, ABackfillTriesALetterThatHasOnlyTheBeginning) {
  definition.source->order = SubjectOrder::strict;
  RawMessage large = order_message("A", "1");
  large.type = "later";
  large.body.insert(1, R"("note":")" + std::string(2 * limits::mib, 'x') + R"(",)");
  give(large);
  large.version = "2";
  give(large);
  run();
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/A@2", "/class"), "behind");
  map_like_order(definition, "later");
  const auto ask = [this](const std::string& name) {
    CommandRow command;
    command.adapter = "erp", command.id = name, command.command = name;
    command.at = time_text(cluster.wall());
    cluster.put(hub::commands, "erp/" + name, json::to_text(to_value(command)));
    EXPECT_EQ(run(), Step::idle);
  };
  counterpart.without_past = {"later"};
  ask("replay");
  EXPECT_EQ(cluster.text(hub::commands, "erp/replay", "/progress/released"), "2");
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/A@1", "/state"), "parked");
  EXPECT_THAT(cluster.text(hub::letters, "erp/in/A@1", "/reason"), HasSubstr("no past of type"));
  counterpart.without_past = {};
  ask("backfill");
  EXPECT_EQ(state_of("A"), "confirmed");
  for (const char* letter : {"erp/in/A@1", "erp/in/A@2"})
    EXPECT_EQ(cluster.text(hub::letters, letter, "/state"), "resolved") << letter;
}

TEST_F(SourceTest, ALargeLetterAndItsRecordsHaveRoomBesideEachOther) {
  for (int i = 0; i < 30; ++i) {
    give(order_message("A-" + std::to_string(i), "1", std::string(700 * limits::kib, 'x')));
    counterpart.messages.back().type = "later";
  }
  run();
  ASSERT_EQ(cluster.count(hub::letters), 30u);
  map_like_order(definition, "later");
  CommandRow command;
  command.adapter = "erp", command.id = "1", command.command = "replay";
  command.at = time_text(cluster.wall());
  cluster.put(hub::commands, "erp/1", json::to_text(to_value(command)));
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(cluster.count("orders"), 30u);
  EXPECT_EQ(cluster.text(hub::letters, "erp/in/A-7@1", "/state"), "resolved");
}

TEST_F(SourceTest, LargeLettersThatAreReleasedAtOnceAreTakenWithSeveralCommits) {
  for (int i = 0; i < 30; ++i) {
    RawMessage message = order_message("A-" + std::to_string(i), "1");
    message.type = "later";
    message.body.insert(1, R"("note":")" + std::string(700 * limits::kib, 'x') + R"(",)");
    give(message);
  }
  run();
  map_like_order(definition, "later");
  for (int i = 0; i < 30; ++i) {
    const std::string key = "erp/in/A-" + std::to_string(i) + "@1";
    auto letter = letter_row(*cluster.value(hub::letters, key)).value();
    letter.state = LetterState::replay;
    cluster.put(hub::letters, key, json::to_text(to_value(letter)));
  }
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(cluster.count("orders"), 30u);
}

TEST_F(SourceTest, ANewerVersionTakesThePlaceOfVeryMany) {
  for (int i = 100; i < 400; ++i) {
    give(order_message("A", std::to_string(i)));
    counterpart.messages.back().type = "later";
  }
  run();
  map_like_order(definition, "later");
  give(order_message("A", "400"));
  counterpart.messages.back().type = "later";
  EXPECT_EQ(run(), Step::idle);
  EXPECT_EQ(state_of("A"), "confirmed");
  for (const char* letter : {"erp/in/A@100", "erp/in/A@399"})
    EXPECT_EQ(cluster.text(hub::letters, letter, "/state"), "resolved") << letter;
}

}  // namespace
}  // namespace mainstay::integration
