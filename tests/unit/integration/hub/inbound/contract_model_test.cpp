// Runs seeded message sequences through the source worker, and compares the result with a small
// model of each contract. The sequences have duplicates, reordering, people's edits and crashes.
#include <map>
#include <set>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "runtime/integration/hub/status/notices.hpp"
#include "tests/unit/integration/hub/source_lab.hpp"

namespace mainstay::integration {
namespace {

// The fields of a shipment. A message may lack any of them.
using ModelFields = std::map<std::string, std::string>;

class ContractModel {
 public:
  struct Shipment {
    ModelFields fields;   // The record.
    ModelFields written;  // The record as the last message left it.
    ModelFields said;     // What that message stated.
    std::uint64_t sequence = 0;
  };

  explicit ContractModel(Contract contract) : contract_{std::move(contract)} {}

  void receive(const std::string& id, const std::string& key, std::uint64_t sequence,
               const ModelFields& message) {
    const bool merges = contract_.messages == Contract::Messages::changes;
    const bool is_numbered = contract_.newer == Contract::Newer::sequence;
    if (shipments.try_emplace(key, Shipment{message, message, message, sequence}).second) return;
    Shipment& stored = shipments.at(key);
    const bool is_lower = is_numbered && sequence < stored.sequence;
    const bool is_higher = is_numbered && sequence > stored.sequence;
    // "picked" comes before "shipped", in the status order and in the alphabet.
    const bool goes_back = message.at("status") < stored.fields.at("status");
    if (is_numbered && !merges && (is_lower || (!is_higher && goes_back))) return;

    ModelFields result = message;
    if (merges) result.insert(stored.fields.begin(), stored.fields.end());
    const bool alters_fixed =
        !contract_.fixed.empty() && stored.fields.contains("order") &&
        (!result.contains("order") || result["order"] != stored.fields["order"]);
    const bool may_apply =
        contract_.messages != Contract::Messages::events && !is_lower && !alters_fixed;
    if (result == stored.fields) {
      const bool adopts_edit = stored.fields != stored.written && message != stored.said;
      if (may_apply && (is_higher || adopts_edit)) stored = {result, result, message, sequence};
    } else if (message == stored.said && !(merges && is_higher)) {
      if (is_higher) stored.sequence = sequence;
    } else if (may_apply) {
      stored = {result, result, message, sequence};
    } else {
      held.insert(id);
    }
  }

  std::map<std::string, Shipment> shipments;
  std::set<std::string> held;

 private:
  Contract contract_;
};

// One cluster with one declared type, and its model.
struct ContractWorld : SourceTest {
  ContractWorld(const Contract& contract, std::uint64_t seed) : model{contract}, dice{seed} {
    cluster.declare("shipments");
    map_states(
        definition, "order",
        fmt::format(
            R"({{"mapping":"in","version":1,"records":[{{"collection":"shipments","key":"/key",
             "operation":"{}",{}"value":"/fields"}}]}})",
            contract.messages == Contract::Messages::changes ? "merge" : "put",
            contract.newer == Contract::Newer::sequence ? R"("sequence":"/n",)" : ""));
    definition.source->contracts["order"] = contract;
  }
  void TestBody() override {}

  std::uint64_t roll(std::uint64_t sides) { return dice.next() % sides; }
  std::string any_key() { return roll(2) == 0 ? "A" : "B"; }

  // The sequences rise with time, but a message may be up to three steps late.
  void send(std::uint64_t step) {
    ModelFields fields{{"status", roll(2) == 0 ? "picked" : "shipped"}};
    if (roll(3) != 0) fields["order"] = roll(4) == 0 ? "O2" : "O1";
    if (roll(2) == 0) fields["note"] = "sender";
    json::Value stated = json::Value::object();
    for (const auto& [name, text] : fields) stated.set(name, json::Value::string(text));
    const std::string id = fmt::format("m{}", step), key = any_key();
    const std::uint64_t sequence = 10 + step / 4 - roll(4);
    give({id, "1", "order", key, "application/json",
          fmt::format(R"({{"key":"{}","n":{},"fields":{}}})", key, sequence, to_text(stated))});
    model.receive(id, key, sequence, fields);
  }
  void edit() {
    run();
    const std::string key = any_key();
    auto stored = cluster.value("shipments", key);
    if (!stored) return;
    const std::string note = roll(2) == 0 ? "sender" : "person";
    stored->set("note", json::Value::string(note));
    cluster.put("shipments", key, to_text(*stored));
    model.shipments.at(key).fields["note"] = note;
  }
  void crash() {
    executioner.kill_after(roll(12));
    try {
      run();
    } catch (const Killed&) {
      ++crashes;
    }
    executioner.kill_after(Executioner::spared);
  }
  void play(std::uint64_t step) {
    const std::uint64_t event = roll(10);
    if (event == 0) return edit();
    if (event == 1) return crash();
    if (event == 2 && !counterpart.messages.empty())
      return give(counterpart.messages[roll(counterpart.messages.size())]);
    send(step);
  }

  void expect_agreement() {
    run();
    for (const auto& [key, shipment] : model.shipments) {
      const json::Value stored = cluster.value("shipments", key).value();
      ModelFields fields;
      for (const auto& [name, value] : stored.members())
        if (name != "origin") fields[name] = value.text();
      EXPECT_EQ(fields, shipment.fields) << key;
    }
    std::set<std::string> held;
    scan_rows(cluster.state, hub::letters, "", [&](std::string_view, const json::Value& letter) {
      held.insert(text_of(letter, "id"));
      return true;
    });
    EXPECT_EQ(held, model.held);
    EXPECT_EQ(conflicts(), model.held.size());
    EXPECT_THAT(notices_of(cluster.state, "erp"), testing::IsEmpty());
  }

  ContractModel model;
  SeededRandom dice;
  int crashes = 0;
};

void expect_model_of(const Contract& contract, bool may_hold) {
  std::size_t held = 0;
  int crashes = 0;
  for (std::uint64_t seed = 1; seed <= 12 && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(fmt::format("seed {}, {} fixed", seed, contract.fixed.size()));
    ContractWorld world{contract, seed};
    for (std::uint64_t step = 1; step <= 48; ++step) {
      world.play(step);
      if (step % 6 == 0) world.expect_agreement();
    }
    held += world.model.held.size();
    crashes += world.crashes;
  }
  EXPECT_EQ(held != 0, may_hold);
  EXPECT_GT(crashes, 0);
}

TEST(ContractModelTest, Events) {
  expect_model_of({Contract::Messages::events, Contract::Newer::arrival, {}}, true);
}

TEST(ContractModelTest, States) {
  for (const auto newer : {Contract::Newer::sequence, Contract::Newer::arrival}) {
    expect_model_of({Contract::Messages::states, newer, {}}, false);
    expect_model_of({Contract::Messages::states, newer, {"/order"}}, true);
  }
}

TEST(ContractModelTest, Changes) {
  for (const auto newer : {Contract::Newer::sequence, Contract::Newer::arrival}) {
    expect_model_of({Contract::Messages::changes, newer, {}}, newer == Contract::Newer::sequence);
    expect_model_of({Contract::Messages::changes, newer, {"/order"}}, true);
  }
}

}  // namespace
}  // namespace mainstay::integration
