// Implements `mainstay actor deploy`. It only installs files, and each node switches to them as it
// does after any other change of its definitions:
//
//   1. collect_kinds() reads the programs and their definitions.
//   2. Each program is started once, before any node sees it.
//   3. An Installation writes them to the directories of the local nodes. For other hosts, it writes
//      them to the deployment directory, and `mainstay deploy` does this step and the previous one.
//   4. KindReports waits for the nodes. After a failure, the previous definitions are put back.
#include <algorithm>

#include <fmt/format.h>

#include "runtime/actor/attached_worker.hpp"
#include "runtime/actor/worker.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/tool/actor/actor_commands.hpp"
#include "runtime/tool/actor/kind_installation.hpp"
#include "runtime/tool/actor/local_cluster.hpp"
#include "runtime/tool/actor/program_probe.hpp"
#include "runtime/tool/deploy/deployed_site.hpp"
#include "runtime/tool/deploy/site_client.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/scratch.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

struct ActorDeployOptions {
  std::string path, kind, directory;
};

// The nodes that get the kinds, and how the files reach them.
struct ActorTarget {
  Run& cluster;
  std::vector<std::uint64_t> nodes;
  std::set<fs::path> directories;
  // Only local nodes have the first function. Only other hosts have the second, which brings the
  // files from `directories` to them.
  std::function<Result<void>(const PreparedKind&)> try_out;
  std::function<Result<void>()> distribute;
};

Result<void> install_kinds(const ActorTarget& target, const std::vector<PreparedKind>& kinds,
                           const KindReports& reports, Installation& installation) {
  for (const PreparedKind& kind : kinds)
    for (const fs::path& actors : target.directories) TRY(installation.add(kind, actors));
  if (target.distribute) TRY(target.distribute());
  for (const PreparedKind& kind : kinds) TRY(reports.wait_until_running(kind));
  return {};
}

Result<void> uninstall_kinds(const ActorTarget& target, const std::vector<PreparedKind>& kinds,
                             const KindReports& reports, const Installation& installation) {
  TRY(installation.restore_definitions());
  if (target.distribute) {
    installation.remove_added_versions();
    TRY(target.distribute());
  }
  for (const PreparedKind& kind : kinds) reports.wait_until_restored(kind.kind);
  // A local node that had accepted the new files has used them until now.
  installation.remove_added_versions();
  return {};
}

Result<int> deploy_kinds(const Run& run, const ActorTarget& target, SourceRequest request) {
  request.installed = *target.directories.begin();
  TRY_ASSIGN(std::vector<KindSource> sources, collect_kinds(request));
  TRY_ASSIGN(const auto locks, lock_actors(target.directories));
  std::vector<PreparedKind> kinds;
  for (KindSource& source : sources) {
    TRY_ASSIGN(PreparedKind kind, prepare_kind(std::move(source), *target.directories.begin()));
    if (target.try_out) TRY(target.try_out(kind));
    kinds.push_back(std::move(kind));
  }
  TRY_ASSIGN(const KindReports reports, KindReports::open(target.cluster, target.nodes));
  Installation installation;
  if (const auto installed = install_kinds(target, kinds, reports, installation); !installed) {
    const auto undone = uninstall_kinds(target, kinds, reports, installation);
    return fail(installed.error().code,
                installed.error().message +
                    (undone ? "\nthe previous code is in place again"
                            : "\nwhile restoring the previous code: " + undone.error().message));
  }
  installation.remove_old_versions();
  for (const PreparedKind& kind : kinds) {
    if (sys::LineSocket::connect(*target.directories.begin() / actor::attachment_name(kind.kind)))
      print_notice(run, "`mainstay actor run` serves " + kind.kind + " until you end that command");
    print(run,
          json::Value::object({{"kind", text(kind.kind)},
                               {"version", text(kind.version.filename().string())},
                               {"nodes", number(target.nodes.size())}}),
          fmt::format("deployed {} on {}", kind.kind, count_text(target.nodes.size(), "node")));
  }
  return 0;
}

// Starts the program in a temporary directory, so that a mistake raises no alarm on a node. A
// program that cannot run twice is left to the node, which stops its worker for the check.
Result<void> try_out_for(const LocalNode& node, const PreparedKind& kind) {
  if (std::error_code ignored; fs::exists(node.data / "programs" / kind.kind / "alone", ignored))
    return {};
  TRY_ASSIGN(const fs::path directory, make_own_directory(""));
  const Scratch scratch{directory};
  TRY(write_version(kind, directory));
  actor::Settings settings = kind.settings;
  // The first three words are `env -C VERSION`.
  settings.program.insert(settings.program.begin() + 3, "PATH=" + with_included_python(node.path));
  actor::Worker worker{kind.kind, settings, directory.string(), [](LogLevel, std::string_view) {}};
  const auto started = worker.try_out([] { return true; });
  if (started) return {};
  std::string problem = started.error().message;
  const std::string temporary = (directory / kind.version / "").string();
  for (std::size_t at; (at = problem.find(temporary)) != std::string::npos;)
    problem.erase(at, temporary.size());
  return fail(Errc::conflict,
              fmt::format("nothing was deployed, because {} cannot start: {}", kind.kind, problem));
}

Result<int> deploy_to_local_nodes(Run& run, SourceRequest request) {
  TRY_ASSIGN(const LocalCluster local,
             find_local_cluster(run,
                                "Run the command as the node's user on its host, or name the "
                                "cluster's deployment directory with --directory"));
  const LocalNode& first = local.nodes.front();
  ActorTarget target{run, local.ids(), local.directories(), std::bind_front(try_out_for, first),
                     nullptr};
  for (const LocalNode& node : local.nodes)
    request.excluded.insert({node.data, node.actors.parent_path()});
  request.search_path = first.path;
  for (const std::uint64_t node : local.down) {
    if (target.directories.size() > 1)
      return fail(Errc::unavailable,
                  fmt::format("nothing was deployed, because node {} is down and would return with "
                              "the previous code. Start it, and deploy again",
                              node));
    print_notice(run, fmt::format("node {} is down. It gets the new code only if it also uses {}",
                                  node, first.actors.string()));
  }
  return deploy_kinds(run, target, std::move(request));
}

Result<void> run_deployment(const Run& run, const SiteClient& client, const DeployedSite& site) {
  std::vector<std::string> words{"deploy", "--directory", site.directory.string()}, notices;
  for (const DeployHost& host : site.hosts) words.push_back("--hosts=" + host.login);
  TRY(client.command(std::move(words), &notices));
  for (const std::string& notice : notices) print_notice(run, notice);
  return {};
}

Result<int> deploy_to_hosts(const Run& run, SourceRequest request, const fs::path& directory) {
  TRY_ASSIGN(const DeployedSite site, DeployedSite::read(directory));
  if (site.hosts.empty())
    return fail(Errc::not_found, directory.string() +
                                     " is no deployment directory. Give the directory that "
                                     "`mainstay deploy` has created for the cluster");
  TRY_ASSIGN(const SiteClient client, SiteClient::open(run, directory));
  // Paired regions keep their shared definitions in one of their two directories.
  std::error_code ignored;
  const fs::path shared = site.definitions.empty() ? directory : site.definitions;
  const fs::path actors =
      fs::absolute(shared / "services", ignored) / placement::actors_subdirectory;
  ActorTarget target{
      client.run(), {}, {actors}, nullptr, [&] { return run_deployment(run, client, site); }};
  TRY_ASSIGN(const auto nodes, configurations_in(directory));
  for (const config::Config& node : nodes) {
    if (node.services_directory.empty())
      return fail(
          Errc::invalid_argument,
          fmt::format("node {0} has no services.directory. Set directory = "
                      "\"/etc/mainstay/services\" in the [services] section of node-{0}.toml "
                      "and of the other nodes' files",
                      node.node_id));
    target.nodes.push_back(node.node_id);
  }
  TRY(sys::make_directory(actors));
  for (const fs::path& own : {directory, site.peer, site.arbiter})
    request.excluded.insert(fs::canonical(own, ignored));
  request.search_path = variable(run.world.environment, "PATH");
  return deploy_kinds(run, target, std::move(request));
}

}  // namespace

void add_actor_deploy_command(CLI::App& actor, Run& run) {
  const auto options = std::make_shared<ActorDeployOptions>();
  CLI::App* command = actor.add_subcommand(
      "deploy",
      "Install a program of actors, and wait until every node runs it. If it cannot start, the "
      "command prints the error, and the previous code keeps running. Other kinds are not "
      "restarted.");
  command
      ->add_option(
          "path", options->path,
          "A Python script, an executable, a definition `KIND.toml`, or the directory of a "
          "project.")
      ->required();
  command->add_option("--kind", options->kind,
                      "Deploy only this kind. Default: all kinds in PATH.");
  command->add_option(
      "--directory", options->directory,
      "Deployment directory of a cluster on other hosts. The command adds the "
      "program to it, and runs `mainstay deploy`. By default, the nodes must run on "
      "this host.");
  on(run, command, [&run, options, command] {
    const SourceRequest request{options->path, options->kind, {}, {}};
    return command->count("--directory") == 0 ? deploy_to_local_nodes(run, request)
                                              : deploy_to_hosts(run, request, options->directory);
  });
}

}  // namespace mainstay::tool
