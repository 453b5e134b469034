#include "runtime/cluster/placement/pause.hpp"

#include <gtest/gtest.h>

#include "runtime/record/memory_state.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::placement {
namespace {

void put(record::MemoryState& state, const char* collection, const std::string& key,
         const json::Value& value) {
  record::Record row;
  row.value = Bytes{json::to_text(value)};
  row.version = 1;
  state.put_record(collection, key, row);
}

std::vector<record::Action> paused_in(const record::StateReader& view, const Tables& tables) {
  return pause_all(view, tables, defined_in(view, tables));
}

TEST(PauseTest, NothingThatIsKnownRunsByItself) {
  record::MemoryState state;
  EXPECT_TRUE(paused_in(state, adapters).empty());
  Placement running, resting;
  running.name = "erp";
  running.node = 2;
  running.epoch = 7;
  resting.name = "mes";
  resting.paused = true;
  put(state, adapters.placed, "erp", to_value(adapters, running));
  put(state, adapters.placed, "mes", to_value(adapters, resting));
  Node node;
  node.node = 1;
  node.boot = "b";
  node.candidates = {{"erp", "file", "h", false, "", ""},
                     {"everywhere", "file", "h", true, "", ""}};
  node.mistakes = {{"mistaken", "no such file"}};
  put(state, adapters.nodes, "1", to_value(adapters, node));
  for (const record::Action& action : paused_in(state, adapters))
    put(state, adapters.placed, action.key, json::parse(action.value.view()).value());
  for (const char* name : {"erp", "everywhere", "mes", "mistaken"}) {
    const auto row = placement_of(adapters, *record::find_value(state, adapters.placed, name));
    ASSERT_TRUE(row) << name;
    EXPECT_EQ(row->name, name);
    EXPECT_TRUE(row->paused) << name;
    EXPECT_EQ(row->paused_by, row->name == "mes" ? "" : by_restore);
  }
  running.paused = true;
  running.paused_by = by_restore;
  EXPECT_EQ(*record::find_value(state, adapters.placed, "erp"), to_value(adapters, running));
  EXPECT_TRUE(paused_in(state, adapters).empty()) << "all of them rest";
  EXPECT_TRUE(paused_in(state, services).empty());
  EXPECT_EQ(pause_all(state, adapters, {"erp", "new"}).at(0).key, "new");
}

}  // namespace
}  // namespace mainstay::placement
