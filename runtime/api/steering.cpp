#include "runtime/api/steering.hpp"

#include <algorithm>

#include "runtime/api/body.hpp"
#include "runtime/api/row_changes.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/cluster/backups.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/cluster/placement/pause.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/cluster/placement/shared_pause.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::api {

namespace {

using json::Value;
using placement::Tables;

// Returns the write that applies `patch` to the placement row of the adapter or service. It creates
// the row if there is none yet.
Result<Write> placement_write(const record::StateReader& view, const Tables& tables,
                              const std::string& name, const Value& patch) {
  TRY(check_placed(view, tables, name));
  Write write;
  if (record::find_value(view, tables.placed, name)) {
    record::add_patch(write.command, tables.placed, name, patch);
    return write;
  }
  placement::Placement placed;
  placed.name = name;
  Value row = to_value(tables, placed);
  json::merge(row, patch);
  record::add_put(write.command, tables.placed, name, row);
  return write;
}

// Returns the write that pauses or resumes the adapter or service. A service may be split into
// shards, each with its own placement. All of them change in one transaction.
Result<Write> pause_write(const record::StateReader& view, const Tables& tables,
                          const std::string& name, bool paused) {
  TRY(check_placed(view, tables, name));
  Write write;
  for (std::uint32_t number = 0; number < placement::shards_max; ++number) {
    const std::string shard = placement::shard_name(placement::definition_name(name), number);
    auto one = placement_write(view, tables, shard,
                               pause_patch(placement::find_placement(view, tables, shard), paused));
    if (!one) continue;  // There is no such shard.
    record::append(write.command, std::move(one->command));
    // These actions pass the pause or resume on to the other region, if there is one.
    for (record::Action& action : placement::share_pause(view, tables, shard, paused))
      write.command.actions.push_back(std::move(action));
  }
  return write;
}

Result<std::string> name_without_body(const Call& call, const Tables& tables,
                                      std::string& wrong_at) {
  TRY(check_query(call.request, {"dry_run"}));
  TRY(check_no_members(call.request, wrong_at));
  TRY(need_collections(call.principal, {tables.placed}));
  return placed_name_of(call.request, tables);
}

bool is_for_services(const Tables& tables) {
  return std::string_view{tables.placed} == placement::services.placed;
}

struct MoveRequest {
  std::string name;
  std::uint64_t to = 0;
};

Result<MoveRequest> move_request_of(const Call& call, const Tables& tables, std::string& wrong_at) {
  TRY(check_query(call.request, {"dry_run"}));
  TRY(need_collections(call.principal, {tables.placed}));
  MoveRequest move;
  TRY_ASSIGN(move.name, placed_name_of(call.request, tables));
  TRY_ASSIGN(const Value body, body_of(call.request));
  TRY_ASSIGN(Members members, Members::of(body, BodyLocation{wrong_at}));
  TRY_ASSIGN(const auto to, members.optional_number("to", 0, 65535));
  if (!to)
    return members.location().wrong("requires the field \"to\" (a node ID, or 0 for any node)");
  move.to = *to;
  TRY(members.finish());
  return move;
}

// Checks that the target node has the definition. Errors: conflict.
Result<void> check_target(const record::StateReader& view, const Tables& tables,
                          const MoveRequest& move) {
  const std::string node = std::to_string(move.to);
  const auto value = record::find_value(view, tables.nodes, node);
  const auto row =
      value ? placement::node_of(tables, *value) : Result<placement::Node>{placement::Node{}};
  const auto known = [&](const placement::Candidate& one) { return one.name == move.name; };
  if (row && std::any_of(row->candidates.begin(), row->candidates.end(), known)) return {};
  return fail(Errc::conflict, "node " + node + " does not have " + tables.one + " '" + move.name +
                                  "'. Check that the node exists and has the definition file");
}

}  // namespace

Result<std::string> placed_name_of(const http::Request& request, const Tables& tables) {
  std::string name = request.captures.at(0);
  const bool formed = !name.empty() && name.size() <= limits::key_part_bytes_max &&
                      placement::definition_name(name).find_first_not_of(
                          "abcdefghijklmnopqrstuvwxyz0123456789-_") == std::string::npos;
  if (formed) return name;
  return fail(Errc::invalid_argument, "'" + name + "' is not a valid name for " +
                                          std::string{tables.many} +
                                          ". Use only a-z, 0-9, '-' and '_'");
}

Result<void> check_placed(const record::StateReader& view, const Tables& tables,
                          const std::string& name) {
  const placement::Placement placed = placement::find_placement(view, tables, name);
  // forget_write() leaves a placement row with an epoch but no node. Such a row counts as
  // forgotten, unless a restore has paused it or it belongs to a shard.
  const bool is_forgotten = placed.node == 0 && placed.epoch != 0 &&
                            placed.paused_by != placement::by_restore &&
                            placement::definition_name(name) == name;
  bool is_known = !is_forgotten && record::find_value(view, tables.placed, name).has_value();
  // Each node's row lists the definitions that it has loaded, and under "mistakes" those that have
  // errors.
  record::scan_rows(view, tables.nodes, "", [&](std::string_view, const Value& row) {
    for (const char* list : {tables.many, "mistakes"}) {
      const Value* things = row.find(list);
      is_known = is_known || (things != nullptr && things->find(name) != nullptr);
    }
    return !is_known;
  });
  if (is_known) return {};
  return fail(Errc::not_found,
              "no node has " + std::string{tables.one} + " '" + name +
                  "'. Put its definition file in the directory that is set by the option " +
                  tables.many + ".directory");
}

Result<ListRequest> placed_list_of(const Call& call, const Tables& tables) {
  TRY(check_query(call.request, {"after", "limit", "level"}));
  TRY(need_collections(call.principal, {tables.placed}));
  return list_request_of(call.request);
}

void set_paused(const CallPtr& call, const Tables& tables, bool paused, AddWarnings add_warnings) {
  std::string wrong_at;
  const auto name = name_without_body(*call, tables, wrong_at);
  if (!name) return call->refuse(name.error(), {}, wrong_at);
  // change_rows() calls the first function on current data, and submits and audits the resulting
  // write. The second function describes the change for a dry run.
  change_rows(
      call, (paused ? "pause " : "resume ") + std::string{tables.one}, *name,
      [&tables, name = *name, paused](const record::StateReader& view, const std::string&) {
        return pause_write(view, tables, name, paused);
      },
      {},
      [&tables, name = *name, paused, add_warnings](const record::StateReader& view) {
        PlannedChange plan = plan_pause(view, tables, name, paused);
        if (add_warnings != nullptr) add_warnings(view, name, plan);
        return plan;
      });
}

Result<Write> forget_write(const record::StateReader& view, const Tables& tables,
                           const std::string& name) {
  namespace backups = cluster::backups;
  if (placement::defined_in(view, tables).contains(name))
    return fail(Errc::conflict,
                std::string{tables.one} + " '" + name +
                    "' is still defined. First remove its definition file from every node");
  if (const std::string kind = placement::definition_name(name);
      is_for_services(tables) && view.find_collection(cluster::mail::collection_of(kind)))
    return fail(Errc::conflict,
                "'" + kind +
                    "' is a kind of actor, whose messages and timers may still wait. To see what "
                    "deleting it would remove, run `mainstay actor delete " +
                    kind + " --dry-run`");
  Write write;
  if (record::find_value(view, tables.placed, name)) {
    placement::Placement row = placement::find_placement(view, tables, name);
    row.node = 0;
    row.boot.clear();
    ++row.epoch;
    write.command = record::guarded_put(view, tables.placed, name, to_value(tables, row));
  }
  // A backup service also leaves rows about its state, which are removed.
  for (const char* collection :
       {backups::states, backups::requests, backups::listings, backups::drills})
    if (is_for_services(tables) && record::find_value(view, collection, name))
      write.command.actions.push_back({record::ActionKind::remove, collection, name, {}});
  if (!write.command.actions.empty()) return write;
  return fail(Errc::not_found,
              "the cluster knows no " + std::string{tables.one} + " named '" + name + "'");
}

void forget_placed(const CallPtr& call, const Tables& tables) {
  std::string wrong_at;
  const auto name = name_without_body(*call, tables, wrong_at);
  if (!name) return call->refuse(name.error(), {}, wrong_at);
  const std::string type = tables.one;
  change_rows(
      call, "forget " + type, *name,
      [&tables, name = *name](const record::StateReader& view, const std::string&) {
        return forget_write(view, tables, name);
      },
      {},
      [&tables, type, name = *name](const record::StateReader&) {
        return PlannedChange{
            tool_command({is_for_services(tables) ? "service" : "flow", "forget", name}),
            {{"forget_" + type,
              {{type, Value::string(name)}},
              "forget the removed " + type + " " + name}}};
      });
}

void move_placed(const CallPtr& call, const Tables& tables) {
  std::string wrong_at;
  const auto move = move_request_of(*call, tables, wrong_at);
  if (!move) return call->refuse(move.error(), {}, wrong_at);
  change_rows(
      call, "move " + std::string{tables.one},
      move->name + (move->to == 0 ? " to any node" : " to node " + std::to_string(move->to)),
      [&tables, move = *move](const record::StateReader& view,
                              const std::string&) -> Result<Write> {
        TRY(check_placed(view, tables, move.name));
        if (move.to != 0) TRY(check_target(view, tables, move));
        // The request only records the preferred node. The cluster then moves the placement.
        return placement_write(
            view, tables, move.name,
            Value::object({{"prefer", move.to == 0 ? Value{} : Value::number(move.to)}}));
      },
      {},
      [&tables, move = *move](const record::StateReader& view) {
        return plan_move(view, tables, move.name, move.to);
      });
}

}  // namespace mainstay::api
