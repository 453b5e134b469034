#include <csignal>
#include <iostream>

#include <fcntl.h>
#include <unistd.h>

#include "runtime/config/command_line.hpp"
#include "runtime/sys/random.hpp"
#include "runtime/tls/digest.hpp"
#include "runtime/tool/tool.hpp"

namespace {

// Where one of them was closed, a connection would get its number, and what is printed with it.
// These take nothing and give nothing.
void keep_standard_streams() {
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    if (::fcntl(stream, F_GETFD) < 0)
      ::open("/dev/null", stream == STDIN_FILENO ? O_WRONLY : O_RDONLY);
}

}  // namespace

int main(int count, char** arguments) {
  using namespace mainstay;
  keep_standard_streams();
  std::signal(SIGPIPE, SIG_IGN);  // a closed pipe is output that was not written
  if (const auto digests = tls::check_digests(); !digests) {
    std::cerr << "mainstay: " << digests.error().message << '\n';
    return exit_code_of(digests.error().code);
  }
  const std::vector<std::string> words{arguments + (count > 0 ? 1 : 0), arguments + count};
  const tool::World world{std::cin,
                          std::cout,
                          std::cerr,
                          config::process_environment(),
                          sys::system_clock(),
                          sys::system_random(),
                          ::isatty(STDOUT_FILENO) == 1,
                          ::isatty(STDERR_FILENO) == 1};
  return tool::run(words, world, MAINSTAY_VERSION);
}
