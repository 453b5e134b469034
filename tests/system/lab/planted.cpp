// What a bad release does, for the lab's daemon: the linker puts these functions between the
// product's and their callers.
//   LAB_WRONG=patch  a merge patch changes nothing
//   LAB_WRONG=read   a read as of a revision shows the one before
//   LAB_WRONG=actor  the upgrader fails four times
//   LAB_SLOWER_US    so much longer a network loop works each time it is woken
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <stdexcept>
#include <string_view>

#include <sys/epoll.h>

#include "runtime/base/json.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/upgrade/releases.hpp"

namespace mainstay::planted {

using FoundRecord = Result<std::optional<record::Record>>;

decltype(json::merge) real_merge asm("__real_" MERGE), merge asm("__wrap_" MERGE);
decltype(record::record_at) real_record_at asm("__real_" RECORD_AT), record_at
    asm("__wrap_" RECORD_AT);
decltype(upgrade::installed) real_installed asm("__real_" INSTALLED), installed
    asm("__wrap_" INSTALLED);
decltype(::epoll_wait) real_wait asm("__real_epoll_wait"), wait asm("__wrap_epoll_wait");

namespace {

const char* variable(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : "";
}

const std::string_view wrong = variable("LAB_WRONG");
const std::chrono::microseconds slower{std::strtol(variable("LAB_SLOWER_US"), nullptr, 10)};

}  // namespace

void merge(json::Value& target, const json::Value& patch) {
  if (wrong != "patch") real_merge(target, patch);
}

FoundRecord record_at(const record::StateReader& state, std::string_view collection,
                      std::string_view key, record::Revision revision) {
  return real_record_at(state, collection, key, wrong == "read" ? revision - 1 : revision);
}

std::vector<std::string> installed(const sys::Path& directory) {
  static std::atomic<int> failures{4};
  if (wrong == "actor" && failures-- > 0) throw std::runtime_error{"planted"};
  return real_installed(directory);
}

int wait(int loop, epoll_event* events, int most, int timeout) {
  const int ready = real_wait(loop, events, most, timeout);
  if (ready <= 0 || slower.count() == 0) return ready;
  const auto until = sys::system_clock().monotonic() + slower;
  while (sys::system_clock().monotonic() < until) continue;
  return ready;
}

}  // namespace mainstay::planted
