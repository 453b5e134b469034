#include "runtime/daemon/allocator.hpp"

#include <cstddef>
#include <system_error>

#include "runtime/base/log.hpp"

// See jemalloc(3). The symbol is weak, because tests and sanitizer builds are linked without
// jemalloc.
extern "C" [[gnu::weak]] int mallctl(const char* name, void* old_value, std::size_t* old_size,
                                     void* new_value, std::size_t new_size);

namespace mainstay::daemon {

void return_freed_memory_in_background() {
  if (mallctl == nullptr) return;
  bool on = true;
  if (const int error = mallctl("background_thread", nullptr, nullptr, &on, sizeof on))
    log_warn("mainstayd",
             "freed memory may not be returned to the system, because the memory allocator "
             "(jemalloc) cannot start its background thread: {}",
             std::generic_category().message(error));
}

}  // namespace mainstay::daemon
