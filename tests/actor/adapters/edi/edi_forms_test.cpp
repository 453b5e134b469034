// Tests variants of the common EDI transaction sets, with other structures, qualifiers and codes
// than the sample files have. The mappings must not misread any of them.
#include <algorithm>

#include <gmock/gmock.h>

#include "tests/actor/adapters/edi/edi_examples.hpp"
#include "tests/unit/integration/edi/samples.hpp"

namespace mainstay::adapters {
namespace {

using testing::HasSubstr;

struct Form {
  std::string type;
  std::string segments;
  std::vector<std::string>
      expected_texts;  // The substrings that the result must contain, in this order.
};

class EdiFormsTest : public EdiExamples {
 protected:
  static std::string x12(const std::string& from, const std::string& to, const Form& form) {
    const auto count = std::count(form.segments.begin(), form.segments.end(), '~') + 2;
    const std::string padding(15, ' ');
    return "ISA*00*          *00*          *ZZ*" + (from + padding).substr(0, 15) + "*ZZ*" +
           (to + padding).substr(0, 15) + "*261128*0715*U*00401*000000001*0*P*>~GS*XX*" + from +
           "*" + to + "*20261128*0715*1*X*004010~ST*" + form.type + "*0001~" + form.segments +
           "SE*" + std::to_string(count) + "*0001~GE*1*1~IEA*1*000000001~";
  }
  static std::string edifact(const std::string& definition, const Form& form) {
    const std::string sender =
        text_of(*example_settings("edi/" + definition + ".toml").find("envelope"), "partner_id");
    const auto count = std::count(form.segments.begin(), form.segments.end(), '\'') + 2;
    return "UNB+UNOC:3+" + sender + ":14+5412345000020:14+261128:0715+1'UNH+1+" + form.type +
           ":D:96A:UN'" + form.segments + "UNT+" + std::to_string(count) + "+1'UNZ+1+1'";
  }
  void expect_texts(const std::string& records, const Form& form) {
    SCOPED_TRACE(form.segments);
    std::size_t at = 0;
    for (const std::string& one : form.expected_texts) {
      const std::size_t found = records.find(one, at);
      EXPECT_NE(found, std::string::npos) << one << "\nin\n" << records;
      if (found != std::string::npos) at = found + one.size();
    }
  }
};

TEST_F(EdiFormsTest, OrdersOfACustomer) {
  const Form forms[] = {
      // Each release of a blanket order becomes an order. The blanket order itself is only a draft.
      {"850",
       "BEG*00*RL*508517*1001*20261128~PO1*1*48*EA*3*PE*MG*R5~",
       {R"(orders/edi/508517#1001 {"order":"508517#1001","status":"confirmed")"}},
      {"860", "BCH*01*RL*508517*1001**20261128~", {R"(508517#1001","status":"cancelled")"}},
      {"850", "BEG*00*BE*PO-1**20261128~PO1*1*9*EA***VN*A~", {R"("status":"draft")"}},
      // A drop shipment. The buyer is a shop, but the goods go to a person who has no location
      // code.
      {"850",
       "BEG*00*DS*PO-1**20261128~CUR*BY*USD~N1*BY*Shop*92*0001~N1*ST*J. Doe~N3*1 Main St~"
       "N4*Springfield*IL*62701~PO1*1*2*EA***VN*A~DTM*002*20261210~",
       {R"("currency":"USD","ship_to":null,"lines":[)",
        R"("requested":"2026-12-10"}],"extension":{"ship_to":)"
        R"({"name":"J. Doe","streets":[{"street":"1 Main St"}])"}},
      // A replacement order clears the fields that it omits.
      {"850",
       "BEG*05*SA*PO-1**20261128~N1*ST*Shop*92*7~PO1*1*2*EA***VN*A~",
       {R"("requested":null,"currency":null,"ship_to":"7")", R"("extension":{"ship_to":null})"}},
      {"850",
       "BEG*00*SA*PO-1**20261128~PO1*1*9*EA***VN*A~SDQ*EA*92*S1*2*S2*3~SDQ*EA*92*S3*4~",
       {R"("destinations":[{"location":"S1","qualifier":"92","quantity":"2","unit":"EA"})", "S2",
        R"("S3","qualifier":"92","quantity":"4")"}},
      {"860", "BCH*04*SA*PO-1***20261128~POC*1*QD*5**EA~SDQ*EA*92*S1*5~", {R"("location":"S1")"}},
      // A price per dozen must not be taken as the unit price.
      {"850",
       "BEG*00*SA*PO-1**20261128~PO1*1*2*EA*24*PD*VN*A~PO1*2*2*PR*24*HP*VN*B~",
       {R"("unit":"EA","extension":{"price":"24","price_basis":"PD"}})",
        R"("unit":"PR","price":"0.24")"}},
      {"850", "BEG*00*SA*PO-1**261128~PO1*1*2*EA***VN*A~", {"'261128' does not match the pattern"}},
      {"860",
       "BCH*05*SA*PO-1***20261128~POC*1*QD*5**EA~",
       {"'05' is not in the mapping's lookup table purposes"}},
      {"940",
       "W05*N*D-7*PO-1~N1*ST*Shop~LX*1~W01*12*CA*000100011110~N9*LI*20~LX*2~"
       "W01*5*CA**VN*B********L-7~",
       {R"({"line":"1","order_line":"20","item":"000100011110","unit":"CS","requested":"12"})",
        R"({"line":"2","item":"B","lot":"L-7")", R"("depositor_order":"D-7")"}},
      {"997", "AK1*SW*7~AK9*E*1*1*1~", {R"("result":"accepted")"}},
      {"997", "AK1*SW*7~AK9*P*2*2*1~", {R"("result":"rejected")"}},
  };
  for (const Form& form : forms)
    expect_texts(records_of("partner", x12("PARTNER", "WAREHOUSE", form)), form);
}

TEST_F(EdiFormsTest, NoticesOfASupplier) {
  const std::string order = "PRF*PO-1~";
  const Form forms[] = {
      // The next three notices have the same order once for each shop, orders nested in packages,
      // and pallets instead of packages.
      {"856",
       "BSN*00*A1*20261204*1345~HL*1**S~HL*2*1*O~" + order + "N1*BY*X*92*1~HL*3*2*P~MAN*GM*P1~" +
           "HL*4*3*I~LIN**BP*A~SN1**4*EA~HL*5*1*O~" + order + "N1*BY*X*92*2~HL*6*5*P~MAN*GM*P2~" +
           "HL*7*6*I~LIN**BP*A~SN1**5*EA~",
       {"receipts/edi/A1/PO-1 ", R"("expected":"4","extension":{"package":"P1"})",
        R"("expected":"5","extension":{"package":"P2"})"}},
      {"856",
       "BSN*00*A1*20261204*1345*0003~DTM*371*20261205~HL*1**S~HL*2*1*P~MAN*GM*P1~HL*3*2*O~" +
           order + "HL*4*3*I~LIN**BP*A~SN1**4*EA~HL*5*1*P~MAN*GM*P2~HL*6*5*O~" + order +
           "HL*7*6*I~LIN**BP*A~SN1**5*EA~",
       {"receipts/edi/A1/PO-1 ", R"("expected":"2026-12-05")", R"({"package":"P1"})",
        R"({"package":"P2"})"}},
      {"856",
       "BSN*00*A1*20261204*1345~HL*1**S~HL*2*1*O~" + order +
           "HL*3*2*T~MAN*GM*T1~HL*4*3*I~LIN**BP*A~SN1**4*EA~",
       {R"({"package":"T1"})"}},
      // The notice has no order level. Only its items name their orders.
      {"856",
       "BSN*00*A1*20261204*1345~HL*1**S~HL*2*1*I~LIN**BP*A*PO*PO-7~SN1**4*PC~HL*3*1*I~LIN**BP*B~"
       "SN1**1*PC~PRF*PO-8~",
       {"receipts/edi/A1 ", R"({"order":"PO-7"})", R"({"order":"PO-8"})"}},
      {"856",
       "BSN*01*A1*20261204*1345~HL*1**S~HL*2*1*O~" + order + "HL*3*2*I~LIN**BP*A~SN1**4*EA~",
       {"receipts/edi/A1/PO-1 ", R"("status":"cancelled")"}},
      {"856", "BSN*03*A1*20261204*1345~HL*1**S~", {"a required value is missing"}},
  };
  for (const Form& form : forms)
    expect_texts(records_of("supplier", x12("SUPPLIER", "PLANT", form)), form);
}

TEST_F(EdiFormsTest, ReportsOfAWarehouse) {
  const Form forms[] = {
      {"945",
       "W06*F*S-7*20261203*BOL1**SO-1~LX*1~W12*CC*9*9**EA**VN*A*L1~N9*LI*30~LX*2~"
       "W12*CP*9*8*1*CA*000100011110~",
       {"shipments/edi/BOL1 ", R"({"line":"30","order_line":"30","item":"A","lot":"L1")",
        R"("item":"000100011110")", R"("depositor_order":"S-7")"}},
      {"945", "W06*F*S-7*20261203~LX*1~W12*CC*9*9**EA**VN*A*L1~N9*LT*L1~", {R"("lot":"L1")"}},
      {"945", "W06*F*S-7*20261203~LX*1~W12*CC*9*9**EA**VN*A~N9*LT*L2~", {R"("lot":"L2")"}},
      {"945", "W06*F*S-7*20261203~LX*1~W12*CC*9*9**EA**VN*A*L1~N9*LT*L2~", {"required"}},
      {"945",
       "W06*X*S-7*20261203~LX*1~W12*CP*9*8*1*EA**VN*A~",
       {"'X' is not in the mapping's lookup table reports"}},
      {"944",
       "W17*F*20261205*R-3*PO-1~W07*60*CA**VN*A***L-7~N9*LI*10~",
       {R"("order_line":"10","item":"A","lot":"L-7","unit":"CS","received":"60")"}},
      {"944",
       "W17*X*20261205*R-3*PO-1~W07*1*CA**VN*A~",
       {"'X' is not in the mapping's lookup table reports"}},
      // An item that has only a quantity on hold does not count as stock. The time includes
      // seconds.
      {"846",
       "BIA*00*DD*R1*20261203*000530~LIN**SK*A~QTY*QH*20*EA~LIN**SK*B~QTY*QH*2*EA~QTY*17*7*EA~",
       {"stock_observations/edi/R1/2 ", R"("quantity":"7")", "2026-12-02T23:05:30"}},
  };
  for (const Form& form : forms)
    expect_texts(records_of("warehouse", x12("WAREHOUSE", "PLANT", form)), form);
}

TEST_F(EdiFormsTest, Edifact) {
  const std::pair<std::string, Form> forms[] = {
      // This order has a delivery period, a GTIN qualifier from later EDIFACT directories,
      // sub-lines for the parts of a display, and a price by weight.
      {"partner-sftp",
       {"ORDERS",
        "BGM+220+1+9'DTM+137:202611281015:203'DTM+2:20261203-20261205:718'FTX+DEL+++Gate 3'"
        "NAD+BY+1::9'CUX+2:EUR:9'LIN+1++4000862141404:SRV'QTY+21:48'LIN+2++5:EN+1:1'QTY+21:96'"
        "LIN+3++RM:IN'QTY+21:7:PCE'PRI+AAA:3:::1:KGM'UNS+S'",
        {R"("ordered":"2026-11-28","requested":"2026-12-03","currency":"EUR","note":"Gate 3")",
         R"([{"line":"1","item":"4000862141404","quantity":"48","unit":"C62",)"
         R"("extension":{"item":{"id":"4000862141404","type":"SRV"}}},{"line":"3",)",
         R"("extension":{"price":"3","price_basis":"1","price_unit":"KGM",)"
         R"("item":{"id":"RM","type":"IN"}}}])"}}},
      {"partner-sftp",
       {"ORDERS",
        "BGM+221+1+9'DTM+137:20261128:102'LIN+1++A:IN'QTY+21:48'UNS+S'",
        {R"("status":"draft")"}}},
      {"partner-sftp",
       {"ORDERS",
        "BGM+220+PO-1+9'DTM+137:20261128:102'LIN+1++A:EN'QTY+21:5'LOC+7+S1'QTY+11:5'UNS+S'",
        {R"("locations":[)", "S1", R"("quantity":"5")"}}},
      {"partner-sftp",
       {"ORDCHG",
        "BGM+230+C+9'DTM+137:20261128:102'RFF+ON:1'LIN+1+1+A:SA'QTY+21:5'QTY+192:2'"
        "DTM+2:20261203:102'RFF+ON:1:4'UNS+S'",
        {R"("line":"4")", R"("unit":"C62")", R"("free":{"quantity":"2"})", "2026-12-03"}}},
      {"partner-sftp", {"CONTRL", "UCI+7+1:14+2:14+7'UCF+7+1+2+4+18'", {R"("result":"rejected")"}}},
      {"supplier-edifact",
       {"DESADV",
        "BGM+351+D1+1'DTM+137:20261209:102'CPS+1'LIN+1++A:IN'QTY+12:60'",
        {R"("status":"cancelled")"}}},
      {"warehouse-edifact",
       {"RECADV",
        "BGM+632+W1+9'DTM+50:202612101015:203'CPS+1'LIN+1++A:IN'QTY+48:9'GIN+BX+L1'",
        {R"("received_at":"2026-12-10T09:15:00Z")", R"("lot":"L1")"}}},
      // The first item has a total that is followed by its parts. The second item is at two
      // locations.
      {"warehouse-edifact",
       {"INVRPT",
        "BGM+35+I1+9'DTM+137:20261201:102'DTM+366:20261130:102'NAD+GY+W1::9'NAD+SU+S1::9'"
        "LIN+1++A:EN'QTY+145:300'QTY+145:150'QTY+145:150'"
        "LIN+2++B:EN'QTY+145:100'LOC+18+P1::9'QTY+145:50'LOC+18+P2::9'",
        {R"(I1/1 {"observation":"I1-1","type":"level","item":"A","location":"W1","quantity":"300")",
         R"("cut":"2026-11-29T23:00:00Z")", R"(I1/2/P1 )", R"("quantity":"100")", R"(I1/2/P2 )",
         R"("quantity":"50")"}}},
  };
  for (const auto& [definition, form] : forms)
    expect_texts(records_of(definition, edifact(definition, form)), form);
}

std::string answer(const std::string& answer, const std::string& cancelled) {
  return R"({"order":"PO-1#7","answer":")" + answer +
         R"(","time":"2026-11-22T10:00:00Z","lines":[{"line":"1","item":"A","ordered":"5",)" +
         R"("unit":"EA","cancelled":")" + cancelled + "\"}]}";
}

TEST_F(EdiFormsTest, AnswersSayWhatWasChanged) {
  const auto x12 = [&](const std::string& record) {
    return sent_for("partner", "order_responses", record);
  };
  const auto edifact = [&](const std::string& record) {
    return sent_for("partner-sftp", "order_responses", record);
  };
  EXPECT_THAT(x12(answer("accepted", "0")), HasSubstr("BAK*00*AD*PO-1*20261122*7****20261122~"));
  EXPECT_THAT(x12(answer("accepted", "5")), HasSubstr("ACK*IR*5*EA~"));
  EXPECT_THAT(x12(answer("refused", "0")), HasSubstr("BAK*00*RD*"));
  EXPECT_THAT(x12(answer("refused", "0")), HasSubstr("ACK*IR*5*EA~"));
  EXPECT_THAT(edifact(answer("accepted", "0")), HasSubstr("+29'"));
  EXPECT_THAT(edifact(answer("accepted", "2")), HasSubstr("+4'"));
  EXPECT_THAT(edifact(answer("refused", "0")), HasSubstr("LIN+1+7+A:SA'\nQTY+21:5:PCE'"));
}

TEST_F(EdiFormsTest, ACustomerHearsHisOwnNumbers) {
  const std::string shipment = R"({"shipment":"S-1","order":"SO-1","customer_reference":"PO-1#7",
    "status":"shipped","shipped_at":"2026-11-22T22:47:05Z","lines":[{"line":"1","order":"SO-1",
    "order_line":"10","item":"A","unit":"EA","requested":"5","shipped":"4"}],
    "extension":{"depositor_order":"D-7"}})";
  const std::string sent = sent_for("partner", "shipments", shipment);
  EXPECT_THAT(sent, HasSubstr("PRF*PO-1*7~"));
  EXPECT_THAT(sent, HasSubstr("W06*F*D-7*20261122*S-1**PO-1~"));
  EXPECT_THAT(sent, HasSubstr("W12*PR*5*4**EA**VN*A~\nN9*LI*10~"));
}

// The warehouse echoes the references of the shipping order. The hub needs them to credit the
// shipped quantity to the right order line.
TEST_F(EdiFormsTest, AShippingOrderComesBackWithItsOrder) {
  const std::string sent = sent_for("warehouse", "shipments", R"({"shipment":"S-1","order":"SO-1",
    "customer_reference":"PO-1","status":"requested","lines":[{"line":"1","order_line":"10",
    "item":"A","lot":"L1","unit":"EA","requested":"5"}]})");
  EXPECT_THAT(sent, HasSubstr("W05*N*S-1*SO-1~\nN9*CR*PO-1~\n"));
  EXPECT_THAT(sent, HasSubstr("W01*5*EA**VN*A*LT*L1~\nN9*LI*10~"));
}

TEST_F(EdiFormsTest, APurchaseOrderSaysWhenAndInWhichMoney) {
  const std::string order = R"({"order":"PO-7","status":"confirmed","ordered":"2026-11-20",
    "requested":"2026-12-10","currency":"EUR","lines":[{"line":"1","item":"B","quantity":"9",
    "unit":"KGM","requested":"2026-12-11"}]})";
  const std::string x12 = sent_for("supplier", "purchase_orders", order);
  EXPECT_THAT(x12, HasSubstr("CUR*BY*EUR~\nDTM*002*20261210~\n"));
  EXPECT_THAT(x12, HasSubstr("DTM*002*20261211~"));
  const std::string edifact = sent_for("supplier-edifact", "purchase_orders", order);
  EXPECT_THAT(edifact, HasSubstr("DTM+2:20261210:102'\nCUX+2:EUR:9'\n"));
  EXPECT_THAT(edifact, HasSubstr("DTM+2:20261211:102'"));
}

TEST_F(EdiFormsTest, StockIsReportedToACustomer) {
  std::string lines;
  constexpr int count = 2000;
  for (int i = 1; i <= count; ++i)
    lines += (i > 1 ? R"(,{"line":")" : R"({"line":")") + std::to_string(i) + R"(","item":"ITEM-)" +
             std::to_string(i) + R"(","lot":"L1","unit":"CS","quantity":"5","available":"3"})";
  const std::string report =
      R"({"report":"ST-1","part":"2","time":"2026-12-03T06:00:00Z","location":"W1","lines":[)" +
      lines + "]}";
  const std::string x12 = sent_for("partner", "stock_reports", report);
  EXPECT_THAT(x12, HasSubstr("BIA*00*SI*ST-1*20261203*0700~\nN1*WH**92*W1~\n"
                             "LIN*1*VN*ITEM-1*LT*L1~\nQTY*17*5*CA~\nQTY*33*3*CA~\n"));
  EXPECT_THAT(x12, HasSubstr("CTT*2000~"));
  const std::string edifact = sent_for("partner-sftp", "stock_reports", report);
  EXPECT_THAT(edifact, HasSubstr("BGM+35+ST-1+9'\nDTM+137:202612030700:203'\n"));
  EXPECT_THAT(edifact, HasSubstr("LIN+2000++ITEM-2000:SA'\nQTY+145:5:CS'\nGIN+BX+L1'\n"));
  // The report can be read back with the definition that imports a warehouse's stock reports.
  const std::string from_warehouse = edi::with(edifact, "5412345000020", "5412345000044");
  const std::string read =
      records_of("warehouse-edifact", edi::with(from_warehouse, "5412345000013", "5412345000020"));
  EXPECT_EQ(std::count(read.begin(), read.end(), '\n'), count);
}

}  // namespace
}  // namespace mainstay::adapters
