// FolderSource finds and archives the inbound files, and this file handles their content. split()
// cuts a file into parts (rows or groups of rows), each of which becomes one message, and decode()
// converts a message to JSON. apply() writes one file for each outbound operation (an Effect)
// through a FolderSink. cut(), read_part() and write_file() from formats.hpp implement the file
// formats, which a FileForm describes. The take_...() functions read the settings.
//
// The hub treats a message as a duplicate if it has seen the same ID and version before. The ID is
// the file name, followed by "#<row number>" if the file is split. The version is based on a hash
// of the file's content.
#include "actors/adapters/file/file_adapter.hpp"

#include <algorithm>
#include <set>

#include "actors/adapters/file/row_rules.hpp"
#include "actors/adapters/file/sheet_cells.hpp"
#include "actors/adapters/file/xlsx.hpp"
#include "actors/adapters/folder/folder_settings.hpp"
#include "actors/adapters/folder/names.hpp"
#include "runtime/base/config/values.hpp"
#include "runtime/base/log.hpp"

namespace mainstay::adapters {

namespace {

using integration::Adapter;
using integration::Effect;
using integration::EffectResult;
using integration::ObservedPage;
using integration::RawMessage;
using integration::Verdict;
using json::Type;
using json::Value;

constexpr std::size_t observed_max = 1'000;  // The most objects in one page of observe().
// The content type of the messages from a CSV file whose upload may have broken off.
constexpr std::string_view unterminated_csv = "text/csv; final-line-break=missing";

// Spaces, zero bytes and the end-of-file mark of old programs may follow the last line.
bool ends_within_line(std::string_view text) {
  const std::size_t last = text.find_last_not_of(std::string_view{"\0\x1a ", 3});
  return last != std::string_view::npos && text[last] != '\n' && text[last] != '\r';
}

std::string_view content_type_of(const FileForm& form) {
  if (form.is_table()) return "text/csv";
  return form.format == FileFormat::xml ? "application/xml" : "application/json";
}

Result<std::string> text_at(const Value& document, const std::string& pointer) {
  const Value* found = json::find(document, pointer);
  if (found == nullptr || (!found->is(Type::string) && !found->is(Type::number)))
    return fail(Errc::invalid_argument,
                "the document must contain a string or a number at the JSON pointer " + pointer);
  return found->text();
}

void take_pointer(Settings& settings, std::string_view name, std::string& pointer) {
  pointer = settings.text(name, "");
  if (!pointer.empty() && !json::check_pointer(pointer))
    settings.wrong(name, "expected a JSON pointer, such as /number");
}

void take_split(Settings& settings, FileForm& form, std::string_view otherwise) {
  form.whole = settings.choice("split", otherwise, {"file", "row"}) == "file";
  if (form.is_table() && !form.csv.header && form.csv.columns.empty())
    settings.wrong("columns", "is required when header = false");
  if (form.whole && !form.csv.group_by.empty())
    settings.wrong("group_by", "requires split = \"row\"");
  if (form.csv.group_columns && form.csv.group_by.empty())
    settings.wrong("group_columns", "requires the setting 'group_by'");
  if (form.format == FileFormat::xml && !form.whole && form.rows.empty())
    settings.wrong("rows",
                   "is required when split = \"row\". Give an element path such as orders/order");
}

void take_totals(Settings& settings, FileForm& form, std::string_view otherwise) {
  if (!form.is_table()) return;
  // If a whole CSV file is one message, totals rows are read by default. The mapping then sees all
  // rows, and may rely on the last one.
  if (form.whole && form.format == FileFormat::csv) otherwise = "read";
  const std::string totals = settings.choice("totals", otherwise, {"reject", "skip", "read"});
  form.csv.totals = totals == "reject" ? TotalsRows::reject
                    : totals == "skip" ? TotalsRows::skip
                                       : TotalsRows::read;
}

// A file that was split into parts, with the warnings from reading it.
struct CutFile {
  FileParts parts;
  std::vector<std::string> missing_columns;
  // Describes how the file was interpreted. It becomes part of the message version, so a file that
  // was misread can be read again with other settings. It is empty for a text file in the
  // configured encoding.
  std::string reading;
  bool is_unterminated = false;  // It is a CSV file without a final line break.
};

Result<CutFile> cut_file(std::string content, const FileForm& form) {
  if (form.format == FileFormat::xlsx) {
    TRY_ASSIGN(SheetParts sheet, sheet_parts(std::move(content), form));
    return CutFile{std::move(sheet.parts), std::move(sheet.missing_columns), sheet.reading};
  }
  TRY_ASSIGN(const FileText file, text_of_file(std::exchange(content, {}), form));
  TRY_ASSIGN(FileParts parts, cut(file.text, form));
  CutFile result{std::move(parts), {}, file.as_set ? "" : "encoding"};
  if (form.format != FileFormat::csv) return result;
  result.is_unterminated = ends_within_line(*file.text);
  if (form.csv.columns.empty()) return result;
  if (const auto reader = open_table(file.text, form.csv))
    result.missing_columns = missing_columns(reader->table(), form.csv);
  return result;
}

FileIn take_in(Settings settings) {
  FileIn in;
  in.type = settings.required_text("type");
  in.pattern = settings.required_text("pattern");
  in.form = take_form(settings);
  take_split(settings, in.form, "file");
  take_totals(settings, in.form, "reject");
  take_pointer(settings, "subject", in.subject);
  if (in.form.format == FileFormat::csv)
    in.final_line_break = settings.boolean("final_line_break", true);
  return in;
}

FileOut take_out(Settings settings, const FolderSink& usual) {
  FileOut out;
  out.type = settings.required_text("type");
  out.name = settings.required_text("name");
  if (const auto checked = check_template(out.name); !checked)
    settings.wrong("name", checked.error().message);
  out.form = take_form(settings);
  if (out.form.format == FileFormat::xlsx)
    settings.wrong("format", "Excel workbooks cannot be written. Use csv with mark = true");
  if (out.form.format == FileFormat::csv && out.form.csv.columns.empty() && !out.form.rows.empty())
    settings.wrong(
        "columns",
        "is required with 'rows'. List the field names or JSON pointers to write as columns");
  const bool is_json = out.form.format == FileFormat::json || out.form.format == FileFormat::ndjson;
  if (is_json && !out.form.encoding.empty() && out.form.encoding != "utf-8")
    settings.wrong("encoding", "JSON files can only be written in utf-8");
  out.form.mark = settings.boolean("mark", false);
  if (is_json && out.form.mark)
    settings.wrong("mark", "JSON files cannot be written with a byte order mark");
  if (out.form.format == FileFormat::json && !out.form.rows.empty())
    settings.wrong("rows", "cannot be used when writing files with format = \"json\"");
  out.sink = take_collection(settings, usual);
  out.sink.directory = settings.text("directory", "out");
  return out;
}

FileObserve take_observe(Settings settings) {
  FileObserve observe;
  observe.kind = settings.required_text("kind");
  observe.directory = settings.required_text("directory");
  observe.pattern = settings.text("pattern", "*");
  observe.last = settings.choice("files", "last", {"last", "all"}) == "last";
  observe.form = take_form(settings);
  take_split(settings, observe.form, "row");
  take_totals(settings, observe.form, "skip");
  take_pointer(settings, "id", observe.id);
  return observe;
}

RawMessage message_of(const FileIn& in, const std::string& name, const std::string& version,
                      FilePart part) {
  RawMessage message;
  message.id = in.form.whole ? name : name + "#" + std::to_string(part.number);
  // A part is `gathered` if its rows were not adjacent in the file, or if a row had no `group_by`
  // values. Such a part gets a different version, and so does a rejected part. The hub then does
  // not drop it as a duplicate of an ordinary part with the same ID from the same file.
  message.version = part.gathered ? content_hash(version + "gathered") : version;
  if (part.is_rejected) message.version = content_hash(version + part.body);
  message.type = in.type;
  message.content_type = std::string{content_type_of(in.form)} + cells_parameter(part);
  message.body = std::move(part.body);
  if (!in.subject.empty()) {
    // If the ordering key cannot be read, the message gets none. Any error recurs in decode(),
    // where it affects only this message.
    const auto document = read_part(message.body, in.form);
    const auto subject = document ? text_at(*document, in.subject) : Result<std::string>{};
    if (subject) message.subject = *subject;
  }
  return message;
}

// The message gets another ordering key, so that the complete file does not wait behind its dead
// letter, but supersedes it.
void mark_unterminated(RawMessage& message) {
  message.content_type = unterminated_csv;
  message.subject = (message.subject.empty() ? message.id : message.subject) + "/unterminated";
}

FolderLayout layout_of(const FileAdapterOptions& options) {
  FolderLayout layout{options.source, !options.in.empty()};
  for (const FileOut& out : options.out) layout.sinks.push_back(out.sink);
  for (const FileObserve& observe : options.observe) layout.others.push_back(observe.directory);
  return layout;
}

}  // namespace

FileAdapter::FileAdapter(std::unique_ptr<Folder> folder, const sys::Clock& clock,
                         FileAdapterOptions options)
    : FolderAdapter(
          std::move(folder), clock, layout_of(options),
          [this](std::string_view name) -> std::optional<std::string> {
            const FileIn* in = in_of_name(name);
            return in == nullptr ? std::nullopt : std::optional{in->type};
          },
          [this](const std::string& name, std::string content, const std::string& version) {
            return split(name, std::move(content), version);
          }),
      options_{std::move(options)},
      export_order_{*folder_} {}

const FileIn* FileAdapter::in_of_name(std::string_view name) const {
  for (const bool with_case : {true, false})
    for (const FileIn& in : options_.in)
      if (matches(in.pattern, name, with_case)) return &in;
  return nullptr;
}

// Logs the configured `columns` that the file `name` lacks, unless the previous file lacked the
// same columns. This is only a warning, because a sender may omit a column in some files.
void FileAdapter::warn_of_missing_columns(const std::string& name,
                                          const std::vector<std::string>& columns) {
  std::string missing;
  for (const std::string& column : columns)
    missing += (missing.empty() ? "'" : ", '") + column + "'";
  if (missing == std::exchange(missing_, missing) || missing.empty()) return;
  log_warn("adapter", "{}: the setting 'columns' lists columns that the file does not have: {}",
           name, missing);
}

Result<FileMessages> FileAdapter::split(const std::string& name, std::string content,
                                        const std::string& version) {
  const FileIn& in = *in_of_name(name);
  TRY_ASSIGN(CutFile file, cut_file(std::move(content), in.form));
  if (!in.form.csv.columns.empty()) warn_of_missing_columns(name, file.missing_columns);
  const std::string effective_version =
      file.reading.empty() ? version : content_hash(version + file.reading);
  // The iterator stores an error here if the rest of the file cannot be read.
  const auto failure = std::make_shared<std::optional<Error>>();
  // In the other formats, an incomplete file causes a syntax error.
  const bool may_be_cut = file.is_unterminated && in.final_line_break && !options_.source.by_rename;
  auto next_message = [&in, name, effective_version, failure, may_be_cut,
                       next = std::move(file.parts)]() -> std::optional<RawMessage> {
    auto part = next();
    if (part) *failure = part->failure;
    if (!part || part->failure) return std::nullopt;
    RawMessage message = message_of(in, name, effective_version, *std::move(part));
    if (may_be_cut) mark_unterminated(message);
    return message;
  };
  return FileMessages{std::move(next_message), failure};
}

// The table is found by the message's type and by the file name in its ID.
const FileIn* FileAdapter::in_of_message(const RawMessage& message) const {
  for (const bool with_case : {true, false})
    for (const FileIn& in : options_.in) {
      const std::size_t name = in.form.whole ? std::string::npos : message.id.rfind('#');
      if (in.type == message.type && matches(in.pattern, message.id.substr(0, name), with_case))
        return &in;
    }
  return nullptr;
}

std::optional<integration::MissingFact> FileAdapter::missing_for(const RawMessage& message) const {
  if (!message.content_type.starts_with(unterminated_csv)) return std::nullopt;
  const FileIn* in = in_of_message(message);
  if (in == nullptr || !in->final_line_break) return std::nullopt;
  return integration::MissingFact{
      "settings.in.final_line_break",
      "the file ends without a line break, so its upload may have broken off. If so, have it sent "
      "again. If this sender's complete files end that way, discard the dead letters of broken "
      "uploads, and set final_line_break = false in the "
      "[[settings.in]] table of type '" +
          message.type + "'"};
}

Result<std::vector<Value>> FileAdapter::decode(const RawMessage& message) {
  return read_message(message, true);
}

Result<std::vector<Value>> FileAdapter::decode_leniently(const RawMessage& message) {
  return read_message(message, !message.content_type.starts_with("text/csv"));
}

Result<std::vector<Value>> FileAdapter::read_message(const RawMessage& message,
                                                     bool checks_cells) const {
  if (message.content_type == unreadable_content)
    return fail(Errc::invalid_argument, message.body.substr(0, message.body.find('\n')));
  const FileIn* in = in_of_message(message);
  if (in == nullptr)
    return fail(Errc::invalid_argument,
                "the adapter definition has no [[settings.in]] table with the type '" +
                    message.type + "' and a file name pattern that matches '" + message.id + "'");
  TRY_ASSIGN(Value document, read_part(message.body, in->form));
  // check_group() rejects a group whose rows disagree, for example in their customer. fit_cells()
  // adapts the decimal marks of a workbook's numbers, and rejects quantities in merged cells. Both
  // are skipped if the hub decodes the message only to learn the keys of its records.
  if (checks_cells) {
    const auto known = mappings_.find(message.type);
    const integration::Mapping* mapping = known == mappings_.end() ? nullptr : known->second.get();
    TRY(check_group(document, in->form.csv, mapping));
    if (mapping != nullptr && in->form.format == FileFormat::xlsx)
      TRY(fit_cells(document, message, in->form, *mapping));
  }
  std::vector<Value> documents;
  documents.push_back(std::move(document));
  return documents;
}

EffectResult FileAdapter::apply(const Effect& effect) {
  const FileOut* out = table_of(options_.out, effect.type);
  if (out == nullptr)
    return EffectResult::failed(
        Verdict::refused,
        "the adapter definition has no [[settings.out]] table for the type '" + effect.type + "'");
  const auto name = fill_template(out->name, effect);
  if (!name) return EffectResult::failed(Verdict::refused, name.error().message);
  const auto content = write_file(effect.document, out->form);
  if (!content) return EffectResult::failed(Verdict::refused, content.error().message);
  if (const auto made = folder_->make_directory(out->sink.directory); !made)
    return EffectResult::failed(Verdict::transient, made.error().message);
  return out->sink.put(*folder_, *name, *content);
}

Result<std::optional<Value>> FileAdapter::lookup(const Effect& effect) {
  const FileOut* out = table_of(options_.out, effect.type);
  if (out == nullptr) return std::optional<Value>{};
  const auto name = fill_template(out->name, effect);
  if (!name) return std::optional<Value>{};  // apply() rejects such an operation.
  return out->sink.find(*folder_, *name);
}

// Returns one page of the objects in the external system's export files, for a reconciliation. The
// cursor `after` is "" for the first page. Later it has the form "<number of parts already
// returned>:<file name>".
Result<ObservedPage> FileAdapter::observe(const std::string& kind, const std::string& after) {
  const auto at = std::ranges::find(options_.observe, kind, &FileObserve::kind);
  if (at == options_.observe.end())
    return fail(
        Errc::invalid_argument,
        "the adapter definition has no [[settings.observe]] table for the kind '" + kind + "'");
  TRY_ASSIGN(std::vector<FolderEntry> files, folder_->list(at->directory));
  std::erase_if(files, [&at](const FolderEntry& entry) {
    return is_unfinished(entry.name) || !matches(at->pattern, entry.name);
  });
  std::uint64_t given = 0;
  std::string file;
  if (const std::size_t colon = after.find(':'); colon != std::string::npos) {
    TRY_ASSIGN(given, config::parse_integer(after.substr(0, colon)));
    file = after.substr(colon + 1);
  }
  // A missing export is an error. It does not mean that the external system has no objects.
  if (at->last && files.empty())
    return fail(Errc::unavailable,
                "no file matches '" + at->pattern + "' in '" + at->directory + "'");
  // Keeps only the latest export. Sorting drops files that have vanished, so the list may become
  // empty.
  if (at->last && files.size() > 1) {
    if (!options_.source.by_name) TRY(export_order_.sort(at->directory, files));
    if (files.size() > 1) files.erase(files.begin(), files.end() - 1);
  }
  if (at->last && files.empty())
    return fail(Errc::unavailable, "the files in '" + at->directory + "' were removed");
  if (at->last && !file.empty() && files[0].name != file)
    return fail(
        Errc::unavailable,
        "a file newer than '" + file +
            "' arrived while the adapter was reading it. The reconciliation must start again");
  if (after.empty()) observed_at_.reset();
  if (after.empty() && at->last) {
    TRY_ASSIGN(const std::int64_t written,
               folder_->written_at(at->directory + "/" + files[0].name));
    // A local folder counts nanoseconds, and an SFTP server counts seconds.
    observed_at_ = WallTime{
        Millis{folder_->local_path(at->directory) ? written / 1'000'000 : written * 1'000}};
  }
  ObservedPage page;
  for (const FolderEntry& entry : files) {
    if (entry.name < file) continue;
    const std::uint64_t before = entry.name == file ? given : 0;
    TRY(observe_file(*at, entry, before, page));
    if (!page.next.empty()) return page;
  }
  return page;
}

// Adds the rows (or groups of rows) of one export file to `page`, until the page is full or the
// file ends. Earlier pages have returned the first `given` of them. `observed_` caches the parser
// between pages. Unless it stopped at exactly this place, the file is parsed again.
Result<void> FileAdapter::observe_file(const FileObserve& what, const FolderEntry& file,
                                       std::uint64_t given, ObservedPage& page) {
  if (!observed_ || observed_->file != file.name || observed_->stamp != file.stamp ||
      observed_->given != given) {
    TRY_ASSIGN(std::string content,
               folder_->read(what.directory + "/" + file.name, options_.source.file_bytes_max));
    TRY_ASSIGN(CutFile read, cut_file(std::move(content), what.form));
    observed_ = BeingObserved{file.name, file.stamp, 0, std::move(read.parts), {}};
    observed_->ahead = observed_->parts();
    for (; observed_->given < given && observed_->ahead && !observed_->ahead->failure;
         ++observed_->given)
      observed_->ahead = observed_->parts();
  }
  BeingObserved& at = *observed_;
  for (; at.ahead; ++at.given, at.ahead = at.parts()) {
    if (at.ahead->failure) {
      const std::string why = file.name + ": " + at.ahead->failure->message;
      observed_.reset();
      return fail(Errc::unavailable, why);
    }
    if (page.items.size() == observed_max) {
      page.next = std::to_string(at.given) + ":" + file.name;
      return {};
    }
    TRY_ASSIGN(Value document, read_part(at.ahead->body, what.form));
    std::string id = file.name + "#" + std::to_string(at.ahead->number);
    if (!what.id.empty()) {
      TRY_ASSIGN(id, text_at(document, what.id));
    }
    page.items.push_back({std::move(id), std::move(document)});
  }
  observed_.reset();
  return {};
}

Result<std::unique_ptr<Adapter>> make_file_adapter(const integration::AdapterContext& context) {
  Settings settings{context.settings};
  FileAdapterOptions options;
  std::unique_ptr<Folder> folder = take_folder(settings, context);
  options.source = take_source(settings);
  const FolderSink usual = take_collection(settings);
  for (Settings& in : settings.tables("in")) options.in.push_back(take_in(in));
  for (Settings& out : settings.tables("out")) options.out.push_back(take_out(out, usual));
  for (Settings& each : settings.tables("observe")) options.observe.push_back(take_observe(each));
  std::set<std::string> types;
  for (const FileOut& out : options.out)
    if (!types.insert(out.type).second)
      settings.wrong("out", "the type '" + out.type + "' is defined in more than one table");
  if (options.in.empty() && options.out.empty() && options.observe.empty())
    settings.wrong(
        "in",
        "expected at least one [[settings.in]], [[settings.out]] or [[settings.observe]] table");
  TRY(settings.done());
  if (!options.in.empty()) TRY(require_arrival(settings));
  return std::unique_ptr<Adapter>{
      std::make_unique<FileAdapter>(std::move(folder), sys::system_clock(), std::move(options))};
}

}  // namespace mainstay::adapters
