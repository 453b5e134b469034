#include "runtime/cluster/cluster_view.hpp"

#include <charconv>
#include <chrono>

#include <fmt/format.h>

#include "runtime/base/json_fields.hpp"
#include "runtime/base/time_parts.hpp"
#include "runtime/base/time_text.hpp"

namespace mainstay::cluster {

namespace {

using json::Type;
using json::Value;

// A whole number also gets a decimal point, so that typed JSON readers always see a floating-point
// value. The format flag `#` cannot add the point, because fmt 10 writes "2.", which is not valid
// JSON.
constexpr json::Form<double> with_point{
    [](const double& number) {
      const std::string text = fmt::format("{}", number);
      return Value::number(text.find_first_of(".e") == std::string::npos ? text + ".0" : text);
    },
    [](const Value& value, double& number) {
      if (!value.is(Type::number)) return false;
      const std::string& text = value.text();
      return std::from_chars(text.data(), text.data() + text.size(), number).ec == std::errc{};
    }};

constexpr json::Form<ClusterId> cluster_id_form{
    [](const ClusterId& id) { return Value::string(to_string(id)); },
    [](const Value& value, ClusterId& id) {
      if (!value.is(Type::string)) return false;
      const auto words = words_of_hex(value.text());
      if (words) id.words = *words;
      return words.has_value();
    }};

// A time in Unix seconds, or null if there is none.
constexpr json::Form<std::int64_t> expiry_form{
    [](const std::int64_t& unix_seconds) {
      const std::chrono::sys_seconds time{std::chrono::seconds{unix_seconds}};
      return unix_seconds > 0 ? Value::string(utc_text(time, "%FT%T.000Z")) : Value{};
    },
    [](const Value& value, std::int64_t& unix_seconds) {
      if (!value.is(Type::string)) return false;
      const auto parts = time_parts_of(value.text());
      if (parts) unix_seconds = parts->unix_time().count() / 1000;
      return parts.has_value();
    }};

// Incarnations and boot IDs are strings, because many JSON readers keep only 53 bits of a number.

void member_view_fields(json::Fields& f, MemberView& member) {
  f.or_null("id", member.id.value);
  f("incarnation", member.incarnation.value, json::as_text);
  std::string role = member.role();
  f("role", role);
  if (f.is_reading()) member.voter = role != "learner";
  f("peer_address", member.peer_address);
  f("api_address", member.api_address);
  f("connected", member.connected);
  f("match", member.match);
  f("applied", member.applied);
  f("release", member.release);
  f("protocol", member.protocol);
  f("clock_offset_ms", member.clock_offset_ms);
  f("cluster_version_max", member.cluster_version_max);
  f("takes_part", member.takes_part);
  f("space_needed", member.space_needed);
  f("labels_known", member.labels_known);
  f("zone", member.zone);
  f("priority", member.priority);
  f("rtt_us", member.rtt_us);
}

void actor_view_fields(json::Fields& f, ActorView& actor) {
  f("name", actor.name);
  f("state", actor.state);
  f("restarts", actor.restarts);
  f("last_end", actor.last_end);
}

void log_hold_fields(json::Fields& f, std::pair<std::string, std::uint64_t>& log_hold) {
  f("name", log_hold.first);
  f("from", log_hold.second);
}

void cluster_view_fields(json::Fields& f, ClusterView& view) {
  f("cluster", view.cluster, cluster_id_form);
  f("formed", view.formed);
  f.or_null("node", view.self.value);
  f("incarnation", view.incarnation.value, json::as_text);
  f("role", view.role);
  f.or_null("leader", view.leader.value);
  f("term", view.term);
  f("commit", view.commit);
  f("applied", view.applied);
  f("revision", view.revision);
  f("cluster_version", view.cluster_version);
  f("cluster_version_stored", view.cluster_version_stored);
  f("checked_index", view.checked_index);
  f("hashes_agree", view.hashes_agree);
  f("quarantined", view.quarantined);
  f("lost_writes", view.lost_writes);
  f("log_conflict", view.log_conflict);
  f("draining", view.draining);
  f("release", view.release);
  f("disk_free_bytes", view.disk_free_bytes);
  f("disk_total_bytes", view.disk_total_bytes);
  f("disk_low", view.disk_low);
  f("fsync_ms", view.fsync_ms, with_point);
  f("log_bytes", view.log_bytes);
  f("record_bytes", view.record_bytes);
  f("apply_lag", view.apply_lag);
  f("queue_depth", view.queue_depth);
  f("peer_certificate_expires", view.peer_certificate_expires, expiry_form);
  f("api_certificate_expires", view.api_certificate_expires, expiry_form);
  f("members", view.members, member_view_fields);
  f("actors", view.actors, actor_view_fields);
  f("log_holds", view.log_holds, log_hold_fields);
  f("boot", view.boot.value, json::as_text);
  f("behind_leader", view.behind_leader);
  f("voters", view.voters);
  f("voters_taking_part", view.voters_taking_part);
  f("takes_part", view.takes_part);
  f("space_needed", view.space_needed);
  f("zone", view.zone);
  f("priority", view.priority);
  f("election_min_ms", view.election_min_ms);
  f("isolated_ms", view.isolated_ms);
}

}  // namespace

Value to_json(const ClusterView& view) {
  return json::write(view, cluster_view_fields);
}

Result<ClusterView> view_of(const Value& answer) {
  if (answer.find("node") == nullptr)
    return fail(
        Errc::internal,
        "cannot read the cluster status because the node's response has an unexpected format");
  return json::read<ClusterView>(answer, cluster_view_fields);
}

}  // namespace mainstay::cluster
