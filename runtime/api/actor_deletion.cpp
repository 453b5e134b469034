// The routes that delete one durable actor or all actors of a kind. Each request makes one commit,
// so the client repeats the request until the response's field `more` is false.
//
// A kind has data in three places:
//
// - Each actor's state is a record in the collection that has the kind's name.
// - The "mail" collection holds the kind's messages, timers and dead letters, each in its own
//   "lane". cluster::ActorMail builds the commands that delete them.
// - The placement rows assign the kind's shards to nodes.
//
// record::guarded_remove() and guarded_put() build writes that fail if the record has changed since
// the view was opened.
#include <fmt/format.h>

#include "runtime/api/body.hpp"
#include "runtime/api/planned_change.hpp"
#include "runtime/api/reading.hpp"
#include "runtime/api/request_parts.hpp"
#include "runtime/api/row_changes.hpp"
#include "runtime/api/services.hpp"
#include "runtime/cluster/actor_effects.hpp"
#include "runtime/cluster/actor_mail.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/cluster/placement/shared_pause.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

namespace mail = cluster::mail;

constexpr std::size_t deleted_states_max = 240;

struct ActorDeletion {
  std::string kind;
  std::string key = {};    // It is empty if the whole kind is deleted.
  std::string after = {};  // The cursor. The states up to this key have already been deleted.
  // True if this region is not the primary.
  bool is_standby = false;
  bool has_more = true;
};

Result<ActorDeletion> actor_deletion_of(const http::Request& request) {
  ActorDeletion deletion{request.captures.at(0)};
  const bool is_one = request.captures.size() > 1;
  TRY(check_query(request, {"dry_run", is_one ? "key" : "after"}));
  TRY(check_no_body(request));
  TRY(mail::check_kind(deletion.kind));
  if (const std::string* after = request.parameter("after")) deletion.after = *after;
  if (deletion.after.size() > limits::record_key_bytes_max) return foreign_cursor();
  if (!is_one) return deletion;
  const std::string* key = request.parameter("key");
  if (key != nullptr && request.captures[1] != "-")
    return fail(Errc::invalid_argument, "the parameter 'key' requires '-' as the key in the path");
  deletion.key = key != nullptr ? *key : request.captures[1];
  TRY(mail::check_key(deletion.key));
  return deletion;
}

// Checks that the deletion is allowed. Only the primary region can delete a single actor. A whole
// kind can be deleted only if no member of the cluster has its definition, whether valid
// (`health.hosts`) or invalid (`health.mistakes`).
Result<void> check_actor_deletion(const Call& call, const record::StateReader& view,
                                  const ActorDeletion& deletion) {
  if (!view.find_collection(mail::collection_of(deletion.kind)))
    return fail(Errc::not_found,
                "there is no actor kind '" + deletion.kind + "'. Check `mainstay actor list`");
  if (!deletion.key.empty() && deletion.is_standby)
    return fail(Errc::wrong_region, "only the primary region can delete an actor");
  if (!deletion.key.empty()) return {};
  const placement::Health health = services_in(view)[deletion.kind];
  const ClusterView cluster = call.backend().cluster();
  for (const MemberView& member : cluster.members)
    if (health.hosts.contains(member.id.value) || health.mistakes.contains(member.id.value))
      return fail(Errc::conflict,
                  fmt::format("node {0} still defines the kind '{1}'. To delete all its actors, "
                              "first remove actors/{1}.toml from every node",
                              member.id.value, deletion.kind));
  return {};
}

// Returns the number of actor states to delete. States are stored in the collection that has the
// kind's name, which must hold documents with the conflict rule home_region. Any other collection
// of that name is unrelated, and counts as 0.
std::uint64_t count_actor_states(const record::StateReader& view, const ActorDeletion& deletion) {
  const auto declared =
      record::find_value(view, record::system_collection::collections, deletion.kind);
  if (!declared || text_of(*declared, "conflict") != "home_region" ||
      text_of(*declared, "kind") == "ledger")
    return 0;
  if (!deletion.key.empty()) return record::find_value(view, deletion.kind, deletion.key) ? 1 : 0;
  return view.find_collection(deletion.kind).value_or(record::Collection{}).live;
}

// Sets `awaits_change` in the response if the change feed holds a record change that has yet to be
// delivered to the actor. The deletion cannot remove that change, because all actors of a kind
// share one position in the feed.
void note_waiting_change(const record::StateReader& view, const ActorDeletion& deletion,
                         json::Value& response) {
  if (!deletion.key.empty() && cluster::ActorMail{view, deletion.kind}.awaits_change(deletion.key))
    response.set("awaits_change", json::Value::boolean(true));
}

json::Value deletion_counts(const record::StateReader& view, const ActorDeletion& deletion) {
  using json::Value;
  Value counts = Value::object(
      {{"states", Value::number(deletion.is_standby ? 0 : count_actor_states(view, deletion))}});
  for (const auto& [field, lane] : {std::pair{"timers", mail::Lane::timer},
                                    {"messages", mail::Lane::message},
                                    {"dead_letters", mail::Lane::dead}}) {
    std::uint64_t count = 0;
    if (!deletion.is_standby)
      mail::scan(
          view, deletion.kind, queue_prefix(lane), [&](std::string_view, std::string_view name) {
            count += deletion.key.empty() || mail::address_of(name).key == deletion.key ? 1 : 0;
            return true;
          });
    counts.set(field, Value::number(count));
  }
  note_waiting_change(view, deletion, counts);
  return counts;
}

PlannedChange plan_actor_deletion(const record::StateReader& view, const ActorDeletion& deletion) {
  const bool is_one = !deletion.key.empty();
  const std::string subject = is_one ? "the actor " + deletion.kind + "/" + deletion.key
                                     : "all actors of the kind " + deletion.kind;
  return {is_one ? tool_command({"actor", "delete", "--", deletion.kind, deletion.key})
                 : tool_command({"actor", "delete", deletion.kind}),
          {{"delete_actors", {}, "delete " + subject}},
          {},
          deletion_counts(view, deletion).members()};
}

// Returns the command that deletes some of the actor's messages and timers. The command that
// deletes the last of them also deletes the actor's state.
record::Command delete_one_actor(const record::StateReader& view, ActorDeletion& deletion) {
  auto removal = cluster::ActorMail{view, deletion.kind}.remove(deletion.key);
  deletion.has_more = !removal.is_complete;
  if (removal.is_complete && count_actor_states(view, deletion) != 0)
    record::append(removal.command, record::guarded_remove(view, deletion.kind, deletion.key));
  return std::move(removal.command);
}

// Returns the command that deletes the next states of the kind, and advances `deletion.after`. The
// command is empty if no states remain.
record::Command delete_actor_states(const record::StateReader& view, ActorDeletion& deletion) {
  record::Command command;
  if (count_actor_states(view, deletion) == 0) return command;
  view.scan_records(
      deletion.kind, "", deletion.after, [&](std::string_view key, const record::Record& state) {
        if (!state.tombstone)
          record::append(command, record::guarded_remove(view, deletion.kind, std::string{key}));
        return command.actions.size() < deleted_states_max;
      });
  if (!command.actions.empty()) deletion.after = command.actions.back().key;
  return command;
}

// Returns the command that unassigns the kind's shards and deletes its feed positions and pauses.
// Each shard's placement row is kept with a higher epoch. Writes are conditional on that epoch, so
// a shard that is still stopping can no longer commit.
record::Command forget_actor_shards(const record::StateReader& view,
                                    const ActorDeletion& deletion) {
  const placement::Tables& tables = placement::services;
  record::Command command;
  const auto remove = [&](const char* collection, const std::string& key) {
    if (record::find_value(view, collection, key))
      record::append(command, record::guarded_remove(view, collection, key));
  };
  remove("hub-service-positions", deletion.kind);
  if (!deletion.is_standby) remove("hub-follows", deletion.kind);
  for (std::uint32_t shard = 0; shard < placement::shards_max; ++shard) {
    placement::Placement row;
    row.name = placement::shard_name(deletion.kind, shard);
    if (!deletion.is_standby) remove(placement::shared_pauses, "service/" + row.name);
    const placement::Placement before = placement::find_placement(view, tables, row.name);
    // A shard without a node needs no write. The exception is a paused shard in the primary region,
    // whose pause must still be cleared.
    if (before.node == 0 && (!before.paused || deletion.is_standby)) continue;
    row.epoch = before.epoch + 1;
    row.releases = before.releases;
    record::append(command,
                   record::guarded_put(view, tables.placed, row.name, to_value(tables, row)));
  }
  return command;
}

// Returns the command for the next step of deleting a kind. The steps remove the shards, the
// states, the stored messages and timers ("mail"), and finally the mail's collection. A standby
// region runs only the first step, because the other data is replicated from the primary. Paired
// regions skip the last step, because they cannot delete a collection.
record::Command delete_actor_kind(const record::StateReader& view, ActorDeletion& deletion) {
  record::Command command = forget_actor_shards(view, deletion);
  deletion.has_more = !deletion.is_standby;
  if (deletion.is_standby) return command;
  if (command.actions.empty()) command = delete_actor_states(view, deletion);
  if (command.actions.empty())
    command = cluster::ActorMail{view, deletion.kind}.remove_all().command;
  deletion.has_more = !command.actions.empty();
  if (deletion.has_more || record::read_pairing(view).is_paired()) return command;
  return record::single({record::ActionKind::undeclare,
                         record::system_collection::collections,
                         mail::collection_of(deletion.kind),
                         {}});
}

Result<void> serve_actor_deletion(const CallPtr& call) {
  using json::Value;
  TRY_ASSIGN(ActorDeletion deletion, actor_deletion_of(call->request));
  TRY_ASSIGN(const bool is_dry_run, asks_for_plan(call->request));
  TRY_ASSIGN(auto view, call->backend().view());
  deletion.is_standby = placement::region_role(*view).is_standby;
  TRY(check_actor_deletion(*call, *view, deletion));
  if (is_dry_run) {
    call->answer(plan_actor_deletion(*view, deletion).response());
    return {};
  }
  record::Command command =
      (deletion.key.empty() ? delete_actor_kind : delete_one_actor)(*view, deletion);
  Value page = Value::object({{"more", Value::boolean(deletion.has_more)}});
  note_waiting_change(*view, deletion, page);
  view.reset();
  record::set_if_any(page, "after", deletion.after);
  // The key may be personal data, so the audit log gets its hash.
  commit_page(
      call, std::move(command), page, "delete actor",
      deletion.kind +
          (deletion.key.empty() ? "" : " " + cluster::effect_prefix(deletion.kind, deletion.key)));
  return {};
}

}  // namespace

void add_actor_deletion_routes(Routes& routes) {
  for (const char* path : {"/v1/actors/{kind}", "/v1/actors/{kind}/{key}"})
    routes.add(http::Method::remove, path, [](const CallPtr& call) {
      when_shown(call, {ReadLevel::linearizable, 0}, [call] {
        if (const auto served = serve_actor_deletion(call); !served) call->refuse(served.error());
      });
    });
}

}  // namespace mainstay::api
