// Gives the hub information about a folder's files, such as unread inbound files, uncollected
// outbound files and archived files. The class is not thread-safe.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "actors/adapters/folder/folder_sink.hpp"
#include "actors/adapters/folder/folder_source.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters {

class FolderFiles final : public integration::ExchangeFiles {
 public:
  using BeforeReplay = std::function<Result<void>(const integration::RawMessage&)>;

  // `folder`, `clock` and `source` must outlive this object.
  FolderFiles(Folder& folder, const sys::Clock& clock, const FolderSource& source,
              const std::vector<FolderSink>& sinks, BeforeReplay before_replay = nullptr);

  // Returns the files in the input directory that the adapter does not read, because their names
  // match no pattern or mark an unfinished upload.
  Result<integration::LeftFiles> unread() override;
  // Returns the outbound files that the external system has not collected yet.
  Result<integration::LeftFiles> uncollected() override;
  // Returns the names of the archived files. With `age`, it returns only files that were archived
  // at least that long ago.
  Result<std::vector<std::string>> archived(std::optional<Millis> age) override;
  Result<std::vector<integration::RawMessage>> quarantined() override {
    return source_.quarantined();
  }
  const std::vector<std::string>& files_of_page() const override { return source_.files_of_page(); }
  std::uint64_t waiting() const override { return source_.waiting(); }
  Result<void> before_replay(const integration::RawMessage& message) override {
    return before_replay_ ? before_replay_(message) : Result<void>{};
  }

 private:
  // A file that is still waiting to be read or collected.
  struct WaitingFile {
    std::string path;
    WallTime written;
    bool is_overdue = false;
  };
  // Write times, by file name and stamp (the fingerprint in FolderEntry).
  using Times = std::map<std::pair<std::string, std::string>, WallTime>;

  WallTime wall_time(const std::string& directory, std::int64_t time) const;
  Result<std::vector<WaitingFile>> dated(const std::string& directory,
                                         const std::vector<FolderEntry>& files);
  static integration::LeftFiles summary_of(std::vector<WaitingFile> files);

  Folder& folder_;
  const sys::Clock& clock_;
  const FolderSource& source_;
  const BeforeReplay before_replay_;
  // The outbound directories. If the external system is known to move their files away, the value
  // is the time that it has for this.
  std::map<std::string, std::optional<Millis>> outbound_;
  std::map<std::string, Times> times_;  // The cached write times for each directory.
  integration::LeftFiles uncollected_;
  MonotonicTime next_listing_{};
};

}  // namespace mainstay::adapters
