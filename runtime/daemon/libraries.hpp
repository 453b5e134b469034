// Loads the shared libraries of services and adapters.
//
// A library may work with only one release, but its path in a definition must work both before and
// after an upgrade. For the path /lib/libx.so, a node therefore tries these files:
//
//   1. /lib/<release>/libx.so if it exists, and otherwise /lib/libx.so
//   2. the last copy that this release accepted, if that file was built for another release
//
// The copies are stored as <data>/libraries/<release>/lib/libx.so/<hash>.so. A node loads the copy
// instead of the original, because the dynamic linker never reloads a path, and because overwriting
// a loaded file crashes the process.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "runtime/base/result.hpp"
#include "runtime/daemon/definition_files.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::daemon {

// Only one thread may use this class.
class Libraries {
 public:
  // A callback that checks the handle of a loaded library. It fails with `wrong_version` if the
  // library was built for another release.
  using Accept = std::function<Result<void>(void* library)>;

  // Creates a loader that uses no copies.
  Libraries() = default;
  // If `keeps` is false, the loader writes nothing. If it is true, the loader stores copies, and
  // deletes the copies of files that no longer exist.
  Libraries(const sys::Path& data_directory, std::string release, bool keeps);

  // Errors: io_error, and those of `accept`.
  Result<void> load(const sys::Path& path, const Accept& accept);
  // Returns whether load() is due, because the library is not loaded or its file has been replaced.
  // A loaded library stays in use while its file is missing, as it is during a build. `files`
  // watches the file from then on.
  bool must_load(const sys::Path& path, DefinitionFiles& files) const;
  // Returns "COPY@RELEASE" for the library that was loaded from this path, where COPY is the file
  // name of its copy. Returns "" if the library has no copy.
  std::string version_of(const sys::Path& path) const;

 private:
  struct Loaded {
    std::string copy;                             // The file name of the copy, or "".
    std::optional<DefinitionFiles::Stamp> stamp;  // The installed file before it was read.
  };

  // Returns where the build for this release belongs.
  sys::Path release_path_of(const sys::Path& path) const;
  // Returns the build for this release if it exists, and otherwise `path`.
  sys::Path installed_file_of(const sys::Path& path) const;
  sys::Path copies_of(const sys::Path& file) const;
  // Opens the installed file itself instead of a copy.
  Result<void*> open_original(const sys::Path& file);
  // load_and_keep() loads the installed file, and stores a copy of it if `keeps_` is set.
  // load_kept() loads the last copy that this release accepted. Both return the file name of the
  // copy, or "" if there is none.
  Result<std::string> load_and_keep(const sys::Path& file, const Accept& accept);
  Result<std::string> load_kept(const sys::Path& file, const Accept& accept) const;

  sys::Path root_;
  std::string release_;
  bool keeps_ = false;
  // The errors of the libraries that `accept` has rejected. The key is the path of the copy, which
  // includes the hash of its content.
  std::map<sys::Path, Error> rejected_;
  std::map<sys::Path, Loaded> loaded_;  // The key is the path that was passed to load().
  // How often open_original() has opened each file.
  std::map<sys::Path, std::size_t> originals_opened_;
};

}  // namespace mainstay::daemon
