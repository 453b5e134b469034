// Manages the worker process that runs the user's program for one shard of durable actors. When the
// program changes, a second process starts, and replaces the first after its handshake. A crash is
// blamed on a turn (one run of a handler) only if that turn ran alone. The class is not
// thread-safe, and run() blocks for the duration of a turn.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/actor/settings.hpp"
#include "runtime/actor/turn.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/log.hpp"
#include "runtime/sys/child_process.hpp"

namespace mainstay::actor {

// The size limit of one message of a worker.
inline constexpr std::size_t worker_line_bytes_max = 4 * limits::mib;

// Specifies the program that a worker must run.
struct Launch {
  std::vector<std::string> command;  // While it is empty, no process starts.
  std::string hash = {};
  std::uint64_t serial = 0;  // A process that was started with a lower serial number is replaced.
  // The file stamps of the other kinds' Python scripts, by module name. A changed script replaces
  // only a process that has imported it.
  std::map<std::string, std::string> other_scripts = {};
};

class Worker final : public Program {
 public:
  using Log = std::function<void(LogLevel, std::string_view)>;

  Worker(std::string kind, Settings settings, std::string directory, Log log);

  // Detects an exited process or a changed `launch`, and advances a pending start. It does not
  // block, so call it again soon while is_starting() is true. An error means that no process is
  // running and none can be started.
  Result<void> tend(const Launch& launch);
  // Starts a process and waits for its handshake, or until `goes_on` returns false.
  Result<void> try_out(const std::function<bool()>& goes_on);
  // Returns true if no process is ready, or if a replacement is starting.
  bool is_starting() const { return !running_ || starting_; }

  bool is_ready() const override { return running_ != nullptr; }
  const std::set<std::string>& methods() const override { return methods_; }
  std::string code_hash() const override { return hash_; }
  Result<json::Value> run(const json::Value& turn, const Reader& read) override;
  bool has_groups() const override;
  bool can_group(const std::string& method) const override;
  json::Array run_group(json::Array&& turns) override;

  // Returns the files that the running process read at startup, if it reported them.
  const std::vector<std::string>& data_files() const { return data_files_; }
  int pid() const { return running_ ? running_->id() : 0; }
  std::uint64_t restarts() const { return restarts_; }
  // Describes why the last process ended or why its replacement could not start. It may be empty.
  const std::string& last_end() const {
    return failed_change_.empty() ? last_end_ : failed_change_;
  }

 private:
  // Starts a process if one is needed, and waits until `deadline` for its handshake. After the
  // handshake, that process becomes `running_`. A handshake that is still pending is not an error.
  Result<void> advance_start(const Launch& launch, MonotonicTime deadline = {});
  // Returns whether the latest process runs other code than `launch` asks for.
  bool is_outdated(const Launch& launch) const;
  // Returns the next message of the running process. Errors: those of ChildProcess::receive(), and
  // invalid_argument.
  Result<json::Value> receive(MonotonicTime deadline);
  void note_imports(const json::Value& message);
  // Validates the process's handshake message `hello`, and returns the methods that it lists.
  Result<std::set<std::string>> methods_in(const json::Value& hello) const;
  // Sends the turns as one group, and collects their final messages. Fails if the process dies,
  // times out or violates the protocol.
  Result<json::Array> exchange_group(json::Array turns);
  // Stops the running process, and returns a description of its end. `cause` is unavailable if it
  // has exited, deadline_exceeded for a timeout, storage_full for the memory limit, too_large for
  // an oversized message, and invalid_argument for a protocol violation.
  std::string end_running(Errc cause);
  void log_output(std::string_view line);
  void log_traceback();

  const std::string kind_;
  const Settings settings_;
  const Log log_;
  const std::string directory_;
  std::set<std::string> methods_;
  std::vector<std::string> data_files_;
  // The Python modules that the running process has imported, or nullopt if they are unknown.
  std::optional<std::set<std::string>> imports_;
  bool accepts_groups_ = false;
  // For each method that this process has run, whether all of its turns have ended without a read.
  std::map<std::string, bool> is_groupable_;
  Launch launched_;   // The Launch with which the latest process was started.
  std::string hash_;  // The hash of the running process's program.
  MonotonicTime started_at_;
  // The delay before another attempt to start a changed program. It is 0 unless that start has
  // failed.
  Millis retry_after_{0};
  // The number of consecutive processes that exited soon after their start, outside a turn.
  std::uint32_t early_ends_ = 0;
  std::uint64_t restarts_ = 0;
  std::string last_end_, failed_change_;
  MonotonicTime output_since_;
  std::size_t output_lines_ = 0;
  std::string traceback_;      // The lines of a Python traceback that have arrived so far.
  std::string last_location_;  // The last file and line in a Python traceback since the start.
  // These are declared last, because their destructors still log through the other members.
  std::unique_ptr<sys::ChildProcess> running_, starting_;
};

}  // namespace mainstay::actor
