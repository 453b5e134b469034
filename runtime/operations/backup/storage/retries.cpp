#include "runtime/operations/backup/storage/retries.hpp"

#include <algorithm>
#include <thread>

#include "runtime/base/backoff.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/sys/random.hpp"

namespace mainstay::backup {

namespace {

constexpr Millis retry_pause_first{100};
constexpr Millis retry_pause_max{5'000};
constexpr int unanswered_attempts_max = 4;
constexpr Millis unanswered_time_max{15'000};

}  // namespace

Retries::Retries(Millis retry_for, const sys::Clock& clock, Pause pause)
    : retry_for_{retry_for}, clock_{clock}, pause_{pause ? std::move(pause) : [](Millis time) {
        std::this_thread::sleep_for(time);
      }} {}

bool Retries::pause_after(Error& error, Progress& progress) {
  const Millis requested = std::exchange(requested_pause_, Millis{0});
  if (!is_temporary(error) || MUTANT(remote_failure_not_retried)) return false;
  const MonotonicTime now = clock_.monotonic();
  if (!progress.failed_at) progress.failed_at = now;
  ++progress.attempts;
  const auto left = std::chrono::duration_cast<Millis>(*progress.failed_at + retry_for_ - now);
  const bool is_unreachable = !has_answered_ && (progress.attempts >= unanswered_attempts_max ||
                                                 now - progress.started_at >= unanswered_time_max);
  if (left <= Millis{0} || is_unreachable) {
    // The message omits the number of attempts, so that the problem that a service reports stays
    // the same from one failure to the next.
    if (progress.attempts > 1) error.message += " (the request also failed when it was retried)";
    return false;
  }
  const Millis backoff = Backoff{retry_pause_first, retry_pause_max, sys::system_random()}.after(
      static_cast<std::uint32_t>(progress.attempts - 1));
  pause_(std::min(left, std::max(requested, backoff)));
  return true;
}

bool is_temporary(const Error& error) {
  return error.code == Errc::unavailable || error.code == Errc::deadline_exceeded;
}

Result<void> settle_repeated_write(const Result<std::string>& stored, std::string_view content,
                                   const Error& exists) {
  if (stored && (*stored == content || MUTANT(foreign_file_taken_for_own))) return {};
  if (!stored && is_temporary(stored.error())) return Failure{stored.error()};
  return Failure{exists};
}

}  // namespace mainstay::backup
