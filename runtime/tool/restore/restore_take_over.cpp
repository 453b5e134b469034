// restore take-over: what rests since a restore goes on.
#include "runtime/tool/restore/restore_take_over.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/cluster/backups.hpp"
#include "runtime/http/target.hpp"
#include "runtime/integration/hub/doubt.hpp"
#include "runtime/placement/pause.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/upgrade/plan.hpp"

namespace mainstay::tool {

namespace {

using Names = std::vector<std::string>;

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

// Those that rest since a restore, not those that people paused.
Result<Names> resting(Run& run, const placement::Tables& tables) {
  Names names;
  TRY(each_item(run, "/v1/" + std::string{tables.many}, tables.many, "",
                [&](const json::Value& item) {
                  if (text_of(item, "paused_by") == placement::by_restore)
                    names.push_back(text_of(item, tables.one));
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

json::Value list_of(const Names& names) {
  json::Array list;
  for (const std::string& name : names) list.push_back(text(name));
  return json::Value::array(std::move(list));
}

std::string listed(const Names& names) {
  return names.empty() ? "none" : fmt::format("{}", fmt::join(names, ", "));
}

Result<int> take_over(Run& run, const Names& wanted) {
  TRY_ASSIGN(Names adapters, resting(run, placement::adapters));
  TRY_ASSIGN(const Names services, resting(run, placement::services));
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
  const json::Value resumed =
      json::Value::object({{"adapters", list_of(adapters)}, {"services", list_of(services)}});
  if (adapters.empty() && services.empty()) {
    const std::string why = "no adapter or service is paused because of a restore";
    return run.plan ? tell_plan(run, "resume nothing: " + why)
                    : print(run, resumed, "nothing to resume: " + why);
  }
  if (run.plan) return tell_plan(run, "resume " + what);
  TRY(resume(run, placement::services, services));
  TRY(resume(run, placement::adapters, adapters));
  const char* verifying =
      "\nThe adapters are now verifying after the restore. They check the external systems before "
      "they send an operation. Run `mainstay flow status` to follow them.";
  return print(run, resumed, "these go on: " + what + (adapters.empty() ? "" : verifying));
}

// An upgrade of the saved cluster would take the new nodes to its releases.
std::vector<record::Action> forget_upgrade(const record::StateReader& view) {
  if (!record::find_value(view, upgrade::rows, upgrade::plan_key)) return {};
  return {record::remove_action(upgrade::rows, upgrade::plan_key)};
}

}  // namespace

DefinedNames defined_on_host(const config::Config& config) {
  return {definitions_in(config.adapters_directory), definitions_in(config.services_directory)};
}

std::vector<record::Action> rest_everything(const record::StateReader& view, DefinedNames defined) {
  std::vector<record::Action> all;
  const auto add = [&all](std::vector<record::Action> more) {
    std::move(more.begin(), more.end(), std::back_inserter(all));
  };
  // Without its collection nothing of a kind ever ran.
  if (view.find_collection(placement::adapters.placed)) {
    defined.adapters.merge(placement::defined_in(view, placement::adapters));
    add(placement::pause_all(view, placement::adapters, defined.adapters));
    add(integration::begin_doubt(view, defined.adapters));
  }
  if (view.find_collection(placement::services.placed)) {
    defined.services.merge(placement::defined_in(view, placement::services));
    add(placement::pause_all(view, placement::services, defined.services));
  }
  add(forget_upgrade(view));
  return all;
}

std::vector<record::Action> forget_peer_state(const record::StateReader& view) {
  std::vector<record::Action> all = forget_upgrade(view);
  for (const auto& declared : cluster::backups::collections())
    record::scan_rows(view, declared.first, "", [&](std::string_view key, const json::Value&) {
      all.push_back(record::remove_action(declared.first, std::string{key}));
      return true;
    });
  return all;
}

std::vector<std::string> left_running(const record::StateReader& view, DefinedNames planned,
                                      const DefinedNames& on_host) {
  planned.adapters.merge(placement::defined_in(view, placement::adapters));
  planned.services.merge(placement::defined_in(view, placement::services));
  Names names;
  std::ranges::set_difference(on_host.adapters, planned.adapters, std::back_inserter(names));
  std::ranges::set_difference(on_host.services, planned.services, std::back_inserter(names));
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
