#include "runtime/replication/store/snapshot_files.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/sys/disk_priority.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {

using consensus::SnapshotMeta;
using std::filesystem::path;
using sys::File;

namespace {

constexpr const char* made_ending = ".snap";
constexpr const char* part_ending = ".part";
// The snapshot copy is written to this subdirectory, because LMDB opens an environment by its
// directory.
constexpr const char* copying_name = "copying";
constexpr const char* data_name = "data.mdb";
// Dirty pages on the same disk delay flushes of the Raft log. A large copy therefore bypasses the
// page cache, and a received file is written to disk in small steps.
constexpr std::uint64_t cached_copy_bytes_max = 16 * limits::mib;
constexpr std::uint64_t dirty_part_bytes_max = limits::mib;

bool is_id(const std::string& id) {
  return !id.empty() && id.size() <= limits::snapshot_id_bytes_max &&
         std::all_of(id.begin(), id.end(), [](char c) {
           return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || c == '-';
         });
}

Result<std::vector<path>> files_with(const path& directory, const char* ending) {
  std::error_code error;
  std::vector<path> found;
  for (std::filesystem::directory_iterator at{directory, error}, end; !error && at != end;
       at.increment(error))
    if (at->path().extension() == ending) found.push_back(at->path());
  // A listing changes nothing, so its failure is no `io_error`, which would stop the node.
  if (error)
    return fail(Errc::unavailable, sys::system_error("list", directory, error.value()).message);
  return found;
}

Failure snapshot_interrupted() {
  return fail(Errc::busy, "the snapshot operation was interrupted before it finished");
}

}  // namespace

Result<Hash128> checksum_of_file(const path& file_path, const std::function<bool()>& go_on) {
  TRY_ASSIGN(const File file, File::open(file_path, File::Mode::read));
  Hash128Stream hash;
  for (std::uint64_t offset = 0;;) {
    if (go_on && !go_on()) return snapshot_interrupted();
    TRY_ASSIGN(const std::string block, file.read_at(offset, limits::mib));
    hash.update(block);
    offset += block.size();
    if (block.size() < limits::mib) return hash.digest();
  }
}

Result<void> SnapshotFiles::prepare() {
  TRY(sys::make_directory(directory_));
  return sys::remove_durably(directory_ / copying_name);
}

Result<path> SnapshotFiles::path_of(const std::string& id, const char* ending) const {
  if (!is_id(id)) return fail(Errc::invalid_argument, "the snapshot ID is not valid");
  return directory_ / (id + ending);
}

Result<std::uint64_t> SnapshotFiles::lacking_for(std::uint64_t bytes) const {
  TRY_ASSIGN(const std::uint64_t free, free_bytes_(directory_));
  const std::uint64_t wanted = bytes + free_bytes_min_;
  return wanted - std::min(wanted, free);
}

Result<void> SnapshotFiles::check_space(std::uint64_t wanted) const {
  TRY_ASSIGN(const std::uint64_t lacking, lacking_for(wanted));
  if (lacking != 0)
    return fail(Errc::storage_full,
                fmt::format("there is not enough disk space for a snapshot of {} bytes, because {} "
                            "bytes must also stay free. Another {} bytes are needed",
                            wanted, free_bytes_min_, lacking));
  return {};
}

Result<path> SnapshotFiles::copy(const lmdb::Env& env, std::uint64_t used_bytes,
                                 const std::function<bool()>& go_on) {
  TRY(check_space(used_bytes));
  path directory = directory_ / copying_name;
  TRY(sys::remove_durably(directory));
  TRY(sys::make_directory(directory));
  if (auto written = write_copy(env, used_bytes, go_on); !written) {
    drop_copy();
    return Failure{std::move(written).error()};
  }
  return directory;
}

void SnapshotFiles::drop_copy() const {
  std::error_code ignored;
  std::filesystem::remove_all(directory_ / copying_name, ignored);
}

// LMDB's copy function cannot be cancelled, so interrupt() makes its writes to the file fail.
Result<void> SnapshotFiles::write_copy(const lmdb::Env& env, std::uint64_t used_bytes,
                                       const std::function<bool()>& go_on) {
  TRY_ASSIGN(File file, File::open(directory_ / copying_name / data_name, File::Mode::create));
  if (used_bytes > cached_copy_bytes_max) sys::bypass_page_cache(file.descriptor());
  {
    const std::lock_guard guard{copy_mutex_};
    copying_ = &file;
    interrupted_ = false;
  }
  // A thread that cancels the copy first makes `go_on` return false, and then calls interrupt(). If
  // that call came before `copying_` was set above, it had no effect, but `go_on` still reveals the
  // cancellation.
  const bool wanted = go_on();
  const int code = wanted ? mdb_env_copyfd2(env.get(), file.descriptor(), MDB_CP_COMPACT) : 0;
  {
    const std::lock_guard guard{copy_mutex_};
    copying_ = nullptr;
    if (!wanted || interrupted_) return snapshot_interrupted();
  }
  if (code != 0) return Failure{lmdb::error_of(code, "copy", env.directory())};
  return file.sync();
}

void SnapshotFiles::interrupt() {
  const std::lock_guard guard{copy_mutex_};
  interrupted_ = true;
  if (copying_ != nullptr) copying_->refuse_writes();
}

Result<SnapshotMeta> SnapshotFiles::publish(SnapshotMeta meta, const std::function<bool()>& go_on) {
  const path copy = directory_ / copying_name / data_name;
  {
    TRY_ASSIGN(const File file, File::open(copy, File::Mode::read));
    TRY_ASSIGN(meta.bytes, file.size());
  }
  const auto checksum = checksum_of_file(copy, go_on);
  if (!checksum) {
    drop_copy();
    return Failure{checksum.error()};
  }
  meta.checksum = *checksum;
  meta.id = fmt::format("{:016x}-{:08x}-{}", meta.index, meta.term, hex_of(meta.checksum));
  TRY_ASSIGN(const path made, path_of(meta.id, made_ending));
  TRY(sys::rename_durably(copy, made));
  TRY(sys::remove_durably(directory_ / copying_name));
  return meta;
}

Result<std::string> SnapshotFiles::read_chunk(const std::string& id, std::uint64_t offset,
                                              std::size_t bytes_max) const {
  TRY_ASSIGN(const path made, path_of(id, made_ending));
  TRY_ASSIGN(const File file, File::open(made, File::Mode::read));
  TRY_ASSIGN(const std::uint64_t size, file.size());
  if (offset > size)
    return fail(
        Errc::invalid_argument,
        fmt::format("cannot read the snapshot at offset {} because the snapshot has only {} bytes",
                    offset, size));
  return file.read_at(offset, bytes_max);
}

Result<void> SnapshotFiles::check(const std::string& id, const std::function<bool()>& go_on) const {
  TRY_ASSIGN(const path made, path_of(id, made_ending));
  TRY_ASSIGN(const Hash128 checksum, checksum_of_file(made, go_on));
  if (id.ends_with(hex_of(checksum))) return {};
  return fail(Errc::corrupt, "the snapshot file does not match its checksum");
}

bool SnapshotFiles::holds(const std::string& id) const {
  const auto made = path_of(id, made_ending);
  std::error_code error;
  return made && std::filesystem::exists(*made, error);
}

Result<void> SnapshotFiles::prune(const std::vector<consensus::Index>& kept) {
  TRY_ASSIGN(const std::vector<path> files, files_with(directory_, made_ending));
  for (const path& file : files) {
    const std::string name = file.filename().string();
    const bool stays = std::any_of(kept.begin(), kept.end(), [&name](consensus::Index index) {
      return name.rfind(fmt::format("{:016x}-", index), 0) == 0;
    });
    if (!stays) TRY(sys::remove_durably(file));
  }
  return {};
}

std::uint64_t SnapshotFiles::staged_bytes(const std::string& id) const {
  const auto part = path_of(id, part_ending);
  if (!part) return 0;
  std::error_code error;
  const auto size = std::filesystem::file_size(*part, error);
  return error ? 0 : size;
}

Result<void> SnapshotFiles::drop_parts(consensus::Index up_to) const {
  TRY_ASSIGN(const std::vector<path> parts, files_with(directory_, part_ending));
  // A name starts with its index. '~' sorts after all characters of an id, so `last` sorts after
  // every name with index `up_to`.
  const std::string last = fmt::format("{:016x}-~", up_to);
  for (const path& part : parts)
    if (part.filename().string() < last) TRY(sys::remove_durably(part));
  return {};
}

Result<void> SnapshotFiles::drop_other_parts(const path& kept) const {
  TRY_ASSIGN(const std::vector<path> parts, files_with(directory_, part_ending));
  for (const path& part : parts)
    if (part != kept) TRY(sys::remove_durably(part));
  return {};
}

Result<void> SnapshotFiles::stage_chunk(const SnapshotMeta& meta, std::uint64_t offset,
                                        std::string_view data) {
  TRY_ASSIGN(const path part, path_of(meta.id, part_ending));
  if (offset + data.size() > meta.bytes)
    return fail(
        Errc::invalid_argument,
        fmt::format(
            "the received part of the snapshot ends at byte {}, but the snapshot has only {} bytes",
            offset + data.size(), meta.bytes));
  if (const std::uint64_t staged = staged_bytes(meta.id); offset != staged)
    return fail(
        Errc::invalid_argument,
        fmt::format("the received part of the snapshot starts at byte {}, but byte {} was expected",
                    offset, staged));
  if (offset == 0) TRY(drop_other_parts(part));
  TRY(check_space(meta.bytes - offset));
  TRY_ASSIGN(File file, File::open(part, File::Mode::write));
  TRY(file.write_at(offset, data));
  receiving_ = meta.id;
  const std::uint64_t end = offset + data.size();
  // The file's dirty pages are written to disk whenever its size crosses a multiple of
  // `dirty_part_bytes_max`.
  if (end / dirty_part_bytes_max == offset / dirty_part_bytes_max) return {};
  auto written = file.write_back(end);
  // The kernel reports a write error only once, so a later sync would succeed although bytes are
  // missing on the disk. The file is therefore removed.
  if (!written) TRY(sys::remove_durably(part));
  return written;
}

Result<path> SnapshotFiles::finish(const SnapshotMeta& meta) {
  TRY_ASSIGN(path part, path_of(meta.id, part_ending));
  // After a failed sync, the page cache holds bytes that no later sync writes to the disk. The file
  // would then pass the checks below without being durable. A file that an earlier process left may
  // be in that state. The file is therefore accepted only if `receiving_` names it, which means
  // that this process has appended to it and has had no failed sync since.
  if (receiving_ != meta.id && !MUTANT(unsynced_snapshot_trusted)) {
    TRY(sys::remove_durably(part));
    return fail(Errc::conflict,
                "the node must fetch the snapshot again because the received copy may not have "
                "been flushed to disk");
  }
  {
    TRY_ASSIGN(File file, File::open(part, File::Mode::write));
    if (const auto synced = file.sync(); !synced) {
      receiving_.clear();
      std::error_code ignored;
      std::filesystem::remove(part, ignored);
      return Failure{synced.error()};
    }
    TRY_ASSIGN(const std::uint64_t size, file.size());
    if (size < meta.bytes)
      return fail(Errc::invalid_argument,
                  fmt::format("the snapshot is incomplete: {} of {} bytes were received", size,
                              meta.bytes));
  }
  TRY_ASSIGN(const Hash128 checksum, checksum_of_file(part));
  if (checksum == meta.checksum) return part;
  TRY(sys::remove_durably(part));
  return fail(Errc::corrupt, "the received snapshot does not match its checksum");
}

}  // namespace mainstay::store
