// Implements `mainstay service`, which shows and controls the cluster's services and their dead
// letters. The code calls a dead letter a "letter".
//
// A service that runs durable actors has letters with the field `method`, and their `key` names the
// actor. If `method` is empty, the letter is a "report". A report is a warning for the operator,
// and not a message that can be retried.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "runtime/net/http/target.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/planned_action.hpp"
#include "runtime/tool/steering.hpp"

namespace mainstay::tool {

namespace {

constexpr std::size_t retried_together_max = 50;

struct ServiceOptions {
  std::string service, operation, letter;
  std::uint64_t node = 0;
  bool all = false;
};

// Prepares the DETAIL column, which normally holds the reason for the service's last failure. A
// configuration error in the service's files (`mistakes`) replaces that reason.
json::Value with_reason(json::Value service) {
  if (const std::string last_end = text_of(service, "detail");
      !last_end.empty() && text_of(service, "state") == "running")
    service.set("detail", text("restarted after: " + last_end));
  const json::Array& mistakes = items_at(service, "mistakes");
  if (mistakes.empty()) return service;
  const std::string why = "node " + cell_of(mistakes.front().find("node")) + ": " +
                          text_of(mistakes.front(), "mistake");
  service.set("detail", text(why));
  return service;
}

// Adds dead letters, lag and the last rejected write to the DETAIL column.
json::Value with_problems(json::Value service) {
  std::vector<std::string> parts;
  if (const std::uint64_t letters = number_at(service, "dead_letters"))
    parts.push_back(fmt::format("{} dead letter{}", letters, letters == 1 ? "" : "s"));
  if (const std::uint64_t lag = number_at(service, "lag_seconds"))
    parts.push_back(fmt::format("lag {} s", lag));
  for (const char* field : {"detail", "last_rejection"})
    if (std::string reason = text_of(service, field); !reason.empty())
      parts.push_back(std::move(reason));
  if (!parts.empty()) service.set("detail", text(fmt::format("{}", fmt::join(parts, "; "))));
  return service;
}

Result<int> list_services(Run& run) {
  json::Array services;
  TRY(each_item(run, "/v1/services", "services", "", [&](const json::Value& service) {
    services.push_back(run.json ? service : with_problems(with_reason(service)));
    return true;
  }));
  return print_rows(run, services,
                    {{"SERVICE", "service"},
                     {"KIND", "kind"},
                     {"ON", "placement"},
                     {"NODE", "node"},
                     {"STATE", "state"},
                     {"DETAIL", "detail"}});
}

// Sends the action `what` for the service with an idempotency key. With --dry-run, only prints the
// plan.
Result<int> change_service(Run& run, const ServiceOptions& options, const std::string& what,
                           const std::string& body, const std::string& done) {
  Write write{http::Method::post,
              "/v1/services/" + http::percent_encode(options.service) + "/" + what};
  if (run.plan) return print_action_preview(run, write.target, body);
  write.body = body;
  if (!body.empty()) write.content_type = "application/json";
  write.operation = options.operation;
  TRY_ASSIGN(const http::Reply reply, send_steering(run, std::move(write)));
  TRY_ASSIGN(const json::Value answer, object_of(reply));
  return print(run, answer, done);
}

Result<int> pause_service(Run& run, const ServiceOptions& options) {
  return change_service(run, options, "pause", "", "service " + options.service + " is paused");
}

Result<int> forget_removed_service(Run& run, const ServiceOptions& options) {
  return change_service(run, options, "forget", "", "forgot service " + options.service);
}

Result<int> resume_service(Run& run, const ServiceOptions& options) {
  return change_service(run, options, "resume", "", "service " + options.service + " goes on");
}

Result<int> move_service(Run& run, const ServiceOptions& options) {
  const std::string node = std::to_string(options.node);
  const std::string where = options.node == 0 ? "any node" : "node " + node;
  return change_service(run, options, "move", "{\"to\":" + node + "}",
                        "service " + options.service + " goes to " + where);
}

Result<json::Array> service_letters(Run& run, const ServiceOptions& options) {
  json::Array found;
  TRY(each_item(run, "/v1/services/" + http::percent_encode(options.service) + "/letters",
                "letters", "", [&found](const json::Value& letter) {
                  found.push_back(letter);
                  return true;
                }));
  return found;
}

Result<int> list_service_letters(Run& run, const ServiceOptions& options) {
  TRY_ASSIGN(const json::Array found, service_letters(run, options));
  std::vector<Column> columns{{"ID", "id"},   {"STATE", "state"},     {"COLLECTION", "collection"},
                              {"KEY", "key"}, {"VERSION", "version"}, {"ERROR", "error"}};
  if (!found.empty() && found.back().find("method") != nullptr)
    columns.insert(columns.end() - 1, {Column{"METHOD", "method"}, Column{"SENDER", "sender"}});
  // A dead letter with the key "*" can be a report to the operator that has a JSON array as its
  // body. The table has no column for the body, so the user is pointed to --json.
  const auto has_list = [](const json::Value& one) {
    return text_of(one, "key") == "*" && text_of(one, "body").starts_with('[');
  };
  if (!run.json && std::ranges::any_of(found, has_list))
    print_notice(run, "to see the list in the body of a report, add --json");
  return print_rows(run, found, columns);
}

// Returns true if `retry --all` includes this dead letter. Prints a notice if the letter is
// skipped, or if it will run out of order.
bool is_retried_with_all(Run& run, const json::Value& letter) {
  const std::string id = text_of(letter, "id");
  if (letter.find("method") != nullptr && text_of(letter, "method").empty()) {
    print_notice(run, "dead letter " + id + " stays, because it is a report. Read and discard it");
    return false;
  }
  // The node sets `superseded` if a retry would reorder the messages of a sending actor, or would
  // deliver an outdated record.
  if (flag_at(letter, "superseded")) {
    print_notice(
        run, fmt::format(
                 "dead letter {} stays, because it may undo a later message or "
                 "change of {}. Discard it, or retry it by its ID. If that change was a deletion, "
                 "check that the actor {} has not subtracted a record that it never counted",
                 id, text_of(letter, "sender"), text_of(letter, "key")));
    return false;
  }
  // The node sets `overtaken` if the retry may run after the actor has handled a later message.
  // Such a letter is still retried, with a warning.
  if (flag_at(letter, "overtaken"))
    print_notice(run, fmt::format("dead letter {} may undo later turns of the actor {}. Check "
                                  "that actor's state afterwards",
                                  id, text_of(letter, "key")));
  return true;
}

// Groups the IDs of dead letters, so that each group is handled in one commit. An actor's letters
// are retried together, because a timer that one of them sets could otherwise fire before the next
// one is delivered. In a discard or a dry run, and for services without actors, each letter is its
// own group.
std::vector<std::vector<std::string>> letter_groups(Run& run, const json::Array& letters,
                                                    bool is_retry) {
  std::vector<std::vector<std::string>> groups;
  std::map<std::string, std::size_t> group_indexes;  // Maps each actor to the index of its group.
  for (const json::Value& letter : letters) {
    if (is_retry && !is_retried_with_all(run, letter)) continue;
    const auto [entry, is_new] = group_indexes.try_emplace(text_of(letter, "key"));
    if (is_new || !is_retry || run.plan || letter.find("method") == nullptr ||
        groups[entry->second].size() == retried_together_max) {
      entry->second = groups.size();
      groups.emplace_back();
    }
    groups[entry->second].push_back(text_of(letter, "id"));
  }
  return groups;
}

// Retries a group of dead letters in one request. Returns false if they must be retried one by one.
// That happens if a letter no longer exists, or if the node rejects the group as too large.
Result<bool> retry_letter_group(Run& run, const std::string& service,
                                const std::vector<std::string>& ids) {
  if (ids.size() == 1) return false;
  const auto reply = send_write(
      run, {http::Method::post, fmt::format("/v1/services/{}/letters/{}/retry",
                                            http::percent_encode(service), fmt::join(ids, ","))});
  for (const Errc code : {Errc::not_found, Errc::too_large, Errc::invalid_argument})
    if (!reply && reply.error().code == code) return false;
  if (!reply) return Failure{reply.error()};
  TRY_ASSIGN(const json::Value answer, object_of(*reply));
  for (const std::string& id : ids)
    print(run, answer, fmt::format("dead letter {} of service {} will be retried", id, service));
  return true;
}

// Retries or discards one dead letter, or all of them. `verb` is "retry" or "discard", and `result`
// ends the success message.
Result<int> change_service_letters(Run& run, const ServiceOptions& options, const std::string& verb,
                                   const char* result) {
  const auto change_one = [&](const std::string& id) {
    const std::string what = "dead letter " + id + " of service " + options.service;
    return change_service(run, options, "letters/" + http::percent_encode(id) + "/" + verb, "",
                          what + " " + result);
  };
  // The user must give either --all or the ID of a dead letter, but not both.
  if (options.all != options.letter.empty())
    return fail(Errc::invalid_argument, "give either the ID of a dead letter or --all");
  if (!options.all) return change_one(options.letter);
  if (!options.operation.empty())
    return fail(Errc::invalid_argument,
                "--operation cannot be used with --all, because each dead letter is one write and "
                "needs its own idempotency key");
  TRY_ASSIGN(const json::Array found, service_letters(run, options));
  if (found.empty()) print_notice(run, "service " + options.service + " has no dead letters");
  for (const std::vector<std::string>& ids : letter_groups(run, found, verb == "retry")) {
    TRY_ASSIGN(const bool is_done, retry_letter_group(run, options.service, ids));
    if (is_done) continue;
    for (const std::string& id : ids) {
      // `not_found` is ignored. If the letter was already retried earlier, the service may have
      // processed it meanwhile.
      auto changed = change_one(id);
      if (!changed && changed.error().code != Errc::not_found) return changed;
    }
  }
  return 0;
}

Result<int> retry_service_letters(Run& run, const ServiceOptions& options) {
  return change_service_letters(run, options, "retry", "will be retried");
}

Result<int> discard_service_letters(Run& run, const ServiceOptions& options) {
  for (const json::Value& letter : service_letters(run, options).value_or(json::Array{}))
    if (letter.find("timer") != nullptr && (options.all || options.letter == text_of(letter, "id")))
      print_notice(run,
                   fmt::format("without its dead letter, the timer '{}' of the actor {} does not "
                               "repeat. To continue recurring work, let the actor set it again",
                               text_of(letter, "timer"), text_of(letter, "key")));
  return change_service_letters(run, options, "discard", "is discarded");
}

}  // namespace

void add_service_commands(CLI::App& app, Run& run) {
  CLI::App* service = add_group(app, "service", "Control services and their dead letters.");
  on(run,
     service->add_subcommand("list", "Show where each service runs, its state and its problems."),
     [&run] { return list_services(run); });
  const auto options = std::make_shared<ServiceOptions>();
  const auto changing = [&](const char* name, const char* what,
                            Result<int> (*action)(Run&, const ServiceOptions&)) {
    CLI::App* command = service->add_subcommand(name, what);
    command->add_option("service", options->service, "Name of the service.")->required();
    add_operation(run, command, options->operation);
    on(run, command, [&run, options, action] { return action(run, *options); });
    return command;
  };
  changing("pause", "Pause a service.", pause_service);
  changing("resume",
           "Resume a paused or quarantined service. Mainstay quarantines a service whose code has "
           "crashed a node.",
           resume_service);
  changing("forget",
           "Confirm that a service was removed on purpose. The cluster then stops reporting it.",
           forget_removed_service);
  changing("move",
           "Choose the node on which a service should run. You can move only services that run on "
           "a single node.",
           move_service)
      ->add_option("node", options->node, "ID of the preferred node, or 0 for no preference.")
      ->required();
  CLI::App* listing =
      service->add_subcommand("dead-letters",
                              "List the changes that a service failed to process. With --json, "
                              "also show the record value of each change.");
  listing->add_option("service", options->service, "Name of the service.")->required();
  on(run, listing, [&run, options] { return list_service_letters(run, *options); });
  for (CLI::App* command :
       {changing("retry", "Deliver a dead letter to its service again.", retry_service_letters),
        changing("discard",
                 "Delete a dead letter, so that the service never processes the change. For an "
                 "actor, this also deletes a waiting message.",
                 discard_service_letters)}) {
    command->add_option("id", options->letter,
                        "ID of the dead letter, as shown by `service dead-letters`.");
    command->add_flag("--all", options->all, "Select all dead letters of the service.");
  }
}

}  // namespace mainstay::tool
