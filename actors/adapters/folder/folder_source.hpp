// Turns the files in a directory into inbound messages. The hub calls fetch() for a page of
// messages, commits them together with the page's read position, and then calls acknowledge(). Each
// complete file is read once, oldest first, and acknowledge() moves it to the archive.
//
// The only durable state is the read position:
//
//   {"done": [[name, stamp, hash, reason?], ...],
//    "part": [name, stamp, hash, messages],
//    "count": "3"}
//
// `stamp` is a fingerprint of a file's size and modification time. `hash` is the file's version,
// which is based on its content. `reason` explains why a file was unreadable.
//
// "done" lists the files that were read completely and may still be in the input directory. "part"
// names the file in which the last page ended, and how many of its messages were read. "count" is
// the version of the rules for counting those messages. If it differs from the version in this
// release, that file is read from its start, and the hub drops the duplicates.
//
// A file passes through these stages:
//
//   1. It appears in a listing, and waits in `seen_` until it has stopped changing.
//   2. It joins `round_`, the queue of files to read, and then becomes `opened_`.
//   3. If a page ends inside the file, the position names it in "part".
//   4. After its last message, the position lists it in "done".
//   5. acknowledge() archives it, and adds it to `acknowledged_`.
//   6. The next fetch() removes it from "done".
//
// A file whose name and stamp are in "done" is not read again until that entry is acknowledged. The
// acknowledgement moves the file only if its content has that hash, because another file can have
// the same name and stamp. A lost acknowledgement is harmless, because the next one lists the same
// files.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "actors/adapters/folder/archive.hpp"
#include "actors/adapters/folder/arrival_order.hpp"
#include "actors/adapters/folder/file_messages.hpp"
#include "actors/adapters/folder/folder.hpp"
#include "runtime/base/json.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/directory_watch.hpp"

namespace mainstay::adapters {

using integration::unreadable_content;

class FolderDoubts;

class FolderSource {
 public:
  // Splits a file into messages. Errors: invalid_argument if the content is invalid. After io_error
  // or unavailable, the file is read again.
  using Split = std::function<Result<FileMessages>(const std::string& name, std::string content,
                                                   const std::string& version)>;
  // Returns the message type for a file name, or nullopt if the adapter does not read such files.
  using TypeOf = std::function<std::optional<std::string>(std::string_view name)>;

  // Called before a file that was read is archived. If it fails, archiving is retried later.
  using BeforeArchive = std::function<Result<void>(const std::string& name, std::string content)>;

  // `folder` and `clock` must outlive this.
  FolderSource(Folder& folder, const sys::Clock& clock, FolderSourceOptions options, TypeOf type_of,
               Split split, BeforeArchive before_archive = nullptr);

  // Enables notices about files that the adapter cannot read. `notices` must outlive this object.
  void report_to(const integration::NoticeBoard& notices);

  Result<integration::Page> fetch(const std::string& position, std::size_t messages_max);
  // Waits at most `longest` until a matching file arrives, or until a known file has been unchanged
  // long enough to be read. Errors: unsupported if the folder cannot be watched.
  Result<bool> wait_for_news(Millis longest);
  // Moves the files that the committed `position` lists as done to the archive or the quarantine.
  Result<void> acknowledge(const std::string& position);
  // Reads the archived files whose names lie between `range.from` and `range.to`, where "" means no
  // bound. If `range.type` is set, only messages of that type are returned.
  Result<integration::Page> backfill(const integration::Range& range, const std::string& position,
                                     std::size_t messages_max);

  const FolderSourceOptions& options() const { return options_; }
  // The files of the last listing that match no pattern or have a temporary name.
  const std::vector<FolderEntry>& passed_over() const { return passed_over_; }
  // Returns the number of complete files from the last listing that have not been read yet.
  std::size_t waiting() const { return round_.size() - cursor_; }
  // For each message of the last page, the name of its file in the archive.
  const std::vector<std::string>& files_of_page() const { return files_of_page_; }
  Result<std::vector<Archive::Archived>> archived() const {
    return archive_.by_name([this](std::string_view name) { return type_of_(name).has_value(); });
  }
  // Returns a placeholder message for each quarantined file. It is the same message that fetch()
  // returned when it found the file unreadable.
  Result<std::vector<integration::RawMessage>> quarantined() const;

 private:
  struct Position;
  // A file that was read completely. `reason` is "" unless the file was unreadable.
  struct Done {
    std::string name, stamp, hash, reason;

    auto key() const { return std::tuple{name, stamp, hash}; }
  };
  // A file that is being read. If it is unreadable, `reason` is set and `messages` holds one
  // placeholder.
  struct Opened {
    std::string version, reason;
    FileMessages messages;
  };
  // These convert between a Position and its JSON text.
  static Result<Position> parse(const std::string& text);
  static std::string to_text(const Position& position);

  // Creates any missing directories.
  Result<void> prepare();
  // These two functions rename a file in the input directory before it is read. The first removes
  // the hash from the name of a file that an operator moved back from the quarantine. The second
  // repairs a name that is not UTF-8, and returns false if the file cannot be renamed yet.
  void restore_original_name(FolderEntry& entry);
  bool give_utf8_name(FolderEntry& entry);
  // Removes the files for which `has_gone` is true from `at.done`.
  void forget_done(Position& at, const std::function<bool(const Done& file)>& has_gone) const;
  void warn_of_unmatched_files(const std::vector<FolderEntry>& all);
  // Lists the input directory, after moving back the archived files that have changed. It also
  // starts `watch_`.
  Result<std::vector<FolderEntry>> list_and_watch(const Position& at);
  // Lists the input directory and fills `round_`. Returns false if reading cannot start yet, in
  // which case fetch() should be called again immediately.
  Result<bool> list_anew(Position& at);
  // Returns true if the file has been unchanged for long enough to count as complete.
  bool is_settled(const FolderEntry& entry);
  // Opens the file at `cursor_` into `opened_`, or skips the file if it no longer exists.
  Result<void> open_next();
  // Returns the placeholder for an unreadable file, which becomes a dead letter. `quoted` is the
  // start of the file's content.
  integration::RawMessage unreadable_message(const std::string& name, const std::string& version,
                                             const std::string& reason,
                                             std::string_view quoted) const;
  using VersionOf = std::function<Result<std::string>(std::string_view content)>;
  // Returns nullopt if the file no longer exists.
  Result<std::optional<Opened>> open(const std::string& path, const std::string& name,
                                     const std::string& stamp, const VersionOf& version_of);
  // Moves one file to the archive or the quarantine, and adds it to `acknowledged_`.
  Result<void> archive_file(const Done& file);
  // Fills `files` with the archived files in `range`, starting with the file `begun`. Returns false
  // if they cannot be sorted yet, in which case the next call continues.
  Result<bool> list_backfill(const integration::Range& range, const std::string& begun,
                             std::vector<Archive::Archived>& files);

  Folder& folder_;
  const sys::Clock& clock_;
  const FolderSourceOptions options_;
  const TypeOf type_of_;
  const Split split_;
  const BeforeArchive before_archive_;
  // Computes the versions of files, and moves files to the archive or the quarantine.
  Archive archive_;
  // These sort the input files and the archived files by their write times.
  ArrivalOrder order_;
  ArrivalOrder archive_order_;
  // Raises notices about quarantined files and links. It is null until report_to() is called.
  std::shared_ptr<FolderDoubts> doubts_;

  bool prepared_ = false;  // The directories have been created.

  // The next five members let a fetch continue without listing the directory again, if its position
  // equals `expected_`. A round is the list of readable files from one listing. `round_` holds it,
  // `cursor_` is the index of the current file, and `opened_` is that file.
  std::string expected_;
  std::vector<FolderEntry> round_;
  std::size_t cursor_ = 0;
  bool round_valid_ = false;
  std::optional<Opened> opened_;
  // True once the files in the saved position have been passed to Archive::watch(), which checks
  // whether they grow after they were archived.
  bool watches_ = false;
  // The name, stamp and hash of each file that acknowledge() has archived, but that the read
  // position still lists as done.
  std::set<std::tuple<std::string, std::string, std::string>> acknowledged_;
  // The position at which the last page of a backfill ended, and the file that was open then. The
  // next page continues with it instead of parsing the file again.
  std::optional<std::pair<std::string, Opened>> left_;

  // The number of files that matched no pattern in the last listing.
  std::size_t unmatched_files_ = 0;
  std::vector<FolderEntry> passed_over_;
  std::vector<std::string> files_of_page_;

  struct Seen {
    std::string stamp;
    MonotonicTime since;
  };
  // The files that are checked for stability, each with the time since which it has been unchanged.
  std::map<std::string, Seen, std::less<>> seen_;
  // The earliest time at which a waiting file becomes readable.
  MonotonicTime next_settled_ = MonotonicTime::max();

  // Receives the operating system's notifications about files in a local input directory.
  sys::DirectoryWatch watch_;
  // This is nullopt until the first attempt to watch the directory.
  std::optional<bool> is_watched_;
};

}  // namespace mainstay::adapters
