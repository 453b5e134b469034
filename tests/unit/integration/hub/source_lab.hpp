// A test fixture for the source worker, which imports messages. The cluster and the external system
// (`counterpart`) are simulated in memory.
#pragma once

#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "runtime/integration/hub/inbound/source.hpp"
#include "tests/unit/integration/hub/hub_lab.hpp"

namespace mainstay::integration {

struct SourceTest : HubLabTest {
  SourceTest() { cluster.declare("orders"); }

  // Runs a source worker until it has no more work. Each call creates a fresh worker, as after a
  // restart.
  Step run(std::uint64_t steps_max = 1'000) {
    LabAdapter adapter{counterpart, executioner};
    Source source{definition, epoch, adapter, cluster, random};
    for (std::uint64_t i = 0; i < steps_max; ++i) {
      const auto step = source.step();
      EXPECT_TRUE(step) << to_string(step.error());
      if (!step) return Step::ended;
      counts = source.counts();
      trouble = source.trouble();
      if (*step != Step::worked) return *step;
    }
    return Step::worked;
  }
  // Adds a message to the external system, for the worker to fetch.
  void give(RawMessage message) { counterpart.messages.push_back(std::move(message)); }
  std::string state_of(const std::string& order) { return cluster.text("orders", order, "/state"); }
  // Counts the open dead letters of the class "conflict".
  std::size_t conflicts() const {
    std::size_t count = 0;
    scan_rows(cluster.state, hub::letters, "", [&](std::string_view, const json::Value& letter) {
      if (text_of(letter, "class") == "conflict" && text_of(letter, "state") == "parked") ++count;
      return true;
    });
    return count;
  }

  SourceCounts counts;
  std::string trouble;
};

}  // namespace mainstay::integration
