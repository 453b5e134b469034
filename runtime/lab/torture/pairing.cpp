// The part of the class Nemesis (nemesis.hpp) that sets up a pair of regions, named north and
// south. It runs the same `mainstay` commands that the manual gives to operators.
//
// `lab_` runs the nodes, `options_.tool` is the path of the `mainstay` program, and
// `options_.regions` is the clients' access to both regions. insist() repeats a command until it
// succeeds or times out.
#include <algorithm>
#include <system_error>

#include <fmt/format.h>

#include "runtime/lab/torture/nemesis.hpp"
#include "runtime/lab/torture/region_pair.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::torture {

namespace {

constexpr Millis region_ready_within{60'000};
constexpr Millis command_within{120'000};
constexpr Millis command_again_after{1000};
constexpr std::uint64_t output_bytes_max = 1U << 20U;

std::vector<std::string> endpoint_texts(const Lab& lab, std::uint32_t region) {
  std::vector<std::string> texts;
  for (const config::Endpoint& endpoint : lab.endpoints(lab.sites().nodes_of(region)))
    texts.push_back(to_string(endpoint));
  return texts;
}

Result<void> make_directory(const std::filesystem::path& directory) {
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (error) return fail(Errc::io_error, directory.string() + ": " + error.message());
  return {};
}

// Writes the definition of the region's replication service, which connects to the other region.
Result<void> define_link(const Lab& lab, std::uint32_t region) {
  TRY(make_directory(lab.services(region)));
  return sys::write_file_durably(
      lab.services(region) / "region.toml",
      fmt::format("kind = \"region\"\n[settings]\nendpoints = [\"{}\"]\ntls = false\n",
                  fmt::join(endpoint_texts(lab, peer_of(region)), "\", \"")));
}

// Writes the definition of the backup service of region north.
Result<void> define_backup(const Lab& lab, const std::filesystem::path& repository,
                           std::string_view keygen_output) {
  TRY(make_directory(repository));
  // Extracts the public key, which starts with "age1", from the output of `backup keygen`.
  const std::size_t from = std::min(keygen_output.find("age1"), keygen_output.size());
  return sys::write_file_durably(
      lab.services(north) / "backup.toml",
      fmt::format("kind = \"backup\"\n[settings]\nrepository = \"{}\"\nrecipients = [\"{}\"]\n",
                  repository.string(),
                  keygen_output.substr(from, keygen_output.find_first_of(" \n", from) - from)));
}

}  // namespace

// Starts region north, announces region south to it, and takes a backup. The first node of south is
// then restored from that backup, and its other nodes join with empty data directories.
Result<void> Nemesis::pair_regions() {
  const std::filesystem::path directory = lab_.services(north).parent_path();
  const std::string repository = (directory / "repository").string();
  const std::string key = (directory / "recovery.key").string();
  for (const std::uint32_t region : {north, south}) TRY(define_link(lab_, region));
  TRY_ASSIGN(const std::string recipient, run_tool(north, {"backup", "keygen", "--out", key}));
  TRY(define_backup(lab_, repository, recipient));
  TRY(start_region(north));
  TRY(options_.regions->declare_collections());
  TRY(insist(north,
             {"region", "add", "south", "--this", "north", "--lease", "7s", "--silence", "14s"}));
  TRY(insist(north, {"backup", "run", "--wait"}));
  const std::uint32_t first = lab_.sites().nodes_of(south).front();
  TRY(insist(north, {"restore", "cluster", "--from", repository, "--identity", key, "--config",
                     lab_.configuration(first).string(), "--as-region", "south"}));
  TRY(insist(north, {"service", "pause", "backup"}));
  TRY(start_region(south));
  return options_.regions->catch_up(interrupted_);
}

Result<void> Nemesis::start_region(std::uint32_t region) {
  const std::vector<std::uint32_t> nodes = lab_.sites().nodes_of(region);
  for (const std::uint32_t node : nodes) start(node);
  const auto all_ready = [&] {
    return std::all_of(nodes.begin(), nodes.end(), [&](std::uint32_t node) { return ready(node); });
  };
  if (wait_until(region_ready_within, all_ready)) return {};
  return fail(Errc::unavailable,
              fmt::format("the nodes of region {} did not become ready. Their logs are in {}",
                          region_name(region), options_.directory.string()));
}

// Runs the `mainstay` tool with the arguments `words` against a region, and returns its output.
Result<std::string> Nemesis::run_tool(std::uint32_t region, const std::vector<std::string>& words) {
  const std::filesystem::path output = lab_.services(north).parent_path() / "command.txt";
  std::error_code ignored;  // Before the first command, the file does not exist.
  std::filesystem::remove(output, ignored);
  sys::Command command{{options_.tool.string()}};
  command.words.insert(command.words.end(), words.begin(), words.end());
  command.variables["MAINSTAY_ENDPOINTS"] =
      fmt::format("{}", fmt::join(endpoint_texts(lab_, region), ","));
  // Hides the user's own context file, which could redirect the command to another cluster.
  command.variables["HOME"] = command.variables["XDG_CONFIG_HOME"] = output.parent_path().string();
  command.output = output.string();
  TRY_ASSIGN(sys::Process process, sys::Process::start(command));
  wait_until(command_within, [&] { return process.ended().has_value() || interrupted_; });
  TRY_ASSIGN(std::string printed, sys::read_file(output, output_bytes_max));
  if (process.ended() == 0) return printed;
  return fail(Errc::unavailable, fmt::format("`mainstay {}` failed in {}: {:.300}",
                                             fmt::join(words, " "), region_name(region), printed));
}

// Repeats a `mainstay` command until it succeeds or `command_within` has passed. Returns the error
// of the last attempt.
Result<void> Nemesis::insist(std::uint32_t region, const std::vector<std::string>& words) {
  Result<void> last;
  wait_until(command_within, [&] {
    const auto printed = run_tool(region, words);
    last = printed ? Result<void>{} : Result<void>{Failure{printed.error()}};
    if (!printed) idle(command_again_after);
    return printed || interrupted_;
  });
  return last;
}

}  // namespace mainstay::torture
