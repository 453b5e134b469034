#include "runtime/tool/deploy/site_client.hpp"

#include <sstream>

#include "runtime/net/tls/certificates.hpp"
#include "runtime/tool/cluster/safe_stop.hpp"
#include "runtime/tool/deploy/deployed_site.hpp"

namespace mainstay::tool {

SiteClient::SiteClient(const Run& run, ContextFlags flags)
    : run_{std::make_unique<Run>(
          Run{run.world, run.version, std::move(flags), run.deadline_text, run.json})} {}

Result<SiteClient> SiteClient::open(const Run& run, const std::filesystem::path& folder) {
  TRY_ASSIGN(const auto nodes, configurations_in(folder));
  ContextFlags flags;
  for (const config::Config& node : nodes)
    flags.endpoints.push_back((node.api_tls_certificate.empty() ? "http://" : "https://") +
                              node.api_address());
  // The CA from --ca or MAINSTAY_CA may be meant for another cluster. It is therefore used only if
  // the directory's own ca.pem did not issue the API certificate.
  if (nodes.front().api_tls_certificate != "/etc/mainstay/api.pem" ||
      !tls::is_issued_by(folder / "api.pem", folder / "ca.pem"))
    flags.ca = given_ca(run);
  if (flags.ca.empty()) flags.ca = folder / "ca.pem";
  flags.token_file = folder / "token";
  return SiteClient{run, std::move(flags)};
}

Result<std::string> SiteClient::command(std::vector<std::string> words,
                                        std::vector<std::string>* notices) const {
  const ContextFlags& flags = run_->flags;
  words.insert(words.end(), {"--json", "--ca", flags.ca, "--token-file", flags.token_file,
                             "--deadline", run_->deadline_text});
  for (const std::string& endpoint : flags.endpoints) words.push_back("--endpoint=" + endpoint);
  std::stringstream out, err;
  const World& outer = run_->world;
  // The nested command gets its own output streams, an empty environment and no terminal.
  const World world{outer.in, out, err, {}, outer.clock, outer.random, false, false, outer.pause};
  const int code = tool::run(words, world, run_->version);
  Error error{Errc::internal, "`mainstay " + words.front() + "` failed"};
  // With --json, each line on standard error is a JSON object with either an error or a notice.
  for (std::string line; std::getline(err, line);) {
    const json::Value printed = json::parse(line).value_or(json::Value::object());
    if (const auto known = errc_of(text_of(printed, "error")))
      error = {*known, text_of(printed, "message")};
    else if (notices != nullptr)
      notices->push_back(text_of(printed, "notice"));
  }
  if (code == 0) return out.str();
  return Failure{std::move(error)};
}

Result<void> SiteClient::create_token(std::vector<std::string> words,
                                      const std::filesystem::path& file) const {
  words.insert(words.begin(), {"token", "create"});
  TRY_ASSIGN(const std::string output, command(std::move(words)));
  TRY_ASSIGN(const json::Value made, json::parse(output));
  TRY(write_private_file(file, text_of(made, "token") + "\n"));
  return {};
}

Result<void> SiteClient::revoke_token(const std::string& id) const {
  const auto revoked = command({"token", "revoke", id});
  if (revoked || revoked.error().code == Errc::not_found) return {};
  return Failure{revoked.error()};
}

std::string given_ca(const Run& run) {
  return run.flags.ca.empty() ? variable(run.world.environment, "MAINSTAY_CA") : run.flags.ca;
}

Result<void> retry_for(const Run& run, Millis longest, const std::function<Result<void>()>& check) {
  Result<void> last;
  TRY(poll_until(run, longest, [&](Millis) -> Result<bool> {
    last = check();
    return last || last.error().code == Errc::unauthorized;
  }));
  return last;
}

}  // namespace mainstay::tool
