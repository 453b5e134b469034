#include "runtime/tool/doctor/data_directory.hpp"

#include <cerrno>
#include <cstring>

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <unistd.h>

#include "runtime/replication/store/identity.hpp"
#include "runtime/replication/store/lost_writes.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/tool/doctor/processes.hpp"

namespace mainstay::tool::doctor {

namespace fs = std::filesystem;

namespace {

// The file format of LMDB 0.9 begins with two header pages. Each has a page header of 16 bytes,
// followed by the meta record.
constexpr std::uint32_t magic = 0xBEEFC0DE;
constexpr std::size_t meta_offset = 16;
// This offset and the following ones are relative to the meta record.
constexpr std::size_t map_offset = 16;
// The page size is stored in the first of the record's two table descriptors.
constexpr std::size_t page_bytes_offset = 24;
constexpr std::size_t last_page_offset = 24 + 2 * 48;
constexpr std::size_t transaction_offset = last_page_offset + 8;
constexpr std::size_t meta_bytes = transaction_offset + 8;
constexpr std::uint32_t page_bytes_min = 512, page_bytes_max = 65536;

template <class Number>
Number number_in(const std::string& bytes, std::size_t at) {
  Number number = 0;
  std::memcpy(&number, bytes.data() + at, sizeof number);
  return number;
}

// Reads the header page at `offset`, and updates `header` if that page is more recent. Returns
// false if the page is invalid.
bool read_header(const sys::File& file, std::uint64_t offset, EnvironmentHeader& header) {
  const auto bytes = file.read_at(offset + meta_offset, meta_bytes);
  if (!bytes || bytes->size() != meta_bytes || number_in<std::uint32_t>(*bytes, 0) != magic)
    return false;
  const auto transaction = number_in<std::uint64_t>(*bytes, transaction_offset);
  if (header.page_bytes != 0 && transaction <= header.transaction) return true;
  header.transaction = transaction;
  header.page_bytes = number_in<std::uint32_t>(*bytes, page_bytes_offset);
  header.map_bytes = number_in<std::uint64_t>(*bytes, map_offset);
  header.pages = number_in<std::uint64_t>(*bytes, last_page_offset) + 1;
  return true;
}

// Returns the type of a network file system, identified by its statfs(2) magic number, or "" for
// any other file system.
std::string network_disk_of(const fs::path& path) {
  struct ::statfs status {};
  if (::statfs(path.c_str(), &status) != 0) return {};
  switch (static_cast<std::uint64_t>(status.f_type)) {
    case 0x6969:
      return "nfs";
    case 0x517B:
    case 0xFF534D42:
    case 0xFE534D42:
      return "smb";
    case 0x00C36400:
      return "ceph";
    default:
      return {};
  }
}

void read_disk(const fs::path& path, DirectorySeen& seen) {
  std::error_code error;
  const fs::space_info space = fs::space(path, error);
  if (!error) {
    seen.free_bytes = space.available;
    seen.total_bytes = space.capacity;
  }
  struct ::stat status {};
  if (::stat(path.c_str(), &status) == 0) seen.device = status.st_dev;
  seen.network_disk = network_disk_of(path);
}

void read_lock(const fs::path& path, DirectorySeen& seen) {
  const fs::path lock = path / "lock";
  seen.locked = is_locked(lock);
  if (!seen.locked) return;
  // The lock file contains the process ID of its holder.
  if (const auto text = sys::read_file(lock, 64))
    seen.holder = std::strtoull(text->c_str(), nullptr, 10);
  seen.holder_name = program_of(seen.holder);
}

// Describes a missing or corrupted store, or returns "". `phase` is the progress of the directory's
// initialization, as recorded in identity.json.
std::string damage_of(const fs::path& path, store::Phase phase) {
  // Before the phase `ready`, the stores may be missing or incomplete, and the next start creates
  // them again.
  if (phase != store::Phase::ready) return {};
  for (const char* part : {"log", "records"}) {
    const fs::path file = path / part / "data.mdb";
    std::error_code error;
    if (!fs::exists(file, error)) return std::string{part} + "/data.mdb is missing";
    const EnvironmentHeader header = read_environment(file);
    if (!header.problem.empty()) return std::string{part} + "/data.mdb: " + header.problem;
  }
  return {};
}

// Returns the error for the first of a node's files that the current user may not read, or "".
std::string denial_within(const fs::path& directory) {
  for (const fs::path& file : {directory, directory / "identity.json",
                               directory / "log" / "data.mdb", directory / "records" / "data.mdb"})
    if (std::string denied = denial_of(file); !denied.empty()) return denied;
  return {};
}

bool holds_data(const fs::path& path) {
  std::error_code error;
  return fs::exists(path / "log" / "data.mdb", error) ||
         fs::exists(path / "records" / "data.mdb", error);
}

}  // namespace

std::string denial_of(const fs::path& path) {
  if (::faccessat(AT_FDCWD, path.c_str(), R_OK, AT_EACCESS) == 0 || errno != EACCES) return {};
  return sys::system_error("read", path, EACCES).message;
}

EnvironmentHeader read_environment(const fs::path& data_file) {
  EnvironmentHeader header;
  auto file = sys::File::open(data_file, sys::File::Mode::read);
  if (!file) {
    header.problem = file.error().message;
    return header;
  }
  header.file_bytes = file->size().value_or(0);
  // The first header gives the page size, which is the offset of the second header.
  const bool first = read_header(*file, 0, header);
  const std::uint32_t page = header.page_bytes;
  const bool sized = page >= page_bytes_min && page <= page_bytes_max;
  if (!first || !sized || !read_header(*file, page, header))
    header.problem = "the database file is corrupted: its LMDB headers are invalid";
  return header;
}

DirectorySeen inspect_directory(const fs::path& directory) {
  DirectorySeen seen;
  seen.path = directory.string();
  seen.denied = denial_within(directory);
  std::error_code error;
  seen.exists = fs::is_directory(directory, error);
  if (!seen.exists) return seen;
  read_disk(directory, seen);
  if (!seen.denied.empty()) return seen;
  read_lock(directory, seen);
  seen.evidence =
      fs::exists(directory / "evidence", error) && !fs::is_empty(directory / "evidence", error);
  // The result is an error if identity.json is unreadable, and nullopt if it does not exist.
  auto identity = store::read_identity(directory);
  if (!identity) {
    seen.damage = identity.error().message;
  } else if (!*identity) {
    if (holds_data(directory))
      seen.damage = "the directory contains data, but identity.json is missing";
  } else {
    seen.node = (*identity)->identity.node.value;
    seen.lost_writes = store::read_lost_writes(directory, (*identity)->identity.incarnation);
    if ((*identity)->identity.cluster) seen.cluster = to_string((*identity)->identity.cluster);
    seen.damage = damage_of(directory, (*identity)->phase);
  }
  return seen;
}

}  // namespace mainstay::tool::doctor
