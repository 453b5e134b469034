// A client for a cluster that uses the addresses, the CA and the token in the cluster's deployment
// directory.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

class SiteClient {
 public:
  // `run` must outlive the client.
  SiteClient(const Run& run, ContextFlags flags);
  static Result<SiteClient> open(const Run& run, const std::filesystem::path& folder);

  Run& run() const { return *run_; }
  // Runs another command of the tool in this process with --json, and returns its output. `notices`
  // receives the notices that the command prints.
  Result<std::string> command(std::vector<std::string> words,
                              std::vector<std::string>* notices = nullptr) const;
  // Runs `token create` with these arguments, and saves the token.
  Result<void> create_token(std::vector<std::string> words,
                            const std::filesystem::path& file) const;
  // Revokes a token. A token that does not exist is not an error.
  Result<void> revoke_token(const std::string& id) const;

 private:
  std::unique_ptr<Run> run_;
};

// Returns the file that --ca or MAINSTAY_CA names, or "".
std::string given_ca(const Run& run);

// Repeats `check` until it succeeds, fails with `unauthorized`, or `longest` has passed. Returns
// its last result.
Result<void> retry_for(const Run& run, Millis longest, const std::function<Result<void>()>& check);

}  // namespace mainstay::tool
