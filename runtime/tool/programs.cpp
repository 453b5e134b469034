#include "runtime/tool/programs.hpp"

#include <sstream>

#include <unistd.h>

#include "runtime/operations/upgrade/installation.hpp"
#include "runtime/sys/program.hpp"
#include "runtime/tool/context.hpp"

namespace mainstay::tool {

namespace fs = std::filesystem;

namespace {

constexpr Millis version_wait_max{10'000};

// Returns the directory in which the packages install the releases.
Result<fs::path> releases_folder(const config::Settings& environment) {
  if (std::string given = variable(environment, upgrade::releases_variable); !given.empty())
    return given;
  TRY_ASSIGN(const fs::path self, this_program());
  return self.parent_path().parent_path() / "lib/mainstay/releases";
}

Result<fs::path> installed_release(const config::Settings& environment, const std::string& name) {
  TRY_ASSIGN(const fs::path folder, releases_folder(environment));
  std::string all;
  for (const std::string& release : upgrade::installed(folder)) {
    if (release == name) return upgrade::program_of(folder, release);
    all.append(" ").append(release);
  }
  return fail(Errc::not_found, "release '" + name + "' is not installed in " + folder.string() +
                                   (all.empty() ? ". No release is installed there"
                                                : ". Installed releases:" + all));
}

// Returns the `mainstayd` of this tool's release. If several releases are installed, the plain
// `mainstayd` would start the newest one.
Result<fs::path> own_release(const config::Settings& environment) {
  auto installed = installed_release(environment, MAINSTAY_VERSION);
  return installed ? installed : find_daemon(environment);
}

}  // namespace

Result<fs::path> this_program() {
  std::error_code error;
  fs::path found = fs::read_symlink("/proc/self/exe", error);
  if (error)
    return fail(Errc::internal,
                "cannot find the path of the mainstay executable: " + error.message());
  return found;
}

Result<fs::path> find_daemon(const config::Settings& environment, const std::string& given) {
  if (fs::exists(given)) return fs::absolute(given);
  if (!given.empty()) return fail(Errc::not_found, given + " does not exist");
  TRY_ASSIGN(const fs::path self, this_program());
  std::istringstream folders{self.parent_path().string() + ":" + variable(environment, "PATH")};
  for (std::string folder; std::getline(folders, folder, ':');) {
    fs::path daemon = fs::path{folder} / "mainstayd";
    if (!folder.empty() && ::access(daemon.c_str(), X_OK) == 0) return daemon;
  }
  return fail(Errc::not_found,
              "cannot find mainstayd in '" + self.parent_path().string() + "' or in PATH");
}

Result<fs::path> find_release(const config::Settings& environment, const std::string& name) {
  std::error_code none;
  const bool is_path = name.find('/') != std::string::npos || fs::is_regular_file(name, none);
  TRY_ASSIGN(fs::path program, name == "this" ? own_release(environment)
                               : is_path      ? find_daemon(environment, name)
                                              : installed_release(environment, name));
  TRY_ASSIGN(const sys::Ran ran,
             sys::run_program({program.string(), "--version"}, version_wait_max));
  // `mainstayd --version` prints a version number, so its output starts with a digit.
  if (ran.exit_code != 0 || ran.output.empty() || ran.output[0] < '0' || ran.output[0] > '9')
    return fail(
        Errc::invalid_argument,
        program.string() +
            " is not a mainstayd executable. It did not print a version when run with --version");
  return program;
}

}  // namespace mainstay::tool
