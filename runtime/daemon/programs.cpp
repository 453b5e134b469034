// The "installed" definition of an actor kind is the version that is currently in the services
// directory. The "checked" definition is the last version whose program started successfully in a
// test. actor::CheckedProgram runs the tests and keeps a copy of the program that passed. This file
// replaces installed definitions with checked ones, so that a broken deployment does not stop the
// actors.
#include "runtime/daemon/programs.hpp"

#include <condition_variable>
#include <system_error>
#include <thread>
#include <utility>

#include "runtime/actor/checked_program.hpp"
#include "runtime/base/config/toml.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/daemon/content_hash.hpp"
#include "runtime/daemon/definition_files.hpp"

namespace mainstay::daemon {

namespace {

using actor::CheckedProgram;
using KindDefinition = std::shared_ptr<const service_host::Definition>;

sys::Path file_of_kind(const service_host::Definition& definition) {
  return sys::Path{definition.directory} / (definition.name + ".toml");
}

Result<CheckedProgram::Definition> read_kind(const sys::Path& file) {
  TRY_ASSIGN(const std::string text, sys::read_text_file(file, limits::mib));
  TRY_ASSIGN(json::Value table, config::read_table(file.string(), text));
  if (table.find("kind") == nullptr) table.set("kind", json::Value::string(placement::actor_kind));
  TRY_ASSIGN(const auto parsed, service_host::parse_definition(file.stem().string(), table));
  if (!parsed.runs_actors()) return fail(Errc::invalid_argument, "this is no kind of actors");
  TRY(actor::parse_settings(parsed.settings));
  return CheckedProgram::Definition{table, content_hash(table)};
}

// Returns the words of the commands in the definitions next to `file`.
std::set<std::string> other_commands(const sys::Path& file) {
  std::set<std::string> words;
  std::error_code error;
  for (std::filesystem::directory_iterator at{file.parent_path(), error}, end; !error && at != end;
       at.increment(error)) {
    if (at->path().extension() != ".toml" || at->path() == file) continue;
    if (const auto other = read_kind(at->path()))
      for (const json::Value& word : json::find(other->table, "/settings/program")->items())
        words.insert(word.text());
  }
  return words;
}

// Checks the program of one actor kind on a background thread whenever its files change.
class WatchedKind {
 public:
  // `kept` is the directory for the copy of the program.
  WatchedKind(const service_host::Definition& installed, const sys::Path& kept)
      : program_{std::make_shared<CheckedProgram>(CheckedProgram::Options{
            file_of_kind(installed), kept, std::bind_front(read_kind, file_of_kind(installed)),
            std::bind_front(other_commands, file_of_kind(installed))})},
        thread_{[this, name = installed.name](const std::stop_token& stop) { watch(name, stop); }} {
    adopt(installed);
  }

  // Returns the last checked definition, or the installed one until the first check has ended. The
  // pointer changes only if the definition does, because a new pointer makes the service host
  // restart the kind's actors.
  const KindDefinition& definition() {
    const auto current = program_->current();
    // `current` is the latest result of the background check of the program, and `known_` is the
    // result that the previous call saw. The definition stays the same if they are equal, or if the
    // first check has not ended yet.
    if (std::exchange(known_, current) == current || current->definition.is(json::Type::null))
      return definition_;
    auto checked = service_host::parse_definition(definition_->name, current->definition);
    if (!checked || checked->hash == definition_->hash) return definition_;
    checked->made_by = definition_->made_by;
    checked->directory = definition_->directory;
    adopt(*std::move(checked));
    return definition_;
  }

 private:
  // Makes `next` the current definition, and links it to the checked program.
  void adopt(service_host::Definition next) {
    next.program = program_;
    next.content = [program = program_] { return program->current()->content; };
    definition_ = std::make_shared<const service_host::Definition>(std::move(next));
  }

  void watch(const std::string& kind, const std::stop_token& stop) {
    std::mutex mutex;
    std::unique_lock lock{mutex};
    std::condition_variable_any stopped;
    while (!stop.stop_requested()) {
      const Millis pause = catching([&] { return program_->refresh(stop); },
                                    [&kind](const std::string& what) {
                                      log_error(kind, "cannot check the program: {}", what);
                                      return Millis{10'000};
                                    });
      // This sleeps for `pause`, but wakes up when a stop is requested.
      stopped.wait_for(lock, stop, pause, [] { return false; });
    }
  }

  const std::shared_ptr<CheckedProgram> program_;
  // The result of the check that definition() saw last.
  std::shared_ptr<const CheckedProgram::Current> known_;
  KindDefinition definition_;
  std::jthread thread_;
};

// Holds one WatchedKind for each actor kind that is defined.
class WatchedKinds {
 public:
  explicit WatchedKinds(sys::Path root) : root_{std::move(root)} {}

  // Returns `installed`, with each actor kind replaced by its checked definition. The pointer stays
  // the same as long as nothing changes.
  service_host::DefinitionsPtr checked(const service_host::DefinitionsPtr& installed) {
    const bool is_new = std::exchange(installed_, installed) != installed;
    if (is_new) forget_removed();
    service_host::Definitions next = *installed;
    for (KindDefinition& one : next.usable)
      if (one->runs_actors())
        one = kinds_.try_emplace(one->name, *one, root_ / one->name).first->second.definition();
    // `checked_` is replaced only if the installed definitions or a checked definition have
    // changed.
    if (is_new || next.usable != checked_->usable)
      checked_ = std::make_shared<const service_host::Definitions>(std::move(next));
    return checked_;
  }

 private:
  // Stops watching the kinds that are no longer defined, and deletes the copies of their programs.
  // A kind whose file has a configuration error (`mistakes`) still counts as defined.
  void forget_removed() {
    const auto is_removed = [this](const std::string& name) {
      const KindDefinition found = find_definition(*installed_, name);
      return !(found && found->runs_actors()) && !installed_->mistakes.contains(name);
    };
    std::erase_if(kinds_, [&is_removed](const auto& kind) { return is_removed(kind.first); });
    std::error_code error;
    for (std::filesystem::directory_iterator at{root_, error}, end; !error && at != end;
         at.increment(error))
      if (is_removed(at->path().filename().string()))
        std::filesystem::remove_all(at->path(), error);
  }

  const sys::Path root_;
  service_host::DefinitionsPtr installed_, checked_;
  std::map<std::string, WatchedKind> kinds_;
};

}  // namespace

service_host::DefinitionsProvider with_checked_programs(service_host::DefinitionsProvider provider,
                                                        const sys::Path& data_directory) {
  auto kinds =
      std::make_shared<WatchedKinds>(std::filesystem::absolute(data_directory / "programs"));
  return [provider = std::move(provider), kinds = std::move(kinds)] {
    return kinds->checked(provider());
  };
}

Result<void> check_program(const service_host::Definition& definition) {
  TRY_ASSIGN(actor::Settings settings, actor::parse_settings(definition.settings));
  actor::Worker worker{definition.name, std::move(settings), definition.directory,
                       [](LogLevel, std::string_view) {}};
  const auto started = worker.try_out([] { return true; });
  if (started) return {};
  return fail(Errc::invalid_argument, file_of_kind(definition).string() +
                                          ": the worker cannot start: " + started.error().message);
}

}  // namespace mainstay::daemon
