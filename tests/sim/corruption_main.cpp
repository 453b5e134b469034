// The mainstay-corruption program. It runs the corruption matrix, which tests every kind of damage
// to every file of a node. It prints the results as a table and can write a Markdown report.
#include <cstdio>
#include <ctime>
#include <fstream>
#include <iostream>
#include <thread>

#include <CLI/CLI.hpp>
#include <fmt/chrono.h>
#include <sys/utsname.h>

#include "runtime/base/log.hpp"
#include "tests/sim/corruption_matrix.hpp"

namespace mainstay::sim {
namespace {

// Returns the git commit of the current directory, or an empty string if git is unavailable.
std::string commit() {
  std::string found;
  // NOLINTNEXTLINE(bugprone-command-processor): The command is constant.
  std::FILE* const git = ::popen("git describe --always --dirty 2>/dev/null", "r");
  if (git == nullptr) return found;
  for (int letter = 0; (letter = std::fgetc(git)) > ' ';) found += static_cast<char>(letter);
  ::pclose(git);
  return found;
}

std::string machine() {
  utsname name{};
  ::uname(&name);
  return fmt::format("{} {} {}, {} cores", name.sysname, name.release, name.machine,
                     std::thread::hardware_concurrency());
}

constexpr const char* introduction = R"(# Disk corruption tests

`mainstay-corruption` generated this report. For the test setup, see the
testing guide, `docs/testing.md`.

)";

constexpr const char* explanation = R"(
Each case simulates a cluster under load with the real Raft core and storage code. The test damages
a file on one of three nodes, or on two of five nodes. The damage happens after the node is
killed, after a power failure, or while the node is running. In a `data.mdb` file, the test damages
a database row that is in use.

A case passes if every node ends with all acknowledged writes and identical, intact data. All
responses must also match those of the simulator's reference implementation. Each damaged node,
called a victim in the table, has one of these outcomes:

- **started over**: The node detects the damage at startup and rejoins as a new member.
- **scrubbed**: A background scan detects the damage, and the node rejoins as a new member.
- **stopped**: The node exits when it reads the damaged data. After a restart, it rejoins as a new
  member.
- **quarantined**: The other nodes detect that the node has diverged, and it rejoins as a new member.
- **refused**: The node reports the damage and does not start. An operator must start it with an
  empty data directory.
- **died**: The process is terminated by a signal. An operator must start the node with an empty
  data directory.
- **harmless**: The damaged data was overwritten or discarded before anything used it.
- **no place**: The file was missing or empty, so the test could not damage it.

)";

constexpr const char* not_shown = R"(
## Limits of this test

- The test scans a damaged node's data immediately. A real node starts this scan one minute after
  startup.
- If a node needs an empty data directory, the test provides it. In production, an operator must
  do that.
- The test aims at database rows. It damages the internal structures of the LMDB database only if
  they are stored next to such a row.
- The test does not cover a disk that silently drops writes, or a file replaced by an older copy.
)";

bool write_report(const std::string& path, const MatrixOptions& options,
                  const std::vector<MatrixResult>& results) {
  // This comes first, because writing the report could make the working tree dirty.
  const std::string tree = commit();
  std::ofstream file{path};
  file << introduction << "| condition | value |\n|---|---|\n"
       << fmt::format("| date | {:%Y-%m-%d %H:%M} UTC |\n", fmt::gmtime(std::time(nullptr)))
       << "| release | " MAINSTAY_VERSION " |\n";
  if (!tree.empty()) file << "| commit | " << tree << " |\n";
  file << "| machine | " << machine() << " |\n"
       << fmt::format("| command | mainstay-corruption --seed {} --rounds {} --one-in {} |\n",
                      options.seed, options.rounds, options.one_in)
       << explanation << summary_of(results) << ".\n\n"
       << table_of(results) << not_shown;
  file.close();
  if (!file) std::cerr << "cannot write '" << path << "'" << std::endl;
  return file.good();
}

}  // namespace
}  // namespace mainstay::sim

int main(int argc, char** argv) {
  using namespace mainstay;
  CLI::App app{
      "Damages files of simulated nodes, every file in every way, and demands that no acknowledged "
      "write is lost, no answer is wrong, and every node is whole again at the end."};
  sim::MatrixOptions options;
  std::string report;
  app.add_option("--seed", options.seed, "the first case's seed")->capture_default_str();
  app.add_option("--rounds", options.rounds, "how often each case is run, at other places")
      ->capture_default_str();
  app.add_option("--one-in", options.one_in, "only one in so many cases")
      ->check(CLI::Range(1, 1000))
      ->capture_default_str();
  app.add_option("--jobs", options.jobs, "worker processes")->check(CLI::Range(1, 64));
  app.add_option("--report", report, "a Markdown file to write the results to");
  CLI11_PARSE(app, argc, argv);
  start_logging({LogLevel::error, false});
  const auto results = sim::run_matrix(options, &std::cout);
  std::cout << sim::table_of(results) << "\n" << sim::summary_of(results) << std::endl;
  if (!report.empty() && !sim::write_report(report, options, results)) return 1;
  for (const sim::MatrixResult& result : results)
    if (!result.failure.empty()) return 1;
  return 0;
}
