// Simulates the bugs of a bad release in the test daemon (daemon.cpp). The linker's --wrap option
// puts these functions between the real functions and their callers. Environment variables enable
// the bugs:
//
//   LAB_WRONG=patch  A merge patch changes nothing.
//   LAB_WRONG=read   A read at a given revision returns the state of the previous revision.
//   LAB_WRONG=actor  The upgrader actor fails four times.
//   LAB_SLOWER       Each read and write takes three times as long, and 20 ms more.
//
// LAB_STALLS simulates a stalled disk instead, and names a directory. While the file `reads` exists
// there, every read from the record file waits. While `flushes` exists, every commit to it waits.
#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <stdexcept>
#include <string_view>
#include <thread>
#include <utility>

#include <lmdb.h>

#include "runtime/base/json.hpp"
#include "runtime/operations/upgrade/releases.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/replication/requests/read_batcher.hpp"
#include "runtime/replication/requests/revision_waiters.hpp"
#include "runtime/replication/requests/write_queues.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::planted {

using FoundRecord = Result<std::optional<record::Record>>;

decltype(json::merge) real_merge asm("__real_" MERGE), merge asm("__wrap_" MERGE);
decltype(record::record_at) real_record_at asm("__real_" RECORD_AT), record_at
    asm("__wrap_" RECORD_AT);
decltype(upgrade::installed) real_installed asm("__real_" INSTALLED), installed
    asm("__wrap_" INSTALLED);
using ReadRow = int(MDB_cursor*, MDB_val*, MDB_val*, MDB_cursor_op);
using Commit = int(MDB_txn*);
ReadRow real_read_row asm("__real_" READ_ROW), read_row asm("__wrap_" READ_ROW);
Commit real_commit asm("__real_" COMMIT), commit asm("__wrap_" COMMIT);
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

const std::filesystem::path stalls = variable("LAB_STALLS");

void wait_while_stalled(MDB_txn* txn, const char* kind) {
  const char* directory = "";
  mdb_env_get_path(mdb_txn_env(txn), &directory);
  if (!std::string_view{directory}.ends_with("/records")) return;
  while (std::filesystem::exists(stalls / kind)) std::this_thread::sleep_for(Millis{10});
}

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

int read_row(MDB_cursor* cursor, MDB_val* key, MDB_val* value, MDB_cursor_op operation) {
  if (!stalls.empty()) wait_while_stalled(mdb_cursor_txn(cursor), "reads");
  return real_read_row(cursor, key, value, operation);
}

int commit(MDB_txn* txn) {
  if (!stalls.empty()) wait_while_stalled(txn, "flushes");
  return real_commit(txn);
}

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
