// The test of an adapter that reads a folder has three steps (read_in_folder()):
//
//   1. The file is written to the subdirectory "in" of a TrialFolder.
//   2. A copy of the adapter's settings is pointed at that folder (settings_in()).
//   3. A real adapter is created from these settings, and reads the file.
//
// An adapter reads inbound messages with fetch() and decode(). It reads the external system's data
// for a reconciliation with observe(). OneAdapter holds the parsed definition, and the factories
// (`kinds`) that create an adapter from it.
#include "runtime/daemon/file_trial.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <utility>

#include "runtime/integration/hub/inbound/running_totals.hpp"
#include "runtime/integration/text/decoder.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::daemon {

namespace {

using integration::Adapter;
using integration::AdapterDefinition;
using integration::RawMessage;
using json::Type;
using json::Value;

constexpr std::size_t page_messages = 500;

// A temporary folder that stands in for the external system's folder. The destructor removes it
// with its content.
class TrialFolder {
 public:
  static Result<TrialFolder> make() {
    std::string path = (std::filesystem::temp_directory_path() / "mainstay-trial-XXXXXX").string();
    if (::mkdtemp(path.data()) == nullptr)
      return Failure{sys::system_error("create the temporary directory", path, errno)};
    return TrialFolder{std::move(path)};
  }
  explicit TrialFolder(std::string path) : path_{std::move(path)} {}
  TrialFolder(TrialFolder&& other) noexcept : path_{std::exchange(other.path_, {})} {}
  TrialFolder& operator=(TrialFolder&&) = delete;
  ~TrialFolder() {
    std::error_code ignored;
    if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
  }

  const std::string& path() const { return path_; }
  Result<void> put(const std::string& name, const std::string& content) const {
    const sys::Path directory = sys::Path{path_} / "in";
    TRY(sys::make_directory(directory));
    return sys::write_file_durably(directory / name, content);
  }

 private:
  std::string path_;
};

// Returns the settings with `folder` in place of the external system's folder.
Value settings_in(const TrialFolder& folder, Value settings) {
  for (const char* name : {"url", "key_file", "known_hosts", "in_directory", "archive_directory",
                           "quarantine_directory"})
    settings.erase(name);
  // A [[settings.observe]] table describes the files for a reconciliation. Its directory may be an
  // absolute path, which the test must never access.
  if (Value* tables = settings.find("observe"); tables != nullptr && tables->is(Type::array))
    for (Value& table : tables->items())
      if (table.is(Type::object)) table.set("directory", Value::string("in"));
  settings.set("directory", Value::string(folder.path()));
  settings.set("arrival", Value::string("rename"));  // The file then counts as complete at once.
  return settings;
}

// Returns the settings with every file pattern replaced by "*". `tables` names the list of tables
// that hold the patterns, such as "in". If `types` is not empty, only the tables whose field
// `member` is one of `types` are kept.
Value with_any_name(Value settings, std::string_view tables, std::string_view member,
                    const std::vector<std::string>& types) {
  Value* list = settings.find(tables);
  if (list == nullptr || !list->is(Type::array)) {
    settings.set("pattern", Value::string("*"));
    return settings;
  }
  std::erase_if(list->items(), [&](const Value& table) {
    return !types.empty() &&
           std::find(types.begin(), types.end(), text_of(table, member)) == types.end();
  });
  for (Value& table : list->items()) table.set("pattern", Value::string("*"));
  return settings;
}

Result<std::unique_ptr<Adapter>> adapter_of(const OneAdapter& from, Value settings) {
  const AdapterDefinition& definition = from.definition;
  TRY_ASSIGN(auto adapter, from.kinds->make(definition.kind, {definition.name, std::move(settings),
                                                              definition.effects.call_timeout,
                                                              definition.directory}));
  if (auto* reader = dynamic_cast<integration::ReadsMappings*>(adapter.get());
      reader != nullptr && definition.source)
    reader->take_mappings(definition.source->types);
  return adapter;
}

// Fetches and decodes all inbound messages, and passes each to `take`. Returns false if the adapter
// ignored the file, which shows in a read position that is still empty at the end.
Result<bool> messages_of(Adapter& adapter, const TakeMessage& take) {
  std::string position;
  while (true) {
    TRY_ASSIGN(integration::Page page, adapter.fetch(position, page_messages));
    for (const RawMessage& message : page.messages)
      if (!take({message.id, message.version, message.type, adapter.decode(message)})) return true;
    if (page.messages.empty() && !page.more) return !page.position.empty();
    position = std::move(page.position);
  }
}

// Passes each document that the adapter reads for a reconciliation of this kind to `take`.
Result<bool> observed_by(Adapter& adapter, const std::string& kind, const TakeMessage& take) {
  std::string after;
  do {
    TRY_ASSIGN(integration::ObservedPage page, adapter.observe(kind, after));
    for (integration::Observed& one : page.items)
      if (!take({std::move(one.id), "", kind, std::vector{std::move(one.document)}})) return true;
    after = std::move(page.next);
  } while (!after.empty());
  return true;
}

}  // namespace

bool reads_folder(const AdapterDefinition& definition) {
  return definition.kind == "file" || definition.kind == "edi";
}

Result<bool> read_in_folder(const OneAdapter& from, const Value& settings,
                            const std::string& observed, const std::string& name,
                            const std::string& content, const TakeMessage& take) {
  TRY_ASSIGN(const TrialFolder folder, TrialFolder::make());
  TRY(folder.put(name, content));
  TRY_ASSIGN(const auto adapter, adapter_of(from, settings_in(folder, settings)));
  return observed.empty() ? messages_of(*adapter, take) : observed_by(*adapter, observed, take);
}

Result<TriedMessage> read_as_message(const OneAdapter& from, const std::string& type,
                                     const std::string& name, const std::string& content) {
  TRY_ASSIGN(const auto adapter, adapter_of(from, from.definition.settings));
  RawMessage message;
  message.id = name;
  message.type = type;
  message.body = content;
  // The built-in kinds receive JSON, which an editor may have saved with a byte order mark.
  if (from.definition.library.empty())
    if (auto decoded = text::to_utf8(content)) message.body = std::move(decoded->text);
  return TriedMessage{name, "", type, adapter->decode(message)};
}

Result<std::vector<TriedMessage>> try_file(const OneAdapter& from, const std::string& mapping,
                                           const std::string& name, const std::string& content) {
  const AdapterDefinition& definition = from.definition;
  // Find the message types that use this mapping.
  std::vector<std::string> types;
  if (definition.source)
    for (const auto& [type, its] : definition.source->types)
      if (its->name() == mapping) types.push_back(type);
  if (!reads_folder(definition)) {
    TRY_ASSIGN(TriedMessage only,
               read_as_message(from, types.empty() ? "" : types[0], name, content));
    return std::vector{std::move(only)};
  }
  std::vector<TriedMessage> tried;
  const auto keep = [&tried](const TriedMessage& message) {
    tried.push_back(message);
    return true;
  };
  const Value& settings = definition.settings;
  // If a reconciliation uses the mapping and reads files, the file is data for that reconciliation.
  for (const auto& reconcile : definition.reconciles) {
    if (reconcile.mapping->name() != mapping) continue;
    const Value any = with_any_name(settings, "observe", "kind", {reconcile.kind});
    const Value* tables = any.find("observe");
    if (tables == nullptr || !tables->is(Type::array) || tables->items().empty()) break;
    TRY(read_in_folder(from, any, reconcile.kind, name, content, keep));
    return tried;
  }
  // No reconciliation reads files with this mapping, so the file holds inbound messages. If only
  // one [[settings.in]] table uses the mapping, the file may have any name. If several do, their
  // configured file patterns choose the table.
  const Value any = with_any_name(settings, "in", "type", types);
  const Value* tables = any.find("in");
  const bool by_name = tables != nullptr && tables->is(Type::array) && tables->items().size() > 1;
  TRY(read_in_folder(from, by_name ? settings : any, "", name, content, keep));
  if (tried.empty())
    return fail(
        Errc::invalid_argument,
        "the adapter found no message in the file" +
            std::string{
                by_name ? ". The definition has several [[settings.in]] tables, so the file is "
                          "read only if its name matches the file pattern in one of these tables"
                        : ""});
  return tried;
}

}  // namespace mainstay::daemon
