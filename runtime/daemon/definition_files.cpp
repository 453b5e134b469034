#include "runtime/daemon/definition_files.hpp"

#include <cstring>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <utility>

#include <dlfcn.h>
#include <elf.h>
#include <sys/stat.h>

#include "runtime/base/limits.hpp"
#include "runtime/base/log.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::daemon {

namespace {

constexpr std::size_t file_bytes_max = 1 * limits::mib;
constexpr Millis files_poll_interval{1'000};
constexpr Millis try_again_every{10'000};

// Returns whether a library ends before its segments do, as it does after an interrupted copy.
// Loading such a file would crash the node with SIGBUS.
bool lacks_segments(const std::string& path) {
  std::ifstream file{path, std::ios::binary | std::ios::ate};
  const auto size = static_cast<std::uint64_t>(file.tellg());
  const auto read = [&file](auto& structure, std::uint64_t offset) {
    file.seekg(static_cast<std::streamoff>(offset));
    return file.read(reinterpret_cast<char*>(&structure), sizeof structure).good();
  };
  Elf64_Ehdr header{};
  // dlopen() itself rejects other kinds of files, and incomplete headers.
  if (!read(header, 0) || std::memcmp(header.e_ident, ELFMAG, SELFMAG) != 0 ||
      header.e_ident[EI_CLASS] != ELFCLASS64)
    return false;
  for (std::uint64_t index = 0; index < header.e_phnum; ++index) {
    Elf64_Phdr segment{};
    if (!read(segment, header.e_phoff + index * sizeof segment)) return false;
    if (segment.p_type == PT_LOAD && segment.p_offset + segment.p_filesz > size) return true;
  }
  return false;
}

}  // namespace

DefinitionFiles::DefinitionFiles(std::string option, std::string directory, const sys::Clock& clock,
                                 const std::string& subdirectory)
    : option_{std::move(option)},
      directory_{std::move(directory)},
      subdirectory_{subdirectory.empty() ? sys::Path{} : sys::Path{directory_} / subdirectory},
      clock_{clock} {}

Result<std::vector<std::string>> DefinitionFiles::open() {
  if (directory_.empty()) return std::vector<std::string>{};
  TRY_ASSIGN(const Stamps found, stamps());
  return begin_reading(found);
}

std::optional<DefinitionFiles::Stamp> DefinitionFiles::stamp_of(const std::string& file) {
  struct ::stat status {};
  if (::stat(file.c_str(), &status) != 0) return std::nullopt;
  return Stamp{status.st_mtim.tv_sec * 1'000'000'000 + status.st_mtim.tv_nsec,
               static_cast<std::uint64_t>(status.st_size), status.st_ino};
}

Result<DefinitionFiles::Stamps> DefinitionFiles::stamps() const {
  Stamps stamps;
  std::error_code error;
  std::vector<std::string> directories{directory_};
  if (std::filesystem::is_directory(subdirectory_, error))
    directories.push_back(subdirectory_.string());
  for (const std::string& directory : directories) {
    // A range-based loop would throw if a network file system failed during the listing.
    for (std::filesystem::directory_iterator entry{directory, error}, end; !error && entry != end;
         entry.increment(error))
      if (entry->path().extension() == ".toml")
        stamps.emplace(entry->path().string(), std::nullopt);
    if (error)
      return fail(Errc::io_error,
                  option_ + " '" + directory + "' cannot be read: " + error.message());
  }
  for (const auto& [file, stamp] : read_)
    if (!file.ends_with(".toml")) stamps.emplace(file, std::nullopt);
  for (auto& [file, stamp] : stamps) stamp = stamp_of(file);
  return stamps;
}

std::optional<std::vector<std::string>> DefinitionFiles::poll(bool has_mistakes) {
  const MonotonicTime now = clock_.monotonic();
  if (directory_.empty() || now < next_poll_) return std::nullopt;
  next_poll_ = now + files_poll_interval;
  const auto found = stamps();
  const std::string trouble = found ? "" : to_string(found.error());
  if (trouble != trouble_ && !trouble.empty())
    log_error("mainstayd", "{}. The definitions that are already loaded stay in use", trouble);
  trouble_ = trouble;
  if (!found) return std::nullopt;
  // The files differ from the last load, and have stayed the same since the previous check.
  const bool is_new = *found != read_ && *found == seen_;
  seen_ = *found;
  // A configuration error may be fixed without a change to these files, for example by adding a
  // missing credentials file or library.
  if (!is_new && !(has_mistakes && now >= next_try_)) return std::nullopt;
  return begin_reading(*found);
}

std::vector<std::string> DefinitionFiles::begin_reading(const Stamps& found) {
  std::vector<std::string> definitions;
  for (const auto& [file, stamp] : found)
    if (file.ends_with(".toml")) definitions.push_back(file);
  read_.clear();
  next_try_ = clock_.monotonic() + try_again_every;
  return definitions;
}

Result<std::string> DefinitionFiles::read(const std::string& file) {
  // Take the stamp before reading the content, so that the next check notices a concurrent write.
  watch(file);
  return sys::read_text_file(file, file_bytes_max);
}

Result<void*> open_library(const std::string& path) {
  if (lacks_segments(path))
    return fail(Errc::io_error,
                "library '" + path + "' cannot be loaded: the file is incomplete. Copy it again");
  void* const library = dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL);
  if (library != nullptr) return library;
  const char* why = dlerror();
  return fail(Errc::io_error, "library '" + path + "' cannot be loaded: " +
                                  (why != nullptr ? why : "no reason given"));
}

}  // namespace mainstay::daemon
