#include "runtime/tool/deploy/deploy_host.hpp"

#include <algorithm>
#include <sstream>

#include "runtime/sys/file.hpp"
#include "runtime/sys/process.hpp"
#include "runtime/tool/backup/kit_page.hpp"
#include "runtime/tool/deploy/deploy_files.hpp"
#include "runtime/tool/held_signals.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/scratch.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

constexpr Millis plan_max{120'000}, apply_max{3'600'000}, data_transfer_max{86'400'000};
constexpr Millis signal_check_interval{200};
constexpr std::size_t output_bytes_max = 64 << 20;
// ssh exits with 255 if it cannot connect. The codes 3 to 5 come from the scripts, and 6 means that
// the host could not store the files.
constexpr int exit_unreachable = 255, exit_refused = 3, exit_other_ca = 4, exit_unsafe_to_stop = 5;
constexpr int exit_no_room = 6;
constexpr std::size_t detail_lines_max = 30;

// The local shell command. $1 is the directory of files to send, $2 the SSH login and $3 the remote
// command. $4 and $5 are the files for the remote command's standard output and standard error.
constexpr const char* command_here =
    R"sh(tar -C "$1" --owner=0 --group=0 --sparse -c . | )sh"
    R"sh(ssh -o BatchMode=yes -o ConnectTimeout=10 "$2" "$3" >"$4" 2>"$5")sh";

// Returns the shell command that runs on the host. It unpacks the tar archive on standard input
// into a temporary directory, and runs host.sh there, with sudo unless the user is root. The
// archive contains keys, so a trap removes the directory at the end, even if the connection breaks.
std::string command_there(const std::string& arguments) {
  const std::string script = "sh \"$d/host.sh\" " + arguments;
  return R"sh(d=$(mktemp -d) && trap 'rm -rf "$d"' EXIT && tar -C "$d" -x || exit 6; )sh"
         R"sh(if [ "$(id -u)" = 0 ]; then )sh" +
         script + "; else sudo -n " + script + "; fi; exit $?";
}

std::vector<std::string> reported_lines(const fs::path& file) {
  std::vector<std::string> lines;
  std::istringstream text{sys::read_file(file, output_bytes_max).value_or("")};
  for (std::string line; std::getline(text, line);) {
    if (line.ends_with('\r')) line.pop_back();  // The messages of ssh end with CR LF.
    if (!line.empty()) lines.push_back(on_one_line(line));
  }
  return lines;
}

// Formats a script's error output. Its last line states the reason and is shown first. The lines
// before it are the output of the program that failed, and the last of them follow as details.
std::string failure_text(const std::vector<std::string>& reported) {
  std::string text = reported.back();
  for (std::size_t at = reported.size() - std::min(reported.size(), detail_lines_max);
       at + 1 < reported.size(); ++at)
    text += "\n  " + reported[at];
  return text;
}

// Runs `command` on the host with the directory `parcel` as a tar archive on standard input, and
// returns the lines of its standard output. It stops waiting after `longest`, or as soon as
// is_ended() reports a deferred termination signal.
Result<std::vector<std::string>> run_over_ssh(const DeployHost& host, const std::string& command,
                                              const fs::path& parcel, const fs::path& scratch,
                                              Millis longest) {
  const fs::path steps = scratch / "steps", problems = scratch / "problems";
  TRY_ASSIGN(sys::Process process,
             sys::Process::start({{"/bin/sh", "-c", command_here, "sh", parcel, host.login, command,
                                   steps, problems},
                                  {},
                                  scratch / "log"}));
  std::optional<int> code;
  for (Millis waited{}; !code && waited < longest && !is_ended(); waited += signal_check_interval)
    code = process.wait(signal_check_interval);
  if (code == 0) return reported_lines(steps);
  const std::vector<std::string> reported = reported_lines(problems);
  const std::string why = !code              ? "the operation timed out"
                          : reported.empty() ? "exit code " + std::to_string(*code)
                                             : failure_text(reported);
  if (code == exit_unreachable)
    return fail(Errc::unavailable, host.login + " cannot be reached: " + why);
  if (code == exit_no_room)
    return fail(Errc::unavailable, host.login + " cannot store temporary files: " +
                                       (reported.empty() ? why : reported.front()));
  if (code == exit_other_ca) return fail(Errc::wrong_cluster, host.login + ": " + why);
  if (code == exit_unsafe_to_stop) return fail(Errc::not_ready, host.login + ": " + why);
  return fail(code == exit_refused ? Errc::conflict : Errc::internal, host.login + ": " + why);
}

}  // namespace

std::string arguments_of(const DeployHost& host, const config::Config& configuration) {
  return to_string(host.node) + " " + shell_word(configuration.data_directory) + " " +
         shell_word(configuration.api_address());
}

bool repairs_node(const std::vector<std::string>& steps) {
  return std::ranges::any_of(steps, [](const std::string& step) {
    return step == "start the node" || step == "restart the node, which is not ready";
  });
}

bool restarts_ready_node(const std::vector<std::string>& steps) {
  return std::ranges::count(steps, "restart the node") != 0;
}

Result<std::vector<std::string>> set_up(const DeployHost& host, DeployMode mode,
                                        const std::string& arguments, const fs::path& parcel,
                                        const fs::path& scratch) {
  const bool plan = mode == DeployMode::plan;
  return run_over_ssh(host, command_there((plan ? "plan " : "apply ") + arguments), parcel, scratch,
                      plan ? plan_max : apply_max);
}

Result<std::vector<std::string>> run_data_script(const DeployHost& host,
                                                 const std::vector<std::string>& arguments,
                                                 const fs::path& input) {
  // The script's text is passed as an argument, which leaves standard input free for `input`. It
  // runs under sudo unless the SSH user is root.
  std::string command = R"sh($([ "$(id -u)" = 0 ] || echo sudo -n) sh -c )sh" +
                        shell_word(std::string{data_script()}) + " data.sh";
  for (const std::string& argument : arguments) command += " " + shell_word(argument);
  TRY_ASSIGN(const fs::path path, make_own_directory(""));
  const Scratch scratch{path};
  if (!input.empty()) return run_over_ssh(host, command, input, path, data_transfer_max);
  TRY(sys::make_directory(path / "nothing"));
  return run_over_ssh(host, command, path / "nothing", path, plan_max);
}

}  // namespace mainstay::tool
