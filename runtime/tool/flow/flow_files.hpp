// How `mainstay flow status` shows unread and uncollected files.
#pragma once

#include <string>

#include "runtime/base/json_members.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/document.hpp"

namespace mainstay::tool {

// Returns "" unless the path has left files.
inline std::string left_files_text(const json::Value& path) {
  const json::Value* oldest = json::find(path, "/files/names/0");
  if (oldest == nullptr) return "";
  const json::Value& files = *path.find("files");
  return (text_of(path, "path") == "source" ? "unread files: " : "uncollected files: ") +
         cell_of(files.find("count")) + ", oldest " + cell_of(oldest) + " from " +
         text_of(files, "since");
}

inline void tell_overdue_files(const Run& run, const json::Value& adapter) {
  for (const json::Value& path : json::items_at(adapter, "paths"))
    if (const json::Value* files = path.find("files");
        files && json::number_at(*files, "overdue") > 0)
      tell_notice(run, "adapter " + text_of(adapter, "adapter") + ": " + left_files_text(path));
}

}  // namespace mainstay::tool
