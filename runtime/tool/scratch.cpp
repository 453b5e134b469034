#include "runtime/tool/scratch.hpp"

#include <cerrno>
#include <chrono>
#include <cstdlib>

#include "runtime/base/log.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

constexpr const char* own_prefix = "mainstay-restore-";
constexpr const char* in_use = "in-use";

void remove_directory(const fs::path& path) {
  std::error_code error;
  fs::remove_all(path, error);
  if (error) log_warn("tool", "cannot remove '{}': {}", path.string(), error.message());
}

// Removes a scratch directory whose command has ended. A directory that is less than a minute old
// is kept, because it may not be locked yet.
void remove_left_behind(const fs::path& path) {
  std::error_code error;
  const auto made = fs::last_write_time(path / in_use, error);
  if (error || made > fs::file_time_type::clock::now() - std::chrono::minutes{1}) return;
  if (const auto lock = sys::LockFile::acquire(path / in_use)) remove_directory(path);
}

}  // namespace

Result<fs::path> make_own_directory(const std::string& parent) {
  std::error_code error;
  const sys::Path in = parent.empty() ? fs::temp_directory_path(error) : sys::Path{parent};
  if (error)
    return fail(Errc::io_error,
                "cannot find the system's temporary directory. Choose a directory with --scratch");
  TRY(sys::make_directory(in));
  for (fs::directory_iterator at{in, error}, end; !error && at != end; at.increment(error))
    if (at->path().filename().string().starts_with(own_prefix)) remove_left_behind(at->path());
  std::string path = in / (std::string{own_prefix} + "XXXXXX");
  if (::mkdtemp(path.data()) != nullptr) return fs::path{path};
  return Failure{sys::system_error("create directory", path, errno)};
}

Scratch::Scratch(fs::path path) : path_{std::move(path)} {
  if (auto lock = sys::LockFile::acquire(path_ / in_use)) lock_ = *std::move(lock);
}

Scratch::~Scratch() {
  remove_directory(path_);
}

}  // namespace mainstay::tool
