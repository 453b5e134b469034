// Writes kinds of actors into the directories from which nodes load them, and waits for the nodes.
// runtime/actor/deployed_program.hpp describes the layout.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runtime/actor/settings.hpp"
#include "runtime/tool/actor/kind_source.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// A kind as it will be installed.
struct PreparedKind {
  std::string kind;
  SourceFiles files;
  sys::Path version;       // The directory of the files, relative to the definition.
  std::string definition;  // The text of KIND.toml.
  std::string hash;        // The hash of that definition, as a node reports it.
  std::uint32_t shards = 1;
  actor::Settings settings;
};

// Completes and validates the definition. A source without one keeps the settings that are
// installed in the directory `actors`. Errors: invalid_argument, already_exists.
Result<PreparedKind> prepare_kind(KindSource source, const sys::Path& actors);
// Writes the kind's files to its version's directory below `actors`.
Result<void> write_version(const PreparedKind& kind, const sys::Path& actors);

// Keeps other commands from changing these directories of actors while the result lives. It waits
// for a command that is changing them.
Result<std::vector<sys::File>> lock_actors(const std::set<sys::Path>& directories);

// The changes of one command to directories of actors.
class Installation {
 public:
  // Writes the files, and then replaces the definition.
  Result<void> add(const PreparedKind& kind, const sys::Path& actors);
  // Puts the previous definitions back, unless another command has replaced them since.
  Result<void> restore_definitions() const;
  // After restore_definitions(), removes the files that add() has brought.
  void remove_added_versions() const;
  // After a success, removes all versions except the new and the previous one.
  void remove_old_versions() const;

 private:
  struct Change {
    sys::Path file;  // The definition.
    std::string written;
    std::optional<std::string> previous;
    sys::Path version;
    bool is_new_version = false;
  };
  std::vector<Change> changes_;
};

// Follows the nodes' reports about their kinds of actors.
class KindReports {
 public:
  // Takes the state before the installation to be that no node has a kind. `run` must outlive this
  // object.
  KindReports(Run& run, std::vector<std::uint64_t> nodes) : run_{&run}, nodes_{std::move(nodes)} {}
  // Notes the current reports as that state instead, so call it before the installation.
  static Result<KindReports> open(Run& run, std::vector<std::uint64_t> nodes);

  // Waits until every node has accepted the kind, and its shards run. Fails with `conflict` if the
  // program cannot start on a node, and with `not_ready` after two minutes.
  Result<void> wait_until_running(const PreparedKind& kind) const;
  // Waits a while until every node reports the same code for the kind as before the installation.
  void wait_until_restored(const std::string& kind) const;

 private:
  using Services = std::map<std::string, json::Value>;  // The items of GET /v1/services, by name.

  Result<Services> fetch() const;
  // Returns what has yet to happen, or "" if the kind runs.
  Result<std::string> awaited_in(const Services& now, const PreparedKind& kind) const;

  Run* run_;
  std::vector<std::uint64_t> nodes_;
  Services before_;
};

}  // namespace mainstay::tool
