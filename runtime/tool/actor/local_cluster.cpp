// A node's process is recognized by the lock file that it holds in its data directory. That
// directory names the cluster and the node. The process's command line and environment then give
// its configuration.
#include "runtime/tool/actor/local_cluster.hpp"

#include <algorithm>
#include <fstream>
#include <map>

#include <fmt/format.h>
#include <unistd.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/config/command_line.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/sys/access.hpp"
#include "runtime/sys/directory_lock.hpp"
#include "runtime/sys/links.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

struct NodeProcess {
  fs::path process;  // /proc/PID
  fs::path data;
  std::uint32_t user = 0;
};

std::vector<fs::path> proc_entries(const fs::path& directory) {
  std::vector<fs::path> entries;
  std::error_code error;
  for (fs::directory_iterator at{directory, error}, end; !error && at != end; at.increment(error))
    entries.push_back(at->path());
  return entries;
}

// Reads a file of /proc whose entries each end with a null byte.
std::vector<std::string> proc_words(const fs::path& file) {
  std::vector<std::string> words;
  std::ifstream stream{file};
  for (std::string word; std::getline(stream, word, '\0');) words.push_back(word);
  return words;
}

bool names_daemon(const std::string& word) {
  return fs::path{word}.filename().string().starts_with("mainstayd");
}

std::uint32_t effective_user_of(const fs::path& process) {
  std::ifstream status{process / "status"};
  std::string word;
  while (status >> word && word != "Uid:") {
  }
  std::uint32_t real = 0, effective = 0;
  status >> real >> effective;
  return effective;
}

// Returns the processes of the cluster's nodes, by node ID. Root sees the processes of all users,
// and any of them can start one that looks like a node.
Result<std::map<std::uint64_t, NodeProcess>> node_processes(const ClusterId& cluster) {
  std::map<std::uint64_t, NodeProcess> found;
  for (const fs::path& process : proc_entries("/proc")) {
    if (!is_whole_number(process.filename().string()) ||
        std::ranges::none_of(proc_words(process / "cmdline"), names_daemon))
      continue;
    for (const fs::path& descriptor : proc_entries(process / "fd")) {
      std::error_code ignored;
      const fs::path file = fs::read_symlink(descriptor, ignored), data = file.parent_path();
      // The comparison excludes a node in a container, whose paths mean other files.
      if (file.filename() != sys::lock_name || !fs::equivalent(descriptor, file, ignored)) continue;
      const auto stored = sys::read_file(data / "identity.json", limits::identity_bytes_max);
      const json::Value identity = json::parse(stored.value_or("")).value_or(json::Value::object());
      if (text_of(identity, "cluster") != to_string(cluster)) continue;
      const NodeProcess own{process, data, effective_user_of(process)};
      const auto& [id, first] = *found.try_emplace(number_at(identity, "node"), own).first;
      if (first.user != own.user)
        return fail(
            Errc::conflict,
            fmt::format("the processes {} and {} of different users both claim to be node "
                        "{}. Run the command as the node's user",
                        first.process.filename().string(), process.filename().string(), id));
    }
  }
  return found;
}

config::Settings environment_of_process(const fs::path& process) {
  config::Settings environment;
  for (const std::string& entry : proc_words(process / "environ"))
    environment.emplace_back(entry.substr(0, entry.find('=')), entry.substr(entry.find('=') + 1));
  return environment;
}

// Parses the node's command line in its working directory, to which all its paths are relative.
Result<fs::path> services_directory_of(const fs::path& process) {
  std::vector<std::string> words = proc_words(process / "cmdline");
  const auto program = std::ranges::find_if(words, names_daemon);
  if (program != words.end()) words.erase(words.begin(), program + 1);
  std::error_code error, ignored;
  const fs::path own = fs::current_path(ignored);
  fs::current_path(process / "cwd", error);
  if (error) return Failure{sys::system_error("enter", process / "cwd", error.value())};
  const auto parsed = config::parse_command_line(words, environment_of_process(process), "");
  const std::string& configured = parsed.loaded.config.services_directory;
  fs::path services = fs::canonical(configured, error);
  const auto is_safe = sys::check_links(fs::path{configured} / placement::actors_subdirectory);
  fs::current_path(own, ignored);
  if (!parsed.run) return fail(Errc::invalid_argument, std::string{trimmed(parsed.output, "\n")});
  if (configured.empty())
    return fail(Errc::invalid_argument,
                "services.directory is not set. Restart the node with that setting, or with "
                "--services-directory DIRECTORY");
  TRY(is_safe);
  if (error) return Failure{sys::system_error("find", configured, error.value())};
  return services;
}

Result<LocalNode> local_node_of(std::uint64_t id, const NodeProcess& found) {
  TRY_ASSIGN(const fs::path services, services_directory_of(found.process));
  const fs::path actors = services / placement::actors_subdirectory;
  std::error_code ignored;
  sys::create_inheriting_directory(actors, ignored);
  if (::access(actors.c_str(), W_OK) != 0)
    return fail(Errc::forbidden, "you may not write to " + actors.string() +
                                     ". Run the command as the owner of that directory");
  // Another user must not choose the interpreter that this process starts.
  const fs::path trusted = found.user == ::geteuid() ? found.process : "/proc/self";
  return LocalNode{id, found.user, found.data, fs::canonical(actors, ignored),
                   variable(environment_of_process(trusted), "PATH")};
}

}  // namespace

std::vector<std::uint64_t> LocalCluster::ids() const {
  std::vector<std::uint64_t> all;
  all.reserve(nodes.size());
  for (const LocalNode& node : nodes) all.push_back(node.id);
  return all;
}

std::set<sys::Path> LocalCluster::directories() const {
  std::set<sys::Path> all;
  for (const LocalNode& node : nodes) all.insert(node.actors);
  return all;
}

Result<LocalCluster> find_local_cluster(Run& run, const std::string& advice) {
  // Only a cluster that serves requests is certain to know its ID and its members.
  TRY(run.get("/v1/services?limit=1"));
  TRY_ASSIGN(const cluster::ClusterView view, cluster_view(run));
  TRY_ASSIGN(const auto processes, node_processes(view.cluster));
  LocalCluster local;
  for (const cluster::MemberView& member : view.members) {
    const std::uint64_t id = member.id.value;
    if (processes.contains(id)) {
      auto node = local_node_of(id, processes.at(id));
      if (!node)
        return fail(node.error().code, fmt::format("node {}: {}", id, node.error().message));
      local.nodes.push_back(*std::move(node));
    } else if (member.connected) {
      return fail(Errc::forbidden,
                  fmt::format("node {} runs on another host, in a container or as another user. {}",
                              id, advice));
    } else {
      local.down.push_back(id);
    }
  }
  if (local.nodes.empty()) return fail(Errc::not_ready, "no node of the cluster runs on this host");
  return local;
}

}  // namespace mainstay::tool
