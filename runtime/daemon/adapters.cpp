// An adapter definition is loaded in these steps (AdapterFiles::take()):
//
//   1. DefinitionFiles (`files_`) reads the file and its mappings, and watches them for changes.
//   2. integration::parse_definition() converts them to an AdapterDefinition.
//   3. Libraries (`loader_`) opens the definition's shared library, if it names one. The library
//      adds its kinds to AdapterKinds, which creates an adapter from the name of its kind.
//   4. try_out() creates the adapter once, to find errors in its settings.
//
// take_each() repeats this for every file. If a file is invalid, it records the error and keeps the
// previous definition.
#include "runtime/daemon/adapters.hpp"

#include <utility>

#include <dlfcn.h>

#include "runtime/base/config/toml.hpp"
#include "runtime/base/json_members.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/base/log.hpp"
#include "runtime/daemon/adapter_kinds.hpp"
#include "runtime/daemon/content_hash.hpp"
#include "runtime/integration/hub/status/secrets.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::daemon {

namespace {

using integration::AdapterDefinition;
using integration::AdapterKinds;

constexpr std::size_t definition_bytes_max = 1 * limits::mib;

// Checks that the opened library is an adapter library with the right interface version, and lets
// it register its adapter kinds.
Result<void> add_kinds_of(void* library, const std::string& path, AdapterKinds& kinds) {
  const auto* version =
      static_cast<const std::uint32_t*>(dlsym(library, "mainstay_adapter_interface"));
  const auto add =
      reinterpret_cast<integration::AddAdapters>(dlsym(library, "mainstay_add_adapters"));
  if (version == nullptr || add == nullptr)
    return fail(Errc::unsupported, "library '" + path +
                                       "' is not an adapter library: its source code must register "
                                       "the adapters with the macro MAINSTAY_ADAPTERS(…)");
  if (*version != integration::adapter_interface_version)
    return fail(Errc::wrong_version,
                "library '" + path + "' was built for adapter interface version " +
                    std::to_string(*version) + ", but this release requires version " +
                    std::to_string(integration::adapter_interface_version) +
                    ". Rebuild the library");
  add(kinds);
  return {};
}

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
json::Value shown_source(const DefinitionSource& source, const std::string& hash) {
  using json::Value;
  Value mappings = Value::object();
  for (const auto& [file, text] : source.mappings)
    mappings.set(file, Value::string(json::to_text(
                           integration::without_secrets(json::parse(text).value_or(Value{})))));
  return Value::object({{"hash", Value::string(hash)},
                        {"definition", integration::definition_without_secrets(source.table)},
                        {"mappings", std::move(mappings)}});
}

// Parses the definition `file` and its mappings, which it reads through `read`. Also stores the
// unparsed input in `source`.
Result<AdapterDefinition> read_definition(const std::string& file, DefinitionSource& source,
                                          const integration::ReadFile& read) {
  TRY_ASSIGN(const std::string text, read(file));
  TRY_ASSIGN(source.table, config::read_table(file, text));
  const sys::Path path{file}, directory = path.parent_path();
  auto definition = integration::parse_definition(
      path.stem().string(), source.table, [&](const std::string& name) {
        // An absolute `name` overrides `directory`.
        auto mapping = read((directory / name).string());
        if (mapping) source.mappings[name] = *mapping;
        return mapping;
      });
  if (!definition) return fail(definition.error().code, file + ": " + definition.error().message);
  definition->directory = directory.string();
  return definition;
}

std::string library_of(const AdapterDefinition& definition) {
  return (sys::Path{definition.directory} / definition.library).string();
}

}  // namespace

Result<std::unique_ptr<integration::Adapter>> make_checked(const AdapterDefinition& definition,
                                                           const AdapterKinds& kinds) {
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
  return made;
}

Result<OneAdapter> read_adapter(const std::string& file) {
  OneAdapter one;
  DefinitionSource source;
  TRY_ASSIGN(one.definition, read_definition(file, source, [](const std::string& name) {
               return sys::read_text_file(name, definition_bytes_max);
             }));
  auto kinds = std::make_shared<AdapterKinds>();
  add_built_in_kinds(*kinds);
  Libraries loader;
  if (!one.definition.library.empty()) TRY(add_library(loader, library_of(one.definition), *kinds));
  one.kinds = std::move(kinds);
  return one;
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
  DefinitionSource source;
  TRY_ASSIGN(
      AdapterDefinition definition,
      read_definition(file, source, [this](const std::string& name) { return files_.read(name); }));
  // `definition.hash` covers the definition and its mappings. A second hash,
  // `definition.content_hash`, also covers the library and the EDI guides, which are files that the
  // settings of an EDI adapter name. `named_files` collects the text of the mappings and guides for
  // that second hash.
  std::map<std::string, std::string> named_files = source.mappings;
  for (const json::Value& guide : json::items_at(definition.settings, "guides"))
    if (definition.kind == "edi" && guide.is(json::Type::string))
      named_files[guide.text()] =
          files_.read((sys::Path{definition.directory} / guide.text()).string()).value_or("");
  // load_contained() turns an exception into an error, and skips an adapter whose loading has
  // crashed this node before.
  const auto contained = [&](const std::function<Result<void>()>& load) -> Result<void> {
    const auto good = sys::load_contained(crashes_, definition.name, load);
    if (!good) return fail(good.error().code, file + ": " + good.error().message);
    return {};
  };
  if (!definition.library.empty())
    TRY(contained([&] { return load_library(library_of(definition), into); }));
  const std::string hash =
      content_hash(source.table, named_files, loader_.version_of(library_of(definition)));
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
  json::Value visible = shown_source(source, definition.hash);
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
