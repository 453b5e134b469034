// Writes outbound operations as files in a directory. The file name identifies the operation, so a
// retry finds the existing file instead of writing it again. Use a sink from one thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/adapters/folder/folder.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters {

struct FolderSink {
  std::string directory = "out";
  // The directory to which the external system moves collected files, or "" if there is none.
  std::string done;

  // Writes the file unless it exists. The verdict is `done` if the file was written or already
  // exists. The receipt has the field "file", and "hash" if the file was written. An existing file
  // with different content is marked with known_otherwise().
  //
  // The verdict is `transient` if nothing was written, and `unknown` if the file may have been
  // written.
  integration::EffectResult put(Folder& folder, const std::string& name,
                                std::string_view content) const;
  // Returns the receipt if the file is in `directory` or `done`.
  Result<std::optional<json::Value>> find(Folder& folder, const std::string& name) const;
};

}  // namespace mainstay::adapters
