// The `mainstay flow` commands monitor and control the integration hub's adapters, dead letters and
// reconciliations, and trace documents. A reconciliation compares Mainstay's records with an
// external system, and finds discrepancies.
//
// In this file, a `letter` is a dead letter, and "parked" means that it waits in the dead-letter
// queue. `subject` is the ordering key, `operation` is the idempotency key, and a `target` is the
// path and query of an API request. `run.plan` is true for a dry run.
//
// Each subcommand is one function. A command that changes something uses change() if its request
// takes effect at once, and ask() if the adapter does the work later.
#include <algorithm>
#include <ostream>

#include <fmt/format.h>

#include "runtime/integration/answers/sheet.hpp"
#include "runtime/net/http/target.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/flow/asked_command.hpp"
#include "runtime/tool/flow/flow_factors.hpp"
#include "runtime/tool/flow/flow_letters.hpp"
#include "runtime/tool/flow/flow_notices.hpp"
#include "runtime/tool/flow/flow_position.hpp"
#include "runtime/tool/flow/flow_remap.hpp"
#include "runtime/tool/flow/flow_repair.hpp"
#include "runtime/tool/flow/flow_status.hpp"
#include "runtime/tool/flow/flow_trace.hpp"
#include "runtime/tool/planned_action.hpp"
#include "runtime/tool/print.hpp"
#include "runtime/tool/records/answers.hpp"
#include "runtime/tool/steering.hpp"

namespace mainstay::tool {

namespace {

struct FlowOptions {
  std::string adapter, letter, key, name, type, from, to, body, file, content_type, operation;
  std::string state, direction, kind, subject, trace, since, until, reason, group;
  std::uint64_t node = 0;
  bool repair = false, groups = false, csv = false;
};
using FlowOptionsPtr = std::shared_ptr<FlowOptions>;

constexpr const char* json_type = "application/json";

std::string adapter_target(const FlowOptions& options, const std::string& more = {}) {
  return "/v1/adapters/" + http::percent_encode(options.adapter) + more;
}
std::string letter_target(const FlowOptions& options, const std::string& more = {}) {
  return adapter_target(options, "/letters/" + http::percent_encode(options.letter) + more);
}

// Appends name=value to the query of `target`, unless the value is empty.
void add(std::string& target, const char* name, const std::string& value) {
  if (value.empty()) return;
  target += (target.find('?') == std::string::npos ? '?' : '&');
  target += std::string{name} + "=" + http::percent_encode(value);
}
void add(json::Value& object, const char* name, const std::string& value) {
  if (!value.empty()) object.set(name, text(value));
}

Result<json::Array> items_of(Run& run, const std::string& target, const std::string& member) {
  json::Array items;
  TRY(each_item(run, target, member, "", [&](const json::Value& item) {
    items.push_back(item);
    return true;
  }));
  return items;
}

using Sender = Result<http::Reply> (*)(Run&, Write);

// Sends a write request with an idempotency key, and returns the node's JSON response.
Result<json::Value> send(Run& run, const FlowOptions& options, http::Method method,
                         const std::string& target, const json::Value& body,
                         Sender sender = send_write) {
  Write write{method, target};
  if (!body.is(json::Type::null)) {
    write.body = json::to_text(body);
    write.content_type = json_type;
  }
  write.operation = options.operation;
  TRY_ASSIGN(const http::Reply reply, sender(run, std::move(write)));
  return object_of(reply);
}

// Sends a POST request that takes effect at once, and prints `done`. A dry run prints the node's
// plan instead.
Result<int> change(Run& run, const FlowOptions& options, const std::string& target,
                   const json::Value& body, const std::string& done, Sender sender = send_write) {
  if (run.plan)
    return print_action_preview(run, target, body.is(json::Type::null) ? "" : json::to_text(body));
  TRY_ASSIGN(const json::Value answer,
             send(run, options, http::Method::post, target, body, sender));
  return print(run, answer, done);
}

// Prints the node's plan for a POST request, or `plan` if the route has no dry run. Such a route
// rejects the parameter only after it has checked the token.
Result<int> preview_or_describe(Run& run, const std::string& target, const json::Value& body,
                                const std::string& plan) {
  auto printed = print_action_preview(run, target, json::to_text(body));
  const bool has_no_dry_run = !printed && printed.error().code == Errc::invalid_argument &&
                              printed.error().message.contains("parameter 'dry_run'");
  if (has_no_dry_run) return print_plan(run, plan);
  return printed;
}

// Submits a command that the adapter runs asynchronously, and reports whether it has started.
// `what` is the path after the adapter's URL.
Result<int> ask(Run& run, const FlowOptions& options, const std::string& what,
                const json::Value& body, const std::string& plan, const std::string& hint) {
  if (run.plan)
    return preview_or_describe(run, adapter_target(options, what), body,
                               plan + " adapter " + options.adapter + ": " + json::to_text(body));
  TRY_ASSIGN(json::Value asked,
             send(run, options, http::Method::post, adapter_target(options, what), body));
  return print_when_started(run, std::move(asked), hint);
}

// --- Commands that only read ---

// Returns the filters that select dead letters, as pairs of API parameter name and value.
std::vector<std::pair<const char*, std::string>> letter_filters(const FlowOptions& options) {
  return {{"direction", options.direction}, {"class", options.kind},  {"type", options.type},
          {"subject", options.subject},     {"trace", options.trace}, {"since", options.since},
          {"until", options.until}};
}

std::string letters_target(const FlowOptions& options, const std::string& state) {
  std::string target = adapter_target(options, "/letters");
  add(target, "state", state);
  add(target, "group", options.group);
  for (const auto& [name, value] : letter_filters(options)) add(target, name, value);
  return target;
}

// Prints the given fields of the rows as CSV.
int print_sheet(const Run& run, const json::Array& rows, const std::vector<std::string>& columns) {
  answers::Sheet sheet{columns};
  for (json::Value row : rows) {
    std::erase_if(row.members(), [&columns](const json::Member& field) {
      return std::ranges::count(columns, field.first) == 0;
    });
    sheet.add(row);
  }
  run.world.out << sheet.file({});
  return 0;
}

Result<int> letters(Run& run, const FlowOptions& options) {
  if (options.groups) return list_letter_groups(run, options.adapter);
  if (!options.letter.empty()) {
    TRY_ASSIGN(const json::Value letter, run.get(letter_target(options)));
    return print(run, letter,
                 text_of(letter, "class") + ": " + text_of(letter, "reason") + "\n" +
                     text_of(letter, "body"));
  }
  TRY_ASSIGN(json::Array found, items_of(run, letters_target(options, options.state), "letters"));
  if (options.csv)
    return print_sheet(run, found,
                       {"letter", "trace", "subject", "type", "class", "state", "attempts", "first",
                        "last", "reason"});
  // Scripts rely on the set of columns. The trace ID is therefore shown as a prefix of the reason,
  // not in a column of its own.
  for (json::Value& letter : found)
    if (const std::string trace = text_of(letter, "trace"); !run.json && !trace.empty())
      letter.set("reason", text("[" + trace + "] " + text_of(letter, "reason")));
  return print_rows(run, found,
                    {{"LETTER", "letter"},
                     {"CLASS", "class"},
                     {"STATE", "state"},
                     {"ATTEMPTS", "attempts"},
                     {"FIRST", "first"},
                     {"LAST", "last"},
                     {"REASON", "reason"}});
}

Result<int> discrepancies(Run& run, const FlowOptions& options) {
  std::string target = adapter_target(options, "/discrepancies");
  add(target, "name", options.name);
  add(target, "state", options.state);
  TRY_ASSIGN(const json::Array found, items_of(run, target, "discrepancies"));
  if (options.csv)
    return print_sheet(run, found,
                       {"name", "key", "kind", "state", "first", "fields", "explanation"});
  return print_rows(run, found,
                    {{"NAME", "name"},
                     {"KEY", "key"},
                     {"KIND", "kind"},
                     {"STATE", "state"},
                     {"FIRST", "first"},
                     {"FIELDS", "fields"},
                     {"EXPLANATION", "explanation"}});
}

Result<int> reconciliations(Run& run, const FlowOptions& options) {
  TRY_ASSIGN(const json::Array found,
             items_of(run, adapter_target(options, "/reconciliations"), "reconciliations"));
  std::vector<Column> columns{{"NAME", "name"},         {"PASSED", "passed"},
                              {"COMPARED", "compared"}, {"EQUAL", "equal"},
                              {"PENDING", "pending"},   {"OPEN", "open"},
                              {"ACCURACY", "accuracy"}, {"VERIFIED THROUGH", "verified_through"},
                              {"LAST RUN", "last_run"}};
  const auto has_undecided = [](const json::Value& row) {
    return row.find("undecided") != nullptr;
  };
  // The other columns already explain these results.
  const auto needs_reason = [](const json::Value& row) {
    const std::string result = text_of(row, "result");
    return !result.empty() && result != "passed" && result != "discrepancies";
  };
  if (std::ranges::any_of(found, needs_reason))
    columns.insert(columns.end(), {{"RESULT", "result"}, {"DETAIL", "detail"}});
  if (std::ranges::any_of(found, has_undecided)) columns.push_back({"UNDECIDED", "undecided"});
  return print_rows(run, found, columns);
}

// --- Commands that control an adapter ---

Result<int> pause(Run& run, const FlowOptions& options) {
  return change(run, options, adapter_target(options, "/pause"), {},
                "adapter " + options.adapter + " is paused", send_steering);
}

Result<int> forget_adapter(Run& run, const FlowOptions& options) {
  return change(run, options, adapter_target(options, "/forget"), {},
                "forgot adapter " + options.adapter);
}

Result<int> resume(Run& run, const FlowOptions& options) {
  return change(run, options, adapter_target(options, "/resume"), {},
                "adapter " + options.adapter + " goes on", send_steering);
}

// Ends the verification that follows a restore or take-over, during which the adapter is "in
// doubt".
Result<int> trust(Run& run, const FlowOptions& options) {
  return change(run, options, adapter_target(options, "/trust"), {},
                "adapter " + options.adapter + " is not in doubt any more");
}

Result<int> move(Run& run, const FlowOptions& options) {
  const std::string node = std::to_string(options.node);
  const std::string where = options.node == 0 ? "any node" : "node " + node;
  return change(run, options, adapter_target(options, "/move"),
                json::Value::object({{"to", json::Value::number(node)}}),
                "adapter " + options.adapter + " goes to " + where, send_steering);
}

// People try a backfill, a resync or a repair after they have corrected a mapping.
void point_to_remap(Run& run, const FlowOptions& options) {
  if (run.plan || run.json) return;
  print_notice(
      run,
      "this does not apply a corrected mapping to existing records. For that, run `mainstay "
      "flow remap " +
          options.adapter + "`");
}

std::string progress_hint(const FlowOptions& options) {
  return "to follow the progress, read the record hub-commands/" + options.adapter + "/…";
}

Result<int> backfill(Run& run, const FlowOptions& options) {
  json::Value body = json::Value::object();
  add(body, "type", options.type);
  add(body, "from", options.from);
  add(body, "to", options.to);
  point_to_remap(run, options);
  return ask(run, options, "/backfill", body, "run a backfill on", progress_hint(options));
}

Result<int> sweep(Run& run, const FlowOptions& options) {
  json::Value body = json::Value::object();
  add(body, "type", options.type);
  point_to_remap(run, options);
  return ask(run, options, "/sweep", body, "run a full resync on", progress_hint(options));
}

Result<int> reconcile(Run& run, const FlowOptions& options) {
  if (options.repair && run.plan)
    return print_repair_plan(run, options.adapter, options.name, options.key);
  json::Value body = json::Value::object();
  add(body, "name", options.name);
  if (options.repair) body.set("repair", json::Value::boolean(true));
  add(body, "key", options.key);
  if (options.repair) point_to_remap(run, options);
  return ask(run, options, "/reconcile", body,
             options.repair ? "repair discrepancies on" : "run reconciliation on",
             "run `mainstay flow reconciliations " + options.adapter + "` to see the result");
}

Result<int> explain(Run& run, const FlowOptions& options) {
  const json::Value body = json::Value::object(
      {{"name", text(options.name)}, {"key", text(options.key)}, {"reason", text(options.reason)}});
  const std::string target = adapter_target(options, "/discrepancies/explain");
  const std::string plan = "accept discrepancy " + options.key + " of " + options.name;
  if (run.plan) return preview_or_describe(run, target, body, plan);
  return change(run, options, target, body, "explained; it is open again when it changes");
}

Result<int> reopen(Run& run, const FlowOptions& options) {
  const json::Value body =
      json::Value::object({{"name", text(options.name)}, {"key", text(options.key)}});
  const std::string target = adapter_target(options, "/discrepancies/reopen");
  const std::string plan = "reopen discrepancy " + options.key + " of " + options.name;
  if (run.plan) return preview_or_describe(run, target, body, plan);
  return change(run, options, target, body, "the discrepancy is open again");
}

// Returns true if this dead letter is skipped when letters are selected for replay by filters. A
// letter is skipped if its `barrier` demands an explicit confirmation. A letter that is not inbound
// is also skipped if it stores only part of its body, in which case it has a `body_hash`.
bool is_skipped_by_filters(const json::Value& letter) {
  return text_of(letter, "barrier").starts_with("confirm:") ||
         (letter.find("body_hash") != nullptr && text_of(letter, "direction") != "in");
}

Result<int> replay(Run& run, const FlowOptions& options) {
  if (!options.group.empty())
    return change_letter_group(run, options.adapter, options.group, "replay");
  if (!options.letter.empty())
    return change(run, options, letter_target(options, "/replay"), {},
                  "letter " + options.letter + " is tried again");
  if (run.plan) {
    TRY_ASSIGN(json::Array found, items_of(run, letters_target(options, "parked"), "letters"));
    std::erase_if(found, is_skipped_by_filters);
    std::string names;
    for (const json::Value& letter : found)
      names +=
          "\n  " + text_of(letter, "letter") + ", a dead letter since " + text_of(letter, "first");
    return print_plan(
        run, fmt::format("replay {} of adapter {}{}{}", count_text(found.size(), "dead letter"),
                         options.adapter, names.empty() ? "" : ":", names));
  }
  json::Value body = json::Value::object();
  for (const auto& [name, value] : letter_filters(options)) add(body, name, value);
  return ask(
      run, options, "/replay", body, "",
      "run `mainstay flow dead-letters " + options.adapter + "` to see the remaining dead letters");
}

Result<int> edit(Run& run, const FlowOptions& options) {
  TRY_ASSIGN(const std::string content, json_text_of(run, options.body, options.file));
  json::Value body = json::Value::object({{"body", text(content)}});
  add(body, "content_type", options.content_type);
  if (run.plan) return print_plan(run, "change the body of dead letter " + options.letter);
  TRY_ASSIGN(const json::Value answer,
             send(run, options, http::Method::put, letter_target(options), body));
  return print(run, answer, "letter " + options.letter + " has a new body; flow replay tries it");
}

Result<int> discard(Run& run, const FlowOptions& options) {
  if (!options.group.empty())
    return change_letter_group(run, options.adapter, options.group, "discard");
  if (options.letter.empty())
    return fail(Errc::invalid_argument, "give either the name of a dead letter or --group");
  return change(run, options, letter_target(options, "/discard"), {},
                "letter " + options.letter + " is given up");
}

// --- Registration of the commands ---

// Helpers that add the `flow` subcommands and their options. All subcommands share one FlowOptions.
class Commands {
 public:
  Commands(CLI::App& flow, Run& run) : flow_{flow}, run_{run} {}

  using Action = Result<int> (*)(Run&, const FlowOptions&);
  // Adds a subcommand with the help text `what`.
  CLI::App* command(const char* name, const char* what, Action action) {
    CLI::App* made = flow_.add_subcommand(name, what);
    on(run_, made, [run = &run_, options = options_, action] { return action(*run, *options); });
    return made;
  }
  // Adds a subcommand whose first argument is the name of an adapter.
  CLI::App* of_adapter(const char* name, const char* what, Action action) {
    CLI::App* made = command(name, what, action);
    made->add_option("adapter", options_->adapter, "Name of the adapter.")->required();
    return made;
  }
  // Adds the options of a command that changes something: --operation and --dry-run.
  CLI::App* changing(CLI::App* command) {
    add_operation(run_, command, options_->operation);
    return command;
  }
  // Adds a text option or argument that is stored in `member`.
  void text(CLI::App* command, const char* name, std::string FlowOptions::*member,
            const char* what) {
    command->add_option(name, options_.get()->*member, what);
  }
  // Adds the argument that names a dead letter. It is required if `must` is true.
  void letter(CLI::App* command, bool must) {
    command
        ->add_option("letter", options_->letter,
                     "Name of the dead letter, as shown by `flow dead-letters`.")
        ->required(must);
  }
  void add_letter_filters(CLI::App* command) {
    text(command, "--direction", &FlowOptions::direction,
         "Select dead letters by direction: `in` (inbound), `out` (outbound) or `export` "
         "(converting a record to an outbound operation).");
    text(command, "--class", &FlowOptions::kind,
         "Select dead letters of this error class, such as `refused`.");
    text(command, "--type", &FlowOptions::type, "Select dead letters of this message type.");
    text(command, "--subject", &FlowOptions::subject,
         "Select dead letters with this ordering key, such as an order number.");
    text(command, "--trace", &FlowOptions::trace, "Select dead letters with this trace ID.");
    text(command, "--since", &FlowOptions::since,
         "Select dead letters that first failed at or after this time, such as "
         "2036-01-01T00:00:00Z.");
    text(command, "--until", &FlowOptions::until,
         "Select dead letters that first failed before this time.");
  }
  void add_discrepancy_arguments(CLI::App* command) {
    command->add_option("name", options_->name, "Name of the reconciliation.")->required();
    command
        ->add_option("key", options_->key,
                     "Key of the discrepancy, as shown by `flow discrepancies`.")
        ->required();
  }
  // Adds --group, which cannot be combined with any other way to select dead letters. Call this
  // function last, because it excludes only the options that already exist.
  void group(CLI::App* command) {
    CLI::Option* option = command->add_option(
        "--group", options_->group,
        "Select the dead letters of one group. `flow dead-letters --groups` lists the group IDs.");
    option->check([](const std::string& id) {
      return std::string{id.empty() ? "the value must not be empty" : ""};
    });
    for (const char* other : {"letter", "--operation", "--direction", "--class", "--type",
                              "--subject", "--trace", "--since", "--until"})
      if (CLI::Option* found = command->get_option_no_throw(other)) option->excludes(found);
  }
  CLI::App& flow() { return flow_; }
  Run& run() { return run_; }
  FlowOptions& options() { return *options_; }

 private:
  CLI::App& flow_;
  Run& run_;
  const FlowOptionsPtr options_ = std::make_shared<FlowOptions>();
};

void add_inspection_commands(Commands& commands) {
  add_flow_status_command(commands.flow(), commands.run());
  add_trace_command(commands.flow(), commands.run());
  CLI::App* parked = commands.of_adapter(
      "dead-letters", "List the dead letters of an adapter, or show one with its body.", letters);
  commands.letter(parked, false);
  commands.text(parked, "--state", &FlowOptions::state,
                "Select dead letters by state: `open`, `parked`, `replay`, `released`, `resolved`, "
                "`discarded` or `all`. Default: `open` (neither resolved nor discarded).");
  commands.add_letter_filters(parked);
  commands.group(parked);
  parked->add_flag(
      "--groups", commands.options().groups,
      "Group all open dead letters by their reason, and show each group's ID and size.");
  add_csv_flag(parked, commands.options().csv)->excludes("letter", "--groups");
  add_preview_command(commands.flow(), commands.run());
  add_flow_notices_command(commands.flow(), commands.run());
  add_flow_factors_command(commands.flow(), commands.run());
  commands.of_adapter("reconciliations", "Show the results of an adapter's reconciliations.",
                      reconciliations);
  CLI::App* differing = commands.of_adapter(
      "discrepancies", "List the discrepancies that reconciliation found.", discrepancies);
  add_csv_flag(differing, commands.options().csv);
  commands.text(differing, "--name", &FlowOptions::name,
                "Show only the discrepancies of this reconciliation.");
  commands.text(
      differing, "--state", &FlowOptions::state,
      "Select discrepancies by state: `open`, `explained`, `resolved` or `all`. Default: `open`.");
}

void add_control_commands(Commands& commands) {
  commands.changing(
      commands.of_adapter("forget",
                          "Confirm that an adapter was removed on purpose. The cluster then stops "
                          "reporting the adapter and its waiting work. No data is deleted.",
                          forget_adapter));
  commands.changing(commands.of_adapter(
      "pause", "Pause an adapter. Pending work stays queued until you resume it.", pause));
  commands.changing(commands.of_adapter("resume",
                                        "Resume a paused or quarantined adapter. Mainstay "
                                        "quarantines an adapter whose code has crashed a node.",
                                        resume));
  commands
      .changing(commands.of_adapter(
          "end-verification",
          "End an adapter's duplicate check after a restore or a take-over. During this check, the "
          "adapter looks up each operation in the external system before sending it. This command "
          "turns off the check for new operations.",
          trust))
      ->alias("trust");
  CLI::App* moved = commands.changing(
      commands.of_adapter("move", "Choose the node on which an adapter should run.", move));
  moved
      ->add_option("node", commands.options().node,
                   "ID of the preferred node, or 0 for no preference.")
      ->required();
  CLI::App* filled = commands.changing(
      commands.of_adapter("backfill",
                          "Read a range of past messages from the external system again. The "
                          "adapter continues to receive new messages during the backfill. To "
                          "apply a corrected mapping, use `flow remap` instead.",
                          backfill));
  commands.text(filled, "--type", &FlowOptions::type, "Read only messages of this type.");
  commands.text(filled, "--from", &FlowOptions::from,
                "First message to read again. Depending on the kind of adapter, give a file name, "
                "an ID or a time.");
  commands.text(filled, "--to", &FlowOptions::to,
                "End of the range of messages to read again, in the same format as --from.");
  CLI::App* swept = commands.changing(commands.of_adapter(
      "sweep",
      "Run a full resync from the external system. The adapter reads all past messages again, one "
      "type at a time, and continues to receive new messages. To apply a corrected mapping, use "
      "`flow remap` instead.",
      sweep));
  commands.text(swept, "--type", &FlowOptions::type, "Read only messages of this type.");
  CLI::App* compared = commands.changing(commands.of_adapter(
      "reconcile", "Compare Mainstay's records with the data in the external system now.",
      reconcile));
  commands.text(compared, "--name", &FlowOptions::name,
                "Name of the reconciliation to run. Default: all reconciliations of the adapter.");
  compared->add_flag("--repair", commands.options().repair,
                     "Repair the discrepancies that can be fixed automatically.");
  commands.text(compared, "--key", &FlowOptions::key,
                "Key of a single discrepancy to repair. Use this option together with --repair.");
  CLI::App* explained = commands.changing(commands.of_adapter(
      "explain",
      "Accept a known discrepancy. The discrepancy then no longer counts as an open problem.",
      explain));
  commands.add_discrepancy_arguments(explained);
  explained
      ->add_option("reason", commands.options().reason,
                   "Reason for accepting the discrepancy. It is stored with the discrepancy.")
      ->required();
  commands.add_discrepancy_arguments(commands.changing(commands.of_adapter(
      "reopen", "Reopen a discrepancy that was accepted with `flow explain`.", reopen)));
  CLI::App* replayed = commands.changing(commands.of_adapter(
      "replay", "Retry one dead letter, or all that match the filters.", replay));
  commands.letter(replayed, false);
  commands.add_letter_filters(replayed);
  commands.group(replayed);
  CLI::App* edited = commands.changing(
      commands.of_adapter("edit", "Change the body of a dead letter before you replay it.", edit));
  commands.letter(edited, true);
  commands.text(edited, "body", &FlowOptions::body, "New body, or `-` to read standard input.");
  commands.text(edited, "--file", &FlowOptions::file, "Read the new body from this file.");
  commands.text(edited, "--content-type", &FlowOptions::content_type,
                "Change the content type of the body.");
  CLI::App* given_up = commands.changing(commands.of_adapter(
      "discard", "Discard one dead letter or a group of them. They are then never retried.",
      discard));
  commands.letter(given_up, false);
  commands.group(given_up);
}

}  // namespace

void add_flow_commands(CLI::App& app, Run& run) {
  CLI::App* flow =
      add_group(app, "flow", "Monitor and control adapters, dead letters and reconciliation.");
  Commands commands{*flow, run};
  add_inspection_commands(commands);
  add_control_commands(commands);
  add_remap_command(*flow, run);
  add_position_command(*flow, run);
}

}  // namespace mainstay::tool
