// Declares the subcommands of the `mainstay` tool and the helpers that they share. Each add_…()
// function registers the options and actions of one topic. `mainstay-torture` uses them too.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include "runtime/cluster/cluster_view.hpp"
#include "runtime/net/client/session.hpp"
#include "runtime/tool/context.hpp"
#include "runtime/tool/document.hpp"
#include "runtime/tool/tool.hpp"

namespace mainstay::tool {

// The state of one invocation of the tool.
struct Run {
  // The streams, environment variables and clock of the tool.
  const World& world;
  const std::string version;
  // The connection options from the command line, such as --endpoint.
  ContextFlags flags = {};
  std::string deadline_text = "10s";
  bool json = false;
  // True with --dry-run or --plan. The command then only prints what it would do.
  bool plan = false;
  // The action of the chosen subcommand. It returns the exit code.
  std::function<Result<int>()> action = nullptr;
  // The session, which is null until session() or open() has created it.
  std::unique_ptr<client::Session> opened = nullptr;
  Millis deadline{};          // The parsed `deadline_text`, which is set when the session opens.
  bool has_token = false;     // True if the session sends a token.
  bool has_deadline = false;  // True if --deadline was given.
  std::string note = {};      // A note that is sent with every request in the Mainstay-Note header.

  // Returns how long to wait when all nodes are queried at once. REQUIRES: the session is open.
  Millis status_wait() const;

  // Returns the session with the cluster, and opens it on the first call. Errors of find_context()
  // are passed on.
  Result<client::Session*> session();
  // Opens the session with `context` instead of the context from the flags and the environment.
  // Certificate errors refer the user to `ca_option`.
  Result<void> open(Context context, const char* ca_option);
  // Sends a request to the cluster, with retries until the deadline. `repeat` says whether a
  // request that may have been carried out can be sent again. `attempt_max` limits each attempt.
  Result<http::Reply> ask(const http::Call& call, client::Repeat repeat = client::Repeat::always,
                          Millis attempt_max = Millis{3000});
  // Sends a GET request and returns the JSON object in the response.
  Result<json::Value> get(const std::string& target);
};

// Runs a program's whole work, prints its error if it fails, and returns the exit code. A failure
// to write the output is an error even if the work succeeded.
int run_and_report(const Run& run, const std::function<Result<int>()>& work);

// Makes `action` the action of this run if the command line selects `command`.
void on(Run& run, CLI::App* command, std::function<Result<int>()> action);
// Adds a command that only groups subcommands.
CLI::App* add_group(CLI::App& app, const char* name, const char* text);
// Adds the option --dry-run and its alias --plan, which set Run::plan.
void add_plan(Run& run, CLI::App* command);
// Adds the options of a write, which are --operation for its idempotency key, and --dry-run.
void add_operation(Run& run, CLI::App* command, std::string& operation);

// Prints the result of a dry run, as "would …", or as {"plan":…} with --json.
int print_plan(const Run& run, const std::string& what);

// These two functions print an error or a notice to standard error. With --json, they print JSON.
void print_problem(const Run& run, const Error& error);
void print_notice(const Run& run, const std::string& what);

// Prints `document` with --json, and otherwise `text`. Appends a newline.
int print(const Run& run, const json::Value& document, const std::string& text);
// A column for print_rows(), which shows the JSON field `member` of each document. With --json,
// print_rows() instead prints each document on its own line.
struct Column {
  std::string title;
  std::string member;
};
int print_rows(const Run& run, const json::Array& documents, const std::vector<Column>& columns);

// Generates an idempotency key.
std::string new_operation_id(const Run& run);
std::string new_token(const Run& run);  // Generates a random secret for an API token.

// A write request with an idempotency key, so that it can be retried on any node. If the outcome is
// unknown, the error of send_write() explains how to query it.
struct Write {
  http::Method method = http::Method::put;
  std::string target;
  std::string body = {};
  std::string content_type = {};
  std::string operation = {};  // The idempotency key. If it is empty, a key is generated.
  std::vector<std::pair<std::string, std::string>> headers = {};
};
Result<http::Reply> send_write(Run& run, Write write);

// Fetches the pages of the list at `target`, starting after the cursor `after`, which may be "".
// Passes each item of the JSON array `member` to `take`, until `take` returns false. Returns true
// if unread items remain.
Result<bool> each_item(Run& run, const std::string& target, const std::string& member,
                       const std::string& after,
                       const std::function<bool(const json::Value&)>& take);

// Returns the cluster's state as the responding node sees it.
Result<cluster::ClusterView> cluster_view(Run& run);
// Returns the latest committed revision.
Result<std::uint64_t> newest_revision(Run& run);
// Returns the revision up to which old changes have been deleted from the change feed, or 0 if the
// feed is complete. The feed holds every change after that revision.
Result<std::uint64_t> held_from(Run& run);

// Returns a value that was given as an argument, on standard input (the argument "-"), or with
// --file. Fails with `invalid_argument` unless exactly one of `value` and `file` is given.
Result<std::string> value_of(const Run& run, const std::string& value, const std::string& file);
// Works like value_of(), for JSON that an editor may have saved with a byte order mark or as
// UTF-16.
Result<std::string> json_text_of(const Run& run, const std::string& value, const std::string& file);

// Returns the value of a response header, or "" if it is missing.
std::string header_of(const http::Reply& reply, std::string_view name);
// These two functions return the API path of a collection and of a record.
std::string collection_target(const std::string& collection);
std::string record_target(const std::string& collection, const std::string& key);

void add_status_command(CLI::App& app, Run& run);
void add_collection_commands(CLI::App& app, Run& run);
void add_record_commands(CLI::App& app, Run& run);  // get, put, patch, delete
void add_list_commands(CLI::App& app, Run& run);    // list, history
void add_watch_command(CLI::App& app, Run& run);
void add_transaction_commands(CLI::App& app, Run& run);  // txn
void add_ledger_commands(CLI::App& app, Run& run);       // ledger post, entries, balances
void add_operation_commands(CLI::App& app, Run& run);    // op status, op fence
void add_cluster_commands(CLI::App& app, Run& run);      // member, transfer, drain
void add_import_command(CLI::App& app, Run& run);
void add_export_command(CLI::App& app, Run& run);
void add_token_commands(CLI::App& app, Run& run);  // token, audit
void add_certs_commands(CLI::App& app, Run& run);
void add_backup_commands(CLI::App& app, Run& run);
void add_backup_service_commands(CLI::App& backup, Run& run);  // backup status, backup run
void add_kit_command(CLI::App& backup, Run& run);              // backup kit
void add_restore_commands(CLI::App& app, Run& run);
void add_drill_commands(CLI::App& app, Run& run);
void add_bench_command(CLI::App& app, Run& run);
void add_doctor_command(CLI::App& app, Run& run);
void add_debug_commands(CLI::App& app, Run& run);
void add_flow_commands(CLI::App& app, Run& run);  // This adds commands of the integration hub.
void add_service_commands(CLI::App& app, Run& run);
void add_metrics_commands(CLI::App& app, Run& run);
void add_sla_command(CLI::App& app, Run& run);
void add_events_command(CLI::App& app, Run& run);
void add_time_commands(CLI::App& app, Run& run);
void add_retention_commands(CLI::App& app, Run& run);
void add_region_commands(CLI::App& app, Run& run);
void add_conflict_commands(CLI::App& app, Run& run);
void add_upgrade_commands(CLI::App& app, Run& run);
void add_map_commands(CLI::App& app, Run& run);   // This adds commands of the integration hub.
void add_help_commands(CLI::App& app, Run& run);  // help, version
// Adds shell completion, and the generator of the command reference for the documentation.
void add_completion_commands(CLI::App& app, Run& run);

}  // namespace mainstay::tool
