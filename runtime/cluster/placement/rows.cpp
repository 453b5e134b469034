#include "runtime/cluster/placement/rows.hpp"

#include <algorithm>

#include "runtime/base/json_fields.hpp"

namespace mainstay::placement {

namespace {

using json::Value;

void access_fields(json::Fields& f, Access& access) {
  bool has_passed = access.has_passed();
  f("passed", has_passed);
  if (f.is_reading()) access.state = has_passed ? Access::State::passed : Access::State::failed;
  f("since", access.since);
  f.optional("problem", access.problem);
}

void content_fields(json::Fields& f, Content& content) {
  f.optional("content_hash", content.hash);
  f.optional("installed_hash", content.installed);
  f.optional("problem", content.problem);
  f.optional("directory", content.directory);
  f.optional("cannot_start", content.cannot_start);
  f.when(content.access.state != Access::State::untested, "access", content.access, access_fields);
}

void progress_fields(json::Fields& f, Progress& progress) {
  f.optional("lag_seconds", progress.lag_seconds);
  f.optional("stuck", progress.stuck);
  f.optional("rejected_writes", progress.rejected_writes);
  f.optional("last_rejection", progress.last_rejection);
  f.optional("deferred", progress.deferred);
}

void candidate_fields(json::Fields& f, Candidate& candidate) {
  f("kind", candidate.kind);
  f("hash", candidate.hash);
  f.optional("everywhere", candidate.everywhere);
  f.optional("state", candidate.state);
  f.optional("detail", candidate.detail);
  progress_fields(f, candidate.progress);
  f.optional("zone", candidate.zone);
  f.optional("declines", candidate.declines);
  content_fields(f, candidate.content);
}

// The candidates are stored as one object, under their names. An invalid field of a candidate does
// not make the node's row invalid.
constexpr json::Form<std::vector<Candidate>> candidates_by_name{
    [](const std::vector<Candidate>& all) {
      Value object = Value::object();
      for (const Candidate& one : all) object.set(one.name, json::write(one, candidate_fields));
      return object;
    },
    [](const Value& object, std::vector<Candidate>& all) {
      if (!object.is(json::Type::object)) return false;
      for (const auto& [name, one] : object.members())
        all.emplace_back(json::read<Candidate>(one, candidate_fields)).name = name;
      return true;
    },
    "an object"};

auto placement_fields(const Tables& tables) {
  return [&tables](json::Fields& f, Placement& row) {
    f.required(tables.one, row.name);
    f("node", row.node);
    f.optional("boot", row.boot);
    f("epoch", row.epoch);
    f("paused", row.paused);
    f.optional("prefer", row.prefer);
    f.optional("since", row.since);
    f.optional("paused_by", row.paused_by);
    f.optional("quarantine", row.quarantine);
    f.optional("releases", row.releases);
  };
}

auto node_fields(const Tables& tables) {
  return [&tables](json::Fields& f, Node& row) {
    f("node", row.node);
    f.required("boot", row.boot);
    f("draining", row.draining);
    f.optional("zone", row.zone);
    f.when(row.priority != limits::node_priority_default, "priority", row.priority);
    f.required(tables.many, row.candidates, candidates_by_name);
    f.optional("mistakes", row.mistakes);
  };
}

}  // namespace

void add_content(Value& object, const Content& content) {
  json::write_into(object, content, content_fields);
}

Content content_of(const Value& object) {
  return json::read<Content>(object, content_fields);
}

bool hashes_differ(std::string_view one, std::string_view other) {
  const auto release_of = [](std::string_view hash) {
    return hash.substr(std::min(hash.find('@'), hash.size()));
  };
  return !one.empty() && !other.empty() && one != other && release_of(one) == release_of(other);
}

void add_progress(Value& object, const Progress& progress) {
  json::write_into(object, progress, progress_fields);
}

Value to_value(const Tables& tables, const Placement& row) {
  return json::write(row, placement_fields(tables));
}

Result<Placement> placement_of(const Tables& tables, const Value& value) {
  return json::read_strictly<Placement>(value, "a placement", placement_fields(tables));
}

Value to_value(const Tables& tables, const Node& row) {
  return json::write(row, node_fields(tables));
}

Result<Node> node_of(const Tables& tables, const Value& value) {
  return json::read_strictly<Node>(value, "a node's row", node_fields(tables));
}

}  // namespace mainstay::placement
