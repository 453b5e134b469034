// Implements `mainstay debug bundle`, which collects diagnostic data in one archive for later
// analysis. The archive contains no secrets and no records. Its parts are:
//
//   nodes/      each node's status, metrics and readiness checks
//   host/       this machine's configuration, limits and journal
//   data/       a description of the local data directory, and the diagnostic dumps in it
//   doctor.txt  the findings of `mainstay doctor`
//
// The doctor's functions inspect the host and the data directory. Their results and the nodes'
// status are gathered in `evidence_`, which doctor::examine() turns into findings at the end.
#include <algorithm>
#include <csignal>
#include <filesystem>
#include <memory>
#include <ostream>

#include <fmt/format.h>

#include "runtime/sys/file.hpp"
#include "runtime/sys/program.hpp"
#include "runtime/tool/cluster/cluster_status.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/debug/archive.hpp"
#include "runtime/tool/debug/redact.hpp"
#include "runtime/tool/doctor/collect_host.hpp"
#include "runtime/tool/doctor/collect_nodes.hpp"
#include "runtime/tool/doctor/data_directory.hpp"
#include "runtime/tool/doctor/findings.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

constexpr Millis dump_wait_max{1500};
constexpr Millis dump_poll{50};
constexpr Millis journal_wait_max{10'000};
constexpr std::size_t small_file_bytes_max = 1 << 20;
constexpr std::size_t dump_bytes_max = 64U << 20;

struct BundleOptions {
  std::string output, configuration, data, unit = "mainstayd";
  bool offline = false;
};

// Fills the archive. An item that cannot be collected is not an error. miss() records it, and it is
// listed in missing.txt.
class Bundle {
 public:
  Bundle(Run& run, const BundleOptions& options, Archive archive)
      : run_{run}, options_{options}, archive_{std::move(archive)} {}

  // Adds all items and closes the archive.
  Result<void> all() {
    evidence_.now = run_.world.clock.wall();
    TRY(add("bundle.txt",
            "mainstay " + run_.version + ", made " + time_text(evidence_.now) + "\n"));
    if (!options_.offline) TRY(add_nodes());
    TRY(add_host());
    TRY(add_doctor());
    if (!missing_.empty()) TRY(add("missing.txt", missing_));
    return archive_.close();
  }

  const std::vector<std::string>& names() const { return names_; }
  const std::string& missing() const { return missing_; }

 private:
  Result<void> add(const std::string& name, const std::string& content) {
    names_.push_back(name);
    return archive_.add("mainstay-debug/" + name, redacted(content));
  }

  // Adds a binary file without redaction. By design, these files contain no secrets and no records.
  Result<void> add_binary(const std::string& name, const std::string& content) {
    names_.push_back(name);
    return archive_.add("mainstay-debug/" + name, content);
  }

  void miss(const std::string& what, const std::string& why) {
    missing_ += what + ": " + why + "\n";
  }

  Result<void> add_nodes() {
    auto session = run_.session();
    if (!session) {
      miss("nodes", session.error().message);
      return {};
    }
    evidence_.has_token = run_.has_token;
    const ClusterStatus seen = query_cluster(**session, run_.status_wait(), true);
    // nodes_seen() expects an earlier and a later sample of the status, so that the doctor can
    // detect changes. The bundle takes only one sample, and passes it as both.
    evidence_.nodes = doctor::nodes_seen(seen, seen);
    for (const NodeStatus& node : seen.nodes) {
      const std::string prefix =
          "nodes/" + (node.id ? "node-" + to_string(node.id) : node.address) + "/";
      if (node.view) TRY(add(prefix + "cluster.json", json::to_text(node.answered) + "\n"));
      if (!node.metrics.empty()) TRY(add(prefix + "metrics.txt", node.metrics));
      std::string checks;
      for (const cluster::Check& check : node.checks)
        checks += (check.ok ? "ok      " : "failing ") + check.name + " " + check.detail + "\n";
      if (!checks.empty()) TRY(add(prefix + "readyz.txt", checks));
      if (!node.problem.empty()) miss(node.address, node.problem);
    }
    return {};
  }

  Result<void> add_host() {
    std::string data = options_.data;
    for (const std::string& file : run_.flags.configurations) {
      evidence_.hosts.push_back(doctor::inspect_host(file, run_.world.environment));
      const doctor::HostSeen& host = evidence_.hosts.back();
      if (!file.empty()) TRY(add_file("host/mainstayd.toml", file));
      if (data.empty() && host.config) data = host.config->data_directory;
    }
    if (!data.empty()) {
      if (evidence_.hosts.empty()) evidence_.hosts.push_back(doctor::inspect_data(data));
      TRY(add_directory(data));
    }
    TRY(add_file("host/limits.txt", "/proc/self/limits"));
    TRY(add_file("host/meminfo.txt", "/proc/meminfo"));
    TRY(add_file("host/loadavg.txt", "/proc/loadavg"));
    TRY(add_file("host/version.txt", "/proc/version"));
    return add_journal();
  }

  Result<void> add_file(const std::string& name, const std::string& path) {
    auto content = read_whole(path);
    if (!content) {
      miss(path, content.error().message);
      return {};
    }
    return add(name, *content);
  }

  // Reads up to a fixed limit, because files in /proc report no size.
  static Result<std::string> read_whole(const std::string& path) {
    TRY_ASSIGN(const sys::File file, sys::File::open(path, sys::File::Mode::read));
    return file.read_at(0, small_file_bytes_max);
  }

  Result<void> add_directory(const std::string& data) {
    const doctor::DirectorySeen seen = doctor::inspect_directory(data);
    if (!seen.exists) {
      miss(data, "the directory does not exist");
      return {};
    }
    TRY(add_file("data/identity.json", data + "/identity.json"));
    TRY(add("data/files.txt", files_of(data)));
    TRY(add("data/state.txt", state_of(seen)));
    std::error_code error;
    // Each subdirectory of evidence/ is a copy of the node's data from a time when it had diverged.
    // The copies contain records, so only the file with the reason is added.
    for (fs::directory_iterator at{fs::path{data} / "evidence", error}, end; !error && at != end;
         at.increment(error))
      TRY(add_file("data/evidence/" + at->path().filename().string() + "-reason.txt",
                   (at->path() / "reason.txt").string()));
    return add_inputs(data, seen);
  }

  static std::string files_of(const std::string& data) {
    std::string text;
    std::error_code error;
    for (fs::recursive_directory_iterator at{data, error}, end; !error && at != end;
         at.increment(error)) {
      std::error_code gone;
      const std::uint64_t size = at->is_regular_file(gone) ? at->file_size(gone) : 0;
      text += fmt::format("{:>16} {}\n", gone ? 0 : size,
                          fs::relative(at->path(), data, gone).string());
    }
    return text;
  }

  static std::string state_of(const doctor::DirectorySeen& seen) {
    std::string text = fmt::format(
        "node {}\ncluster {}\ndamage: {}\nlocked: {}{}\nfree {} of {}\n", seen.node, seen.cluster,
        seen.damage.empty() ? "none found" : seen.damage, seen.locked ? "by process " : "no",
        seen.locked ? std::to_string(seen.holder) + " " + seen.holder_name : "",
        size_text(seen.free_bytes), size_text(seen.total_bytes));
    for (const char* part : {"log", "records"}) {
      const auto header = doctor::read_environment(fs::path{seen.path} / part / "data.mdb");
      text += fmt::format("{}: transaction {}, {} pages of {} B, file {}, map {}{}\n", part,
                          header.transaction, header.pages, header.page_bytes,
                          size_text(header.file_bytes), size_text(header.map_bytes),
                          header.problem.empty() ? "" : "; " + header.problem);
    }
    return text;
  }

  // Adds the dumps of the consensus core's most recent inputs. The file input-ring.dump exists
  // after a crash. The file inputs.dump is written on request, so a running node is first asked for
  // a current one.
  Result<void> add_inputs(const std::string& data, const doctor::DirectorySeen& seen) {
    if (const auto crash = sys::read_file(fs::path{data} / "input-ring.dump", dump_bytes_max))
      TRY(add_binary("data/input-ring.dump", *crash));
    const fs::path dump = fs::path{data} / "inputs.dump";
    if (seen.locked && seen.holder != 0 && seen.holder_name == "mainstayd")
      ask_for_dump(dump, seen);
    auto content = sys::read_file(dump, dump_bytes_max);
    if (!content) {
      miss("inputs.dump", content.error().message);
      return {};
    }
    return add_binary("data/inputs.dump", *content);
  }

  // Sends SIGUSR1 to the process that has locked the data directory, and waits until the file
  // `dump` appears or its modification time changes.
  void ask_for_dump(const fs::path& dump, const doctor::DirectorySeen& seen) {
    std::error_code error;
    const auto before = fs::last_write_time(dump, error);
    if (::kill(static_cast<::pid_t>(seen.holder), SIGUSR1) != 0) return;
    for (Millis waited{0}; waited < dump_wait_max; waited += dump_poll) {
      run_.world.pause(dump_poll);
      std::error_code none;
      const auto now = fs::last_write_time(dump, none);
      if (!none && (error || now != before)) return;
    }
    miss("inputs.dump", "the node did not write the requested diagnostic file in time");
  }

  // Adds the end of the node's log, if the node runs under systemd.
  Result<void> add_journal() {
    // `timeout` ends a slow journalctl first, so that its output until then is kept.
    const char* script = R"(timeout 3 journalctl --no-pager -n 2000 -u "$0" 2>/dev/null)";
    const auto ran = sys::run_program({"/bin/sh", "-c", script, options_.unit}, journal_wait_max,
                                      {}, 8 * small_file_bytes_max);
    if (ran && !ran->output.empty()) return add("host/journal.txt", ran->output);
    miss("journal of " + options_.unit, "journalctl returned no entries");
    return {};
  }

  Result<void> add_doctor() {
    doctor::note_who_answers(evidence_);
    std::string text;
    for (const doctor::Finding& finding : doctor::examine(evidence_))
      text += fmt::format("{}: {}: {}\n  {}\n  {}\n", to_string(finding.condition->severity),
                          finding.condition->name, finding.subject, finding.evidence, finding.mend);
    return add("doctor.txt", text.empty() ? "nothing found\n" : text);
  }

  Run& run_;
  const BundleOptions& options_;
  Archive archive_;
  doctor::Evidence evidence_;
  std::vector<std::string> names_;
  std::string missing_;
};

// Fails if the path given with --config or --data does not exist. That is probably a typing error,
// so it is reported rather than skipped.
Result<void> check_named(const BundleOptions& options) {
  for (const std::string& path : {options.configuration, options.data}) {
    std::error_code error;
    if (path.empty() || fs::exists(path, error) || error) continue;
    return fail(Errc::not_found, "'" + path + "' does not exist");
  }
  return {};
}

Result<int> make_bundle(Run& run, BundleOptions options) {
  const bool is_valid_unit_name = std::all_of(options.unit.begin(), options.unit.end(), [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_' || c == '@' ||
           c == '.';
  });
  if (!is_valid_unit_name)
    return fail(Errc::invalid_argument,
                "--unit must be the name of a systemd unit, such as mainstayd");
  TRY(check_named(options));
  if (!options.configuration.empty()) run.flags.configurations = {options.configuration};
  run.flags.configurations =
      doctor::configurations_to_examine(run.flags.configurations, run.world.environment);
  if (options.output.empty()) {
    options.output = "mainstay-debug-" + time_text(run.world.clock.wall()) + ".tar.zst";
    std::replace(options.output.begin(), options.output.end(), ':', '-');
  }
  TRY_ASSIGN(Archive archive, Archive::create(options.output, run.world.clock.wall()));
  Bundle bundle{run, options, std::move(archive)};
  TRY(bundle.all());
  if (!bundle.missing().empty())
    print_notice(run, "these items could not be collected:\n" + bundle.missing());
  json::Array names;
  for (const std::string& name : bundle.names()) names.push_back(text(name));
  return print(run,
               json::Value::object({{"file", text(options.output)},
                                    {"contents", json::Value::array(std::move(names))}}),
               "wrote " + options.output + ", " + std::to_string(bundle.names().size()) + " files");
}

}  // namespace

void add_debug_commands(CLI::App& app, Run& run) {
  const auto options = std::make_shared<BundleOptions>();
  CLI::App* debug = add_group(app, "debug", "Collect diagnostic data.");
  CLI::App* bundle = debug->add_subcommand(
      "bundle",
      "Collect diagnostic data in one archive. The `.tar.zst` file contains status, metrics, "
      "configuration, file sizes and logs. It contains no secrets and no records. The command also "
      "works when the local node is down.");
  bundle->add_option("--output", options->output,
                     "Write the archive to this file. Default: `mainstay-debug-TIME.tar.zst`.");
  bundle->add_option("--config", options->configuration,
                     "Configuration file of the local node, to include in the archive. If no "
                     "endpoint is set, the command connects to the API address in this file.");
  bundle->add_option("--data", options->data,
                     "Data directory to describe in the archive. Default: the directory named in "
                     "the --config file.");
  bundle
      ->add_option("--unit", options->unit,
                   "Name of the systemd unit whose log (journal) is included in the archive.")
      ->capture_default_str();
  bundle->add_flag("--offline", options->offline,
                   "Collect only local data, without contacting any node.");
  on(run, bundle, [&run, options] { return make_bundle(run, *options); });
}

}  // namespace mainstay::tool
