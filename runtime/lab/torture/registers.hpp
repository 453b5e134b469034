// The linearizability test. All clients concurrently read, write and delete a few records
// ("registers"), and runtime/lab/linearizability checks that a sequential order explains their
// results.
//
// The test switches to new records every few seconds, and checks each record's history within one
// such window. The memory and time of a check therefore do not grow with the length of the run.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <vector>

#include "runtime/base/random.hpp"
#include "runtime/lab/linearizability/linearizability.hpp"
#include "runtime/lab/torture/courier.hpp"
#include "runtime/lab/torture/evidence.hpp"
#include "runtime/lab/torture/worker.hpp"

namespace mainstay::torture {

inline constexpr std::size_t registers_count = 6;
inline constexpr Millis register_window{5000};

// Collects the calls of all clients, and checks each window when it is complete. Thread-safe.
class RegisterHistory {
 public:
  explicit RegisterHistory(Evidence& evidence) : evidence_{evidence} {}

  // Identifies a call that has begun in the current window. Every result of begin() must be passed
  // to end().
  struct Begun {
    std::uint64_t window = 0;
    std::size_t record = 0;
  };
  // Starts a call on the register with the index `record`. `since_start` is the time since the
  // start of the run, and selects the window.
  Begun begin(Millis since_start, std::size_t record);
  // Records the call with its result. It then checks the past windows that have no open calls left.
  void end(const Begun& begun, linearizability::Call call);
  // Checks the remaining windows at the end of the run. Every call must have ended.
  void judge_rest();

 private:
  struct Window {
    // The number of calls that have begun but not ended.
    std::size_t open = 0;
    std::array<std::vector<linearizability::Call>, registers_count> calls;
  };
  // Checks each record's calls in this window, and reports violations to the Evidence.
  void judge(std::uint64_t number, const Window& window);

  Evidence& evidence_;
  std::mutex mutex_;
  std::map<std::uint64_t, Window> windows_;
  // The number of the current window.
  std::uint64_t newest_ = 0;
};

// Returns a client that makes random calls on the registers, and records them in `history`.
std::unique_ptr<Worker> register_client(Courier& courier, Evidence& evidence,
                                        RegisterHistory& history, const Timeline& timeline,
                                        const std::string& name, std::uint64_t seed);

// Returns `call` with the times and the result of `answer` filled in.
linearizability::Call seen(linearizability::Call call, const Answer& answer);

}  // namespace mainstay::torture
