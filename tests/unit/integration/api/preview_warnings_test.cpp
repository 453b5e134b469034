// Tests that a preview reports the steps that would fail, and warns about results that it cannot
// predict.
#include <gmock/gmock.h>

#include "runtime/record/dry_run.hpp"
#include "tests/unit/api/flow_fixture.hpp"
#include "tests/unit/api/region_pair.hpp"
#include "tests/unit/record/commands.hpp"

namespace mainstay::api {
namespace {

// Returns options in which adapter erp can export only orders in kilos. The changed definition
// keeps the hash that the fixture's node reports.
ApiOptions with_strict_export() {
  const auto read = [](const std::string&) -> Result<std::string> {
    return std::string{R"({"mapping":"out","version":1,"trace":"/_record/key",
        "tables":{"units":{"kilo":"KG"}},"effects":[{"type":"sale","key":"/_record/key",
        "revisions":true,"document":{"unit":{"$lookup":"/unit","table":"units"}}}]})"};
  };
  const char* file = R"({"kind":"json","export":[{"collection":"orders","mapping":"out.json"}]})";
  auto erp = integration::parse_definition("erp", json::parse(file).value(), read, {}).value();
  auto all = std::make_shared<integration::Definitions>(*hub_definitions());
  erp.hash = all->usable.back()->hash;
  all->usable.back() = std::make_shared<const integration::AdapterDefinition>(std::move(erp));
  return with_hub({.adapters = [all] { return all; }}, without_auth());
}

class PreviewWarningTest : public FlowFixture {
 protected:
  PreviewWarningTest() : FlowFixture{with_strict_export()} {}

  // Requests a preview, and returns its outcome followed by the codes of its warnings.
  std::string preview(const std::string& target, const std::string& body) {
    const record::Revision before = backend.revision();
    last = post("/v1/" + target + "/preview", body);
    EXPECT_EQ(last.status, 200) << last.body.view();
    EXPECT_EQ(backend.revision(), before);
    std::string summary = at(last, "/outcome");
    for (const auto& warning : items_of(last, "warnings"))
      summary += " " + std::string{warning.at("code").as_string()};
    return summary;
  }
  std::string write_box(const std::string& collection) {
    backend.declare(collection);
    return preview("collections/" + collection + "/records/A-1",
                   R"({"body":"{\"unit\":\"box\"}"})");
  }

  http::Response last;
};

TEST_F(PreviewWarningTest, AShipmentMayChangeAnExportedOrder) {
  EXPECT_EQ(write_box("shipments"), "unknown derived");
  EXPECT_EQ(write_box("notes"), "accepted");
}

TEST_F(PreviewWarningTest, AWriteIsAcceptedAlthoughItsExportWouldFail) {
  EXPECT_EQ(write_box("orders"), "accepted export_fails");
  EXPECT_EQ(at(last, "/sends"), "[]");
}

TEST_F(PreviewWarningTest, AnotherNodesAdapterMattersOnlyForWhatItExports) {
  namespace hub = integration::hub;
  const placement::Node node{2, "b", false, {{"mes", "json", "h", false, "", ""}}, {}};
  const placement::Placement placed{"mes", 2, "b", 1, false, 0, ""};
  put_row(backend, hub::nodes, "2", to_value(placement::adapters, node));
  put_row(backend, hub::adapters, "mes", to_value(placement::adapters, placed));
  put_row(backend, hub::positions, "mes/feed",
          json::parse(R"({"adapter":"mes","exports":["items"]})").value());
  EXPECT_EQ(write_box("items"), "unknown definition_missing");
  EXPECT_EQ(write_box("notes"), "accepted");
}

TEST_F(PreviewWarningTest, AFailedExportIsMappedFromTheRecordAndNotFromTheEdit) {
  integration::LetterRow letter = park("A-1", "{}", "unknown unit");
  letter.adapter = "erp", letter.direction = "export", letter.type = "orders";
  letter.mapping = "out@1";
  save(letter);
  const std::string target = "adapters/erp/letters/export%2FA-1";
  ask(http::Method::put, a1, R"({"unit":"box"})");
  EXPECT_EQ(preview(target, R"({"body":"{\"unit\":\"kilo\"}"})"), "fails edit_ignored");
  ask(http::Method::put, a1, R"({"unit":"kilo"})");
  EXPECT_EQ(preview(target, ""), "accepted");
  EXPECT_EQ(at(last, "/sends/0/body"), R"({"unit":"KG"})");
  letter.mapping.clear();
  save(letter);
  EXPECT_EQ(preview(target, ""), "unknown");
}

TEST(DryRunTest, ItJudgesAPostingByTheStoredBalanceAndLeavesThatAlone) {
  record::Replica replica;
  replica.declare("stock", R"({"kind":"ledger","ledger":{"dimensions":["location"],
      "never_below":"0","except":[{"location":"SUPPLIER"}]}})");
  const auto posting = [](const char* id, const std::string& entry) {
    return record::transaction(id, {record::action(record::ActionKind::post, "stock", id, entry)});
  };
  replica.one(
      1, posting("in", R"({"quantity":5,"from":{"location":"SUPPLIER"},"to":{"location":"W"}})"));
  const auto taking = [&](const std::string& quantity) {
    return posting(
        "out", R"({"from":{"location":"W"},"to":{"location":"X"},"quantity":)" + quantity + "}");
  };
  EXPECT_FALSE(dry_run(replica.state, taking("5")).refused);
  EXPECT_EQ(dry_run(replica.state, taking("6")).refused, Errc::conflict);
  EXPECT_EQ(dry_run(replica.state, record::Command{}).refused, Errc::invalid_argument);
  record::Command guarded = taking("1");
  guarded.balances.push_back({"stock", {{"location", "W"}}, Decimal{6, 0}});
  EXPECT_EQ(dry_run(replica.state, guarded).refused, Errc::precondition_failed);
  record::Command outdated = taking("1");
  outdated.ranges.push_back({{record::RangeKind::records, "stock", 10}});
  EXPECT_EQ(dry_run(replica.state, outdated).refused, Errc::precondition_failed);
  EXPECT_FALSE(replica.one(2, taking("4")).refused);
}

TEST(DryRun, GivesTheOutcomeOfTheClusterVersion) {
  using record::ActionKind;
  const auto writing = [](ActionKind kind, const char* key, const char* value) {
    return record::single(record::action(kind, "orders", key, value));
  };
  for (unsigned version = 1; version <= record::newest_version(); ++version) {
    ApiFixture node;
    node.backend.cluster_view.cluster_version = version;
    node.backend.declare("orders", R"({"schema":{"type":"object"},"limits":{"records":1}})");
    int count = 0;
    for (record::Command command :
         {writing(ActionKind::put, "a", "{}"), writing(ActionKind::put, "a", "1"),
          writing(ActionKind::put, "b", "{}"), writing(ActionKind::patch, "b", "{}"),
          writing(ActionKind::remove, "a", ""), record::declaration("", "orders"),
          record::declaration("", "orders", R"({"patch":{"description":"d"}})")}) {
      const record::Outcome tried = dry_run(*node.backend.state, command, version);
      if (command.actions.front().kind != ActionKind::declare) {
        EXPECT_EQ(dry_run(*node.backend.state, command).refused, tried.refused);
      }
      command.operation = std::to_string(++count);
      const record::Outcome real = node.backend.apply(command);
      EXPECT_EQ(tried.refused, real.refused) << version << " " << count;
      EXPECT_EQ(tried.results, real.results) << version << " " << count;
    }
  }
}

class PairedDryRunTest : public FlowFixture {};

TEST_F(PairedDryRunTest, OnlyTheRegionWithTheHomeMayWrite) {
  RegionPair regions{backend, clock};
  const record::Command counting = record::writing("counters", "k", "{}");
  EXPECT_FALSE(dry_run(*backend.state, counting).refused);
  EXPECT_EQ(dry_run(regions.south.state, counting).refused, Errc::wrong_region);
  EXPECT_FALSE(dry_run(regions.south.state, record::writing("drafts", "k", "{}")).refused);
  EXPECT_FALSE(record::dry_run_in_turn(regions.south.state, {counting.actions}).refused)
      << "the standby previews a replay that the primary would run";
}

}  // namespace
}  // namespace mainstay::api
