// The configuration of a node. It is an immutable value that is assembled from a file, the
// environment and flags, and then validated as a whole.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "runtime/base/config/values.hpp"

namespace mainstay::config {

// Has one member for each option in options.def. Sizes are in bytes.
struct Config {
#define X(field, name, kind, default_text, range, restart, sentence) \
  ValueOf<Kind::kind>::Type field{};
#include "runtime/base/config/options.def"
#undef X

  // Checks required options and the rules that involve several options. Fails with
  // `invalid_argument`, and the message has one line for each problem.
  Result<void> validate() const;
  // Returns one warning for each setting that is valid but risky.
  std::vector<std::string> warnings() const;

  // These two functions return the addresses that the node advertises. They use the `advertise`
  // option if it is set, then this node's entry in cluster.peers, and finally the listen address.
  std::string peer_address() const;
  std::string api_address() const;
  std::string display_name() const;

  bool operator==(const Config&) const = default;
};

using Settings = std::vector<std::pair<std::string, std::string>>;

// The sources of the settings. Flags override the environment, which overrides the file, which
// overrides the defaults.
struct Sources {
  Settings flags;         // Pairs of option name, such as "api.listen", and value.
  Settings environment;   // Variables whose names do not start with MAINSTAY_ are ignored.
  std::string file_name;  // Used in messages. Empty if there is no file.
  std::string file_text;  // The content of the TOML file.
};

struct Loaded {
  Config config;
  // Config::warnings(), and a warning for each MAINSTAY_ variable that matches no option.
  std::vector<std::string> warnings;
};

// Builds and validates the configuration. Fails with `invalid_argument`. The message has one line
// for each problem, with its file and line. For a misspelled option it suggests the closest name.
Result<Loaded> load(const Sources& sources);

// Returns the default configuration with the given node.id, for tests and examples.
Config default_config(NodeId node);

}  // namespace mainstay::config
