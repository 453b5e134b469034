#include "runtime/tool/actor/kind_installation.hpp"

#include <algorithm>
#include <cerrno>

#include <fmt/format.h>
#include <grp.h>
#include <pwd.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "actors/service_host/definition.hpp"
#include "runtime/actor/deployed_program.hpp"
#include "runtime/base/checksum.hpp"
#include "runtime/base/config/toml.hpp"
#include "runtime/base/ids.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/cluster/placement/shards.hpp"
#include "runtime/sys/access.hpp"
#include "runtime/sys/links.hpp"
#include "runtime/sys/new_file.hpp"
#include "runtime/sys/service_unit.hpp"
#include "runtime/tool/cluster/safe_stop.hpp"
#include "runtime/tool/deploy/toml_edit.hpp"

namespace mainstay::tool {

namespace {

namespace fs = std::filesystem;

constexpr Millis kind_runs_within{120'000}, kind_restored_within{30'000};
constexpr const char* definition_heading = "# Written by `mainstay actor deploy`.\n";

std::string hash_of_source(const SourceFiles& files) {
  Hash128Stream hash;
  for (const auto& [name, file] : files) {
    const bool is_executable = (file.permissions & fs::perms::owner_exec) != fs::perms::none;
    hash.update(fmt::format("{}/{}/{}/{}/", name.size(), name, is_executable, file.content.size()));
    hash.update(file.content);
  }
  return hex_of(hash.digest()).substr(0, 16);
}

// Parses the definition as a node does, and fills in the fields that follow from it.
Result<void> parse_prepared(PreparedKind& prepared) {
  TRY_ASSIGN(json::Value table, config::read_table(prepared.kind + ".toml", prepared.definition));
  if (table.find("kind") == nullptr) table.set("kind", text(placement::actor_kind));
  TRY_ASSIGN(const auto parsed, service_host::parse_definition(prepared.kind, table));
  if (!parsed.runs_actors()) return fail(Errc::invalid_argument, "this is no kind of actors");
  TRY_ASSIGN(prepared.settings, actor::parse_settings(parsed.settings));
  prepared.hash = parsed.hash;
  prepared.shards = parsed.shards;
  return {};
}

// While this object exists, root works as the owner of a directory of actors. That user could put a
// link there after sys::check_links(), but the link then leads only to the user's own files.
class AsOwner {
 public:
  explicit AsOwner(const fs::path& actors) {
    struct ::stat status {};
    if (::geteuid() != 0 || ::stat(actors.c_str(), &status) != 0) return;
    const ::passwd* owner = ::getpwuid(status.st_uid);
    if (owner == nullptr) return;
    sys::ServiceUnit unit;
    unit.user = owner->pw_name;
    if (const ::group* shared = ::getgrgid(status.st_gid)) unit.groups = {shared->gr_name};
    user_.emplace(unit, actors);
    // A user who cannot reach the directory cannot change it either.
    if (::eaccess(actors.c_str(), X_OK) != 0) user_.reset();
  }

 private:
  std::optional<sys::NodeUser> user_;
};

// New files and directories get the group of their directory, through which a node may read them.
Result<void> make_installed_directory(const fs::path& directory) {
  TRY(sys::check_links(directory));
  std::error_code error;
  if (fs::is_directory(directory, error)) return {};
  TRY(make_installed_directory(directory.parent_path()));
  sys::create_inheriting_directory(directory, error);
  if (error) return Failure{sys::system_error("create", directory, error.value())};
  return sys::sync_directory(directory.parent_path());
}

Result<void> install_file(const fs::path& file, const std::string& content, bool is_executable,
                          bool is_public) {
  const auto installed = sys::read_file(file, content.size());
  if (installed && *installed == content) return {};
  const fs::path draft = file.parent_path() / ".new";
  std::error_code ignored;
  fs::remove(draft, ignored);
  TRY(sys::write_new_file(draft, content, 0600));
  sys::inherit_access(draft);
  auto mode = static_cast<unsigned>(fs::status(draft, ignored).permissions());
  if (is_public) mode |= 0044U;
  // Everyone who may read a program may also run it.
  if (is_executable) mode |= (mode & 0444U) >> 2;
  fs::permissions(draft, static_cast<fs::perms>(mode), ignored);
  return sys::rename_durably(draft, file);
}

bool is_public_path(const fs::path& path) {
  std::error_code ignored;
  return (fs::status(path, ignored).permissions() & fs::perms::others_read) != fs::perms::none;
}

// A definition may hold secrets, so it is no more public than the one that it replaces.
Result<void> install_definition(const fs::path& file, const std::string& content) {
  std::error_code ignored;
  const bool is_public = is_public_path(fs::exists(file, ignored) ? file : file.parent_path());
  return install_file(file, content, false, is_public);
}

fs::path version_in_definition(const fs::path& file, const std::string& content) {
  const json::Value table = config::read_table(file.string(), content).value_or(json::Value{});
  return file.parent_path() / actor::deployed_version(command_in_definition(table));
}

// Returns the node's entry in the list `field` of a service, or an empty object.
json::Value entry_of_node(const std::map<std::string, json::Value>& services,
                          const std::string& name, const char* field, std::uint64_t node) {
  if (const auto service = services.find(name); service != services.end())
    for (const json::Value& entry : items_at(service->second, field))
      if (number_at(entry, "node") == node) return entry;
  return json::Value::object();
}

}  // namespace

Result<PreparedKind> prepare_kind(KindSource source, const sys::Path& actors) {
  const std::string name = source.kind + ".toml";
  if (std::error_code ignored; fs::exists(actors.parent_path() / name, ignored))
    return fail(Errc::already_exists,
                "a service is named '" + source.kind + "'. Choose another name for the kind");
  if (source.command.empty())
    return fail(Errc::invalid_argument, name + R"(: settings.program must be a list of strings, )"
                                               R"(such as ["python3", "order.py"])");
  json::Value table = std::move(source.definition);
  if (table.is(json::Type::null)) {
    TRY_ASSIGN(table, read_toml_file(actors / name));
  }
  PreparedKind prepared;
  prepared.kind = source.kind;
  prepared.version =
      fs::path{source.kind + actor::versions_extension} / hash_of_source(source.files);
  prepared.files = std::move(source.files);
  json::Array words;
  for (const std::string& word : actor::deployed_command(prepared.version, source.command))
    words.push_back(text(word));
  const auto program = json::Value::object({{"program", json::Value::array(std::move(words))}});
  json::merge(table, json::Value::object({{"settings", program}}));
  prepared.definition = definition_heading + toml_text_of(table);
  if (const auto parsed = parse_prepared(prepared); !parsed)
    return fail(Errc::invalid_argument, name + ": " + parsed.error().message);
  return prepared;
}

Result<void> write_version(const PreparedKind& kind, const sys::Path& actors) {
  TRY(make_installed_directory(actors / kind.version));
  for (const auto& [name, file] : kind.files) {
    const auto has = [&file = file](fs::perms bit) { return (file.permissions & bit) == bit; };
    const fs::path target = actors / kind.version / name;
    TRY(make_installed_directory(target.parent_path()));
    TRY(install_file(target, file.content, has(fs::perms::owner_exec),
                     has(fs::perms::others_read)));
  }
  return {};
}

Result<std::vector<sys::File>> lock_actors(const std::set<sys::Path>& directories) {
  std::vector<sys::File> locks;
  for (const fs::path& directory : directories) {
    TRY_ASSIGN(sys::File opened, sys::File::open(directory, sys::File::Mode::read));
    // Some network file systems cannot lock a directory, which must not prevent a deployment.
    while (::flock(opened.descriptor(), LOCK_EX) != 0 && errno == EINTR) {
    }
    locks.push_back(std::move(opened));
  }
  return locks;
}

Result<void> Installation::add(const PreparedKind& kind, const sys::Path& actors) {
  Change change{actors / (kind.kind + ".toml"), kind.definition, {}, actors / kind.version};
  TRY(sys::check_links(change.file));
  TRY(sys::check_links_below(change.version));
  const AsOwner owner{actors};
  std::error_code ignored;
  change.is_new_version = !fs::exists(change.version, ignored);
  if (fs::exists(change.file, ignored)) {
    TRY_ASSIGN(change.previous, sys::read_file(change.file, limits::mib));
  }
  changes_.push_back(change);
  TRY(write_version(kind, actors));
  return install_definition(change.file, kind.definition);
}

Result<void> Installation::restore_definitions() const {
  for (const Change& change : changes_) {
    const AsOwner owner{change.file.parent_path()};
    if (sys::read_file(change.file, limits::mib).value_or("") != change.written) continue;
    TRY(change.previous ? install_definition(change.file, *change.previous)
                        : sys::remove_durably(change.file));
  }
  return {};
}

void Installation::remove_added_versions() const {
  for (const Change& change : changes_) {
    const AsOwner owner{change.file.parent_path()};
    if (!sys::check_links(change.version)) continue;
    std::error_code ignored;
    if (change.is_new_version) fs::remove_all(change.version, ignored);
    fs::remove(change.version.parent_path(), ignored);  // This removes only an empty directory.
  }
}

void Installation::remove_old_versions() const {
  for (const Change& change : changes_) {
    const fs::path previous = version_in_definition(change.file, change.previous.value_or(""));
    const AsOwner owner{change.file.parent_path()};
    if (previous == change.version || !sys::check_links(change.version)) continue;
    std::error_code error;
    for (fs::directory_iterator at{change.version.parent_path(), error}, end; !error && at != end;
         at.increment(error))
      if (at->path() != change.version && at->path() != previous) fs::remove_all(at->path(), error);
  }
}

Result<KindReports> KindReports::open(Run& run, std::vector<std::uint64_t> nodes) {
  KindReports reports{run, std::move(nodes)};
  TRY_ASSIGN(reports.before_, reports.fetch());
  return reports;
}

Result<KindReports::Services> KindReports::fetch() const {
  Services services;
  TRY(each_item(*run_, "/v1/services", "services", "", [&services](const json::Value& service) {
    services[text_of(service, "service")] = service;
    return true;
  }));
  return services;
}

// A node reports the hash of the definition in use. While it rejects a new definition, it keeps the
// previous one in use, and only the hash of the installed files changes.
Result<std::string> KindReports::awaited_in(const Services& now, const PreparedKind& kind) const {
  std::string awaited;
  for (const std::uint64_t node : nodes_) {
    const json::Value report = entry_of_node(now, kind.kind, "candidates", node);
    const placement::Content content = placement::content_of(report);
    const placement::Content earlier =
        placement::content_of(entry_of_node(before_, kind.kind, "candidates", node));
    const bool is_in_use = text_of(report, "hash") == kind.hash;
    if (!content.problem.empty() && (is_in_use || content.installed != earlier.installed))
      return fail(Errc::conflict,
                  fmt::format("{} cannot start on node {}: {}", kind.kind, node, content.problem));
    if (is_in_use && !content.hash.empty() && content.hash == content.installed) continue;
    const std::string mistake = text_of(entry_of_node(now, kind.kind, "mistakes", node), "mistake");
    awaited =
        fmt::format("node {} has not loaded it{}", node, mistake.empty() ? "" : ": " + mistake);
  }
  if (!awaited.empty()) return awaited;
  for (std::uint32_t shard = 0; shard < kind.shards; ++shard) {
    const std::string name = placement::shard_name(kind.kind, shard);
    const json::Value service = now.contains(name) ? now.at(name) : json::Value::object();
    const std::string state = text_of(service, "state"), detail = text_of(service, "detail");
    if (state != "running" && state != "stuck" && state != "paused" && state != "standby")
      return fmt::format("the shard {} is {}{}", name, state, detail.empty() ? "" : ": " + detail);
  }
  return std::string{};
}

Result<void> KindReports::wait_until_running(const PreparedKind& kind) const {
  std::string awaited;
  const auto has_started = [&](Millis) -> Result<bool> {
    TRY_ASSIGN(const Services now, fetch());
    TRY_ASSIGN(awaited, awaited_in(now, kind));
    return awaited.empty();
  };
  TRY_ASSIGN(const bool runs, poll_until(*run_, kind_runs_within, has_started));
  if (runs) return {};
  return fail(Errc::not_ready, kind.kind + " did not start within two minutes, because " + awaited);
}

void KindReports::wait_until_restored(const std::string& kind) const {
  const auto code_on = [&kind](const Services& services, std::uint64_t node) {
    const json::Value report = entry_of_node(services, kind, "candidates", node);
    return text_of(report, "hash") + text_of(report, "installed_hash");
  };
  const auto is_restored = [&](Millis) -> Result<bool> {
    TRY_ASSIGN(const Services now, fetch());
    return std::ranges::all_of(
        nodes_, [&](std::uint64_t node) { return code_on(now, node) == code_on(before_, node); });
  };
  if (!poll_until(*run_, kind_restored_within, is_restored).value_or(false))
    print_notice(*run_, "not every node has confirmed the previous code of " + kind +
                            " yet. Check it with `mainstay actor list`");
}

}  // namespace mainstay::tool
