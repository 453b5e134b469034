#include "runtime/placement/rows.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/time_text.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::placement {

namespace {

using json::Type;
using json::Value;
using record::RowReader;

Value access_value(const Access& access) {
  Value value = Value::object({{"passed", Value::boolean(access.has_passed())},
                               {"since", Value::string(time_text(access.since))}});
  record::set_if_any(value, "problem", access.problem);
  return value;
}

Access access_of(const Value* value) {
  if (value == nullptr || !value->is(Type::object)) return {};
  RowReader in{*value, "an access test"};
  return {in.boolean("passed") ? Access::State::passed : Access::State::failed,
          time_of(in.text("since")).value_or(WallTime{}), in.text("problem")};
}

Value candidate_value(const Candidate& candidate) {
  Value value = Value::object(
      {{"kind", Value::string(candidate.kind)}, {"hash", Value::string(candidate.hash)}});
  if (candidate.everywhere) value.set("everywhere", Value::boolean(true));
  record::set_if_any(value, "state", candidate.state);
  record::set_if_any(value, "detail", candidate.detail);
  add_progress(value, candidate.progress);
  record::set_if_any(value, "zone", candidate.zone);
  record::set_if_any(value, "declines", candidate.declines);
  add_content(value, candidate.content);
  return value;
}

std::map<std::string, std::string> deferred_actors_of(const Value& deferred) {
  std::map<std::string, std::string> reasons;
  if (deferred.is(Type::object))
    for (const auto& [key, reason] : deferred.members()) reasons[key] = reason.text();
  return reasons;
}

Candidate candidate_of(const std::string& name, const Value& value) {
  RowReader in{value, "a candidate"};
  return {name,
          in.text("kind"),
          in.text("hash"),
          in.boolean("everywhere"),
          in.text("state"),
          in.text("detail"),
          {in.number("lag_seconds"), in.text("stuck"), in.number("rejected_writes"),
           in.text("last_rejection"), deferred_actors_of(in.any("deferred"))},
          in.text("zone"),
          in.text("declines"),
          content_of(value)};
}

}  // namespace

void add_content(Value& object, const Content& content) {
  record::set_if_any(object, "content_hash", content.hash);
  record::set_if_any(object, "installed_hash", content.installed);
  record::set_if_any(object, "problem", content.problem);
  record::set_if_any(object, "directory", content.directory);
  if (content.cannot_start) object.set("cannot_start", Value::boolean(true));
  if (content.access.state != Access::State::untested)
    object.set("access", access_value(content.access));
}

Content content_of(const Value& object) {
  RowReader in{object, "a candidate"};
  return {in.text("content_hash"),    in.text("installed_hash"), in.text("problem"),
          in.boolean("cannot_start"), in.text("directory"),      access_of(object.find("access"))};
}

bool hashes_differ(std::string_view one, std::string_view other) {
  const auto release_of = [](std::string_view hash) {
    return hash.substr(std::min(hash.find('@'), hash.size()));
  };
  return !one.empty() && !other.empty() && one != other && release_of(one) == release_of(other);
}

void add_progress(Value& object, const Progress& progress) {
  if (progress.lag_seconds != 0) object.set("lag_seconds", Value::number(progress.lag_seconds));
  record::set_if_any(object, "stuck", progress.stuck);
  if (progress.rejected_writes != 0)
    object.set("rejected_writes", Value::number(progress.rejected_writes));
  record::set_if_any(object, "last_rejection", progress.last_rejection);
  json::Object deferred;
  for (const auto& [key, reason] : progress.deferred)
    deferred.emplace_back(key, Value::string(reason));
  if (!deferred.empty()) object.set("deferred", Value::object(std::move(deferred)));
}

Value to_value(const Tables& tables, const Placement& row) {
  Value value = Value::object();
  value.set(tables.one, Value::string(row.name));
  value.set("node", Value::number(row.node));
  record::set_if_any(value, "boot", row.boot);
  value.set("epoch", Value::number(row.epoch));
  value.set("paused", Value::boolean(row.paused));
  if (row.prefer != 0) value.set("prefer", Value::number(row.prefer));
  record::set_if_any(value, "since", row.since);
  record::set_if_any(value, "paused_by", row.paused_by);
  record::set_if_any(value, "quarantine", row.quarantine);
  if (row.releases != 0) value.set("releases", Value::number(row.releases));
  return value;
}

Result<Placement> placement_of(const Tables& tables, const Value& value) {
  RowReader in{value, "a placement"};
  Placement row;
  row.name = in.text(tables.one, true);
  row.node = in.number("node");
  row.boot = in.text("boot");
  row.epoch = in.number("epoch");
  row.paused = in.boolean("paused");
  row.prefer = in.number("prefer");
  row.since = in.text("since");
  row.paused_by = in.text("paused_by");
  row.quarantine = in.text("quarantine");
  row.releases = in.number("releases");
  return in.result(std::move(row));
}

Value to_value(const Tables& tables, const Node& row) {
  Value value = Value::object();
  value.set("node", Value::number(row.node));
  value.set("boot", Value::string(row.boot));
  value.set("draining", Value::boolean(row.draining));
  record::set_if_any(value, "zone", row.zone);
  if (row.priority != limits::node_priority_default)
    value.set("priority", Value::number(row.priority));
  Value candidates = Value::object();
  for (const Candidate& one : row.candidates) candidates.set(one.name, candidate_value(one));
  value.set(tables.many, std::move(candidates));
  if (row.mistakes.empty()) return value;
  Value mistakes = Value::object();
  for (const auto& [name, mistake] : row.mistakes) mistakes.set(name, Value::string(mistake));
  value.set("mistakes", std::move(mistakes));
  return value;
}

Result<Node> node_of(const Tables& tables, const Value& value) {
  RowReader in{value, "a node's row"};
  Node row;
  row.node = in.number("node");
  row.boot = in.text("boot", true);
  row.draining = in.boolean("draining");
  row.zone = in.text("zone");
  if (value.find("priority") != nullptr) row.priority = in.number("priority");
  const Value candidates = in.any(tables.many);
  if (!candidates.is(Type::object)) {
    in.wrong(tables.many, "an object");
    return in.result(std::move(row));
  }
  for (const auto& [name, one] : candidates.members())
    row.candidates.push_back(candidate_of(name, one));
  if (const Value mistakes = in.any("mistakes"); mistakes.is(Type::object))
    for (const auto& [name, mistake] : mistakes.members())
      if (mistake.is(Type::string)) row.mistakes.emplace(name, mistake.text());
  return in.result(std::move(row));
}

}  // namespace mainstay::placement
