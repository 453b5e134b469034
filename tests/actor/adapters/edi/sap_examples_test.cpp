// Tests the example definition for SAP. IDocs in XML files become records, and a completed shipment
// becomes an IDoc.
#include <gmock/gmock.h>

#include "actors/adapters/file/file_adapter.hpp"
#include "runtime/integration/canonical/collections.hpp"
#include "runtime/integration/mapping/mapping.hpp"
#include "tests/actor/adapters/example_export.hpp"
#include "tests/unit/integration/edi/samples.hpp"

namespace mainstay::adapters {
namespace {

using edi::with;
using testing::HasSubstr;

constexpr const char* sap = "config/examples/adapters/sap/";

class SapExamplesTest : public FolderTest {
 protected:
  static std::string text_in(const std::string& path) {
    std::ostringstream text;
    text << std::ifstream{path, std::ios::binary}.rdbuf();
    return text.str();
  }
  static std::string sample_of(const std::string& name) {
    return text_in(std::string{sap}.append("samples/").append(name));
  }
  static std::shared_ptr<const integration::Mapping> mapping(const std::string& file) {
    auto parsed = integration::Mapping::parse(json_of(text_in(sap + file)));
    if (!parsed) throw std::runtime_error{file + ": " + parsed.error().message};
    return *parsed;
  }
  std::unique_ptr<integration::Adapter> open() const {
    json::Value settings = example_settings("sap/sap.toml");
    settings.set("arrival", json::Value::string("rename"));
    auto made = make_file_adapter(context(json::to_text(settings)));
    EXPECT_TRUE(made) << to_string(made.error());
    return std::move(*made);
  }
  std::string records_of(const std::string& sample) {
    return records_in(sample, sample_of(sample));
  }
  std::string records_in(const std::string& name, const std::string& file) {
    write("in/" + name, file);
    const auto adapter = open();
    std::string records;
    const auto page = adapter->fetch("", 10).value();
    for (const auto& message : page.messages) {
      const auto documents = adapter->decode(message);
      EXPECT_TRUE(documents) << documents.error().message;
      const auto mapped =
          mapping("sap_" + message.type + ".json")
              ->apply(documents->at(0), {"erp", message.id, "v", "2026-11-28T07:15:00Z"});
      EXPECT_TRUE(mapped) << mapped.error().message;
      for (integration::MappedRecord record : mapped->records) {
        EXPECT_EQ(canonical_violation(record), std::nullopt);
        record.value.erase("origin");
        records += record.collection + "/" + record.key + " " + json::to_text(record.value) + "\n";
      }
    }
    return records;
  }
};

TEST_F(SapExamplesTest, AnOrderAndItsChange) {
  EXPECT_EQ(records_of("ORDERS_12345.xml"),
            R"(orders/erp/12345 {"order":"12345","customer":"1000","customer_reference":"PO-77",)"
            R"("ship_to":"1007","ordered":"2026-11-28","requested":"2026-12-10","currency":"EUR",)"
            R"("status":"confirmed","lines":[{"line":"10","item":"4711","quantity":"48.000",)"
            R"("unit":"C62","price":"1.25"},{"line":"20","item":"RM-2","quantity":"12.500",)"
            R"("unit":"KGM","price":"3.1"}]})"
            "\n"
            R"(orders/erp/12345 {"order":"12345","lines":[{"line":"20","item":"RM-2",)"
            R"("status":"cancelled","quantity":"0"}]})"
            "\n");
}

TEST_F(SapExamplesTest, ADeliveryAndMaterials) {
  EXPECT_EQ(
      records_of("DELVRY_80001234.xml"),
      R"(shipments/erp/80001234 {"shipment":"80001234","status":"requested","ship_to":"1007",)"
      R"("customer":"1000","planned":"2026-12-09","lines":[{"line":"10","item":"4711",)"
      R"("lot":"L-55","unit":"C62","requested":"48.000","order":"12345","order_line":"10"}],)"
      R"("extension":{"confirm_by":"delivery"}})"
      "\n");
  std::filesystem::remove_all(root_ / "in");
  const std::string items = records_of("MATMAS_1.xml");
  EXPECT_THAT(items,
              HasSubstr(R"(items/erp/4711 {"item":"4711","status":"active",)"
                        R"("description":"Valve","unit":"C62","gtin":"4000862141404",)"
                        R"("lot_controlled":true,"conversions":[{"unit":"CT","quantity":"12"}]})"));
  EXPECT_THAT(items, HasSubstr("items/erp/RM-2 "));
}

// SAP fills missing dates with zeros, and uses units of measure that are not standard.
TEST_F(SapExamplesTest, FillersAreNothing) {
  const std::string delivery = records_in(
      "DELVRY_1.xml",
      with(sample_of("DELVRY_80001234.xml"), "<NTANF>20261209</NTANF>", "<NTANF>00000000</NTANF>"));
  EXPECT_THAT(delivery, HasSubstr(R"("customer":"1000","lines")"));
  std::filesystem::remove_all(root_ / "in");
  const std::string item = records_in(
      "MATMAS_1.xml", with(sample_of("MATMAS_1.xml"), "<MEINH>CT</MEINH>", "<MEINH>PAL</MEINH>"));
  EXPECT_THAT(item, HasSubstr(R"("conversions":[{"unit":"PAL","quantity":"12"}])"));
}

TEST_F(SapExamplesTest, WhatLeftIsConfirmed) {
  const auto mapped = example_export("sap/sap.toml", "sap_confirmation.json", "shipments",
                                     R"({"shipment":"BOL-7","order":"12345","status":"shipped",
    "shipped_at":"2026-12-09T23:30:00Z","extension":{"depositor_order":"80001234"},
    "lines":[{"line":"10","item":"4711","lot":"L-55","unit":"C62","shipped":"48"}]})");
  ASSERT_TRUE(mapped) << mapped.error().message;
  const integration::MappedEffect& effect = mapped->effects.at(0);
  const auto done = open()->apply({effect.key, effect.type, effect.subject, effect.document});
  ASSERT_EQ(done.verdict, integration::Verdict::done) << done.detail;
  const std::string sent = read(text_of(done.receipt, "file"));
  for (const char* part : {"<DELVRY03>", "<IDOC BEGIN=\"1\">", "<VBELN>0080001234</VBELN>",
                           "<QUALF>PGI</QUALF>", "<ISDD>20261210</ISDD>", "<POSNR>000010</POSNR>",
                           "<MATNR>000000000000004711</MATNR>", "<LFIMG>48</LFIMG>"})
    EXPECT_THAT(sent, HasSubstr(part));
}

}  // namespace
}  // namespace mainstay::adapters
