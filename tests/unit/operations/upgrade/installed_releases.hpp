// A test fixture with a node's directory and installed releases, whose daemons are shell scripts.
#pragma once

#include <cstdlib>
#include <fstream>
#include <memory>
#include <string>

#include "runtime/operations/upgrade/installation.hpp"
#include "tests/unit/net/tls/temporary_directory.hpp"

namespace mainstay::upgrade {

class InstalledReleases {
 protected:
  InstalledReleases() {
    ::setenv(starter_variable, "/usr/bin/mainstayd", 1);
    ::setenv(releases_variable, (scratch.path() / "releases").c_str(), 1);
    installation = Installation::of_process("0.9.1", scratch.path());
  }
  ~InstalledReleases() {
    ::unsetenv(starter_variable);
    ::unsetenv(releases_variable);
  }
  void install(const std::string& release, const std::string& script) const {
    const sys::Path program = program_of(scratch.path() / "releases", release);
    std::filesystem::create_directories(program.parent_path());
    std::ofstream{program} << "#!/bin/sh\n" << script << "\n";
    std::filesystem::permissions(program, std::filesystem::perms::owner_all);
  }

  fixtures::TemporaryDirectory scratch;
  // The installation as seen by a process of release 0.9.1.
  std::unique_ptr<Installation> installation;
};

}  // namespace mainstay::upgrade
