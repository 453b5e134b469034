#include "runtime/cluster/cluster_view.hpp"

#include <charconv>
#include <concepts>
#include <ctime>

#include <fmt/chrono.h>

#include "runtime/base/time_parts.hpp"

namespace mainstay::cluster {

namespace {

using json::Type;
using json::Value;

// Wrappers for fields whose JSON form differs from their C++ type.
struct RoleText {
  MemberView& member;
};
struct TimeText {
  std::int64_t& unix_seconds;
};

// The each_field() overloads list every JSON field with its struct member, in output order. Writer
// and Reader both use them.

template <class Visit>
void each_field(MemberView& member, const Visit& visit) {
  visit("id", member.id);
  visit("incarnation", member.incarnation);
  visit("role", RoleText{member});
  visit("peer_address", member.peer_address);
  visit("api_address", member.api_address);
  visit("connected", member.connected);
  visit("match", member.match);
  visit("applied", member.applied);
  visit("release", member.release);
  visit("protocol", member.protocol);
  visit("clock_offset_ms", member.clock_offset_ms);
  visit("cluster_version_max", member.cluster_version_max);
  visit("takes_part", member.takes_part);
  visit("space_needed", member.space_needed);
  visit("labels_known", member.labels_known);
  visit("zone", member.zone);
  visit("priority", member.priority);
  visit("rtt_us", member.rtt_us);
}

template <class Visit>
void each_field(ActorView& actor, const Visit& visit) {
  visit("name", actor.name);
  visit("state", actor.state);
  visit("restarts", actor.restarts);
  visit("last_end", actor.last_end);
}

template <class Visit>
void each_field(std::pair<std::string, std::uint64_t>& log_hold, const Visit& visit) {
  visit("name", log_hold.first);
  visit("from", log_hold.second);
}

template <class Visit>
void each_field(ClusterView& view, const Visit& visit) {
  visit("cluster", view.cluster);
  visit("formed", view.formed);
  visit("node", view.self);
  visit("incarnation", view.incarnation);
  visit("role", view.role);
  visit("leader", view.leader);
  visit("term", view.term);
  visit("commit", view.commit);
  visit("applied", view.applied);
  visit("revision", view.revision);
  visit("cluster_version", view.cluster_version);
  visit("cluster_version_stored", view.cluster_version_stored);
  visit("checked_index", view.checked_index);
  visit("hashes_agree", view.hashes_agree);
  visit("quarantined", view.quarantined);
  visit("lost_writes", view.lost_writes);
  visit("log_conflict", view.log_conflict);
  visit("draining", view.draining);
  visit("release", view.release);
  visit("disk_free_bytes", view.disk_free_bytes);
  visit("disk_total_bytes", view.disk_total_bytes);
  visit("disk_low", view.disk_low);
  visit("fsync_ms", view.fsync_ms);
  visit("log_bytes", view.log_bytes);
  visit("record_bytes", view.record_bytes);
  visit("apply_lag", view.apply_lag);
  visit("queue_depth", view.queue_depth);
  visit("peer_certificate_expires", TimeText{view.peer_certificate_expires});
  visit("api_certificate_expires", TimeText{view.api_certificate_expires});
  visit("members", view.members);
  visit("actors", view.actors);
  visit("log_holds", view.log_holds);
  visit("boot", view.boot);
  visit("behind_leader", view.behind_leader);
  visit("voters", view.voters);
  visit("voters_taking_part", view.voters_taking_part);
  visit("takes_part", view.takes_part);
  visit("space_needed", view.space_needed);
  visit("zone", view.zone);
  visit("priority", view.priority);
  visit("election_min_ms", view.election_min_ms);
  visit("isolated_ms", view.isolated_ms);
}

class Writer {
 public:
  template <class Record>
  static Value object_of(Record record) {
    Value object = Value::object();
    each_field(record, [&object](const char* name, const auto& field) {
      object.set(name, written(field));
    });
    return object;
  }

 private:
  static Value written(bool flag) { return Value::boolean(flag); }
  static Value written(std::integral auto number) { return Value::number(number); }
  // A whole number also gets a decimal point, so that typed JSON readers always see a
  // floating-point value. The format flag `#` cannot add the point, because fmt 10 writes "2.",
  // which is not valid JSON.
  static Value written(double number) {
    const std::string text = fmt::format("{}", number);
    return Value::number(text.find_first_of(".e") == std::string::npos ? text + ".0" : text);
  }
  static Value written(const std::string& text) { return Value::string(text); }
  static Value written(NodeId id) { return id ? Value::number(id.value) : Value{}; }
  // Written as a string, because many JSON readers keep only 53 bits of a number.
  static Value written(Incarnation life) { return Value::string(to_string(life)); }
  static Value written(BootId boot) { return Value::string(std::to_string(boot.value)); }
  static Value written(const ClusterId& id) { return Value::string(to_string(id)); }
  static Value written(RoleText role) { return Value::string(role.member.role()); }
  static Value written(TimeText time) {
    if (time.unix_seconds <= 0) return {};
    return Value::string(fmt::format("{:%FT%T}.000Z", fmt::gmtime(std::time_t{time.unix_seconds})));
  }
  template <class Record>
  static Value written(const std::vector<Record>& records) {
    json::Array items;
    for (const Record& record : records) items.push_back(object_of(record));
    return Value::array(std::move(items));
  }
};

// A JSON value of an unexpected type is treated as missing.
class Reader {
 public:
  template <class Record>
  static void read_object(const Value& object, Record& record) {
    each_field(record, [&object](const char* name, auto&& field) {
      if (const Value* value = object.find(name)) read(*value, field);
    });
  }

 private:
  static void read(const Value& value, bool& flag) {
    if (value.is(Type::boolean)) flag = value.as_boolean();
  }
  static void read(const Value& value, std::string& text) {
    if (value.is(Type::string)) text = value.text();
  }
  template <class Number>
  static void read(const Value& value, Number& number) {
    if (!value.is(Type::number) && !value.is(Type::string)) return;
    Number whole{};
    const char* end = value.text().data() + value.text().size();
    if (std::from_chars(value.text().data(), end, whole).ptr == end) number = whole;
  }
  template <class Tag>
  static void read(const Value& value, NumericId<Tag>& id) {
    read(value, id.value);
  }
  static void read(const Value& value, ClusterId& id) {
    if (!value.is(Type::string)) return;
    if (const auto words = words_of_hex(value.text())) id.words = *words;
  }
  static void read(const Value& value, RoleText role) {
    role.member.voter = !value.is(Type::string) || value.text() != "learner";
  }
  static void read(const Value& value, TimeText time) {
    if (!value.is(Type::string)) return;
    if (const auto parts = time_parts_of(value.text()))
      time.unix_seconds = parts->unix_time().count() / 1000;
  }
  template <class Record>
  static void read(const Value& value, std::vector<Record>& records) {
    if (!value.is(Type::array)) return;
    for (const Value& item : value.items()) read_object(item, records.emplace_back());
  }
};

}  // namespace

Value to_json(ClusterView view) {
  return Writer::object_of(std::move(view));
}

Result<ClusterView> view_of(const Value& answer) {
  if (answer.find("node") == nullptr)
    return fail(
        Errc::internal,
        "cannot read the cluster status because the node's response has an unexpected format");
  ClusterView view;
  Reader::read_object(answer, view);
  return view;
}

}  // namespace mainstay::cluster
