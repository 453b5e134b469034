#include "runtime/operations/upgrade/releases.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/json_fields.hpp"
#include "runtime/record/versions/version_releases.hpp"

namespace mainstay::upgrade {

namespace {

using json::Value;

// Parses the dot-separated numbers, up to the first other character.
std::vector<std::uint64_t> numbers_of(const std::string& release) {
  std::vector<std::uint64_t> numbers{0};
  for (const char c : release) {
    if (c == '.')
      numbers.push_back(0);
    else if (c >= '0' && c <= '9')
      numbers.back() = numbers.back() * 10 + static_cast<std::uint64_t>(c - '0');
    else
      break;
  }
  return numbers;
}

bool contains(const std::vector<std::string>& all, const std::string& one) {
  return std::find(all.begin(), all.end(), one) != all.end();
}

void choice_fields(json::Fields& f, Choice& choice) {
  const bool has_trial = !choice.trial.empty();
  f.optional("settled", choice.settled);
  f.optional("trial", choice.trial);
  f.when(has_trial, "starts", choice.starts);
  f.when(has_trial, "ready", choice.ready);
  f.when(has_trial, "applied", choice.applied);
  f.when(has_trial && !choice.boot.empty(), "boot", choice.boot);
  f.optional("failed", choice.failed);
  f.optional("why", choice.why);
  f.optional("recompute", choice.recompute);
}

}  // namespace

bool is_older(const std::string& release, const std::string& than) {
  // If the numbers are equal, as in 0.5.0 and 0.5.0-rc1, the whole names are compared as text.
  return std::make_pair(numbers_of(release), release) < std::make_pair(numbers_of(than), than);
}

record::ClusterVersion version_known_by(const std::string& release) {
  record::ClusterVersion version = 1;
  // The list has the first release that supports each cluster version, starting with version 2.
  for (const std::string_view first : record::version_releases())
    if (!is_older(release, std::string{first})) version += 1;
  return version;
}

sys::Path program_of(const sys::Path& directory, const std::string& release) {
  return directory / release / "mainstayd";
}

std::vector<std::string> installed(const sys::Path& directory) {
  std::vector<std::string> releases;
  std::error_code none;
  for (const auto& entry : std::filesystem::directory_iterator{directory, none})
    if (std::filesystem::exists(entry.path() / "mainstayd", none))
      releases.push_back(entry.path().filename().string());
  std::sort(releases.begin(), releases.end(), is_older);
  return releases;
}

Value to_value(const Choice& choice) {
  return json::write(choice, choice_fields);
}

Choice choice_of(const Value& value) {
  return json::read<Choice>(value, choice_fields);
}

void begin_trial(Choice& choice, const std::string& release, std::uint64_t applied) {
  choice = {.settled = choice.settled, .trial = release, .applied = applied};
}

void end_trial(Choice& choice) {
  choice = {.settled = choice.settled, .failed = choice.failed, .why = choice.why};
}

void take_back(Choice& choice, const std::string& why) {
  choice = {.settled = choice.settled,
            .failed = choice.trial,
            .why = why,
            .recompute = choice.starts > 0 || choice.ready ? choice.applied : 0};
}

std::string next_start(Choice& choice, const std::vector<std::string>& installed,
                       const std::string& boot) {
  if (!choice.trial.empty() && !contains(installed, choice.trial))
    take_back(choice, "the release is not installed on this host");
  // The boot ID has changed, so the trial's last run ended with a reboot of the host. That start
  // does not count as a failure of the release.
  if (!choice.trial.empty() && choice.starts > 0 && choice.boot != boot) choice.starts -= 1;
  // The trial was started before, but never became ready.
  if (!choice.trial.empty() && choice.starts > 0 && !choice.ready)
    take_back(choice, "the release stopped or did not become ready in time");
  if (choice.starts > trial_ends_max)
    take_back(choice, "the release stopped unexpectedly several times");
  if (!choice.trial.empty()) {
    choice.starts += 1;
    choice.boot = boot;
    return choice.trial;
  }
  return contains(installed, choice.settled) ? choice.settled : installed.back();
}

}  // namespace mainstay::upgrade
