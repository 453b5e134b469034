// Gives run-time access to the options in options.def, and generates the example file and the
// reference page from them.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "runtime/base/config/config.hpp"

namespace mainstay::config {

struct Option {
  std::string_view name;  // For example "api.listen".
  Kind kind;
  std::string_view default_text;
  std::string_view range;
  // Whether a change requires a restart of the node.
  bool restart;
  // The description for the help and the documentation.
  std::string_view sentence;
  // Parses `text`, checks its range and stores the value in `config`. Fails with
  // `invalid_argument`. The message does not include the option's name.
  Result<void> (*set)(Config& config, std::string_view text);
};

// Returns all options in the order of options.def.
std::span<const Option> options();
const Option* find_option(std::string_view name);
// Returns the option name that is most similar to `name`, or "" if none is similar.
std::string_view nearest_option(std::string_view name);

std::string environment_name(std::string_view option);  // For example "MAINSTAY_API_LISTEN".
std::string flag_name(std::string_view option);         // For example "--api-listen".

// These functions generate config/mainstayd.example.toml and docs/configuration.md. Tests check
// that the files match the output.
std::string example_file();
std::string options_document();

}  // namespace mainstay::config
