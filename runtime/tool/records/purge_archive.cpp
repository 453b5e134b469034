#include "runtime/tool/records/purge_archive.hpp"

#include <algorithm>
#include <cerrno>

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include "runtime/base/json.hpp"
#include "runtime/base/json_envelope.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/sys/new_file.hpp"

namespace mainstay::tool {

namespace {

// Returns true if the bytes can be the start of an archive line. All-zero bytes are accepted too,
// because a power cut can leave zeros in place of unflushed data.
bool starts_archive_line(std::string_view bytes) {
  constexpr std::string_view start = R"({"key":)";
  return start.starts_with(bytes.substr(0, start.size())) ||
         bytes.find_first_not_of('\0') == std::string_view::npos;
}

Failure no_archive(const sys::Path& path) {
  return fail(Errc::conflict, path.string() + " is not a file that `mainstay purge` has written");
}

// Returns the offset for the next line. An incomplete last line from an interrupted run is
// truncated. This is safe, because that run had not yet deleted the line's record.
Result<std::uint64_t> end_of_whole_lines(sys::File& file, const sys::Path& path) {
  TRY_ASSIGN(const std::uint64_t size, file.size());
  const std::uint64_t tail_bytes =
      std::min<std::uint64_t>(size, 2 * limits::record_value_bytes_max);
  TRY_ASSIGN(const std::string head, file.read_at(0, limits::kib));
  TRY_ASSIGN(std::string tail, file.read_at(size - tail_bytes, tail_bytes));
  tail.erase(0, tail.rfind('\n') + 1);
  if (!starts_archive_line(head) || !starts_archive_line(tail)) return no_archive(path);
  if (tail.empty()) return size;
  // A last line that lacks only its line break is completed.
  if (json::parse_envelope(tail)) {
    TRY(file.write_at(size, "\n"));
    return size + 1;
  }
  if (::ftruncate(file.descriptor(), static_cast<off_t>(size - tail.size())) != 0)
    return Failure{sys::system_error("truncate", path, errno)};
  return size - tail.size();
}

}  // namespace

Result<std::string> append_to_archive(const sys::Path& directory, const std::string& collection,
                                      std::string_view lines) {
  std::error_code error;
  const sys::Path path = std::filesystem::absolute(directory, error) / (collection + ".ndjson");
  TRY(sys::make_directory(path.parent_path()));
  if (!std::filesystem::exists(path, error)) TRY(sys::write_new_file(path, "", 0600));
  if (!std::filesystem::is_regular_file(path, error)) return no_archive(path);
  TRY_ASSIGN(sys::File file, sys::File::open(path, sys::File::Mode::write));
  if (::flock(file.descriptor(), LOCK_EX) != 0)
    return Failure{sys::system_error("lock", path, errno)};
  TRY_ASSIGN(const std::uint64_t end, end_of_whole_lines(file, path));
  auto written = file.write_at(end, lines);
  if (written) written = file.sync();
  if (!written && ::ftruncate(file.descriptor(), static_cast<off_t>(end)) != 0)
    return fail(Errc::io_error, written.error().message + ". The file may end with half a line");
  TRY(written);
  TRY(sys::sync_directory(path.parent_path()));
  // The data is verified by reading it from the disk, not from the page cache. The file is opened
  // again to check that it is still found under its name.
  ::posix_fadvise(file.descriptor(), 0, 0, POSIX_FADV_DONTNEED);
  TRY_ASSIGN(const sys::File again, sys::File::open(path, sys::File::Mode::read));
  TRY_ASSIGN(std::string stored, again.read_at(end, lines.size()));
  if (stored != lines)
    return fail(Errc::io_error, path.string() + " does not contain what was just written to it");
  return stored;
}

}  // namespace mainstay::tool
