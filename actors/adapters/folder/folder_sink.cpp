#include "actors/adapters/folder/folder_sink.hpp"

#include "actors/adapters/folder/names.hpp"

namespace mainstay::adapters {

using integration::EffectResult;
using integration::Verdict;

Result<std::optional<json::Value>> FolderSink::find(Folder& folder, const std::string& name) const {
  for (const std::string& parent : {directory, done}) {
    if (parent.empty()) continue;
    std::string file = parent;
    file.append("/").append(name);
    TRY_ASSIGN(const bool there, folder.exists(file));
    if (there) return std::optional{json::Value::object({{"file", json::Value::string(file)}})};
  }
  return std::optional<json::Value>{};
}

EffectResult FolderSink::put(Folder& folder, const std::string& name,
                             std::string_view content) const {
  const auto before = find(folder, name);
  if (!before) return EffectResult::failed(Verdict::transient, before.error().message);
  if (*before) {
    const auto there = folder.read(text_of(**before, "file"), content.size());
    // A file that exceeds the size of `content` differs. After any other read error, the file is
    // assumed to be the same.
    const bool same = there ? *there == content : there.error().code != Errc::too_large;
    EffectResult done = EffectResult::done(**before);
    return same ? done : known_otherwise(std::move(done));
  }
  const std::string path = directory + "/" + name;
  const auto written = folder.write(path, content);
  if (!written) {
    // The final rename creates the file, so the write had no effect if the file does not exist.
    const auto there = folder.exists(path);
    return EffectResult::failed(there && !*there ? Verdict::transient : Verdict::unknown,
                                written.error().message);
  }
  return EffectResult::done(json::Value::object(
      {{"file", json::Value::string(path)}, {"hash", json::Value::string(content_hash(content))}}));
}

}  // namespace mainstay::adapters
