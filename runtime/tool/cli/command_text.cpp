#include "runtime/tool/cli/command_text.hpp"

#include <cctype>
#include <sstream>
#include <string_view>

#include <CLI/CLI.hpp>

namespace mainstay::tool {

namespace {

struct ValueName {
  std::string_view name;
  std::string_view options;  // A space-separated list.
  // The entry applies only to commands whose path starts with this prefix.
  std::string_view commands = {};
};

// The placeholders for option values in the help. The first matching entry is used. Without a
// match, a number is shown as N, and a text as the option's name in capitals.
constexpr ValueName value_names[] = {
    {"REPOSITORY", "--to", "backup"},
    {"REPOSITORY", "--from", "restore"},
    {"REPOSITORY", "--from", "drill"},
    {"RELEASE", "--from --to", "upgrade"},
    {"RELEASE", "--to", "downgrade"},
    {"POSITION", "--from --set --to", "flow"},
    {"POSITION", "--after", "ledger"},
    {"VALUE", "--from --to", "list"},
    {"KEY", "--after", "list"},
    {"FILTER", "--where", "list"},
    {"DATE", "--from --to", "orders"},
    {"ID", "--after", "conflict"},
    {"DURATION", "--hold --lease --silence", "region"},
    {"NODE", "--to", "transfer"},
    {"REVISION", "--after", "watch"},
    {"REVISION", "--before", "history"},
    {"DAYS", "--keep", "backup"},
    {"TERM", "--history", "restore"},
    {"TERM", "--history", "drill"},
    {"NAME", "--cluster", "certs"},
    {"NAME", "--cluster", "deploy"},
    {"DIRECTORY", "--output --join", "deploy"},
    {"REPOSITORY", "--backup", "deploy"},
    {"HOST", "--arbiter", "deploy"},
    {"DAYS", "--keep", "deploy"},
    {"ID", "--from-cluster", "deploy"},
    {"TIME", "--before", "purge"},
    {"DIRECTORY", "--archive", "purge"},
    {"FIELD=VALUE", "--where", "purge"},
    {"FACTOR", "--drop", "flow factors"},
    {"AGE", "--after", "flow shrink"},
    {"FIELD", "--key", "import"},
    {"NAME", "--key", "export"},
    {"ADDRESS", "--endpoint --listen --peer-endpoint"},
    {"ADDRESSES", "--region-endpoints"},
    {"COLUMNS", "--as-json --column-names"},
    {"DIMENSIONS", "--by"},
    {"DIRECTORY", "--data --keep --packages --scratch"},
    {"DURATION", "--deadline --interval --max-age --wait --wait-max --watch"},
    {"FILE", "--ca --column-table --config --definition --identity --out --output --token-file"},
    {"FILE", "--s3-ca --s3-credentials --sftp-key --sftp-known-hosts"},
    {"FILE", "--peer-ca --peer-token-file --plan-file --region-ca --region-token-file"},
    {"ID", "--cluster --history --trace"},
    {"KEY", "--before --operation --subject"},
    {"MARK", "--decimal"},
    {"NAME", "--adapter --as-region --backup --context --peer-context --this"},
    {"COLLECTION", "--read", "token"},
    {"PERCENT", "--in-time --reads"},
    {"REGION", "--s3-region"},
    {"RELEASE", "--other-daemon"},
    {"REPOSITORY", "--evidence"},
    {"SIZE", "--unpacked-max"},
    {"SEED", "--replay --seed"},
    {"TIME", "--at --expires --since --until"},
    {"TYPE", "--content-type"},
    {"URL", "--s3-endpoint --s3-proxy"},
    {"PROFILE", "--s3-profile"},
    {"STYLE", "--s3-addressing"},
    {"TIME", "--s3-as-of"},
    {"VERSION", "--message-version"},
};

std::string in_capitals(std::string name) {
  for (char& c : name)
    c = c == '_' ? '-' : static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return name;
}

std::string value_name_of(const CLI::App& command, const CLI::Option& option) {
  const std::string& name = option.get_lnames().front();
  for (const ValueName& known : value_names)
    if (path_of(command).starts_with(known.commands) &&
        (" " + std::string{known.options} + " ").find(" --" + name + " ") != std::string::npos)
      return std::string{known.name};
  return option.get_type_name().starts_with("TEXT") ? in_capitals(name) : "N";
}

// Describes the option's range, which it parses from a CLI11 type name such as "UINT:INT in [1 -
// 1000]". A maximum of 19 or more digits is only the limit of a 64-bit integer, and is omitted.
std::string range_of(const CLI::Option& option) {
  constexpr std::size_t unlimited_digits = 19;
  const std::string type = option.get_type_name();
  const std::size_t open = type.find('['), dash = type.find(" - "), close = type.find(']');
  if (open == std::string::npos || dash == std::string::npos) return {};
  const std::string least = type.substr(open + 1, dash - open - 1);
  const std::string most = type.substr(dash + 3, close - dash - 3);
  return most.size() >= unlimited_digits ? " Minimum: " + least + "."
                                         : " Range: " + least + " to " + most + ".";
}

}  // namespace

std::vector<const CLI::App*> children_of(const CLI::App& command) {
  return command.get_subcommands([](const CLI::App* child) { return !child->get_group().empty(); });
}

std::vector<const CLI::Option*> options_of(const CLI::App& command) {
  return command.get_options(
      [](const CLI::Option* option) { return !option->get_group().empty(); });
}

const CLI::App& chosen_in(const CLI::App& app) {
  const auto chosen = app.get_subcommands();
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): No caller passes a temporary.
  return chosen.empty() ? app : chosen_in(*chosen.front());
}

std::string path_of(const CLI::App& command) {
  if (command.get_parent() == nullptr) return {};
  const std::string above = path_of(*command.get_parent());
  return above.empty() ? command.get_name() : above + " " + command.get_name();
}

std::string name_of(const CLI::App& command) {
  return command.get_parent() == nullptr ? "mainstay" : "mainstay " + path_of(command);
}

std::string usage_of(const CLI::App& command) {
  if (!children_of(command).empty()) return name_of(command) + " COMMAND [OPTIONS]";
  std::string usage = name_of(command);
  bool has_optional = false;
  for (const CLI::Option* option : options_of(command)) {
    if (option->get_required())
      usage += " " + label_of(command, *option);
    else if (option->get_positional())
      usage += " [" + label_of(command, *option) + "]";
    else if (option != command.get_help_ptr())
      has_optional = true;
  }
  return has_optional ? usage + " [OPTIONS]" : usage;
}

std::string summary_of(const CLI::App& command) {
  const std::string text = command.get_description();
  const std::size_t end = text.find(". ");
  return end == std::string::npos ? text : text.substr(0, end + 1);
}

std::string description_of(const CLI::App& command) {
  std::string text = command.get_description();
  for (const std::string& alias : command.get_aliases())
    text += " Alias: `" + name_of(*command.get_parent()) + " " + alias + "`.";
  return text;
}

bool takes_value(const CLI::Option& option) {
  return option.get_items_expected_max() > 0;
}

// The choices are parsed from a CLI11 type name such as "TEXT:{linearizable,local}".
std::vector<std::string> choices_of(const CLI::Option& option) {
  const std::string type = option.get_type_name();
  const std::size_t open = type.find('{'), close = type.rfind('}');
  std::vector<std::string> words;
  if (open == std::string::npos || close == std::string::npos) return words;
  std::istringstream list{type.substr(open + 1, close - open - 1)};
  for (std::string word; std::getline(list, word, ',');) words.push_back(word);
  return words;
}

std::string label_of(const CLI::App& command, const CLI::Option& option) {
  if (option.get_positional())
    return in_capitals(option.get_single_name()) +
           (option.get_items_expected_max() > 1 ? "..." : "");
  std::string label = "--" + option.get_lnames().front();
  if (!option.get_snames().empty()) label = "-" + option.get_snames().front() + ", " + label;
  return takes_value(option) ? label + " " + value_name_of(command, option) : label;
}

std::string description_of(const CLI::Option& option) {
  std::string text = option.get_description();
  if (const auto choices = choices_of(option); !choices.empty())
    text += " Values: " + CLI::detail::join(choices, ", ") + ".";
  text += range_of(option);
  if (takes_value(option) && !option.get_default_str().empty())
    text += " Default: `" + option.get_default_str() + "`.";
  if (option.get_required() && !option.get_positional()) text += " Required.";
  for (std::size_t i = 1; i < option.get_lnames().size(); ++i)
    text += " Alias: --" + option.get_lnames()[i] + ".";
  return text;
}

std::string wrapped(const std::string& text, std::size_t indent, std::size_t columns) {
  std::istringstream words{text};
  std::string lines;
  std::size_t column = indent;
  for (std::string word; words >> word;) {
    if (column > indent) {
      const bool fits = column + 1 + word.size() <= columns;
      lines += fits ? " " : "\n" + std::string(indent, ' ');
      column = fits ? column + 1 : indent;
    }
    lines += word;
    column += word.size();
  }
  return lines;
}

}  // namespace mainstay::tool
