// Reads the settings that select an adapter's folder (a local directory or an SFTP URL) and its
// subdirectories.
#pragma once

#include <memory>
#include <string>

#include "actors/adapters/common/settings.hpp"
#include "actors/adapters/folder/folder.hpp"
#include "actors/adapters/folder/folder_sink.hpp"
#include "actors/adapters/folder/folder_source.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters {

// Creates the folder from the setting `directory` or `url`. Nothing is opened until the first use.
std::unique_ptr<Folder> take_folder(Settings& settings, const integration::AdapterContext& context);

// Reads the settings in_directory, archive_directory, quarantine_directory, arrival, settle,
// file_bytes_max, identity and order.
FolderSourceOptions take_source(Settings& settings);
// Call this if the adapter reads files. It fails like MissingDeclarations::check() unless the
// settings have `arrival`.
Result<void> require_arrival(const Settings& settings);

// Reads how the external system collects outbound files, from the settings `done_directory` and
// `collect_within`. A missing setting has its value in `otherwise`.
FolderSink take_collection(Settings& settings, FolderSink otherwise = {});

}  // namespace mainstay::adapters
