// The command `mainstay restore resume` (alias `take-over`) resumes the adapters and services that
// a restore has paused. `run.plan` is true in a dry run.
#include "runtime/tool/restore/restore_take_over.hpp"

#include <algorithm>
#include <filesystem>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/cluster/placement/pause.hpp"
#include "runtime/net/http/target.hpp"

namespace mainstay::tool {

namespace {

using Names = std::vector<std::string>;

// Returns the names of the *.toml files in `directory`, without the extension. It skips files whose
// names are not valid adapter or service names.
std::set<std::string> definitions_in(const std::string& directory) {
  std::set<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator at{directory, error}, end; !error && at != end;
       at.increment(error)) {
    const std::string name = at->path().stem();
    const bool is_name =
        name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") == std::string::npos;
    if (at->path().extension() == ".toml" && is_name) names.insert(name);
  }
  return names;
}

// Returns the names of the adapters or services that a restore paused. Any others that are paused
// stay paused, and are named in a notice. `tables` selects the kind: `tables.one` is "adapter" or
// "service", and `tables.many` is its plural.
Result<Names> paused_by_restore(Run& run, const placement::Tables& tables) {
  Names names;
  TRY(each_item(
      run, "/v1/" + std::string{tables.many}, tables.many, "", [&](const json::Value& item) {
        if (text_of(item, "paused_by") == placement::by_restore)
          names.push_back(text_of(item, tables.one));
        else if (json::flag_at(item, "paused"))
          print_notice(run,
                       fmt::format("{} '{}' stays paused, because the restore did not pause it",
                                   tables.one, text_of(item, tables.one)));
        return true;
      }));
  return names;
}

Result<void> resume(Run& run, const placement::Tables& tables, const Names& names) {
  for (const std::string& name : names)
    TRY(send_write(run, {http::Method::post, "/v1/" + std::string{tables.many} + "/" +
                                                 http::percent_encode(name) + "/resume"}));
  return {};
}

json::Value json_list_of(const Names& names) {
  json::Array list;
  for (const std::string& name : names) list.push_back(text(name));
  return json::Value::array(std::move(list));
}

std::string listed(const Names& names) {
  return names.empty() ? "none" : fmt::format("{}", fmt::join(names, ", "));
}

// Resumes the adapters in `wanted`, or all that a restore paused if `wanted` is empty. It always
// resumes the services that a restore paused.
Result<int> take_over(Run& run, const Names& wanted) {
  TRY_ASSIGN(Names adapters, paused_by_restore(run, placement::adapters));
  TRY_ASSIGN(const Names services, paused_by_restore(run, placement::services));
  for (const std::string& name : wanted)
    if (std::find(adapters.begin(), adapters.end(), name) == adapters.end())
      return fail(
          Errc::not_found,
          "cannot resume '" + name +
              "': it is not one of the adapters that a restore paused. Those adapters are: " +
              listed(adapters));
  if (!wanted.empty()) adapters = wanted;
  const std::string what =
      fmt::format("adapters: {}; services: {}", listed(adapters), listed(services));
  const json::Value resumed = json::Value::object(
      {{"adapters", json_list_of(adapters)}, {"services", json_list_of(services)}});
  if (adapters.empty() && services.empty()) {
    const std::string why = "no adapter or service is paused because of a restore";
    return run.plan ? print_plan(run, "resume nothing: " + why)
                    : print(run, resumed, "nothing to resume: " + why);
  }
  if (run.plan) return print_plan(run, "resume " + what);
  TRY(resume(run, placement::services, services));
  TRY(resume(run, placement::adapters, adapters));
  const char* verifying =
      "\nThe adapters are now verifying after the restore. They check the external systems before "
      "they send an operation. Run `mainstay flow status` to follow them.";
  return print(run, resumed, "these go on: " + what + (adapters.empty() ? "" : verifying));
}

}  // namespace

backup::DefinedNames defined_on_host(const config::Config& config) {
  backup::DefinedNames names{definitions_in(config.adapters_directory),
                             definitions_in(config.services_directory)};
  if (!config.services_directory.empty())
    names.services.merge(definitions_in(config.services_directory + "/actors"));
  return names;
}

void add_take_over_command(CLI::App& restore, Run& run) {
  const auto adapters = std::make_shared<Names>();
  CLI::App* command = restore.add_subcommand(
      "resume",
      "Resume the adapters and services that a restore paused. Make sure first that the old site "
      "is shut down. Otherwise, the external systems receive messages from both sites.");
  command->alias("take-over");
  command->add_option("adapter", *adapters,
                      "Names of the adapters to resume. Default: all adapters. The command always "
                      "resumes the services too.");
  add_plan(run, command);
  on(run, command, [&run, adapters] { return take_over(run, *adapters); });
}

}  // namespace mainstay::tool
