// An adapter definition is loaded in these steps (AdapterFiles::take()):
//
//   1. DefinitionFiles (`files_`) reads the file and its mappings, and watches them for changes.
//   2. Libraries (`loader_`) opens the definition's shared library, if it names one. The library
//      adds its kinds to AdapterKinds, which creates an adapter from the name of its kind.
//   3. integration::parse_definition() converts the files to an AdapterDefinition, which includes
//      the capabilities that the kind states.
//   4. try_out() creates the adapter once, to find errors in its settings.
//
// take_each() repeats this for every file. If a file is invalid, it records the error and keeps the
// previous definition.
#include "runtime/daemon/adapters.hpp"

#include <utility>

#include "runtime/base/config/toml.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/log.hpp"
#include "runtime/daemon/adapter_kinds.hpp"
#include "runtime/daemon/adapter_libraries.hpp"
#include "runtime/daemon/content_hash.hpp"
#include "runtime/integration/hub/status/secrets.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::daemon {

namespace {

using integration::AdapterDefinition;
using integration::AdapterKinds;

constexpr std::size_t definition_bytes_max = 1 * limits::mib;

Result<void> add_library(Libraries& loader, const std::string& path, AdapterKinds& kinds) {
  return loader.load(path, [&](void* library) { return add_kinds_of(library, path, kinds); });
}

// Creates the adapter as a test, and discards it.
Result<void> try_out(const AdapterDefinition& definition, const AdapterKinds& kinds) {
  TRY(make_checked(definition, kinds));
  return {};
}

struct DefinitionSource {
  json::Value table;
  // The text of each mapping, keyed by its file name in the definition.
  std::map<std::string, std::string> mappings;
};

// Returns the definition and its mappings without secrets, for display through the API.
json::Value shown_source(const DefinitionSource& source, const AdapterDefinition& definition) {
  using json::Value;
  Value mappings = Value::object();
  for (const auto& [file, text] : source.mappings)
    mappings.set(file, Value::string(json::to_text(
                           integration::without_secrets(json::parse(text).value_or(Value{})))));
  return Value::object({{"hash", Value::string(definition.hash)},
                        {"definition", integration::definition_without_secrets(
                                           source.table, definition.capabilities)},
                        {"mappings", std::move(mappings)}});
}

Result<DefinitionSource> read_source(const std::string& file, const integration::ReadFile& read) {
  TRY_ASSIGN(const std::string text, read(file));
  DefinitionSource source;
  TRY_ASSIGN(source.table, config::read_table(file, text));
  return source;
}

// Returns the path of the definition's library, or "" if it names none.
std::string library_of(const std::string& file, const DefinitionSource& source) {
  const std::string name = text_of(source.table, "library");
  return name.empty() ? name : (sys::Path{file}.parent_path() / name).string();
}

// Parses the definition and its mappings, which it reads through `read` and adds to `source`.
// `loaded` is the outcome of loading the library. An error also mentions a failure to load it,
// because the kind then seems to have no capabilities.
Result<AdapterDefinition> parse_source(const sys::Path& file, DefinitionSource& source,
                                       const integration::ReadFile& read, const AdapterKinds& kinds,
                                       const Result<void>& loaded) {
  const sys::Path directory = file.parent_path();
  const auto read_mapping = [&](const std::string& name) {
    // An absolute `name` overrides `directory`.
    auto mapping = read((directory / name).string());
    if (mapping) source.mappings[name] = *mapping;
    return mapping;
  };
  auto definition =
      integration::parse_definition(file.stem().string(), source.table, read_mapping, kinds);
  if (definition)
    definition->directory = directory.string();
  else if (!loaded)
    definition.error().message += ". In addition, " + loaded.error().message;
  return definition;
}

}  // namespace

Result<std::unique_ptr<integration::ExtendedAdapter>> make_checked(
    const AdapterDefinition& definition, const AdapterKinds& kinds) {
  integration::AdapterContext context;
  context.name = definition.name;
  context.settings = definition.settings;
  context.call_timeout = definition.effects.call_timeout;
  context.directory = definition.directory;
  auto made = kinds.make(definition.kind, context);
  integration::MissingDeclarations missing = definition.missing;
  if (!made && made.error().code != integration::MissingDeclarations::code)
    return Failure{made.error()};
  if (!made) missing.adopt(made.error());
  if (const auto declared = missing.check(); !declared)
    return fail(declared.error().code,
                "required settings are missing. Adjust these lines to what the external system "
                "does, and add them:\n\n" +
                    declared.error().message);
  const integration::AdapterTraits traits = (*made)->traits();
  if (definition.source && !traits.has_source)
    return fail(Errc::invalid_argument,
                "an adapter of kind '" + definition.kind +
                    "' cannot receive messages. Remove the [source] table from the definition");
  if (!definition.exports.empty() && !traits.has_effects)
    return fail(
        Errc::invalid_argument,
        "an adapter of kind '" + definition.kind +
            "' does not support outbound operations. Remove the exports from the definition");
  return integration::extended(std::move(*made));
}

Result<OneAdapter> read_adapter(const std::string& file) {
  const integration::ReadFile read = [](const std::string& name) {
    return sys::read_text_file(name, definition_bytes_max);
  };
  TRY_ASSIGN(DefinitionSource source, read_source(file, read));
  auto kinds = std::make_shared<AdapterKinds>();
  add_built_in_kinds(*kinds);
  Libraries loader;
  const std::string library = library_of(file, source);
  const Result<void> loaded =
      library.empty() ? Result<void>{} : add_library(loader, library, *kinds);
  auto definition = parse_source(file, source, read, *kinds, loaded);
  if (!definition) return fail(definition.error().code, file + ": " + definition.error().message);
  if (!loaded) return Failure{loaded.error()};
  return OneAdapter{std::move(*definition), std::move(kinds)};
}

AdapterFiles::AdapterFiles(std::string directory, const sys::Clock& clock,
                           const sys::CrashNotes* crashes)
    : files_{"adapters.directory", std::move(directory), clock}, crashes_{crashes} {
  auto kinds = std::make_shared<AdapterKinds>();
  add_built_in_kinds(*kinds);
  auto none = std::make_shared<integration::Definitions>();
  none->kinds = std::move(kinds);
  now_ = std::move(none);
}

Result<std::unique_ptr<AdapterFiles>> AdapterFiles::open(std::string directory,
                                                         const sys::Clock& clock,
                                                         const sys::CrashNotes* crashes,
                                                         Libraries loader) {
  std::unique_ptr<AdapterFiles> files{new AdapterFiles{std::move(directory), clock, crashes}};
  files->loader_ = std::move(loader);
  TRY_ASSIGN(const auto definitions, files->files_.open());
  files->read(definitions);
  return files;
}

integration::DefinitionsPtr AdapterFiles::poll() {
  if (const auto definitions = files_.poll(!now_->mistakes.empty())) read(*definitions);
  return now_;
}

integration::DefinitionsPtr AdapterFiles::current() const {
  const std::lock_guard guard{mutex_};
  return now_;
}

json::Value AdapterFiles::shown(const std::string& name) const {
  const std::lock_guard guard{mutex_};
  const auto found = shown_.find(name);
  return found == shown_.end() ? json::Value::object() : found->second;
}

Result<void> AdapterFiles::load_library(const std::string& file, integration::Definitions& into) {
  if (!loader_.must_load(file, files_)) return {};
  auto kinds = std::make_shared<AdapterKinds>(*into.kinds);
  TRY(add_library(loader_, file, *kinds));
  into.kinds = std::move(kinds);
  return {};
}

Result<void> AdapterFiles::take(const std::string& file, integration::Definitions& into) {
  const integration::ReadFile read_file = [this](const std::string& name) {
    return files_.read(name);
  };
  TRY_ASSIGN(DefinitionSource source, read_source(file, read_file));
  // load_contained() turns an exception into an error, and skips an adapter whose loading has
  // crashed this node before.
  const auto contained = [&](const std::function<Result<void>()>& load) -> Result<void> {
    const auto good = sys::load_contained(crashes_, sys::Path{file}.stem().string(), load);
    if (!good) return fail(good.error().code, file + ": " + good.error().message);
    return {};
  };
  const std::string library = library_of(file, source);
  AdapterDefinition definition;
  const auto load_and_parse = [&]() -> Result<void> {
    Result<void> loaded = library.empty() ? Result<void>{} : load_library(library, into);
    TRY_ASSIGN(definition, parse_source(file, source, read_file, *into.kinds, loaded));
    return loaded;
  };
  TRY(contained(load_and_parse));
  // `definition.hash` covers the definition and its mappings. A second hash,
  // `definition.content_hash`, also covers the library and the files that the settings name.
  std::map<std::string, std::string> named_files = source.mappings;
  for (const std::string& name : definition.capabilities.named_files)
    named_files[name] = read_file((sys::Path{definition.directory} / name).string()).value_or("");
  const std::string hash = content_hash(source.table, named_files, loader_.version_of(library));
  // An unchanged definition keeps its object, so that the running adapter is not restarted.
  const auto known = find_definition(*now_, definition.name);
  if (known && known->hash == definition.hash && known->content_hash == hash) {
    into.usable.push_back(known);
    return {};
  }
  // Test the adapter. The code of a library could hang, so `checks_` runs it on another thread with
  // a timeout.
  TRY(contained([&]() -> Result<void> {
    if (definition.library.empty()) return try_out(definition, *into.kinds);
    return checks_.run(file + definition.hash + hash,
                       [definition, kinds = into.kinds] { return try_out(definition, *kinds); });
  }));
  definition.content_hash = hash;
  if (known) log_info("adapter", "{}: reloaded the changed definition", definition.name);
  json::Value visible = shown_source(source, definition);
  const std::lock_guard guard{mutex_};
  shown_[definition.name] = std::move(visible);
  into.usable.push_back(std::make_shared<const AdapterDefinition>(std::move(definition)));
  return {};
}

void AdapterFiles::read(const std::vector<std::string>& definitions) {
  auto next = std::make_shared<integration::Definitions>();
  next->kinds = now_->kinds;
  incomplete_.clear();
  take_each(definitions, *now_, *next,
            [this](const std::string& file, integration::Definitions& into) {
              Result<void> taken = take(file, into);
              if (!taken && taken.error().code == integration::MissingDeclarations::code)
                incomplete_.push_back(taken.error().message);
              return taken;
            });
  const std::lock_guard guard{mutex_};
  now_ = std::move(next);
  std::erase_if(shown_, [this](const auto& one) { return !find_definition(*now_, one.first); });
}

}  // namespace mainstay::daemon
