// The test of an adapter that reads a folder has three steps (read_in_folder()):
//
//   1. The file is written to the subdirectory "in" of a TrialFolder.
//   2. The kind points a copy of the settings at that folder (Capabilities::trial_settings).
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

#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/text/decoder.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::daemon {

namespace {

using integration::Adapter;
using integration::AdapterDefinition;
using integration::RawMessage;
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

Result<std::unique_ptr<integration::ExtendedAdapter>> adapter_of(const OneAdapter& from,
                                                                 Value settings) {
  const AdapterDefinition& definition = from.definition;
  TRY_ASSIGN(auto made, from.kinds->make(definition.kind,
                                         {definition.name, std::move(settings),
                                          definition.effects.call_timeout, definition.directory}));
  auto adapter = integration::extended(std::move(made));
  if (definition.source) adapter->take_mappings(definition.source->types);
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
  return definition.capabilities.trial_settings != nullptr;
}

Result<bool> read_in_folder(const OneAdapter& from, integration::FileTrial trial,
                            const std::string& name, const std::string& content,
                            const TakeMessage& take) {
  TRY_ASSIGN(const TrialFolder folder, TrialFolder::make());
  TRY(folder.put(name, content));
  trial.directory = folder.path();
  Value settings = from.definition.capabilities.trial_settings(from.definition.settings, trial);
  TRY_ASSIGN(const auto adapter, adapter_of(from, std::move(settings)));
  return trial.observed.empty() ? messages_of(*adapter, take)
                                : observed_by(*adapter, trial.observed, take);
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
  // If a reconciliation uses the mapping and reads files, the file is data for that reconciliation.
  for (const auto& reconcile : definition.reconciles) {
    if (reconcile.mapping->name() != mapping) continue;
    if (!definition.capabilities.observed_files.contains(reconcile.kind)) break;
    const integration::FileTrial trial{.observed = reconcile.kind, .ignores_name = true};
    TRY(read_in_folder(from, trial, name, content, keep));
    return tried;
  }
  // No reconciliation reads files with this mapping, so the file holds inbound messages. If only
  // one table of the settings uses the mapping, the file may have any name. If several do, their
  // configured file patterns choose the table.
  const auto tables = definition.capabilities.message_tables.value_or(integration::TypeTables{});
  const auto uses_mapping = [&types](const std::string& type) {
    return types.empty() || std::ranges::contains(types, type);
  };
  const bool by_name = std::ranges::count_if(tables.types, uses_mapping) > 1;
  const integration::FileTrial trial{.ignores_name = !by_name, .types = types};
  TRY(read_in_folder(from, trial, name, content, keep));
  if (!tried.empty()) return tried;
  std::string problem = "the adapter found no message in the file";
  if (by_name)
    problem += ". The definition has several [[settings." + tables.name +
               "]] tables, so the file is read only if its name matches the file pattern in one "
               "of these tables";
  return fail(Errc::invalid_argument, std::move(problem));
}

}  // namespace mainstay::daemon
