#include "runtime/tool/backup/backup_context.hpp"

#include <filesystem>
#include <optional>

#include <fmt/format.h>

#include "runtime/tool/backup/repository_settings.hpp"
#include "runtime/tool/cli/command_text.hpp"
#include "runtime/tool/deploy/deploy_backup.hpp"

namespace mainstay::tool {

namespace {

// Returns the deployment directory that holds the context's CA file or token file.
std::optional<std::filesystem::path> deployment_of(ContextSettings& context) {
  for (const char* setting : {"ca", "token_file"}) {
    if (context[setting].empty()) continue;
    auto folder = std::filesystem::path{context[setting]}.parent_path();
    std::error_code error;
    if (std::filesystem::exists(folder / "deployment.json", error)) return folder;
  }
  return std::nullopt;
}

// Returns the context's repository. Its `url` is empty if the context has none.
Result<backup::StorageOptions> repository_of(ContextSettings& context) {
  backup::StorageOptions storage;
  if (const auto folder = deployment_of(context); folder && context["repository"].empty()) {
    const auto deployed = backup_in(*folder);
    if (!deployed && deployed.error().code != Errc::not_found) return Failure{deployed.error()};
    if (deployed) storage = deployed->storage;
  }
  for (const RepositorySetting& setting : repository_settings)
    if (!context[setting.name].empty()) storage.*setting.member = context[setting.name];
  return storage;
}

// Returns the context's key file for the repository, or "" if the context has none.
Result<std::string> identity_of(ContextSettings& context, const backup::StorageOptions& storage) {
  const auto folder = deployment_of(context);
  if (!folder || !context["identity"].empty()) return context["identity"];
  const auto deployed = backup_in(*folder, storage);
  if (!deployed && deployed.error().code == Errc::not_found) return std::string{};
  if (!deployed) return Failure{deployed.error()};
  TRY_ASSIGN(const DeployedSite site, DeployedSite::read(*folder));
  return find_recovery_key("", site, *deployed);
}

Failure missing_from_context(const CLI::App& command, const CLI::Option& option,
                             const char* setting) {
  const std::string label =
      option.get_positional() ? "the argument " + label_of(command, option) : option.get_name();
  return fail(
      Errc::invalid_argument,
      fmt::format("{} is required, because the context has no `{}`. Run `{} --help` for usage",
                  label, setting, tool::name_of(command)));
}

// The context's credentials are taken only together with its repository, so that they never reach
// another server. Options on the command line take precedence.
Result<void> take_repository(const Run& run, const CLI::App& command, const CLI::Option& option,
                             backup::StorageOptions& storage) {
  TRY_ASSIGN(ContextSettings context, context_settings(run.flags, run.world.environment));
  TRY_ASSIGN(const backup::StorageOptions known, repository_of(context));
  if (known.url.empty()) return missing_from_context(command, option, "repository");
  for (const RepositorySetting& setting : repository_settings)
    if ((storage.*setting.member).empty()) storage.*setting.member = known.*setting.member;
  print_notice(run, "using the context's repository " + storage.url);
  return {};
}

Result<void> take_identity(const Run& run, const CLI::App& command, const CLI::Option& option,
                           BackupSelection& selection) {
  TRY_ASSIGN(ContextSettings context, context_settings(run.flags, run.world.environment));
  TRY_ASSIGN(selection.identity, identity_of(context, selection.repository));
  if (selection.identity.empty()) return missing_from_context(command, option, "identity");
  return {};
}

void default_to_context(CLI::Option& option, const char* setting) {
  option.required(false);
  option.description(
      fmt::format("{} Default: the `{}` of the context.", option.get_description(), setting));
}

}  // namespace

void on_backups(Run& run, CLI::App* command, const char* repository, BackupSelection& selection,
                std::function<Result<int>()> action) {
  CLI::Option* location = command->get_option(repository);
  CLI::Option* identity = command->get_option_no_throw("--identity");
  const bool needs_repository = location->get_required();
  if (needs_repository) default_to_context(*location, "repository");
  if (identity != nullptr) default_to_context(*identity, "identity");
  // An option counts as given even if its value is empty, so that an unset variable in a script
  // does not select the context's repository.
  on(run, command, [=, &run, &selection]() -> Result<int> {
    if (location->count() == 0) {
      if (!needs_repository) return action();
      TRY(take_repository(run, *command, *location, selection.repository));
    }
    if (identity != nullptr && identity->count() == 0)
      TRY(take_identity(run, *command, *identity, selection));
    return action();
  });
}

}  // namespace mainstay::tool
