// check_adapter() creates the adapter in this process, and runs these checks in order:
//
//   1. The message types have mappings and destinations.
//   2. The external system can be reached.
//   3. If it can, its tables are usable, and the mappings accept some of its messages.
//   4. The mappings accept the sample file, if one is given.
//   5. The exports are previewed on the cluster's records.
//
// If a column table still lacks required fields, steps 3 and 4 only list the unused columns.
//
// A mapping converts incoming messages to records. An export converts records to outbound
// operations. daemon::OneAdapter is the parsed definition, and a TriedMessage is one message with
// its decoded documents or its decoding error.
#include "runtime/tool/flow/adapter_check.hpp"

#include <algorithm>
#include <filesystem>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/json_members.hpp"
#include "runtime/base/log.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/way_down.hpp"
#include "runtime/tool/flow/export_preview.hpp"
#include "runtime/tool/flow/map.hpp"
#include "runtime/tool/print.hpp"

namespace mainstay::tool {

namespace {

// The number of example messages that one check prints. The limit applies separately to accepted
// messages and to rejected messages.
constexpr std::size_t shown_messages_max = 3;
constexpr std::size_t fetched_messages_max = 20;

struct AdapterCheckOptions {
  std::string file, sample, type, mapping;
};

// The result of one check. The value of the worst result is the command's exit code.
enum class CheckResult : std::uint8_t { ok = 0, warning = 1, error = 7 };

// Runs the checks of one adapter definition, and collects their results for the final report.
class AdapterCheck {
 public:
  AdapterCheck(Run& run, const daemon::OneAdapter& from, integration::ExtendedAdapter& adapter)
      : run_{run}, from_{from}, definition_{from.definition}, adapter_{adapter} {}

  // Checks that incoming message types have a mapping, and outgoing types have a destination.
  void check_types();
  bool check_connection();  // Returns false if the connection has failed.
  // Checks the database tables that the adapter reads and writes.
  void check_tables();
  // Tries the mappings on the first messages that wait in the external system.
  void check_waiting_messages();
  Result<void> check_sample(const AdapterCheckOptions& options);
  // Reports the outbound operations that new exports would send for the current records.
  void check_exports();
  // Names the settings that the definition lacks, but that only some events need.
  void list_event_settings();
  // Prints the report, and returns the exit code of the worst result. `undeclared` holds the lines
  // that the definition lacks, or is "".
  int finish(const std::string& undeclared) const;

 private:
  // Adds one result to the report. `shown` holds examples to print below it.
  void add(CheckResult result, const std::string& subject, const std::string& detail,
           const std::vector<std::string>& shown = {});
  // Adds a result for each checked table. A table with a problem gets the result `if_wrong`.
  void add_tables(const Result<std::vector<integration::SetupCheck>>& checks, CheckResult if_wrong);
  void add_messages(const std::string& subject, const std::vector<daemon::TriedMessage>& messages);
  // If the mapping comes from a column table, lists the columns of the `type` that it does not use,
  // and the fields that it lacks. Returns false if it lacks any.
  bool add_columns(const integration::Mapping& mapping, const std::string& type,
                   const std::vector<daemon::TriedMessage>& messages);
  Result<void> check_list(const integration::ReconcileDefinition& reconcile,
                          const std::string& name, const std::string& content);

  Run& run_;
  const daemon::OneAdapter& from_;
  const integration::AdapterDefinition& definition_;
  integration::ExtendedAdapter& adapter_;
  CheckResult worst_ = CheckResult::ok;
  json::Array checks_;
  std::vector<std::string> lines_;
};

void AdapterCheck::add(CheckResult result, const std::string& subject, const std::string& detail,
                       const std::vector<std::string>& shown) {
  worst_ = std::max(worst_, result);
  const char* word = result == CheckResult::error ? "error" : "warning";
  if (result == CheckResult::ok) word = "ok";
  lines_.push_back(fmt::format("{:<8}{}: {}", word, subject, on_one_line(detail)));
  json::Array examples;
  for (const std::string& example : shown) {
    examples.push_back(text(example));
    std::istringstream lines{example};
    for (std::string line; std::getline(lines, line);)
      lines_.push_back("          " + on_one_line(line));
  }
  checks_.push_back(json::Value::object({{"result", text(word)},
                                         {"subject", text(subject)},
                                         {"detail", text(detail)},
                                         {"examples", json::Value::array(std::move(examples))}}));
}

void AdapterCheck::check_types() {
  add(CheckResult::ok, "definition",
      "adapter " + definition_.name + " of kind " + definition_.kind);
  if (const auto& in = definition_.capabilities.message_tables; in && definition_.source)
    for (const std::string& type : in->types)
      if (!definition_.source->types.contains(type))
        add(CheckResult::warning, "type " + type, "[source] has no mapping for it");
  const auto& out = definition_.capabilities.operation_tables;
  if (!out) return;
  for (const integration::ExportDefinition& one : definition_.exports)
    for (const std::string& type : one.mapping->effect_types())
      if (!std::ranges::contains(out->types, type))
        add(CheckResult::error, "type " + type,
            fmt::format("an export sends it, but no [[settings.{}]] table has this type",
                        out->name));
}

bool AdapterCheck::check_connection() {
  const std::string& directory = definition_.capabilities.directory;
  const auto path = (std::filesystem::path{definition_.directory} / directory).lexically_normal();
  std::error_code ignored;
  if (!directory.empty() && !is_directory(path, ignored)) {
    add(CheckResult::error, "connection", "cannot find the directory " + path.string());
    return false;
  }
  const auto probed = adapter_.probe();
  const bool has_failed = !probed && probed.error().code != Errc::unsupported;
  if (probed)
    add(CheckResult::ok, "connection", "the external system can be reached");
  else if (has_failed)
    add(CheckResult::error, "connection", probed.error().message);
  else
    add(CheckResult::warning, "connection", "not checked, because the adapter has no probe");
  return !has_failed;
}

void AdapterCheck::add_tables(const Result<std::vector<integration::SetupCheck>>& checks,
                              CheckResult if_wrong) {
  if (!checks && checks.error().code == Errc::unsupported) return;
  if (!checks) return add(CheckResult::error, "tables", checks.error().message);
  for (const auto& [subject, problem] : *checks)
    add(problem.empty() ? CheckResult::ok : if_wrong, subject,
        problem.empty() ? "no problem found" : problem);
}

void AdapterCheck::check_tables() {
  add_tables(adapter_.check_source(), CheckResult::warning);
  add_tables(adapter_.check_destinations(), CheckResult::error);
  for (const integration::UncheckedPart& part : definition_.capabilities.unchecked_parts)
    add(CheckResult::warning, "type " + part.type,
        fmt::format("its {} was not checked, because that would run it", part.name));
}

// Adds the names of the columns of a document, and of its rows, to `header`.
void add_column_names(const json::Value& document, const std::string& rows,
                      std::vector<std::string>& header) {
  if (!document.is(json::Type::object)) return;
  for (const auto& [name, cell] : document.members()) {
    if (name == rows && cell.is(json::Type::array)) {
      for (const json::Value& row : cell.items()) add_column_names(row, "", header);
    } else if (!std::ranges::contains(header, name)) {
      header.push_back(name);
    }
  }
}

bool AdapterCheck::add_columns(const integration::Mapping& mapping, const std::string& type,
                               const std::vector<daemon::TriedMessage>& messages) {
  const auto defined =
      std::ranges::find(definition_.tables, mapping.name(), &integration::DefinedTable::name);
  if (defined == definition_.tables.end()) return true;
  const std::string rows = defined->table.rows.empty() ? "rows" : defined->table.rows;
  std::vector<std::string> header;
  for (const daemon::TriedMessage& message : messages)
    if (message.type == type && message.documents)
      for (const json::Value& document : *message.documents)
        add_column_names(document, rows, header);
  if (header.empty()) return true;
  if (const auto unused = integration::unused_columns(defined->table, header); !unused.empty())
    add(CheckResult::ok, "columns of " + type,
        fmt::format("not used: {}", fmt::join(unused, ", ")));
  const std::vector<std::string>& missing = defined->compiled.missing;
  if (!missing.empty())
    add(CheckResult::error, "columns of " + type,
        fmt::format("still missing: {}", fmt::join(missing, ", ")));
  return missing.empty();
}

// Maps the messages, and reports the results with a few examples. It also warns about fields that a
// mapping reads but that none of the messages has.
void AdapterCheck::add_messages(const std::string& subject,
                                const std::vector<daemon::TriedMessage>& messages) {
  std::map<std::string, FoundPaths> paths;  // The keys are the names of the mappings.
  std::vector<std::string> shown;
  std::size_t accepted = 0, rejected = 0;
  const auto& types = definition_.source->types;
  bool is_complete = true;
  for (const auto& [type, mapping] : types)
    if (!add_columns(*mapping, type, messages)) is_complete = false;
  if (!is_complete) return;
  for (const daemon::TriedMessage& message : messages) {
    // The default result is a rejection, which applies if the message's type has no mapping.
    ShownMessage one{"message " + message.id + ": " +
                         (message.documents ? "type '" + message.type + "' has no mapping"
                                            : message.documents.error().message),
                     true};
    if (const auto type = types.find(message.type); type != types.end())
      one = show_message(*type->second, definition_.name, message, paths[type->second->name()]);
    if ((one.is_rejected ? rejected : accepted)++ < shown_messages_max) shown.push_back(one.lines);
  }
  add(rejected == 0 ? CheckResult::ok : CheckResult::error, subject,
      messages.empty()
          ? "readable, but there is no message to try the mapping on"
          : fmt::format("{}, {} rejected", count_text(messages.size(), "message"), rejected),
      shown);
  for (const auto& [mapping, found] : paths)
    if (const std::string empty = empty_paths_text(found); !empty.empty())
      add(CheckResult::warning, "mapping " + mapping, empty);
}

// Tries the mappings on the first messages of each source. The messages are fetched with a backfill
// (a re-read of past messages), which does not acknowledge them, so the running adapter will still
// receive them.
void AdapterCheck::check_waiting_messages() {
  if (!definition_.source) return;
  for (const auto& [type, mapping] : definition_.source->types) {
    if (!definition_.capabilities.message(type).can_be_sampled) continue;
    const auto page = adapter_.backfill({type, "", ""}, "", fetched_messages_max);
    if (!page) {
      add(CheckResult::error, "source of " + type, page.error().message);
      continue;
    }
    std::vector<daemon::TriedMessage> messages;
    for (const integration::RawMessage& message : page->messages)
      messages.push_back({message.id, message.version, message.type, adapter_.decode(message)});
    add_messages("source of " + type, messages);
    // A message's version starts with "=" if it is a hash of the content. If the message's ID is
    // that same hash, the polled item has no ID of its own. If such an item changed from A to B and
    // back to A, the third message would be dropped as a duplicate of the first.
    if (std::ranges::any_of(messages, [](const auto& one) { return one.version == "=" + one.id; }))
      add(CheckResult::warning, "source of " + type,
          "an item has no ID, so its return to an earlier state would be dropped. Set 'id'");
  }
}

// Tries the mapping of a reconciliation on a file such as a stock list.
Result<void> AdapterCheck::check_list(const integration::ReconcileDefinition& reconcile,
                                      const std::string& name, const std::string& content) {
  TRY_ASSIGN(const auto rows, daemon::try_file(from_, reconcile.mapping->name(), name, content));
  if (!add_columns(*reconcile.mapping, reconcile.kind, rows)) return {};
  std::vector<std::string> shown;
  std::size_t rejected = 0;
  for (const daemon::TriedMessage& row : rows) {
    auto mapped =
        reconcile.mapping->apply(row.documents->front(), {definition_.name, row.id, "", ""});
    const auto lacks_quantity = [](const integration::MappedRecord& one) {
      return json::find(one.value, "/quantity") == nullptr;
    };
    if (mapped && reconcile.balances && std::ranges::any_of(mapped->records, lacks_quantity))
      mapped = fail(Errc::invalid_argument, "the row has no quantity");
    if (!mapped && rejected++ < shown_messages_max)
      shown.push_back(row.id + ": " + mapped.error().message);
  }
  add(rejected == 0 ? CheckResult::ok : CheckResult::error, name,
      fmt::format("{}, {} rejected", count_text(rows.size(), "row"), rejected), shown);
  return {};
}

Result<void> AdapterCheck::check_sample(const AdapterCheckOptions& options) {
  TRY_ASSIGN(const std::string content, read_sample(run_, options.sample));
  const std::string name = std::filesystem::path{options.sample}.filename().string();
  for (const integration::ReconcileDefinition& one : definition_.reconciles)
    if (one.name == options.type && definition_.capabilities.observed_files.contains(one.kind))
      return check_list(one, name, content);
  if (!definition_.source)
    return fail(Errc::invalid_argument,
                "the definition has no [source] table, so it reads no sample");
  std::vector<daemon::TriedMessage> messages;
  if (daemon::reads_folder(definition_)) {
    TRY(daemon::read_in_folder(from_, {}, name, content,
                               [&messages](const daemon::TriedMessage& message) {
                                 messages.push_back(message);
                                 return true;
                               }));
  } else {
    const auto& types = definition_.source->types;
    if (options.type.empty() && types.size() > 1)
      return fail(Errc::invalid_argument,
                  "the definition has several message types. Name the sample's with --type");
    TRY_ASSIGN(
        messages.emplace_back(),
        daemon::read_as_message(from_, options.type.empty() ? types.begin()->first : options.type,
                                name, content));
  }
  if (messages.empty())
    add(CheckResult::error, name, "the file has no message, or its name matches no pattern");
  else
    add_messages(name, messages);
  return {};
}

void AdapterCheck::check_exports() {
  if (definition_.exports.empty()) return;
  const auto preview = preview_exports(run_, definition_);
  if (!preview)
    return add(
        CheckResult::warning, "exports",
        "not counted, because the cluster's records cannot be read: " + preview.error().message);
  if (!preview->has_new_exports) return add(CheckResult::ok, "exports", "none of them is new");
  if (!preview->is_complete)
    add(CheckResult::warning, "exports", "there are too many records, so only some were tried");
  else if (preview->operations.empty() && preview->silent.empty())
    add(CheckResult::ok, "exports", "the current records would send nothing");
  for (const auto& [type, tally] : preview->operations)
    add(CheckResult::ok, "exports",
        fmt::format(
            "the current records would send {} of type {}. To skip old records, set 'since'",
            count_text(tally.count, "operation"), type),
        {tally.first});
  for (const auto& [type, tally] : preview->operations)
    for (const auto& [path, is_found] : tally.paths)
      if (!is_found)
        add(CheckResult::warning, "type " + type,
            "the settings use the field '" + path + "', but none of these operations has it");
  for (const std::string& collection : preview->waiting)
    add(CheckResult::error, "exports",
        fmt::format("the export of {} would wait for 'since', because the external system may "
                    "already have the earlier bookings. To send them, set it to \"beginning\". To "
                    "skip them, add this line",
                    collection),
        {fmt::format("since = \"{}\"", time_text(run_.world.clock.wall()))});
  for (const auto& [collection, count] : preview->silent)
    add(CheckResult::warning, "exports",
        fmt::format("{} has {}, but none would be sent. If that is unexpected, check 'where' and "
                    "the mapping",
                    collection, count_text(count, "record")));
  if (preview->letters.count != 0)
    add(CheckResult::error, "exports",
        "the current records would cause " + count_text(preview->letters.count, "dead letter"),
        {preview->letters.first});
}

void AdapterCheck::list_event_settings() {
  for (const integration::EventSetting& setting : integration::event_settings(definition_))
    if (!setting.is_declared)
      add(CheckResult::ok, setting.path, "not set, and needed only if " + setting.event);
}

// Prints the lines that the definition lacks as they are, so that the user can copy them. They
// follow the results of the other `checks`, whose text is `lines`.
int report_missing_declarations(Run& run, const std::string& report, json::Array checks = {},
                                std::vector<std::string> lines = {}) {
  checks.push_back(json::Value::object({{"result", text("error")},
                                        {"subject", text("definition")},
                                        {"detail", text(report)},
                                        {"examples", json::Value::array({})}}));
  lines.push_back("error   definition: " + report);
  print(run, json::Value::object({{"checks", json::Value::array(std::move(checks))}}),
        fmt::format("{}", fmt::join(lines, "\n")));
  return exit_code_of(Errc::invalid_argument);
}

int AdapterCheck::finish(const std::string& undeclared) const {
  if (!undeclared.empty()) return report_missing_declarations(run_, undeclared, checks_, lines_);
  print(run_, json::Value::object({{"checks", json::Value::array(checks_)}}),
        fmt::format("{}", fmt::join(lines_, "\n")));
  return static_cast<int>(worst_);
}

// Returns JSON for people to edit. A value that is too long for a line has a line for each part.
std::string editable_json(const json::Value& value, const std::string& margin = "") {
  constexpr std::size_t line_bytes_max = 100;
  std::string compact = json::to_text(value);
  const bool is_array = value.is(json::Type::array);
  if (compact.size() <= line_bytes_max || !(is_array || value.is(json::Type::object)))
    return compact;
  const std::string inner = margin + "  ";
  std::vector<std::string> parts;
  if (is_array) {
    for (const json::Value& item : value.items()) parts.push_back(editable_json(item, inner));
  } else {
    for (const auto& [name, member] : value.members())
      parts.push_back(json::to_text(text(name)) + ": " + editable_json(member, inner));
  }
  const std::string separator = ",\n" + inner;
  return fmt::format("{}\n{}{}\n{}{}", compact.front(), inner, fmt::join(parts, separator), margin,
                     compact.back());
}

Result<int> print_table_mapping(Run& run, const integration::AdapterDefinition& definition,
                                const std::string& name) {
  std::vector<std::string> names;
  for (const integration::DefinedTable& one : definition.tables) {
    names.push_back(one.name);
    if (one.name != name) continue;
    print(run, one.compiled.text, editable_json(one.compiled.text));
    return 0;
  }
  return fail(Errc::invalid_argument,
              fmt::format("no column table has the name '{}'. The definition has these: {}", name,
                          names.empty() ? "none" : fmt::to_string(fmt::join(names, ", "))));
}

Result<int> check_adapter(Run& run, const AdapterCheckOptions& options) {
  start_logging({LogLevel::error});
  TRY_ASSIGN(const daemon::OneAdapter from, daemon::read_adapter(options.file));
  if (!options.mapping.empty()) return print_table_mapping(run, from.definition, options.mapping);
  auto made = daemon::make_checked(from.definition, *from.kinds);
  std::string undeclared;
  if (!made && made.error().code == integration::MissingDeclarations::code) {
    undeclared = made.error().message;
    if (from.definition.tables.empty()) return report_missing_declarations(run, undeclared);
    // The user needs to see the external system's columns in order to complete a column table.
    integration::AdapterDefinition unfinished = from.definition;
    unfinished.missing = {};
    made = daemon::make_checked(unfinished, *from.kinds);
    if (!made) return report_missing_declarations(run, undeclared);
  }
  TRY_ASSIGN(const auto adapter, std::move(made));
  if (from.definition.source) adapter->take_mappings(from.definition.source->types);
  AdapterCheck check{run, from, *adapter};
  check.check_types();
  if (check.check_connection()) {
    check.check_tables();
    check.check_waiting_messages();
  }
  if (!options.sample.empty()) TRY(check.check_sample(options));
  if (undeclared.empty()) check.check_exports();
  check.list_event_settings();
  return check.finish(undeclared);
}

}  // namespace

void add_adapter_commands(CLI::App& app, Run& run) {
  const auto options = std::make_shared<AdapterCheckOptions>();
  CLI::App* group = add_group(app, "adapter", "Check an adapter's definition before you use it.");
  CLI::App* check = group->add_subcommand(
      "check",
      "Try an adapter definition without changing anything. The command connects to the external "
      "system, verifies its tables, maps some messages, and counts what new exports would send. "
      "If required settings are missing, it prints the lines to add. The exit code is 1 "
      "after a warning, 2 if the definition is invalid, and 7 if a check "
      "fails.");
  check->add_option("file", options->file, "Adapter definition (a TOML file).")->required();
  check->add_option("sample", options->sample, "File or message from the external system.");
  check->add_option("--type", options->type,
                    "Message type of the sample, which file and EDI adapters find themselves, or a "
                    "reconciliation's name.");
  check->add_option(
      "--mapping", options->mapping,
      "Only print the mapping of a column table: `in-TYPE`, `out-TYPE` or `list-NAME`.");
  on(run, check, [&run, options] { return check_adapter(run, *options); });
}

}  // namespace mainstay::tool
