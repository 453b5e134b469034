// What was taken, and where it lies now: archive/orders.<first 16 digits of the version>.csv, and
// quarantine/ for what could not be read. Nothing but these files says what a name held last. One
// thread.
//
// A version has 32 digits, the hash of the content. Content that comes back after something else
// was taken under its name is news, so the first half of its version is another; the second half
// always tells the content.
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
  bool by_rename = false;  // else a file must stand still for `settle`
  Millis settle{2'000};
  std::size_t file_bytes_max = 64U << 20;
  bool stamp_in_version = false;  // the same content once more is a new version
  bool by_name = false;           // Waiting files are read by name instead of oldest first.
};

class Archive {
 public:
  // `folder`, `clock` and `options` must outlive this.
  Archive(Folder& folder, const sys::Clock& clock, const FolderSourceOptions& options);

  // Of a file that is about to be taken. What was taken last under this name and comes again has
  // the version of then. Errors: of the folder.
  Result<std::string> version_of(const FolderEntry& entry, std::string_view content) const;
  // Of one that was: `name` as it lies in the archive.
  std::string version_of_archived(const FolderEntry& entry, std::string_view content) const;
  // Whether a file that is still to be put away is the one that was taken.
  bool is_version(std::string_view version, const std::string& stamp,
                  std::string_view content) const;

  // Whether the file in the input directory is the one that was taken. A name and a stamp do not
  // prove that. `content` receives the file's content, if it can be read. Errors: of the folder.
  Result<bool> is_waiting(const std::string& name, const std::string& stamp,
                          const std::string& version, std::string& content) const;
  // A server renames whichever file has the name at that moment. If the file that was put away is
  // not the one that was taken, it goes back to be read. Errors: of the folder.
  Result<void> return_if_other(const std::string& name, const std::string& stamp,
                               const std::string& version, const std::string& reason);

  // Puts a file away; `reason`: why it could not be read, else "". not_found: it has gone, or is
  // another one by now.
  Result<void> put(const std::string& name, const std::string& stamp, const std::string& version,
                   const std::string& reason);

  // An upload may pause for longer than anybody waits for, and go on in the archive. A file that
  // was written to since it was put there goes back, to be read again, whole.
  void return_what_grew();
  // One that an earlier life of this process put away.
  void watch(const std::string& name, const std::string& stamp, const std::string& version,
             const std::string& reason);

  // The archived files of wanted names, by name, and those of one name as they were taken.
  struct Archived {
    FolderEntry entry;
    std::string name;  // when it came
  };
  Result<std::vector<Archived>> in_order(
      const std::function<bool(std::string_view name)>& wanted) const;
  // The two steps of in_order(). The second asks a server about at most `asked_max` files. If that
  // is not enough, it returns false, and the next call continues.
  Result<std::vector<Archived>> by_name(
      const std::function<bool(std::string_view name)>& wanted) const;
  Result<bool> sort_deliveries(std::vector<Archived>& files, std::size_t asked_max) const;
  // The quarantined files, except those that a later delivery of the same name has replaced.
  Result<std::vector<Archived>> quarantined() const;

 private:
  struct Watched {
    std::string name, path, version;
    std::string taken;  // its stamp when it was
    std::string stamp;  // since then; "": not known
    MonotonicTime since;
    MonotonicTime next;
  };
  std::string path_of(const std::string& name, const std::string& version,
                      const std::string& reason) const;
  void add(Watched file);
  Result<bool> has_grown(const Watched& file) const;
  bool go_back(const Watched& file, const std::string& stamp);
  Result<std::string> last_version(const std::string& name) const;

  Folder& folder_;
  const sys::Clock& clock_;
  const FolderSourceOptions& options_;
  std::deque<Watched> watched_;
  std::map<std::string, std::string> last_;  // versions by name; only to be fast
  // When each file came into a server's archive, by its name there. Each entry saves a request.
  mutable std::map<std::string, std::int64_t> archived_at_;
};

}  // namespace mainstay::adapters
