// The part of ImportSource that applies the column table of --column-table. The table is compiled
// once, to the mapping that an adapter would run, and each row or group of rows is its document.
#include <algorithm>
#include <unordered_map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "runtime/base/ascii.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/integration/mapping/definition_tables.hpp"
#include "runtime/integration/mapping/reads.hpp"
#include "runtime/tool/document.hpp"
#include "runtime/tool/records/import_schema.hpp"
#include "runtime/tool/records/import_source.hpp"

namespace mainstay::tool {

Result<ImportSource::Plan> ImportSource::plan_of(const ImportOptions& options) {
  Plan plan{};
  plan.table.style.decimal = options.decimal;
  if (options.column_table.is(json::Type::null)) return plan;
  DefinitionTable in{"--column-table", options.column_table};
  plan.table =
      integration::read_column_table(in, integration::TableDirection::reading, plan.table.style);
  const json::Value units = integration::read_units(in);
  if (!plan.table.sequence.empty()) in.problem("sequence", "applies only to adapters");
  TRY(in.finish());
  plan.table.rows.clear();  // A file has no field that holds its rows.
  const integration::TableTarget target{
      .name = "import",
      .collection = options.collection,
      .declaration = options.declaration,
      .has_units = !units.is(json::Type::null),
      .use = options.merge ? integration::RowUse::compared : integration::RowUse::records,
      .has_adapter = false};
  TRY_ASSIGN(const integration::TableMapping compiled,
             integration::reading_mapping(plan.table, target));
  if (compiled.has_lines && options.merge)
    return fail(
        Errc::invalid_argument,
        "--merge cannot be used with a column table that has lines. Import whole documents");
  TRY_ASSIGN(plan.mapping, integration::parse_mapping(compiled.text, units));
  plan.key = compiled.key;
  plan.missing = compiled.missing;
  plan.has_lines = compiled.has_lines;
  return plan;
}

// Completes `columns_` from the column table. `help` lists the file's columns.
void ImportSource::describe_mapped_columns(std::string help) {
  const auto use = [this](const std::string& name) -> Column& {
    Column& column = columns_[*table().column(name)];
    column.name = name;
    column.is_used = true;
    return column;
  };
  for (const std::string& name : plan_.key) use(name);
  for (const integration::TableColumn& declared : plan_.table.columns) {
    if (declared.name.empty() || !table().column(declared.name)) continue;
    Column& column = use(declared.name);
    column.field = fmt::format("{}", fmt::join(declared.field, "."));
    column.is_dimension = is_dimension_column(options_, column.field);
    if (!declared.values.is(json::Type::null)) continue;
    column.type =
        declared.type.value_or(integration::cell_type_of(options_.declaration, declared.field));
    // The lines of a document may share a price, but not a quantity.
    column.is_quantity = column.type == integration::CellType::decimal &&
                         (!has_groups() || declared.field.back() == "quantity");
  }
  std::vector<std::string> unused;
  for (const Column& column : columns_)
    if (!column.is_used) unused.push_back(column.title);
  if (!unused.empty())
    help += fmt::format(". The column table does not use '{}'", fmt::join(unused, "', '"));
  column_help_ = std::move(help);
}

Result<void> ImportSource::take_mapped(ImportItem& item, const json::Value& document) {
  TRY_ASSIGN(integration::Mapped mapped, integration::records_from(*plan_.mapping, document, {}));
  if (!mapped.guesses.empty())
    return fail(Errc::invalid_argument,
                "a clock change repeats or skips a local time of this row. Write the time with its "
                "offset, or set assume_old_offset = true in the column table");
  if (mapped.records.size() != 1)
    return fail(Errc::invalid_argument, "the column table makes no single record of this row");
  item.key = std::move(mapped.records.front().key);
  item.value = std::move(mapped.records.front().value);
  return finish_item(item);
}

// Reads all rows into `rows_`, because those of one document need not be adjacent. A row without a
// key continues the group above it, and a row of totals is a group of its own.
Result<void> ImportSource::gather_groups() {
  rows_ = std::make_unique<ImportSpool>();
  std::unordered_map<std::uint64_t, std::uint64_t> groups;  // By the hash of the key.
  std::uint64_t current = UINT64_MAX;
  while (true) {
    TRY_ASSIGN(std::optional<ImportItem> row, next_row());
    if (!row) break;
    if (row->is_skipped) continue;
    if (!row_.fault.empty() || !row_.misfit.empty())
      return fail(Errc::invalid_argument,
                  row->fault + ". Nothing was imported, because any document may lack this row");
    const std::uint64_t offset =
        rows_->add({std::to_string(row->line), row->operation, json::to_text(text(row->fault)),
                    json::to_text(row->value)});
    std::string key;
    for (std::size_t at = 0; at < columns_.size(); ++at)
      if (columns_[at].is_key) key.append(trimmed(cell_text(at))).push_back('\n');
    const bool is_alone = row_.is_totals && !options_.keep_totals;
    const bool has_key = key.find_first_not_of('\n') != key.npos;
    if (!is_alone && (has_key || current == UINT64_MAX))
      current = groups.try_emplace(xxh3_128(key)[0], offset).first->second;
    grouped_.emplace_back(is_alone ? offset : current, offset);
  }
  std::ranges::sort(grouped_);
  position_ = {};  // From here on, the position counts documents.
  return {};
}

// Returns the next document. If one of its rows is rejected, the whole document is.
Result<std::optional<ImportItem>> ImportSource::next_group() {
  constexpr std::size_t group_bytes_max = 4 * limits::record_value_bytes_max;
  if (!rows_) TRY(gather_groups());
  if (grouped_.empty()) return std::optional<ImportItem>{};
  const std::uint64_t group = grouped_.front().first;
  std::uint64_t line = 0, bytes = 0;
  std::string content, fault;
  json::Value document = json::Value::object({{"rows", json::Value::array()}});
  for (; !grouped_.empty() && grouped_.front().first == group; grouped_.pop_front()) {
    if (!fault.empty()) continue;
    TRY_ASSIGN(const std::vector<std::string> row, rows_->read(grouped_.front().second));
    TRY_ASSIGN(const json::Value why, json::parse(row[2]));
    TRY_ASSIGN(json::Value cells, json::parse(row[3]));
    if (line == 0) line = std::stoull(row[0]);
    content += row[1];
    bytes += row[3].size();
    fault = bytes > group_bytes_max ? fmt::format("line {}: the document has too many rows", line)
                                    : why.text();
    document.find("rows")->items().push_back(std::move(cells));
  }
  ImportItem item = begin_item(line, content);
  if (!fault.empty())
    item.fault = fault;
  else if (const auto taken = take_mapped(item, document); !taken)
    item.fault = fmt::format("line {}: {}", line, taken.error().message);
  return std::optional<ImportItem>{std::move(item)};
}

}  // namespace mainstay::tool
