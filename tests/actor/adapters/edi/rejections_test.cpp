// Tests EDI rejections in both directions, with the adapter running in the integration hub.
#include <gmock/gmock.h>

#include "actors/adapters/edi/edi_adapter.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "tests/actor/adapters/adapter_fixture.hpp"
#include "tests/unit/integration/edi/samples.hpp"
#include "tests/unit/integration/hub/source_lab.hpp"

namespace mainstay::adapters {
namespace {

using testing::HasSubstr;
using testing::SizeIs;

class RejectionsTest : public FolderTest {
 protected:
  struct Hub : integration::SourceTest {
    void TestBody() override {}
  };

  RejectionsTest() {
    const auto mapping = integration::Mapping::parse(json_of(R"({"mapping":"m","version":1,
      "records":[{"collection":"orders","key":"/envelope/set","value":{"n":1}}]})"));
    hub_.definition.source->types = {{"850", mapping.value()}, {"997", mapping.value()}};
    hub_.definition.source->contracts = {{"850", {}}, {"997", {}}};
  }
  static std::string x12(const std::string& set, const std::string& segments) {
    return edi::isa("000000002") + "GS*" + (set == "997" ? "FA" : "PO") +
           "*PARTNER*WAREHOUSE*20261128*0715*2*X*004010~ST*" + set + "*0001~" + segments + "SE*" +
           std::to_string(std::ranges::count(segments, '~') + 2) + "*0001~GE*1*2~IEA*1*000000002~";
  }
  // Runs the hub's source worker until it is idle, and returns the open dead letters.
  std::map<std::string, integration::LetterRow> run() {
    integration::Source source{hub_.definition, hub_.epoch, *adapter_, hub_.cluster, hub_.random};
    while (source.step().value() == integration::Step::worked) continue;
    std::map<std::string, integration::LetterRow> letters;
    record::scan_rows(hub_.cluster.state, integration::hub::letters, "",
                      [&](std::string_view key, const json::Value& row) {
                        if (text_of(row, "state") == "parked")
                          letters.emplace(key, integration::letter_row(row).value());
                        return true;
                      });
    return letters;
  }

  Hub hub_;
  std::unique_ptr<integration::ExtendedAdapter> adapter_ =
      integration::extended(make_edi_adapter(context(R"({"arrival":"rename"})")).value());
};

TEST_F(RejectionsTest, ARejectionNamesOurDocumentAndIsFoundByAResync) {
  for (const std::string number : {"07", "17"}) {
    integration::EffectRow sent;
    sent.adapter = "erp";
    sent.key = sent.subject = sent.trace = "PO-" + number;
    sent.type = "order";
    sent.receipt = json_of(R"({"interchange":"0000000)" + number + "\"}");
    hub_.cluster.put(integration::hub::effects, "erp/" + sent.key, json::to_text(to_value(sent)));
  }
  write("in/a.edi", x12("997", "AK1*PO*7~AK2*850*0001~AK5*R*5~AK9*R*1*1*0~"));
  const auto letters = run();
  ASSERT_THAT(letters, SizeIs(1));
  EXPECT_EQ(letters.begin()->second.trace, "PO-07");
  EXPECT_THAT(letters.begin()->second.reason, HasSubstr("AK5*R*5"));
  EXPECT_TRUE(hub_.cluster.value("orders", "997")) << "the 997 itself is still mapped";
  EXPECT_THAT(adapter_->backfill({}, "", 9).value().messages, SizeIs(2));
}

TEST_F(RejectionsTest, EveryLevelOfAnAcknowledgementCanReject) {
  const auto contrl = [](const std::string& segments) {
    return "UNB+UNOC:3+P+W+261128:0715+1'UNH+1+CONTRL:D:3:UN'" + segments + "UNT+" +
           std::to_string(std::ranges::count(segments, '\'') + 2) + "+1'UNZ+1+1'";
  };
  const std::pair<std::string, bool> files[] = {
      {x12("997", "AK1*PO*7~AK9*A*1*1*1~"), false},
      {x12("997", "AK1*PO*7~AK9*E*1*1*1~"), false},
      {x12("997", "AK1*PO*7~AK9*P*2*2*1~"), true},
      {contrl("UCI+7+W+P+7'"), false},
      {contrl("UCI+7+W+P+4'"), true},
      {contrl("UCI+7+W+P+7'UCF+7+W+P+4'"), true},
      {contrl("UCI+7+W+P+7'UCM+1+ORDERS:D:96A:UN+4'"), true}};
  for (const auto& [file, rejects] : files) {
    write("in/a.edi", file);
    EXPECT_THAT(adapter_->fetch("", 9).value().messages, SizeIs(rejects ? 2 : 1)) << file;
  }
}

TEST_F(RejectionsTest, AStrangersOrderIsHeldAndNotAcknowledgedUntilItsSenderIsListed) {
  const auto expect_senders = [this](const std::string& ids) {
    const std::string settings =
        R"({"arrival":"rename","envelope":{"own_id":"WAREHOUSE","partner_id":)" + ids + "}}";
    adapter_ = integration::extended(make_edi_adapter(context(settings)).value());
  };
  expect_senders(R"("ACME")");
  write("in/a.edi", x12("850", "BEG*00*SA*PO-1**20261128~PO1*1*2*EA~"));
  auto letters = run();
  ASSERT_THAT(letters, SizeIs(1));
  auto& [key, letter] = *letters.begin();
  EXPECT_THAT(letter.reason, HasSubstr("the sender 'PARTNER' is not listed in partner_id"));
  EXPECT_FALSE(hub_.cluster.value("orders", "850"));
  EXPECT_THAT(names("out"), SizeIs(0));

  expect_senders(R"(["ACME","PARTNER"])");
  letter.state = integration::LetterState::replay;
  hub_.cluster.put(integration::hub::letters, key, json::to_text(to_value(letter)));
  EXPECT_THAT(run(), SizeIs(0));
  EXPECT_TRUE(hub_.cluster.value("orders", "850"));
  ASSERT_THAT(names("out"), SizeIs(1));
  EXPECT_THAT(read("out/" + names("out")[0]), HasSubstr("AK5*A"));
}

TEST_F(RejectionsTest, ACorrectedReplayIsAcknowledged) {
  write("in/a.edi", x12("850", "BEG*00*SA*PO-1~PO1*1*2*EA~"));
  for (const std::string date : {"", "**20261128"}) {
    auto letters = run();
    ASSERT_THAT(letters, SizeIs(1));
    EXPECT_THAT(names("out"), SizeIs(1));
    auto& [key, letter] = *letters.begin();
    letter.body = edi::with(letter.body, "PO-1", "PO-1" + date);
    letter.state = integration::LetterState::replay;
    hub_.cluster.put(integration::hub::letters, key, json::to_text(to_value(letter)));
  }
  EXPECT_THAT(run(), SizeIs(0));
  ASSERT_THAT(names("out"), SizeIs(2));
  EXPECT_THAT(read("out/" + names("out")[0]), HasSubstr("AK5*R"));
  EXPECT_THAT(read("out/" + names("out")[1]), HasSubstr("AK5*A"));
}

}  // namespace
}  // namespace mainstay::adapters
