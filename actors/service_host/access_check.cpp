#include "actors/service_host/access_check.hpp"

#include <thread>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/exceptions.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/cluster/placement/access.hpp"

namespace mainstay::service_host {

namespace {

constexpr std::size_t access_problem_bytes_max = 600;

}  // namespace

void AccessCheck::start(AccessTest test, sys::SuspectPtr suspect) {
  if (!test) return note(fail(Errc::unsupported, ""));
  next_test_ = clock_.monotonic() + placement::access_test_every;
  std::packaged_task<Result<void>()> task{[test = std::move(test)] {
    return catching(test, [](const std::string& what) { return fail(Errc::internal, what); });
  }};
  running_ = task.get_future();
  if (!threads_) return task();
  ++*threads_;
  std::thread{[task = std::move(task), suspect = std::move(suspect), threads = threads_]() mutable {
    const sys::RunningAs running{suspect};
    task();
    --*threads;
  }}.detach();
}

const placement::Access& AccessCheck::result() {
  if (!running_.valid()) return access_;
  if (running_.wait_for(Millis{0}) == std::future_status::ready)
    note(running_.get());
  else if (clock_.monotonic() >= next_test_)
    note(fail(Errc::deadline_exceeded, fmt::format("the share or server has not responded for {} s",
                                                   placement::access_test_every.count() / 1000)));
  return access_;
}

// Each change of the result costs a write. The problem's text, which may contain a duration, is
// therefore replaced only if its code changes.
void AccessCheck::note(const Result<void>& result) {
  using State = placement::Access::State;
  const auto error = result ? std::nullopt : std::optional{result.error().code};
  if (error == Errc::unsupported) {
    next_test_ = MonotonicTime::max();
    access_ = {};
    return;
  }
  const State state = result ? State::passed : State::failed;
  if (state != access_.state) access_ = {state, clock_.wall()};
  if (std::exchange(error_, error) != error && error)
    access_.problem = beginning_of(well_formed(result.error().message), access_problem_bytes_max);
}

}  // namespace mainstay::service_host
