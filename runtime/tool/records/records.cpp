// The commands `mainstay get`, `put`, `patch` and `delete`, which read or write a single record.
// `run.plan` is true in a dry run.
#include <ostream>

#include "runtime/tool/commands.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

struct RecordOptions {
  std::string collection, key, value, file, operation, level = "linearizable";
  std::uint64_t version = 0, revision = 0;
  bool if_absent = false, if_exists = false;
};
using RecordOptionsPtr = std::shared_ptr<RecordOptions>;

std::string name_of(const RecordOptions& options) {
  return options.collection + "/" + options.key;
}

// Prints the plan of a dry run, such as "replace orders/A-1, which is at version 3". The plan is
// based on one read of the record.
Result<int> plan_write(Run& run, http::Method method, const RecordOptions& options) {
  auto reply =
      run.ask(http::Call{http::Method::get, record_target(options.collection, options.key)});
  const bool absent = !reply && reply.error().code == Errc::not_found;
  if (!reply && !absent) return Failure{reply.error()};
  if (absent && method != http::Method::put) return Failure{reply.error()};
  const std::string verb = method == http::Method::remove  ? "delete "
                           : method == http::Method::patch ? "change "
                           : absent                        ? "create "
                                                           : "replace ";
  return print_plan(run, verb + name_of(options) +
                             (absent ? "" : ", which is at version " + header_of(*reply, "ETag")));
}

// Guards against replacing a record by accident. By RFC 7396, a patch that is not an object
// replaces the whole record.
Result<void> check_merge_patch(Run& run, const std::string& body) {
  const auto patch = json::parse(body);
  if (!patch || patch->is(json::Type::object)) return {};
  const bool is_quoted = patch->is(json::Type::string) && patch->text().starts_with('{') &&
                         patch->text().find("\":") != std::string::npos;
  const bool is_json_patch =
      json::find(*patch, "/0/op") != nullptr && json::find(*patch, "/0/path") != nullptr;
  if (is_quoted || is_json_patch)
    return fail(Errc::invalid_argument,
                "the patch is quoted JSON or a list of operations, and would replace the whole "
                "record. Give an object with the fields to change");
  print_notice(run, "the patch is not an object, so it replaces the whole record");
  return {};
}

Result<int> write(Run& run, http::Method method, const RecordOptions& options, std::string value) {
  if (method == http::Method::patch) TRY(check_merge_patch(run, value));
  if (run.plan) return plan_write(run, method, options);
  Write write{method, record_target(options.collection, options.key), std::move(value), "",
              options.operation};
  if (options.version != 0)
    write.headers.emplace_back("If-Match", "\"" + std::to_string(options.version) + "\"");
  if (options.if_exists) write.headers.emplace_back("If-Match", "*");
  if (options.if_absent) write.headers.emplace_back("If-None-Match", "*");
  if (method == http::Method::put) write.content_type = "application/json";
  if (method == http::Method::patch) write.content_type = "application/merge-patch+json";
  TRY_ASSIGN(const http::Reply reply, send_write(run, std::move(write)));
  TRY_ASSIGN(json::Value result, object_of(reply));
  const bool replayed = !header_of(reply, "Mainstay-Replayed").empty();
  result.set("replayed", json::Value::boolean(replayed));
  const bool created = method == http::Method::put && reply.status == 201;
  const std::string verb = method == http::Method::remove  ? "deleted "
                           : method == http::Method::patch ? "changed "
                           : created                       ? "created "
                                                           : "replaced ";
  return print(run, result,
               verb + name_of(options) + ": version " + cell_of(result.find("version")) +
                   ", revision " + cell_of(result.find("revision")) +
                   (replayed ? " (done before under this operation id)" : ""));
}

Result<int> get(Run& run, const RecordOptions& options) {
  http::Call call{http::Method::get,
                  record_target(options.collection, options.key) + "?level=" + options.level};
  if (options.revision != 0) call.target += "&revision=" + std::to_string(options.revision);
  TRY_ASSIGN(const http::Reply reply, run.ask(call));
  if (!run.json) {
    run.world.out << reply.body << "\n";
    return 0;
  }
  const std::string etag = header_of(reply, "ETag");
  // The ETag is the version in double quotes.
  const std::string version = etag.size() > 2 ? etag.substr(1, etag.size() - 2) : "0";
  std::string key;
  json::append_string(key, options.key);
  const auto author = json::parse(header_of(reply, "Mainstay-Author"));
  run.world.out << "{\"key\":" << key << ",\"version\":" << version
                << ",\"revision\":" << header_of(reply, "Mainstay-Revision")
                << (author ? ",\"author\":" + json::to_text(*author) : "")
                << ",\"value\":" << reply.body << "}\n";
  return 0;
}

CLI::App* record_command(CLI::App& app, const char* name, const char* text,
                         const RecordOptionsPtr& options) {
  CLI::App* command = app.add_subcommand(name, text);
  command->add_option("collection", options->collection, "Name of the collection.")->required();
  command->add_option("key", options->key, "Key of the record.")->required();
  return command;
}

void add_value(CLI::App& command, const RecordOptionsPtr& options) {
  command.add_option("value", options->value, "JSON text, or `-` to read standard input.");
  command.add_option("--file", options->file, "Read the value from this file.");
}

void add_write_options(Run& run, CLI::App* command, const RecordOptionsPtr& options) {
  command->add_option("--operation", options->operation,
                      "Idempotency key that identifies the change. If you repeat the command with "
                      "the same key, the change is applied only once.");
  command
      ->add_option("--if-version", options->version,
                   "Apply the change only if the record's current version equals the given number.")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t(-1)));
  add_plan(run, command);
}

}  // namespace

void add_record_commands(CLI::App& app, Run& run) {
  const auto options = std::make_shared<RecordOptions>();
  CLI::App* get_command = record_command(app, "get", "Print the value of a record.", options);
  get_command
      ->add_option("--level", options->level,
                   "Choose the read consistency. With `local`, the node answers from its own copy "
                   "of the data, which may be out of date.")
      ->check(CLI::IsMember({"linearizable", "local"}))
      ->capture_default_str();
  get_command->add_option(
      "--revision", options->revision,
      "Read the record as it was at this revision (a cluster-wide commit number).");
  on(run, get_command, [&run, options] { return get(run, *options); });

  const auto write_value = [&run, options](http::Method method) -> Result<int> {
    TRY_ASSIGN(std::string value, json_text_of(run, options->value, options->file));
    return write(run, method, *options, std::move(value));
  };
  CLI::App* put_command = record_command(app, "put", "Create or replace a record.", options);
  add_value(*put_command, options);
  put_command->add_flag("--if-absent", options->if_absent,
                        "Write only if the record does not exist.");
  put_command->add_flag("--if-exists", options->if_exists, "Write only if the record exists.");
  add_write_options(run, put_command, options);
  on(run, put_command, [write_value] { return write_value(http::Method::put); });

  CLI::App* patch_command = record_command(
      app, "patch", "Change fields of a record. Give the changes as a JSON merge patch (RFC 7396).",
      options);
  add_value(*patch_command, options);
  add_write_options(run, patch_command, options);
  on(run, patch_command, [write_value] { return write_value(http::Method::patch); });

  CLI::App* delete_command = record_command(app, "delete", "Delete a record.", options);
  add_write_options(run, delete_command, options);
  on(run, delete_command,
     [&run, options] { return write(run, http::Method::remove, *options, ""); });
}

}  // namespace mainstay::tool
