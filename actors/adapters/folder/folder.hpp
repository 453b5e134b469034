// The interface to the directory tree in which an adapter exchanges files. It is either local or on
// an SFTP server. Paths are relative to the folder, such as "in/orders.csv". A Folder is not
// thread-safe.
//
// The errors not_found, too_large and io_error concern one file. The errors unavailable and
// deadline_exceeded concern the entire folder, and the caller should retry later. The error
// unauthorized means that access was denied.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::adapters {

// Returns true if the error concerns the whole folder instead of one file.
bool fails_the_folder(const Error& error);

struct FolderEntry {
  std::string name;
  std::uint64_t size = 0;
  // An opaque fingerprint that changes with the content. It is built from the size, modification
  // time and identity of the file.
  std::string stamp;
};

// Logs a warning for each directory entry that list() ignores. An entry is logged only once while
// it exists.
class IgnoredEntries {
 public:
  void report(const std::string& directory, const std::vector<std::string>& names);
  std::set<std::string> in(const std::string& directory) const;

 private:
  // The entries that were logged, by directory.
  std::map<std::string, std::set<std::string>> reported_;
};

class Folder {
 public:
  virtual ~Folder() = default;

  // Returns the regular files of a directory, sorted by name.
  virtual Result<std::vector<FolderEntry>> list(const std::string& directory) = 0;
  virtual Result<std::string> read(const std::string& path, std::size_t bytes_max) = 0;
  // Writes the file under a temporary name and then renames it, so readers never see a partial
  // file. The file is durable when the call returns.
  virtual Result<void> write(const std::string& path, std::string_view content) = 0;
  // A path that ends in '/' tests for a directory.
  virtual Result<bool> exists(const std::string& path) = 0;
  // Renames the file if it still has this stamp, replacing any file at `to`. Returns the value that
  // `stamp_at()` gives for the moved file. Errors: not_found if the file was removed or replaced.
  virtual Result<std::string> move(const std::string& from, const std::string& stamp,
                                   const std::string& to) = 0;
  // Returns a token that changes whenever the file is written. Errors: not_found.
  virtual Result<std::string> stamp_at(const std::string& path) = 0;
  // Returns the approximate time at which the file arrived at this path. The unit depends on the
  // implementation, and a greater value is later.
  virtual Result<std::int64_t> there_since(const std::string& path) = 0;
  // Returns the time at which the file was last written, in the unit of there_since().
  virtual Result<std::int64_t> written_at(const std::string& path) { return there_since(path); }
  // Like written_at(), but trusts the modification time. Use it for the adapter's own files.
  virtual Result<std::int64_t> modified_at(const std::string& path) { return written_at(path); }
  // Creates the directory if it does not exist.
  virtual Result<void> make_directory(const std::string& directory) = 0;
  // Makes the moves out of and into a directory durable, where that is possible.
  virtual Result<void> sync(const std::string&) { return {}; }
  // Returns the directory's path in the local file system, so that it can be watched. Returns
  // nullopt for a remote folder.
  virtual std::optional<std::filesystem::path> local_path(const std::string&) const {
    return std::nullopt;
  }
  // Checks that the server of a remote folder can be reached, without logging in.
  virtual Result<void> test_connection() { return {}; }
  // The folder's path or URL.
  virtual std::string location() const { return {}; }
  // Returns the symbolic links and special files that the last list() of the directory ignored.
  virtual std::set<std::string> ignored(const std::string&) const { return {}; }
};

}  // namespace mainstay::adapters
