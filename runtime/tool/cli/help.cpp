#include "runtime/tool/cli/help.hpp"

#include <algorithm>
#include <map>
#include <span>
#include <sstream>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include "runtime/tool/cli/command_text.hpp"
#include "runtime/tool/cli/examples.hpp"

namespace mainstay::tool {

namespace {

constexpr std::size_t help_columns = 100;
constexpr std::size_t reference_columns = 120;
// The reference describes a parameter only once if at least this many commands share it.
constexpr int shared_commands_min = 3;

// A group of top-level commands under one heading of the help and the reference.
struct Task {
  const char* title;
  const char* commands;  // A space-separated list.
};

// A test checks that each top-level command is listed here.
constexpr Task tasks[] = {
    {"Monitor and troubleshoot", "status doctor alerts events sla time metrics debug"},
    {"Read and write data",
     "collection get put patch delete list history watch txn ledger op operation import export"},
    {"Answer daily questions", "stock orders recall search"},
    {"Remove old or personal data", "purge erase"},
    {"Run your own code", "actor"},
    {"Integrate external systems", "adapter flow map"},
    {"Manage the cluster", "deploy member transfer drain retention can-stop restart service"},
    {"Manage access", "whoami token certs audit"},
    {"Back up and restore", "backup restore drill"},
    {"Replicate between two regions", "region conflict"},
    {"Upgrade and downgrade", "upgrade downgrade"},
    {"Test a cluster", "demo bench torture"},
    {"Get help", "help version completion"},
};

// The commands that `mainstay --help` shows.
constexpr Task everyday_tasks[] = {
    {"Monitor and troubleshoot", "status doctor events"},
    {"Read and write data", "collection get put list import export"},
    {"Run adapters and your own code", "flow actor service"},
    {"Manage the cluster", "deploy restart upgrade region token"},
    {"Back up and restore", "backup restore drill"},
    {"Try Mainstay", "demo"},
};

constexpr const char* exit_codes =
    "Exit codes: 0 success, 2 invalid usage, 3 not found, 4 conflict, 5 busy or not ready, 6 "
    "outcome unknown, 7 access denied or rejected, 1 any other error.";

using CommandList = std::vector<const CLI::App*>;
// Each row has a label and a description.
using Rows = std::vector<std::pair<std::string, std::string>>;

CommandList commands_of(const CLI::App& app, const Task& task) {
  CommandList commands;
  std::istringstream names{task.commands};
  for (std::string name; names >> name;) commands.push_back(app.get_subcommand(name));
  return commands;
}

// --- the help ---

std::string section(const std::string& title, const Rows& rows, std::size_t width_min = 0) {
  if (rows.empty()) return {};
  std::size_t width = width_min;
  for (const auto& [label, description] : rows) width = std::max(width, label.size());
  std::string text = "\n" + title + ":\n";
  for (const auto& [label, description] : rows)
    text += "  " + label + std::string(width - label.size() + 2, ' ') +
            wrapped(description, width + 4, help_columns) + "\n";
  return text;
}

Rows rows_of(const CommandList& commands) {
  Rows rows;
  for (const CLI::App* command : commands)
    rows.emplace_back(command->get_name(), summary_of(*command));
  return rows;
}

// Returns the rows for the command's arguments if `positional` is true, and otherwise for its
// options. Only the top-level help lists --help.
Rows rows_of(const CLI::App& command, bool positional) {
  Rows rows;
  for (const CLI::Option* option : options_of(command))
    if (option->get_positional() == positional &&
        (option != command.get_help_ptr() || command.get_parent() == nullptr))
      rows.emplace_back(label_of(command, *option), description_of(*option));
  return rows;
}

std::string head_of(const CLI::App& command) {
  return "Usage: " + usage_of(command) + "\n\n" +
         wrapped(description_of(command), 0, help_columns) + "\n";
}

std::string overview_of(const CLI::App& app, std::span<const Task> shown) {
  std::size_t width = 0;
  for (const CLI::App* command : children_of(app))
    width = std::max(width, command->get_name().size());
  std::string text = head_of(app);
  for (const Task& task : shown)
    text += section(task.title, rows_of(commands_of(app, task)), width);
  return text + section("Global options", rows_of(app, false)) + "\n" +
         wrapped(exit_codes, 0, help_columns) +
         "\n\nRun `mainstay help COMMAND` to see the options and examples of a command.\n";
}

// Returns the command's own examples, followed by the first example of each subcommand.
std::string examples_section(const CLI::App& command) {
  std::vector<std::string> examples = examples_of(path_of(command));
  for (const CLI::App* child : children_of(command))
    if (const auto own = examples_of(path_of(*child)); !own.empty())
      examples.push_back(own.front());
  if (examples.empty()) return {};
  std::string text = examples.size() == 1 ? "\nExample:\n" : "\nExamples:\n";
  for (const std::string& example : examples) text += "  " + example + "\n";
  return text;
}

// --- the reference ---

// Puts the names of options into code spans.
std::string as_markdown(const std::string& text) {
  std::string result;
  bool in_code = false;
  for (std::size_t at = 0; at < text.size();) {
    if (!in_code && text.compare(at, 2, "--") == 0) {
      const std::size_t end = std::min(
          text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-", at), text.size());
      result += "`" + text.substr(at, end - at) + "`";
      at = end;
      continue;
    }
    if (text[at] == '`') in_code = !in_code;
    result += text[at++];
  }
  return result;
}

std::string bullets_of(const Rows& rows) {
  std::string text = rows.empty() ? "" : "\n";
  for (const auto& [label, description] : rows)
    text += "- `" + label + "`: " + as_markdown(description) + "\n";
  return text;
}

// Returns the rows for the arguments, followed by the rows for the options.
Rows parameters_of(const CLI::App& command) {
  Rows rows = rows_of(command, true);
  for (const auto& row : rows_of(command, false)) rows.push_back(row);
  return rows;
}

// Returns the parameters that several commands describe in the same words. Each label occurs only
// once, with its most frequent description.
Rows shared_parameters_of(const CommandList& commands) {
  std::map<Rows::value_type, int> uses;
  for (const CLI::App* command : commands)
    for (const auto& row : parameters_of(*command)) ++uses[row];
  Rows shared;
  // The map is sorted by label, so the descriptions of one label are adjacent.
  for (const auto& [row, count] : uses) {
    if (count < shared_commands_min) continue;
    if (shared.empty() || shared.back().first != row.first)
      shared.push_back(row);
    else if (count > uses.at(shared.back()))
      shared.back() = row;
  }
  return shared;
}

// Formats the command's own parameters, followed by the names of its shared options.
std::string parameters_section(const CLI::App& command, const Rows& shared) {
  Rows own;
  std::string names;
  for (const auto& row : parameters_of(command)) {
    if (std::ranges::find(shared, row) == shared.end())
      own.push_back(row);
    else if (row.first.starts_with('-'))
      names += (names.empty() ? "`" : ", `") + row.first.substr(0, row.first.find(' ')) + "`";
  }
  if (names.empty()) return bullets_of(own);
  return bullets_of(own) + "\n" +
         wrapped("[Shared options](#shared-options): " + names, 0, reference_columns) + "\n";
}

std::string entry_of(const CLI::App& command, const Rows& shared) {
  const std::string name = name_of(command);
  const std::string usage = usage_of(command);
  std::string text = "\n### " + name + "\n\n" +
                     wrapped(as_markdown(description_of(command)), 0, reference_columns) + "\n";
  if (usage != name && usage != name + " [OPTIONS]") text += "\nUsage: `" + usage + "`\n";
  return text + parameters_section(command, shared);
}

// Returns the runnable commands, which are the commands without subcommands.
CommandList leaves_of(const CommandList& commands) {
  CommandList leaves;
  for (const CLI::App* command : commands) {
    const CommandList below = leaves_of(children_of(*command));
    if (below.empty()) leaves.push_back(command);
    leaves.insert(leaves.end(), below.begin(), below.end());
  }
  return leaves;
}

}  // namespace

std::string help_of(const CLI::App& command) {
  if (command.get_parent() == nullptr)
    return overview_of(command, everyday_tasks) +
           "These are the everyday commands. Run `mainstay help --all` to see all commands.\n";
  return head_of(command) + section("Commands", rows_of(children_of(command))) +
         section("Arguments", rows_of(command, true)) +
         section("Options", rows_of(command, false)) + examples_section(command) +
         "\nRun `mainstay help` to see the global options, such as --endpoint and --json.\n";
}

std::string complete_help_of(const CLI::App& app) {
  return overview_of(app, tasks);
}

std::string reference_of(const CLI::App& app) {
  std::string text = "## Global options\n\nEvery command accepts these options.\n" +
                     bullets_of(rows_of(app, false));
  const Rows shared = shared_parameters_of(leaves_of(children_of(app)));
  text +=
      "\n## Shared options\n\nThese descriptions apply wherever a command names an option or an "
      "argument without describing it.\n" +
      bullets_of(shared);
  for (const Task& task : tasks) {
    text += std::string{"\n## "} + task.title + "\n";
    for (const CLI::App* command : leaves_of(commands_of(app, task)))
      text += entry_of(*command, shared);
  }
  return text;
}

}  // namespace mainstay::tool
