#include "runtime/sys/memory.hpp"

#include <algorithm>
#include <fstream>
#include <initializer_list>
#include <limits>
#include <string>
#include <string_view>

#include <unistd.h>

namespace mainstay::sys {

namespace {

// Returns the sum of the named lines of a file in /proc, converted from KiB to bytes.
std::uint64_t bytes_in(const char* path, std::initializer_list<std::string_view> lines) {
  std::ifstream file{path};
  std::uint64_t kibibytes = 0;
  for (std::string name; file >> name;) {
    std::uint64_t value = 0;
    if (std::find(lines.begin(), lines.end(), name) != lines.end() && file >> value)
      kibibytes += value;
    file.ignore(std::numeric_limits<std::streamsize>::max(), '\n');
  }
  return kibibytes << 10;
}

// Returns the memory limit of the container or systemd unit. File-backed pages also count towards
// that limit.
std::uint64_t control_group_limit() {
  // This prefix marks the line of cgroup version 2. The group's path follows it.
  constexpr std::string_view unified = "0::";
  std::ifstream groups{"/proc/self/cgroup"};
  for (std::string line; std::getline(groups, line);) {
    if (!line.starts_with(unified)) continue;
    std::ifstream file{"/sys/fs/cgroup" + line.substr(unified.size()) + "/memory.max"};
    if (std::uint64_t bytes = 0; file >> bytes) return bytes;
  }
  return std::numeric_limits<std::uint64_t>::max();
}

}  // namespace

std::uint64_t available_memory() {
  return std::min(bytes_in("/proc/meminfo", {"MemAvailable:"}), control_group_limit());
}

std::uint64_t process_memory() {
  return bytes_in("/proc/self/status", {"RssAnon:", "RssShmem:"});
}

std::uint64_t memory_page_bytes() {
  return static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

}  // namespace mainstay::sys
