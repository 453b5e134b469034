// The command `mainstay drill zone` isolates one zone of the running cluster. It writes test
// records during the isolation, and afterwards verifies every acknowledged write.
//
// The tool asks the cluster to isolate the zone for --seconds, and the isolation ends by itself
// after that time. The drill passes if no write failed or was lost, the isolation was observed, and
// the zone became ready again.
//
// While HeldSignals exists, Ctrl-C only makes is_ended() return true. The drill can then end the
// isolation early and delete its test records.
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/ids.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/tool/cluster/safe_stop.hpp"
#include "runtime/tool/drill/drill.hpp"
#include "runtime/tool/held_signals.hpp"

namespace mainstay::tool {

namespace {

// The isolated nodes close their connections only after one second. The isolation must last long
// enough for the drill to observe the disconnection.
constexpr std::uint32_t zone_drill_seconds_min = 5;
constexpr Millis zone_write_every{50};
constexpr Millis zone_attempt_max{1'000};
// When the drill is interrupted, it waits this long before it asks the isolated nodes to end the
// isolation early. Otherwise that request could reach a node before the message that starts the
// isolation.
constexpr Millis zone_start_arrives_within{1'000};
constexpr Millis zone_end_attempt_max{5'000};
constexpr Millis zone_rejoin_max{120'000};
constexpr std::size_t writes_before_isolation = 10;
constexpr std::size_t deletes_per_transaction = 100;

struct ZoneDrillOptions {
  std::string zone;
  std::uint32_t seconds = 60;
  DrillOptions report;
};

std::string isolation_target(const std::string& zone) {
  return "/v1/zones/" + http::percent_encode(zone) + "/isolation";
}

Result<json::Value> ask_for_isolation(Run& run, const ZoneDrillOptions& options, bool is_dry_run) {
  const http::Call call{http::Method::post,
                        isolation_target(options.zone) + (is_dry_run ? "?dry_run=true" : ""),
                        {{"Content-Type", "application/json"}},
                        Bytes{fmt::format(R"({{"seconds":{}}})", options.seconds)}};
  TRY_ASSIGN(const http::Reply reply,
             // The real request is not retried once it has been sent.
             run.ask(call, is_dry_run ? client::Repeat::always : client::Repeat::unless_sent));
  return object_of(reply);
}

// Runs one drill. The caller calls start() and then finish().
class ZoneDrill {
 public:
  ZoneDrill(Run& run, const ZoneDrillOptions& options, client::Session& session)
      : run_{run},
        options_{options},
        session_{session},
        prefix_{"zone-" + hex_of({run.world.random.next(), run.world.random.next()}) + "-"} {}

  // Writes the first test records and then isolates the zone. An error means that the drill could
  // not start, and that the zone is not isolated.
  Result<void> start() {
    TRY_ASSIGN(const ClusterStatus seen, fetch_cluster_status(run_));
    if (seen.newest() != nullptr) leader_before_ = seen.newest()->leader;
    for (const NodeStatus& node : seen.nodes) {
      addresses_[std::to_string(node.id.value)] = node.address;
      if (node.ready && node.view->zone != options_.zone)
        if (const auto endpoint = config::parse_endpoint(node.address))
          survivors_.push_back(*endpoint);
    }
    // If no node outside the zone has responded, the session's endpoints are used. Behind a load
    // balancer, the tool may be unable to reach single nodes.
    if (survivors_.empty()) survivors_ = session_.endpoints();
    auto started = [this]() -> Result<void> {
      while (written_ < writes_before_isolation) TRY(write_next());
      if (is_ended()) return interruption();
      TRY_ASSIGN(const json::Value answer, ask_for_isolation(run_, options_, false));
      for (const json::Value& node : items_at(answer, "nodes")) isolated_.push_back(node.text());
      return {};
    }();
    if (started) return {};
    remove_records();
    return Failure{std::move(started).error()};
  }

  // Writes test records until the isolation ends, waits for the zone to rejoin, and verifies the
  // writes. Fails with `unavailable` if a signal interrupts the drill.
  Result<Drilled> finish() {
    print_notice(run_,
                 fmt::format("zone {} is isolated for {} s", options_.zone, options_.seconds));
    write_during_isolation();
    const MonotonicTime ended = now();
    const Result<void> rejoined = wait_for_rejoin();
    // is_ended() is true if the user has interrupted the command with a signal.
    if (is_ended()) {
      end_isolation();
      remove_records();
      return interruption();
    }
    if (rejoined) rejoin_time_ = now() - ended;
    const Result<void> verified = verify_writes();
    Drilled drilled;
    if (!verified)
      drilled.problem = verified.error().message;
    else if (failed_ != 0)
      drilled.problem = fmt::format("{} of {} writes failed. The last error was: {}", failed_,
                                    written_, last_failure_);
    else if (!leader_during_)
      drilled.problem = fmt::format(
          "zone {} was never seen disconnected from the other zones, so the drill proves nothing. "
          "Check the logs of that zone's nodes",
          options_.zone);
    else if (!rejoined)
      drilled.problem = rejoined.error().message;
    drilled.figures = figures();
    if (verified) remove_records();
    return drilled;
  }

  std::string summary() const {
    return fmt::format(
        "the cluster survived the loss of zone {} for {} s: all {} writes were acknowledged and "
        "verified, and the slowest took {} ms",
        options_.zone, options_.seconds, written_, longest_pause_.count());
  }

 private:
  MonotonicTime now() const { return run_.world.clock.monotonic(); }

  static Failure interruption() {
    return fail(Errc::unavailable, "the drill was interrupted by a signal");
  }

  // Ends the isolation early. The other zones cannot reach the isolated nodes, so the request goes
  // to each isolated node directly.
  void end_isolation() {
    print_notice(run_, "ending the isolation of zone " + options_.zone);
    run_.world.pause(zone_start_arrives_within);
    const http::Call call{http::Method::remove, isolation_target(options_.zone)};
    for (const std::string& node : isolated_) {
      const auto ended = [&]() -> Result<http::Reply> {
        TRY_ASSIGN(const config::Endpoint endpoint, config::parse_endpoint(addresses_[node]));
        return session_.ask_node(endpoint, call, zone_end_attempt_max);
      }();
      if (!ended)
        print_notice(run_,
                     fmt::format("node {} may stay isolated until the {} s have passed ({}). To "
                                 "end its isolation now, restart it",
                                 node, options_.seconds, ended.error().message));
    }
  }

  // Writes the next test record. After a failure, it tries the nodes outside the zone in turn, as a
  // client would.
  Result<void> write_next() {
    const std::string key = fmt::format("{}{:06}", prefix_, ++written_);
    const http::Call call{http::Method::put,
                          record_target(probes, key),
                          {{"Content-Type", "application/json"}, {"Idempotency-Key", key}},
                          Bytes{json::to_text(json::Value::object({{"probe", text(key)}}))}};
    const MonotonicTime began = now();
    Result<http::Reply> reply = session_.ask_node(survivors_[at_], call, zone_attempt_max);
    // Retries until the deadline. The elapsed time is taken from the clock or from the sum of the
    // pauses, whichever is greater.
    for (Millis paused{0};
         !reply && !is_ended() && std::max(began + paused, now()) < began + run_.deadline;
         paused += zone_write_every) {
      run_.world.pause(zone_write_every);
      at_ = (at_ + 1) % survivors_.size();
      reply = session_.ask_node(survivors_[at_], call, zone_attempt_max);
    }
    longest_pause_ = std::max(longest_pause_, std::chrono::ceil<Millis>(now() - began));
    if (!reply) return Failure{std::move(reply).error()};
    acknowledged_.insert(key);
    return {};
  }

  void write_during_isolation() {
    const MonotonicTime began = now(), end = began + std::chrono::seconds{options_.seconds};
    for (Millis paused{0}; !is_ended() && std::max(began + paused, now()) < end;
         paused += zone_write_every) {
      if (const auto done = write_next(); !done) {
        ++failed_;
        last_failure_ = done.error().message;
      } else if (!leader_during_) {
        check_isolation();
      }
      run_.world.pause(zone_write_every);
    }
  }

  // Checks that the isolation is in effect, by querying the node that just accepted a write. That
  // node must have a leader outside the zone, and no connection to any node in the zone.
  void check_isolation() {
    const auto view = [this]() -> Result<cluster::ClusterView> {
      TRY_ASSIGN(const http::Reply reply,
                 session_.ask_node(survivors_[at_], http::Call{http::Method::get, "/v1/cluster"},
                                   zone_attempt_max));
      TRY_ASSIGN(const json::Value document, object_of(reply));
      return cluster::view_of(document);
    }();
    if (view && std::ranges::none_of(view->members, [&](const cluster::MemberView& member) {
          return member.zone == options_.zone && (member.connected || member.id == view->leader);
        }))
      leader_during_ = view->leader;
  }

  Result<void> wait_for_rejoin() {
    TRY_ASSIGN(const bool is_back,
               poll_until(run_, zone_rejoin_max, [this](Millis) -> Result<bool> {
                 if (is_ended()) return interruption();
                 const auto survey = run_.get("/v1/zones");
                 return survey &&
                        std::ranges::any_of(items_at(*survey, "zones"), [this](const auto& zone) {
                          return text_of(zone, "name") == options_.zone &&
                                 text_of(zone, "state") == "ready";
                        });
               }));
    if (is_back) return {};
    return fail(Errc::not_ready,
                fmt::format("zone {} was not ready {} s after the isolation. Run `mainstay doctor`",
                            options_.zone, zone_rejoin_max.count() / 1000));
  }

  // Checks that the cluster holds every acknowledged test record with the right value. Sets
  // `stored_` and `lost_`.
  Result<void> verify_writes() {
    std::set<std::string> missing = acknowledged_;
    const auto listed = each_item(run_, collection_target(probes) + "/records?prefix=" + prefix_,
                                  "records", "", [this, &missing](const json::Value& record) {
                                    const std::string key = text_of(record, "key");
                                    const json::Value* value = record.find("value");
                                    stored_.push_back(key);
                                    if (value != nullptr && text_of(*value, "probe") == key)
                                      missing.erase(key);
                                    return true;
                                  });
    if (!listed)
      return fail(listed.error().code, "cannot verify the writes: " + listed.error().message);
    lost_ = missing.size();
    if (missing.empty()) return {};
    return fail(Errc::corrupt,
                fmt::format("{} of {} acknowledged writes are missing or wrong, such as {}/{}",
                            missing.size(), acknowledged_.size(), probes, *missing.begin()));
  }

  void remove_records() {
    if (stored_.empty()) stored_.assign(acknowledged_.begin(), acknowledged_.end());
    for (std::size_t first = 0; first < stored_.size(); first += deletes_per_transaction) {
      json::Array actions;
      for (std::size_t i = first; i < std::min(stored_.size(), first + deletes_per_transaction);
           ++i)
        actions.push_back(json::Value::object(
            {{"delete",
              json::Value::object({{"collection", text(probes)}, {"key", text(stored_[i])}})}}));
      const auto done = send_write(
          run_, {http::Method::post, "/v1/transactions",
                 json::to_text(
                     json::Value::object({{"operations", json::Value::array(std::move(actions))}})),
                 "application/json"});
      if (!done)
        return print_notice(run_, fmt::format("cannot delete the test records {}/{}*: {}", probes,
                                              prefix_, done.error().message));
    }
  }

  json::Value figures() const {
    const auto node = [](NodeId id) { return id ? number(id.value) : json::Value{}; };
    return json::Value::object(
        {{"name", text(options_.zone)},
         {"seconds", json::Value::number(options_.seconds)},
         {"writes", json::Value::number(written_)},
         {"failed_writes", json::Value::number(failed_)},
         {"lost_writes", lost_ ? json::Value::number(*lost_) : json::Value{}},
         {"longest_pause_ms", json::Value::number(longest_pause_.count())},
         {"leader_before", node(leader_before_)},
         {"leader_during", node(leader_during_)},
         {"rejoin_seconds", rejoin_time_ ? seconds_value(*rejoin_time_) : json::Value{}}});
  }

  Run& run_;
  const ZoneDrillOptions& options_;
  client::Session& session_;
  const std::string prefix_;                 // The key prefix of the test records.
  std::vector<config::Endpoint> survivors_;  // The nodes outside the zone.
  std::size_t at_ = 0;  // The index in `survivors_` of the node that gets the next request.
  std::map<std::string, std::string> addresses_;  // The address of each node, by node ID.
  std::vector<std::string> isolated_;             // The IDs of the zone's nodes.
  std::set<std::string> acknowledged_;
  // The keys of the test records that verify_writes() found in the cluster.
  std::vector<std::string> stored_;
  std::size_t written_ = 0;
  std::size_t failed_ = 0;
  // The number of acknowledged writes that are missing or wrong. It is unset until they are
  // checked.
  std::optional<std::size_t> lost_;
  std::string last_failure_;
  Millis longest_pause_{0};
  NodeId leader_before_;
  // The leader during the isolation. It stays unset until the isolation has been observed.
  NodeId leader_during_;
  std::optional<std::chrono::duration<double>> rejoin_time_;
};

Result<int> drill_zone(Run& run, ZoneDrillOptions options) {
  TRY(ask_for_isolation(run, options, true));
  TRY(prepare_evidence(run, options.report));
  if (run.plan)
    return print_plan(run, fmt::format("isolate zone {} for {} s, write test records to {} "
                                       "meanwhile, and verify them",
                                       options.zone, options.seconds, probes));
  TRY(declare_probes(run));
  TRY_ASSIGN(client::Session * session, run.session());
  const WallTime at = run.world.clock.wall();
  ZoneDrill drill{run, options, *session};
  std::optional<HeldSignals> signals{std::in_place};
  TRY(drill.start());
  TRY_ASSIGN(const Drilled drilled, drill.finish());
  signals.reset();
  return end_drill(run, options.report, "zone", at, drilled, drill.summary());
}

}  // namespace

void add_zone_drill(CLI::App& drill, Run& run) {
  const auto options = std::make_shared<ZoneDrillOptions>();
  CLI::App* command = drill.add_subcommand(
      "zone",
      "Test that the running cluster survives the loss of a zone. For the time set by --seconds, "
      "the zone's nodes disconnect from the other zones and serve no clients. Meanwhile, the "
      "command writes test records, and afterwards it verifies them. The drill does not start "
      "unless the other zones have a healthy quorum. The exit code is 1 if the drill fails.");
  command->add_option("zone", options->zone, "Name of the zone to isolate.")->required();
  command->add_option("--seconds", options->seconds, "Duration of the isolation in seconds.")
      ->check(CLI::Range(zone_drill_seconds_min, limits::zone_isolation_seconds_max))
      ->capture_default_str();
  add_evidence_options(command, options->report);
  add_plan(run, command);
  on(run, command, [&run, options] { return drill_zone(run, *options); });
}

}  // namespace mainstay::tool
