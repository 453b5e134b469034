#include "runtime/tool/cli/command_tree.hpp"

#include <functional>
#include <vector>

#include <CLI/CLI.hpp>

#include "runtime/tool/cli/command_text.hpp"

namespace mainstay::tool {

namespace {

using Visit = std::function<void(const CLI::App& command, const std::string& path)>;

// Visits the commands depth first. `path` has the form "/collection/list", and is "" for the
// program itself. A command with an alias is visited under both names.
void walk(const CLI::App& app, const std::string& path, const Visit& visit) {
  visit(app, path);
  for (const CLI::App* child : children_of(app)) {
    walk(*child, path + "/" + child->get_name(), visit);
    for (const std::string& alias : child->get_aliases())
      walk(*child, std::string{path}.append("/").append(alias), visit);
  }
}

std::string joined(const std::vector<std::string>& words) {
  std::string all;
  for (const std::string& word : words) all += (all.empty() ? "" : " ") + word;
  return all;
}

std::vector<std::string> flags_of(const CLI::App& command) {
  std::vector<std::string> flags;
  for (const CLI::Option* option : options_of(command))
    for (const std::string& name : option->get_lnames()) flags.push_back("--" + name);
  return flags;
}

// Returns the subcommands and options that the shell offers after this command.
std::string words_at(const CLI::App& command, const CLI::App& app) {
  std::vector<std::string> words;
  for (const CLI::App* child : children_of(command)) words.push_back(child->get_name());
  for (const std::string& flag : flags_of(command)) words.push_back(flag);
  if (&command != &app)
    for (const std::string& flag : flags_of(app))
      if (flag != "--help" && flag != "--version") words.push_back(flag);
  return joined(words);
}

// The parts of the completion script's `case` statements. The script first follows the typed words
// through `paths` to find the current command. If the last word is an option with a value, it
// offers that option's `choices`. Otherwise, it offers the command's words from `offers`. If
// nothing matches, it completes file names.
struct Tables {
  std::string paths;   // A pattern that matches all command paths, such as "/a|/a/b".
  std::string offers;  // One line for each command, such as '/a/b') words="…" ;;
  // One line for each option with a value, such as '/a/b --level') words="…" ;;
  std::string choices;
  std::string valued;  // Patterns for the options that take a value, such as "* --file".
};

Tables tables_of(const CLI::App& app) {
  Tables tables;
  walk(app, "", [&](const CLI::App& command, const std::string& path) {
    if (!path.empty()) tables.paths += (tables.paths.empty() ? "" : "|") + path;
    tables.offers += "    '" + path + "') words='" + words_at(command, app) + "' ;;\n";
    for (const CLI::Option* option : options_of(command)) {
      if (!takes_value(*option)) continue;
      for (const std::string& name : option->get_lnames()) {
        // A global option matches after any command, so its pattern starts with '*'.
        const std::string at = (path.empty() ? "*'" : "'" + path).append(" --" + name + "'");
        tables.choices +=
            "    " + at + ") words='" + joined(choices_of(*option)) + "'; value=1 ;;\n";
      }
    }
  });
  return tables;
}

}  // namespace

std::string bash_completion(const CLI::App& app) {
  const Tables tables = tables_of(app);
  return "# Completion of mainstay for bash: source <(mainstay completion bash)\n"
         "_mainstay() {\n"
         "  local word=\"${COMP_WORDS[COMP_CWORD]}\" at='' words='' value='' i\n"
         "  for ((i = 1; i < COMP_CWORD; i++)); do\n"
         "    case \"$at/${COMP_WORDS[i]}\" in\n"
         "    " +
         tables.paths +
         ") at=\"$at/${COMP_WORDS[i]}\" ;;\n"
         "    esac\n"
         "  done\n"
         "  case \"$at ${COMP_WORDS[COMP_CWORD-1]}\" in\n" +
         tables.choices +
         "  esac\n"
         "  [ -n \"$value\" ] || case \"$at\" in\n" +
         tables.offers +
         "  esac\n"
         "  COMPREPLY=($(compgen -W \"$words\" -- \"$word\"))\n"
         "  [ ${#COMPREPLY[@]} -gt 0 ] || COMPREPLY=($(compgen -f -- \"$word\"))\n"
         "}\n"
         "complete -F _mainstay mainstay\n";
}

std::string zsh_completion(const CLI::App& app) {
  Tables tables = tables_of(app);
  // The variable is renamed, because zsh reserves `words` for the command line.
  for (std::string* table : {&tables.offers, &tables.choices})
    for (std::size_t at = 0; (at = table->find(" words='", at)) != std::string::npos;)
      table->replace(at, 8, " offer='");
  return "#compdef mainstay\n"
         "# Completion of mainstay for zsh: save it as _mainstay in a directory of $fpath.\n"
         "_mainstay() {\n"
         "  local at='' offer='' value='' i\n"
         "  for ((i = 2; i < CURRENT; i++)); do\n"
         "    case \"$at/${words[i]}\" in\n"
         "    " +
         tables.paths +
         ") at=\"$at/${words[i]}\" ;;\n"
         "    esac\n"
         "  done\n"
         "  case \"$at ${words[CURRENT-1]}\" in\n" +
         tables.choices +
         "  esac\n"
         "  [ -n \"$value\" ] || case \"$at\" in\n" +
         tables.offers +
         "  esac\n"
         "  [ -n \"$offer\" ] && compadd -- ${=offer} || _files\n"
         "}\n"
         "_mainstay \"$@\"\n";
}

}  // namespace mainstay::tool
