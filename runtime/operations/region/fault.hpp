// The reasons why the link to the other region or the arbiter does not work, with their messages
// and remedies. All functions are pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"
#include "runtime/cluster/coded_text.hpp"
#include "runtime/record/regions/page.hpp"

namespace mainstay::region {

// The names of these causes are stored and appear in the API, so they must not change. The table in
// fault.cpp has the description and the remedy of each cause.
enum class Cause : std::uint8_t {
  not_joined,
  unreachable,
  silent,
  service_not_running,
  paused,
  peer_paused,
  merge_failed,
  token_rejected,
  token_unreadable,
  certificate_rejected,
  wrong_peer,
  peer_not_paired,
  cluster_version,
  clock_ahead,
  declaration_conflict,
  hold_expired,
  history_changed,
  bad_page,
  merge_refused,
  arbiter_unreachable,
  arbiter_rejected,
  arbiter_not_declared,
  not_enrolled,
  peer_not_enrolled,
  marked_lost,
  outdated,
  definitions_missing,
};
std::string_view to_string(Cause cause);
std::optional<Cause> cause_of(std::string_view name);
// Returns whether the fault persists until an operator acts.
bool needs_operator(Cause cause);

struct Fault {
  Cause cause = Cause::unreachable;
  std::string detail = {};  // The underlying error, if there is one.

  bool operator==(const Fault&) const = default;
};

inline bool has_same_cause(const std::optional<Fault>& a, const std::optional<Fault>& b) {
  return a && b ? a->cause == b->cause : a.has_value() == b.has_value();
}

// Returns the error for a request that reveals that one of the regions has lost commits. The peer
// receives it in place of a page, which is a batch of replicated commits.
Error history_error(const std::string& evidence);
// Converts an error that the peer returned for a page request to a Fault.
Fault fault_of_peer(const Error& error);
Fault fault_of_arbiter(const Error& error);
// Converts the reason why a page was not merged to a Fault. Returns nullopt for a page that was
// only late, or that arrived while the link was paused or unpaired. That is not a fault of the
// link.
std::optional<Fault> fault_of(const record::PageRefusal& refusal);

// Returns the description of a fault. `peer` is the name of the other region.
cluster::CodedText describe(const Fault& fault, const std::string& peer);
// Returns the advice for the operator. It suggests a take-over only if the peer holds a home (a
// right to write).
std::string remedy_of(Cause cause, const std::string& peer, bool peer_holds_a_home = false);

}  // namespace mainstay::region
