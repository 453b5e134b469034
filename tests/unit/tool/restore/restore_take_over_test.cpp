#include "runtime/tool/restore/restore_take_over.hpp"

#include "runtime/cluster/placement/pause.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/integration/operations/restore_steps.hpp"
#include "tests/unit/api/hub_rows.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool {
namespace {

using placement::adapters;
using placement::services;
using testing::HasSubstr;

// A cluster with services and with the adapters `wms` and `erp`. An operator has paused the adapter
// `mes`. The adapter `new` is defined only on this host.
class TakeOverTest : public ToolTest {
 protected:
  TakeOverTest() {
    api::fill_hub(node_.backend);
    api::fill_services(node_.backend);
    placement::Placement resting;
    resting.name = "mes", resting.paused = true;
    api::put_row(node_.backend, adapters.placed, "mes", to_value(adapters, resting));
    config_.adapters_directory = directory_;
    for (const char* name : {"new.toml", "mapping.json", "No name.toml"}) write_file(name, "");
  }
  void restore() {
    for (const record::Action& row : backup::rest_everything(
             *node_.backend.state, defined_on_host(config_), integration::restore_steps()))
      api::put_row(node_.backend, row.collection.c_str(), row.key,
                   json::parse(row.value.view()).value());
  }
  std::string paused() const {
    std::string names;
    for (const placement::Tables& tables : {adapters, services})
      record::scan_rows(*node_.backend.state, tables.placed, "",
                        [&names](std::string_view name, const json::Value& row) {
                          if (flag_at(row, "paused")) names.append(name).append(" ");
                          return true;
                        });
    return names;
  }

  config::Config config_;
};

TEST_F(TakeOverTest, EverythingIsPausedAndResumesWithAVerification) {
  restore();
  EXPECT_EQ(paused(), "erp mes new wms backup drill low-stock ");
  for (const char* adapter : {"erp", "mes", "new", "wms"})
    EXPECT_TRUE(integration::verification_of(*node_.backend.state, adapter)) << adapter;
  EXPECT_EQ(ok({"restore", "take-over", "--plan"}),
            "would resume adapters: erp, new, wms; services: backup, drill, low-stock\n");
  EXPECT_EQ(tool({"restore", "resume", "--dry-run"}).err,
            "adapter 'mes' stays paused, because the restore did not pause it\n");
  const Ran unknown = tool({"restore", "take-over", "mes"});
  EXPECT_EQ(unknown.code, 3);
  EXPECT_THAT(
      unknown.err,
      HasSubstr(
          "'mes': it is not one of the adapters that a restore paused. Those adapters are: erp"));
  EXPECT_EQ(ok({"restore", "take-over", "wms", "--json"}),
            R"({"adapters":["wms"],"services":["backup","drill","low-stock"]})"
            "\n");
  EXPECT_EQ(paused(), "erp mes new ");
  EXPECT_THAT(
      ok({"restore", "resume"}),
      testing::StartsWith(
          "these go on: adapters: erp, new; services: none\nThe adapters are now verifying"));
  EXPECT_EQ(paused(), "mes ");
}

TEST_F(TakeOverTest, WithoutARestoreThereIsNothingToResume) {
  const std::string why = "no adapter or service is paused because of a restore\n";
  EXPECT_EQ(ok({"restore", "resume", "--dry-run"}), "would resume nothing: " + why);
  EXPECT_EQ(ok({"restore", "resume"}), "nothing to resume: " + why);
  EXPECT_EQ(ok({"restore", "resume", "--json"}), "{\"adapters\":[],\"services\":[]}\n");
  EXPECT_EQ(paused(), "mes ");
}

TEST_F(TakeOverTest, ServicesAloneSayNothingAboutVerification) {
  restore();
  for (const char* adapter : {"erp", "new", "wms"}) ok({"flow", "resume", adapter});
  EXPECT_EQ(ok({"restore", "resume"}),
            "these go on: adapters: none; services: backup, drill, low-stock\n");
}

TEST_F(TakeOverTest, AClusterWithoutAdaptersHasNothingToRest) {
  const FakeNode other;
  EXPECT_TRUE(
      backup::rest_everything(*other.backend.state, {}, integration::restore_steps()).empty());
  EXPECT_THAT(
      backup::left_running(*other.backend.state, {{"erp"}, {}}, {{"erp", "wms"}, {"backup"}}),
      testing::ElementsAre("wms", "backup"));
}

}  // namespace
}  // namespace mainstay::tool
