// The command `mainstay drill site` rehearses the loss of a whole site, after which only the backup
// repository and a recovery key remain. It restores the backup into a temporary cluster on this
// machine, and measures how long the recovery takes. The temporary nodes use loopback ports and a
// low priority, so they can run next to other processes.
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <optional>

#include <fmt/format.h>
#include <sys/stat.h>

#include "runtime/base/limits.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/operations/backup/restore/rehearsal.hpp"
#include "runtime/sys/disk_priority.hpp"
#include "runtime/tool/backup/backup_context.hpp"
#include "runtime/tool/cluster/cluster_status.hpp"
#include "runtime/tool/configuration.hpp"
#include "runtime/tool/drill/drill.hpp"
#include "runtime/tool/drill/drill_room.hpp"
#include "runtime/tool/held_signals.hpp"
#include "runtime/tool/lab/temporary_cluster.hpp"
#include "runtime/tool/programs.hpp"
#include "runtime/tool/restore/restore_cluster.hpp"
#include "runtime/tool/scratch.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;
using Seconds = std::chrono::duration<double>;

constexpr std::size_t node_file_bytes_max = 1 << 20;

constexpr Millis ask_every{50};
constexpr Millis answer_within{1'000};
constexpr Millis stops_within{30'000};
// Each wait for the nodes lasts at most `patience_min` plus the time to copy the restored data at
// `slowest_bytes_a_second`.
constexpr Millis patience_min{120'000};
constexpr std::uint64_t slowest_bytes_a_second = 2 * limits::mib;

struct SiteDrillOptions {
  DrillOptions common;
  std::uint32_t nodes = 3;
  std::string keep, daemon;
};

std::string last_line_of(const fs::path& file) {
  const std::string text = sys::read_file(file, node_file_bytes_max).value_or("");
  const std::size_t end = text.find_last_not_of('\n');
  if (end == std::string::npos) return "its log is empty";
  const std::size_t before = text.rfind('\n', end);
  const std::size_t begin = before == std::string::npos ? 0 : before + 1;
  return text.substr(begin, end + 1 - begin);
}

Result<void> not_yet(const std::string& why) {
  return fail(Errc::not_ready, why);
}

// Checks that the cluster has `nodes` nodes, and that each of them responds, is ready and is a
// voter.
Result<void> check_votes(const ClusterStatus& seen, std::size_t nodes) {
  if (seen.nodes.size() != nodes)
    return not_yet(
        fmt::format("the new cluster has {} of the expected {} nodes", seen.nodes.size(), nodes));
  for (const NodeStatus& node : seen.nodes) {
    if (!node.ready || node.role != "voter")
      return not_yet(fmt::format("node {} is {}{}", node.id.value, node.ready ? "" : "not ready, ",
                                 node.role));
  }
  return {};
}

// Checks that all nodes have compared their state hashes at the same log entry, and that the hashes
// agree.
Result<void> check_hashes(const ClusterStatus& seen) {
  std::optional<std::uint64_t> checked;
  for (const NodeStatus& node : seen.nodes) {
    if (!node.view || !node.view->hashes_agree)
      return not_yet(fmt::format(
          "node {} has not confirmed that its state hash matches the other nodes' hashes",
          node.id.value));
    const std::uint64_t at = node.view->checked_index;
    // `at` is the log entry of the node's last comparison. It must be the same on all nodes.
    if (at == 0 || at > node.view->applied || checked.value_or(at) != at)
      return not_yet("the new nodes have not finished checking that they hold the same records");
    checked = at;
  }
  return {};
}

// The temporary cluster of one drill, with the measurements that the drill reports.
class Site {
 public:
  Site(const Run& run, const SiteDrillOptions& options, fs::path directory, MonotonicTime began)
      : run_{run},
        options_{options},
        began_{began},
        token_{new_token(run)},
        cluster_{std::move(directory)} {}

  const json::Value& figures() const { return figures_; }

  // Runs the drill in four steps. It configures the nodes, restores the backup into node 1, starts
  // that node and writes to it, and then starts the other nodes.
  Result<void> practise(OpenedSource& source) {
    TRY(make_hosts());
    TRY(restore(source));
    TRY(serve());
    return complete();
  }
  // Stops the nodes cleanly, for a user who keeps their files to inspect them. Without this call,
  // the nodes are killed on destruction.
  void stop() {
    for (std::uint32_t node = 1; node <= options_.nodes; ++node)
      if (sys::Process* const process = cluster_.process(node)) process->signal(SIGTERM);
    for (std::uint32_t node = 1; node <= options_.nodes; ++node)
      if (sys::Process* const process = cluster_.process(node)) process->wait(stops_within);
  }

 private:
  Result<void> make_hosts() {
    TRY_ASSIGN(auto addresses, loopback_addresses(options_.nodes));
    TRY(cluster_.make_nodes(std::move(addresses)));
    for (std::uint32_t node = 1; node <= options_.nodes; ++node) TRY(cluster_.configure(node));
    return {};
  }

  Result<void> restore(OpenedSource& source) {
    TRY_ASSIGN(const config::Config first,
               read_configuration(cluster_.configuration(1).string(), {}));
    // Only node 1 is restored. The other nodes start empty and copy the data from it.
    TRY_ASSIGN(const RestoredCluster restored, restore_cluster(run_, first, source, nullptr));
    const backup::Plan& plan = source.rebuild.plan();
    const WallTime last_write = backup::last_write_of(restored.moment);
    figures_ = backup::figures_of({plan.set.text(), restored.moment, {}}, elapsed());
    figures_.set("last_write_age_seconds",
                 seconds_value(run_.world.clock.wall() - elapsed() - last_write));
    figures_.set("restorable_until", text(mainstay::time_text(plan.end.at)));
    patience_ =
        patience_min + Millis{1000 * source.rebuild.manifest().row_bytes / slowest_bytes_a_second};
    if (!source.damage->empty()) return fail(Errc::corrupt, *source.damage);
    if (!restored.loss.empty()) return fail(Errc::corrupt, restored.loss);
    return {};
  }

  // Starts the restored node, and waits until it acknowledges a write.
  Result<void> serve() {
    TRY(start(1));
    Run client{run_.world, run_.version};
    client.opened = session_with({cluster_.endpoint(1)});
    client.deadline = answer_within;
    const auto write = [&client]() -> Result<void> {
      TRY(send_write(client,
                     {http::Method::put, collection_target(probes), "{}", "application/json"}));
      TRY(send_write(
          client, {http::Method::put, record_target(probes, "site"), "true", "application/json"}));
      return {};
    };
    TRY(wait("acknowledged a write", write));
    note("first_write_seconds");
    return {};
  }

  // Starts the other nodes, and waits until all nodes are voters with matching state hashes.
  Result<void> complete() {
    std::vector<config::Endpoint> endpoints{cluster_.endpoint(1)};
    for (std::uint32_t node = 2; node <= options_.nodes; ++node) {
      TRY(start(node));
      endpoints.push_back(cluster_.endpoint(node));
    }
    const auto session = session_with(std::move(endpoints));
    TRY(wait("become a voter", [&]() {
      return check_votes(query_cluster(*session, answer_within), cluster_.nodes());
    }));
    figures_.set("nodes", number(options_.nodes));
    note("all_nodes_seconds");
    return wait("confirmed its state hash", [&]() -> Result<void> {
      const ClusterStatus seen = query_cluster(*session, answer_within);
      TRY(check_votes(seen, cluster_.nodes()));
      return check_hashes(seen);
    });
  }

  Result<void> start(std::uint32_t node) {
    print_notice(run_,
                 fmt::format("starting node {} at {}", node, to_string(cluster_.endpoint(node))));
    // Authentication keeps other users of this machine from reading the restored records.
    const std::vector<std::string> flags{"--auth-enabled",
                                         "true",
                                         "--auth-bootstrap-token-hash",
                                         "sha256:" + tls::sha256_hex(token_),
                                         "--storage-scrub-every",
                                         "24h"};
    return cluster_.launch(node, cluster_.command_of(node, options_.daemon, flags));
  }

  std::unique_ptr<client::Session> session_with(std::vector<config::Endpoint> endpoints) const {
    client::Options options{std::move(endpoints), token_};
    options.pause_max = ask_every;
    // The session pauses between retries through pause(), so that Ctrl-C can interrupt it.
    return std::make_unique<client::Session>(std::move(options), run_.world.clock,
                                             [this](Millis time) { pause(time); });
  }

  // Polls `done` until it succeeds. Fails with `unavailable` if a node exits. Fails with
  // `deadline_exceeded`, quoting the last error of `done`, when the timeout `patience_` has passed.
  Result<void> wait(const char* what, const std::function<Result<void>()>& done) {
    const MonotonicTime until = run_.world.clock.monotonic() + patience_;
    while (true) {
      for (std::uint32_t node = 1; node <= options_.nodes; ++node)
        if (const auto end = cluster_.take_end(node))
          return fail(Errc::unavailable,
                      fmt::format("node {} exited with {}: {}", node, *end,
                                  last_line_of(cluster_.home(node) / "mainstayd.log")));
      const Result<void> state = done();
      if (state) return {};
      if (run_.world.clock.monotonic() > until)
        return fail(
            Errc::deadline_exceeded,
            fmt::format("timed out after {1} s while waiting until every new node has {0}: {2}",
                        what, patience_.count() / 1000, state.error().message));
      pause(ask_every);
    }
  }
  // Sleeps for `time`, and then throws Ended if a signal has interrupted the drill.
  void pause(Millis time) const {
    run_.world.pause(time);
    stop_if_ended();
  }

  Seconds elapsed() const { return run_.world.clock.monotonic() - began_; }
  // Records the time since the start of the drill under the name `what`.
  void note(const char* what) { figures_.set(what, seconds_value(elapsed())); }

  const Run& run_;
  const SiteDrillOptions& options_;
  const MonotonicTime began_;
  const std::string token_;
  TemporaryCluster cluster_;
  json::Value figures_ = json::Value::object();
  Millis patience_{};
};

std::string text_of_passed(const OpenedSource& source, const json::Value& figures) {
  const auto cell = [&figures](const char* name) { return cell_of(figures.find(name)); };
  return fmt::format(
      "{} records came back from '{}', as they were after log entry {}; state hash {}\n"
      "the first write was acknowledged after {} s, {} nodes were there after {} s\n"
      "the newest record was written {} s before the drill; everything until {} can be restored",
      cell("records"), source.repository->text(), cell("entry"), cell("state_hash"),
      cell("first_write_seconds"), cell("nodes"), cell("all_nodes_seconds"),
      cell("last_write_age_seconds"), cell("restorable_until"));
}

// Returns the directory in which the drill creates its own directory. It must have enough free
// space.
fs::path parent_directory_of(const SiteDrillOptions& options) {
  if (!options.keep.empty()) return fs::absolute(options.keep).parent_path();
  if (!options.common.scratch.empty()) return options.common.scratch;
  return fs::temp_directory_path();
}

// Creates the directory for --keep, accessible only to its owner. The directory must not exist yet.
Result<void> make_kept(const std::string& directory) {
  if (::mkdir(directory.c_str(), S_IRWXU) == 0) return {};
  if (errno == EEXIST)
    return fail(Errc::already_exists,
                "'" + directory + "' already exists. Choose another directory for --keep");
  return Failure{sys::system_error("make", directory, errno)};
}

// Runs the drill in `directory`, which must exist, and reports the result.
Result<int> practise_in(const fs::path& directory, const Run& run, const SiteDrillOptions& options,
                        OpenedSource& source, WallTime at, MonotonicTime began) {
  // Lowers the CPU and I/O priority of this process and of the nodes that it starts.
  sys::let_others_go_first();
  Site nodes{run, options, directory, began};
  const auto done = nodes.practise(source);
  if (!options.keep.empty()) nodes.stop();
  return end_drill(run, options.common, "site", at,
                   {nodes.figures(), done ? "" : done.error().message},
                   text_of_passed(source, nodes.figures()));
}

Result<int> drill_site(const Run& run, SiteDrillOptions options) {
  TRY_ASSIGN(options.daemon, find_daemon(run.world.environment, options.daemon));
  const WallTime at = run.world.clock.wall();
  const MonotonicTime began = run.world.clock.monotonic();
  // open_source() finds the backup and log files to restore. A failure counts as a failed drill.
  auto source = open_source(run, options.common.source, stop_if_ended);
  if (!source) return end_drill(run, options.common, "site", at, source.error());
  const fs::path above = parent_directory_of(options);
  const Room room = room_for(options.nodes, source->rebuild.manifest().row_bytes);
  TRY(check_room(above, room));
  if (run.plan)
    return print_plan(
        run,
        fmt::format("restore {} into a new directory in '{}', start {} new nodes on free ports of "
                    "127.0.0.1, and {}. The drill needs up to {} of disk space and {} of memory",
                    work_text(*source), above.string(), options.nodes,
                    options.keep.empty() ? "remove everything" : "stop them",
                    size_text(room.disk_bytes), size_text(room.memory_bytes)));
  // Ctrl-C is deferred, and stop_if_ended() turns it into the exception Ended. The destructors thus
  // stop the nodes and remove the temporary directory before the process ends.
  const HeldSignals signals;
  try {
    if (!options.keep.empty()) {
      TRY(make_kept(options.keep));
      return practise_in(fs::absolute(options.keep), run, options, *source, at, began);
    }
    TRY_ASSIGN(fs::path directory, make_own_directory(above));
    const Scratch scratch{std::move(directory)};
    return practise_in(scratch.path(), run, options, *source, at, began);
  } catch (const Ended&) {
    return fail(Errc::unavailable, "the drill was interrupted by a signal");
  }
}

}  // namespace

void add_site_drill(CLI::App& drill, Run& run) {
  const auto options = std::make_shared<SiteDrillOptions>();
  CLI::App* command = drill.add_subcommand(
      "site",
      "Test recovery from the loss of the whole site. The command uses only the repository and a "
      "recovery key. It restores into a temporary directory, starts new nodes on this machine and "
      "measures the recovery time. The exit code is 1 if the drill fails.");
  add_drill_options(command, options->common);
  command->add_option("--nodes", options->nodes, "Number of nodes in the temporary cluster.")
      ->check(CLI::IsMember({1U, 3U, 5U}))
      ->capture_default_str();
  command->add_option("--keep", options->keep,
                      "Directory in which to keep the test nodes' files after the drill. The "
                      "directory must not exist yet.");
  add_plan(run, command);
  command->add_option("--daemon", options->daemon)->group("");  // This hidden option is for tests.
  on_backups(run, command, "--from", options->common.source.selection,
             [&run, options] { return drill_site(run, *options); });
}

}  // namespace mainstay::tool
