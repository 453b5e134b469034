#include "runtime/sys/process.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <utility>

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include "runtime/sys/clock.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/spawn.hpp"

namespace mainstay::sys {

namespace {

constexpr Millis process_poll_interval{5};

// Returns the child's environment. Inherited MAINSTAY_* variables are dropped, because they are
// meant for another node and would override the child's configuration.
std::vector<std::string> variables_of(const Command& command) {
  std::vector<std::string> found;
  for (char** at = environ; *at != nullptr; ++at) {
    const std::string variable{*at};
    if (!variable.starts_with("MAINSTAY_") &&
        !command.variables.contains(variable.substr(0, variable.find('='))))
      found.push_back(variable);
  }
  for (const auto& [name, value] : command.variables) {
    found.push_back(name);
    found.back().append("=").append(value);
  }
  return found;
}

// Returns true if the thread is stopped or dead. Its /proc stat file has the form "ID (NAME) STATE
// ...". The states T and t mean stopped, Z means zombie, and X means dead.
bool stopped(const std::filesystem::path& task) {
  std::ifstream file{task / "stat"};
  const std::string text{std::istreambuf_iterator<char>{file}, {}};
  const auto end = text.rfind(')');
  return end == std::string::npos || end + 2 >= text.size() ||
         std::string_view{"TtZX"}.find(text[end + 2]) != std::string_view::npos;
}

bool all_stopped(int id) {
  std::error_code error;
  const std::filesystem::path tasks{"/proc/" + std::to_string(id) + "/task"};
  const std::filesystem::directory_iterator found{tasks, error};
  return error || std::all_of(begin(found), end(found),
                              [](const auto& task) { return stopped(task.path()); });
}

}  // namespace

Result<Process> Process::start(const Command& command) {
  const int output =
      ::open(command.output.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
  if (output < 0) return Failure{system_error("open", command.output, errno)};
  const Result<int> id = spawn({.words = command.words,
                                .environment = variables_of(command),
                                .output = output,
                                .network_namespace = command.network_namespace,
                                .is_tied_to_thread = true});
  ::close(output);
  if (!id) return Failure{id.error()};
  return Process{*id};
}

Process::Process(Process&& other) noexcept
    : id_{std::exchange(other.id_, -1)}, ended_{other.ended_} {}

Process& Process::operator=(Process&& other) noexcept {
  std::swap(id_, other.id_);
  std::swap(ended_, other.ended_);
  return *this;
}

Process::~Process() {
  if (id_ >= 0) kill();
}

std::optional<int> Process::ended() {
  int status = 0;
  if (!ended_ && ::waitpid(id_, &status, WNOHANG) == id_) ended_ = exit_code_in(status);
  return ended_;
}

std::optional<int> Process::wait(Millis wait) {
  const auto until = system_clock().monotonic() + wait;
  while (!ended() && system_clock().monotonic() < until)
    ::poll(nullptr, 0, static_cast<int>(process_poll_interval.count()));
  return ended_;
}

void Process::signal(int number) const {
  if (!ended_) ::kill(id_, number);
}

bool Process::freeze() {
  signal(SIGSTOP);
  // The signal reaches some threads a moment later.
  const auto until = system_clock().monotonic() + Millis{1000};
  while (!all_stopped(id_)) {
    if (system_clock().monotonic() > until) return false;
    ::poll(nullptr, 0, 1);
  }
  return true;
}

void Process::kill() {
  signal(SIGKILL);
  wait(Millis{10'000});
}

}  // namespace mainstay::sys
