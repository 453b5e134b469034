#include "runtime/lab/torture/accounts.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <system_error>
#include <utility>

#include <fmt/format.h>
#include <poll.h>

#include "runtime/base/json_members.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::torture {

namespace {

constexpr Millis account_call_patience{2'000};
// The time limit for a reply, and for the accounts to process their last messages and timers.
constexpr Millis accounts_rest_within{60'000};
// The load calls step() at a fixed pace. A transfer causes up to four commits, so a caller sends
// one only in every fourth step.
constexpr std::uint64_t steps_per_account_call = 4;

std::string account_path(std::size_t account) {
  return fmt::format("/v1/actors/{}/{}", account_kind, account);
}

// A client that calls the accounts. Its calls are not counted in the timeline of response times,
// because they must wait while a shard moves to another node.
class AccountCaller final : public Worker {
 public:
  AccountCaller(Courier& courier, Evidence& evidence, AccountBook& book, std::string name,
                std::uint64_t seed)
      : Worker{courier, evidence}, book_{book}, name_{std::move(name)}, random_{seed} {}

  void step() override {
    if (++steps_ % steps_per_account_call != 0) return;
    // The caller waits until the actor kind responds for the first time.
    has_started_ =
        has_started_ || courier_.ask_quietly({http::Method::get, account_path(0)}).good();
    if (!has_started_) return;
    // After a reply, the caller usually starts a new call. In one case of five, it repeats the last
    // call to test its deduplication. A call without a reply is always repeated.
    if (reply_ && random_.between(0, 4) != 0) call_.reset();
    if (!call_) choose();
    attempt(account_call_patience);
  }

  void finish(std::uint64_t /*revision*/) override {
    if (!call_) choose();
    attempt(accounts_rest_within);
    if (!reply_) evidence_.wrong(check::turns, call_->operation + " never got a reply");
  }

 private:
  // Prepares a new random transfer with a new idempotency key.
  void choose() {
    const std::size_t from = random_.between(0, accounts_count - 1);
    transfer_ = {from, random_.between(0, accounts_count - 1),
                 static_cast<std::int64_t>(random_.between(1, 1000)), book_.last_number(from)};
    call_ = Ask{http::Method::post, account_path(from) + "/transfer",
                fmt::format(R"({{"to":"{}","amount":{}}})", transfer_.to, transfer_.amount),
                fmt::format("{}-{}", name_, steps_)};
    reply_.reset();
    began_ = sys::monotonic_now();
  }

  // Sends the current call. Without a definite response, the call stays open and is retried later.
  void attempt(Millis patience) {
    const Answer answer = courier_.ask_quietly(*call_, patience);
    if (answer.status == 0 || answer.status >= 500) return;
    // A repeated call must get the same reply as the first time.
    if (!answer.good() || (reply_ && answer.body != *reply_))
      evidence_.wrong(check::turns, fmt::format("{} got {} instead of {}", call_->operation,
                                                answer.body, reply_.value_or("a number")));
    else if (!reply_)
      book_.acknowledge(transfer_, signed_in(answer.body),
                        std::chrono::ceil<Millis>(sys::monotonic_now() - began_));
    reply_ = answer.body;
  }

  AccountBook& book_;
  const std::string name_;
  SeededRandom random_;
  std::uint64_t steps_ = 0;
  bool has_started_ = false;
  AccountBook::Transfer transfer_;
  // The current call. `reply_` is its reply, once that has arrived.
  std::optional<Ask> call_;
  MonotonicTime began_;
  std::optional<std::string> reply_;
};

}  // namespace

std::int64_t AccountBook::last_number(std::size_t account) const {
  const std::lock_guard guard{mutex_};
  return numbers_.at(account).empty() ? 0 : *numbers_.at(account).rbegin();
}

void AccountBook::acknowledge(const Transfer& transfer, std::int64_t number, Millis took) {
  const std::lock_guard guard{mutex_};
  evidence_.count_examined(check::turns);
  if (!numbers_.at(transfer.from).insert(number).second || number <= transfer.after)
    evidence_.wrong(check::turns, fmt::format("account {} gave the number {} twice or out of order",
                                              transfer.from, number));
  // A shard of actors that hangs is detected here, by the duration of the call. A later fault may
  // restart the shard, so the comparison at the end of the run would not show the hang.
  if (took > accounts_rest_within)
    evidence_.wrong(check::turns,
                    fmt::format("account {} did not reply for {} ms", transfer.from, took.count()));
  longest_ = std::max(longest_, took);
  evidence_.note(check::turns, fmt::format("longest {} ms", longest_.count()));
  balances_.at(transfer.from) -= transfer.amount;
  balances_.at(transfer.to) += transfer.amount;
}

std::string AccountBook::difference(std::size_t account, const json::Value& actor) const {
  const json::Value* state = actor.find("state");
  if (state == nullptr) return "it cannot be read";
  for (const char* lane : {"dead_letters", "messages", "timers"})
    if (const json::Array& left = items_at(actor, lane); !left.empty())
      return fmt::format("it has {}, such as {}", lane, json::to_text(left.front()));
  const std::int64_t last = last_number(account);
  const std::lock_guard guard{mutex_};
  const std::int64_t calls = std::ssize(numbers_.at(account));
  // The account's acknowledged call numbers are unique, so they have no gap if the highest number
  // equals their count.
  if (last != calls) return fmt::format("{} calls got numbers up to {}", calls, last);
  for (const auto& [field, expected] : {std::pair{"/calls", calls}, std::pair{"/ticks", calls},
                                        std::pair{"/balance", balances_.at(account)}}) {
    const json::Value* value = json::find(*state, field);
    if (const std::int64_t found = value == nullptr ? 0 : signed_in(value->text());
        found != expected)
      return fmt::format("{} is {} instead of {}", field, found, expected);
  }
  // Each call changes the state twice, in its own turn and in that of its "tick" timer. Each
  // received credit changes it once.
  const std::uint64_t turns = 2 * numbers_.at(account).size() + number_at(*state, "credits");
  if (const std::uint64_t versions = number_at(actor, "version"); versions != turns)
    return fmt::format("{} turns changed its state, which has {} versions", turns, versions);
  return {};
}

void AccountBook::compare(Courier& courier, const std::atomic<bool>& interrupted) const {
  const MonotonicTime until = sys::monotonic_now() + accounts_rest_within;
  for (std::size_t account = 0; account < accounts_count && !interrupted;) {
    const Answer answer = courier.ask_quietly({http::Method::get, account_path(account)});
    const std::string found = difference(account, object_in(answer.body));
    if (!found.empty() && sys::monotonic_now() < until) {
      ::poll(nullptr, 0, 100);
      continue;
    }
    if (!found.empty())
      evidence_.wrong(check::turns, fmt::format("account {}: {}", account, found));
    ++account;
  }
}

// Writes the definition of the account actor kind. It raises the time limit of one handler run
// (`turn_within`), so that a frozen node or a busy machine does not make a handler fail.
Result<void> define_accounts(const std::filesystem::path& services,
                             const std::filesystem::path& program) {
  std::error_code error;
  std::filesystem::create_directories(services / "actors", error);
  if (error) return fail(Errc::io_error, services.string() + ": " + error.message());
  return sys::write_file_durably(services / "actors" / fmt::format("{}.toml", account_kind),
                                 fmt::format("shards = 3\n[settings]\nturn_within = \"5s\"\n"
                                             "program = [{}, \"--serve-accounts\"]\n",
                                             json::to_text(json::Value::string(program.string()))));
}

std::unique_ptr<Worker> account_caller(Courier& courier, Evidence& evidence, AccountBook& book,
                                       const std::string& name, std::uint64_t seed) {
  return std::make_unique<AccountCaller>(courier, evidence, book, name, seed);
}

}  // namespace mainstay::torture
