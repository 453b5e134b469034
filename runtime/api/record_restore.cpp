#include "runtime/api/record_restore.hpp"

#include <fmt/format.h>

#include "runtime/api/body.hpp"
#include "runtime/api/row_changes.hpp"
#include "runtime/api/times.hpp"
#include "runtime/api/undone_turns.hpp"
#include "runtime/base/time_text.hpp"
#include "runtime/record/by_time.hpp"
#include "runtime/record/state_machine.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::api {

namespace {

using json::Value;

struct RecordRestore {
  std::string collection, key;
  RecordMoment moment;
  record::Condition condition;
  // If true, an actor's state is restored even if its later turns (handler runs) had side effects.
  bool is_state_only = false;
};

Result<record::Condition> restore_condition_of(const http::Request& request) {
  TRY_ASSIGN(record::Condition condition, condition_of(request));
  TRY_ASSIGN(const bool is_plan, asks_for_plan(request));
  if (is_plan || condition.version_is || condition.must_be_absent) return condition;
  return fail(Errc::invalid_argument,
              "a restore requires a version check. Send If-Match with the record's current "
              "version, or If-None-Match: * if the record is deleted");
}

Result<RecordRestore> record_restore_of(const http::Request& request, std::string& wrong_at) {
  TRY(check_query(request, {"dry_run"}));
  RecordRestore restore{request.captures.at(0), request.captures.at(1), {}, {}};
  TRY(record::check_collection_name(restore.collection));
  TRY(record::check_record_key(restore.key));
  TRY(check_writable(restore.collection));
  TRY_ASSIGN(const Value body, body_of(request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(const auto revision, members.optional_number("revision", 1, UINT64_MAX));
  TRY_ASSIGN(const auto at, members.optional_text("at"));
  TRY_ASSIGN(restore.is_state_only, members.flag("state_only"));
  TRY(members.finish());
  if (!revision && !at) return members.location().wrong(R"(requires the field "revision" or "at")");
  TRY_ASSIGN(restore.moment, record_moment_of(revision, at ? &*at : nullptr));
  TRY_ASSIGN(restore.condition, restore_condition_of(request));
  return restore;
}

// Returns one version of the record as JSON, for a dry run. Its value is given as a string, because
// it may be nested too deeply to be embedded as JSON.
Value restore_version_value(const record::StateReader& view, const record::Record& version) {
  return Value::object(
      {{"version", Value::number(version.version)},
       {"revision", Value::number(version.revision)},
       {"time", Value::string(time_text(record::read_time_state(view).time_of(version)))},
       {"body", Value::string(std::string{version.value.view()})}});
}

bool have_equal_values(const record::Record& a, const record::Record& b) {
  const auto first = json::parse(a.value.view()), second = json::parse(b.value.view());
  return first && second && *first == *second;
}

// Returns the `mainstay` command line that performs this restore. A key that begins with "-" must
// follow "--", because the command-line tool would otherwise parse it as an option.
std::string restore_command_of(const RecordRestore& restore, record::Revision revision) {
  const std::string number = std::to_string(revision);
  if (!restore.key.starts_with('-'))
    return tool_command(
        {"restore", "record", restore.collection, restore.key, "--revision", number});
  return tool_command(
      {"restore", "record", "--revision", number, "--", restore.collection, restore.key});
}

// If the record is the state of a durable actor, returns the reason not to restore it. The actor
// may since have caused side effects, such as messages, that a restore does not undo. Returns "" if
// there is no such reason.
std::string actor_objection(const record::StateReader& view, const RecordRestore& restore,
                            const record::Record& target) {
  const RecordMoment& moment = restore.moment;
  const auto point =
      moment.millis ? record::revision_at_time(view, *moment.millis) : moment.revision;
  return objection_to_restore(view, restore.collection, restore.key,
                              point.value_or(target.revision));
}

// Describes the restore for a dry run.
Result<PlannedChange> plan_record_restore(const Call& call, const record::StateReader& view,
                                          const RecordRestore& restore) {
  TRY_ASSIGN(const record::Record target,
             live_record_at(*call.context, view, restore.collection, restore.key, restore.moment));
  auto current = view.find_record(restore.collection, restore.key);
  if (current && current->tombstone) current.reset();
  const bool is_same = current && have_equal_values(*current, target);
  const Value action = Value::string(is_same ? "none" : current ? "replace" : "create");
  const std::string name = restore.collection + "/" + restore.key;
  PlannedChange plan{restore_command_of(restore, target.revision),
                     {{"restore_record",
                       {{"collection", Value::string(restore.collection)},
                        {"key", Value::string(restore.key)},
                        {"action", action},
                        {"version", Value::number(target.version)}},
                       is_same ? fmt::format("leave {} as it is, because it equals version {}",
                                             name, target.version)
                               : fmt::format("write the value of version {} to {} as a new version",
                                             target.version, name)}}};
  if (!is_same) call.context->application().warn_about_restore(call, restore.collection, plan);
  if (const std::string objection = actor_objection(view, restore, target);
      !is_same && !objection.empty())
    plan.warnings.push_back({"actor_effects", {}, objection});
  plan.more = {{"action", action},
               {"current", current ? restore_version_value(view, *current) : Value{}},
               {"target", restore_version_value(view, target)}};
  return plan;
}

// Writes the earlier value as a further version of the record. The first callback builds that
// write, and the second one describes it for a dry run.
void restore_record(const CallPtr& call) {
  std::string wrong_at;
  const auto restore = record_restore_of(call->request, wrong_at);
  if (!restore) return call->refuse(restore.error(), {}, wrong_at);
  change_rows(
      call, "restore record", restore->collection + "/" + restore->key + restore->moment.text(),
      [call, asked = *restore](const record::StateReader& view,
                               const std::string&) -> Result<Write> {
        TRY_ASSIGN(record::Record target,
                   live_record_at(*call->context, view, asked.collection, asked.key, asked.moment));
        if (const auto current = view.find_record(asked.collection, asked.key);
            !asked.is_state_only && current && !have_equal_values(*current, target))
          if (const std::string objection = actor_objection(view, asked, target);
              !objection.empty())
            return fail(Errc::conflict, objection +
                                            ". To restore the state alone, add --state-only to the "
                                            "command, or set the API field 'state_only'");
        Write write;
        write.command = record::single(
            {record::ActionKind::put, asked.collection, asked.key, std::move(target.value)},
            asked.condition);
        return write;
      },
      {},
      [call, asked = *restore](const record::StateReader& view) {
        return plan_record_restore(*call, view, asked);
      });
}

}  // namespace

std::string RecordMoment::text() const {
  if (revision) return " at revision " + std::to_string(*revision);
  return millis ? " at " + time_text(*millis) : "";
}

Result<RecordMoment> record_moment_of(std::optional<record::Revision> revision,
                                      const std::string* at) {
  if (at == nullptr) return RecordMoment{revision, std::nullopt};
  if (revision) return fail(Errc::invalid_argument, "give either 'revision' or 'at', but not both");
  const auto time = mainstay::time_of(*at);
  if (!time || *time < WallTime{})
    return fail(Errc::invalid_argument,
                "'at' must be an RFC 3339 time after 1970, such as 2036-01-01T12:00:00Z");
  return RecordMoment{std::nullopt, sys::millis_of(*time)};
}

Result<record::Record> live_record_at(const Context& context, const record::StateReader& view,
                                      const std::string& collection, const std::string& key,
                                      const RecordMoment& moment) {
  std::optional<record::Record> record;
  if (moment.millis) {
    if (is_time_uncertain(view, context.backend.cluster(), *moment.millis))
      return fail(Errc::conflict,
                  "the cluster's clocks were wrong" + moment.text() +
                      ", so timestamps do not show what was written before that time. Choose a "
                      "revision from the record's history instead");
    TRY_ASSIGN(record, record::record_at_time(view, collection, key, *moment.millis));
  } else if (moment.revision) {
    TRY_ASSIGN(record, record::record_at(view, collection, key, *moment.revision));
  } else {
    record = view.find_record(collection, key);
  }
  if (record && !record->tombstone) return *std::move(record);
  TRY(collection_in(context, view, collection));
  return fail(Errc::not_found,
              "collection '" + collection + "' has no record '" + key + "'" + moment.text());
}

void add_record_restore_routes(Routes& routes) {
  routes.add(http::Method::post, "/v1/collections/{collection}/records/{key}/restore",
             restore_record);
}

}  // namespace mainstay::api
