// The `mainstay region` commands, which pair two clusters, monitor their link and fail over between
// them. The tool only sends requests. The nodes plan and validate every action. `run.plan` is true
// in a dry run.
//
// The "peer" is the other region. A "home" is a region's exclusive right to write to certain
// collections, and a region needs a valid "lease" to use it.
#include <algorithm>
#include <ostream>

#include <fmt/format.h>

#include "runtime/base/config/values.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/tool/cluster/safe_stop.hpp"
#include "runtime/tool/planned_action.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/region/region_compare.hpp"

namespace mainstay::tool {

namespace {

struct RegionOptions {
  std::string region, own_name, collection, operation;
  std::string hold, lease, silence;
  std::uint64_t seconds = 600;
  std::uint64_t after = 0;
  bool back = false, peer_is_stopped = false;
};
using RegionOptionsPtr = std::shared_ptr<RegionOptions>;

Result<int> show_region(Run& run) {
  auto document = get_region(run);
  // Errors that share the exit code of `busy` mean that the cluster is temporarily unavailable, for
  // example without a quorum. A node can then still return its local status, which may be stale.
  const bool is_current =
      document || exit_code_of(document.error().code) != exit_code_of(Errc::busy);
  if (!is_current) {
    const std::string why = document.error().message;
    TRY_ASSIGN(document, get_region(run, "?level=local"));
    print_notice(run, "this status may be out of date: " + why);
  }
  TRY(document);
  print(run, *document, region_screen(*document));
  const bool is_healthy = !flag_at(*document, "paired") || flag_at(*document, "healthy");
  return is_current && is_healthy ? 0 : exit_code_of(Errc::not_ready);
}

// Waits until the nodes have fresh information about the other region. They validate an action
// against the last message from that region, which can be seconds old.
//
// The wait ends when that region has acknowledged the current revision, and at the latest after one
// lease. If the link is not up, or that region's definitions or code do not match, the wait lasts
// at least a third of the lease, in case the problem is about to disappear.
Result<void> await_news_of_peer(Run& run) {
  TRY_ASSIGN(const json::Value first, get_region(run));
  const json::Value* lease = first.find("lease");
  if (lease == nullptr) return {};
  const Millis longest{number_at(*lease, "duration_ms")};
  TRY(poll_until(run, longest, [&](Millis passed) -> Result<bool> {
    TRY_ASSIGN(const json::Value now, get_region(run));
    const json::Value* link = now.find("link");
    if (link == nullptr) return true;
    const bool lacks_definitions =
        std::ranges::any_of(items_at(now, "problems"), [](const json::Value& problem) {
          return text_of(problem, "code") == "region-definitions-missing" ||
                 text_of(problem, "code") == "region-code-differs";
        });
    if (text_of(*link, "state") != "up") return passed >= longest / 3;
    return number_at(*link, "acknowledged") >= number_at(first, "revision") &&
           (!lacks_definitions || passed >= longest / 3);
  }));
  return {};
}

// Sends an action to /v1/region/`path`. Before an action that moves homes, it waits for fresh
// information about the peer.
Result<int> act_on_region(Run& run, const RegionOptions& options, http::Method method,
                          const std::string& path, const json::Value& body) {
  if (!run.plan && (path == "hand-over" || path.starts_with("homes/")))
    TRY(await_news_of_peer(run));
  return run_planned_action(run, {.method = method,
                                  .target = "/v1/region/" + path,
                                  .body = method == http::Method::remove ? "" : json::to_text(body),
                                  .operation = options.operation});
}

// Parses a duration option and stores it in `field` as milliseconds. Does nothing if the option was
// omitted. The unit "d" for days is accepted too.
Result<void> set_region_duration(json::Value& body, const char* field, const char* option,
                                 const std::string& given) {
  if (given.empty()) return {};
  // parse_duration() has no days, so the number is parsed as hours and multiplied by 24.
  const bool in_days = given.ends_with('d');
  const auto length =
      config::parse_duration(in_days ? given.substr(0, given.size() - 1) + "h" : given);
  if (!length || *length > std::chrono::years{100})
    return fail(Errc::invalid_argument,
                fmt::format("{}: '{}' is not a valid duration. Give a number with a unit, such as "
                            "30s, 12h or 7d",
                            option, given));
  body.set(field, number(length->count() * (in_days ? 24 : 1)));
  return {};
}

Result<int> add_peer_region(Run& run, const RegionOptions& options) {
  json::Value body =
      json::Value::object({{"peer", text(options.region)}, {"this", text(options.own_name)}});
  TRY(set_region_duration(body, "hold_ms", "--hold", options.hold));
  TRY(set_region_duration(body, "lease_ms", "--lease", options.lease));
  TRY(set_region_duration(body, "silence_ms", "--silence", options.silence));
  return act_on_region(run, options, http::Method::post, "peer", body);
}

Result<int> set_region_times(Run& run, const RegionOptions& options) {
  json::Value body = json::Value::object();
  TRY(set_region_duration(body, "lease_ms", "--lease", options.lease));
  TRY(set_region_duration(body, "silence_ms", "--silence", options.silence));
  return act_on_region(run, options, http::Method::post, "times", body);
}

Result<int> take_over_region(Run& run, const RegionOptions& options) {
  if (!options.peer_is_stopped && !run.plan)
    return fail(Errc::invalid_argument,
                "a take-over is safe only if all nodes of the other region are stopped. Otherwise, "
                "external systems may receive messages twice. Make sure of that, then add "
                "--peer-is-stopped");
  return act_on_region(run, options, http::Method::post, "take-over",
                       json::Value::object({{"peer_is_stopped", json::Value::boolean(true)}}));
}

Result<int> export_unsent(Run& run, const RegionOptions& options) {
  std::string target = "/v1/region/unsent?limit=1000";
  if (options.after != 0) target += "&since=" + std::to_string(options.after);
  std::uint64_t count = 0, declarations = 0;
  std::vector<std::string> revoked;
  TRY(each_item(run, target, "records", "", [&](const json::Value& record) {
    const std::string collection{text_of(record, "collection")};
    if (collection == "_collections") ++declarations;
    if (collection == "_tokens" && flag_at(record, "deleted"))
      revoked.emplace_back(text_of(record, "key"));
    run.world.out << json::to_text(record) << "\n";
    ++count;
    return true;
  }));
  print_notice(run, "exported " + count_text(count, "record") +
                        " that the other region has not acknowledged");
  // Reads the flag `may_lack_deletions`. each_item() passes on only the records, so the first page
  // is requested again.
  TRY_ASSIGN(const json::Value page, run.get(target));
  if (flag_at(page, "may_lack_deletions"))
    print_notice(run,
                 "the export may be incomplete, because older deletions and token revocations have "
                 "expired. Compare the keys of both regions with `mainstay list` and `mainstay "
                 "token list` before you discard this region's data");
  if (declarations != 0)
    print_notice(run, "the export includes " + count_text(declarations, "declaration") +
                          ", in the lines of the collection _collections");
  for (const std::string& id : revoked)
    print_notice(run, fmt::format("token {0} was revoked here, but may still work in the other "
                                  "region. Run `mainstay token revoke {0}` there",
                                  id));
  return 0;
}

// Adds a subcommand that posts the result of `body` to /v1/region/`path`.
CLI::App* add_region_action(Run& run, CLI::App& group, const RegionOptionsPtr& options,
                            const char* name, const char* help, const char* path,
                            json::Object (*body)(const RegionOptions&) = nullptr) {
  CLI::App* command = group.add_subcommand(name, help);
  add_operation(run, command, options->operation);
  on(run, command, [&run, options, path, body] {
    return act_on_region(run, *options, http::Method::post, path,
                         json::Value::object(body == nullptr ? json::Object{} : body(*options)));
  });
  return command;
}

void add_pairing_commands(Run& run, CLI::App& group, const RegionOptionsPtr& options) {
  CLI::App* add = group.add_subcommand(
      "add",
      "Pair this cluster with a new region. This cluster becomes the primary region, and keeps its "
      "changes until the new region has received them. Next, take a backup, and create the new "
      "region from it with `restore cluster --as-region`.");
  add->add_option("region", options->region, "Name of the new region.")->required();
  add->add_option("--this", options->own_name, "Name of this cluster's region.")->required();
  add->add_option(
      "--hold", options->hold,
      "How long each region keeps changes that the other has not acknowledged. After a longer "
      "outage, you must rebuild one region from a backup of the other. Default: 7d.");
  add->add_option(
      "--lease", options->lease,
      "How long a region's lease lasts unless it is renewed. A region can use its "
      "homes (write rights) only while its lease is valid. Default: 15s, or 7s with an arbiter.");
  add->add_option(
      "--silence", options->silence,
      "How long there must be no contact with the other region before a take-over is "
      "allowed. Give at least twice the value of --lease. Default: 30s, or 14s with an arbiter.");
  add_operation(run, add, options->operation);
  on(run, add, [&run, options] { return add_peer_region(run, *options); });

  CLI::App* set =
      group.add_subcommand("set",
                           "Change the lease and the silence of both regions. Run the command in "
                           "the primary, whose adapters and services then restart.");
  set->add_option("--lease", options->lease,
                  "How long a region's lease lasts unless it is renewed. Give 7s for a fast "
                  "take-over with an arbiter.")
      ->required();
  set->add_option("--silence", options->silence,
                  "How long there must be no contact with the other region before a take-over is "
                  "allowed. Default and minimum: twice the value of --lease.");
  add_operation(run, set, options->operation);
  on(run, set, [&run, options] { return set_region_times(run, *options); });

  CLI::App* remove = group.add_subcommand(
      "remove",
      "End the pairing of the two regions permanently. This cluster keeps its data, accepts all "
      "writes and runs the adapters. Make sure first that the other region runs no adapters, or "
      "external systems may receive messages twice.");
  add_operation(run, remove, options->operation);
  on(run, remove, [&run, options] {
    return act_on_region(run, *options, http::Method::remove, "peer", json::Value{});
  });
}

void add_failover_commands(Run& run, CLI::App& group, const RegionOptionsPtr& options) {
  CLI::App* home =
      group.add_subcommand("home",
                           "Move the home (write right) of one collection to a region. Run the "
                           "command in the region that holds the home now.");
  home->add_option("collection", options->collection, "Name of the collection.")->required();
  home->add_option("region", options->region, "Name of the region that gets the home.")->required();
  add_operation(run, home, options->operation);
  on(run, home, [&run, options] {
    return act_on_region(run, *options, http::Method::put,
                         "homes/" + http::percent_encode(options->collection),
                         json::Value::object({{"region", text(options->region)}}));
  });

  add_region_action(run, group, options, "hand-over",
                    "Give this region's homes (write rights) to the other region in a planned "
                    "switchover. If this region is the primary, its adapters and services move "
                    "too. No write is lost, and no outbound operation is repeated.",
                    "hand-over",
                    [](const RegionOptions& given) {
                      return json::Object{{"back", json::Value::boolean(given.back)}};
                    })
      ->add_flag("--back", options->back,
                 "Return only the homes that normally belong to the other region.");

  CLI::App* take = group.add_subcommand(
      "take-over",
      "Take all homes (write rights) after the other region has failed. Writes that the failed "
      "region had not replicated are missing until it returns. To avoid duplicates, adapters look "
      "up each operation in the external system before sending it.");
  take->add_flag("--peer-is-stopped", options->peer_is_stopped,
                 "Confirm that all nodes of the other region have been stopped long enough for its "
                 "lease to expire (15s by default). The command is also rejected until that "
                 "region has been silent for long enough (30s by default).");
  add_operation(run, take, options->operation);
  on(run, take, [&run, options] { return take_over_region(run, *options); });

  add_region_action(run, group, options, "resume",
                    "Renew this region's expired lease while the other region is unreachable. This "
                    "region can then use its homes (write rights) again. Make sure first that the "
                    "other region has not taken over.",
                    "resume");
}

void add_link_commands(Run& run, CLI::App& group, const RegionOptionsPtr& options) {
  CLI::App* link = add_group(group, "link", "Pause or resume replication between the regions.");
  add_region_action(run, *link, options, "pause",
                    "Pause replication in both directions. Both regions keep accepting writes.",
                    "link/pause",
                    [](const RegionOptions& given) {
                      return json::Object{{"seconds", number(given.seconds)}};
                    })
      ->add_option("--seconds", options->seconds, "Resume automatically after this many seconds.")
      ->capture_default_str();
  add_region_action(run, *link, options, "resume",
                    "Resume replication. Run the command in the region that paused it.",
                    "link/resume");
}

}  // namespace

void add_region_commands(CLI::App& app, Run& run) {
  const auto options = std::make_shared<RegionOptions>();
  CLI::App* group = add_group(app, "region",
                              "Pair two clusters, monitor their link, and fail over between them.");
  on(run,
     group->add_subcommand("status",
                           "Show the replication link, its lag, the homes (write rights) and the "
                           "conflicts. The exit code is 5 if the pair of regions has a problem."),
     [&run] { return show_region(run); });
  add_pairing_commands(run, *group, options);
  add_failover_commands(run, *group, options);
  add_link_commands(run, *group, options);
  add_region_compare_command(*group, run);

  CLI::App* unsent = group->add_subcommand(
      "unsent",
      "Export this region's writes that the other region has not acknowledged, as NDJSON. Each "
      "line is the newest version of a record, a declaration or a token (without its secret). If "
      "the region was destroyed, serve its backup with `restore open`, and give that address as "
      "--endpoint.");
  unsent->add_option("--after", options->after,
                     "Export only writes after this revision. For an exact result, run `region "
                     "status` in the other region, and give the revision in its line `merged`.");
  on(run, unsent, [&run, options] { return export_unsent(run, *options); });
}

}  // namespace mainstay::tool
