#include "runtime/operations/region/fault.hpp"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>

namespace mainstay::region {

namespace {

// Distinguishes history_error() from other errors with the same code. The peer may run another
// release that matches this text, so it must not change.
constexpr std::string_view history_prefix = "the histories of the regions differ: ";

// In `text` and `remedy`, {0} is the name of the other region.
struct CauseWords {
  Cause cause;
  std::string_view name;
  bool needs_operator;
  std::string_view text;
  std::string_view remedy;
};

constexpr CauseWords cause_words[] = {
    {Cause::not_joined, "not_joined", false, "no changes have arrived from region {0} yet",
     "If region {0} has not joined yet, restore a new backup of this region there with `mainstay "
     "restore cluster --as-region {0}`. Otherwise check settings.endpoints of the region service"},
    {Cause::unreachable, "unreachable", false, "no node of region {0} responds",
     "Check the network and the nodes of region {0}. The link recovers automatically"},
    {Cause::silent, "silent", false, "region {0} has stopped sending changes and heartbeats",
     "Check the network, and run `mainstay doctor` in region {0}"},
    {Cause::service_not_running, "service_not_running", false,
     "the service that fetches the changes of region {0} is not running",
     "Run `mainstay service list`. Every node needs a service definition with kind = \"region\" in "
     "services.directory, and the service must not be paused"},
    {Cause::paused, "paused", false, "an operator has paused the link to region {0}",
     "Run `mainstay region link resume`, or wait until the pause ends"},
    {Cause::peer_paused, "peer_paused", false, "an operator has paused the link in region {0}",
     "Run `mainstay region link resume` in region {0}, or wait until the pause ends"},
    {Cause::merge_failed, "merge_failed", false,
     "this region cannot store the changes of region {0} at the moment",
     "Run `mainstay doctor` in this region. The link recovers automatically"},
    {Cause::token_rejected, "token_rejected", true, "region {0} rejected the link's token",
     "Check that settings.endpoints of the region service lists nodes of region {0}. Then run "
     "`mainstay token create link --role region` there, and save the token in settings.token_file"},
    {Cause::token_unreadable, "token_unreadable", true,
     "the token for region {0} cannot be read from its file",
     "Save the token in settings.token_file of the region service, on every node"},
    {Cause::certificate_rejected, "certificate_rejected", true,
     "the certificate of region {0} is not trusted",
     "Check that settings.ca of the region service contains the CA of region {0}, and that its "
     "certificates are valid for the names in settings.endpoints"},
    {Cause::wrong_peer, "wrong_peer", true,
     "the cluster that responds is not the paired region {0}",
     "Correct settings.endpoints of the region service. If region {0} was rebuilt, run `mainstay "
     "region remove` and `mainstay region add`, and let it join from a new backup"},
    {Cause::peer_not_paired, "peer_not_paired", true,
     "the cluster that should be region {0} is not paired with any region",
     "Check settings.endpoints of the region service. If the pairing was removed in region {0}, "
     "run `mainstay region remove` here too"},
    {Cause::cluster_version, "cluster_version", true,
     "region {0} has an incompatible release or cluster version",
     "Compare `mainstay upgrade status` in both regions, and upgrade the older one"},
    {Cause::clock_ahead, "clock_ahead", true,
     "the clock of region {0} is more than an hour ahead of this region's clock",
     "Run `mainstay time status` in both regions, and correct the clocks that are wrong"},
    {Cause::declaration_conflict, "declaration_conflict", true,
     "a change from region {0} contradicts a collection of this region",
     "Compare the declarations in both regions. If they cannot be made to agree, save the writes "
     "of one region with `mainstay region unsent`, and let that region join again"},
    {Cause::hold_expired, "hold_expired", true,
     "the link to region {0} was down for longer than the hold, so changes were discarded",
     "Save the writes of one region with `mainstay region unsent`. Then run `mainstay region "
     "remove` and `mainstay region add` in the other region, and let the first one join again"},
    {Cause::history_changed, "history_changed", true,
     "this region or region {0} has gone back to an older copy of its data",
     "Save the writes of the region that went back with `mainstay region unsent`. Then run "
     "`mainstay region remove` and `mainstay region add` in the other region, and let the first "
     "one join again"},
    {Cause::bad_page, "bad_page", true, "the response of region {0} is not a valid page of changes",
     "Check that settings.endpoints of the region service lists the API addresses of region {0}, "
     "and that no proxy changes the responses"},
    {Cause::merge_refused, "merge_refused", true, "this region rejected the changes of region {0}",
     "Run `mainstay doctor` in both regions"},
    {Cause::arbiter_unreachable, "arbiter_unreachable", false, "the arbiter does not respond",
     "Check the arbiter and settings.arbiter.endpoints of the region service. Until it responds, "
     "there is no automatic take-over, and the lease depends on the link to region {0}"},
    {Cause::arbiter_rejected, "arbiter_rejected", true, "the arbiter cannot be used",
     "Check settings.arbiter.ca and settings.arbiter.token_file of the region service. The token "
     "needs the role writer for the arbiter's collection"},
    {Cause::arbiter_not_declared, "arbiter_not_declared", true,
     "the arbiter's collection does not exist",
     "Run `mainstay collection declare region-arbiter` at the arbiter, or the same command with "
     "the name in settings.arbiter.collection"},
    {Cause::not_enrolled, "not_enrolled", false, "this region does not use the arbiter yet",
     "Restore the link to region {0}. A change of the arbiter takes effect when the lease is valid "
     "and region {0} has learned of the change"},
    {Cause::peer_not_enrolled, "peer_not_enrolled", false,
     "region {0} does not use the same arbiter, so there is no automatic take-over",
     "Give the region service in region {0} the same [settings.arbiter]"},
    {Cause::marked_lost, "marked_lost", false,
     "region {0} has marked this region as lost at the arbiter",
     "Restore the link to region {0}. The mark is removed when this region has caught up"},
    {Cause::outdated, "outdated", false,
     "region {0} kept working while its writes did not arrive here, so this region will not take "
     "over automatically",
     "Restore the link, or start region {0} again. If it is lost, and you can continue without "
     "its unsent writes, run `mainstay region take-over --peer-is-stopped`"},
    {Cause::definitions_missing, "definitions_missing", true,
     "this region and region {0} cannot run the same adapters and services",
     "Copy the missing definitions to that region, and check `mainstay flow status` and `mainstay "
     "service list` there. To move without an adapter or a service, pause it"},
};

const CauseWords& words_of(Cause cause) {
  const auto* found = std::ranges::find(cause_words, cause, &CauseWords::cause);
  ASSERT(found != std::end(cause_words));
  return *found;
}

// For these causes, the fault's detail already includes the table's text, so only the detail is
// shown.
bool is_named_by_detail(Cause cause) {
  return cause == Cause::wrong_peer || cause == Cause::clock_ahead || cause == Cause::peer_paused ||
         cause == Cause::definitions_missing;
}

// Interprets the error code with which the peer has rejected a page request.
Cause cause_of_peer(Errc code) {
  switch (code) {
    case Errc::unauthorized:
    case Errc::forbidden:
      return Cause::token_rejected;
    case Errc::wrong_cluster:
      return Cause::wrong_peer;
    case Errc::conflict:
      return Cause::peer_not_paired;
    case Errc::precondition_failed:
      return Cause::peer_paused;
    case Errc::compacted:
      return Cause::hold_expired;
    case Errc::not_found:  // The peer's release does not have this API route.
    case Errc::invalid_argument:
    case Errc::wrong_version:
      return Cause::cluster_version;
    case Errc::corrupt:
      return Cause::bad_page;
    default:
      return Cause::unreachable;
  }
}

}  // namespace

std::string_view to_string(Cause cause) {
  return words_of(cause).name;
}

std::optional<Cause> cause_of(std::string_view name) {
  const auto* found = std::ranges::find(cause_words, name, &CauseWords::name);
  if (found == std::end(cause_words)) return std::nullopt;
  return found->cause;
}

bool needs_operator(Cause cause) {
  return words_of(cause).needs_operator;
}

Error history_error(const std::string& evidence) {
  return {Errc::wrong_cluster, std::string{history_prefix} + evidence};
}

Fault fault_of_peer(const Error& error) {
  if (const std::size_t at = error.message.find(history_prefix);
      error.code == Errc::wrong_cluster && at != std::string::npos)
    return {Cause::history_changed, error.message.substr(at + history_prefix.size())};
  return {cause_of_peer(error.code), error.message};
}

Fault fault_of_arbiter(const Error& error) {
  if (error.code == Errc::not_found) return {Cause::arbiter_not_declared, error.message};
  // A client error (HTTP 4xx) or a corrupt response needs an operator. Other errors count as an
  // outage.
  const bool is_rejection = http_status_of(error.code) < 500 || error.code == Errc::corrupt;
  return {is_rejection ? Cause::arbiter_rejected : Cause::arbiter_unreachable, error.message};
}

std::optional<Fault> fault_of(const record::PageRefusal& refusal) {
  const std::string& detail = refusal.error.message;
  switch (refusal.fault) {
    case record::PageFault::wrong_peer:
      return Fault{Cause::wrong_peer, detail};
    case record::PageFault::wrong_version:
      return Fault{Cause::cluster_version, detail};
    case record::PageFault::clock_ahead:
      return Fault{Cause::clock_ahead, detail};
    case record::PageFault::hold_expired:
      return Fault{Cause::hold_expired, detail};
    case record::PageFault::not_paired:
    case record::PageFault::paused:
    case record::PageFault::wrong_position:
      return std::nullopt;
  }
  UNREACHABLE();
}

cluster::CodedText describe(const Fault& fault, const std::string& peer) {
  const CauseWords& words = words_of(fault.cause);
  std::string text = fmt::format(fmt::runtime(words.text), peer);
  if (!fault.detail.empty())
    text = is_named_by_detail(fault.cause) ? fault.detail : text + ": " + fault.detail;
  return {std::string{words.name},
          {{"peer", json::Value::string(peer)}, {"detail", json::Value::string(fault.detail)}},
          std::move(text)};
}

std::string remedy_of(Cause cause, const std::string& peer, bool peer_holds_a_home) {
  std::string remedy = fmt::format(fmt::runtime(words_of(cause).remedy), peer);
  if (peer_holds_a_home && (cause == Cause::unreachable || cause == Cause::silent))
    remedy += ". Only when you have made sure that all nodes of region " + peer +
              " are stopped and stay stopped, run `mainstay region take-over --peer-is-stopped`";
  return remedy;
}

}  // namespace mainstay::region
