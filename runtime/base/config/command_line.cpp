#include "runtime/base/config/command_line.hpp"

#include <algorithm>
#include <fstream>
#include <map>
#include <sstream>

#include <CLI/CLI.hpp>
#include <unistd.h>

#include "runtime/base/config/options.hpp"
#include "runtime/base/config/toml.hpp"

namespace mainstay::config {

namespace {

Result<std::string> read_file(const std::string& name) {
  std::ifstream file{name, std::ios::binary};
  std::ostringstream text;
  if (file && file.peek() == std::ifstream::traits_type::eof() && !file.bad())
    return fail(Errc::invalid_argument, name +
                                            ": the configuration file is empty. To print an "
                                            "example, run `mainstayd --example-config`");
  // Opening a directory succeeds, so the read must be checked too.
  if (!file || !(text << file.rdbuf()))
    return fail(Errc::invalid_argument, name + ": cannot read the configuration file");
  return std::move(text).str();
}

Invocation failed(const Error& error) {
  Invocation invocation;
  invocation.output = error.message + "\n";
  invocation.exit_code = exit_code_of(error.code);
  return invocation;
}

std::string help_of(const Option& option) {
  std::string text{option.sentence};
  if (!option.range.empty()) text += " Range: " + std::string{option.range} + ".";
  if (!option.default_text.empty()) text += " Default: " + std::string{option.default_text} + ".";
  return text;
}

std::string value_of(const Settings& settings, std::string_view wanted) {
  for (const auto& [name, value] : settings)
    if (name == wanted) return value;
  return {};
}

Result<Sources> sources_of(std::string file_name, const Settings& environment, Settings flags) {
  Sources sources;
  sources.flags = std::move(flags);
  sources.environment = environment;
  if (file_name.empty()) file_name = value_of(environment, "MAINSTAY_CONFIG");
  if (!file_name.empty()) {
    TRY_ASSIGN(sources.file_text, read_file(file_name));
    sources.file_name = file_name;
  }
  return sources;
}

// Returns the configured data directory, even if other settings are invalid.
std::string data_directory_in(const Sources& sources) {
  constexpr std::string_view option = "data.directory";
  const auto settings = read_toml(sources.file_name, sources.file_text);
  if (!settings) return {};
  std::string directory = value_of(sources.flags, option);
  if (directory.empty()) directory = value_of(sources.environment, environment_name(option));
  for (const FileSetting& setting : *settings)
    if (directory.empty() && setting.name == option) directory = setting.text;
  return directory.empty() ? default_config(NodeId{}).data_directory : directory;
}

}  // namespace

Invocation parse_command_line(const std::vector<std::string>& arguments,
                              const Settings& environment, const std::string& version) {
  CLI::App app{"Run a node of a Mainstay cluster.", "mainstayd"};
  std::string file_name;
  bool check_only = false;
  bool rehearse = false;
  bool print_example = false;
  app.add_option(
      "--config", file_name,
      "Read the configuration from this TOML file. Environment variable: MAINSTAY_CONFIG.");
  app.add_flag("--check-config", check_only,
               "Check the configuration and the files that it refers to, then exit.");
  app.add_flag("--rehearse", rehearse,
               "Test this release on a copy of a node's data, then exit. An upgrade prepares the "
               "copy and runs this test automatically.");
  app.add_flag("--example-config", print_example,
               "Print an example configuration file with comments, then exit.");
  app.set_version_flag("--version", version);
  std::map<std::string_view, std::string> values;
  for (const Option& option : options())
    app.add_option(flag_name(option.name), values[option.name], help_of(option))
        ->type_name(std::string{to_string(option.kind)})
        ->group(
            "Settings (you can also set them in the configuration file or as MAINSTAY_<OPTION> "
            "environment variables)");
  // CLI11 expects the arguments in reverse order.
  std::vector<std::string> reversed{arguments.rbegin(), arguments.rend()};
  try {
    app.parse(reversed);
  } catch (const CLI::ParseError& error) {
    std::ostringstream out, err;
    const int code = app.exit(error, out, err);
    Invocation invocation;
    invocation.output = code == 0 ? out.str() : err.str();
    invocation.exit_code = code == 0 ? 0 : exit_code_of(Errc::invalid_argument);
    return invocation;
  }
  Invocation invocation;
  if (print_example) {
    invocation.output = example_file();
    return invocation;
  }
  Settings flags;
  for (const Option& option : options())
    if (app.count(flag_name(option.name)) > 0) flags.emplace_back(option.name, values[option.name]);
  const auto sources = sources_of(file_name, environment, std::move(flags));
  if (!sources) return failed(sources.error());
  if (auto loaded = load(*sources)) {
    invocation.run = true;
    invocation.loaded = std::move(*loaded);
  } else {
    invocation = failed(loaded.error());
  }
  invocation.check = check_only;
  invocation.rehearse = rehearse;
  invocation.file = sources->file_name;
  invocation.data_directory = data_directory_in(*sources);
  return invocation;
}

Settings process_environment() {
  Settings settings;
  for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
    const std::string text{*entry};
    const auto equals = text.find('=');
    if (equals != std::string::npos)
      settings.emplace_back(text.substr(0, equals), text.substr(equals + 1));
  }
  return settings;
}

}  // namespace mainstay::config
