// Where files lie: a directory of this machine, or of a server that speaks SFTP. Paths are relative
// to the folder: "in/orders.csv". One thread. Errors: not_found; too_large; io_error (this file);
// unavailable and deadline_exceeded (the folder as a whole: try later); unauthorized.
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

struct FolderEntry {
  std::string name;
  std::uint64_t size = 0;
  std::string stamp;  // changes with the content: size, time of change, identity
};

// Logs each entry of a directory that list() leaves out, once for as long as it is there.
class IgnoredEntries {
 public:
  void report(const std::string& directory, const std::vector<std::string>& names);
  std::set<std::string> in(const std::string& directory) const;

 private:
  std::map<std::string, std::set<std::string>> reported_;  // By directory.
};

class Folder {
 public:
  virtual ~Folder() = default;

  // The plain files of a directory, sorted by name.
  virtual Result<std::vector<FolderEntry>> list(const std::string& directory) = 0;
  virtual Result<std::string> read(const std::string& path, std::size_t bytes_max) = 0;
  // Under a temporary name first, then renamed: nobody sees a part of it. Durable afterwards.
  virtual Result<void> write(const std::string& path, std::string_view content) = 0;
  // A path that ends in '/' asks for a directory.
  virtual Result<bool> exists(const std::string& path) = 0;
  // Renames the file if it still has this stamp, and says what look() tells of it from now on.
  // not_found: it has gone, or is another now. What was at `to` is replaced.
  virtual Result<std::string> move(const std::string& from, const std::string& stamp,
                                   const std::string& to) = 0;
  // Another text when the file was written to since; not_found.
  virtual Result<std::string> look(const std::string& path) = 0;
  // Since when the file is where it is, as far as the folder can tell: greater is later.
  virtual Result<std::int64_t> there_since(const std::string& path) = 0;
  // When the file was last written, in the unit of there_since().
  virtual Result<std::int64_t> written_at(const std::string& path) { return there_since(path); }
  // Creates it where missing.
  virtual Result<void> make_directory(const std::string& directory) = 0;
  // Makes the moves out of and into a directory durable, where that is possible.
  virtual Result<void> sync(const std::string& directory) = 0;
  // Where this machine itself has the directory, so that it can be watched. nullopt: nowhere.
  virtual std::optional<std::filesystem::path> local_path(const std::string&) const {
    return std::nullopt;
  }
  // The folder's path or URL.
  virtual std::string place() const { return {}; }
  // The symbolic links and special files that the last list() of the directory has left out.
  virtual std::set<std::string> ignored(const std::string&) const { return {}; }
};

}  // namespace mainstay::adapters
