// The checks ("conditions") of `mainstay doctor` for a single running node. They cover its disk,
// clock, certificates, queues, data corruption and actors.
//
// Each check is a function that reads the Evidence, which is the data that the doctor has
// collected. For each problem, the function calls found.add(subject, observation, advice,
// parameters). The table at the end lists each check with its name, severity, meaning and risk.
//
// Evidence::nodes has one NodeSeen for each node that the doctor has queried. Its `view` is the
// state of the cluster as that node reports it, and is unset if the node did not respond. The
// doctor takes two samples of each node. `view` is the second sample and `before` is the first.
// sample() returns the value of a metric, and growth() returns its increase between the samples.
// leader_view() is the leader's own view, and newest_view() is the view with the highest Raft term.
#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>

#include <fmt/format.h>

#include "runtime/base/limits.hpp"
#include "runtime/operations/doctor/findings.hpp"
#include "runtime/operations/doctor/wording.hpp"

namespace mainstay::doctor {

namespace {

constexpr std::int64_t clock_offset_ms_max = 500;
constexpr double fsync_ms_max = 100;
constexpr std::uint64_t disk_free_min = 1ULL << 30;
constexpr std::uint64_t disk_free_percent_min = 5;
constexpr double queue_share_max = 0.8;
constexpr std::uint64_t apply_lag_max = 10'000;
constexpr std::uint64_t restarts_max = 3;
constexpr double late_ticks_share_max = 0.25;
constexpr std::int64_t seconds_a_day = 24 * 3600;
constexpr std::int64_t certificate_days_min = 30;
// The CA's expiry is reported earlier than that of other certificates, because its replacement must
// reach every client. The Prometheus alert uses the same limit.
constexpr std::int64_t ca_days_min = 90;

std::string name_of(const NodeSeen& node) {
  return node.id ? "node " + to_string(node.id) : node.address;
}

std::int64_t seconds_of(WallTime time) {
  return std::chrono::duration_cast<std::chrono::seconds>(time.time_since_epoch()).count();
}

// Returns the node whose clock serves as the reference for the others. The offsets in `view` are
// relative to the node that reported it, so that node is the first choice. If its clock disagrees
// with most voters, the reference is a voter whose clock agrees with most voters, if there is one.
MemberView reference_clock(const ClusterView& view) {
  const auto is_measured = [](const MemberView& member) {
    return member.voter && member.connected;
  };
  const auto has_majority = [&](const MemberView& candidate) {
    const auto agreeing = std::ranges::count_if(view.members, [&](const MemberView& other) {
      return is_measured(other) &&
             std::abs(other.clock_offset_ms - candidate.clock_offset_ms) <= clock_offset_ms_max;
    });
    return 2 * agreeing > std::ranges::count_if(view.members, is_measured);
  };
  // The reporting node's offset from its own clock is 0, which is the default value.
  MemberView own;
  own.id = view.self;
  if (has_majority(own)) return own;
  for (const MemberView& member : view.members)
    if (is_measured(member) && has_majority(member)) return member;
  return own;
}

// Estimates the clock offset in milliseconds from the Date headers of two nodes' HTTP responses.
// This rough method is for nodes that have no link over which to compare their clocks. Returns 0 if
// there is no clear difference.
std::int64_t offset_by_http_date(const NodeSeen* node, const NodeSeen* reference) {
  constexpr double seconds_min = 60;
  if (node == nullptr || reference == nullptr) return 0;
  const auto own = node->metrics.find("http_date_seconds");
  const auto other = reference->metrics.find("http_date_seconds");
  if (own == node->metrics.end() || other == reference->metrics.end()) return 0;
  const double seconds = own->second - other->second;
  return std::abs(seconds) < seconds_min ? 0 : std::llround(seconds * 1000);
}

// Reports the clocks that differ from the reference clock. A member without a measured offset is
// compared by its HTTP Date header, but only if the cluster has a leader.
void clock_skew(const Evidence& evidence, Found& found) {
  const ClusterView* base = leader_view(evidence);
  if (base == nullptr) base = newest_view(evidence);
  if (base == nullptr) return;
  const MemberView reference = reference_clock(*base);
  for (const MemberView& member : base->members) {
    const bool measured = member.connected || member.clock_offset_ms != 0;
    // Without a leader, the reference node may itself be cut off from the other nodes.
    if (!measured && !base->leader) continue;
    const std::int64_t offset = measured ? member.clock_offset_ms - reference.clock_offset_ms
                                         : offset_by_http_date(find_node(evidence, member.id),
                                                               find_node(evidence, reference.id));
    if (std::abs(offset) > clock_offset_ms_max)
      found.add("node " + to_string(member.id),
                fmt::format("the node's clock is {} ms {} the clock of node {}", std::abs(offset),
                            offset > 0 ? "ahead of" : "behind", reference.id.value),
                "timedatectl set-ntp true   # on every node",
                {{"node", member.id}, {"reference", reference.id}, {"offset_ms", offset}});
  }
}

// Returns the mean of a histogram in seconds. It covers the time between the doctor's two samples
// if any value was recorded in it, and otherwise the time since the node started.
double mean_seconds(const NodeSeen& node, const std::string& name) {
  const double count = growth(node, name + "_count");
  if (count > 0) return growth(node, name + "_sum") / count;
  const double all = sample(node.metrics, name + "_count");
  return all > 0 ? sample(node.metrics, name + "_sum") / all : 0;
}

void slow_disk(const Evidence& evidence, Found& found) {
  for (const NodeSeen& node : evidence.nodes) {
    if (!node.view) continue;
    const double mean = mean_seconds(node, "mainstay_log_write_seconds") * 1000;
    // `fsync_ms` is the slowest durable write in the second before a sample.
    const double worst = std::max(node.view->fsync_ms, node.before ? node.before->fsync_ms : 0.0);
    // Any disk has an occasional slow flush, so only two slow samples in a row or a slow mean are
    // reported.
    const double steady = node.before ? std::min(node.view->fsync_ms, node.before->fsync_ms) : 0;
    // `worst` is the slowest write in the two sampled seconds, while `mean` covers a longer period.
    // `worst` can thus be below the mean, and the message then omits it.
    const std::string up_to = worst < mean ? "" : fmt::format(" and up to {:.0f} ms", worst);
    if (std::max(mean, steady) > fsync_ms_max)
      found.add(name_of(node),
                fmt::format("a durable write takes {:.0f} ms on average{}", mean, up_to),
                "check the disk with `iostat -x 1`. Then, " +
                    if_node_can_stop(node.id, "stop the node and move its data to a faster disk"),
                {{"node", node.id}, {"mean_ms", mean}, {"worst_ms", worst}});
  }
}

// Returns true if the voters that are up and have free disk space are too few for a quorum.
bool lacks_quorum_with_space(const Evidence& evidence, const ClusterView& view) {
  const auto able = std::ranges::count_if(view.members, [&evidence](const MemberView& member) {
    const NodeSeen* node = find_node(evidence, member.id);
    return member.voter && is_up(evidence, member) &&
           (node == nullptr || !node->view || !node->view->disk_low);
  });
  return view.formed && 2 * static_cast<std::size_t>(able) <= voters_of(view);
}

void disk_low(const Evidence& evidence, Found& found) {
  for (const NodeSeen& node : evidence.nodes)
    if (node.view && node.view->disk_low)
      found.add(name_of(node),
                size_text(node.view->disk_free_bytes) +
                    " free. To recover, the node needs 1.5 times storage.free_min, and its records "
                    "must take less than 70 % of storage.record_map_max" +
                    (lacks_quorum_with_space(evidence, *node.view)
                         ? ". The cluster is rejecting writes now"
                         : ""),
                "enlarge the disk or free some space, but delete nothing in log/, records/ or "
                "snapshots/. To find large directories, run: du -xh "
                "--max-depth=1 /var/lib/mainstay | sort -h",
                {{"node", node.id}, {"free_bytes", node.view->disk_free_bytes}});
}

void disk_filling(const Evidence& evidence, Found& found) {
  for (const NodeSeen& node : evidence.nodes) {
    if (!node.view || node.view->disk_low) continue;
    const std::uint64_t free = node.view->disk_free_bytes, total = node.view->disk_total_bytes;
    if (free == 0 && total == 0) continue;  // The disk has not been measured yet.
    // The node's disk counts as nearly full if less than 5 % of it is free.
    const bool small = total != 0 && free / disk_free_percent_min < total / 100;
    if (free < disk_free_min || small)
      found.add(name_of(node),
                size_text(free) + " free" + (total == 0 ? "" : " of " + size_text(total)) +
                    ". If free space falls below the setting storage.free_min, the node cannot be "
                    "the leader",
                "enlarge the disk or free some space, but delete nothing in log/, records/ or "
                "snapshots/. To find large directories, run: du -xh "
                "--max-depth=1 /var/lib/mainstay | sort -h",
                {{"node", node.id}, {"free_bytes", free}, {"total_bytes", total}});
  }
}

// A certificate to check. `subject` is the node or configuration file that it belongs to, `what`
// describes it, and `renew` is the advice for replacing it. `expires` is in Unix seconds, or 0 if
// there is no such certificate.
struct Certificate {
  std::string subject, what, renew;
  std::int64_t expires = 0;
  NodeId node = {};            // Unset for a certificate that was read from a file on a host.
  std::string_view kind = {};  // "peer", "ca" or "api".
};

// Returns the certificates that the running nodes report, followed by those in the files of the
// inspected hosts.
std::vector<Certificate> certificates_of(const Evidence& evidence) {
  const std::string replace_ca =
      "follow 'Replace the certificate authority' in docs/security.md. Nodes and clients must "
      "trust the new CA before you use its certificates";
  const std::string renew_api =
      "run `mainstay certs api NAME --directory CERTS --renew`, and copy the new certificate and "
      "key to every node. The nodes load them without a restart";
  const auto rotate = [](std::uint64_t id) {
    return fmt::format(
        "run `mainstay certs rotate {} --directory CERTS`, and copy the new certificate and key to "
        "the node. Do not restart a node whose certificate has expired, because it could not "
        "rejoin",
        id);
  };
  std::vector<Certificate> all;
  for (const NodeSeen& node : evidence.nodes) {
    if (!node.view) continue;
    std::int64_t peer = node.view->peer_certificate_expires;
    if (peer == 0)
      peer = static_cast<std::int64_t>(
          sample(node.metrics, "mainstay_certificate_expires_timestamp_seconds"));
    const std::string renew = rotate(node.id.value);
    const auto ca = static_cast<std::int64_t>(
        sample(node.metrics, "mainstay_ca_certificate_expires_timestamp_seconds"));
    all.push_back({name_of(node), "the cluster's CA certificate", replace_ca, ca, node.id, "ca"});
    // `peer` is the earliest expiry date in the node's certificate chain. If that is the CA's date,
    // renewing the peer certificate would not help, so only the CA certificate is listed.
    if (peer != ca)
      all.push_back({name_of(node), "the node's peer certificate", renew, peer, node.id, "peer"});
    all.push_back({name_of(node), "the node's API certificate", renew_api,
                   node.view->api_certificate_expires, node.id, "api"});
  }
  for (const HostSeen& host : evidence.hosts)
    for (const CertificateSeen& seen : host.certificates) {
      const bool authority = seen.option == "tls.ca";
      const std::string renew = authority ? replace_ca
                                : seen.option == "tls.certificate"
                                    ? rotate(host.config ? host.config->node_id : 0)
                                    : renew_api;
      all.push_back({host.file, seen.option + " (" + seen.path + ")", renew, seen.expires});
    }
  return all;
}

void certificate_expired(const Evidence& evidence, Found& found) {
  const std::int64_t now = seconds_of(evidence.now);
  for (const Certificate& certificate : certificates_of(evidence))
    if (certificate.expires != 0 && certificate.expires <= now)
      found.add(certificate.subject,
                certificate.what + " expired at " + time_text(certificate.expires),
                certificate.renew,
                {{"node", certificate.node},
                 {"certificate", certificate.kind},
                 {"expires", time_value(certificate.expires)}});
}

void certificate_expiring(const Evidence& evidence, Found& found) {
  const std::int64_t now = seconds_of(evidence.now);
  for (const Certificate& certificate : certificates_of(evidence))
    if (certificate.expires > now &&
        certificate.expires - now <
            (certificate.kind == "ca" ? ca_days_min : certificate_days_min) * seconds_a_day)
      found.add(
          certificate.subject,
          fmt::format("{} expires in {} {}, at {}", certificate.what,
                      (certificate.expires - now) / seconds_a_day,
                      (certificate.expires - now) / seconds_a_day == 1 ? "day" : "days",
                      time_text(certificate.expires)),
          certificate.renew,
          {{"node", certificate.node},
           {"certificate", certificate.kind},
           {"expires", time_value(certificate.expires)},
           {"days", (certificate.expires - now) / seconds_a_day},
           {"early_warning", certificate.expires - now >= certificate_days_min * seconds_a_day}});
}

void queue_saturated(const Evidence& evidence, Found& found) {
  for (const NodeSeen& node : evidence.nodes) {
    if (!node.view) continue;
    const double waiting = std::max(static_cast<double>(node.view->queue_depth),
                                    sample(node.metrics, "mainstay_gateway_requests_waiting"));
    const double bytes = sample(node.metrics, "mainstay_gateway_waiting_bytes");
    const double refused = growth(node, "mainstay_requests_busy_total");
    const bool full =
        waiting > queue_share_max * static_cast<double>(limits::gateway_requests_max) ||
        bytes > queue_share_max * static_cast<double>(limits::gateway_buffer_bytes_max);
    // When the overload has lasted for a minute, the check lasting-overload reports the rejected
    // requests, and this check leaves them out.
    const bool is_lasting = sample(node.metrics, "mainstay_overload_seconds") >= 60;
    if (full || (refused > 0 && !is_lasting))
      found.add(name_of(node),
                fmt::format("the node is overloaded: {} requests with a total size of {} are "
                            "waiting. The node rejected "
                            "{} requests with the error 'busy' during this check",
                            waiting, size_text(static_cast<std::uint64_t>(bytes)), refused),
                "reduce the request rate, or run fewer bulk writers",
                {{"node", node.id}, {"waiting", waiting}, {"rejected", refused}});
  }
}

void writes_unknown(const Evidence& evidence, Found& found) {
  for (const NodeSeen& node : evidence.nodes)
    if (const double grown = growth(node, "mainstay_writes_unknown_total"); grown > 0)
      found.add(
          name_of(node),
          fmt::format("during this check, writes timed out (count: {}). Their clients do not know "
                      "whether the writes were applied",
                      grown),
          "check for a lost quorum or a slow disk. To get the outcome of a write by its "
          "idempotency key (ID), run: mainstay op "
          "status ID",
          {{"node", node.id}, {"count", grown}});
}

void scrub_damage(const Evidence& evidence, Found& found) {
  for (const NodeSeen& node : evidence.nodes)
    if (sample(node.metrics, "mainstay_storage_damaged") != 0)
      found.add(name_of(node),
                "the background integrity check (scrub) found data with wrong checksums",
                if_node_can_stop(
                    node.id,
                    "and no other node has this finding, stop this node, move its data directory "
                    "away, and start the node again. Check its disk with `smartctl -a`"),
                {{"node", node.id}});
}

Params actor_params(const NodeSeen& node, const ActorView& actor) {
  return {{"node", node.id},
          {"actor", actor.name},
          {"state", actor.state},
          {"restarts", actor.restarts},
          {"detail", actor.last_end}};
}

void actor_restarting(const Evidence& evidence, Found& found) {
  for (const NodeSeen& node : evidence.nodes) {
    if (!node.view) continue;
    for (const ActorView& actor : node.view->actors)
      // A node lists an invalid service definition among its actors, with this suffix on the name.
      if (actor.name.ends_with(" (definition)"))
        found.add(name_of(node), actor.name + " is invalid: " + actor.last_end,
                  "correct the file in services.directory on that node, or install the library "
                  "that it names. The node loads the definition again automatically",
                  actor_params(node, actor));
      else if (actor.restarts >= restarts_max || is_trouble(actor.state))
        found.add(
            name_of(node),
            fmt::format("actor {} is {} (restarts: {}){}", actor.name, actor.state, actor.restarts,
                        actor.last_end.empty() ? "" : ", last error: " + actor.last_end),
            "journalctl -u mainstayd | grep " + actor.name +
                "   # for a bug report, also run: mainstay debug bundle",
            actor_params(node, actor));
  }
}

void apply_lag(const Evidence& evidence, Found& found) {
  for (const NodeSeen& node : evidence.nodes) {
    if (!node.view || !node.before) continue;
    const auto lag = [](const ClusterView& view) {
      return std::max(view.apply_lag, view.commit - std::min(view.commit, view.applied));
    };
    if (std::min(lag(*node.view), lag(*node.before)) > apply_lag_max)
      found.add(
          name_of(node),
          fmt::format(
              "the node is lagging: it has not yet applied {} committed log entries to its records",
              lag(*node.view)),
          "check the disk and CPU load of that host with `iostat -x 1` and `top`",
          {{"node", node.id}, {"entries", lag(*node.view)}});
  }
}

// Reports nodes whose timer ticks are often late, which shows a lack of CPU time.
void starved_host(const Evidence& evidence, Found& found) {
  for (const NodeSeen& node : evidence.nodes) {
    // `ticks` counts the timer ticks that ran. `late` counts the ticks that were missed and merged
    // into the next one. The total is therefore `ticks` + `late`.
    const double ticks = growth(node, "mainstay_tick_lateness_seconds_count");
    const double late = growth(node, "mainstay_ticks_late_total");
    if (ticks >= 20 && late / ticks > late_ticks_share_max)
      found.add(
          name_of(node),
          fmt::format(
              "the node is short of CPU time: {} of {} timer ticks were late during this check",
              late, ticks + late),
          "check the CPU load of that host with `top`, and give mainstayd more CPU time "
          "(CPUWeight= in its systemd unit)",
          {{"node", node.id}, {"late", late}, {"ticks", ticks + late}});
  }
}

struct LinkRefusal {
  std::string_view reason, cause;
};

constexpr std::array link_refusals{
    LinkRefusal{"stranger",
                "A certificate was not accepted. It may be from another CA, or a node's clock may "
                "be outside the certificate's validity period"},
    LinkRefusal{"wrong_node",
                "The other side has an unexpected or duplicate node ID. Look for a running clone "
                "of a node, or for a wrong address in cluster.peers"},
    LinkRefusal{"wrong_version", "The other side runs an incompatible release"},
    LinkRefusal{"handshake", "The other side hangs, or is not a Mainstay node"},
};

// Reports nodes that rejected incoming node-to-node connections between the two samples.
void rejected_peer_connections(const Evidence& evidence, Found& found) {
  // Handshakes with a frozen member time out and count as rejected connections. If a member does
  // not respond, such rejections are ignored here, because the condition unreachable-node reports
  // that member.
  const bool member_is_silent = std::ranges::any_of(evidence.nodes, [](const NodeSeen& node) {
    return node.id && !node.view && node.barred == Barred::no;
  });
  for (const NodeSeen& node : evidence.nodes)
    for (const auto& [reason, cause] : link_refusals) {
      if (member_is_silent && reason == "handshake") continue;
      const double refused =
          growth(node, fmt::format("mainstay_links_refused_total{{reason=\"{}\"}}", reason));
      if (refused > 0)
        found.add(name_of(node),
                  fmt::format("during this check, the node rejected incoming connections on its "
                              "node-to-node port (count: {}, reason: {}). {}",
                              refused, reason, cause),
                  "journalctl -u mainstayd | grep 'rejected a peer'   # shows the address and the "
                  "reason",
                  {{"node", node.id}, {"count", refused}, {"reason", reason}});
    }
}

std::string not_ready_advice(const NodeSeen& node) {
  // The node had committed entries to apply at the first sample, but has applied none since.
  const bool applies_nothing = node.before && node.before->applied == node.view->applied &&
                               node.before->commit > node.before->applied;
  if (applies_nothing)
    return "the node applied no log entry during this check. If its /livez fails too, check its "
           "disk. Then, " +
           if_node_can_stop(node.id,
                            "restart it, so that other nodes take over its leadership and "
                            "services: systemctl restart mainstayd");
  return "run `mainstay status --watch`. If the node does not become ready, read its log: "
         "journalctl -u mainstayd -n 100";
}

// Reports nodes that are not ready for a reason that no other condition covers.
void not_ready(const Evidence& evidence, Found& found) {
  for (const NodeSeen& node : evidence.nodes) {
    if (!node.view || node.ready || node.view->draining || node.view->quarantined ||
        !node.view->formed)
      continue;
    std::string failing;
    std::vector<std::string> names;
    for (const Check& check : node.checks) {
      if (check.ok) continue;
      names.push_back(check.name);
      failing += (failing.empty() ? "" : "; ") + check.name +
                 (check.detail.empty() ? "" : ": " + check.detail);
    }
    found.add(name_of(node),
              "the readiness check /readyz fails: " + (failing.empty() ? "no response" : failing),
              not_ready_advice(node), {{"node", node.id}, {"checks", names}});
  }
}

constexpr std::array node_table{
    Condition{"disk-low", Severity::critical,
              "a node has run low on storage space and has not recovered yet",
              "the node cannot be the leader. If a majority of the nodes are low on space, all "
              "writes except deletes fail with the error `storage_full`",
              disk_low},
    Condition{"scrub-damage", Severity::critical, "a node found corrupted data on its disk",
              "this node's copy of the data is not reliable, so the cluster has less redundancy",
              scrub_damage},
    Condition{"certificate-expired", Severity::critical, "a certificate has expired",
              "other nodes or clients cannot connect to this node", certificate_expired},
    Condition{"certificate-expiring", Severity::warning,
              "a certificate expires within 30 days, or the CA within 90",
              "after the certificate expires, other nodes or clients cannot connect to this node",
              certificate_expiring},
    Condition{
        "clock-skew", Severity::warning, "the clocks of two nodes differ by more than 500 ms",
        "the cluster ignores one wrong clock, but that node can reject valid certificates. If "
        "most clocks are wrong, timestamps are wrong too",
        clock_skew},
    Condition{"slow-disk", Severity::warning, "durable writes take more than 100 ms",
              "writes are slow. If a disk write on the leader takes 400 ms, the leader steps down",
              slow_disk},
    Condition{"disk-filling", Severity::warning,
              "less than 1 GiB or less than 5 % of a node's disk is free",
              "if a majority of the nodes have less free space than storage.free_min requires, all "
              "writes except deletes fail",
              disk_filling},
    Condition{"queue-saturated", Severity::warning, "a node's request queue is almost full",
              "the node rejects requests with the error `busy`", queue_saturated},
    Condition{"writes-unknown", Severity::warning,
              "writes time out, so clients do not know whether the writes were applied",
              "clients must retry these writes or look up their outcome", writes_unknown},
    Condition{"apply-lag", Severity::warning,
              "a node cannot keep up with the cluster's writes: it applies log entries more slowly "
              "than they are committed",
              "reads on this node are slow and can time out", apply_lag},
    Condition{"actor-restarting", Severity::warning,
              "an internal component or a service fails repeatedly or does not respond",
              "if an essential component fails too often, the node stops", actor_restarting},
    Condition{"starved-host", Severity::warning, "a node does not get enough CPU time",
              "the node sends its Raft heartbeats late, which causes unnecessary leader elections",
              starved_host},
    Condition{
        "strangers-at-the-door", Severity::warning,
        "a node is rejecting incoming connections on the port that other nodes use to reach it",
        "another node may be unable to join because its certificate or clock is wrong. The "
        "connections may also come from a clone of a node or from an unknown program",
        rejected_peer_connections},
    Condition{"not-ready", Severity::warning, "a node responds but is not ready to serve requests",
              "load balancers send no requests to this node", not_ready},
};

}  // namespace

std::span<const Condition> node_conditions() {
  return node_table;
}

}  // namespace mainstay::doctor
