// The HTTP client with which the service `region` calls another cluster. That cluster is either the
// other region or the arbiter, a cluster at a third site that settles which region may take over.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/net/http/client.hpp"
#include "runtime/operations/region/fault.hpp"

namespace mainstay::services {

struct RemoteSettings {
  std::string table;  // The name of the TOML table with these settings, such as "settings.arbiter".
  std::vector<config::Endpoint> endpoints;
  bool tls = true;
  std::string ca;          // The CA file. If empty, the system's CAs are used.
  std::string token_file;  // Empty if the cluster requires no token.
};

struct RegionSettings {
  RemoteSettings peer;
  std::optional<RemoteSettings> arbiter;
  std::string arbiter_collection;
};
// Errors: invalid_argument, with a message that names the setting.
Result<RegionSettings> parse_region_settings(const json::Value& settings);

// The result of a call. Exactly one of `reply`, `error` and `fault` is meaningful.
struct RemoteResult {
  http::Reply reply;           // A successful response, with a status below 300.
  std::optional<Error> error;  // An error response from the cluster, or a network error.
  // A problem with the token file or a certificate prevented the call.
  std::optional<region::Fault> fault;
};

// Not thread-safe.
class Remote {
 public:
  explicit Remote(RemoteSettings settings) : settings_{std::move(settings)} {}

  std::size_t endpoints() const { return settings_.endpoints.size(); }

  // Sends a request and calls `done` once, on any thread. The response must begin within the time
  // `within`. A long response may then take any time, as long as data keeps arriving.
  void send(std::size_t endpoint, http::Call call, Millis within,
            std::function<void(RemoteResult)> done);
  // Call this with each result. After a failure, the next call rereads the token or CA file,
  // because an operator may have corrected it.
  void note(const RemoteResult& result);

 private:
  // Loads the CA file and the token file, unless they are already loaded.
  std::optional<region::Fault> load_files();

  const RemoteSettings settings_;
  std::unique_ptr<http::Client> client_;
  std::optional<std::string> token_;
};

}  // namespace mainstay::services
