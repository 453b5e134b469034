#include "actors/adapters/edi/edi_adapter.hpp"

#include <map>

#include <gmock/gmock.h>

#include "runtime/integration/edi/acknowledgement.hpp"
#include "tests/actor/adapters/adapter_fixture.hpp"
#include "tests/actor/adapters/kill_points.hpp"
#include "tests/unit/integration/edi/samples.hpp"

namespace mainstay::adapters {
namespace {

using integration::Effect;
using integration::Verdict;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

constexpr std::string_view edi_settings_text = R"({
  "arrival": "rename",
  "envelope": {"own_id": "WAREHOUSE", "own_qualifier": "12", "partner_id": "PARTNER"},
  "out": [{"type": "shipment", "set": "945"},
          {"type": "notice", "set": "856", "control": "/control"}]})";

class EdiAdapterTest : public FolderTest {
 protected:
  EdiAdapterTest() { adapter_ = make(); }
  std::unique_ptr<integration::Adapter> make(std::string_view settings = edi_settings_text) const {
    auto made = make_edi_adapter(context(settings));
    EXPECT_TRUE(made) << to_string(made.error());
    return made ? std::move(*made) : nullptr;
  }
  static json::Value shipment() {
    return json_of(R"({"header":{"status":"F","order":"PO-1001","date":"20261128","shipment":"S-1"},
      "lots":[{"number":1,"items":[{"status":"CC","ordered":10,"shipped":10,"difference":0,
        "unit":"EA","qualifier":"VN","id":"ITEM-1"}]}],"totals":{"quantity":10}})");
  }
  std::unique_ptr<integration::Adapter> adapter_;
  Inbox inbox_;
};

TEST_F(EdiAdapterTest, TransactionsBecomeMessages) {
  write("in/a.edi", edi::order_850());
  const auto page = adapter_->fetch("", 10).value();
  ASSERT_THAT(page.messages, SizeIs(2));
  EXPECT_EQ(page.messages[0].id, "PARTNER/000000905/77/0001");
  EXPECT_EQ(page.messages[0].type, "850");
  EXPECT_EQ(page.messages[0].subject, "PO-1001");
  EXPECT_EQ(page.messages[0].content_type, "application/EDI-X12");
  const auto documents = adapter_->decode(page.messages[1]);
  ASSERT_TRUE(documents) << documents.error().message;
  EXPECT_EQ(json::to_text((*documents)[0]),
            R"({"envelope":{"standard":"x12","set":"850","version":"004010","sender_qualifier":)"
            R"("ZZ","sender":"PARTNER","receiver_qualifier":"12","receiver":"WAREHOUSE","date":)"
            R"("261128","time":"0715","interchange":"000000905","group":"77","group_id":"PO",)"
            R"("transaction":"0002","test":false},"header":{"purpose":"00","type":"SA","number":)"
            R"("PO-1002","date":"20261128"},"lines":[{"line":"1","quantity":"1","unit":"EA"}]})");
}

TEST_F(EdiAdapterTest, TheSameInterchangeUnderAnotherNameIsADuplicate) {
  write("in/a.edi", edi::order_850());
  inbox_.drain(*adapter_);
  write("in/b.edi", edi::order_850());
  inbox_.drain(*adapter_);
  EXPECT_EQ(inbox_.taken.size(), 2u);
  EXPECT_EQ(inbox_.duplicates, 2u);
}

TEST_F(EdiAdapterTest, AFileThatComesIsNews) {
  ASSERT_TRUE(adapter_->fetch("", 10));
  EXPECT_FALSE(adapter_->wait_for_news(Millis{1}).value());
  write("in/a.edi", edi::order_850());
  EXPECT_TRUE(adapter_->wait_for_news(Millis{10'000}).value());
}

TEST_F(EdiAdapterTest, EveryGroupIsAcknowledgedOnceItIsCommitted) {
  write("in/a.edi", edi::order_850());
  const auto page = adapter_->fetch("", 10).value();
  EXPECT_THAT(names("out"), IsEmpty());
  ASSERT_TRUE(adapter_->acknowledge(page.position));
  ASSERT_THAT(names("out"), SizeIs(1));
  // The partner's adapter reads the 997 as the acknowledgement of the order that the partner sent.
  write("partner/in/997.edi", read("out/" + names("out")[0]));
  auto theirs = context(R"({"arrival":"rename"})");
  theirs.settings.set("directory", json::Value::string((root_ / "partner").string()));
  const auto partner = std::move(make_edi_adapter(theirs).value());
  const auto answer = partner->fetch("", 10).value();
  ASSERT_THAT(answer.messages, SizeIs(1));
  EXPECT_EQ(answer.messages[0].type, "997");
  EXPECT_EQ(answer.messages[0].subject, "77");
  const json::Value document = partner->decode(answer.messages[0]).value()[0];
  EXPECT_EQ(json::find(document, "/envelope/receiver")->text(), "PARTNER");
  EXPECT_EQ(json::find(document, "/group/control")->text(), "77");
  EXPECT_EQ(json::find(document, "/transactions/1/control")->text(), "0002");
  EXPECT_EQ(json::find(document, "/transactions/1/status/code")->text(), "A");
  // An acknowledgement is not acknowledged.
  ASSERT_TRUE(partner->acknowledge(answer.position));
  EXPECT_THAT(names("partner/out"), IsEmpty());
}

TEST_F(EdiAdapterTest, AFileThatIsAcceptedOnItsSecondDeliveryIsAcknowledgedAgain) {
  write("strict.guide", "set x12 850 PO /header/number\nZZZ! header number!\n");
  write("in/a.edi", edi::order_850());
  inbox_.drain(
      *make(R"({"arrival":"rename","guides":[")" + (root_ / "strict.guide").string() + "\"]}"));
  EXPECT_THAT(read("out/" + names("out").at(0)), HasSubstr("AK9*R"));
  for (const char* name : {"in/b.edi", "in/c.edi"}) {
    write(name, edi::order_850());
    inbox_.drain(*adapter_);
    ASSERT_THAT(names("out"), SizeIs(2));
    EXPECT_THAT(read("out/" + names("out")[1]), HasSubstr("AK9*A"));
  }
}

TEST_F(EdiAdapterTest, AFaultyTransactionIsALetterAndRejected) {
  std::string text = edi::order_850();
  text.replace(text.find("SE*12*"), 6, "SE*13*");
  write("in/a.edi", text);
  const auto page = adapter_->fetch("", 10).value();
  ASSERT_THAT(page.messages, SizeIs(2));
  const auto decoded = adapter_->decode(page.messages[0]);
  ASSERT_FALSE(decoded);
  EXPECT_THAT(decoded.error().message, HasSubstr("(SE) at byte"));
  EXPECT_THAT(
      decoded.error().message,
      HasSubstr("declares a count of 13, but the number of segments in the transaction is 12"));
  EXPECT_TRUE(adapter_->decode(page.messages[1]));
  ASSERT_TRUE(adapter_->acknowledge(page.position));
  EXPECT_THAT(read("out/" + names("out")[0]), HasSubstr("AK5*R*4~"));
}

TEST_F(EdiAdapterTest, WhatIsForSomebodyElseIsPutAside) {
  std::string text = edi::order_850();
  for (std::size_t at = text.find("WAREHOUSE"); at != std::string::npos;
       at = text.find("WAREHOUSE"))
    text.replace(at, 9, "ELSEWHERE");
  write("in/a.edi", text);
  write("in/b.edi", "no EDI at all");
  inbox_.drain(*adapter_);
  EXPECT_THAT(names("quarantine"), SizeIs(4));
  EXPECT_THAT(names("out"), IsEmpty());
  EXPECT_EQ(inbox_.taken.size(), 2u);
}

TEST_F(EdiAdapterTest, EdifactIsReadToo) {
  write("in/orders.edi", edi::orders_edifact());
  const auto page = adapter_->fetch("", 10).value();
  ASSERT_THAT(page.messages, SizeIs(1));
  EXPECT_EQ(page.messages[0].id, "PARTNER/42/1");
  EXPECT_EQ(page.messages[0].type, "ORDERS");
  EXPECT_EQ(page.messages[0].subject, "PO-77");
  EXPECT_TRUE(adapter_->decode(page.messages[0]));
  ASSERT_TRUE(adapter_->acknowledge(page.position));
  EXPECT_THAT(names("out"), IsEmpty());
}

TEST_F(EdiAdapterTest, TextsAreReadByTheirCharacterSet) {
  write("in/1.edi", edi::with(edi::order_850(), "Shop 7", "Tür 7").insert(0, "\xEF\xBB\xBF"));
  write("in/2.edi", edi::with(edi::order_850(), "Shop 7", "Tür 8"));
  write("in/3.edi", edi::with(edi::orders_edifact(), "Gate", "T\xfcr"));
  write("in/4.edi", edi::with(edi::with(edi::orders_edifact(), "Gate", "T\xfcr"), "UNOC", "UNOD"));
  const auto page = adapter_->fetch("", 10).value();
  ASSERT_THAT(page.messages, SizeIs(6));
  const auto text = [&](std::size_t message) {
    const auto documents = adapter_->decode(page.messages[message]);
    return documents ? json::to_text((*documents)[0]) : documents.error().message;
  };
  EXPECT_THAT(text(0), HasSubstr("Tür 7"));
  EXPECT_THAT(text(2), HasSubstr("Tür 8"));
  EXPECT_THAT(text(4), HasSubstr("Tür 3"));
  EXPECT_THAT(text(5), HasSubstr("Tür 3"));
}

TEST_F(EdiAdapterTest, AGroupWithoutControlNumberStopsNothing) {
  const std::string text = edi::with(edi::order_850(), "0715*77*X", "0715**X");
  write("in/a.edi", edi::with(text, "GE*2*77~", "GE*2~"));
  inbox_.drain(*adapter_);
  EXPECT_EQ(inbox_.taken.size(), 2u);
  EXPECT_THAT(names("in"), IsEmpty());
  EXPECT_THAT(names("out"), IsEmpty());
}

TEST_F(EdiAdapterTest, AnEffectIsAnInterchange) {
  const Effect effect{"shipment/S-1/1", "shipment", "S-1", shipment()};
  EXPECT_EQ(adapter_->lookup(effect).value(), std::nullopt);
  const auto done = adapter_->apply(effect);
  ASSERT_EQ(done.verdict, Verdict::done) << done.detail;
  EXPECT_EQ(names("out"), std::vector<std::string>{"shipment_S-1_1.edi"});
  const auto read_back = edi::read_interchanges(read("out/shipment_S-1_1.edi"));
  ASSERT_TRUE(read_back) << read_back.error().message;
  const edi::Interchange& one = read_back->at(0);
  EXPECT_EQ(one.sender, (edi::Party{"12", "WAREHOUSE"}));
  EXPECT_EQ(one.control, done.receipt.find("interchange")->text());
  EXPECT_EQ(one.groups[0].control, done.receipt.find("group")->text());
  EXPECT_EQ(one.groups[0].id, "SW");
  const json::Value receipt = *adapter_->lookup(effect).value();
  EXPECT_EQ(*receipt.find("interchange"), *done.receipt.find("interchange"));
  EXPECT_EQ(adapter_->apply(effect).verdict, Verdict::done);
}

TEST_F(EdiAdapterTest, ControlNumbersMayComeWithTheDocument) {
  json::Value document = json_of(R"({"control":17,"header":{"purpose":"00","number":"N",
    "date":"20261128","time":"0715"},"levels":[{"id":1,"level":"S"}]})");
  const auto done = adapter_->apply({"n/1", "notice", "n", document});
  ASSERT_EQ(done.verdict, Verdict::done) << done.detail;
  EXPECT_THAT(read("out/n_1.edi"), HasSubstr("IEA*1*000000017~"));
  EXPECT_FALSE(is_known_otherwise(adapter_->apply({"n/1", "notice", "n", document})));
  document.find("header")->set("number", json::Value::string("M"));
  EXPECT_TRUE(is_known_otherwise(adapter_->apply({"n/1", "notice", "n", document})));
  document.set("control", json::Value::string("x"));
  EXPECT_EQ(adapter_->apply({"n/2", "notice", "n", document}).verdict, Verdict::refused);
}

TEST_F(EdiAdapterTest, WhatTheGuideDoesNotTakeIsRefused) {
  json::Value document = shipment();
  document.set("foo", json::Value::string("x"));
  const auto refused = adapter_->apply({"s", "shipment", "s", document});
  EXPECT_EQ(refused.verdict, Verdict::refused);
  EXPECT_EQ(refused.detail, "/foo is not a known field of the transaction set 945");
  document = shipment();
  document.find("header")->set("order", json::Value::string("A*B"));
  EXPECT_THAT(adapter_->apply({"s", "shipment", "s", document}).detail, HasSubstr("delimiter"));
}

TEST_F(EdiAdapterTest, PartnersHaveGuidesOfTheirOwn) {
  write("partner.guide", "set x12 865 CA /header/number\nBCH! header purpose type number\n");
  auto with_guide = context(R"({"arrival":"rename","guides":["partner.guide"]})");
  with_guide.directory = root_.string();
  const auto adapter = std::move(make_edi_adapter(with_guide).value());
  write("in/a.edi", edi::isa("000000001") +
                        "GS*CA*PARTNER*WAREHOUSE*20261128*0715*1*X*004010~ST*865*0001~"
                        "BCH*01*SA*PO-1~SE*3*0001~GE*1*1~IEA*1*000000001~");
  const auto page = adapter->fetch("", 10).value();
  ASSERT_THAT(page.messages, SizeIs(1));
  EXPECT_EQ(page.messages[0].subject, "PO-1");
  EXPECT_TRUE(adapter->decode(page.messages[0]));
  EXPECT_FALSE(adapter_->decode(page.messages[0]));
}

TEST_F(EdiAdapterTest, AcknowledgeMayBeKilledAnywhere) {
  std::size_t points = 0;
  for (std::size_t point = 1;; ++point) {
    for (const char* directory : {"in", "out", "archive"})
      std::filesystem::remove_all(root_ / directory);
    write("in/a.edi", edi::order_850());
    write("in/b.edi", edi::orders_edifact());
    Inbox inbox;
    inbox.commit(make()->fetch("", 10).value());
    const std::string position = inbox.position;
    if (!run_killed_at(point, [&] { static_cast<void>(make()->acknowledge(position)); })) break;
    ++points;
    // Nothing is in the archive that was not acknowledged.
    if (!names("archive").empty()) {
      ASSERT_THAT(names("out"), SizeIs(1)) << "point " << point;
    }
    inbox.drain(*make());
    ASSERT_EQ(inbox.taken.size(), 3u) << "point " << point;
    ASSERT_EQ(inbox.duplicates, 0u);
    ASSERT_THAT(names("in"), IsEmpty());
    ASSERT_THAT(names("out"), SizeIs(1));
    ASSERT_TRUE(edi::read_interchanges(read("out/" + names("out")[0])));
  }
  EXPECT_GT(points, 20u);
  std::printf("killed at %zu points of acknowledge\n", points);
}

TEST_F(EdiAdapterTest, WrongSettingsAreReported) {
  const auto error_for = [this](std::string_view settings) {
    const auto made = make_edi_adapter(context(settings));
    return made ? std::string{"accepted"} : made.error().message;
  };
  EXPECT_THAT(error_for(R"({"out":[{"type":"a","set":"850"}]})"),
              HasSubstr("settings.out[0].set: requires a [settings.envelope]"));
  EXPECT_THAT(
      error_for(R"({"envelope":{"own_id":"A","partner_id":"B"},"out":[{"type":"a","set":"123"}]})"),
      HasSubstr("there is no EDI guide for this transaction set. Expected one of 850 855"));
  EXPECT_THAT(error_for(R"({"envelope":{"own_id":"A","partner_id":"B","delimiters":"**"}})"),
              HasSubstr("settings.envelope.delimiters: expected five characters, such as"));
  EXPECT_THAT(error_for(R"({"guides":["missing.guide"]})"),
              HasSubstr("settings.guides: missing.guide"));
  EXPECT_THAT(error_for("{}"), testing::EndsWith(R"(arrival = "rename")"));
  EXPECT_THAT(error_for(R"({"acknowlege":false})"), HasSubstr("did you mean acknowledge?"));
}

TEST_F(EdiAdapterTest, TestInterchangesAreReadByASettingOnly) {
  write("in/a.edi", edi::with(edi::order_850(), "*0*P*>", "*0*T*>"));
  const auto page = adapter_->fetch("", 10).value();
  ASSERT_THAT(page.messages, SizeIs(2));
  EXPECT_THAT(adapter_->decode(page.messages[0]).error().message,
              HasSubstr("interchange 000000905 is marked as test data"));
  const auto reads = [&](std::string_view settings) {
    return make(settings)->decode(page.messages[0]).has_value();
  };
  EXPECT_TRUE(reads(R"({"arrival":"rename","tests":"read"})"));
  EXPECT_TRUE(reads(
      R"({"arrival":"rename","envelope":{"own_id":"A","partner_id":"PARTNER","test":true}})"));
  EXPECT_FALSE(reads(R"({"arrival":"rename","envelope":{"own_id":"A","partner_id":"PARTNER"}})"));
}

TEST_F(EdiAdapterTest, ALongReportIsSeveralMessages) {
  std::string text = edi::isa("000000001") +
                     "GS*IB*PARTNER*WAREHOUSE*20261128*0715*1*X*004010~ST*846*0001~"
                     "BIA*00*DD*R1*20261128~";
  for (int i = 0; i < 201; ++i) text += "LIN**VP*I~QTY*17*1*EA~";
  write("in/a.edi", text + "SE*405*0001~GE*1*1~IEA*1*000000001~");
  const auto page = adapter_->fetch("", 10).value();
  ASSERT_THAT(page.messages, SizeIs(2));
  EXPECT_EQ(page.messages[0].id, "PARTNER/000000001/1/0001#1");
  EXPECT_EQ(page.messages[1].id, "PARTNER/000000001/1/0001#201");
  EXPECT_EQ(page.messages[1].subject, "R1");
  const json::Value last = adapter_->decode(page.messages[1]).value()[0];
  EXPECT_EQ(json::to_text(*last.find("lines")),
            R"([{"ids":[{"qualifier":"VP","value":"I"}],"quantities":[{"qualifier":"17",)"
            R"("quantity":"1","unit":"EA"}],"line":"201"}])");
}

TEST_F(EdiAdapterTest, WhatAPartnerRejectsIsALetter) {
  const std::string ta1 = "TA1*000000007*261128*0715*R*025~\n";
  write("in/a.edi", edi::with(edi::order_850(), "GS*PO", ta1 + "GS*PO"));
  write("in/b.edi", edi::isa("000000002") + edi::with(ta1, "R*025", "A*000") + "IEA*0*000000002~");
  const auto page = adapter_->fetch("", 10).value();
  ASSERT_THAT(page.messages, SizeIs(3));
  EXPECT_EQ(page.messages[0].type, "TA1");
  EXPECT_EQ(adapter_->decode(page.messages[0]).error().message,
            "PARTNER says of our interchange 000000007: rejected (TA1, note 025)");
  EXPECT_TRUE(adapter_->decode(page.messages[1]));
}

TEST_F(EdiAdapterTest, ContrlAnswersWhoeverAsksForIt) {
  write("in/a.edi", edi::with(edi::orders_edifact(), "0715+42'", "0715+42++++1'"));
  inbox_.drain(*adapter_);
  ASSERT_THAT(names("out"), SizeIs(1));
  const std::string sent = read("out/" + names("out")[0]);
  EXPECT_THAT(sent, HasSubstr("UNB+UNOC:3+WAREHOUSE:14+PARTNER:14+"));
  EXPECT_THAT(sent, HasSubstr("CONTRL:D:3:UN'\nUCI+42+PARTNER:14+WAREHOUSE:14+7'"));
}

constexpr std::string_view edifact_settings = R"({
  "arrival": "rename",
  "envelope": {"standard": "edifact", "own_id": "A", "partner_id": "B"},
  "out": [{"type": "notice", "set": "DESADV"}]})";

TEST_F(EdiAdapterTest, BytesAreWhatUnbNames) {
  const auto adapter = make(edifact_settings);
  const auto notice = [](const std::string& name) {
    json::Value document =
        json_of(R"({"header":{"number":"N"},"levels":[{"lines":[{"line":1}]}]})");
    document.set("parties", json_of(R"([{"qualifier":"DP","name":{"name":")" + name + "\"}}]"));
    return document;
  };
  const auto done = adapter->apply({"n/1", "notice", "n", notice("Käufer Köln")});
  ASSERT_EQ(done.verdict, Verdict::done) << done.detail;
  EXPECT_THAT(read("out/n_1.edi"), HasSubstr("UNOC:3"));
  EXPECT_THAT(read("out/n_1.edi"), HasSubstr("++K\xe4ufer K\xf6ln'"));
  const auto refused = adapter->apply({"n/2", "notice", "n", notice("Łódź")});
  EXPECT_EQ(refused.verdict, Verdict::refused);
  EXPECT_THAT(refused.detail, HasSubstr("Ł"));
}

// Assigns control numbers in memory. While `away` is set, it fails as if the cluster had no quorum.
class LabNumbers final : public integration::Numbers {
 public:
  Result<void> begin(const std::string&) override { return {}; }
  Result<std::optional<std::uint64_t>> number_of(const std::string& series,
                                                 const std::string& name) override {
    if (away) return fail(Errc::unavailable, "no majority");
    auto& of_series = given[series];
    return std::optional<std::uint64_t>{
        of_series.try_emplace(name, of_series.size() + 1).first->second};
  }
  std::map<std::string, std::map<std::string, std::uint64_t>> given;
  bool away = false;
};

TEST_F(EdiAdapterTest, ControlNumbersAreCountedUp) {
  LabNumbers numbers;
  const auto counting = [&] {
    auto adapter = make();
    dynamic_cast<integration::ExtendedAdapter&>(*adapter).take_numbers(numbers);
    return adapter;
  };
  const auto sent = [&](const std::string& key) {
    const auto done = counting()->apply({key, "shipment", "s", shipment()});
    return done.verdict == Verdict::done ? done.receipt.find("interchange")->text() : done.detail;
  };
  EXPECT_EQ(sent("a"), "000000001");
  EXPECT_EQ(sent("b"), "000000002");
  json::Value bad = shipment();
  bad.set("foo", json::Value::string("x"));
  EXPECT_EQ(counting()->apply({"c", "shipment", "s", bad}).verdict, Verdict::refused);
  EXPECT_EQ(sent("d"), "000000003") << "what is refused takes no number";
  // The partner has taken the file, but the hub has no record of the delivery. The retry must use
  // the same control number.
  std::filesystem::remove(root_ / "out/a.edi");
  EXPECT_EQ(sent("a"), "000000001");
  // Acknowledgements use the same series of numbers as the other interchanges to that partner.
  write("in/a.edi", edi::order_850());
  const auto source = counting();
  inbox_.drain(*source);
  EXPECT_THAT(numbers.given, SizeIs(1));
  numbers.away = true;
  EXPECT_EQ(counting()->apply({"e", "shipment", "s", shipment()}).verdict, Verdict::transient);
}

TEST_F(EdiAdapterTest, WhatAnEarlierReleaseSentIsRecognised) {
  const Effect effect{"shipment/S-1/1", "shipment", "S-1", shipment()};
  // Without a counter, the control number is a hash, as it was in earlier releases.
  const auto before = adapter_->apply(effect);
  LabNumbers numbers;
  dynamic_cast<integration::ExtendedAdapter&>(*adapter_).take_numbers(numbers);
  const auto after = adapter_->apply(effect);
  EXPECT_EQ(*after.receipt.find("interchange"), *before.receipt.find("interchange"));
  EXPECT_EQ(*after.receipt.find("group"), *before.receipt.find("group"));
  EXPECT_THAT(numbers.given, IsEmpty());
}

}  // namespace
}  // namespace mainstay::adapters
