// flow: the integration hub's adapters, their dead letters and reconciliations, one order's story.
#include <algorithm>

#include <fmt/format.h>

#include "runtime/http/target.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/flow/asked_command.hpp"
#include "runtime/tool/flow/flow_files.hpp"
#include "runtime/tool/flow/flow_letters.hpp"
#include "runtime/tool/flow/flow_position.hpp"
#include "runtime/tool/flow/flow_repair.hpp"
#include "runtime/tool/flow/flow_trace.hpp"
#include "runtime/tool/planned_action.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

struct FlowOptions {
  std::string adapter, letter, key, name, type, from, to, body, file, content_type, operation;
  std::string state, direction, kind, subject, trace, since, until, reason, group;
  std::uint64_t node = 0;
  std::uint64_t limit = 1000;
  bool repair = false, groups = false;
};
using FlowOptionsPtr = std::shared_ptr<FlowOptions>;

constexpr const char* json_type = "application/json";

std::string adapter_target(const FlowOptions& options, const std::string& more = {}) {
  return "/v1/adapters/" + http::percent_encode(options.adapter) + more;
}
std::string letter_target(const FlowOptions& options, const std::string& more = {}) {
  return adapter_target(options, "/letters/" + http::percent_encode(options.letter) + more);
}

// Adds name=value to a query; nothing for an empty value.
void add(std::string& target, const char* name, const std::string& value) {
  if (value.empty()) return;
  target += (target.find('?') == std::string::npos ? '?' : '&');
  target += std::string{name} + "=" + http::percent_encode(value);
}
void add(json::Value& object, const char* name, const std::string& value) {
  if (!value.empty()) object.set(name, text(value));
}

// All items of a list, at most `limit`.
Result<json::Array> items_of(Run& run, const std::string& target, const std::string& member,
                             std::uint64_t limit) {
  json::Array items;
  TRY(each_item(run, target, member, "", [&](const json::Value& item) {
    if (items.size() >= limit) return false;
    items.push_back(item);
    return true;
  }));
  return items;
}

// Under an operation id; the node's answer.
Result<json::Value> send(Run& run, const FlowOptions& options, http::Method method,
                         const std::string& target, const json::Value& body) {
  Write write{method, target};
  if (!body.is(json::Type::null)) {
    write.body = json::to_text(body);
    write.content_type = json_type;
  }
  write.operation = options.operation;
  TRY_ASSIGN(const http::Reply reply, send_write(run, std::move(write)));
  return object_of(reply);
}

// A change: told with --plan, else made.
Result<int> change(Run& run, const FlowOptions& options, http::Method method,
                   const std::string& target, const json::Value& body, const std::string& plan,
                   const std::string& done) {
  if (run.plan && method != http::Method::post) return tell_plan(run, plan);
  if (run.plan)
    return tell_planned_action(run, target, body.is(json::Type::null) ? "" : json::to_text(body),
                               plan);
  TRY_ASSIGN(const json::Value answer, send(run, options, method, target, body));
  return print(run, answer, done);
}

// What the adapter does in its own time.
Result<int> ask(Run& run, const FlowOptions& options, const std::string& what,
                const json::Value& body, const std::string& plan, const std::string& look) {
  if (run.plan)
    return tell_planned_action(run, adapter_target(options, what), json::to_text(body),
                               plan + " adapter " + options.adapter + ": " + json::to_text(body));
  TRY_ASSIGN(json::Value asked,
             send(run, options, http::Method::post, adapter_target(options, what), body));
  return tell_begin(run, std::move(asked), look);
}

// --- looking ---

json::Value member_of(const json::Value& object, const char* outer, const char* inner) {
  const json::Value* part = object.find(outer);
  const json::Value* found = part != nullptr ? part->find(inner) : nullptr;
  return found == nullptr ? json::Value{} : *found;
}

std::string seconds_text(std::uint64_t millis) {
  return fmt::format("{:.1f} s", static_cast<double>(millis) / 1000);
}

// The age of the oldest of its paths' newest heartbeats.
std::string worst_heartbeat(const json::Value& adapter) {
  std::uint64_t age = 0;
  bool overdue = false;
  for (const json::Value& path : items_at(adapter, "paths")) {
    age = std::max(age, number_at(path, "age_ms"));
    overdue = overdue || flag_at(path, "overdue");
  }
  if (items_at(adapter, "paths").empty()) return "";
  return seconds_text(age) + (overdue ? " overdue" : "");
}

bool any_open_breaker(const json::Value& adapter) {
  const json::Array& paths = items_at(adapter, "paths");
  return std::any_of(paths.begin(), paths.end(),
                     [](const json::Value& path) { return text_of(path, "breaker") == "open"; });
}

// The columns of a table are members: what is nested gets a name of its own.
json::Value flat(const json::Value& adapter) {
  json::Value row = adapter;
  const bool is_mistaken = !items_at(adapter, "mistakes").empty();
  row.set("state", text(adapter.find("quarantine") != nullptr    ? "quarantined"
                        : is_mistaken                            ? "files wrong"
                        : adapter.find("paused")->as_boolean()   ? "paused"
                        : text_of(adapter, "state") == "standby" ? "standby"
                        : adapter.find("doubt") != nullptr       ? "in doubt"
                                                                 : "placed"));
  for (const char* side : {"in", "out"})
    for (const char* what : {"pending", "parked"})
      row.set(std::string{side} + "_" + what, member_of(adapter, side, what));
  row.set("oldest", member_of(adapter, "out", "oldest_pending"));
  row.set("heartbeat", text(worst_heartbeat(adapter)));
  row.set("breaker", text(any_open_breaker(adapter) ? "open" : ""));
  return row;
}

std::string path_line(const json::Value& path) {
  std::string line = "path " + text_of(path, "path") + ": heartbeat ";
  line += seconds_text(number_at(path, "age_ms")) + " ago";
  if (path.find("delay_ms") != nullptr)
    line += ", took " + seconds_text(number_at(path, "delay_ms"));
  else
    line = "path " + text_of(path, "path") + ": no heartbeat yet";
  if (flag_at(path, "overdue")) line += ", overdue";
  if (text_of(path, "reached") == "lane")
    line +=
        " (checked only inside Mainstay, because this adapter cannot probe the external system)";
  if (text_of(path, "breaker") == "open") line += ", breaker open";
  if (!text_of(path, "trouble").empty()) line += ": " + text_of(path, "trouble");
  return line + "\n";
}

// The column STATE keeps its words for scripts, and does not show these states.
void tell_adapter_problem(const Run& run, const json::Value& adapter) {
  const std::string state = text_of(adapter, "state");
  if (state == "no_node" || state == "not_defined" || state == "failing")
    tell_notice(run, "adapter " + text_of(adapter, "adapter") + ": " + text_of(adapter, "detail"));
  tell_overdue_files(run, adapter);
}

Result<int> status(Run& run, const FlowOptions& options) {
  if (!options.adapter.empty()) {
    TRY_ASSIGN(const json::Value adapter, run.get(adapter_target(options)));
    std::string words;
    for (const char* name : {"adapter", "kind", "node", "epoch", "paused", "since"})
      words += std::string{name} + ": " + cell_of(adapter.find(name)) + "\n";
    if (const std::string reason = text_of(adapter, "quarantine"); !reason.empty())
      words += "quarantined: " + reason + "\n";
    if (const json::Value* doubt = adapter.find("doubt")) {
      const std::string wanted = text_of(*doubt, "waits_for");
      words += "in doubt since the restore or take-over" +
               (wanted.empty() ? "" : ", waits for " + wanted) + "\n";
    }
    for (const char* side : {"in", "out"})
      for (const char* what : {"total", "acknowledged", "refused", "parked", "pending",
                               "oldest_pending", "last_success"}) {
        const json::Value value = member_of(adapter, side, what);
        if (!value.is(json::Type::null))
          words += std::string{side} + " " + what + ": " + cell_of(&value) + "\n";
      }
    for (const json::Value& mistake : items_at(adapter, "mistakes"))
      words += "files of node " + cell_of(mistake.find("node")) +
               " are wrong: " + text_of(mistake, "mistake") + "\n";
    for (const json::Value& path : items_at(adapter, "paths")) words += path_line(path);
    if (!run.json) tell_overdue_files(run, adapter);
    words.pop_back();
    return print(run, adapter, words);
  }
  TRY_ASSIGN(json::Array adapters, items_of(run, "/v1/adapters", "adapters", options.limit));
  if (!run.json)
    for (json::Value& adapter : adapters) {
      tell_adapter_problem(run, adapter);
      adapter = flat(adapter);
    }
  return print_rows(run, adapters,
                    {{"ADAPTER", "adapter"},
                     {"KIND", "kind"},
                     {"NODE", "node"},
                     {"EPOCH", "epoch"},
                     {"STATE", "state"},
                     {"IN PARKED", "in_parked"},
                     {"OUT PENDING", "out_pending"},
                     {"OUT PARKED", "out_parked"},
                     {"OLDEST", "oldest"},
                     {"HEARTBEAT", "heartbeat"},
                     {"BREAKER", "breaker"}});
}

// Which letters are meant, by the names of the API.
std::vector<std::pair<const char*, std::string>> chosen_by(const FlowOptions& options) {
  return {{"direction", options.direction}, {"class", options.kind},  {"type", options.type},
          {"subject", options.subject},     {"trace", options.trace}, {"since", options.since},
          {"until", options.until}};
}

std::string letters_target(const FlowOptions& options, const std::string& state) {
  std::string target = adapter_target(options, "/letters");
  add(target, "state", state);
  add(target, "group", options.group);
  for (const auto& [name, value] : chosen_by(options)) add(target, name, value);
  return target;
}

Result<int> letters(Run& run, const FlowOptions& options) {
  if (options.groups) return list_letter_groups(run, options.adapter);
  if (!options.letter.empty()) {
    TRY_ASSIGN(const json::Value letter, run.get(letter_target(options)));
    return print(run, letter,
                 text_of(letter, "class") + ": " + text_of(letter, "reason") + "\n" +
                     text_of(letter, "body"));
  }
  TRY_ASSIGN(const json::Array found,
             items_of(run, letters_target(options, options.state), "letters", options.limit));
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
  TRY_ASSIGN(const json::Array found, items_of(run, target, "discrepancies", options.limit));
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
  TRY_ASSIGN(const json::Array found, items_of(run, adapter_target(options, "/reconciliations"),
                                               "reconciliations", options.limit));
  return print_rows(run, found,
                    {{"NAME", "name"},
                     {"PASSED", "passed"},
                     {"COMPARED", "compared"},
                     {"EQUAL", "equal"},
                     {"PENDING", "pending"},
                     {"OPEN", "open"},
                     {"ACCURACY", "accuracy"},
                     {"VERIFIED THROUGH", "verified_through"},
                     {"LAST RUN", "last_run"}});
}

// --- steering ---

Result<int> pause(Run& run, const FlowOptions& options) {
  return change(run, options, http::Method::post, adapter_target(options, "/pause"), {},
                "pause adapter " + options.adapter + ". Pending work stays queued",
                "adapter " + options.adapter + " is paused");
}

Result<int> resume(Run& run, const FlowOptions& options) {
  return change(run, options, http::Method::post, adapter_target(options, "/resume"), {},
                "resume adapter " + options.adapter, "adapter " + options.adapter + " goes on");
}

Result<int> trust(Run& run, const FlowOptions& options) {
  return change(
      run, options, http::Method::post, adapter_target(options, "/trust"), {},
      "end the verification of adapter " + options.adapter +
          ". The adapter would then send new operations without first checking the external system",
      "adapter " + options.adapter + " is not in doubt any more");
}

Result<int> move(Run& run, const FlowOptions& options) {
  const std::string node = std::to_string(options.node);
  const std::string where = options.node == 0 ? "any node" : "node " + node;
  return change(run, options, http::Method::post, adapter_target(options, "/move"),
                json::Value::object({{"to", json::Value::number(node)}}),
                "move adapter " + options.adapter + " to " + where,
                "adapter " + options.adapter + " goes to " + where);
}

std::string progress_place(const FlowOptions& options) {
  return "to follow the progress, read the record hub-commands/" + options.adapter + "/…";
}

Result<int> backfill(Run& run, const FlowOptions& options) {
  json::Value body = json::Value::object();
  add(body, "type", options.type);
  add(body, "from", options.from);
  add(body, "to", options.to);
  return ask(run, options, "/backfill", body, "run a backfill on", progress_place(options));
}

Result<int> sweep(Run& run, const FlowOptions& options) {
  json::Value body = json::Value::object();
  add(body, "type", options.type);
  return ask(run, options, "/sweep", body, "run a full resync on", progress_place(options));
}

Result<int> reconcile(Run& run, const FlowOptions& options) {
  if (options.repair && run.plan)
    return tell_repair_plan(run, options.adapter, options.name, options.key);
  json::Value body = json::Value::object();
  add(body, "name", options.name);
  if (options.repair) body.set("repair", json::Value::boolean(true));
  add(body, "key", options.key);
  return ask(run, options, "/reconcile", body,
             options.repair ? "repair discrepancies on" : "run reconciliation on",
             "run `mainstay flow reconciliations " + options.adapter + "` to see the result");
}

Result<int> explain(Run& run, const FlowOptions& options) {
  const json::Value body = json::Value::object(
      {{"name", text(options.name)}, {"key", text(options.key)}, {"reason", text(options.reason)}});
  return change(run, options, http::Method::post, adapter_target(options, "/discrepancies/explain"),
                body, "accept discrepancy " + options.key + " of " + options.name,
                "explained; it is open again when it changes");
}

Result<int> reopen(Run& run, const FlowOptions& options) {
  const json::Value body =
      json::Value::object({{"name", text(options.name)}, {"key", text(options.key)}});
  return change(run, options, http::Method::post, adapter_target(options, "/discrepancies/reopen"),
                body, "reopen discrepancy " + options.key + " of " + options.name,
                "the discrepancy is open again");
}

Result<int> replay(Run& run, const FlowOptions& options) {
  if (!options.group.empty())
    return change_letter_group(run, options.adapter, options.group, "replay");
  if (!options.letter.empty())
    return change(run, options, http::Method::post, letter_target(options, "/replay"), {},
                  "replay dead letter " + options.letter,
                  "letter " + options.letter + " is tried again");
  if (run.plan) {
    TRY_ASSIGN(json::Array found,
               items_of(run, letters_target(options, "parked"), "letters", options.limit + 1));
    // Of these there is only the beginning: they are read again with a backfill.
    std::erase_if(found, [](const json::Value& letter) { return letter.find("body_hash"); });
    std::string names;
    for (std::size_t i = 0; i < std::min<std::size_t>(found.size(), options.limit); ++i)
      names +=
          "\n  " + text_of(found[i], "letter") + ", parked since " + text_of(found[i], "first");
    const bool more = found.size() > options.limit;
    return tell_plan(run, fmt::format("replay {}{} of adapter {}{}{}", more ? "more than " : "",
                                      count_text(std::min<std::size_t>(found.size(), options.limit),
                                                 "dead letter"),
                                      options.adapter, names.empty() ? "" : ":", names));
  }
  json::Value body = json::Value::object();
  for (const auto& [name, value] : chosen_by(options)) add(body, name, value);
  return ask(
      run, options, "/replay", body, "",
      "run `mainstay flow dead-letters " + options.adapter + "` to see the remaining dead letters");
}

Result<int> edit(Run& run, const FlowOptions& options) {
  TRY_ASSIGN(const std::string content, json_text_of(run, options.body, options.file));
  json::Value body = json::Value::object({{"body", text(content)}});
  add(body, "content_type", options.content_type);
  return change(run, options, http::Method::put, letter_target(options), body,
                "change the body of dead letter " + options.letter,
                "letter " + options.letter + " has a new body; flow replay tries it");
}

Result<int> discard(Run& run, const FlowOptions& options) {
  if (!options.group.empty())
    return change_letter_group(run, options.adapter, options.group, "discard");
  if (options.letter.empty())
    return fail(Errc::invalid_argument, "give either the name of a dead letter or --group");
  return change(run, options, http::Method::post, letter_target(options, "/discard"), {},
                "discard dead letter " + options.letter + ", so that it is never retried",
                "letter " + options.letter + " is given up");
}

// --- the commands ---

class Commands {
 public:
  Commands(CLI::App& flow, Run& run) : flow_{flow}, run_{run} {}

  using Action = Result<int> (*)(Run&, const FlowOptions&);
  CLI::App* command(const char* name, const char* what, Action action) {
    CLI::App* made = flow_.add_subcommand(name, what);
    on(run_, made, [run = &run_, options = options_, action] { return action(*run, *options); });
    return made;
  }
  CLI::App* of_adapter(const char* name, const char* what, Action action) {
    CLI::App* made = command(name, what, action);
    made->add_option("adapter", options_->adapter, "Name of the adapter.")->required();
    return made;
  }
  CLI::App* changing(CLI::App* command) {
    add_operation(run_, command, options_->operation);
    return command;
  }
  void text(CLI::App* command, const char* name, std::string FlowOptions::*member,
            const char* what) {
    command->add_option(name, options_.get()->*member, what);
  }
  void letter(CLI::App* command, bool must) {
    command
        ->add_option("letter", options_->letter,
                     "Name of the dead letter, as shown by `flow dead-letters`.")
        ->required(must);
  }
  void chosen(CLI::App* command) {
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
  void difference(CLI::App* command) {
    command->add_option("name", options_->name, "Name of the reconciliation.")->required();
    command
        ->add_option("key", options_->key,
                     "Key of the discrepancy, as shown by `flow discrepancies`.")
        ->required();
  }
  // Call it last: --group cannot be combined with any other way to select dead letters.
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

void add_looking(Commands& commands) {
  CLI::App* shown =
      commands.command("status", "Show the state of all adapters, or the details of one.", status);
  commands.text(shown, "adapter", &FlowOptions::adapter, "Name of the adapter to show in detail.");
  add_trace_command(commands.flow(), commands.run());
  CLI::App* parked = commands.of_adapter(
      "dead-letters", "List the dead letters of an adapter, or show one with its body.", letters);
  commands.letter(parked, false);
  commands.text(parked, "--state", &FlowOptions::state,
                "Select dead letters by state: `open`, `parked`, `replay`, `released`, `resolved`, "
                "`discarded` or `all`. Default: `open` (neither resolved nor discarded).");
  commands.chosen(parked);
  commands.group(parked);
  parked->add_flag(
      "--groups", commands.options().groups,
      "Group all open dead letters by their reason, and show each group's ID and size.");
  add_preview_command(commands.flow(), commands.run());
  commands.of_adapter("reconciliations", "Show the results of an adapter's reconciliations.",
                      reconciliations);
  CLI::App* differing = commands.of_adapter(
      "discrepancies", "List the discrepancies that reconciliation found.", discrepancies);
  commands.text(differing, "--name", &FlowOptions::name,
                "Show only the discrepancies of this reconciliation.");
  commands.text(
      differing, "--state", &FlowOptions::state,
      "Select discrepancies by state: `open`, `explained`, `resolved` or `all`. Default: `open`.");
}

void add_steering(Commands& commands) {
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
                          "adapter continues to receive new messages during the backfill.",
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
      "type at a time, and continues to receive new messages.",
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
  commands.difference(explained);
  explained
      ->add_option("reason", commands.options().reason,
                   "Reason for accepting the discrepancy. It is stored with the discrepancy.")
      ->required();
  commands.difference(commands.changing(commands.of_adapter(
      "reopen", "Reopen a discrepancy that was accepted with `flow explain`.", reopen)));
  CLI::App* replayed = commands.changing(commands.of_adapter(
      "replay", "Retry one dead letter, or all that match the filters.", replay));
  commands.letter(replayed, false);
  commands.chosen(replayed);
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
  add_looking(commands);
  add_steering(commands);
  add_position_command(*flow, run);
}

}  // namespace mainstay::tool
