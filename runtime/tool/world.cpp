#include "runtime/tool/world.hpp"

#include <csignal>
#include <iostream>
#include <thread>

#include <fcntl.h>
#include <unistd.h>

#include "runtime/base/config/command_line.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/sys/random.hpp"

namespace mainstay::tool {

namespace {

// Opens /dev/null for each standard stream that is closed. Otherwise a network connection could get
// that descriptor and receive the tool's output. The access mode is reversed, so that using the
// stream still fails.
void keep_standard_streams() {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    if (::fcntl(stream, F_GETFD) < 0)
      ::open("/dev/null", stream == STDIN_FILENO ? O_WRONLY : O_RDONLY);
}

}  // namespace

void wait_for(Millis time) {
  std::this_thread::sleep_for(time);
}

int run_as_main(int count, char** arguments, CommandLineProgram program) {
  keep_standard_streams();
  std::signal(SIGPIPE, SIG_IGN);  // A closed pipe is reported as a write error instead.
  if (const auto digests = tls::check_digests(); !digests) {
    std::cerr << "mainstay: " << digests.error().message << '\n';
    return exit_code_of(digests.error().code);
  }
  const std::vector<std::string> words{arguments + (count > 0 ? 1 : 0), arguments + count};
  const World world{std::cin,
                    std::cout,
                    std::cerr,
                    config::process_environment(),
                    sys::system_clock(),
                    sys::system_random(),
                    ::isatty(STDOUT_FILENO) == 1,
                    ::isatty(STDERR_FILENO) == 1};
  return program(words, world, MAINSTAY_VERSION);
}

}  // namespace mainstay::tool
