// Tests the definitions in config/examples/adapters/edi in both directions. Every sample message
// must produce the expected records, and every outbound operation must produce a readable
// interchange.
#include "tests/actor/adapters/edi/edi_examples.hpp"

#include <set>

#include <gmock/gmock.h>

namespace mainstay::adapters {
namespace {

using testing::HasSubstr;

using EdiExamplesTest = EdiExamples;

struct Sample {
  const char* definition;
  const char* file;
  std::vector<std::string>
      expected_texts;  // The substrings that the result must contain, in this order.
};

TEST_F(EdiExamplesTest, WhatPartnersSendBecomesItsRecords) {
  const Sample samples[] = {
      {"partner",
       "850.edi",
       {"orders/edi/PO-1001", R"("status":"confirmed")", R"("requested":"2026-12-01")",
        R"("ship_to":"0007")",
        R"("description":"A red one","quantity":"10","unit":"EA","price":"9.90")",
        R"("item":"ITEM-2","quantity":"300","unit":"CS","price":"0.45")"}},
      {"partner",
       "850-cancelled.edi",
       {R"(orders/edi/PO-1001 {"order":"PO-1001","status":"cancelled"})"}},
      {"partner",
       "860.edi",
       {"orders/edi/PO-1001", R"({"line":"1","quantity":"12","item":"ITEM-1")",
        R"({"line":"2","status":"cancelled","quantity":"0"})"}},
      {"partner",
       "940.edi",
       {"shipments/edi/D-77", R"("order":"PO-1001","status":"requested")", R"("ship_to":"0007")",
        R"({"line":"1","item":"ITEM-1","unit":"EA","requested":"10"})",
        R"({"line":"2","item":"ITEM-2","unit":"CS","requested":"3"})"}},
      {"partner", "997.edi", {"edi_acknowledgements/edi/SW/7", R"("result":"accepted")"}},
      {"supplier",
       "855.edi",
       {"supplier_answers/edi/4500000017", R"("answer":"changed","date":"2026-11-28")",
        R"("status":"IQ","quantity":"6","unit":"EA","date":"2026-12-05")"}},
      {"supplier",
       "856.edi",
       {"receipts/edi/ASN-9/4500000017", R"("order":"4500000017","status":"expected")",
        R"("expected":"2026-12-05")",
        R"("item":"RM-1","lot":"L-55","unit":"KGM","expected":"60","extension":{"package":"00340123450000000018"})",
        R"("lot":"L-56","unit":"KGM","expected":"40")", "receipts/edi/ASN-9/4500000018",
        R"("item":"RM-2","unit":"EA","expected":"6")"}},
      {"warehouse",
       "944.edi",
       {"receipts/edi/R-300", R"("order":"4500000017","delivery_note":"ASN-9","status":"received")",
        R"("received":"60")", R"("received":"38","extension":{"exceptions":[{"quantity":"2")"}},
      {"warehouse",
       "945.edi",
       {"shipments/edi/DN-7", R"("order":"PO-1001")", R"("shipped_at":"2026-12-02T23:00:00Z")",
        R"("item":"ITEM-1","lot":"L1","unit":"EA","requested":"10","shipped":"10")",
        R"("item":"ITEM-2","unit":"CS","requested":"3","shipped":"2")"}},
      {"warehouse",
       "846.edi",
       {"stock_observations/edi/ST-1/1",
        R"("item":"ITEM-1","lot":"L1","location":"W1","quantity":"120","unit":"EA")",
        "stock_observations/edi/ST-1/2", R"("quantity":"4.5","unit":"KGM")"}},
      {"partner-sftp",
       "ORDERS.edi",
       {"orders/edi/PO-77",
        R"("status":"confirmed","customer":"5412345000013","ship_to":"5412345000099","ordered":"2026-11-28","requested":"2026-12-01")",
        R"("item":"4000862141404","quantity":"48","unit":"C62","price":"1.25")",
        R"("quantity":"12.5","unit":"KGM")"}},
      {"partner-sftp",
       "ORDERS-cancelled.edi",
       {R"(orders/edi/PO-77 {"order":"PO-77","status":"cancelled"})"}},
      {"partner-sftp",
       "ORDCHG.edi",
       {"orders/edi/PO-77", R"({"line":"1","quantity":"50","item":"4000862141404","unit":"C62",)",
        R"({"line":"2","status":"cancelled","quantity":"0")"}},
      {"partner-sftp",
       "CONTRL.edi",
       {R"(edi_acknowledgements/edi/000000007 {"control":"000000007","result":"accepted")"}},
      {"supplier-edifact",
       "ORDRSP.edi",
       {"supplier_answers/edi/4500000021", R"("answer":"changed")",
        R"("item":"RM-1","answers":[{"status":"5","quantity":"100","unit":"KGM","date":"2026-12-10"}])"}},
      {"supplier-edifact",
       "DESADV.edi",
       {"receipts/edi/LS-9", R"("order":"4500000021")", R"("expected":"2026-12-10")",
        R"("item":"RM-1","unit":"KGM","expected":"60","extension":{"package":"340123450000000018"})",
        R"("expected":"40","extension":{"package":"340123450000000025"})"}},
      {"warehouse-edifact",
       "RECADV.edi",
       {"receipts/edi/WE-4", R"("order":"4500000021","delivery_note":"LS-9")",
        R"("item":"RM-1","unit":"KGM","received":"98")", R"("received":"6")"}},
      {"warehouse-edifact",
       "INVRPT.edi",
       {"stock_observations/edi/INV-3/1",
        R"("item":"RM-1","location":"5412345000044","quantity":"98")",
        "stock_observations/edi/INV-3/2", R"("quantity":"6","unit":"C62")"}},
  };
  std::set<std::string> tried;
  for (const Sample& sample : samples) {
    SCOPED_TRACE(sample.file);
    tried.insert(sample.file);
    const std::string records =
        records_of(sample.definition, text_in(std::string{examples} + "samples/" + sample.file));
    std::size_t at = 0;
    for (const std::string& one : sample.expected_texts) {
      const std::size_t found = records.find(one, at);
      EXPECT_NE(found, std::string::npos) << one << "\nin\n" << records;
      if (found != std::string::npos) at = found;
    }
  }
  for (const auto& file : std::filesystem::directory_iterator{std::string{examples} + "samples"})
    EXPECT_TRUE(tried.contains(file.path().filename().string())) << file.path();
}

constexpr const char* shipped = R"({"shipment":"S-17","order":"SO-1","status":"shipped",
  "shipped_at":"2026-07-01T22:47:05Z","carrier":"DHL","ship_to":"0007","lines":[
  {"line":"1","item":"A-1","lot":"L1","unit":"EA","requested":"5","shipped":"4","extension":{"package":"P1"}},
  {"line":"2","item":"A-2","unit":"KGM","shipped":"1.5","order":"SO-2"},
  {"line":"3","item":"A-3","unit":"EA","requested":"5","shipped":"0"},
  {"line":"4","item":"A-4","unit":"EA","shipped":"1","extension":{"package":"P1"}}]})";

TEST_F(EdiExamplesTest, AShipmentIsOneNoticeWithItsLevels) {
  const std::string sent = sent_for("partner", "shipments", shipped);
  EXPECT_THAT(sent, HasSubstr("BSN*00*S-17*20260702*0047*0001~\n"));
  EXPECT_THAT(sent, HasSubstr("HL*1**S*1~\nTD5**2*DHL~\nN1*ST**92*0007~\n"
                              "HL*2*1*O*1~\nPRF*SO-1~\n"
                              "HL*3*2*P*1~\nMAN*GM*P1~\n"
                              "HL*4*3*I*0~\nLIN*1*VN*A-1*LT*L1~\nSN1*1*4*EA~\n"
                              "HL*5*3*I*0~\nLIN*4*VN*A-4~\nSN1*4*1*EA~\n"
                              "HL*6*1*O*1~\nPRF*SO-2~\n"
                              "HL*7*6*I*0~\nLIN*2*VN*A-2~\nSN1*2*1.5*KG~\n"));
  EXPECT_THAT(sent, HasSubstr("W12*CU*5*0**EA**VN*A-3~"));
  const std::string edifact = sent_for("partner-sftp", "shipments", shipped);
  EXPECT_THAT(edifact, HasSubstr("BGM+351+S-17+9'\nDTM+137:20260702:102'"));
  EXPECT_THAT(edifact, HasSubstr("CPS+1'\nLIN+2++A-2:SA'\nQTY+12:1.5:KGM'\nRFF+ON:SO-2'\n"
                                 "CPS+2+1'\nPAC+1'\nPCI+33E'\nGIN+BJ+P1'\nLIN+1++A-1:SA'\n"));
}

TEST_F(EdiExamplesTest, WhatWeSayIsAnInterchange) {
  const std::string response = R"({"order":"SO-1","revision":2,"answer":"accepted",
    "time":"2026-11-22T10:00:00Z","lines":[{"line":"10","item":"A","ordered":"5","cancelled":"0","unit":"EA"},
    {"line":"20","item":"B","ordered":"5","cancelled":"2","unit":"EA"}]})";
  EXPECT_THAT(sent_for("partner", "order_responses", response),
              HasSubstr("BAK*00*AC*SO-1*20261122*****20261122~\nPO1*10*5*EA***VN*A~\nACK*IA*5*EA~\n"
                        "PO1*20*5*EA***VN*B~\nACK*IQ*3*EA~\n"));
  EXPECT_THAT(
      sent_for("partner-sftp", "order_responses", response),
      HasSubstr("RFF+ON:SO-1'\nLIN+10+5+A:SA'\nQTY+21:5:PCE'\nLIN+20+3+B:SA'\nQTY+21:3:PCE'"));
  const std::string order = R"({"order":"PO-7","status":"confirmed","supplier":"S-1","ordered":
    "2026-11-20","deliver_to":"P1","lines":[{"line":"1","item":"B-1","quantity":"100","unit":"KGM","price":"2.5"}]})";
  EXPECT_THAT(
      sent_for("supplier", "purchase_orders", order),
      HasSubstr("BEG*00*SA*PO-7**20261120~\nN1*ST**92*P1~\nPO1*1*100*KG*2.5*PE*BP*B-1~\nCTT*1~"));
  EXPECT_THAT(sent_for("supplier-edifact", "purchase_orders", order),
              HasSubstr("BGM+220+PO-7+9'\nDTM+137:20261120:102'\nNAD+SU+S-1::9'\nNAD+DP+P1::9'\n"
                        "LIN+1++B-1:IN'\nQTY+21:100:KGM'\nPRI+AAA:2.5'\nUNS+S'"));
  const std::string receipt =
      R"({"receipt":"R-3","order":"PO-7","status":"received","supplier":"S-1",
    "delivery_note":"LS-1","received_at":"2026-11-22T08:00:00Z","lines":[
    {"line":"1","item":"B-1","unit":"KGM","received":"99.5"}]})";
  EXPECT_THAT(
      sent_for("partner", "receipts", receipt),
      HasSubstr(
          "W17*F*20261122*R-3*PO-7*LS-1~\nN1*WH*WAREHOUSE~\nW07*99.5*KG**VN*B-1~\nW14*99.5~"));
  EXPECT_THAT(
      sent_for("supplier-edifact", "receipts", receipt),
      HasSubstr(
          "RFF+ON:PO-7'\nRFF+AAK:LS-1'\nNAD+SU+S-1::9'\nCPS+1'\nLIN+1++B-1:IN'\nQTY+48:99.5:KGM'"));
  const std::string requested =
      R"({"shipment":"S-1","order":"SO-1","status":"requested","ship_to":"7",
    "planned":"2026-11-22","lines":[{"line":"1","item":"A","unit":"EA","requested":"5"}]})";
  EXPECT_THAT(sent_for("warehouse", "shipments", requested),
              HasSubstr("W05*N*S-1*SO-1~\nN1*ST**92*7~\nG62*10*20261122~\nLX*1~\nW01*5*EA**VN*A~"
                        "\nN9*LI*1~\nW76*5~"));
}

}  // namespace
}  // namespace mainstay::adapters
