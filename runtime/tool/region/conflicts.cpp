// The `mainstay conflict` commands, which list, show and settle conflicting writes of two paired
// regions. If both regions write a record at the same time, one version wins, and the losing
// version is kept as a conflict. "take" restores the losing version, and "drop" discards it.
#include <optional>

#include <fmt/format.h>

#include "runtime/net/http/target.hpp"
#include "runtime/tool/planned_action.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

struct ConflictOptions {
  std::string id, collection, after, operation;
  std::uint64_t limit = 100;
  std::optional<std::uint64_t> version;
  bool undecided = false, all = false, whole_record = false;
};

std::string conflict_target(const std::string& id) {
  return "/v1/conflicts/" + http::percent_encode(id);
}

// Describes how long the conflict is kept.
std::string conflict_fate(const json::Value& conflict) {
  return flag_at(conflict, "undecided") ? "until decided" : "until " + text_of(conflict, "expires");
}

Result<int> list_conflicts(Run& run, const ConflictOptions& options) {
  std::string target = "/v1/conflicts?limit=1000";
  if (!options.collection.empty())
    target += "&collection=" + http::percent_encode(options.collection);
  if (options.undecided) target += "&undecided=true";
  json::Array rows;
  const auto take = [&](const json::Value& conflict) {
    rows.push_back(conflict);
    if (!run.json) rows.back().set("kept", text(conflict_fate(conflict)));
    return options.all || rows.size() < options.limit;
  };
  TRY_ASSIGN(const bool more, each_item(run, target, "conflicts", options.after, take));
  if (more)
    print_notice(run, "more conflicts are available. Use --after '" + text_of(rows.back(), "id") +
                          "', or --all");
  return print_rows(run, rows,
                    {{"ID", "id"},
                     {"COLLECTION", "collection"},
                     {"KEY", "key"},
                     {"KIND", "kind"},
                     {"DETECTED", "detected"},
                     {"KEPT", "kept"}});
}

void add_conflict_version(std::vector<Row>& rows, const char* label, const json::Value* version) {
  if (version == nullptr) return;
  rows.push_back({label, fmt::format("{} in region {} at {}",
                                     flag_at(*version, "deleted") ? "deleted" : "written",
                                     text_of(*version, "region"), text_of(*version, "time"))});
  if (const json::Value* value = version->find("value"))
    rows.push_back({"", json::to_text(*value)});
}

Result<int> show_conflict(Run& run, const ConflictOptions& options) {
  TRY_ASSIGN(const json::Value conflict, run.get(conflict_target(options.id)));
  std::vector<Row> rows{
      {"record", text_of(conflict, "collection") + "/" + text_of(conflict, "key")},
      {"kind", text_of(conflict, "kind")},
      {"rule", text_of(conflict, "rule")},
      {"detected", text_of(conflict, "detected")},
      {"kept", conflict_fate(conflict)}};
  if (const std::string detail = text_of(conflict, "detail"); !detail.empty())
    rows.push_back({"detail", detail});
  if (const json::Value* call = json::find(conflict, "call", json::Type::object))
    rows.push_back({"lost call", on_one_line(fmt::format(
                                     "{} with the idempotency key {}. To repeat it, use a new key",
                                     text_of(*call, "method"), text_of(*call, "operation")))});
  add_conflict_version(rows, "loser", json::find(conflict, "loser", json::Type::object));
  add_conflict_version(rows, "winner", json::find(conflict, "winner", json::Type::object));
  const json::Value* current = json::find(conflict, "current", json::Type::object);
  rows.push_back({"current", current == nullptr ? "the record does not exist"
                                                : "version " + cell_of(current->find("version"))});
  if (const json::Value* value = current == nullptr ? nullptr : current->find("value"))
    rows.push_back({"", json::to_text(*value)});
  std::string table = table_text(rows);
  table.pop_back();
  return print(run, conflict, table);
}

// Returns the IDs of the other conflicts of the same record.
Result<std::vector<std::string>> conflicts_beside(Run& run, const std::string& id) {
  TRY_ASSIGN(const json::Value chosen, run.get(conflict_target(id)));
  std::vector<std::string> others;
  TRY(each_item(run, "/v1/conflicts?limit=1000", "conflicts", "", [&](const json::Value& other) {
    const auto same = [&](const char* name) {
      return text_of(other, name) == text_of(chosen, name);
    };
    if (same("collection") && same("key") && !same("id")) others.push_back(text_of(other, "id"));
    return true;
  }));
  return others;
}

// Settles a conflict with `action`, "take" or "drop". With --whole-record, it then drops the
// record's other conflicts. This order ensures that nothing is dropped if the first request is
// rejected.
Result<int> settle_conflict(Run& run, const ConflictOptions& options, const char* action) {
  std::vector<std::string> others;
  if (options.whole_record) {
    TRY_ASSIGN(others, conflicts_beside(run, options.id));
  }
  json::Value body = json::Value::object();
  if (options.version) body.set("version", number(*options.version));
  TRY(run_planned_action(run, {.method = http::Method::post,
                               .target = conflict_target(options.id) + "/" + action,
                               .body = json::to_text(body),
                               .operation = options.operation}));
  if (!run.plan)
    for (const std::string& id : others) {
      const auto dropped = send_write(
          run, {http::Method::post, conflict_target(id) + "/drop", "{}", "application/json"});
      if (!dropped && dropped.error().code != Errc::not_found) return Failure{dropped.error()};
    }
  if (options.whole_record)
    print_notice(run, (run.plan ? "would drop " : "dropped ") +
                          count_text(others.size(), "other conflict") + " of the same record");
  return 0;
}

}  // namespace

void add_conflict_commands(CLI::App& app, Run& run) {
  const auto options = std::make_shared<ConflictOptions>();
  CLI::App* group =
      add_group(app, "conflict", "List and settle conflicting writes of two paired regions.");
  const auto with_id = [&](const char* name, const char* help) {
    CLI::App* command = group->add_subcommand(name, help);
    command->add_option("id", options->id, "ID of the conflict, as shown by `conflict list`.")
        ->required();
    return command;
  };

  CLI::App* list = group->add_subcommand(
      "list", "List the unsettled conflicts between the writes of two regions.");
  list->add_option("--collection", options->collection, "List only this collection's conflicts.");
  list->add_flag("--undecided", options->undecided,
                 "List only the conflicts that a person must decide. All other conflicts expire "
                 "after 30 days.");
  list->add_option("--after", options->after, "Start the list after this conflict ID.");
  list->add_option("--limit", options->limit, "Show at most this many conflicts.")
      ->check(CLI::Range(std::uint64_t{1}, std::uint64_t(-1)))
      ->capture_default_str();
  list->add_flag("--all", options->all, "Show all conflicts, without a limit.");
  on(run, list, [&run, options] { return list_conflicts(run, *options); });

  on(run,
     with_id("show",
             "Show the record version that lost a conflict, together with the current record."),
     [&run, options] { return show_conflict(run, *options); });

  CLI::App* take = with_id("take",
                           "Settle a conflict by restoring the record version that lost. That "
                           "version replaces the current record in both regions.");
  take->add_option("--if-version", options->version,
                   "Write only if the record still has this version, as shown by `conflict show`. "
                   "Use 0 if the record must not exist.");
  add_operation(run, take, options->operation);
  on(run, take, [&run, options] { return settle_conflict(run, *options, "take"); });

  CLI::App* drop = with_id("drop",
                           "Settle a conflict by discarding the record version that lost. The "
                           "current record does not change.");
  for (CLI::App* command : {take, drop})
    command->add_flag("--whole-record", options->whole_record,
                      "Also drop all other conflicts of the same record.");
  add_operation(run, drop, options->operation);
  on(run, drop, [&run, options] { return settle_conflict(run, *options, "drop"); });
}

}  // namespace mainstay::tool
