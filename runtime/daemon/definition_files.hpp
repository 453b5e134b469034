// Watches a directory of definitions (<name>.toml and the files that they refer to) for changes, so
// that a running node can reload them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/exceptions.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::daemon {

// Only one thread may use this class. The clock must outlive it.
class DefinitionFiles {
 public:
  // `option` is the name of the configuration option, for messages. If `directory` is "", there are
  // no files. The definitions in `subdirectory` are included if it exists.
  DefinitionFiles(std::string option, std::string directory, const sys::Clock& clock,
                  const std::string& subdirectory = "");

  bool is_in_subdirectory(const sys::Path& file) const {
    return file.parent_path() == subdirectory_;
  }

  // Returns the definition files for the initial load. Fails with `io_error` if the directory
  // cannot be read.
  Result<std::vector<std::string>> open();

  // Returns the definition files if they should be reloaded. It checks the files once a second. A
  // change counts only after the files have stayed the same between two checks, so that no
  // half-copied file is read. If there are configuration errors, it also returns the files
  // periodically without a change, because the cause may have been fixed elsewhere.
  std::optional<std::vector<std::string>> poll(bool has_mistakes);

  // Reads a definition or a file that a definition refers to, and watches that file from then on.
  Result<std::string> read(const std::string& file);
  // Watches a file that the caller loads by itself. The file may be missing.
  void watch(const std::string& file) { read_[file] = stamp_of(file); }

  // A stamp is the metadata by which a change to a file is detected. A missing file has none.
  struct Stamp {
    std::int64_t changed_ns = 0;
    std::uint64_t bytes = 0;
    std::uint64_t inode = 0;
    bool operator==(const Stamp&) const = default;
  };
  static std::optional<Stamp> stamp_of(const std::string& file);

 private:
  using Stamps = std::map<std::string, std::optional<Stamp>>;

  // Returns the stamps of all definition files, and of the other files that were read for the
  // loaded definitions.
  Result<Stamps> stamps() const;
  // Starts a reload, and returns the .toml files among `found`. It clears `read_`, which read()
  // then fills again.
  std::vector<std::string> begin_reading(const Stamps& found);

  const std::string option_, directory_;
  const sys::Path subdirectory_;
  const sys::Clock& clock_;
  Stamps read_;  // The file metadata (Stamp) at the last load.
  Stamps seen_;  // The file metadata (Stamp) at the last check.
  MonotonicTime next_poll_{}, next_try_{};
  // The last error from listing the directory. It is kept so that the error is logged only once.
  std::string trouble_;
};

// Returns the usable definition with this name, or null if there is none.
template <class Definitions>
auto find_definition(const Definitions& among, const std::string& name) {
  for (const auto& one : among.usable)
    if (one->name == name) return one;
  return typename std::decay_t<decltype(among.usable)>::value_type{};
}

// Loads each file into `next` by calling `take(file, next)`. If a file is invalid, its definition
// from `before` is kept, and the error is logged once.
template <class Definitions, class Take>
void take_each(const std::vector<std::string>& files, const Definitions& before, Definitions& next,
               const Take& take) {
  for (const std::string& file : files) {
    const Result<void> taken =
        catching([&] { return take(file, next); },
                 [&](const std::string& what) {
                   return fail(Errc::invalid_argument,
                               (file + ": cannot read the definition: ").append(what));
                 });
    if (taken) continue;
    const std::string name = sys::Path{file}.stem().string();
    const auto known = find_definition(before, name);
    if (known) next.usable.push_back(known);
    const auto logged = before.mistakes.find(name);
    if (logged == before.mistakes.end() || logged->second != taken.error().message)
      log_error("mainstayd", "{}: {}: {}", name,
                known ? "keeping the last valid definition"
                      : "the definition is invalid, so it cannot run on this node",
                taken.error().message);
    next.mistakes.emplace(name, taken.error().message);
  }
}

// Opens a shared library, which stays loaded until the process ends. Errors: io_error.
Result<void*> open_library(const std::string& path);

}  // namespace mainstay::daemon
