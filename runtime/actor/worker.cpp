// A process goes through these states:
//
//   1. advance_start() launches it as `starting_`, and sends it the kind and its settings.
//   2. The process replies with its handshake (`hello`), and then replaces `running_`.
//   3. run() and run_group() exchange lines of JSON with it.
//   4. end_running() stops it after a crash, a timeout or a protocol violation. The next call of
//      tend() starts another process.
//
// sys::ChildProcess owns the process and the connection to it. It passes each line that the program
// prints to log_output().
#include "runtime/actor/worker.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "runtime/actor/deployed_program.hpp"
#include "runtime/actor/sanitized_program.hpp"
#include "runtime/base/ascii.hpp"
#include "runtime/base/backoff.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::actor {

namespace {

constexpr std::uint64_t worker_protocol = 1;
constexpr std::size_t traceback_bytes_max = 8 * limits::kib;
constexpr std::size_t data_files_max = 1'000;
constexpr std::size_t imports_max = 100'000;
constexpr Millis start_within{30'000};
constexpr Millis start_again_after{5'000};
constexpr Millis exit_within{500};
// The time that the node spends serving a turn's reads extends the turn's deadline by up to this
// much.
constexpr Millis reads_within{2'000};
// After this time, a worker starts no further turn of a group.
constexpr Millis group_within{10};
constexpr std::uint32_t early_ends_max = 5;
constexpr Millis early_end_within{2'000};
constexpr std::size_t output_lines_per_second_max = 200;

// Errors: those of ChildProcess::receive(), and invalid_argument.
Result<json::Value> receive_from(sys::ChildProcess& process, MonotonicTime deadline) {
  TRY_ASSIGN(const std::string line, process.receive(worker_line_bytes_max, deadline));
  return json::parse(line);
}

std::uint64_t memory_limit_of(const Settings& settings, const sys::Path& directory,
                              const std::vector<std::string>& command) {
  for (const std::string& word : command)
    if (is_sanitized_program(directory / deployed_version(command) / word))
      return std::numeric_limits<std::uint64_t>::max();
  return settings.memory_bytes;
}

}  // namespace

Worker::Worker(std::string kind, Settings settings, std::string directory, Log log)
    : kind_{std::move(kind)},
      settings_{std::move(settings)},
      log_{std::move(log)},
      directory_{std::move(directory)} {}

void Worker::log_traceback() {
  if (!traceback_.empty())
    log_(LogLevel::warn, "worker:" + well_formed(std::exchange(traceback_, {})));
}

// Logs a line of the worker's output, with a rate limit. A Python traceback, which ends with its
// first unindented line, is joined into one log entry.
void Worker::log_output(std::string_view line) {
  if (const MonotonicTime now = sys::monotonic_now(); now - output_since_ >= Millis{1'000}) {
    output_since_ = now;
    output_lines_ = 0;
  }
  if (line.starts_with("  File \"")) last_location_ = trimmed(line, " ");
  if (++output_lines_ > output_lines_per_second_max) return;
  const bool begins_traceback = line.ends_with("Traceback (most recent call last):");
  if (begins_traceback || !traceback_.empty()) {
    if (const std::string_view text = trimmed(line, " ^~"); !text.empty())
      traceback_.append(traceback_.empty() ? " " : " | ").append(text);
    if ((!begins_traceback && !line.starts_with(' ')) || traceback_.size() > traceback_bytes_max)
      log_traceback();
  } else {
    log_(LogLevel::info, "worker: " + well_formed(line));
  }
  if (output_lines_ == output_lines_per_second_max)
    log_(LogLevel::warn, "the worker prints too much, so its output is dropped for a second");
}

Result<void> Worker::tend(const Launch& launch) {
  if (running_) {
    // Poll without waiting. An idle process sends nothing, so any result other than a timeout means
    // that it has exited or violated the protocol.
    const auto unasked = running_->receive(worker_line_bytes_max, {});
    if (unasked || unasked.error().code != Errc::deadline_exceeded)
      log_(LogLevel::warn, end_running(unasked ? Errc::invalid_argument : unasked.error().code));
  }
  if (running_ && !starting_) log_traceback();
  if (early_ends_ >= early_ends_max)
    return fail(Errc::unavailable, last_end_ + " after each start");
  const auto started = advance_start(launch);
  if (started) return {};
  starting_.reset();
  const std::string reason = well_formed(started.error().message);
  if (!running_) return fail(Errc::unavailable, "the worker cannot start: " + reason);
  failed_change_ = "the changed program cannot start, so the previous one keeps running: " + reason;
  log_(LogLevel::error, failed_change_);
  retry_after_ = next_backoff(retry_after_, start_again_after);
  return {};
}

Result<void> Worker::try_out(const std::function<bool()>& goes_on) {
  while (goes_on()) {
    if (const auto started = advance_start({settings_.program}, sys::monotonic_now() + Millis{50});
        !started)
      return fail(Errc::unavailable, well_formed(started.error().message));
    if (running_) return {};
  }
  return fail(Errc::unavailable, "the check was interrupted");
}

bool Worker::is_outdated(const Launch& launch) const {
  const bool leaves_copy =
      launch.command == settings_.program && launched_.command != launch.command;
  if (launch.serial != launched_.serial || leaves_copy) return true;
  return std::ranges::any_of(launch.other_scripts, [this](const auto& script) {
    const auto known = launched_.other_scripts.find(script.first);
    const bool has_changed = known == launched_.other_scripts.end() || *known != script;
    return has_changed && (!imports_ || imports_->contains(script.first));
  });
}

void Worker::note_imports(const json::Value& message) {
  for (const json::Value& name : items_at(message, "imports"))
    if (imports_ && name.is(json::Type::string)) imports_->insert(name.text());
  if (imports_ && imports_->size() > imports_max) imports_.reset();
}

Result<json::Value> Worker::receive(MonotonicTime deadline) {
  auto message = receive_from(*running_, deadline);
  if (message) note_imports(*message);
  return message;
}

Result<void> Worker::advance_start(const Launch& launch, MonotonicTime deadline) {
  if (!starting_) {
    const bool is_retry_due =
        retry_after_ != Millis{0} && sys::monotonic_now() - started_at_ >= retry_after_;
    const bool is_new = is_outdated(launch);
    // A newer launch without a command stops the running process.
    if (launch.command.empty() && launch.serial > launched_.serial) running_.reset();
    if (launch.command.empty() || (running_ && !is_new && !is_retry_due)) return {};
    if (is_new) retry_after_ = Millis{0};
    launched_ = launch;
    last_location_.clear();
    started_at_ = sys::monotonic_now();
    const std::uint64_t memory_bytes = memory_limit_of(settings_, directory_, launch.command);
    TRY_ASSIGN(starting_, sys::ChildProcess::start({launch.command, directory_, memory_bytes,
                                                    std::bind_front(&Worker::log_output, this)}));
    const auto start =
        json::Value::object({{"kind", json::Value::string(kind_)},
                             {"settings", json::Value::string(json::to_text(settings_.values))}});
    // A failure to send is ignored, because reading the response below reports its cause.
    static_cast<void>(starting_->send(json::to_text(start), started_at_ + exit_within));
  }
  const auto hello = receive_from(*starting_, deadline);
  if (!hello && hello.error().code == Errc::deadline_exceeded) {
    if (sys::monotonic_now() - started_at_ < start_within) return {};
    return fail(Errc::unavailable, "the program did not call serve() within 30 s");
  }
  if (!hello) {
    const std::string end = starting_->stop(exit_within);
    std::string output = starting_->last_output();
    if (!last_location_.empty()) output += " (" + last_location_ + ")";
    return fail(Errc::unavailable, "the program " + end + (output.empty() ? "" : ": " + output));
  }
  TRY_ASSIGN(methods_, methods_in(*hello));
  accepts_groups_ = flag_at(*hello, "groups");
  is_groupable_.clear();
  data_files_.clear();
  for (const json::Value& file : items_at(*hello, "data"))
    if (file.is(json::Type::string) && data_files_.size() < data_files_max)
      data_files_.push_back(file.text());
  // Only the Python library sends `files`, and its earlier releases do not report their imports.
  imports_.emplace();
  if (hello->find("files") != nullptr && hello->find("imports") == nullptr) imports_.reset();
  note_imports(*hello);
  hash_ = launched_.hash;
  log_(LogLevel::info,
       fmt::format("{} worker process {}",
                   running_ ? "switched to the changed program in" : "started", starting_->id()));
  failed_change_.clear();
  running_ = std::move(starting_);
  retry_after_ = Millis{0};
  return {};
}

Result<std::set<std::string>> Worker::methods_in(const json::Value& hello) const {
  if (number_at(hello, "protocol") != worker_protocol)
    return fail(Errc::wrong_version, "the program needs a newer release of Mainstay");
  std::set<std::string> methods;
  for (const json::Value& method : items_at(hello, "methods")) {
    TRY(mail::check_method(method.is(json::Type::string) ? method.text() : ""));
    methods.insert(method.text());
  }
  if (methods.empty())
    return fail(Errc::not_found, "the program has no methods for the kind '" + kind_ +
                                     "'. The definition's file name must be the name of the kind");
  for (const FollowRule& rule : settings_.follow)
    for (const std::string& method : {rule.method, rule.deleted})
      if (!method.empty() && !methods.contains(method))
        return fail(Errc::not_found, "settings.follow names the missing method '" + method + "'");
  return methods;
}

std::string Worker::end_running(Errc cause) {
  std::string end = running_->stop(cause == Errc::unavailable ? exit_within : Millis{0});
  if (constexpr std::string_view mark = "crashed at "; running_->last_output().starts_with(mark))
    end += " (at " + well_formed(running_->last_output().substr(mark.size())) + ")";
  if (cause == Errc::deadline_exceeded)
    end = fmt::format("exceeded settings.turn_within ({} ms)", settings_.turn_within.count());
  if (cause == Errc::storage_full)
    end = fmt::format("exceeded settings.memory ({} MiB)", settings_.memory_bytes / limits::mib);
  if (cause == Errc::too_large) end = "sent more than 4 MiB at once";
  if (cause == Errc::invalid_argument) end = "sent an invalid message";
  running_.reset();
  ++restarts_;
  early_ends_ = sys::monotonic_now() - started_at_ < early_end_within ? early_ends_ + 1 : 0;
  failed_change_.clear();
  last_end_ = "the worker " + end;
  return last_end_;
}

Result<json::Value> Worker::run(const json::Value& turn, const Reader& read) {
  MonotonicTime deadline = sys::monotonic_now() + settings_.turn_within;
  const MonotonicTime latest = deadline + reads_within;
  if (const auto sent = running_->send(json::to_text(turn), deadline); !sent) {
    log_(LogLevel::warn, end_running(sent.error().code));
    return fail(Errc::unavailable, last_end_);
  }
  early_ends_ = 0;
  const auto ended_by = [this](Errc cause) { return fail(Errc::internal, end_running(cause)); };
  for (;;) {
    auto message = receive(deadline);
    if (!message) return ended_by(message.error().code);
    const std::string end = text_of(*message, "end");
    if (end == "out_of_memory") return ended_by(Errc::storage_full);
    // A message without `end` is a read request. A method that has read once is never again sent to
    // this process in a group of turns, because such turns cannot read.
    is_groupable_.try_emplace(text_of(turn, "method"), accepts_groups_).first->second &=
        !end.empty();
    if (!end.empty()) return message;
    if (message->find("read") == nullptr) return ended_by(Errc::invalid_argument);
    const MonotonicTime asked_at = sys::monotonic_now();
    if (asked_at > deadline) return ended_by(Errc::deadline_exceeded);
    std::string response = json::to_text(read(*message));
    deadline = std::min(latest, deadline + (sys::monotonic_now() - asked_at));
    if (const auto sent = running_->send(std::move(response), deadline); !sent)
      return ended_by(sent.error().code);
  }
}

bool Worker::has_groups() const {
  return std::ranges::any_of(is_groupable_, [](const auto& method) { return method.second; });
}

bool Worker::can_group(const std::string& method) const {
  const auto known = is_groupable_.find(method);
  return known != is_groupable_.end() && known->second;
}

json::Array Worker::run_group(json::Array&& turns) {
  auto ends = exchange_group(std::move(turns));
  if (ends) return *std::move(ends);
  log_(LogLevel::warn,
       end_running(ends.error().code) + " in a group of turns, which now run alone");
  return {};
}

Result<json::Array> Worker::exchange_group(json::Array turns) {
  const MonotonicTime deadline = sys::monotonic_now() + group_within + settings_.turn_within;
  json::Value group =
      json::Value::object({{"within", json::Value::number(std::uint64_t{group_within.count()})}});
  group.set("turns", json::Value::array(std::move(turns)));
  TRY(running_->send(json::to_text(group), deadline));
  json::Array ends;
  for (const json::Value& turn : items_at(group, "turns")) {
    TRY_ASSIGN(json::Value last, receive(deadline));
    const std::string end = text_of(last, "end");
    if (end == "out_of_time") break;
    if (end.empty() || end == "out_of_memory")
      return fail(end.empty() ? Errc::invalid_argument : Errc::storage_full,
                  "the group has failed");
    if (end == "needs_read") is_groupable_[text_of(turn, "method")] = false;
    ends.push_back(end == "needs_read" ? json::Value{} : std::move(last));
  }
  return ends;
}

}  // namespace mainstay::actor
