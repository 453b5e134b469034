#include "runtime/tool/records/import_position.hpp"

#include <filesystem>

#include "runtime/base/checksum.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/json_fields.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/tool/context.hpp"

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

void import_position_fields(json::Fields& f, ImportPosition& position) {
  int format = f.is_reading() || position.has_old_hash ? 1 : 2;
  f("format", format);
  if (f.is_reading()) position.has_old_hash = format < 2;
  f("lines", position.lines);
  f("items", position.items);
  f("last", position.last);
  f("refused", position.refused);
  f("cluster", position.cluster);
  f("began", position.began);
  f("ended", position.ended);
  f("options", position.options);
}

}  // namespace

std::string to_text(const ImportPosition& position, const std::string& collection) {
  json::Value saved = json::Value::object({{"collection", json::Value::string(collection)}});
  json::write_into(saved, position, import_position_fields);
  return json::to_text(saved);
}

Result<ImportPosition> parse_position(const std::string& text, const std::string& collection) {
  auto document = json::parse(text.substr(0, text.find('\n')));
  if (!document || !document->is(json::Type::object))
    return fail(
        Errc::corrupt,
        "cannot read the saved import position. Use --restart to import from the beginning");
  auto position = json::read<ImportPosition>(*document, import_position_fields);
  const std::string other = text_of(*document, "collection");
  if (other == collection) return position;
  if (position.items == 0) return ImportPosition{};
  return fail(
      Errc::conflict,
      "cannot resume the import, because this file was previously imported into the collection '" +
          other + "'. Use --restart to import from the beginning");
}

PositionFile::PositionFile(const std::string& file, const config::Settings& environment,
                           const std::string& sheet, const std::string& collection) {
  std::error_code error;
  // A pipe, for example, cannot be resumed.
  if (!std::filesystem::is_regular_file(file, error)) return;
  const std::string state = state_directory(environment);
  const std::string whole = std::filesystem::absolute(file, error).lexically_normal().string();
  const auto use = [&](const std::string& ending) {
    beside_ = file + ending;
    if (!state.empty() && !error)
      fallback_ = state + "/mainstay/imports/" + hex_of(xxh3_128(whole)) + ending;
  };
  const std::string first =
      (sheet.empty() ? "" : "." + hex_of(xxh3_128(sheet)).substr(0, 8)) + ".import-position";
  use(first);
  // The first file decides, because a script may delete it to import from the beginning.
  const auto saved = json::parse(saved_text().value_or(""));
  if (!saved || text_of(*saved, "collection") == collection) return;
  use("." + collection + first);
  // An unfinished import must not be resumed in another collection, which read() reports.
  if (number_at(*saved, "ended") == 0 && !saved_text()) use(first);
}

Result<std::string> PositionFile::saved_text() const {
  // The fallback file is read first. If it exists, it is the newer one, because a successful write
  // next to the imported file removes it.
  for (const std::string& path : {fallback_, beside_}) {
    if (path.empty()) continue;
    auto kept = sys::read_file(path, position_bytes_max);
    if (kept || kept.error().code != Errc::not_found) return kept;
  }
  return fail(Errc::not_found, "no import position is saved");
}

Result<ImportPosition> PositionFile::read(const std::string& collection) const {
  const auto kept = saved_text();
  if (kept) return parse_position(*kept, collection);
  if (kept.error().code == Errc::not_found) return ImportPosition{};
  return Failure{kept.error()};
}

Result<void> PositionFile::write(const ImportPosition& position, const std::string& collection) {
  if (beside_.empty()) return {};
  const std::string text = to_text(position, collection) + "\n";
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
