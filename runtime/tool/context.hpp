// A context determines the cluster to which the tool connects, and the credentials that it uses.
// Flags take precedence over the environment, which takes precedence over the context file. That
// file is ~/.config/mainstay/context.toml, unless MAINSTAY_CONTEXT_FILE names another. For example:
//
//   endpoints = "10.0.0.1:7400,10.0.0.2:7400,10.0.0.3:7400"     # the default context
//   token_file = "~/.config/mainstay/token"
//   ca = "/etc/mainstay/ca.pem"
//   repository = "/mnt/backups"                                 # see backup/backup_context.hpp
//   identity = "~/recovery.key"
//   [plant-b]                                                   # chosen by --context plant-b
//   endpoints = "https://10.1.0.1:7400"
//
// An endpoint is host:port or http(s)://host[:port][/prefix]. If `ca` is set, host:port means
// HTTPS. Otherwise, it gets a token only if it is a loopback address. If no endpoint is given
// anywhere, the tool uses the node on this host (local_node.hpp).
#pragma once

#include <map>
#include <string>
#include <vector>

#include "runtime/base/config/config.hpp"
#include "runtime/base/config/values.hpp"

namespace mainstay::tool {

struct Context {
  std::vector<config::Endpoint> endpoints;
  bool tls = false;
  std::string token;  // The API token, or "" for none.
  std::string ca;     // A PEM file with the trusted CAs, or "" for the system's CAs.
  // The path prefixes of gateways, keyed by "host:port".
  std::map<std::string, std::string> prefixes = {};
  std::string token_file = {};  // The file from which `token` was read, or "".
  // A warning for the user if MAINSTAY_ENDPOINTS and --context have no address in common.
  std::string warning = {};
  // True if an endpoint has the scheme http://, which allows sending the token unencrypted.
  bool declares_plain = false;
};

// The context options from the command line. An empty value means that the option was not given.
struct ContextFlags {
  std::vector<std::string> endpoints;
  std::string context, token, token_file, ca;
  // The configuration files of nodes on this host (--config).
  std::vector<std::string> configurations = {};
};

// Returns the path of the context file, or "" if there is no home directory.
std::string context_file(const config::Settings& environment);

// Combines the flags, the environment and the context file. Fails with `invalid_argument` and names
// the file and line, variable or flag that is wrong. Fails with `not_found` if a named context or a
// token file does not exist.
Result<Context> find_context(const ContextFlags& flags, const config::Settings& environment);

// Returns the settings of the context that the flags or the environment select, with "~/" expanded
// in the paths of files. The errors are those of find_context().
using ContextSettings = std::map<std::string, std::string>;
Result<ContextSettings> context_settings(const ContextFlags& flags,
                                         const config::Settings& environment);

// Returns the value of an environment variable, or "" if it is not set.
std::string variable(const config::Settings& environment, std::string_view name);

}  // namespace mainstay::tool
