#include "runtime/integration/hub/trace/trace_files.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/heartbeat.hpp"

namespace mainstay::integration {

namespace {

LeftFiles files_left_on(const record::StateReader& view, const std::string& adapter,
                        std::string_view path) {
  const auto row = find_value(view, hub::paths, path_key(adapter, path));
  return row ? path_row(*row).value_or(PathRow{}).files : LeftFiles{};
}

TraceVerdict verdict_about_file(const char* status, const char* code, const std::string& adapter,
                                const std::string& file, std::string text) {
  return {status,
          {code,
           {{"adapter", json::Value::string(adapter)}, {"file", json::Value::string(file)}},
           std::move(text)}};
}

}  // namespace

std::optional<TraceVerdict> verdict_of_unread_files(const record::StateReader& view,
                                                    const std::string& adapter) {
  const LeftFiles files = files_left_on(view, adapter, source_path);
  if (files.names.empty()) return std::nullopt;
  return verdict_about_file(
      "unknown", "file_unread", adapter, files.names.front(),
      fmt::format("it may be in a file that adapter {} has not read, such as '{}'. Check the "
                  "file's name against the adapter's patterns",
                  adapter, files.names.front()));
}

// A dead letter about an unreadable file always counts as partial, even if the file is short. The
// file may have a wrong encoding, so searching the stored text proves nothing.
std::optional<TraceVerdict> verdict_of_partial_letter(const LetterRow& letter) {
  const bool is_file =
      letter.content_type == unreadable_content && letter.body.starts_with(letter.id + ": ");
  if (letter.has_whole_body() && !is_file) return std::nullopt;
  return verdict_about_file(
      "unknown", "letter_unsearched", letter.adapter, letter.id,
      fmt::format("it may be in '{}', which adapter {} could not process. The dead letter keeps "
                  "only the beginning, so search the original",
                  letter.id, letter.adapter));
}

std::optional<TraceVerdict> verdict_of_uncollected(const record::StateReader& view,
                                                   const EffectRow& effect) {
  const std::string file = text_of(effect.receipt, "file");
  if (file.empty()) return std::nullopt;
  // The adapter's first delivery worker tracks which written files the external system has not
  // collected yet. `files.names` lists some of these files, and the first `files.overdue` names in
  // that list are overdue.
  const LeftFiles files = files_left_on(view, effect.adapter, lane_path(0));
  const auto index = static_cast<std::size_t>(
      std::find(files.names.begin(), files.names.end(), file) - files.names.begin());
  if (index < files.names.size() && index < files.overdue)
    return verdict_about_file(
        "blocked", "file_uncollected", effect.adapter, file,
        fmt::format("adapter {} has written '{}', but the external system has not collected it",
                    effect.adapter, file));
  // `files.names` may be incomplete. A file that it does not list may be uncollected too, unless it
  // is older than the first listed file.
  const bool is_unlisted = index == files.names.size() && files.count > files.names.size();
  if (files.overdue == 0 || !is_unlisted || effect.finished < files.since) return std::nullopt;
  return verdict_about_file(
      "unknown", "file_maybe_uncollected", effect.adapter, file,
      fmt::format("adapter {} has written '{}', but it may be among the {} files that the external "
                  "system has not collected",
                  effect.adapter, file, files.count));
}

}  // namespace mainstay::integration
