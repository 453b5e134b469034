#include "actors/adapters/folder/folder_adapter.hpp"

namespace mainstay::adapters {

namespace {

std::vector<std::string> directories_in(const FolderLayout& layout) {
  std::vector<std::string> all{layout.source.directory, layout.source.archive,
                               layout.source.quarantine};
  for (const FolderSink& sink : layout.sinks) all.insert(all.end(), {sink.directory, sink.done});
  all.append_range(layout.others);
  return all;
}

}  // namespace

FolderAdapter::FolderAdapter(std::unique_ptr<Folder> folder, const sys::Clock& clock,
                             FolderLayout layout, FolderSource::TypeOf type_of,
                             FolderSource::Split split, FolderSource::BeforeArchive before_archive,
                             FolderFiles::BeforeReplay before_replay)
    : folder_{std::make_unique<GuardedFolder>(std::move(folder), directories_in(layout))},
      layout_{std::move(layout)},
      source_(*folder_, clock, layout_.source, std::move(type_of), std::move(split),
              std::move(before_archive)),
      files_{*folder_, clock, source_, layout_.sinks, std::move(before_replay)} {
  source_.report_to(board_);
}

integration::AdapterTraits FolderAdapter::traits() const {
  return {
      .has_source = layout_.has_source, .has_effects = !layout_.sinks.empty(), .idempotent = true};
}

Result<void> FolderAdapter::probe() {
  if (layout_.sinks.empty()) TRY(folder_->exists(layout_.source.directory + "/"));
  for (const FolderSink& sink : layout_.sinks) TRY(folder_->exists(sink.directory));
  return {};
}

Result<void> FolderAdapter::test_access() {
  std::vector<std::string> written;
  if (layout_.has_source) written = {layout_.source.directory, layout_.source.archive};
  for (const FolderSink& sink : layout_.sinks) written.push_back(sink.directory);
  return folder_->test_access(written);
}

}  // namespace mainstay::adapters
