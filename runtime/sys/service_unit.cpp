#include "runtime/sys/service_unit.hpp"

#include <algorithm>
#include <iomanip>
#include <map>
#include <sstream>

#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include "runtime/base/assert.hpp"
#include "runtime/sys/program.hpp"

namespace mainstay::sys {

namespace {

constexpr Millis systemctl_wait_max{5000};
constexpr const char* packaged_user = "mainstay";
constexpr std::size_t user_groups_max = 1024;

// systemctl separates the items of a list by spaces, and quotes those that contain one.
std::vector<std::string> items_of_property(const std::string& value) {
  std::vector<std::string> items;
  std::istringstream words{value};
  for (std::string word; words >> std::quoted(word);) items.push_back(word);
  return items;
}

Path real_path_of(const Path& path) {
  std::error_code error;
  const Path real = std::filesystem::weakly_canonical(path, error);
  return error ? path : real;
}

bool is_at_or_below(const Path& path, const Path& directory) {
  const Path relative = real_path_of(path).lexically_relative(real_path_of(directory));
  return !relative.empty() && *relative.begin() != "..";
}

std::string node_user_name(const std::optional<ServiceUnit>& unit, const Path& data_directory) {
  if (unit) return unit->user;
  struct ::stat status {};
  const ::passwd* user = ::getpwnam(packaged_user);
  const bool owns = user != nullptr && ::stat(data_directory.c_str(), &status) == 0 &&
                    status.st_uid == user->pw_uid;
  return owns ? packaged_user : "";
}

std::vector<::gid_t> group_ids_of(const std::string& user, ::gid_t primary,
                                  const std::vector<std::string>& more) {
  std::vector<::gid_t> ids(user_groups_max);
  int count = static_cast<int>(ids.size());
  ::getgrouplist(user.c_str(), primary, ids.data(), &count);
  ids.resize(std::min(ids.size(), static_cast<std::size_t>(count)));
  for (const std::string& name : more)
    if (const ::group* group = ::getgrnam(name.c_str())) ids.push_back(group->gr_gid);
  return ids;
}

}  // namespace

std::optional<ServiceUnit> parse_service_unit(std::string_view shown, const Path& configuration) {
  std::map<std::string, std::string> properties;
  std::istringstream lines{std::string{shown}};
  for (std::string name, value; std::getline(lines, name, '=') && std::getline(lines, value);)
    properties[name] += value + " ";
  const std::vector<std::string> command = items_of_property(properties["ExecStart"]);
  // The unit must name this configuration file in its command, alone or as in "--option=FILE".
  const auto names_file = [&configuration](const std::string& word) {
    const Path file = word.substr(word.find('=') + 1);
    return file.is_absolute() && real_path_of(file) == real_path_of(configuration);
  };
  if (std::none_of(command.begin(), command.end(), names_file)) return std::nullopt;
  ServiceUnit unit;
  std::istringstream{properties["User"]} >> unit.user;
  unit.groups = items_of_property(properties["Group"] + properties["SupplementaryGroups"]);
  // ProtectSystem=strict makes all paths read-only except the listed ones. With bind mounts, the
  // node sees other paths than this process does, so the restriction cannot be checked and is
  // ignored.
  unit.read_only = properties["ProtectSystem"].starts_with("strict") &&
                   items_of_property(properties["BindPaths"]).empty();
  for (const std::string& name : items_of_property(properties["StateDirectory"]))
    unit.writable.push_back(Path{"/var/lib"} / name);
  for (const std::string& path : items_of_property(properties["ReadWritePaths"]))
    // A path may have a prefix such as '-', which is removed.
    unit.writable.emplace_back(path.substr(std::min(path.find('/'), path.size())));
  return unit;
}

std::optional<ServiceUnit> service_unit_of(const Path& configuration) {
  std::error_code error;
  if (configuration.empty() || !std::filesystem::exists("/run/systemd/system", error))
    return std::nullopt;
  const std::string properties =
      "--property=ExecStart,User,Group,SupplementaryGroups,ProtectSystem,BindPaths,StateDirectory,"
      "ReadWritePaths";
  const auto ran =
      run_program({"/bin/systemctl", "show", "mainstayd", properties}, systemctl_wait_max);
  if (!ran || ran->exit_code != 0) return std::nullopt;
  return parse_service_unit(ran->output, configuration);
}

std::string data_directory_obstacle(const ServiceUnit& unit, const Path& directory) {
  const auto holds = [&directory](const Path& path) { return is_at_or_below(directory, path); };
  if (!unit.read_only || std::any_of(unit.writable.begin(), unit.writable.end(), holds)) return {};
  return "data.directory: the systemd unit does not let the node write to '" + directory.string() +
         "'. Run `systemctl edit mainstayd`, and add ReadWritePaths=\"" + directory.string() +
         "\" to the [Service] section";
}

NodeUser::NodeUser(const std::optional<ServiceUnit>& unit, const Path& data_directory)
    : own_group_{::getegid()}, own_groups_(user_groups_max) {
  if (::geteuid() != 0) return;
  const std::string name = node_user_name(unit, data_directory);
  const ::passwd* user = ::getpwnam(name.c_str());
  if (user == nullptr || user->pw_uid == 0) return;
  const ::uid_t id = user->pw_uid;
  const ::gid_t group = user->pw_gid;
  const auto groups = group_ids_of(name, group, unit ? unit->groups : std::vector<std::string>{});
  const int count = ::getgroups(static_cast<int>(own_groups_.size()), own_groups_.data());
  // A container may deny root these changes.
  if (count < 0 || ::setgroups(groups.size(), groups.data()) != 0) return;
  own_groups_.resize(static_cast<std::size_t>(count));
  if (::setegid(group) == 0 && ::seteuid(id) == 0)
    name_ = name;
  else
    restore();
}

NodeUser::~NodeUser() {
  if (!name_.empty()) restore();
}

void NodeUser::restore() const {
  const bool restored = ::seteuid(0) == 0 && ::setegid(own_group_) == 0 &&
                        ::setgroups(own_groups_.size(), own_groups_.data()) == 0;
  ASSERT(restored);
}

}  // namespace mainstay::sys
