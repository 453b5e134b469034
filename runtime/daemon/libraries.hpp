// Loads the shared libraries of services and adapters.
//
// A library may work with only one release, but its path in a definition serves the releases before
// and after an upgrade. For the path /lib/libx.so, a node therefore tries these files:
//
//   /lib/<release>/libx.so if it exists, and otherwise /lib/libx.so
//   the last copy that this release accepted, if that file was built for another release
//
// The copies are <data>/libraries/<release>/lib/libx.so/<hash>.so. A node runs the copy, because
// the dynamic linker never reads a path twice, and because writing into a loaded file crashes a
// process.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "runtime/base/result.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::daemon {

// Used by one thread.
class Libraries {
 public:
  // Inspects the handle of a loaded library. Errors: wrong_version if it is for another release.
  using Accept = std::function<Result<void>(void* library)>;

  // Uses no copies.
  Libraries() = default;
  // Without `keeps`, it writes nothing. With it, it deletes the copies of files that no longer
  // exist.
  Libraries(const sys::Path& data_directory, std::string release, bool keeps);

  // Errors: io_error, and those of `accept`.
  Result<void> load(const sys::Path& path, const Accept& accept);
  // "COPY@RELEASE" for a library that was loaded from this path, or "" if it has no copy.
  std::string version_of(const sys::Path& path) const;

 private:
  sys::Path copies_of(const sys::Path& file) const;
  // Both return the name of the copy, or "".
  Result<std::string> load_and_keep(const sys::Path& file, const Accept& accept);
  Result<std::string> load_kept(const sys::Path& file, const Accept& accept) const;

  sys::Path root_;
  std::string release_;
  bool keeps_ = false;
  std::map<sys::Path, Error> rejected_;  // By the path of the copy, which names the content.
  std::map<sys::Path, std::string> loaded_;
};

}  // namespace mainstay::daemon
