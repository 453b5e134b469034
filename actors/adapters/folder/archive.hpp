// Manages the inbound files that have been read. Each is moved to a path such as
// archive/orders.<first 16 digits of the version>.csv, or to quarantine/ if it was unreadable.
// These files are the only record of the last content delivered under each name. The class is not
// thread-safe.
//
// The hub treats a file with a known name and version as a duplicate. A version has 32 hexadecimal
// digits, and is computed in one of four ways:
//
//   - Normally, it is the hash of the content.
//   - If a name is delivered with content A, then B, then A again, the last delivery is not a
//     duplicate. Its version has a different first half, while the second half still
//     identifies the content.
//   - With `stamp_in_version`, it is a hash of the content and the stamp.
//   - If the content could not be read at all, it is the hash of the stamp.
//
// A stamp is a fingerprint of a file's size, modification time and identity. A `reason` explains
// why a file was unreadable, and is "" otherwise. A "server" is an SFTP server.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "actors/adapters/folder/folder.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::adapters {

struct FolderSourceOptions {
  std::string directory = "in";
  std::string archive = "archive";
  std::string quarantine = "quarantine";
  // True if senders rename a file when it is complete. Otherwise, a file counts as complete after
  // it has been unchanged for the time `settle`.
  bool by_rename = false;
  Millis settle{2'000};
  std::size_t file_bytes_max = 64U << 20;
  // Includes the file's stamp (a fingerprint of its size, time and identity) in the version. A
  // redelivery of the same content is then not a duplicate.
  bool stamp_in_version = false;
  bool by_name = false;  // Reads waiting files in name order instead of oldest first.
};

class Archive {
 public:
  // `folder`, `clock` and `options` must outlive this.
  Archive(Folder& folder, const sys::Clock& clock, const FolderSourceOptions& options);

  // Returns the version of a file that is about to be read. A file that repeats the last content
  // under its name gets the same version as before. Errors: those of the folder.
  Result<std::string> version_of(const FolderEntry& entry, std::string_view content) const;
  // Returns the version of an archived file. `entry.name` is its name in the archive.
  std::string version_of_archived(const FolderEntry& entry, std::string_view content) const;
  // Returns true if a file with this stamp and content has the given version.
  bool is_version(std::string_view version, const std::string& stamp,
                  std::string_view content) const;

  // Returns true if the input directory still holds the file that was read. It compares the
  // content, because a name and a stamp do not prove this. `content` receives the file's content,
  // if it is readable. Errors: those of the folder.
  Result<bool> is_waiting(const std::string& name, const std::string& stamp,
                          const std::string& version, std::string& content) const;
  // Checks that the archived file is the file that was read, and moves it back to the input
  // directory if not. An SFTP server renames by name only, so it may have archived a newer upload
  // with the same name. Errors: those of the folder.
  Result<void> return_if_other(const std::string& name, const std::string& stamp,
                               const std::string& version, const std::string& reason);

  // Moves a file to the archive, or to the quarantine if `reason` is not empty. Errors: not_found
  // if the file has been removed or replaced.
  Result<void> put(const std::string& name, const std::string& stamp, const std::string& version,
                   const std::string& reason);

  // Moves files that have changed since they were archived back to the input directory, to be read
  // again in full. An upload can stall for longer than `settle`, and then continue into the
  // archived file.
  void return_what_grew();
  // Makes return_what_grew() also check a file that an earlier instance of the adapter archived.
  void watch(const std::string& name, const std::string& stamp, const std::string& version,
             const std::string& reason);

  // A file in the archive or the quarantine.
  struct Archived {
    FolderEntry entry;
    std::string name;  // The name under which the file was delivered.
  };
  // Returns the archived files whose original names are wanted, sorted by that name. Files with the
  // same name are in the order in which they were archived.
  Result<std::vector<Archived>> in_order(
      const std::function<bool(std::string_view name)>& wanted) const;
  // These are the two steps of in_order(). by_name() lists the files and sorts them by name.
  // sort_deliveries() orders files of the same name by the time at which they were archived. It
  // asks the folder for at most `asked_max` such times. If that is not enough, it returns false,
  // and the next call continues.
  Result<std::vector<Archived>> by_name(
      const std::function<bool(std::string_view name)>& wanted) const;
  Result<bool> sort_deliveries(std::vector<Archived>& files, std::size_t asked_max) const;
  // Returns the quarantined files, except those that a later delivery of the same name has
  // replaced.
  Result<std::vector<Archived>> quarantined() const;

 private:
  // A recently archived file that is checked for further writes.
  struct Watched {
    std::string name, path, version;
    std::string taken;  // The file's stamp when it was read.
    std::string stamp;  // The file's last known stamp in the archive, or "" if unknown.
    // The time at which watching began, and the time of the next check.
    MonotonicTime since;
    MonotonicTime next;
  };
  // Returns the file's path in the archive, or in the quarantine if `reason` is not empty.
  std::string path_of(const std::string& name, const std::string& version,
                      const std::string& reason) const;
  // Starts watching a file for further writes. The oldest entry is dropped if there are too many.
  void add(Watched file);
  // Returns true if the archived file no longer has the content that was read.
  Result<bool> has_grown(const Watched& file) const;
  // Moves a file back to the input directory. Returns false if that must be tried again later.
  bool go_back(const Watched& file, const std::string& stamp);
  // Returns the version of the last file that was archived under this name, or "".
  Result<std::string> last_version(const std::string& name) const;

  Folder& folder_;
  const sys::Clock& clock_;
  const FolderSourceOptions& options_;
  std::deque<Watched> watched_;
  // A cache of the last version that was archived under each name.
  std::map<std::string, std::string> last_;
  // A cache of the time at which each file entered the archive, by its name there. Each entry saves
  // a request to the server.
  mutable std::map<std::string, std::int64_t> archived_at_;
};

}  // namespace mainstay::adapters
