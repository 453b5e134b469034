// The files of a directory of definitions (<name>.toml, and what they name), which are taken over
// while the node runs: says when there is something to read.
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

// Used by one thread. The clock must outlive it.
class DefinitionFiles {
 public:
  // `option`: of the configuration, for messages. A directory "" has no files.
  // The definitions in `subdirectory` count too, if it exists.
  DefinitionFiles(std::string option, std::string directory, const sys::Clock& clock,
                  const std::string& subdirectory = "");

  bool is_in_subdirectory(const sys::Path& file) const {
    return file.parent_path() == subdirectory_;
  }

  // The definitions that are there, to be read now. Errors: io_error (the directory cannot be
  // read).
  Result<std::vector<std::string>> open();

  // Those to be read again now: looks at the files once a second, and gives them when something has
  // changed and then stayed the same from one look to the next, so that nothing is read half
  // copied. With mistakes also now and then without a change: they may be mended elsewhere.
  std::optional<std::vector<std::string>> look(bool has_mistakes);

  // Of a definition, or of what it names: from now on it is looked at, too.
  Result<std::string> read(const std::string& file);

 private:
  // What a file looked like; nothing: it is not there.
  struct Stamp {
    std::int64_t changed_ns = 0;
    std::uint64_t bytes = 0;
    std::uint64_t inode = 0;
    bool operator==(const Stamp&) const = default;
  };
  using Stamps = std::map<std::string, std::optional<Stamp>>;

  static std::optional<Stamp> stamp_of(const std::string& file);
  // The definitions that are there, and the files that the known ones have read.
  Result<Stamps> stamps() const;
  std::vector<std::string> begin_reading(const Stamps& found);

  const std::string option_, directory_;
  const sys::Path subdirectory_;
  const sys::Clock& clock_;
  Stamps read_;  // as of the last reading
  Stamps seen_;  // as of the last look
  MonotonicTime next_look_{}, next_try_{};
  std::string trouble_;
};

// The definition of this name; null: there is none.
template <class Definitions>
auto find_definition(const Definitions& among, const std::string& name) {
  for (const auto& one : among.usable)
    if (one->name == name) return one;
  return typename std::decay_t<decltype(among.usable)>::value_type{};
}

// Takes each file into `next`: `take(file, next)`. One that is wrong stays there as it was
// `before`, and its mistake is told once.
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
    const auto told = before.mistakes.find(name);
    if (told == before.mistakes.end() || told->second != taken.error().message)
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
