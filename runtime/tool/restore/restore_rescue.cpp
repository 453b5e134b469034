#include "runtime/tool/restore/restore_rescue.hpp"

#include <filesystem>

#include <fmt/format.h>

#include "runtime/base/time_text.hpp"
#include "runtime/operations/backup/restore/rescue.hpp"
#include "runtime/replication/store/damage.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/tool/backup/backup_sets.hpp"
#include "runtime/tool/held_signals.hpp"
#include "runtime/tool/scratch.hpp"

namespace mainstay::tool {

namespace {

// Checks that a node's log continues the archived log in the repository. `data` is the node's data
// directory, as named in messages. `opened` is the directory that is actually read, which is `data`
// or a copy of it. `rows` reads the records of `opened`.
Result<void> check_opened_disk(backup::Storage& repository, const std::string& data,
                               const std::string& opened, const store::RowExport& rows) {
  constexpr const char* way_out =
      "Nothing was saved. To save the node's data separately, give an empty directory with --to. "
      "You can then inspect both repositories with `mainstay restore open`";
  const auto found =
      store::or_damage([&] { return backup::compare_with_repository(repository, opened, rows); });
  if (!found)
    return fail(found.error().code,
                fmt::format("cannot compare '{}' with the backups in '{}': {}. {}", data,
                            repository.text(), found.error().message, way_out));
  if (found->kind == backup::Continuity::Kind::proven) return {};
  if (found->kind == backup::Continuity::Kind::diverged)
    return fail(Errc::conflict,
                fmt::format("'{}' lacks writes that the repository has, up to {}. Its log differs "
                            "from the archived log at or before entry {}, probably because the "
                            "node was started from an older disk. Restore without this rescue. {}",
                            data, time_text(found->end.at), found->compared.entry, way_out));
  return fail(Errc::conflict,
              fmt::format("cannot prove that '{}' has the writes that the repository has, up to "
                          "{}. The node has no trace of the archived log entry {}. If it was "
                          "started from an older disk, a restore from this rescue would lose those "
                          "writes. {}",
                          data, time_text(found->end.at), found->compared.entry, way_out));
}

// Copies the files of a data directory that RowExport reads.
Result<void> copy_node_data(const std::filesystem::path& from, const std::filesystem::path& to) {
  namespace fs = std::filesystem;
  TRY_ASSIGN(const std::uint64_t room, free_bytes_at(to));
  std::error_code error;
  std::vector<std::string> names;
  std::uint64_t bytes = 0;
  for (const char* name : {"identity.json", "identity-copy.json", "log", "records", "records.next"})
    if (fs::exists(from / name, error)) names.emplace_back(name);
  for (const std::string& name : names)
    for (fs::recursive_directory_iterator at{from / name, error}, end; !error && at != end;
         at.increment(error))
      if (at->is_regular_file(error)) bytes += at->file_size(error);
  if (bytes >= room) return fail(Errc::storage_full, "there is no room for a temporary copy");
  for (const std::string& name : names) {
    fs::copy(from / name, to / name, fs::copy_options::recursive, error);
    if (error) return Failure{sys::system_error("copy", from / name, error.value())};
  }
  return {};
}

}  // namespace

Result<void> check_rescue(backup::Storage& repository, const std::string& data,
                          const store::RowExport& rows) {
  return check_opened_disk(repository, data, data, rows);
}

Result<void> check_rescue_on_copy(backup::Storage& repository, const std::string& data) {
  // There is nothing to compare if the repository is empty or missing. A missing repository is not
  // an error, because the rescue creates it.
  const auto root = repository.list("");
  if (root ? root->empty() : root.error().code == Errc::not_found) return {};
  if (!root) return Failure{root.error()};
  // Signals are deferred, so that the temporary copy is removed even after Ctrl-C.
  const HeldSignals signals;
  TRY_ASSIGN(std::filesystem::path path, make_own_directory(""));
  const Scratch copy{std::move(path)};
  TRY(copy_node_data(data, copy.path()));
  TRY_ASSIGN(const auto rows, store::RowExport::open(copy.path()));
  return check_opened_disk(repository, data, copy.path().string(), *rows);
}

}  // namespace mainstay::tool
