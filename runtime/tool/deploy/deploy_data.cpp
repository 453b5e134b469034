#include "runtime/tool/deploy/deploy_data.hpp"

#include <algorithm>
#include <cstdlib>

#include <fmt/format.h>

#include "runtime/base/time_text.hpp"
#include "runtime/tool/deploy/deploy_host.hpp"
#include "runtime/tool/held_signals.hpp"
#include "runtime/tool/restore/restore_cluster.hpp"
#include "runtime/tool/scratch.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

constexpr Millis host_clock_difference_max{1000};

Result<void> send_data(const Run& run, const HostSurvey& host, const fs::path& data) {
  std::uint64_t bytes = 0;
  std::error_code error;
  for (fs::recursive_directory_iterator at{data, error}, end; !error && at != end;
       at.increment(error))
    if (at->is_regular_file(error)) bytes += at->file_size(error);
  if (error) return Failure{sys::system_error("list", data, error.value())};
  print_notice(run, "sending the restored data to " + host.host.login);
  TRY(run_data_script(host.host, {"receive", host.node.data_directory, std::to_string(bytes)},
                      data));
  return {};
}

}  // namespace

Result<HostSurvey> survey_host(const Run& run, const DeployHost& host, const config::Config& node,
                               const std::vector<std::string>& addresses) {
  std::vector<std::string> words{"survey", node.data_directory};
  words.insert(words.end(), addresses.begin(), addresses.end());
  const WallTime before = run.world.clock.wall();
  TRY_ASSIGN(const auto lines, run_data_script(host, words));
  // The script prints one line "name=value" for each fact.
  std::map<std::string, std::string> facts;
  for (const std::string& line : lines)
    facts[line.substr(0, line.find('='))] = line.substr(line.find('=') + 1);
  if (!facts.contains("data") || !facts.contains("clock"))
    return fail(Errc::internal, host.login + " did not report the state of its data directory");
  const WallTime clock = WallTime{} + Millis{std::strtoll(facts["clock"].c_str(), nullptr, 10)};
  HostSurvey found{host,
                   node,
                   facts["data"] != "no",
                   facts["running"] == "yes",
                   facts["cluster"],
                   facts["release"],
                   facts["directory"]};
  // The host read its clock at some time between `before` and the present, which gives the bounds.
  found.ahead_min = std::chrono::duration_cast<Millis>(clock - run.world.clock.wall());
  found.ahead_max = std::chrono::duration_cast<Millis>(clock - before);
  for (const std::string& address : addresses) found.ports[address] = facts[address];
  return found;
}

bool holds_cluster(const HostSurveys& hosts, const std::string& cluster) {
  return !cluster.empty() && std::ranges::count(hosts, cluster, &HostSurvey::cluster) != 0;
}

Result<void> check_clocks_and_ports(const HostSurveys& hosts) {
  std::string problems;
  // The clocks of the hosts are known only within bounds, because SSH takes time. `gap` is the
  // smallest difference between the fastest and the slowest clock that these bounds allow, so a
  // slow connection cannot cause a false alarm.
  const HostSurvey& slowest = *std::ranges::min_element(hosts, {}, &HostSurvey::ahead_max);
  const HostSurvey& fastest = *std::ranges::max_element(hosts, {}, &HostSurvey::ahead_min);
  if (const Millis gap = fastest.ahead_min - slowest.ahead_max; gap > host_clock_difference_max)
    problems =
        fmt::format("the clock of {} is {} s ahead of that of {}. Synchronize them with NTP\n",
                    fastest.host.login, gap.count() / 1000, slowest.host.login);
  for (const HostSurvey& each : hosts)
    for (const auto& [address, state] : each.ports) {
      // A host's own ports must be free unless its node is running. For another host's port,
      // "closed" (connection refused) is acceptable, because it proves that the network path works.
      const bool is_own = address == each.node.api_address() || address == each.node.peer_address();
      if (is_own && state == "open" && !each.is_running)
        problems += fmt::format("another program listens on {}. Stop that program\n", address);
      if (!is_own && state != "open" && state != "closed")
        problems += fmt::format("{} cannot connect to {}. Check the routes and the firewalls\n",
                                each.host.login, address);
    }
  if (problems.empty()) return {};
  return fail(Errc::conflict, problems + "no host was changed");
}

Result<void> set_data_aside(const Run& run, const HostSurvey& host) {
  // A host that had no data during the survey may have started a node since, so it is stopped too.
  TRY_ASSIGN(const auto lines,
             run_data_script(host.host, {host.has_data ? "set-aside" : "stop", host.directory}));
  for (const std::string& line : lines) print_notice(run, host.host.login + ": " + line);
  return {};
}

Result<void> restore_to_host(
    const Run& run, const RestoreSource& source, const HostSurvey& host,
    const fs::path& definitions,
    const std::function<Result<void>(const std::string&)>& before_sending) {
  const HeldSignals signals;  // An interruption must not leave the decrypted records on disk.
  TRY_ASSIGN(const fs::path path, make_own_directory(""));
  const Scratch scratch{path};
  config::Config local = host.node;
  local.data_directory = path / "data";
  local.services_directory = definitions / "services";
  local.adapters_directory = definitions / "adapters";
  local.storage_free_min = 0;
  try {
    TRY_ASSIGN(OpenedSource opened, open_source(run, source, stop_if_ended));
    TRY_ASSIGN(const RestoredCluster restored, restore_cluster(run, local, opened, &source));
    print_notice(run, "restored " + count_text(restored.user_records, "record") +
                          " of your collections. The last write was at " +
                          mainstay::time_text(backup::last_write_of(restored.moment)));
    stop_if_ended();
    TRY(before_sending(to_string(restored.cluster)));
    return send_data(run, host, local.data_directory);
  } catch (const Ended&) {
    return fail(Errc::unavailable, "the command was interrupted by a signal");
  }
}

}  // namespace mainstay::tool
