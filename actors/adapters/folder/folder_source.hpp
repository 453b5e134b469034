// Files of a directory as a source of messages: what is complete is read, each file once; after
// the commit it goes to the archive. Nothing is kept but the position:
//
//   {"done": [[name, stamp, hash, reason?], ...],   read whole and not seen to be gone since
//    "part": [name, stamp, hash, messages],         the one in the middle of which the page ended
//    "count": "3"}                                  how its messages are counted; otherwise, from
//                                                   the beginning: those that are known change
//                                                   nothing
//
// where the hash is the version of what the file says (archive.hpp).
//
// A file of a name and stamp in `done` is not read again until that entry is acknowledged. The
// acknowledgement moves the file only if its content has that hash, because another file can have
// the same name and stamp. A lost acknowledgement costs nothing: the next one carries the same
// files. Waiting files are read oldest first.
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
#include "runtime/integration/hub/inbound/unreadable.hpp"
#include "runtime/integration/hub/status/notices.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/directory_watch.hpp"

namespace mainstay::adapters {

using integration::unreadable_content;

class FolderDoubts;

class FolderSource {
 public:
  // The messages of one file. Errors: invalid_argument, it is not what it should be; after
  // io_error or unavailable, the file is read again.
  using Split = std::function<Result<FileMessages>(const std::string& name, std::string content,
                                                   const std::string& version)>;
  // The type of the messages in a file of this name; nullopt: not ours.
  using TypeOf = std::function<std::optional<std::string>(std::string_view name)>;

  // Called before a file that was read goes to the archive; if it fails, the file waits.
  using BeforeArchive = std::function<Result<void>(const std::string& name, std::string content)>;

  // `folder` and `clock` must outlive this.
  FolderSource(Folder& folder, const sys::Clock& clock, FolderSourceOptions options, TypeOf type_of,
               Split split, BeforeArchive before_archive = nullptr);

  // Whether a complete file of this name usually ends with a line break.
  using HasLines = std::function<bool(std::string_view name)>;
  // Starts to report doubtful files (folder_doubts.hpp). `notices` must outlive this.
  void report_to(const integration::ReportsNotices& notices, HasLines has_lines = nullptr);

  Result<integration::Page> fetch(const std::string& position, std::size_t messages_max);
  // Until a file of ours has come since the last fetch, or one that was there then has stood still
  // for long enough; at most `longest`. Errors: unsupported: nothing tells of files here.
  Result<bool> wait_for_news(Millis longest);
  Result<void> acknowledge(const std::string& position);
  // Archived files whose names are from `from` to `to` ("": no bound), those of one type if given.
  Result<integration::Page> backfill(const integration::Range& range, const std::string& position,
                                     std::size_t messages_max);

  const FolderSourceOptions& options() const { return options_; }
  // The files of the last listing that match no pattern or have a temporary name.
  const std::vector<FolderEntry>& passed_over() const { return passed_over_; }
  // How many complete files of the last listing are still to be read.
  std::size_t waiting() const { return round_.size() - cursor_; }
  // For each message of the last page, the name of its file in the archive.
  const std::vector<std::string>& files_of_page() const { return files_of_page_; }
  Result<std::vector<Archive::Archived>> archived() const {
    return archive_.by_name([this](std::string_view name) { return type_of_(name).has_value(); });
  }
  // The messages that the quarantined files became when they were read.
  Result<std::vector<integration::RawMessage>> quarantined() const;

 private:
  struct Position;
  struct Done {
    std::string name, stamp, hash, reason;

    auto key() const { return std::tuple{name, stamp, hash}; }
  };
  struct Opened {
    std::string version, reason;
    FileMessages messages;
  };
  static Result<std::vector<Done>> files_in(const json::Value* list);
  static Result<Position> parse(const std::string& text);
  static std::string to_text(const Position& position);

  // Creates the directories where they are missing.
  Result<void> prepare();
  void give_name_back(FolderEntry& entry);
  bool give_utf8_name(FolderEntry& entry);
  void forget_done(Position& at, const std::function<bool(const Done& file)>& has_gone) const;
  void tell_strangers(const std::vector<FolderEntry>& all);
  Result<std::vector<FolderEntry>> list_and_watch(const Position& at);
  // Returns false if the next round cannot start yet, and fetch() should be called again at once.
  Result<bool> list_anew(Position& at);
  bool is_settled(const FolderEntry& entry);
  Result<void> open_next(const Position& at);
  integration::RawMessage unreadable_message(const std::string& name, const std::string& version,
                                             const std::string& reason,
                                             std::string_view quoted) const;
  using VersionOf = std::function<Result<std::string>(std::string_view content)>;
  // nullopt: it has gone.
  Result<std::optional<Opened>> open(const std::string& path, const std::string& name,
                                     const std::string& stamp, const VersionOf& version_of);
  Result<void> put_away(const Done& file);
  Result<bool> list_backfill(const integration::Range& range, const std::string& begun,
                             std::vector<Archive::Archived>& files);

  Folder& folder_;
  const sys::Clock& clock_;
  const FolderSourceOptions options_;
  const TypeOf type_of_;
  const Split split_;
  const BeforeArchive before_archive_;
  Archive archive_;
  ArrivalOrder order_;
  ArrivalOrder archive_order_;
  std::shared_ptr<FolderDoubts> doubts_;  // Null before report_to().

  bool prepared_ = false;  // only to be fast

  // Only to be fast: what the next fetch needs if it goes on where the last one ended.
  std::string expected_;
  std::vector<FolderEntry> round_;
  std::size_t cursor_ = 0;
  bool round_valid_ = false;
  std::optional<Opened> opened_;
  bool watches_ = false;  // those that an earlier life put away
  // The entries of the position's `done` that are acknowledged.
  std::set<std::tuple<std::string, std::string, std::string>> put_away_;
  // The position at which a page of a backfill ended within a file, and that file.
  std::optional<std::pair<std::string, Opened>> left_;

  std::size_t strangers_ = 0;  // files that nobody reads, as they were told of
  std::vector<FolderEntry> passed_over_;
  std::vector<std::string> files_of_page_;

  struct Seen {
    std::string stamp;
    MonotonicTime since;
  };
  std::map<std::string, Seen, std::less<>> seen_;      // not settled when last looked at
  MonotonicTime next_settled_ = MonotonicTime::max();  // the first of those that were not

  sys::DirectoryWatch watch_;
  std::optional<bool> is_watched_;  // nullopt: nobody tried
};

}  // namespace mainstay::adapters
