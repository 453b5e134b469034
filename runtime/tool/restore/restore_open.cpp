// The command `mainstay restore open` serves a backup through a read-only API on this machine,
// until the user presses Ctrl-C. Users can then inspect an earlier state of the cluster with their
// usual tools.
//
// open_backup() restores the backup into a temporary directory, and opens it as a store::NodeStore.
// answer_reads() then serves the ordinary API routes from that store, with a PastNode in place of a
// running node. is_ended() becomes true when a signal arrives. `run.plan` is true in a dry run.
#include <map>
#include <mutex>
#include <ostream>
#include <utility>

#include "runtime/api/api.hpp"
#include "runtime/base/assert.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/integration/api/hub_application.hpp"
#include "runtime/net/http/problem.hpp"
#include "runtime/net/http/server.hpp"
#include "runtime/net/tls/digest.hpp"
#include "runtime/tool/backup/backup_context.hpp"
#include "runtime/tool/held_signals.hpp"
#include "runtime/tool/restore/restore_scratch.hpp"

namespace mainstay::tool {

namespace {

using record::Revision;

constexpr Millis end_poll_interval{200};

struct OpenOptions {
  RestoreSource source;
  std::string listen = "127.0.0.1:0", scratch;
};

// An API backend that serves the restored data. It acts as a single-node cluster that never
// changes.
class PastNode final : public api::Backend {
 public:
  // `refusal` is the error that every write and administrative command gets.
  PastNode(store::NodeStore& node, Error refusal) : node_{node}, refusal_{std::move(refusal)} {}

  void submit(record::Command /*command*/, MonotonicTime /*deadline*/,
              std::function<void(Result<record::Outcome>)> done) override {
    done(Failure{refusal_});
  }
  void administer(api::AdminCommand /*command*/, MonotonicTime /*deadline*/,
                  std::function<void(Result<std::string>)> done) override {
    done(Failure{refusal_});
  }

  void read_barrier(cluster::ReadNeed /*need*/, MonotonicTime /*deadline*/,
                    std::function<void(Result<void>)> done) override {
    done({});
  }
  void wait_revision(Revision after, MonotonicTime deadline,
                     std::function<void(Result<Revision>)> done) override {
    if (revision() > after) return done(revision());
    const std::lock_guard lock{mutex_};
    waiting_.emplace(deadline, std::move(done));
  }
  // Completes the waits for a new revision whose deadline has passed. No new revision ever arrives.
  void end_waits(MonotonicTime now) {
    std::multimap<MonotonicTime, std::function<void(Result<Revision>)>> ended;
    {
      const std::lock_guard lock{mutex_};
      while (!waiting_.empty() && waiting_.begin()->first <= now)
        ended.insert(waiting_.extract(waiting_.begin()));
    }
    for (const auto& [deadline, done] : ended) done(revision());
  }

  Result<std::shared_ptr<const record::StateReader>> view() override {
    TRY_ASSIGN(std::shared_ptr<const store::ReadView> view, node_.records().read());
    return std::shared_ptr<const record::StateReader>{view, &view->state()};
  }
  Result<record::Lookup> look_up(const std::string& collection, const std::string& key) override {
    return node_.records().look_up(collection, key);
  }
  Revision revision() override { return counters_.revision; }

  cluster::Standing standing() override {
    const NodeId self = node_.identity().node;
    // The fields are: started, not draining, own ID, leader's ID, is the leader, active nodes.
    return {true, false, self, self, true, {self}};
  }
  api::ClusterView cluster() override {
    api::ClusterView view;
    view.formed = true;
    view.cluster = node_.identity().cluster;
    view.self = view.leader = node_.identity().node;
    view.incarnation = node_.identity().incarnation;
    view.role = "leader";
    view.term = counters_.applied_term;
    view.commit = view.applied = counters_.applied_index;
    view.revision = counters_.revision;
    view.disk_free_bytes = free_bytes_;
    api::MemberView& self = view.members.emplace_back();
    self.id = view.self;
    self.incarnation = view.incarnation;
    return view;
  }
  std::vector<api::Check> liveness() override { return {{"backup", true, refusal_.message}}; }
  std::vector<api::Check> readiness() override { return liveness(); }
  void metrics(MonotonicTime /*deadline*/, std::function<void(Result<std::string>)> done) override {
    done(std::string{});
  }
  std::string make_operation_id() override { return "none"; }

 private:
  store::NodeStore& node_;
  const Error refusal_;
  const record::Counters counters_ = node_.records().read().value()->state().counters();
  const std::uint64_t free_bytes_ = node_.space().free_bytes;
  std::mutex mutex_;
  std::multimap<MonotonicTime, std::function<void(Result<Revision>)>> waiting_;
};

// Accepts only a loopback address, because the server has no TLS.
Result<config::Endpoint> address_of(const std::string& text) {
  TRY_ASSIGN(config::Endpoint address, config::parse_endpoint(text));
  if (address.host == "127.0.0.1" || address.host == "::1") return address;
  return fail(Errc::invalid_argument,
              "'" + text +
                  "' is not a loopback address. The backup is served without TLS, so "
                  "--listen must be 127.0.0.1:PORT or [::1]:PORT");
}

Result<std::unique_ptr<http::Server>> listen_at(const config::Endpoint& address,
                                                const sys::Clock& clock,
                                                http::Server::Handler handler) {
  http::ServerOptions options;
  options.listen = address;
  return http::Server::start(options, clock, std::move(handler));
}

// Wraps the router in a check for `token`. The API's own authentication is not used, because it
// would accept the tokens in the backup, which may have been revoked since.
http::Server::Handler with_token(const http::Router& router, const std::string& token) {
  ASSERT(!token.empty());
  return [&router, hash = tls::sha256_hex(token)](http::Request request,
                                                  const http::Responder& responder) {
    const std::string_view given = request.headers.find("Authorization").value_or("");
    // The header has the form "Bearer TOKEN".
    if (tls::sha256_hex(given.substr(given.rfind(' ') + 1)) == hash)
      return router(std::move(request), responder);
    responder.answer(http::problem(
        {Errc::unauthorized,
         "send the token that `mainstay restore open` was started with, or that it has printed"}));
  };
}

// The work to do while the server runs. It gets the server's address and the backup's counters.
using WhileServing =
    std::function<Result<void>(PastNode&, const std::string& address, const record::Counters&)>;

// Serves the read-only API for `node` on the address `listen`, until `work` returns.
Result<void> answer_reads(const Run& run, store::NodeStore& node, const config::Endpoint& listen,
                          const std::string& token, const WhileServing& work) {
  const record::Counters moment = node.records().read().value()->state().counters();
  const std::string last_write = mainstay::time_text(backup::last_write_of(moment));
  PastNode past{
      node,
      {Errc::forbidden, "this endpoint serves a backup as of " + last_write + " and is read-only"}};
  api::ApiOptions options;
  options.application = api::hub_application();
  options.auth_enabled = options.metrics = false;
  http::Router router;
  api::add_routes(router, past, run.world.clock, options);
  TRY_ASSIGN(const auto server, listen_at(listen, run.world.clock, with_token(router, token)));
  auto done = work(past, to_string(server->endpoint()), moment);
  server->stop(Millis{0});
  past.end_waits(MonotonicTime::max());
  return done;
}

// `made` is the token that this command has generated, or "" if the user has given one.
Result<void> serve_until_ended(const Run& run, const std::string& made, PastNode& past,
                               const std::string& address, const record::Counters& moment) {
  const std::string last_write = mainstay::time_text(backup::last_write_of(moment));
  json::Value result = json::Value::object({{"endpoint", text(address)},
                                            {"last_write", text(last_write)},
                                            {"records", number(moment.live_records)}});
  if (!made.empty()) result.set("token", text(made));
  print(run, result,
        (made.empty() ? "" : "requests need a token: export MAINSTAY_TOKEN=" + made + "\n") +
            "the cluster as of " + last_write + ", " + std::to_string(moment.live_records) +
            " records, can be read until Ctrl-C: mainstay --endpoint " + address);
  run.world.out << std::flush;
  while (!is_ended()) {
    run.world.pause(end_poll_interval);
    past.end_waits(run.world.clock.monotonic());
  }
  return {};
}

Result<int> restore_open(const Run& run, const OpenOptions& options) {
  TRY_ASSIGN(const config::Endpoint listen, address_of(options.listen));
  TRY_ASSIGN(const Context context, find_context(run.flags, run.world.environment));
  const std::string made = context.token.empty() ? new_token(run) : "";
  // Tries the port first, so that a port in use is reported before the slow reading of all records.
  http::Router nothing;
  if (const auto tried = listen_at(listen, run.world.clock, std::ref(nothing)); !tried)
    return Failure{tried.error()};
  if (run.plan) {
    TRY_ASSIGN(const OpenedSource source, open_source(run, options.source));
    TRY(check_loss(options.source, loss_text(source, source.rebuild.plan().hole)));
    return print_plan(run, "show " + work_text(source));
  }
  TRY(open_backup(run, options.source, options.scratch, [&](store::NodeStore& node) {
    return answer_reads(run, node, listen, made.empty() ? context.token : made,
                        std::bind_front(serve_until_ended, std::cref(run), made));
  }));
  return 0;
}

}  // namespace

Result<void> query_backup(const Run& run, const RestoreSource& source, const std::string& token,
                          const BackupQuery& query) {
  const auto work = [&query](PastNode&, const std::string& address,
                             const record::Counters& moment) {
    return query(address, mainstay::time_text(backup::last_write_of(moment)));
  };
  return open_backup(run, source, "", [&](store::NodeStore& node) {
    return answer_reads(run, node, {"127.0.0.1", 0}, token, work);
  });
}

void add_restore_open_command(CLI::App& restore, Run& run) {
  const auto options = std::make_shared<OpenOptions>();
  CLI::App* open = restore.add_subcommand(
      "open",
      "Serve a backup as a read-only API until you press Ctrl-C. Use it to "
      "inspect the data of an earlier point in time. The API accepts only the token that this "
      "command runs with. If there is none, the command prints a new one.");
  add_repository(open, "--from", options->source.selection);
  add_identity(open, options->source.selection);
  add_moment(open, options->source);
  add_set(open, options->source.selection,
          "Name of the backup to open, as shown by `backup list`. To also see later writes, add "
          "--at, --entry or --before. By default, the command uses the latest backup before the "
          "restore point.");
  add_cluster(open, options->source);
  add_accept_loss(open, options->source);
  open->add_option("--listen", options->listen,
                   "Loopback address (`host:port`) on which to serve the backup. Port 0 selects a "
                   "free port.")
      ->capture_default_str();
  open->add_option(
      "--scratch", options->scratch,
      "Directory in which to store the restored data temporarily. The directory needs space for "
      "all records in the backup. Default: the system's temporary directory.");
  add_plan(run, open);
  on_backups(run, open, "--from", options->source.selection,
             [&run, options] { return restore_open(run, *options); });
}

}  // namespace mainstay::tool
