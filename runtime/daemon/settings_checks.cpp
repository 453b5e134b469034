#include "runtime/daemon/settings_checks.hpp"

#include <thread>
#include <utility>

#include "runtime/sys/crash_blame.hpp"

namespace mainstay::daemon {

Result<void> SettingsChecks::run(const std::string& key, std::function<Result<void>()> check,
                                 Millis within) {
  std::future<Result<void>>& result = running_[key];
  if (!result.valid()) {
    std::packaged_task<Result<void>()> task{std::move(check)};
    result = task.get_future();
    // The suspect is the service or adapter that is blamed if the thread crashes. The new thread
    // inherits it from the caller.
    std::thread{[task = std::move(task), suspect = sys::current_suspect()]() mutable {
      const sys::RunningAs running{suspect};
      task();
    }}.detach();
    result.wait_for(within);
  }
  if (result.wait_for(Millis{0}) != std::future_status::ready)
    return fail(Errc::deadline_exceeded,
                "the library's check of the settings has not returned. It must not wait for an "
                "external system");
  return running_.extract(key).mapped().get();
}

}  // namespace mainstay::daemon
