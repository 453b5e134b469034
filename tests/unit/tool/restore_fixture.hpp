// The shared fixture for the tests of the restore commands.
#pragma once

#include "runtime/base/json.hpp"
#include "runtime/operations/backup/format/catalogue.hpp"
#include "runtime/operations/backup/storage/directory_storage.hpp"
#include "runtime/record/restored.hpp"
#include "runtime/tool/document.hpp"
#include "runtime/tool/restore/restore_source.hpp"
#include "tests/unit/replication/store/random_commands.hpp"
#include "tests/unit/tool/fake_node.hpp"

namespace mainstay::tool::restore_tests {

using consensus::Entry;
using consensus::Index;
using testing::AllOf;
using testing::HasSubstr;

inline constexpr std::uint64_t began = 1'700'000'000'000;  // 2023-11-14T22:13:20Z

// A node that has written one log entry per second, with a full backup in the directory "backups".
class RestoreTest : public store::StoreTest {
 protected:
  RestoreTest() {
    formed();
    node_now_.backend.cluster_view.cluster = store::test_cluster;
    ok({"backup", "keygen", "--out", path("key")});
    add({store::RandomCommands::declare("orders", "{}")});
    add({put("A-1", "{\"a\":1}"), put("A-2", "[2]")});
    save();
    add({put("A-1", "{\"a\":7}")});
    add({{record::ActionKind::remove, "orders", "A-2", {}}, put("A-3", "3")});
  }

  static record::Action put(const std::string& key, const std::string& value) {
    return {record::ActionKind::put, "orders", key, Bytes{value}};
  }
  // Appends and applies the next entry. The operation ID defaults to "op-<index>".
  void add(std::vector<record::Action> actions, std::string operation = {}) {
    const Index index = log_.size() + 1;
    if (operation.empty()) operation = "op-" + std::to_string(index);
    log_.push_back(store::batch_entry(index, 1, {store::command_of(operation, std::move(actions))},
                                      began + 1000 * index));
    run({log_.back()});
  }
  // Writes a full backup of the node into the directory "backups".
  void save() {
    close();
    const auto key = backup::read_key_file(path("key")).value().front();
    ok({"backup", "rescue", path("node"), "--to", path("backups"), "--recipient",
        key.recipient().text()});
    open();
  }
  // Writes the entries `first` to `last` to the archived log, and returns the path of the file.
  std::string archive(Index first, Index last) {
    const auto at = [&](Index index) { return log_.begin() + static_cast<std::ptrdiff_t>(index); };
    const auto segment = backup::segment_behind(store::test_cluster, {first - 1, 1, {}},
                                                {at(first - 1), at(last)}, {});
    backup::DirectoryStorage storage{path("backups")};
    const auto key = backup::read_key_file(path("key")).value().front();
    EXPECT_TRUE(backup::write_segment(storage, segment.value(), {key.recipient()}));
    return path("backups/" + segment->name.path());
  }

  std::string path(const std::string& name) const { return (directory_.path() / name).string(); }
  Ran tool(const std::vector<std::string>& arguments) const {
    return run_tool(arguments, {{"MAINSTAY_ENDPOINTS", node_now_.address()}});
  }
  std::string ok(const std::vector<std::string>& arguments) const {
    const Ran ran = tool(arguments);
    EXPECT_EQ(ran.code, 0) << testing::PrintToString(arguments) << ": " << ran.err;
    return ran.out;
  }
  void expect_refused(const std::vector<std::string>& arguments, Errc code,
                      const std::string& why) const {
    const Ran ran = tool(arguments);
    EXPECT_EQ(ran.code, exit_code_of(code)) << testing::PrintToString(arguments) << ran.out;
    EXPECT_THAT(ran.err, AllOf(HasSubstr(to_string(code)), HasSubstr(why)));
  }

  // Returns the arguments of a `restore cluster` into a fresh directory. `moment` holds the options
  // that select the point in time.
  std::vector<std::string> cluster(std::vector<std::string> moment) {
    const std::string name = "new" + std::to_string(++restored_);
    store::write_whole(path(name + ".toml"),
                       "[node]\nid = 1\n[data]\ndirectory = \"" + path(name) +
                           "\"\n[storage]\nfree_min = \"16MiB\"\n[cluster]\npeers = [{id = 1, "
                           "peer = \"127.0.0.1:1\"}]\n");
    return with({"restore", "cluster", "--config", path(name + ".toml"), "--json"},
                std::move(moment));
  }
  std::vector<std::string> with(std::vector<std::string> arguments,
                                std::vector<std::string> moment) const {
    arguments.insert(arguments.end(), {"--from", path("backups"), "--identity", path("key")});
    arguments.insert(arguments.end(), moment.begin(), moment.end());
    return arguments;
  }
  // Returns the temporary directory into which the tool unpacks a backup, or "" if there is none.
  std::string scratch() const {
    for (const auto& one : std::filesystem::directory_iterator{directory_.path()})
      if (one.path().filename().string().starts_with("mainstay-restore-")) return one.path();
    return {};
  }
  // Restores the cluster to `moment`, and returns the log index that the restore reached.
  std::uint64_t entry_of(std::vector<std::string> moment) {
    return number_at(json::parse(ok(cluster(std::move(moment)))).value_or(json::Value{}), "entry");
  }

  FakeNode node_now_;  // Represents the live cluster, as opposed to the backup.
  std::vector<Entry> log_;
  int restored_ = 0;
};

}  // namespace mainstay::tool::restore_tests
