// A test fixture with one region in memory. It can be paired as the region "north", and can then be
// converted into the joining region "south".
#pragma once

#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "runtime/record/memory_state.hpp"
#include "runtime/record/regions/region_commands.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::placement {

struct RegionLabTest : testing::Test {
  record::Outcome run(record::Command command) {
    const std::uint64_t index = state.counters().applied_index + 1;
    command.operation = "op-" + std::to_string(index);
    const record::LogBatch batch{
        1'000'000, {{NodeId{1}, BootId{1}, 1, {std::move(command)}, record::regions_version}}};
    return record::apply(state, declarations, index, 1, batch,
                         {.window_ms = 3'600'000, .version = record::regions_version})
        .at(0)
        .outcomes.at(0);
  }
  void must(record::Command command) {
    const record::Outcome outcome = run(std::move(command));
    EXPECT_FALSE(outcome.refused) << outcome.detail;
  }
  void pair() { must(record::pair_regions("north", "south")); }
  // Joins the pair as "south", as if the current data were a restored backup of north.
  void become_south() {
    record::Counters counters = state.counters();
    const record::Revision copied = std::exchange(counters.revision, record::restored_revisions);
    state.set_counters(counters);
    must(record::join_region("south", copied));
  }

  record::MemoryState state;
  record::Declarations declarations;
};

}  // namespace mainstay::placement
