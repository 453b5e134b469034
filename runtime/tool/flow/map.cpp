// The command `mainstay map test` applies a mapping to a sample and shows the result. The sample is
// a JSON document or a file in the external system's own format. No cluster is needed.
//
// A mapping is a set of rules that converts a document to records or to outbound operations, which
// the output calls "effects". A file contains messages, and each message contains documents.
// `paths` tracks which of the fields that the mapping reads were found in any document.
#include "runtime/tool/flow/map.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <istream>
#include <iterator>
#include <ostream>

#include "runtime/base/log.hpp"
#include "runtime/daemon/file_trial.hpp"
#include "runtime/daemon/mapping_trial.hpp"
#include "runtime/integration/hub/outbound/instructed.hpp"
#include "runtime/integration/mapping/definition_tables.hpp"
#include "runtime/integration/mapping/mapping.hpp"
#include "runtime/integration/mapping/reads.hpp"
#include "runtime/integration/text/decoder.hpp"
#include "runtime/sys/file.hpp"
#include "runtime/sys/links.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

namespace {

using integration::Mapping;

// The exit codes. `refused_code` means that a rule or a schema rejected the document.
// `unmapped_code` means that, with --strict, the document has fields that no rule reads.
constexpr int refused_code = 7;
constexpr int unmapped_code = 1;
constexpr const char* first_revision = "1";

struct MapOptions {
  std::string mapping, document, definition;
  std::string adapter = "test", id = "1", version, time = "1970-01-01T00:00:00Z";
  bool strict = false;
};

Result<json::Value> read_json(const Run& run, const std::string& file,
                              const std::string& advice = "") {
  TRY_ASSIGN(const std::string content, read_sample(run, file));
  const auto decoded = text::to_utf8(content);
  auto value = decoded ? json::parse(decoded->text) : Failure{decoded.error()};
  if (!value) return fail(Errc::invalid_argument, file + ": " + value.error().message + advice);
  return value;
}

// Formats the outcome of a mapping as text. Each record and outbound operation gets one line,
// followed by a line with its JSON value.
std::string lines_of(const json::Value& document) {
  if (document.find("refused") != nullptr) return "refused: " + text_of(document, "refused");
  std::string lines;
  for (const json::Value& record : items_at(document, "records")) {
    lines += text_of(record, "operation") + " " + text_of(record, "collection") + "/" +
             text_of(record, "key");
    if (record.find("sequence") != nullptr) lines += ", sequence " + text_of(record, "sequence");
    lines += "\n";
    if (const json::Value* value = record.find("value"); value != nullptr)
      lines += "  " + json::to_text(*value) + "\n";
    if (record.find("violation") != nullptr)
      lines += "  violation: " + text_of(record, "violation") + "\n";
  }
  for (const json::Value& effect : items_at(document, "effects"))
    lines += "effect " + text_of(effect, "type") + " " + text_of(effect, "key") + ", subject " +
             text_of(effect, "subject") + "\n  " + json::to_text(*effect.find("document")) + "\n";
  if (document.find("trace") != nullptr) lines += "trace " + text_of(document, "trace") + "\n";
  for (const json::Value& pointer : items_at(document, "unmapped"))
    lines += "unmapped " + pointer.text() + "\n";
  if (lines.empty()) return "nothing: the mapping does not want this document";
  lines.pop_back();
  return lines;
}

// The result of applying a mapping to a document or a message, with the exit code that it calls
// for.
struct Trial {
  json::Value outcome;  // The source of both the text output and the JSON output.
  int code = 0;
};

Trial try_document(const Mapping& mapping, const json::Value& document,
                   integration::MapContext context, bool strict, FoundPaths& paths) {
  Trial trial{daemon::try_mapping(mapping, document, std::move(context))};
  // `paths` records which of the mapping's input fields occur in any sample document. A mapping
  // skips the documents that it is not meant for, and those may have any fields. `paths` is
  // therefore updated only if the mapping rejects the document or produces something.
  if (trial.outcome.find("refused") != nullptr || !items_at(trial.outcome, "records").empty() ||
      !items_at(trial.outcome, "effects").empty())
    integration::note_paths(mapping, document, paths);
  if (strict && !items_at(trial.outcome, "unmapped").empty()) trial.code = unmapped_code;
  if (daemon::is_rejected(trial.outcome)) trial.code = refused_code;
  return trial;
}

// Applies the mapping to each document of one message. The outcome lists each document with its
// result.
Trial try_message(const Mapping& mapping, const daemon::TriedMessage& message,
                  const MapOptions& options, FoundPaths& paths) {
  Trial trial{json::Value::object({{"message", text(message.id)}, {"type", text(message.type)}}),
              0};
  if (!message.documents) {
    trial.outcome.set("unreadable", text(message.documents.error().message));
    trial.code = refused_code;
    return trial;
  }
  json::Value documents = json::Value::array();
  for (const json::Value& document : *message.documents) {
    Trial one =
        try_document(mapping, document,
                     {options.adapter, message.id, message.version, options.time, first_revision},
                     options.strict, paths);
    trial.code = std::max(trial.code, one.code);
    documents.items().push_back(
        json::Value::object({{"document", document}, {"outcome", std::move(one.outcome)}}));
  }
  trial.outcome.set("documents", std::move(documents));
  return trial;
}

std::string message_lines_of(const json::Value& message) {
  std::string lines = "message " + text_of(message, "message");
  if (const std::string type = text_of(message, "type"); !type.empty()) lines += ", type " + type;
  if (message.find("mapping") != nullptr)
    return lines + ": is for the mapping " + text_of(message, "mapping");
  if (message.find("unreadable") != nullptr)
    return lines + "\nunreadable: " + text_of(message, "unreadable");
  for (const json::Value& one : items_at(message, "documents"))
    lines += "\ndocument " + json::to_text(*one.find("document")) + "\n" +
             lines_of(*one.find("outcome"));
  return lines;
}

// A file may contain several message types, each with its own mapping. If the definition uses the
// mapping under test, but assigns this `type` to another mapping, returns that other mapping's
// name. Otherwise returns "", and the mapping under test is applied.
std::string other_mapping(const integration::AdapterDefinition& definition, const Mapping& mapping,
                          const std::string& type) {
  if (!definition.source) return "";
  const auto& types = definition.source->types;
  const bool has_own = std::any_of(types.begin(), types.end(), [&mapping](const auto& one) {
    return one.second->name() == mapping.name();
  });
  const auto at = types.find(type);
  const bool is_other = has_own && at != types.end() && at->second->name() != mapping.name();
  return is_other ? at->second->name() : "";
}

void print_empty_paths(const Run& run, const FoundPaths& paths) {
  if (const std::string empty = empty_paths_text(paths); !empty.empty()) print_notice(run, empty);
}

// Splits the sample file into messages as the adapter would, and maps each of them. The exit code
// is `refused_code` if none of the messages is for this mapping.
Result<int> test_file(const Run& run, MapOptions options, const Mapping& mapping,
                      const daemon::OneAdapter& adapter) {
  TRY_ASSIGN(const std::string content, read_sample(run, options.document));
  const std::string name = options.document == "-"
                               ? "standard-input"
                               : std::filesystem::path{options.document}.filename().string();
  start_logging({LogLevel::error});  // Suppresses the adapter's log messages, except for errors.
  const auto messages = daemon::try_file(adapter, mapping.name(), name, content);
  if (!messages)
    return fail(messages.error().code, options.document + ": " + messages.error().message);
  json::Value outcomes = json::Value::array();
  std::string lines;
  int code = 0;
  bool any_tried = false;
  FoundPaths paths;
  for (const daemon::TriedMessage& message : *messages) {
    const std::string other = other_mapping(adapter.definition, mapping, message.type);
    Trial trial = other.empty() ? try_message(mapping, message, options, paths)
                                : Trial{json::Value::object({{"message", text(message.id)},
                                                             {"type", text(message.type)},
                                                             {"mapping", text(other)}})};
    code = std::max(code, trial.code);
    any_tried = any_tried || other.empty();
    lines += (lines.empty() ? "" : "\n") + message_lines_of(trial.outcome);
    outcomes.items().push_back(std::move(trial.outcome));
  }
  print(run, json::Value::object({{"messages", std::move(outcomes)}}), lines);
  print_empty_paths(run, paths);
  return any_tried ? code : refused_code;
}

// Runs `map test`. With --definition, an inbound mapping is tested on a file by test_file(). In all
// other cases, the sample is one JSON document. `exported` is the definition's export that uses the
// mapping, and stays empty if there is none.
Result<int> test_mapping(const Run& run, MapOptions options) {
  TRY_ASSIGN(const json::Value rules, read_json(run, options.mapping));
  std::optional<daemon::OneAdapter> adapter;
  if (!options.definition.empty()) {
    TRY_ASSIGN(adapter, daemon::read_adapter(options.definition));
  }
  const auto mapping = adapter ? integration::parse_mapping(rules, adapter->definition.units)
                               : Mapping::parse(rules);
  if (!mapping)
    return fail(Errc::invalid_argument, options.mapping + ": " + mapping.error().message);
  integration::ExportDefinition exported;
  if (adapter) {
    // Unless the user has set --adapter, the definition's name is used.
    if (options.adapter == MapOptions{}.adapter) options.adapter = adapter->definition.name;
    for (const auto& one : adapter->definition.exports)
      if (one.mapping->name() == (*mapping)->name()) exported = one;
    // An inbound mapping is tested on a file in the external system's format. The input of an
    // export mapping is a record, which is read as JSON below.
    if (!exported.mapping) return test_file(run, std::move(options), **mapping, *adapter);
  }
  TRY_ASSIGN(json::Value input,
             read_json(run, options.document,
                       ". To test a file in the external system's own format, add --definition"));
  // Some export mappings read an "instruction" instead of the record. That is the record as the hub
  // prepares it for one receiver, with an action and net quantities.
  if (exported.takes_instruction || integration::expects_instruction(**mapping)) {
    input = integration::sample_instruction(exported.collection, input, **mapping);
    if (input.is(json::Type::null)) {
      const json::Value none = json::Value::array();
      print(run, json::Value::object({{"records", none}, {"effects", none}, {"unmapped", none}}),
            "nothing: no instruction is due for this record");
      return 0;
    }
  }
  FoundPaths paths;
  const Trial trial =
      try_document(**mapping, input,
                   {options.adapter, options.id, options.version, options.time, first_revision},
                   options.strict, paths);
  print(run, trial.outcome, lines_of(trial.outcome));
  print_empty_paths(run, paths);
  return trial.code;
}

}  // namespace

Result<std::string> read_sample(const Run& run, const std::string& file) {
  if (file == "-") return std::string{std::istreambuf_iterator<char>{run.world.in}, {}};
  TRY_ASSIGN(std::ifstream stream, sys::open_stream(file));
  return std::string{std::istreambuf_iterator<char>{stream}, {}};
}

std::string empty_paths_text(const FoundPaths& paths) {
  std::string names;
  for (const auto& [path, is_found] : paths)
    if (!is_found) names += (names.empty() ? "" : ", ") + json::to_text(text(path));
  if (names.empty()) return "";
  return "these paths find nothing in the sample: " + names +
         R"(. For a fixed text, write {"$const": "TEXT"})";
}

ShownMessage show_message(const Mapping& mapping, const std::string& adapter,
                          const daemon::TriedMessage& message, FoundPaths& paths) {
  MapOptions options;
  options.adapter = adapter;
  const Trial trial = try_message(mapping, message, options, paths);
  return {message_lines_of(trial.outcome), trial.code != 0};
}

void add_map_commands(CLI::App& app, Run& run) {
  const auto options = std::make_shared<MapOptions>();
  CLI::App* map = add_group(app, "map", "Test mappings without a cluster.");
  CLI::App* test = map->add_subcommand(
      "test",
      "Apply a mapping to a sample document and show the result. The output lists records, "
      "outbound operations, unmapped fields and schema violations. No cluster is needed. The exit "
      "code is 2 if the mapping is invalid, and 7 if a rule or schema rejects the document.");
  test->add_option("mapping", options->mapping, "Mapping file.")->required();
  test->add_option("document", options->document, "Sample document, or `-` to read standard input.")
      ->required();
  test->add_option(
      "--definition", options->definition,
      "Adapter definition (a TOML file) that specifies how to parse the sample document. With this "
      "option, the document can be a CSV, Excel, XML, EDI or JSON file from the external system.");
  test->add_option(
          "--adapter", options->adapter,
          "Adapter name to use in the test. The mapping can read it from the `$context` variable.")
      ->capture_default_str();
  test->add_option(
          "--id", options->id,
          "Message ID to use in the test. The mapping can read it from the `$context` variable.")
      ->capture_default_str();
  test->add_option(
      "--message-version", options->version,
      "Message version to use in the test. The mapping can read it from the `$context` variable.");
  test->add_option(
          "--time", options->time,
          "Message time to use in the test. The mapping can read it from the `$context` variable.")
      ->capture_default_str();
  test->add_flag("--strict", options->strict,
                 "Exit with code 1 if the document has fields that no mapping rule reads.");
  on(run, test, [&run, options] { return test_mapping(run, *options); });
}

}  // namespace mainstay::tool
