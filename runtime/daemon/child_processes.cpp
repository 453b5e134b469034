#include "runtime/daemon/child_processes.hpp"

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <system_error>

#include <sys/wait.h>
#include <unistd.h>

namespace mainstay::daemon {

void end_child_groups() {
  std::error_code error;
  for (std::filesystem::directory_iterator at{"/proc", error}, end; !error && at != end;
       at.increment(error)) {
    const auto pid = static_cast<::pid_t>(std::strtol(at->path().filename().c_str(), nullptr, 10));
    // waitid() succeeds only for a child of this process. With these flags, it neither blocks nor
    // reaps the child.
    ::siginfo_t ignored{};
    const bool is_child = pid > 1 && ::waitid(P_PID, static_cast<::id_t>(pid), &ignored,
                                              WEXITED | WNOHANG | WNOWAIT) == 0;
    if (is_child && ::getpgid(pid) == pid && pid != ::getpgrp() && ::kill(-pid, SIGKILL) == 0)
      ::waitpid(pid, nullptr, 0);
  }
}

}  // namespace mainstay::daemon
