// Decides which version of a durable actor kind's program and definition this node runs.
//
// The program's files are installed next to the definition. Each installed version is started once
// as a check. If it passes, the node keeps a copy of it. Workers, the processes that run the
// program, still start from the installed files, because a program may rely on their location.
// While the installed files have not passed the check, workers start from the copy instead, also
// after a restart of the node.
//
// KEPT is the directory in Options::kept:
//
//   KEPT/passed    The hashes and the definition of the last version that passed.
//   KEPT/HASH/     The copy of that version's files.
//   KEPT/frozen/   A second copy that also has the data files that the program read at startup.
//                  It is used if the program cannot start with the current data files.
//   KEPT/checked   The problem that the last check found, for the deployment script.
//   KEPT/alone     Exists if two processes of that version cannot run at once, for example
//                  because the program takes a lock.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <stop_token>
#include <string>

#include "runtime/actor/program_files.hpp"
#include "runtime/actor/worker.hpp"
#include "runtime/cluster/placement/rows.hpp"

namespace mainstay::json {
class Fields;
}

namespace mainstay::actor {

// Only one thread may call `refresh()`. Any thread may call current().
class CheckedProgram {
 public:
  struct Definition {
    json::Value table;
    std::string hash;  // Does not cover secrets and site-specific addresses.
  };
  struct Options {
    sys::Path file;  // The absolute path of the definition.
    sys::Path kept;
    std::function<Result<Definition>()> read_definition;
    // Returns the words of the commands of the other kinds in the same directory.
    std::function<std::set<std::string>()> other_commands = [] { return std::set<std::string>{}; };
  };
  struct Current {
    json::Value definition;  // JSON null until the first check has ended.
    // How to start a worker. Raising `launch.serial` makes a running worker restart.
    Launch launch;
    // The hashes of the running and the installed version, and the problem of a failed check.
    placement::Content content;
  };

  explicit CheckedProgram(Options options);

  // Checks the installed files if they have changed and have then stayed the same since the last
  // call. A check can take a minute. Returns how long to wait before the next call.
  Millis refresh(const std::stop_token& stop = {});
  std::shared_ptr<const Current> current() const;

 private:
  struct Version {
    json::Value definition;
    std::string files_hash, hash;
  };
  static void version_fields(json::Fields& f, Version& version);

  // Lists the installed program files.
  ProgramFiles list() const;
  // Returns whether a deployment script is currently installing files.
  bool is_being_deployed() const;
  // Returns whether the data files had changed and have stayed the same since the last call.
  bool has_data_settled();
  // Starts the installed version as a check, and then calls accept() or reject().
  void check(const std::stop_token& stop);
  // Starts the program once as a check. If `runs_alone` is given, a second process is started
  // alongside the first, and `*runs_alone` is set if that process cannot start.
  Result<void> try_out(const json::Value& definition, std::vector<std::string> command,
                       const std::stop_token& stop, bool* runs_alone = nullptr);
  // Does the starts of try_out(). Returns the data files that the program reports.
  Result<std::vector<std::string>> start_and_stop(const Settings& settings,
                                                  const std::stop_token& stop, bool* runs_alone);
  // Watches the files that were opened while the program started, unless they are known to be
  // something else than its data.
  void watch_opened_files(const std::set<sys::Path>& opened);
  // Returns the files that the other kinds' commands name, and this kind's command does not.
  std::set<std::string> files_of_other_kinds() const;
  // Stops the current worker, and then calls try_out(). It serves programs that cannot run twice.
  Result<void> try_instead_of_worker(const json::Value& definition, const std::stop_token& stop,
                                     bool* runs_alone);
  // Returns whether the check counts, because the files did not change unexpectedly during it.
  bool has_stayed_unchanged(const ProgramFiles& before);
  // stage() copies the installed files to KEPT/new. keep() makes that copy the last passed version,
  // and removes older copies.
  Result<void> stage(const Version& version) const;
  Result<void> keep(const Version& version) const;
  // Returns the command that starts the copy of the last passed version.
  std::vector<std::string> command_of_copy() const;
  // accept() publishes the installed version as the one to run. reject() publishes the problem, and
  // falls back to the last passed version if there is one.
  void accept(const Version& version);
  void reject(const Version& version, const std::string& problem, const std::stop_token& stop);
  void publish(Current next);

  const Options options_;
  const std::string kind_;
  const sys::Path directory_;
  // A file stamp is a string that changes whenever the file changes.
  std::string definition_stamp_;
  Definition installed_;  // The last valid definition that was read.
  // The last version that passed the check, if any.
  std::optional<Version> passed_;
  // The installed files at the last refresh(), and at the last check that passed.
  ProgramFiles seen_, accepted_;
  // `disturbed_` lists the files that changed during the last check. `generated_` lists the files
  // that changed during two checks in a row, which the program itself is assumed to write.
  std::set<std::string> disturbed_, generated_;
  // The file stamps of the data files that the program reads at startup. Workers may write these
  // files at any time, so they are not part of `seen_`, where a change would postpone the check.
  std::map<std::string, std::string> data_;
  // `is_data_changing_` is true if a data file differed at the last refresh(). `has_new_data_` is
  // true from the end of such a change until accept() restarts the workers.
  bool is_data_changing_ = false, has_new_data_ = false;
  // The number of consecutive checks during which files changed unexpectedly.
  int disturbances_ = 0;
  // `needs_check_` is true until the installed files have passed. `has_switched_to_copy_` is true
  // once reject() has restarted the workers from the copy. accept() clears both flags.
  bool needs_check_ = true, has_switched_to_copy_ = false;
  // The pause between the last check (`checked_at_`) and the next. It is 0 unless the installed
  // files have failed a check and have not changed since.
  Millis retry_after_{0};
  MonotonicTime checked_at_;
  mutable std::mutex mutex_;
  std::shared_ptr<const Current> current_ = std::make_shared<const Current>();
};

}  // namespace mainstay::actor
