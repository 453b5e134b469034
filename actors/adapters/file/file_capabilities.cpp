// States the capabilities of the `file` adapter.
#include "actors/adapters/common/describe.hpp"
#include "actors/adapters/file/csv.hpp"
#include "actors/adapters/file/file_adapter.hpp"
#include "actors/adapters/folder/folder_capabilities.hpp"

namespace mainstay::adapters {

namespace {

// Returns the rows of a CSV or NDJSON file, or the document itself if the adapter would reject it.
json::Value written_rows(const json::Value& out, const json::Value& document) {
  using json::Value;
  const std::string pointer = text_of(out, "rows");
  if (text_of(out, "format") == "ndjson") {
    const Value* items = json::find(document, pointer);
    return items != nullptr ? *items : document;
  }
  const std::vector<std::string> columns = strings_at(out, "columns");
  if (columns.empty()) return document;
  const auto cells = csv_cells(document, pointer, columns);
  if (!cells) return document;
  Value rows = Value::array();
  for (const std::vector<std::string>& texts : *cells) {
    Value& row = rows.items().emplace_back(Value::object());
    for (std::size_t i = 0; i < columns.size(); ++i) row.set(columns[i], Value::string(texts[i]));
  }
  return rows;
}

void state_written_rows(integration::OperationCapabilities& operation, const json::Value& out) {
  operation.repetition = integration::Repetition::adds;
  operation.written_part = [out](const json::Value& document) {
    json::Value written = placeholder_fields(out, {"name"}, document);
    written.set("rows", written_rows(out, document));
    return written;
  };
  operation.writes_nothing = [out](const json::Value& document) {
    return written_rows(out, document) == json::Value::array();
  };
}

}  // namespace

integration::Capabilities describe_file_adapter(const json::Value& settings) {
  integration::Capabilities stated = folder_capabilities(settings);
  state_type_tables(stated, settings, "in", "out");
  stated.backfills_by_id = true;
  if (text_of(settings, "identity") != "content_and_time")
    stated.other_messages.missing_delivery_identity =
        R"(identity = "content_and_time" in [settings])";
  for (const json::Value& observe : items_at(settings, "observe"))
    stated.observed_files.insert(text_of(observe, "kind"));
  for (const json::Value& out : items_at(settings, "out")) {
    const std::string format = text_of(out, "format");
    if (format == "csv" || (format == "ndjson" && !text_of(out, "rows").empty()))
      state_written_rows(stated.operations[text_of(out, "type")], out);
  }
  stated.event_settings = [settings](const integration::AdapterUse&) {
    std::vector<integration::EventSetting> found;
    for (const json::Value& in : items_at(settings, "in"))
      add_event_setting(
          found, in, "settings.in.final_line_break", "a complete file ends without a line break",
          text_of(in, "format") == "csv" && text_of(settings, "arrival") == "settled");
    return found;
  };
  return stated;
}

}  // namespace mainstay::adapters
