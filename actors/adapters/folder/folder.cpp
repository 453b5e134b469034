#include "actors/adapters/folder/folder.hpp"

#include "actors/adapters/folder/names.hpp"
#include "runtime/base/log.hpp"

namespace mainstay::adapters {

bool fails_the_folder(const Error& error) {
  return error.code == Errc::unavailable || error.code == Errc::deadline_exceeded ||
         error.code == Errc::unauthorized;
}

void IgnoredEntries::report(const std::string& directory, const std::vector<std::string>& names) {
  std::set<std::string>& reported = reported_[directory];
  for (const std::string& name : names)
    if (!reported.contains(name) && !is_unfinished(name))
      log_warn("adapter",
               "{}: ignoring '{}', because it is a symbolic link or a special file. Deliver a "
               "regular file instead",
               directory, utf8_name(name));
  reported = {names.begin(), names.end()};
}

std::set<std::string> IgnoredEntries::in(const std::string& directory) const {
  const auto names = reported_.find(directory);
  return names == reported_.end() ? std::set<std::string>{} : names->second;
}

}  // namespace mainstay::adapters
