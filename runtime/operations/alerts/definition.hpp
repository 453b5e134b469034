// The alert definition, which configures where and how a node sends the doctor's findings.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::alerts {

// The file is in services.directory and contains TOML. Its name does not end in .toml, because
// earlier releases would treat it as a service, and an unknown service would block a rollback to
// them.
inline constexpr const char* definition_file = "alerts.conf";

enum class ChannelKind : std::uint8_t { email, webhook, dingtalk, wecom, feishu, heartbeat };

struct Channel {
  std::string name;
  ChannelKind kind = ChannelKind::webhook;
  std::string url;     // Never displayed, because it often contains a key.
  std::string secret;  // The password, bearer token or signing key. It may be empty.
  std::string ca_file, proxy;
  // The remaining fields apply only to e-mail.
  bool requires_tls = true;
  std::string user, from;
  std::vector<std::string> to;

  bool operator==(const Channel&) const = default;
};

struct Definition {
  std::string hash;         // A hash of the settings, but not of the files that they name.
  std::string name;         // If it is empty, messages use the name of the cluster.
  std::string console_url;  // If it is empty, messages link to the node that sends them.
  bool chinese = false;
  // A warning must last this long before it is reported, and a critical finding half as long.
  Millis delay = std::chrono::minutes{1};
  // The interval between reminders of a critical finding. Warnings are repeated at most daily.
  Millis repeat = std::chrono::hours{4};
  // The codes of the findings that are never reported.
  std::vector<std::string> ignore;
  std::vector<Channel> channels;  // This includes any heartbeat channel.

  // Returns how often the node checks for findings, which is a sixth of `delay`, from 0.5 to 10 s.
  Millis check_interval() const;
  bool operator==(const Definition&) const = default;
};
using DefinitionPtr = std::shared_ptr<const Definition>;

// Reads the definition with its credential files. The result is null if there is no definition.
// Errors: invalid_argument, io_error, too_large.
Result<DefinitionPtr> load_definition(const std::string& services_directory);

}  // namespace mainstay::alerts
