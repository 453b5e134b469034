#include "runtime/sys/links.hpp"

#include <deque>

#include <sys/stat.h>
#include <unistd.h>

namespace mainstay::sys {

namespace {

constexpr int followed_links_max = 40;  // The kernel gives up after this many.

// In a user namespace, the files of the host's root have another owner, which also owns "/".
bool is_owned_by_root(const Path& path) {
  struct ::stat own {};
  struct ::stat top {};
  return ::lstat(path.c_str(), &own) == 0 &&
         (own.st_uid == 0 || (::stat("/", &top) == 0 && own.st_uid == top.st_uid));
}

}  // namespace

// The path is resolved step by step, as the kernel does. `reached` never contains a link.
Result<void> check_links(const Path& path) {
  if (::geteuid() != 0) return {};
  std::error_code error;
  const Path whole = std::filesystem::absolute(path, error);
  std::deque<Path> steps{whole.begin(), whole.end()};
  Path reached;
  for (int links = 0; !steps.empty() && links <= followed_links_max;) {
    const Path next = (reached / steps.front()).lexically_normal();
    steps.pop_front();
    if (!std::filesystem::is_symlink(next, error)) {
      reached = next;
      continue;
    }
    if (!is_owned_by_root(next) || !is_owned_by_root(reached))
      return fail(Errc::forbidden,
                  "root does not follow the symbolic link '" + next.string() +
                      "', because another user can change it. Remove the link, give the path that "
                      "it leads to, or run the command as that user");
    const Path target = std::filesystem::read_symlink(next, error);
    steps.insert(steps.begin(), target.begin(), target.end());
    ++links;
  }
  return {};
}

Result<void> check_links_below(const Path& path) {
  TRY(check_links(path));
  if (::geteuid() != 0) return {};
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator at{path, error}, end; !error && at != end;
       at.increment(error))
    if (at->is_symlink(error)) TRY(check_links(at->path()));
  return {};
}

}  // namespace mainstay::sys
