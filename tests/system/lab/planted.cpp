// Simulates the bugs of a bad release in the test daemon (daemon.cpp). The linker's --wrap option
// puts these functions between the real functions and their callers. Environment variables enable
// the bugs:
//
//   LAB_WRONG=patch  A merge patch changes nothing.
//   LAB_WRONG=read   A read at a given revision returns the state of the previous revision.
//   LAB_WRONG=actor  The upgrader actor fails four times.
//   LAB_SLOWER       Each read and write takes this many percent longer.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "runtime/base/json.hpp"
#include "runtime/metrics/ledger.hpp"
#include "runtime/metrics/registry.hpp"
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
// These wrap member functions, so the object is the first parameter.
using CountAnswer = void(metrics::Ledger&, Millis, bool);
using Observe = void(metrics::Histogram&, double);
CountAnswer real_count_answer asm("__real_" ANSWERED), count_answer asm("__wrap_" ANSWERED);
Observe real_observe asm("__real_" OBSERVE), observe asm("__wrap_" OBSERVE);

namespace {

const char* variable(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : "";
}

const std::string_view wrong = variable("LAB_WRONG");
const double slower = std::strtod(variable("LAB_SLOWER"), nullptr) / 100;
// A longer delay would make the node miss its heartbeats.
constexpr double longer_seconds_max = 0.01;
thread_local bool answering = false;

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

// Before the gateway responds to a read or a write, it counts the response and then records its
// latency in a histogram. The flag makes observe() delay only that histogram call.
void count_answer(metrics::Ledger& ledger, Millis took, bool served) {
  answering = slower > 0;
  real_count_answer(ledger, took, served);
}

void observe(metrics::Histogram& histogram, double seconds) {
  if (std::exchange(answering, false)) {
    const std::chrono::duration<double> longer{std::min(seconds * slower, longer_seconds_max)};
    const auto until = sys::system_clock().monotonic() + longer;
    while (sys::system_clock().monotonic() < until) continue;
  }
  real_observe(histogram, seconds);
}

}  // namespace mainstay::planted
