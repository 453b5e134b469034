#include "actors/service_host/access_check.hpp"

#include <thread>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/exceptions.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/placement/access.hpp"
#include "runtime/sys/file_stamp.hpp"

namespace mainstay::service_host {

namespace {

constexpr std::chrono::hours rejected_login_pause{1};
constexpr std::size_t access_problem_bytes_max = 600;

// Returns a text that changes whenever a file changes whose path is among the settings.
std::string stamp_of_named_files(const json::Value& setting, const sys::Path& directory) {
  if (setting.is(json::Type::string)) return sys::file_stamp(directory / setting.text());
  std::string stamp;
  if (setting.is(json::Type::object))
    for (const auto& [name, inner] : setting.members())
      stamp += stamp_of_named_files(inner, directory);
  return stamp;
}

}  // namespace

AccessCheck::Attempt AccessCheck::attempt(const AccessTest& test,
                                          const std::optional<std::string>& rejected_files) {
  std::string files = stamp_of_named_files(test.settings, test.directory);
  if (files == rejected_files) return {};
  const auto on_thrown = [](const std::string& what) { return fail(Errc::internal, what); };
  return {catching(test.run, on_thrown), std::move(files)};
}

void AccessCheck::start(AccessTest test, sys::SuspectPtr suspect) {
  if (!test.run) return note(fail(Errc::unsupported, ""));
  const MonotonicTime now = clock_.monotonic();
  next_test_ = now + placement::access_test_every;
  const auto rejected_files = now < next_login_ ? std::optional{rejected_files_} : std::nullopt;
  std::packaged_task<Attempt()> task{
      [test = std::move(test), rejected_files] { return attempt(test, rejected_files); }};
  running_ = task.get_future();
  if (!threads_) return task();
  ++*threads_;
  std::thread{[task = std::move(task), suspect = std::move(suspect), threads = threads_]() mutable {
    const sys::RunningAs running{suspect};
    task();
    --*threads;
  }}.detach();
}

void AccessCheck::note_latest_pass(WallTime since) {
  if (since <= latest_pass_) return;
  latest_pass_ = since;
  next_login_ = {};
}

const placement::Access& AccessCheck::result() {
  if (!running_.valid()) return access_;
  if (running_.wait_for(Millis{0}) == std::future_status::ready)
    finish(running_.get());
  else if (clock_.monotonic() >= next_test_)
    note(fail(Errc::deadline_exceeded, fmt::format("the share or server has not responded for {} s",
                                                   placement::access_test_every.count() / 1000)));
  return access_;
}

void AccessCheck::finish(const Attempt& attempt) {
  if (!attempt.result) return;
  Result<void> result = *attempt.result;
  next_login_ = {};
  if (!result && result.error().code == Errc::unauthorized) {
    rejected_files_ = attempt.files;
    next_login_ = clock_.monotonic() + rejected_login_pause;
    result.error().message +=
        ". To avoid locking the account, the node repeats this test only once an hour, or when "
        "its definition or a credential file changes";
  }
  note(result);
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
