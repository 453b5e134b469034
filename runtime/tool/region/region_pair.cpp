#include "runtime/tool/region/region_pair.hpp"

#include <fmt/format.h>

#include "runtime/tool/cluster/safe_stop.hpp"
#include "runtime/tool/held_signals.hpp"

namespace mainstay::tool {

namespace {

// Returns the connection settings for the other region. They start as a copy of the tool's own
// settings, and the --peer-* options override them. The same token works there, because tokens are
// replicated.
//
// With --peer-context, the settings come from that section of the context file instead. The tool's
// own flags and variables describe the local region, so they are ignored. Only the token is still
// used, if that section has none.
Result<Context> peer_context_of(const Run& run, const PeerOptions& options) {
  if (options.endpoints.empty() && options.context.empty())
    return fail(Errc::invalid_argument,
                "the command needs the other region's address. Give it with --peer-endpoint or "
                "--peer-context");
  ContextFlags flags = run.flags;
  config::Settings environment = run.world.environment;
  if (!options.context.empty()) {
    flags = {};
    flags.context = options.context;
    std::erase_if(environment, [](const auto& variable) {
      return variable.first.starts_with("MAINSTAY_") && variable.first != "MAINSTAY_CONTEXT_FILE";
    });
  }
  flags.endpoints = options.endpoints;
  if (!options.ca.empty()) flags.ca = options.ca;
  if (!options.token_file.empty()) {
    flags.token.clear();
    flags.token_file = options.token_file;
  }
  TRY_ASSIGN(Context peer, find_context(flags, environment));
  if (peer.token.empty())
    peer.token = find_context(run.flags, run.world.environment).value_or(Context{}).token;
  return peer;
}

Failure peer_failure(const std::string& peer, const Error& error) {
  return fail(error.code, "cannot connect to region " + peer + ": " + error.message +
                              ". Check --peer-endpoint, --peer-ca and --peer-token-file, or "
                              "--peer-context");
}

// Fails unless each of the two clusters names the other as its peer.
Result<void> check_are_peers(const RegionStatus& here, const RegionStatus& there) {
  if (there.paired && there.cluster == here.peer_cluster && there.peer_cluster == here.cluster)
    return {};
  const std::string found = !there.paired ? "a cluster that is not paired"
                            : there.cluster == here.cluster
                                ? "region " + here.name + " itself"
                                : "region " + there.name + " of another pair";
  return fail(Errc::conflict,
              "the peer's address must lead to region " + here.peer + ", but it leads to " + found);
}

}  // namespace

void add_peer_options(CLI::App* command, PeerOptions& options) {
  command
      ->add_option("--peer-endpoint", options.endpoints,
                   "Address of a node of the other region, as `host:port` or `https://host:port`. "
                   "Repeat the option to try several nodes in turn.")
      ->allow_extra_args(false);
  command->add_option("--peer-context", options.context,
                      "Name of the section in `~/.config/mainstay/context.toml` that holds the "
                      "other region's connection settings.");
  command->add_option("--peer-ca", options.ca,
                      "CA certificate file (PEM) for verifying the other region's nodes.");
  command->add_option("--peer-token-file", options.token_file,
                      "File that contains an API token for the other region. By default, the "
                      "command uses the token of --peer-context, or else your own token.");
  command
      ->add_option("--wait-max", options.wait_max,
                   "Maximum time to wait for a change to reach the other region.")
      ->capture_default_str();
}

Result<RegionStatus> Side::status() const {
  TRY_ASSIGN(const json::Value document, get_region(*run));
  return region_status_of(document);
}

Result<RegionPair> RegionPair::open(Run& run, const PeerOptions& options) {
  RegionPair pair;
  TRY_ASSIGN(pair.wait_max_, config::parse_duration(options.wait_max));
  TRY_ASSIGN(Context context, peer_context_of(run, options));
  pair.here_.run = &run;
  TRY_ASSIGN(const RegionStatus here, pair.here_.status());
  if (!here.paired) return fail(Errc::conflict, "this cluster is not paired with another region");
  if (here.peer_cluster.empty())
    return fail(
        Errc::conflict,
        "region " + here.peer + " has not joined yet. Run `mainstay region status` for details");
  pair.here_.name = here.name;
  pair.peer_run_ = std::make_unique<Run>(Run{run.world, run.version});
  pair.peer_run_->deadline_text = run.deadline_text;
  pair.there_ = {pair.peer_run_.get(), here.peer};
  if (const auto opened = pair.peer_run_->open(std::move(context), "--peer-ca"); !opened)
    return peer_failure(here.peer, opened.error());
  const auto there = pair.there_.status();
  if (!there) return peer_failure(here.peer, there.error());
  TRY(check_are_peers(here, *there));
  return pair;
}

Result<void> RegionPair::wait_for(
    const Side& side, const std::string& goal,
    const std::function<bool(const RegionStatus&)>& is_reached) const {
  RegionStatus last;
  const auto has_reached = [&](Millis) -> Result<bool> {
    if (stops_on_signal_ && is_ended())
      return fail(Errc::unavailable, "the command was interrupted by a signal");
    TRY_ASSIGN(last, side.status());
    return is_reached(last);
  };
  TRY_ASSIGN(const bool reached, poll_until(*here_.run, wait_max_, has_reached));
  if (reached) return {};
  return fail(
      Errc::deadline_exceeded,
      fmt::format("region {} did not {} within --wait-max. Its link is {}{}", side.name, goal,
                  last.link, last.link_reason.empty() ? "" : ": " + last.link_reason));
}

Result<void> RegionPair::catch_up() const {
  TRY_ASSIGN(const RegionStatus own, here_.status());
  TRY_ASSIGN(const RegionStatus other, there_.status());
  TRY(wait_for(here_, "catch up with region " + there_.name,
               [&other](const RegionStatus& now) { return now.merged >= other.revision; }));
  return wait_for(there_, "catch up with region " + here_.name,
                  [&own](const RegionStatus& now) { return now.merged >= own.revision; });
}

}  // namespace mainstay::tool
