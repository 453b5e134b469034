#include "runtime/tool/records/import_position.hpp"

#include <filesystem>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/tool/context.hpp"
#include "runtime/tool/document.hpp"

namespace mainstay::tool {

namespace {

constexpr std::size_t position_bytes_max = 4096;

// Returns the user's state directory according to the XDG Base Directory Specification, or "" if it
// is unknown.
std::string state_directory(const config::Settings& environment) {
  std::string base = variable(environment, "XDG_STATE_HOME");
  if (!base.empty()) return base;
  const std::string home = variable(environment, "HOME");
  return home.empty() ? "" : home + "/.local/state";
}

}  // namespace

std::string to_text(const ImportPosition& position, const std::string& collection) {
  return json::to_text(json::Value::object({{"collection", text(collection)},
                                            {"bytes", number(position.bytes)},
                                            {"lines", number(position.lines)},
                                            {"items", number(position.items)},
                                            {"last", text(position.last)},
                                            {"refused", number(position.refused)},
                                            {"cluster", text(position.cluster)},
                                            {"began", number(position.began)},
                                            {"ended", number(position.ended)}})) +
         "\n";
}

Result<ImportPosition> parse_position(const std::string& text, const std::string& collection) {
  auto document = json::parse(text.substr(0, text.find('\n')));
  if (!document || !document->is(json::Type::object))
    return fail(
        Errc::corrupt,
        "cannot read the saved import position. Use --restart to import from the beginning");
  ImportPosition position;
  position.bytes = number_at(*document, "bytes");
  position.lines = number_at(*document, "lines");
  position.items = number_at(*document, "items");
  position.last = text_of(*document, "last");
  position.refused = number_at(*document, "refused");
  position.cluster = text_of(*document, "cluster");
  position.began = number_at(*document, "began");
  position.ended = number_at(*document, "ended");
  const std::string other = text_of(*document, "collection");
  if (other == collection) return position;
  if (position.items == 0) return ImportPosition{};
  return fail(
      Errc::conflict,
      "cannot resume the import, because this file was previously imported into the collection '" +
          other + "'. Use --restart to import from the beginning");
}

PositionFile::PositionFile(const std::string& file, const config::Settings& environment,
                           const std::string& sheet) {
  std::error_code error;
  // A pipe, for example, cannot be resumed.
  if (!std::filesystem::is_regular_file(file, error)) return;
  const std::string ending =
      (sheet.empty() ? "" : "." + hex_of(xxh3_128(sheet)).substr(0, 8)) + ".import-position";
  beside_ = file + ending;
  const std::string state = state_directory(environment);
  const std::string whole = std::filesystem::absolute(file, error).lexically_normal().string();
  if (!state.empty() && !error)
    fallback_ = state + "/mainstay/imports/" + hex_of(xxh3_128(whole)) + ending;
}

Result<std::optional<ImportPosition>> PositionFile::read(const std::string& collection) const {
  // The fallback file is read first. If it exists, it is the newer one, because a successful write
  // next to the imported file removes it.
  for (const std::string& path : {fallback_, beside_}) {
    if (path.empty()) continue;
    auto kept = sys::read_file(path, position_bytes_max);
    if (!kept && kept.error().code == Errc::not_found) continue;
    if (!kept) return Failure{kept.error()};
    TRY_ASSIGN(const ImportPosition position, parse_position(*kept, collection));
    return std::optional<ImportPosition>{position};
  }
  return std::optional<ImportPosition>{};
}

Result<void> PositionFile::write(const ImportPosition& position, const std::string& collection) {
  if (beside_.empty()) return {};
  const std::string text = to_text(position, collection);
  auto written = sys::write_file_durably(beside_, text);
  std::error_code error;
  if (written) {
    if (!fallback_.empty()) std::filesystem::remove(fallback_, error);
    return {};
  }
  if (fallback_.empty()) return written;
  TRY(sys::make_directory(std::filesystem::path{fallback_}.parent_path()));
  return sys::write_file_durably(fallback_, text);
}

}  // namespace mainstay::tool
