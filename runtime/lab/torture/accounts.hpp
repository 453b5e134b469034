// The torture test's workload for durable actors. Each actor is an account that numbers its calls,
// sends money to other accounts, books a dock and sets timers. `mainstay-torture` itself serves as
// their worker program.
//
// A "turn" is an actor's handling of one call, message or timer. A Courier sends the requests, and
// the Evidence collects the violations that the checks find.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/lab/torture/worker.hpp"

namespace mainstay::torture {

namespace check {
inline constexpr const char* turns = "actors: each turn once, in order";
}  // namespace check

inline constexpr const char* account_kind = "torture-account";

// Records the replies that the callers received, and the account states that follow from them.
// Thread-safe.
class AccountBook {
 public:
  explicit AccountBook(Evidence& evidence) : evidence_{evidence} {}

  // One call that moves `amount` from one account to another.
  struct Transfer {
    std::size_t from = 0, to = 0;
    std::int64_t amount = 0;
    std::int64_t after = 0;  // The value of last_number(from) before the call began.
  };
  // Returns the highest call number that the account has acknowledged, or 0.
  std::int64_t last_number(std::size_t account) const;
  // Records a transfer that the account acknowledged as its call `number`. The calls are
  // linearizable if their numbers are unique, have no gap, and exceed `transfer.after`.
  void acknowledge(const Transfer& transfer, std::int64_t number, Millis took = {});
  // Compares the response of GET /v1/actors/KIND/KEY with the expected state, and describes the
  // first difference. Returns "" if the actor matches and has no pending messages or timers.
  std::string difference(std::size_t account, const json::Value& actor) const;
  // Waits for the remaining messages and timers, and then reports the differences that persist.
  void compare(Courier& courier, const std::atomic<bool>& interrupted) const;

 private:
  Evidence& evidence_;
  mutable std::mutex mutex_;
  // The call numbers that each account has acknowledged.
  std::array<std::set<std::int64_t>, accounts_count> numbers_;
  std::array<std::int64_t, accounts_count> balances_{};
  // The longest time that a call took.
  Millis longest_{0};
};

// Writes the actor kind's definition into `services`, the nodes' `services.directory`. Fails with
// `io_error`.
Result<void> define_accounts(const std::filesystem::path& services,
                             const std::filesystem::path& program);
// Returns a client that sends random transfers to the accounts, and records the replies in `book`.
std::unique_ptr<Worker> account_caller(Courier& courier, Evidence& evidence, AccountBook& book,
                                       const std::string& name, std::uint64_t seed);
// Runs the worker program, and returns its exit code.
int serve_accounts();

}  // namespace mainstay::torture
