// The shared fixture of the store's tests. It provides a temporary data directory, builders for log
// entries, and a handler for fatal errors that throws an exception.
#pragma once

#include <filesystem>

#include <gtest/gtest.h>

#include "runtime/base/random.hpp"
#include "runtime/replication/store/node_store.hpp"

namespace mainstay::store {

// Thrown by the fatal error handler, where the daemon would exit.
struct Stopped {
  Error error;
};

inline constexpr ClusterId test_cluster{{1, 2}};

consensus::Membership members(std::initializer_list<std::uint64_t> ids);
consensus::Entry noop(consensus::Index index, consensus::Term term);
consensus::Entry opaque(consensus::Index index, consensus::Term term, std::string payload);
consensus::Entry membership_entry(consensus::Index index, consensus::Term term,
                                  consensus::Membership membership);
consensus::Entry check_entry(consensus::Index index, consensus::Term term);
// The collection that put() and remove() use. It is a system collection, so it needs no
// declaration.
inline constexpr const char* orders = record::system_collection::audit;
// Builds a command that writes one record. `operation` is its operation ID (idempotency key).
record::Command put(const std::string& operation, const std::string& key, const std::string& value);
record::Command remove(const std::string& operation, const std::string& key);
record::Command command_of(const std::string& operation, std::vector<record::Action> actions);
consensus::Entry batch_entry(consensus::Index index, consensus::Term term,
                             const std::vector<record::Command>& commands,
                             std::uint64_t wall_millis = 1'700'000'000'000);
// Returns whether all fields are equal. The payload and the membership are compared by value.
bool same(const consensus::Entry& a, const consensus::Entry& b);

consensus::Persist appends(std::vector<consensus::Entry> entries);

// Returns one line for each row of each table, and a last line with the counters. Equal states give
// equal results.
std::vector<std::string> rows_of(const record::StateReader& state);

// Returns the offset of every occurrence of `pattern` in `content`.
std::vector<std::size_t> find_all(const std::string& content, const std::string& pattern);
std::string read_whole(const std::filesystem::path& path);
void write_whole(const std::filesystem::path& path, const std::string& content);

// A temporary directory that the destructor deletes.
class TemporaryDirectory {
 public:
  TemporaryDirectory();
  ~TemporaryDirectory();
  TemporaryDirectory(const TemporaryDirectory&) = delete;
  TemporaryDirectory& operator=(const TemporaryDirectory&) = delete;
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

StoreOptions test_options(const std::filesystem::path& directory);

class StoreTest : public ::testing::Test {
 protected:
  // open() opens the node's directory, and expects success. formed() also joins it to
  // `test_cluster`.
  void open();
  void formed();
  void close() { node_.reset(); }
  void reopen();
  // Reopens the directory, expects that to fail, and returns the error.
  Error refused();

  LogStore& log() { return node_->log(); }
  RecordStore& records() { return node_->records(); }
  Result<void> write(const consensus::Persist& persist) { return log().write({&persist}); }
  // Appends the entries to the log and applies them.
  ApplyResult run(const std::vector<consensus::Entry>& entries);
  std::optional<std::string> value_of(const std::string& key);

  TemporaryDirectory directory_;
  StoreOptions options_ = test_options(directory_.path() / "node");
  SeededRandom random_{7};
  std::unique_ptr<NodeStore> node_;
};

}  // namespace mainstay::store
