// A node's life has these steps:
//
//   1. run() loads the adapter and service definitions (AdapterFiles, ServiceFiles).
//   2. It opens the store::NodeStore, which holds the Raft log and the records.
//   3. It starts the node::Node, which owns the actors that replicate and serve the data.
//   4. serve() starts the HTTP server and the background jobs, and waits for a signal.
//   5. After a stop signal, serve() drains the node, and stops the server and the actors.
//   6. run() returns, or restarts the process as another release during an upgrade.
//
// upgrade::Installation knows the installed releases and which of them starts next. The pointer to
// it may be null. The asks_*() functions in signals.hpp give each signal its meaning.
#include "runtime/daemon/daemon.hpp"

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <memory>
#include <stop_token>
#include <thread>
#include <utility>

#include <caf/actor_system.hpp>
#include <sys/resource.h>

#include "actors/kit/actor_system.hpp"
#include "actors/kit/network_loop.hpp"
#include "actors/node/node.hpp"
#include "runtime/api/api.hpp"
#include "runtime/api/oidc/client.hpp"
#include "runtime/api/sign_in.hpp"
#include "runtime/base/log.hpp"
#include "runtime/daemon/adapters.hpp"
#include "runtime/daemon/alerting.hpp"
#include "runtime/daemon/allocator.hpp"
#include "runtime/daemon/check_files.hpp"
#include "runtime/daemon/child_processes.hpp"
#include "runtime/daemon/formation_check.hpp"
#include "runtime/daemon/load_report.hpp"
#include "runtime/daemon/monitor.hpp"
#include "runtime/daemon/process_meter.hpp"
#include "runtime/daemon/programs.hpp"
#include "runtime/daemon/request_meter.hpp"
#include "runtime/daemon/sample_tester.hpp"
#include "runtime/daemon/server_meter.hpp"
#include "runtime/daemon/services.hpp"
#include "runtime/daemon/signals.hpp"
#include "runtime/daemon/threads.hpp"
#include "runtime/integration/api/hub_application.hpp"
#include "runtime/net/http/server.hpp"
#include "runtime/operations/upgrade/installation.hpp"
#include "runtime/replication/store/recompute.hpp"
#include "runtime/replication/store/rehearsal.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/disk_priority.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/processors.hpp"
#include "runtime/sys/program.hpp"
#include "runtime/sys/random.hpp"
#include "runtime/sys/service_manager.hpp"

namespace mainstay::daemon {

namespace {

constexpr Millis stop_poll{10};
constexpr Millis certificate_poll_interval{5000};
// The drain ends when the node has been neither the leader nor busy with requests for this long.
// The delay lets clients with open connections learn from their next response that they should use
// another node.
constexpr Millis quiet_before_stop{200};
// After this time, the drain no longer waits for clients that keep sending requests. Requests in
// flight then still have drain.timeout to finish.
constexpr Millis clients_leave_max{1000};
constexpr Millis actors_stop_max{5000};
// A watchdog thread ends the process if the shutdown hangs. It waits this much longer than all the
// other shutdown timeouts together.
constexpr Millis last_resort{10'000};

// Set if the process should restart as another release. The Installation object knows the installed
// releases, and which of them is selected for the next start.
std::atomic<const upgrade::Installation*> successor{nullptr};

// Restarts the process as another release if `successor` is set, and otherwise returns `exit_code`.
// If the restart fails, it returns a failure code, so that the process supervisor tries again.
int switch_release_or_return(int exit_code) {
  end_child_groups();
  const upgrade::Installation* installation = successor;
  if (installation == nullptr) return exit_code;
  std::fflush(nullptr);
  log_error("mainstayd", "{}", to_string(installation->start_again()));
  return EXIT_FAILURE;
}

// Exits without running destructors or exit handlers. This is safe, because all data that must be
// durable is already on disk.
[[noreturn]] void end_at_once(int exit_code, const std::string& why) {
  exit_code = switch_release_or_return(exit_code);
  log_at(exit_code == EXIT_SUCCESS ? LogLevel::warn : LogLevel::error, "mainstayd",
         "{}: exiting with code {}", why, exit_code);
  std::fflush(nullptr);
  std::_Exit(exit_code);
}

// Returns the handler for fatal store errors. If the data needs a later release, the handler first
// selects that release for the next start.
store::FatalHandler stop_process(const config::Config& config,
                                 upgrade::Installation* installation) {
  return [stop = store::stop_process(config.data_directory), installation](const Error& error) {
    if (error.code == Errc::wrong_version && installation != nullptr)
      if (const auto left = installation->leave_to_later(); !left)
        log_warn("mainstayd", "{}", to_string(left.error()));
    stop(error);
  };
}

store::StoreOptions store_options(const config::Config& config, const Surroundings& around,
                                  const store::FatalHandler& fatal) {
  store::StoreOptions options;
  options.directory = config.data_directory;
  options.node = NodeId{config.node_id};
  // The node keeps the total size of its log entries within storage.log_map_max, but the LMDB file
  // needs more room than the entries. It also has pages that checkpoints still hold, and gaps that
  // are too small for a large entry. The memory map is therefore eight times the setting, up to the
  // default map size. It is never smaller than the setting.
  const std::uint64_t log_bytes = config.storage_log_map_max;
  options.log_map_bytes = std::max(log_bytes, std::min(8 * log_bytes, options.log_map_bytes));
  options.record_map_bytes = config.storage_record_map_max;
  options.apply.window_ms = around.retention_window_ms;
  options.free_bytes_min = config.storage_free_min;
  options.free_bytes_resume = config.storage_free_min + config.storage_free_min / 2;
  // A node that has peers may discard corrupted data and rejoin as a new member.
  options.starts_over = config.cluster_peers.size() > 1;
  options.fatal = fatal;
  return options;
}

// Recomputes the records from the log after a rollback, because the release that was being tested
// may have applied entries incorrectly. Corruption is ignored here, because opening the store
// detects it.
Result<void> recompute_records(const store::StoreOptions& options,
                               upgrade::Installation& installation) {
  const upgrade::Choice choice = installation.choice();
  // `choice.recompute` is 0 if no rollback requires this step. Otherwise it is a log index, and the
  // records are rebuilt from a state at or before that index. on_trial() is true while this release
  // is itself being tested in an upgrade.
  if (choice.recompute == 0 || installation.on_trial()) return {};
  const auto done = store::recompute_records(options, choice.recompute);
  if (!done && done.error().code != Errc::corrupt && done.error().code != Errc::wrong_version)
    return Failure{done.error()};
  if (done && *done)
    log_info("mainstayd",
             "recomputing the records from the log, because the rolled-back release may have "
             "applied entries incorrectly");
  else
    log_warn("mainstayd",
             "cannot recompute the records from the log after the release rollback. The node keeps "
             "the records that the rolled-back release wrote: {}",
             done ? "the log no longer contains the required entries" : to_string(done.error()));
  return installation.record_recomputed();
}

// Raises the limit of open files as far as allowed, and returns the limit for client connections.
// Some descriptors stay reserved, because peers could not connect if clients used all of them.
std::size_t connections_max(const config::Config& config) {
  ::rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) != 0) return config.http_connections_max;
  files.rlim_cur = files.rlim_max;  // The soft limit inherited from a shell is usually low.
  if (::setrlimit(RLIMIT_NOFILE, &files) != 0) ::getrlimit(RLIMIT_NOFILE, &files);
  const std::size_t most =
      files.rlim_cur - std::min<::rlim_t>(files_beside_clients, files.rlim_cur / 2);
  if (most >= config.http_connections_max) return config.http_connections_max;
  log_warn("mainstayd",
           "accepting at most {} client connections instead of {}, because the open file limit is "
           "{}. To accept more, raise the limit (LimitNOFILE in the systemd unit)",
           most, config.http_connections_max, files.rlim_cur);
  return most;
}

// Returns true if the HTTP server should share the thread of the node's network loop. With more
// than two processors, dedicated HTTP threads give a higher throughput
// (docs/design.md).
bool serves_on_network_thread(const config::Config& config) {
  if (config.http_network_thread == "auto") return sys::usable_processors() <= 2;
  return config.http_network_thread == "always";
}

// Fails with `invalid_argument` if an address is malformed.
Result<http::ServerOptions> server_options(const config::Config& config, api::Backend& backend,
                                           kit::NetworkLoop& network) {
  http::ServerOptions options;
  TRY_ASSIGN(options.listen, config::parse_endpoint(config.api_listen));
  if (!config.api_agent_listen.empty()) {
    TRY_ASSIGN(options.agent_listen, config::parse_endpoint(config.api_agent_listen));
    const auto reporter = std::make_shared<LoadReporter>(backend, sys::system_clock());
    options.agent_check = [reporter] { return reporter->report(); };
  }
  options.tls_certificate = config.api_tls_certificate;
  options.tls_key = config.api_tls_key;
  options.threads = config.http_threads;
  // The HTTP server also runs on the thread that handles the connections between nodes
  // (`borrowed`). It serves only the small requests there, for which api::is_brief() is true.
  if (serves_on_network_thread(config)) options.borrowed = {&network.context(), api::is_brief};
  options.connections_max = connections_max(config);
  options.idle_timeout = config.http_idle_timeout;
  options.request_timeout = config.http_request_timeout;
  return options;
}

api::ApiOptions api_options(const config::Config& config, const metrics::NodeMetrics& metrics,
                            const Monitor& monitor) {
  api::ApiOptions options;
  options.history = metrics.history;
  options.events = monitor.events();
  options.started = monitor.started();
  options.deadline_default = config.api_deadline;
  options.metrics = config.metrics_enabled;
  options.metrics_open = config.metrics_open;
  options.auth_enabled = config.auth_enabled;
  options.bootstrap_token_hash = config.auth_bootstrap_token_hash;
  return options;
}

// Plugs the integration hub into the API. The arguments must outlive the result.
std::shared_ptr<const api::Application> hub_routes(const AdapterFiles& adapters,
                                                   SampleTester& samples) {
  api::HubOptions options;
  options.adapters = [&adapters] { return adapters.current(); };
  options.show_definition = [&adapters](const std::string& name) { return adapters.shown(name); };
  options.test_sample = std::bind_front(&SampleTester::start, &samples);
  return api::hub_application(std::move(options));
}

// Handles a signal that arrives during the shutdown, and returns true if the process must exit at
// once. If a switch to another release is pending, the first stop signal only cancels that switch.
bool ends_at_once(const std::optional<int>& signal) {
  if (!signal || !asks_to_end(*signal) || asks_to_start_again(*signal)) return false;
  // `successor` is set while a restart as another release is pending. Clearing it cancels that
  // restart. If it was already null, no restart was pending or an earlier signal has cancelled it,
  // and the process exits.
  return successor.exchange(nullptr) == nullptr;
}

// Watches the shutdown. It exits the process on another stop signal, or after `at_most`, because
// the shutdown must then be hanging.
void watch_the_stop(const std::stop_token& stopped, Millis at_most) {
  const MonotonicTime end = sys::monotonic_now() + at_most;
  while (!stopped.stop_requested()) {
    if (ends_at_once(wait_for_signal(stop_poll)))
      end_at_once(EXIT_SUCCESS, "received a second stop signal during the shutdown");
    if (sys::monotonic_now() >= end) end_at_once(EXIT_FAILURE, "the shutdown timed out");
  }
}

// Marks the node as not ready, gives up the leadership, and directs clients to other nodes.
void begin_drain(node::Node& node, http::Server& server) {
  log_info("mainstayd", "draining: sending clients to other nodes and giving up leadership");
  node.begin_drain();
  server.drain();
}

void end_drain(node::Node& node, http::Server& server) {
  log_info("mainstayd", "drain ended: serving clients again");
  node.end_drain();
  server.end_drain();
}

// Drains the node and waits for the traffic to stop, for at most `time`. Clients learn of the drain
// from responses, and load balancers from /readyz. Returns the grace period for the requests still
// in flight, which is zero after a second stop signal.
Millis drain(node::Node& node, http::Server& server, Millis time) {
  begin_drain(node, server);
  Millis quiet{};
  for (Millis waited{}; waited < time && quiet < quiet_before_stop; waited += stop_poll) {
    if (ends_at_once(wait_for_signal(stop_poll))) {
      log_warn("mainstayd",
               "received a second signal, so the node stops without waiting for running requests "
               "to finish");
      return Millis{0};
    }
    quiet = node.drained() ? quiet + stop_poll : Millis{};
    if (waited >= clients_leave_max && !node.leads()) break;
  }
  return time;
}

// Saves the recent inputs of the Raft core for the simulator (`mainstay-sim --replay-dump FILE`).
// The dump contains no user records.
void dump_inputs(const config::Config& config, node::Node& node) {
  const sys::Path path = sys::Path{config.data_directory} / "inputs.dump";
  const auto written = sys::write_file_durably(path, node.dump_inputs());
  if (written)
    log_info("mainstayd", "saved recent Raft events for debugging in {}", path.string());
  else
    log_warn("mainstayd", "cannot save recent Raft events for debugging: {}",
             to_string(written.error()));
}

// Publishes the expiry time of the API certificate. Peer links need no such call, because they
// reload a changed certificate file when they connect.
void show_certificate(node::Node& node, const http::Server& server) {
  const auto expires = server.certificate_expires();
  node.show_api_certificate(expires ? static_cast<std::int64_t>(sys::millis_of(*expires) / 1000)
                                    : 0);
}

// Handles signals until one of them requests a shutdown, and returns that signal.
int wait_for_end(const config::Config& config, node::Node& node, http::Server& server) {
  for (;;) {
    show_certificate(node, server);
    const auto signal = wait_for_signal(certificate_poll_interval);
    if (!signal) continue;
    if (asks_to_end(*signal)) return *signal;
    if (asks_to_reload(*signal)) server.reload_certificates();
    if (asks_for_dump(*signal)) dump_inputs(config, node);
    if (asks_to_drain(*signal)) begin_drain(node, server);
    if (asks_to_end_drain(*signal)) end_drain(node, server);
  }
}

void log_addresses(const config::Config& config, const node::Node& node,
                   const http::Server& server) {
  const bool tls = !config.api_tls_certificate.empty();
  log_info("mainstayd", "{} serves clients at {}://{}", config.display_name(),
           tls ? "https" : "http", to_string(server.endpoint()));
  if (!config.auth_enabled)
    log_warn("mainstayd", "auth.enabled is false: anyone who can reach the API has full access");
  if (!config.api_agent_listen.empty())
    log_info("mainstayd", "listening for load balancer agent checks at {}",
             to_string(server.agent_endpoint()));
  if (const auto port = node.peer_port(); port != 0)
    log_info("mainstayd", "listening for peer connections at {} (port {})", config.peer_listen,
             port);
}

// Records that this stop is deliberate, so that an upgrade does not count it as a failure of the
// new release.
void record_clean_end(upgrade::Installation& installation) {
  if (const auto outcome = installation.record_clean_end(); !outcome)
    log_warn("mainstayd", "{}", to_string(outcome.error()));
}

// Runs the HTTP server until a stop signal arrives, and then shuts the node down. `watchdog` is
// started after the drain, and must outlive the actors.
int serve(const config::Config& config, const Surroundings& around, node::Node& node,
          kit::NetworkLoop& network, metrics::NodeMetrics& metrics, ServerMeter& server_meter,
          const AdapterFiles& adapters, upgrade::Installation* installation,
          std::jthread& watchdog) {
  const auto options = server_options(config, node.backend(), network);
  if (!options) {
    log_error("mainstayd", "{}", to_string(options.error()));
    return EXIT_FAILURE;
  }
  // `monitor` fills the metric history and the event log. `sign_in` handles single sign-on,
  // `notifier` sends alerts, and `samples` tests sample files against adapters. The API routes
  // refer to all four.
  Monitor monitor{node.backend(), metrics, node.clock()};
  SampleTester samples;
  api::ApiOptions routes = api_options(config, metrics, monitor);
  routes.application = hub_routes(adapters, samples);
  oidc::Client sign_in{config.services_directory, node.clock()};
  alerts::Notifier notifier{
      notifier_parts(config, node.backend(), node.clock(), routes, metrics.registry, sign_in)};
  routes.call_actor = node.actor_caller();
  routes.test_alerts = [&notifier](const auto& done) { notifier.test(done); };
  http::Router router;
  api::add_routes(router, node.backend(), node.clock(), routes,
                  config.auth_enabled ? &sign_in : nullptr);
  if (config.console_enabled) http::add_static_files(router, "/console", around.console);
  const sys::Clock& clock = *around.clock;
  const RequestMeter meter{router, metrics, clock};
  auto server = http::Server::start(
      *options, clock, [&meter](http::Request request, const http::Responder& responder) {
        meter(std::move(request), responder);
      });
  if (!server) {
    log_error("mainstayd", "{}", to_string(server.error()));
    return EXIT_FAILURE;
  }
  server_meter.set_source([&server] { return (*server)->counts(); });
  node.start_jobs({{"metric_history", Millis{250}, [&monitor] { monitor.observe_node(); }},
                   {"event_log", Millis{1'000}, [&monitor] { monitor.observe_records(); }},
                   {"alert_checks", alert_tick, [&notifier] { notifier.read(); }},
                   {"alert_sender", alert_tick, [&notifier] { notifier.notify(); }}});
  node.report_alerts([&notifier] { return notifier.status(); });
  log_addresses(config, node, **server);
  if (const auto outcome = sys::notify_started(); !outcome)
    log_warn("mainstayd", "{}", to_string(outcome.error()));
  const int signal = wait_for_end(config, node, **server);
  if (asks_to_start_again(signal))
    log_info("mainstayd", "shutting down to switch to another release");
  else
    log_info("mainstayd", "received SIG{}, shutting down", sigabbrev_np(signal));
  if (asks_to_start_again(signal))
    successor = installation;
  else if (installation != nullptr)
    record_clean_end(*installation);
  const Millis grace = drain(node, **server, config.drain_timeout);
  watchdog = std::jthread{watch_the_stop, grace + actors_stop_max + last_resort};
  samples.stop();
  notifier.stop();
  sign_in.stop();
  (*server)->stop(grace);
  server_meter.set_source(nullptr);
  // Exiting is safe even if an actor does not stop, because no actor holds data that still has to
  // be made durable.
  if (node.stop(actors_stop_max)) return EXIT_SUCCESS;
  if (node.actors_ended())
    end_at_once(EXIT_SUCCESS, "an adapter or service is still busy and did not stop in time");
  end_at_once(EXIT_FAILURE, "an internal component (actor) did not stop in time");
}

}  // namespace

int run(const config::Config& config, const Surroundings& around) {
  log_info("mainstayd", "starting mainstayd {} as node {} with data directory {}", around.release,
           config.node_id, config.data_directory);
  if (const auto encrypted = check_api_encryption(config); !encrypted) {
    log_error("mainstayd", "{}", encrypted.error().message);
    return exit_code_of(encrypted.error().code);
  }
  return_freed_memory_in_background();
  watch_threads();
  // These objects record which adapter or service has crashed the process.
  sys::CrashNotes adapter_crashes{config.data_directory, "adapter"};
  sys::CrashNotes service_crashes{config.data_directory, "service"};
  const Libraries libraries{config.data_directory, around.release, true};
  const auto adapters =
      AdapterFiles::open(config.adapters_directory, *around.clock, &adapter_crashes, libraries);
  if (!adapters) {
    log_error("mainstayd", "{}", to_string(adapters.error()));
    return EXIT_FAILURE;
  }
  const auto services =
      ServiceFiles::open(config.services_directory, *around.clock, &service_crashes, libraries);
  if (!services) {
    log_error("mainstayd", "{}", to_string(services.error()));
    return EXIT_FAILURE;
  }
  const auto installation =
      upgrade::Installation::of_process(around.release, config.data_directory);
  const store::FatalHandler fatal = stop_process(config, installation.get());
  const store::StoreOptions options = store_options(config, around, fatal);
  if (const auto ready = installation ? recompute_records(options, *installation) : Result<void>{};
      !ready) {
    log_error("mainstayd", "{}", to_string(ready.error()));
    return EXIT_FAILURE;
  }
  auto store = store::NodeStore::open(options, sys::system_random());
  if (!store) {
    if (store.error().code == Errc::wrong_version) fatal(store.error());
    log_error("mainstayd", "{}", to_string(store.error()));
    return EXIT_FAILURE;
  }
  metrics::NodeMetrics metrics{around.release};
  metrics.log_map.set(static_cast<double>(config.storage_log_map_max));
  ServerMeter server_meter;
  FormationCheck formation{config, around.configuration_file, (*store)->identity().incarnation,
                           (*services)->poll()};
  int exit_code = EXIT_FAILURE;
  std::jthread watchdog;
  // The block ends the node and the actor system before the store is closed. `watchdog` is outside
  // the block, so that it also limits the time that their destructors take.
  {
    kit::ActorSystemConfig system_config;
    caf::actor_system system{system_config};
    node::NodeParts parts;
    parts.config = &config;
    parts.release = around.release;
    parts.store = store->get();
    parts.metrics = &metrics;
    parts.clock = around.clock;
    parts.random = &sys::system_random();
    parts.fatal = fatal;
    parts.end = end_at_once;
    parts.drain = ask_to_drain;
    parts.end_drain = ask_to_end_drain;
    parts.adapters = [&files = **adapters] { return files.poll(); };
    parts.services = with_checked_programs([&files = **services] { return files.poll(); },
                                           config.data_directory);
    parts.adapter_crashes = &adapter_crashes;
    parts.service_crashes = &service_crashes;
    parts.measure = [&server_meter](metrics::NodeMetrics& into) {
      server_meter.measure(into);
      measure_process(into);
    };
    parts.installation = installation.get();
    parts.may_form = [&formation] { return formation.check(); };
    parts.start_again = ask_to_start_again;
    node::Node node{system, std::move(parts)};
    if (const auto started = node.start(); !started)
      log_error("mainstayd", "{}", to_string(started.error()));
    else
      exit_code = serve(config, around, node, kit::NetworkLoop::of(system), metrics, server_meter,
                        **adapters, installation.get(), watchdog);
    node.stop(actors_stop_max);
  }
  log_info("mainstayd", "stopped");
  store->reset();
  return switch_release_or_return(exit_code);
}

int rehearse(const config::Config& config, const Surroundings& around) {
  sys::end_with_parent();
  sys::let_others_go_first();
  // The running release ignores a failed --check-config if its own check fails too, for whatever
  // reason. The upgrade must still not stop adapters that work now.
  const std::vector<std::string> missing = missing_declarations(config);
  for (const std::string& report : missing) std::fprintf(stderr, "%s\n", report.c_str());
  if (!missing.empty()) return EXIT_FAILURE;
  const auto end = store::rehearse(store_options(config, around, {}), sys::system_random());
  if (!end) {
    std::fprintf(stderr, "%s\n", end.error().message.c_str());
    return EXIT_FAILURE;
  }
  std::fputs(store::rehearsed_line(*end).c_str(), stdout);
  return EXIT_SUCCESS;
}

}  // namespace mainstay::daemon
