// Simulates the bugs of a bad release in the test daemon (daemon.cpp). The linker's --wrap option
// puts these functions between the real functions and their callers. Environment variables enable
// the bugs:
//
//   LAB_WRONG=patch  A merge patch changes nothing.
//   LAB_WRONG=read   A read at a given revision returns the state of the previous revision.
//   LAB_WRONG=actor  The upgrader actor fails four times.
//   LAB_SLOWER       Each read and write takes three times as long, and 20 ms more.
#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "runtime/base/json.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/requests/read_batcher.hpp"
#include "runtime/requests/revision_waiters.hpp"
#include "runtime/requests/write_queues.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/upgrade/releases.hpp"

namespace mainstay::planted {

using FoundRecord = Result<std::optional<record::Record>>;

decltype(json::merge) real_merge asm("__real_" MERGE), merge asm("__wrap_" MERGE);
decltype(record::record_at) real_record_at asm("__real_" RECORD_AT), record_at
    asm("__wrap_" RECORD_AT);
decltype(upgrade::installed) real_installed asm("__real_" INSTALLED), installed
    asm("__wrap_" INSTALLED);
// These wrap member functions, so the object is the first parameter.
using AddRead = void(requests::ReadBatcher&, MonotonicTime, requests::ReadHandler);
using AddWrite = void(requests::WriteQueues&, requests::WriteClass, requests::QueuedWrite,
                      MonotonicTime);
using ExpireWaiters = void(requests::RevisionWaiters&, MonotonicTime);
AddRead real_add_read asm("__real_" ADD_READ), add_read asm("__wrap_" ADD_READ);
AddWrite real_add_write asm("__real_" ADD_WRITE), add_write asm("__wrap_" ADD_WRITE);
ExpireWaiters real_expire_waiters asm("__real_" EXPIRE_WAITERS), expire_waiters
    asm("__wrap_" EXPIRE_WAITERS);

namespace {

const char* variable(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : "";
}

const std::string_view wrong = variable("LAB_WRONG");
const bool is_slower = *variable("LAB_SLOWER") != 0;
// The gateway's list of requests that wait for a revision. It serves as a timer, because sleeping
// would also delay the node's heartbeats.
requests::RevisionWaiters* timers = nullptr;

template <class Answer>
std::function<void(Answer)> delayed(std::function<void(Answer)> done) {
  if (!is_slower) return done;
  return [done, began = sys::system_clock().monotonic()](Answer answer) {
    if (timers == nullptr) return done(std::move(answer));
    const MonotonicTime due = began + 3 * (sys::system_clock().monotonic() - began) + Millis{20};
    timers->add(UINT64_MAX, due, requests::RevisionWaiters::Late::failed,
                [done, answer](const auto&) { done(answer); });
  };
}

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

void add_read(requests::ReadBatcher& reads, MonotonicTime deadline, requests::ReadHandler done) {
  real_add_read(reads, deadline, delayed(std::move(done)));
}

void add_write(requests::WriteQueues& writes, requests::WriteClass write_class,
               requests::QueuedWrite write, MonotonicTime now) {
  write.done = delayed(std::move(write.done));
  real_add_write(writes, write_class, std::move(write), now);
}

void expire_waiters(requests::RevisionWaiters& waiters, MonotonicTime now) {
  if (timers == nullptr) timers = &waiters;
  real_expire_waiters(waiters, now);
}

}  // namespace mainstay::planted
