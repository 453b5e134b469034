#include "runtime/tool/cli/spelling.hpp"

#include <algorithm>

#include <CLI/CLI.hpp>

#include "runtime/base/config/values.hpp"
#include "runtime/tool/cli/command_text.hpp"

namespace mainstay::tool {

namespace {

// Returns true if `word` may be a misspelling or an abbreviation of `known`. Short words are
// allowed fewer edits, because they often resemble another word by chance.
bool is_near(const std::string& word, const std::string& known) {
  const std::size_t edits_max = word.size() < 4 ? 1 : 2;
  return config::edit_distance(word, known) <= edits_max ||
         (word.size() >= 3 && known.starts_with(word));
}

// Returns a suggestion such as ". Did you mean 'status'?", with `before` in front of the suggested
// word. Returns "" if no known word is similar.
std::string meant(const std::string& word, const std::vector<std::string>& known,
                  const std::string& before) {
  const auto distance = [&word](const std::string& a, const std::string& b) {
    return config::edit_distance(word, a) < config::edit_distance(word, b);
  };
  std::vector<std::string> near;
  std::copy_if(known.begin(), known.end(), std::back_inserter(near),
               [&word](const std::string& one) { return is_near(word, one); });
  const auto best = std::min_element(near.begin(), near.end(), distance);
  return best == near.end() ? "" : ". Did you mean '" + before + *best + "'?";
}

// Returns a suggestion for a command that was typed without its group, such as ". Did you mean
// 'upgrade rollback'?".
std::string meant_below(const CLI::App& command, const std::string& word) {
  std::string found;
  for (const CLI::App* group : children_of(command))
    for (const CLI::App* child : children_of(*group))
      if (child->check_name(word))
        found += (found.empty() ? ". Did you mean '" : " or '") + path_of(*child) + "'";
  return found.empty() ? "" : found + "?";
}

// Tracks the position in the command tree while a command line is scanned.
class CommandPath {
 public:
  explicit CommandPath(const CLI::App& app) : chain_{&app} {}

  const CLI::App& command() const { return *chain_.back(); }
  bool has_commands() const { return !children().empty(); }

  // Descends into the subcommand `word`. Returns false if there is no such subcommand.
  bool enter(const std::string& word) {
    for (const CLI::App* child : children())
      if (child->check_name(word)) {
        chain_.push_back(child);
        path_ += word + " ";
        return true;
      }
    return false;
  }

  // Finds an option of the current command or of one of its parents.
  const CLI::Option* option(const std::string& name) const {
    for (const CLI::App* command : chain_)
      if (const CLI::Option* found = command->get_option_no_throw(name); found != nullptr)
        return found;
    return nullptr;
  }

  // no_command() and no_option() return the error message for an unknown word, with a suggestion.
  std::string no_command(const std::string& word) const {
    std::vector<std::string> names;
    for (const CLI::App* child : children_of(command())) {
      names.push_back(child->get_name());
      names.insert(names.end(), child->get_aliases().begin(), child->get_aliases().end());
    }
    std::string near = meant_below(command(), word);
    if (near.empty()) near = meant(word, names, path_);
    return "unknown command '" + path_ + word + "'" +
           (near.empty() ? ". Run `mainstay " + (path_.empty() ? "help --all" : path_ + "--help") +
                               "` to list the commands"
                         : near);
  }

  std::string no_option(const std::string& name) const {
    std::vector<std::string> names;
    for (const CLI::App* command : chain_)
      for (const CLI::Option* option : command->get_options())
        for (const std::string& known : option->get_lnames()) names.push_back("--" + known);
    const std::string near = meant(name, names, "");
    return "unknown option '" + name + "'" +
           (near.empty() ? ". Run `mainstay " + path_ + "--help` to list the options" : near);
  }

 private:
  std::vector<const CLI::App*> children() const {
    return command().get_subcommands([](const CLI::App*) { return true; });
  }

  std::vector<const CLI::App*> chain_;
  std::string path_;  // The commands so far, each followed by a space.
};

}  // namespace

std::string unknown_word(const CLI::App& app, const std::vector<std::string>& arguments) {
  CommandPath path{app};
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::string& word = arguments[i];
    if (word == "--") break;
    if (word.starts_with("--")) {
      const std::size_t equals = word.find('=');
      const std::string name = word.substr(0, equals);
      const CLI::Option* option = path.option(name);
      if (option == nullptr) return path.no_option(name);
      // Skip the option's value.
      if (equals == std::string::npos && option->get_items_expected_max() > 0) ++i;
    } else if (!word.starts_with("-") && path.has_commands() && !path.enter(word)) {
      return path.no_command(word);
    }
  }
  return {};
}

const CLI::App& command_named(const CLI::App& app, const std::vector<std::string>& words) {
  CommandPath path{app};
  for (const std::string& word : words)
    if (!path.enter(word)) break;
  return path.command();
}

}  // namespace mainstay::tool
