#include "runtime/operations/upgrade/installation.hpp"

#include <algorithm>
#include <cstdlib>
#include <sstream>
#include <string_view>
#include <utility>

#include "runtime/base/json.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/sys/program.hpp"

namespace mainstay::upgrade {

namespace {

constexpr std::size_t file_bytes_max = 64 * 1024;
// Limits a daemon's error text, which is stored in a record and shown in messages.
constexpr std::size_t output_bytes_max = 2048;
constexpr Millis check_max{20'000};
constexpr std::string_view check_config_flag = "--check-config";

std::string variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// Returns the command-line arguments without the program's name.
std::vector<std::string> arguments_of_process() {
  const std::string all = sys::read_file("/proc/self/cmdline", 1 << 20).value_or("");
  std::vector<std::string> words;
  for (std::size_t at = 0; at < all.size(); at = all.find('\0', at) + 1)
    words.emplace_back(all.c_str() + at);
  if (!words.empty()) words.erase(words.begin());
  return words;
}

// The output of a configuration check has each finding twice, as a log line and as plain text.
// Returns the plain lines joined into one, or the whole output if there are none.
std::string findings_in(const std::string& output) {
  std::string findings;
  std::istringstream lines{output};
  for (std::string line; std::getline(lines, line);) {
    // A log line is a JSON object, or starts with a timestamp such as 2036-05-04T13:05:00.
    const bool is_logged =
        line.starts_with('{') || (line.size() > 10 && line[4] == '-' && line[10] == 'T');
    if (!line.empty() && !is_logged) findings += (findings.empty() ? "" : "; ") + line;
  }
  return findings.empty() ? output : findings;
}

// Runs a daemon with a `flag` that makes it perform a check instead of starting, and returns its
// output. If it fails, the output becomes the error message.
Result<std::string> ask_daemon(const sys::Path& program, std::vector<std::string> words,
                               std::string_view flag, Millis most,
                               const std::function<bool()>& go_on = {}) {
  words.insert(words.begin(), program.string());
  words.emplace_back(flag);
  TRY_ASSIGN(const sys::Ran ran, sys::run_program(std::move(words), most, go_on));
  if (ran.exit_code == 0) return ran.output;
  const std::string output = flag == check_config_flag ? findings_in(ran.output) : ran.output;
  const std::string excerpt =
      well_formed(output.substr(0, std::min(output.find_last_not_of('\n') + 1, output_bytes_max)));
  const std::string end = ran.exit_code < 0 ? "signal " + std::to_string(-ran.exit_code)
                                            : "exit code " + std::to_string(ran.exit_code);
  return fail(Errc::invalid_argument, excerpt.empty() ? end : excerpt + " (" + end + ")");
}

}  // namespace

Choice read_choice(const sys::Path& file) {
  const auto text = sys::read_file(file, file_bytes_max);
  const auto value = text ? json::parse(*text) : json::parse("{}");
  return value ? choice_of(*value) : Choice{};
}

Result<void> write_choice(const sys::Path& file, const Choice& choice) {
  return sys::write_file_durably(file, json::to_text(to_value(choice)) + "\n");
}

std::string boot_of_host() {
  return sys::read_file("/proc/sys/kernel/random/boot_id", file_bytes_max).value_or("");
}

Result<bool> check_start(const sys::Path& program, const sys::Path& other,
                         const std::vector<std::string>& arguments) {
  const auto accepted = ask_daemon(program, arguments, check_config_flag, check_max);
  if (accepted) return true;
  const auto as_well = ask_daemon(other, arguments, check_config_flag, check_max);
  if (!as_well && as_well.error().code == accepted.error().code) return false;
  return Failure{accepted.error()};
}

std::unique_ptr<Installation> Installation::of_process(const std::string& release,
                                                       const sys::Path& data_directory) {
  const std::string starter = variable(starter_variable);
  const std::string releases = variable(releases_variable);
  if (starter.empty() || releases.empty()) return nullptr;
  return std::unique_ptr<Installation>{
      new Installation{release, data_directory, starter, releases}};
}

Installation::Installation(std::string release, const sys::Path& data_directory, sys::Path starter,
                           sys::Path releases)
    : release_{std::move(release)},
      file_{data_directory / choice_file},
      starter_{std::move(starter)},
      releases_{std::move(releases)},
      arguments_{arguments_of_process()} {}

Choice Installation::choice() const {
  const std::lock_guard lock{mutex_};
  return read_choice(file_);
}

template <class Change>
Result<void> Installation::change(Change&& change) {
  const std::lock_guard lock{mutex_};
  const Choice before = read_choice(file_);
  Choice after = before;
  change(after);
  if (after == before) return {};
  return write_choice(file_, after);
}

Result<void> Installation::check(const std::string& release) const {
  const sys::Path program = program_of(releases_, release);
  std::error_code none;
  if (!std::filesystem::exists(program, none))
    return fail(Errc::not_found,
                "release " + release + " is not installed: " + program.string() + " is missing");
  TRY(check_start(program, program_of(releases_, release_), arguments_));
  return {};
}

Result<std::string> Installation::rehearse(const std::string& release, Millis most,
                                           const std::function<bool()>& go_on) const {
  return ask_daemon(program_of(releases_, release), arguments_, "--rehearse", most, go_on);
}

Result<void> Installation::choose(const std::string& release) {
  return change([&](Choice& choice) {
    // Choosing another release while this one is on trial abandons the trial. The records that the
    // trial wrote must then be rebuilt, starting from the last log entry before the trial.
    // `choice.recompute` holds the index of that entry. It is assigned last, because end_trial()
    // clears it.
    const bool goes_back = choice.trial == release_ && release != release_;
    const std::uint64_t recompute = goes_back ? choice.applied : choice.recompute;
    choice.settled = release;
    end_trial(choice);
    choice.recompute = recompute;
  });
}

Result<void> Installation::choose_for_trial(const std::string& release, std::uint64_t applied) {
  return change([&](Choice& choice) {
    choice.settled = release_;
    begin_trial(choice, release, applied);
  });
}

Result<void> Installation::record_recomputed() {
  return change([](Choice& choice) { choice.recompute = 0; });
}

Result<void> Installation::forget_failure() {
  return change([](Choice& choice) {
    choice.failed.clear();
    choice.why.clear();
  });
}

Result<void> Installation::record_ready() {
  // A time of 0 cancels the timeout with which the starter ends a release that does not become
  // ready.
  sys::end_after(Millis{0});
  return change([this](Choice& choice) {
    if (choice.trial == release_)
      choice.ready = true;
    else
      choice.settled = release_;
  });
}

Result<void> Installation::give_up(const std::string& why) {
  return change([&why](Choice& choice) { take_back(choice, why); });
}

Result<void> Installation::leave_to_later() {
  if (on_trial()) return give_up("the release is too old to read the cluster's data format");
  for (const std::string& release : installed())
    if (is_older(release_, release)) return choose(release);
  return fail(Errc::not_found,
              "no release later than " + release_ + " is installed in " + releases_.string() +
                  ". Install a newer release that can read the cluster's data format");
}

Result<void> Installation::record_clean_end() {
  return change([this](Choice& choice) {
    if (choice.trial == release_ && choice.starts > 0) choice.starts -= 1;
  });
}

Error Installation::start_again() const {
  std::vector<std::string> words{starter_.string()};
  words.insert(words.end(), arguments_.begin(), arguments_.end());
  return sys::become_program(std::move(words));
}

}  // namespace mainstay::upgrade
