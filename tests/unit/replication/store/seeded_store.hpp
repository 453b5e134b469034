// A test fixture whose store applies seeded random writes, deletes and rejected commands. Its
// collection has an index, and its old rows expire.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "runtime/record/author.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {

class SeededStoreTest : public StoreTest {
 protected:
  void start(std::uint64_t seed) {
    close();
    random_ = SeededRandom{seed};
    options_.directory = directory_.path() / std::to_string(seed);
    options_.apply.window_ms = 20'000;
    formed();
    change_version(record::newest_version());
    record::Command declare =
        record::declare_rows("parts", R"({"indexes":[{"name":"n","pointer":"/n"}]})");
    declare.operation = "declare";
    const record::Outcome outcome = submit({declare}).outcomes.at(0).outcomes.at(0);
    ASSERT_FALSE(outcome.refused) << outcome.detail;
  }
  void change_version(record::ClusterVersion to) {
    consensus::Entry entry = noop(records().applied() + 1, 1);
    entry.kind = consensus::EntryKind::version;
    entry.payload = Bytes{wire::encode(record::VersionChange{records().version(), to})};
    run({entry});
  }
  // Appends and applies the commands as one entry. Each entry advances the time by one second.
  ApplyResult submit(std::vector<record::Command> commands, Flush when = Flush::at_once) {
    record::Batch batch;
    batch.origin = NodeId{1};
    batch.version = static_cast<std::uint16_t>(records().version());
    batch.commands = std::move(commands);
    const consensus::Entry entry =
        opaque(records().applied() + 1, 1,
               wire::encode_log_batch(millis_ += 1000, {Bytes{wire::encode(batch)}}));
    EXPECT_TRUE(write(appends({entry})));
    return records().apply({&entry, 1}, when).value();
  }
  // Returns random puts and deletes. Some deletes target a missing record and will be rejected.
  std::vector<record::Command> random_commands(std::size_t count) {
    std::vector<record::Command> commands;
    while (commands.size() < count) {
      const std::string key = std::to_string(random_.next() % 60);
      const std::string value = R"({"n":)" + std::to_string(random_.next() % 1000) + "}";
      commands.push_back(
          command_of(std::to_string(random_.next()),
                     {random_.next() % 3 == 0
                          ? record::remove_action("parts", key)
                          : record::Action{record::ActionKind::put, "parts", key, Bytes{value}}}));
      commands.back().author = record::encode_author({record::AuthorKind::token, value});
    }
    return commands;
  }
  record::Counters counters() { return records().read().value()->state().counters(); }

  std::uint64_t millis_ = 1'700'000'000'000;
};

}  // namespace mainstay::store
