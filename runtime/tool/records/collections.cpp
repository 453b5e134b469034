// The commands `mainstay collection declare`, `patch`, `show`, `list` and `delete`, which manage
// collections and their declarations.
#include "runtime/integration/canonical/collections.hpp"

#include <ostream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/record/declaration_change.hpp"
#include "runtime/tool/commands.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

struct CollectionOptions {
  std::string name, value, file, operation;
  bool accept_loss = false, standard = false;
};
using CollectionOptionsPtr = std::shared_ptr<CollectionOptions>;

// Returns the collection's current declaration and its version, or nullopt if the collection does
// not exist.
Result<std::optional<record::Record>> stored_declaration(Run& run, const std::string& name) {
  const auto found = run.get(collection_target(name));
  if (!found && found.error().code != Errc::not_found) return Failure{found.error()};
  std::optional<record::Record> stored;
  if (const json::Value* declaration = found ? found->find("declaration") : nullptr) {
    stored.emplace().value = Bytes{json::to_text(*declaration)};
    stored->version = number_at(*found, "version");
  }
  return stored;
}

// Fails if the change shortens the history period without --accept-loss.
Result<void> check_history_stays(const record::Record& stored, const record::Declaration& to,
                                 const CollectionOptions& options) {
  TRY_ASSIGN(const auto from, record::parse_declaration(stored.value.view()));
  if (to.history_ms >= from.history_ms || options.accept_loss) return {};
  return fail(Errc::conflict, "a shorter history period permanently deletes old versions of '" +
                                  options.name + "'. To allow this, add --accept-loss");
}

int print_declared(Run& run, const std::string& what, const json::Value& result) {
  // A write that changes nothing has the revision 0.
  const bool unchanged = number_at(result, "revision") == 0;
  return print(
      run, result,
      what + ": version " + cell_of(result.find("version")) + (unchanged ? ", as it was" : ""));
}

Result<std::string> standard_declaration(const std::string& name) {
  std::vector<std::string> names;
  for (const auto& standard : integration::canonical_collections()) {
    if (standard.name == name) return standard.declaration;
    names.push_back(standard.name);
  }
  return fail(Errc::invalid_argument,
              fmt::format("'{}' is not a standard collection. Use one of: {}", name,
                          fmt::join(names, ", ")));
}

// Handles `collection declare` without a declaration. It creates the collection if needed, and
// leaves an existing one unchanged.
Result<int> declare_if_absent(Run& run, const CollectionOptions& options) {
  if (run.plan) {
    TRY_ASSIGN(const auto stored, stored_declaration(run, options.name));
    return print_plan(run, (stored ? "keep the declaration of " : "declare ") + options.name);
  }
  const std::string operation =
      options.operation.empty() ? new_operation_id(run) : options.operation;
  Write write{http::Method::put, collection_target(options.name), "{}", "application/json",
              operation};
  write.headers.emplace_back("If-None-Match", "*");
  const auto reply = send_write(run, std::move(write));
  if (reply) {
    TRY_ASSIGN(const json::Value result, object_of(*reply));
    if (!run.json && standard_declaration(options.name))
      print_notice(run,
                   "this collection has no schema or indexes. If it is for the hub's canonical "
                   "records, repeat the command with --standard");
    return print_declared(run, "declared " + options.name, result);
  }
  if (reply.error().code != Errc::precondition_failed) return Failure{reply.error()};
  // The collection exists. The result is built like that of a write that changed nothing.
  TRY_ASSIGN(const json::Value found, run.get(collection_target(options.name)));
  return print_declared(run, "declared " + options.name,
                        json::Value::object({{"version", number(number_at(found, "version"))},
                                             {"revision", number(0)},
                                             {"created", json::Value::boolean(false)},
                                             {"operation", text(operation)}}));
}

Result<int> declare(Run& run, const CollectionOptions& options) {
  if (options.value.empty() && options.file.empty() && !options.standard)
    return declare_if_absent(run, options);
  TRY_ASSIGN(std::string declaration, options.standard
                                          ? standard_declaration(options.name)
                                          : json_text_of(run, options.value, options.file));
  TRY_ASSIGN(const auto stored, stored_declaration(run, options.name));
  if (stored && options.standard) {
    // The standard names a conflict rule for new collections. An existing one keeps its own.
    TRY_ASSIGN(json::Value settings, json::parse(declaration));
    settings.erase("conflict");
    declaration = json::to_text(settings);
  }
  // Validation is left to the node, whose release may support more fields.
  if (const auto to = record::changed_declaration(stored, declaration); stored && to)
    TRY(check_history_stays(*stored, *to, options));
  if (run.plan) {
    if (!stored) return print_plan(run, "declare " + options.name);
    return print_plan(run, fmt::format("change the declaration of {}, which is now {}",
                                       options.name, stored->value.view()));
  }
  TRY_ASSIGN(const http::Reply reply,
             send_write(run, {http::Method::put, collection_target(options.name), declaration,
                              "application/json", options.operation}));
  TRY_ASSIGN(const json::Value result, object_of(reply));
  return print_declared(run, "declared " + options.name, result);
}

Result<int> patch_declaration(Run& run, const CollectionOptions& options) {
  TRY_ASSIGN(const std::string patch, json_text_of(run, options.value, options.file));
  TRY_ASSIGN(const json::Value fields, json::parse(patch));
  TRY_ASSIGN(const auto stored, stored_declaration(run, options.name));
  TRY_ASSIGN(const auto to, record::changed_declaration(stored, record::declaration_patch(fields)));
  TRY(check_history_stays(*stored, to, options));
  if (run.plan)
    return print_plan(run,
                      "change the declaration of " + options.name + " to " + record::to_json(to));
  TRY_ASSIGN(const http::Reply reply,
             send_write(run, {http::Method::patch, collection_target(options.name), patch,
                              "application/merge-patch+json", options.operation}));
  TRY_ASSIGN(const json::Value result, object_of(reply));
  return print_declared(run, "patched " + options.name, result);
}

Result<int> show(Run& run, const CollectionOptions& options) {
  TRY_ASSIGN(const json::Value found, run.get(collection_target(options.name)));
  const json::Value* declaration = found.find("declaration");
  std::string indexes;
  for (const json::Value& index : items_at(found, "indexes"))
    indexes += (indexes.empty() ? "" : ", ") + text_of(index, "name") +
               (flag_at(index, "ready") ? "" : " (being built)");
  std::vector<Row> rows{
      {"collection", options.name},
      {"version", cell_of(found.find("version"))},
      {"records", cell_of(found.find("records"))},
      {"tombstones", cell_of(found.find("tombstones"))},
      {"size", size_text(number_at(found, "bytes"))},
      {"indexes", indexes.empty() ? "none" : indexes},
      {"declaration", declaration == nullptr ? "-" : json::to_text(*declaration)}};
  std::string text = table_text(rows);
  text.pop_back();
  return print(run, found, text);
}

Result<int> list_collections(Run& run) {
  json::Array rows;
  TRY(each_item(run, "/v1/collections?limit=1000", "collections", "",
                [&](const json::Value& collection) {
                  json::Value row = collection;
                  const json::Value* declaration = collection.find("declaration");
                  std::string kind = declaration == nullptr ? "" : text_of(*declaration, "kind");
                  if (kind.empty()) kind = "document";
                  if (!run.json) row.set("kind", text(kind));
                  rows.push_back(std::move(row));
                  return true;
                }));
  return print_rows(run, rows,
                    {{"COLLECTION", "name"},
                     {"KIND", "kind"},
                     {"VERSION", "version"},
                     {"RECORDS", "records"},
                     {"BYTES", "bytes"}});
}

Result<int> remove(Run& run, const CollectionOptions& options) {
  if (run.plan) {
    TRY_ASSIGN(const json::Value found, run.get(collection_target(options.name)));
    const std::uint64_t records = number_at(found, "records");
    if (records != 0 && json::find(found, "/declaration/ledger") != nullptr)
      return fail(Errc::conflict,
                  "the ledger '" + options.name +
                      "' cannot be deleted, because it has entries and entries are permanent");
    if (records != 0)
      return fail(Errc::conflict, "collection '" + options.name + "' still contains " +
                                      count_text(records, "record") +
                                      ". Only an empty collection can be deleted");
    return print_plan(run, "delete collection " + options.name + ", which is empty");
  }
  TRY_ASSIGN(const http::Reply reply,
             send_write(run, {http::Method::remove, collection_target(options.name), "", "",
                              options.operation}));
  TRY_ASSIGN(const json::Value result, object_of(reply));
  return print(run, result, "deleted collection " + options.name);
}

CLI::App* named(CLI::App& parent, const char* name, const char* text,
                const CollectionOptionsPtr& options) {
  CLI::App* command = parent.add_subcommand(name, text);
  command->add_option("collection", options->name, "Name of the collection.")->required();
  return command;
}

}  // namespace

void add_collection_commands(CLI::App& app, Run& run) {
  const auto options = std::make_shared<CollectionOptions>();
  CLI::App* collection =
      add_group(app, "collection", "Declare, change, show, list and delete collections.");

  CLI::App* declare_command =
      named(*collection, "declare",
            "Create a collection, or change its declaration. Omitted settings and indexes stay.",
            options);
  declare_command->add_option(
      "declaration", options->value,
      "Declaration of the collection as JSON text, or `-` to read it from standard input. If you "
      "omit it, the command creates a plain document collection and leaves an existing collection "
      "unchanged.");
  declare_command->add_option("--file", options->file, "Read the declaration from this file.");
  declare_command
      ->add_flag("--standard", options->standard,
                 "Use the hub's schema and indexes for this name, such as `orders`.")
      ->excludes("declaration", "--file");
  add_operation(run, declare_command, options->operation);
  on(run, declare_command, [&run, options] { return declare(run, *options); });

  CLI::App* patch_command = named(
      *collection, "patch", "Change some settings of a collection and keep the others.", options);
  patch_command->add_option(
      "patch", options->value,
      "JSON merge patch of the declaration, or `-` to read it from standard input. To add or "
      "remove single indexes, give `indexes` as an object that maps names to pointers or to null.");
  patch_command->add_option("--file", options->file, "Read the patch from this file.");
  for (CLI::App* command : {declare_command, patch_command})
    command->add_flag("--accept-loss", options->accept_loss,
                      "Allow a shorter history period, which deletes older versions of records.");
  add_operation(run, patch_command, options->operation);
  on(run, patch_command, [&run, options] { return patch_declaration(run, *options); });

  CLI::App* show_command =
      named(*collection, "show", "Show the declaration and size of a collection.", options);
  on(run, show_command, [&run, options] { return show(run, *options); });

  on(run, collection->add_subcommand("list", "List all collections."),
     [&run] { return list_collections(run); });

  CLI::App* delete_command = named(*collection, "delete", "Delete an empty collection.", options);
  add_operation(run, delete_command, options->operation);
  on(run, delete_command, [&run, options] { return remove(run, *options); });
}

}  // namespace mainstay::tool
