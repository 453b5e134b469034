#include "runtime/daemon/adapter_libraries.hpp"

#include <cstdint>
#include <filesystem>
#include <map>
#include <system_error>

#include <dlfcn.h>

#include "runtime/base/log.hpp"
#include "runtime/daemon/definition_files.hpp"

namespace mainstay::daemon {

namespace {

void warn_of_shipped_library(const Error& error) {
  log_warn("adapter", "{}. Install Mainstay again", error.message);
}

// Returns the handles of the shipped libraries by their paths.
std::map<std::string, void*> open_shipped_libraries() {
  std::error_code ignored;
  const sys::Path program = std::filesystem::read_symlink("/proc/self/exe", ignored);
  std::map<std::string, void*> libraries;
  if (program.empty()) return libraries;
  const sys::Path folder = shipped_adapters_of(program);
  for (const auto& entry : std::filesystem::directory_iterator{folder, ignored}) {
    const sys::Path& file = entry.path();
    if (file.extension() != ".so") continue;
    if (const auto library = open_library(file.string()))
      libraries[file.string()] = *library;
    else
      warn_of_shipped_library(library.error());
  }
  return libraries;
}

}  // namespace

Result<void> add_kinds_of(void* library, const std::string& path,
                          integration::AdapterKinds& kinds) {
  const auto* version =
      static_cast<const std::uint32_t*>(dlsym(library, "mainstay_adapter_interface"));
  const auto add =
      reinterpret_cast<integration::AddAdapters>(dlsym(library, "mainstay_add_adapters"));
  if (version == nullptr || add == nullptr)
    return fail(Errc::unsupported, "library '" + path +
                                       "' is not an adapter library: its source code must register "
                                       "the adapters with the macro MAINSTAY_ADAPTERS(…)");
  if (*version < integration::adapter_interface_version_min ||
      *version > integration::adapter_interface_version)
    return fail(Errc::wrong_version,
                "library '" + path + "' was built for adapter interface version " +
                    std::to_string(*version) + ", but this release requires version " +
                    std::to_string(integration::adapter_interface_version) +
                    ". Rebuild the library");
  add(kinds);
  return {};
}

sys::Path shipped_adapters_of(const sys::Path& program) {
  const sys::Path in_prefix = MAINSTAY_SHIPPED_ADAPTERS_DIR;
  const sys::Path beside = program.parent_path() / in_prefix.filename();
  std::error_code ignored;
  return std::filesystem::is_directory(beside, ignored)
             ? beside
             : program.parent_path().parent_path() / in_prefix;
}

void add_shipped_kinds(integration::AdapterKinds& kinds) {
  static const std::map<std::string, void*> libraries = open_shipped_libraries();
  for (const auto& [path, library] : libraries)
    if (const auto added = add_kinds_of(library, path, kinds); !added)
      warn_of_shipped_library(added.error());
}

}  // namespace mainstay::daemon
