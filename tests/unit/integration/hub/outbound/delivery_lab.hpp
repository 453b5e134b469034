// A test fixture for delivery workers (lanes). Its simulated external system records each document
// that it receives, and its helpers handle dead letters as an operator would.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <gtest/gtest.h>

#include "runtime/base/json_members.hpp"
#include "runtime/integration/hub/letters/letter_changes.hpp"
#include "runtime/integration/hub/status/notices.hpp"
#include "tests/unit/integration/hub/lane_lab.hpp"

namespace mainstay::integration {

struct DeliveryLab : LaneTest {
  using Texts = std::vector<std::string>;

  DeliveryLab() { accept_calls(); }

  void accept_calls() {
    counterpart.answer = [this](const Effect& call) {
      counterpart.effects.push_back(call.key);
      received.push_back(call.key + " " + text_of(call.document, "state"));
      return EffectResult::done();
    };
  }
  void fail_calls(Verdict verdict) {
    counterpart.answer = [verdict](const Effect&) { return EffectResult::failed(verdict, "no"); };
  }
  void export_with(const std::string& effects, int version = 1) {
    definition.exports.front().mapping =
        lab_mapping(R"({"mapping":"out","version":)" + std::to_string(version) + R"(,"effects":[)" +
                    effects + "]}");
  }
  // Runs the workers for long enough that the hub's internal delays expire, and that any work
  // triggered by a delivery finishes too.
  void settle() {
    for (int round = 0; round < 4; ++round) {
      cluster.advance(Millis{20'000});
      run(Millis{1'000});
    }
  }
  // Returns the class of each open dead letter.
  Texts letters() const {
    Texts classes;
    scan_open(cluster.state, hub::letters, "erp",
              [&classes](std::string_view, const json::Value& row, const record::Record&) {
                classes.push_back(text_of(row, "class"));
                return true;
              });
    return classes;
  }
  // Returns the name of the last open dead letter in key order. If both an export and an outbound
  // operation have a dead letter, this is the operation's.
  std::string open_letter() const {
    std::string name;
    scan_open(cluster.state, hub::letters, "erp",
              [&name](std::string_view key, const json::Value&, const record::Record&) {
                name = key.substr(key.find('/') + 1);
                return true;
              });
    return name;
  }
  void replay() {
    const auto command = replay_letter(cluster.state, {"erp", open_letter()});
    ASSERT_TRUE(command) << to_string(command.error());
    cluster.run(*command);
    settle();
  }
  Texts noticed(const std::string& kind) const {
    Texts documents;
    for (const Notice& one : notices_of(cluster.state, "erp"))
      if (one.kind == kind) documents.push_back(one.document);
    return documents;
  }

  Texts received;  // The key and the state of each operation that was applied.
};

}  // namespace mainstay::integration
