// The base class of the adapters that exchange files through a folder. It finds, archives and
// reports the files. A derived class only reads and writes their content.
#pragma once

#include "actors/adapters/folder/folder_files.hpp"
#include "actors/adapters/folder/guarded_folder.hpp"
#include "runtime/integration/extended_adapter.hpp"

namespace mainstay::adapters {

// The directories that an adapter uses.
struct FolderLayout {
  FolderSourceOptions source;
  bool has_source = false;
  std::vector<FolderSink> sinks = {};    // One for each type of outbound operation.
  std::vector<std::string> others = {};  // Further directories that must be mounted.
};

class FolderAdapter : public integration::ExtendedAdapter {
 public:
  void take_notices(const integration::NoticeBoard& board) override { board_ = board; }
  void take_numbers(integration::Numbers& numbers) override { folder_->remember_in(numbers); }
  integration::ExchangeFiles* exchange_files() override { return &files_; }
  integration::AdapterTraits traits() const override;
  Result<integration::Page> fetch(const std::string& position, std::size_t messages_max) override {
    return source_.fetch(position, messages_max);
  }
  Result<bool> wait_for_news(Millis longest) override { return source_.wait_for_news(longest); }
  Result<void> acknowledge(const std::string& position) override {
    return source_.acknowledge(position);
  }
  Result<integration::Page> backfill(const integration::Range& range, const std::string& position,
                                     std::size_t messages_max) override {
    return source_.backfill(range, position, messages_max);
  }
  Result<void> probe() override;
  Result<void> test_access() override;

 protected:
  // `clock` must outlive this. The constructor calls none of the functions.
  FolderAdapter(std::unique_ptr<Folder> folder, const sys::Clock& clock, FolderLayout layout,
                FolderSource::TypeOf type_of, FolderSource::Split split,
                FolderSource::BeforeArchive before_archive = nullptr,
                FolderFiles::BeforeReplay before_replay = nullptr);

  // The local or SFTP directory. The wrapper fails if a network share is not mounted.
  const std::unique_ptr<GuardedFolder> folder_;

 private:
  const FolderLayout layout_;
  integration::NoticeBoard board_;
  // Finds the complete inbound files, and archives them after their messages are committed.
  FolderSource source_;
  // Tells the hub about unread, uncollected and archived files.
  FolderFiles files_;
};

}  // namespace mainstay::adapters
