// The commands are clients of the HTTP API under /v1/actors. `Run` (commands.hpp) holds the session
// and the global options, and `run.plan` is true for a dry run. text_of(), number_at(), flag_at()
// and items_at() each read one field of a JSON object.
//
// An actor has a state, timers, and "mail", which means its waiting messages and its dead letters.
// Each kind of actors runs as services, so `actor list` reads /v1/services.
#include "runtime/tool/actor/actor_commands.hpp"

#include <map>

#include <fmt/format.h>

#include "runtime/actor/attached_worker.hpp"
#include "runtime/base/percent.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

// A newly deployed kind or method becomes available within this time, so calls retry `not_found`
// for that long.
constexpr Millis deployed_within{3'000}, deployed_poll_interval{250};
constexpr int deletion_attempts_max = 10;

struct ActorOptions {
  std::string kind, key, method, body, file, operation;
};

// Returns the API path of an actor, followed by `rest`. The "-" stands for the key, which is sent
// in the query so that it may contain any character.
Result<std::string> actor_target(const ActorOptions& options, const std::string& rest) {
  TRY(cluster::mail::check_kind(options.kind));
  TRY(cluster::mail::check_key(options.key));
  return "/v1/actors/" + options.kind + "/-" + rest + "?key=" + percent_encode(options.key);
}

// Repeats a call whose outcome is unknown for as long as `mainstay actor run` serves the kind on
// this host, because a breakpoint may hold the call. The last repetition follows the end of that
// command.
Result<http::Reply> wait_for_held_call(Run& run, const http::Call& call, const std::string& kind,
                                       Result<http::Reply> reply) {
  for (bool was_attached = false; !reply && reply.error().code == Errc::outcome_unknown;) {
    const bool is_attached = sys::has_listener_named(actor::attachment_name(kind));
    if (!is_attached && !was_attached) break;
    if (!std::exchange(was_attached, is_attached))
      print_notice(run, "waiting for the worker in `mainstay actor run`");
    reply = run.ask(call);
  }
  return reply;
}

Result<int> call_actor(Run& run, const ActorOptions& options, bool is_async) {
  TRY(cluster::mail::check_method(options.method));
  TRY_ASSIGN(const std::string target, actor_target(options, "/" + options.method));
  std::string body = "null";
  if (!options.body.empty() || !options.file.empty()) {
    TRY_ASSIGN(body, json_text_of(run, options.body, options.file));
    TRY(cluster::mail::check_json(body, "body", cluster::mail::body_bytes_max));
  }
  if (run.plan)
    return print_plan(run,
                      fmt::format("send '{}' to {}/{}", options.method, options.kind, options.key));
  const std::string id = options.operation.empty() ? new_operation_id(run) : options.operation;
  http::Call call{
      http::Method::post, target, {{"Idempotency-Key", id}, {"Content-Type", "application/json"}}};
  if (is_async) call.headers.emplace_back("Prefer", "respond-async");
  call.body = Bytes{std::move(body)};
  auto reply = run.ask(call);
  for (Millis waited{0};
       !reply && reply.error().code == Errc::not_found && waited < deployed_within;
       waited += deployed_poll_interval) {
    run.world.pause(deployed_poll_interval);
    reply = run.ask(call);
  }
  if (!run.has_deadline) reply = wait_for_held_call(run, call, options.kind, std::move(reply));
  if (!reply && reply.error().code == Errc::outcome_unknown)
    reply.error().message += ". To learn the result, repeat the command with --operation " + id;
  if (!reply) return Failure{reply.error()};
  TRY_ASSIGN(const json::Value result, json::parse(reply->body));
  return print(run, result, is_async ? "stored the message " + id : json::to_text(result));
}

Result<int> show_actor_call(Run& run, const ActorOptions& options) {
  TRY_ASSIGN(const auto target,
             actor_target(options, "/calls/" + percent_encode(options.operation)));
  TRY_ASSIGN(const json::Value call, run.get(target));
  std::string line = text_of(call, "state");
  if (const json::Value* reply = call.find("reply")) line += ": " + json::to_text(*reply);
  if (const json::Value* error = call.find("error")) line += ": " + text_of(*error, "detail");
  return print(run, call, on_one_line(line));
}

Result<int> show_actor(Run& run, const ActorOptions& options) {
  if (!options.operation.empty()) return show_actor_call(run, options);
  TRY_ASSIGN(const std::string target, actor_target(options, ""));
  TRY_ASSIGN(const json::Value actor, run.get(target));
  const std::uint64_t node = number_at(actor, "node");
  std::vector<Row> rows{
      {"state", number_at(actor, "version") == 0 ? "none" : cell_of(actor.find("state"))},
      {"shard", text_of(actor, "shard") + (node == 0 ? "" : fmt::format(" on node {}", node))}};
  if (const json::Value* wait = actor.find("waiting"); wait && wait->is(json::Type::object)) {
    const std::string why = text_of(*wait, "why"), detail = text_of(*wait, "detail");
    std::string line = why == "deferred" ? "later messages wait" : "its service is " + why;
    if (!detail.empty()) line += ": " + on_one_line(detail);
    rows.push_back({"waiting", line});
  }
  for (const json::Value& one : items_at(actor, "timers"))
    rows.push_back({"timer", text_of(one, "id") + " is due at " + text_of(one, "time")});
  for (const json::Value& one : items_at(actor, "messages"))
    rows.push_back({"message", text_of(one, "method") + " was sent at " + text_of(one, "time")});
  for (const json::Value& one : items_at(actor, "dead_letters"))
    rows.push_back({"dead letter", fmt::format("{} {}: {}", text_of(one, "id"),
                                               text_of(one, "method"), text_of(one, "error"))});
  if (flag_at(actor, "truncated")) print_notice(run, "the actor may have more mail than is shown");
  std::string table = table_text(std::move(rows));
  if (table.ends_with('\n')) table.pop_back();
  return print(run, actor, table);
}

// Adds the rows of `actor list` for one kind of actors, one row for each node that has the kind's
// files. The JSON object `service` lists the nodes that can run the kind in `candidates`, and the
// nodes with a configuration error in `mistakes`. If both lists are empty, the kind gets one row
// without a node, for which the ID 0 stands. `shards` maps each node to its number of the kind's
// shards.
void add_kind_rows(const json::Value& service, std::map<std::uint64_t, int>& shards,
                   json::Array& rows) {
  using json::Value;
  std::map<std::uint64_t, Value> nodes;
  for (const Value& one : items_at(service, "candidates")) nodes[number_at(one, "node")] = one;
  for (const Value& one : items_at(service, "mistakes"))
    nodes.try_emplace(number_at(one, "node"), one)
        .first->second.set("problem", text(text_of(one, "mistake")));
  if (nodes.empty()) nodes[0] = Value::object();
  for (const auto& [node, one] : nodes) {
    Value& row =
        rows.emplace_back(Value::object({{"kind", text(text_of(service, "service"))},
                                         {"node", node == 0 ? Value{} : number(node)},
                                         {"state", text(text_of(service, "state"))},
                                         {"shards", Value::number(node == 0 ? 0 : shards[node])}}));
    if (text_of(service, "state") == "stuck") row.set("problem", text(text_of(service, "detail")));
    for (const char* name : {"installed_hash", "content_hash", "problem"})
      if (const Value* field = one.find(name)) row.set(name, *field);
  }
}

// Each kind of actors runs as one or more services, called shards. The first shard has the name of
// the kind, and the others are named "<kind>.<number>". If any shard is not running, its state is
// shown for the whole kind.
Result<int> list_actor_kinds(Run& run) {
  json::Array kinds, rows;
  std::map<std::string, std::map<std::uint64_t, int>> shards;
  std::map<std::string, json::Value> troubled;  // For each kind, one shard that is not running.
  TRY(each_item(run, "/v1/services", "services", "", [&](const json::Value& service) {
    const std::string name = text_of(service, "service"), kind = text_of(service, "kind");
    // definition_name() removes the shard number, which leaves the name of the kind. `kinds`
    // receives only the first shard of each kind.
    ++shards[placement::definition_name(name)][number_at(service, "node")];
    if (!kind.empty() && text_of(service, "state") != "running")
      troubled.emplace(placement::definition_name(name), service);
    if (placement::definition_name(name) == name && (kind == placement::actor_kind || kind.empty()))
      kinds.push_back(service);
    return true;
  }));
  for (json::Value& service : kinds) {
    const std::string name = text_of(service, "service");
    if (const auto shard = troubled.find(name); shard != troubled.end())
      for (const char* field : {"state", "detail"})
        service.set(field, text(text_of(shard->second, field)));
    // The field "kind" of a service is its type, such as a backup service or durable actors. That
    // field is empty if the service's definition is invalid. Such a service counts as a kind of
    // actors only if the actor API finds stored messages for it.
    if (!text_of(service, "kind").empty() || run.get("/v1/actors/" + percent_encode(name) + "/-"))
      add_kind_rows(service, shards[name], rows);
  }
  return print_rows(run, rows,
                    {{"KIND", "kind"},
                     {"NODE", "node"},
                     {"STATE", "state"},
                     {"SHARDS", "shards"},
                     {"INSTALLED", "installed_hash"},
                     {"RUNNING", "content_hash"},
                     {"PROBLEM", "problem"}});
}

// Deletes one page of an actor's data. The node rejects the request if a run of the actor's handler
// has changed those rows meanwhile, so the request is retried.
Result<json::Value> delete_actor_page(Run& run, const std::string& target) {
  for (int attempts = 1;; ++attempts) {
    const auto reply = send_write(run, {http::Method::remove, target});
    if (reply) return object_of(*reply);
    if (reply.error().code != Errc::precondition_failed) return Failure{reply.error()};
    if (attempts == deletion_attempts_max)
      return fail(Errc::conflict,
                  "the actor keeps changing. Pause its kind with `mainstay service pause`, and "
                  "repeat the command");
  }
}

// Deletes one actor if `is_one` is true, and otherwise all actors of the kind. A dry run first
// counts the data for the final message, and then the data is deleted page by page.
Result<int> delete_actors(Run& run, const ActorOptions& options, bool is_one) {
  TRY(cluster::mail::check_kind(options.kind));
  std::string target = "/v1/actors/" + options.kind;
  if (is_one) {
    TRY_ASSIGN(target, actor_target(options, ""));
  }
  TRY_ASSIGN(json::Value counts,
             delete_actor_page(run, target + (is_one ? "&" : "?") + "dry_run=true"));
  if (!run.plan)
    for (const char* name : {"plan", "command", "etag", "effects"}) counts.erase(name);
  // When a whole kind is deleted, a response can carry a cursor, with which the next request
  // continues.
  std::string after;
  for (bool has_more = !run.plan; has_more;) {
    TRY_ASSIGN(const json::Value page, delete_actor_page(run, target + after));
    if (page.find("after") != nullptr) after = "?after=" + percent_encode(text_of(page, "after"));
    has_more = flag_at(page, "more");
  }
  // A kind can follow a collection, so that each change of a record is delivered to an actor. If
  // the change feed still holds an undelivered change for this actor, that change can create it
  // again.
  if (flag_at(counts, "awaits_change"))
    print_notice(
        run,
        "an earlier followed change may still bring the actor back. Let the kind run until "
        "it has caught up, and then repeat this command");
  return print(run, counts,
               fmt::format("{} {}, {}, {} and {}", run.plan ? "would delete" : "deleted",
                           count_text(number_at(counts, "states"), "state"),
                           count_text(number_at(counts, "timers"), "timer"),
                           count_text(number_at(counts, "messages"), "message"),
                           count_text(number_at(counts, "dead_letters"), "dead letter")));
}

}  // namespace

void add_actor_commands(CLI::App& app, Run& run) {
  CLI::App* actor =
      add_group(app, "actor", "Create, deploy, call, inspect and delete durable actors.");
  add_actor_new_command(*actor, run);
  add_actor_deploy_command(*actor, run);
  add_actor_run_command(*actor, run);
  const auto options = std::make_shared<ActorOptions>();
  const auto addressed = [&](const char* name, const char* help) {
    CLI::App* command = actor->add_subcommand(name, help);
    command->add_option("kind", options->kind, "Kind of the actor.")->required();
    command->add_option("key", options->key, "Key of the actor.")->required();
    return command;
  };
  for (const bool is_async : {false, true}) {
    CLI::App* command =
        is_async ? addressed("send", "Store a message for an actor without waiting for its turn.")
                 : addressed("call", "Call a method of an actor and print its reply.");
    command->add_option("method", options->method, "Name of the method.")->required();
    command->add_option("body", options->body, "JSON text, or `-` to read standard input.");
    command->add_option("--file", options->file, "Read the JSON text from this file.");
    add_operation(run, command, options->operation);
    on(run, command, [&run, options, is_async] { return call_actor(run, *options, is_async); });
  }
  CLI::App* show = addressed("show", "Show an actor's state, timers, messages and dead letters.");
  show->add_option("--call", options->operation,
                   "Show only the result of the call or message with this idempotency key.");
  on(run, show, [&run, options] { return show_actor(run, *options); });
  on(run,
     actor->add_subcommand(
         "list", "List the kinds of actors, with the installed and the running code on each node."),
     [&run] { return list_actor_kinds(run); });
  CLI::App* remove = actor->add_subcommand(
      "delete", "Delete the state, timers, messages and dead letters of an actor or a kind.");
  remove->add_option("kind", options->kind, "Kind of the actor.")->required();
  const CLI::Option* key = remove->add_option(
      "key", options->key,
      "Key of the actor. Omit it to delete a kind whose definition you have removed.");
  add_plan(run, remove);
  on(run, remove, [&run, options, key] { return delete_actors(run, *options, key->count() != 0); });
}

}  // namespace mainstay::tool
