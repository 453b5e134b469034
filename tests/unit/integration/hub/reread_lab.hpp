// A test fixture for a source that reads messages a second time, such as after a restore or a reset
// of its position. Its mapping has no sequence number that would reveal a message as old.
#pragma once

#include "runtime/integration/hub/inbound/position.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/record/version_ranges.hpp"
#include "tests/unit/integration/hub/source_lab.hpp"

namespace mainstay::integration {

struct RereadTest : SourceTest {
  RereadTest() {
    map_states(definition, "order", R"({"mapping":"in","version":1,"trace":"/id",
        "records":[{"collection":"orders","key":"/id","value":{"id":"/id","state":"/state"}}]})");
  }
  void write(std::vector<record::Action> actions) {
    for (record::Action& action : actions)
      ASSERT_FALSE(cluster.run(record::single(std::move(action))).refused);
  }
  // Changes the order as a client would, without a message.
  void correct(const std::string& id) {
    write({patch_action("orders", id, json::parse(R"({"state":"corrected"})").value())});
  }
  // Advances time past the inbox's retention period. The writes confirm that the time has passed.
  void pass_inbox_kept() {
    cluster.advance(definition.source->inbox_kept + Millis{1'000});
    for (int i = 0; i < 5; ++i) cluster.put("orders", "other", "{}");
  }
  void expire() {
    pass_inbox_kept();
    run();
    ASSERT_EQ(cluster.count(hub::inbox), 0u);
  }
  // Expires rows as release 0.6 does. It deletes each of the adapter's rows that has a timestamp.
  void expire_in_old_release() {
    // That release has also left the structure of the messages.
    cluster.put(hub::fingerprints, "erp/order", R"({"adapter":"erp"})");
    pass_inbox_kept();
    std::vector<record::Action> actions;
    for (const char* collection : {hub::inbox, hub::states})
      scan_rows(cluster.state, collection, "erp/",
                [&](std::string_view key, const json::Value& row) {
                  if (row.find("at") != nullptr)
                    actions.push_back(record::remove_action(collection, std::string{key}));
                  return true;
                });
    write(std::move(actions));
  }
  void command(const char* name, const char* arguments = "{}") {
    CommandRow row;
    row.adapter = "erp", row.id = "1", row.command = name, row.at = time_text(cluster.wall());
    row.arguments = json::parse(arguments).value();
    write({put_action(hub::commands, "erp/1", to_value(row))});
    run();
    ASSERT_EQ(cluster.text(hub::commands, "erp/1", "/state"), "done");
  }
  // Resets the read position to the beginning, as an operator would.
  void reset() { write({put_position("erp", {"", time_text(cluster.wall()), "kim"})}); }
  // Simulates a restore from a backup. The read position moves past all messages so far, so that
  // only a full resync can find them.
  void restore() {
    const std::string at = saved_position(cluster.state, "erp").at;
    write({put_position("erp", {std::to_string(counterpart.messages.size()), at, {}})});
    record::Counters counters = cluster.state.counters();
    counters.revision = record::restored_revisions;
    cluster.state.set_counters(counters);
    write(begin_verification(cluster.state, {"erp"}));
  }
  // Imports three orders. A client then corrects A and deletes B. C receives two messages.
  void live() {
    for (const char* id : {"A", "B", "C"}) give(order_message(id, "1"));
    give(order_message("C", "2", "changed"));
    run();
    correct("A");
    export_all();
    write({record::remove_action("orders", "B")});
  }
  void expect_nothing_undone() {
    EXPECT_EQ(state_of("A"), "corrected");
    EXPECT_FALSE(cluster.value("orders", "B"));
    EXPECT_EQ(cluster.state.find_record("orders", "C")->version, 2u);
  }
};

}  // namespace mainstay::integration
