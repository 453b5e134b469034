// Backup storage in memory, for tests. It can simulate an outage, a full disk, and lost or
// truncated uploads.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/operations/backup/storage/storage.hpp"

namespace mainstay::services {

// The files of a repository and the injected faults. A Repository outlives the MemoryStorage
// objects through which a service accesses it.
struct Repository {
  std::map<std::string, std::string> files;
  std::optional<Error> trouble;  // If set, every call fails with this error.
  // Writing a file whose name contains this string fails with `storage_full`.
  std::string refused;
  std::string unlistable;  // Listing a folder whose name contains this string fails.
  std::string unreadable;  // Reading a file whose name contains this string is denied.
  // The fate of uploaded log files. The upload always reports success, but a `dropped` file is not
  // stored and a `cut` file loses its last byte.
  enum class Uploads : std::uint8_t { kept, dropped, cut } log_uploads = Uploads::kept;
  // A file whose name contains this string is stored with one changed bit.
  std::string garbled;
  // Listings omit the files for which this hook returns true.
  std::function<bool(const std::string& name)> is_unlisted;
  bool is_write_once = false;
  std::uint64_t bytes_read = 0;
  std::function<void()> during_call;  // A hook that runs once, inside the next call.
  // A hook that runs after each listing of a folder, before the result is returned.
  std::function<void(const std::string& folder)> after_listing;

  std::vector<std::string> names(const std::string& part) const {
    std::vector<std::string> found;
    for (const auto& [name, content] : files)
      if (name.find(part) != std::string::npos) found.push_back(name);
    return found;
  }
};

class MemoryStorage final : public backup::Storage {
 public:
  // If `has_trouble` is false, this object ignores `Repository::trouble` and works during an
  // outage.
  explicit MemoryStorage(Repository& repository, bool has_trouble = true)
      : repository_{repository}, has_trouble_{has_trouble} {}

  std::string text() const override { return "memory"; }
  Result<void> make() override { return check(); }
  Result<std::vector<backup::StorageEntry>> list(const std::string& folder) override {
    TRY(check());
    if (!repository_.unlistable.empty() && folder.find(repository_.unlistable) != std::string::npos)
      return fail(Errc::io_error, "planted");
    const std::string start = folder.empty() ? "" : folder + "/";
    std::map<std::string, backup::StorageEntry> found;
    const auto& files = repository_.files;
    for (auto at = files.lower_bound(start); at != files.end() && at->first.starts_with(start);) {
      const auto& [name, content] = *at;
      const std::string rest = name.substr(start.size());
      const std::string first = rest.substr(0, rest.find('/'));
      if (!repository_.is_unlisted || !repository_.is_unlisted(name))
        found[first] = {first, content.size(), first != rest};
      // '0' follows '/' in ASCII, so this skips the remaining files of a subfolder.
      at = first == rest ? std::next(at) : files.lower_bound(start + first + '0');
    }
    std::vector<backup::StorageEntry> all;
    all.reserve(found.size());
    for (const auto& [name, file] : found) all.push_back(file);
    if (const auto hook = repository_.after_listing) hook(folder);
    return all;
  }
  Result<std::string> get(const std::string& name, std::size_t /*bytes_max*/) override {
    TRY(check());
    if (!repository_.unreadable.empty() && name.find(repository_.unreadable) != std::string::npos)
      return fail(Errc::unauthorized, "planted");
    const auto at = repository_.files.find(name);
    if (at == repository_.files.end()) return fail(Errc::not_found, name);
    repository_.bytes_read += at->second.size();
    return at->second;
  }
  Result<void> put(const std::string& name, std::string_view content) override {
    TRY(check());
    if (!repository_.refused.empty() && name.find(repository_.refused) != std::string::npos)
      return fail(Errc::storage_full, "planted");
    if (name.find("/log/") != std::string::npos) {
      if (repository_.log_uploads == Repository::Uploads::dropped) return {};
      if (repository_.log_uploads == Repository::Uploads::cut) content.remove_suffix(1);
    }
    if (!repository_.files.emplace(name, content).second) return fail(Errc::already_exists, name);
    if (!repository_.garbled.empty() && name.find(repository_.garbled) != std::string::npos)
      repository_.files[name].back() ^= 1;
    return {};
  }
  Result<void> remove(const std::string& name) override {
    TRY(check());
    if (repository_.is_write_once) return fail(Errc::unauthorized, "write-once");
    repository_.files.erase(name);
    return {};
  }

 private:
  Result<void> check() const {
    if (const auto hook = std::exchange(repository_.during_call, nullptr)) hook();
    if (has_trouble_ && repository_.trouble) return Failure{*repository_.trouble};
    return {};
  }

  Repository& repository_;
  const bool has_trouble_;
};

}  // namespace mainstay::services
