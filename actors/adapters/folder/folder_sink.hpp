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
  // With `done`, a file that the external system has not moved within this time is overdue.
  Millis collect_within = std::chrono::hours{1};

  // Writes the file unless it exists. The result has one of these verdicts:
  //
  //   done       The file was written or already exists.
  //   transient  Nothing was written, so a retry is safe.
  //   unknown    The file may have been written.
  //
  // For `done`, the result's receipt (the stored proof of delivery) has the field "file", and
  // "hash" if this call wrote the file. If an existing file has different content,
  // known_otherwise() marks the result, which tells the hub that the name was used for another
  // document.
  integration::EffectResult put(Folder& folder, const std::string& name,
                                std::string_view content) const;
  // Returns the receipt {"file": <path>} if the file is in `directory` or `done`.
  Result<std::optional<json::Value>> find(Folder& folder, const std::string& name) const;
};

}  // namespace mainstay::adapters
