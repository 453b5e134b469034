// Why the link to the other region, or the arbiter, does not work. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/result.hpp"
#include "runtime/cluster/coded_text.hpp"
#include "runtime/record/regions/page.hpp"

namespace mainstay::region {

// The names are stored, and they appear in the API.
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
// Whether the fault lasts until an operator does something.
bool needs_operator(Cause cause);

struct Fault {
  Cause cause = Cause::unreachable;
  std::string detail = {};  // the underlying error, if there is one

  bool operator==(const Fault&) const = default;
};

inline bool has_same_cause(const std::optional<Fault>& a, const std::optional<Fault>& b) {
  return a && b ? a->cause == b->cause : a.has_value() == b.has_value();
}

// The response to a page request that shows that one of the regions has lost commits.
Error history_error(const std::string& evidence);
// The fault behind an error that the peer has returned for a page request.
Fault fault_of_peer(const Error& error);
Fault fault_of_arbiter(const Error& error);
// Empty for a page that is only late or premature, which is no fault of the link.
std::optional<Fault> fault_of(const record::PageRefusal& refusal);

// What is wrong, and what to do about it. `peer` is the name of the other region.
cluster::CodedText describe(const Fault& fault, const std::string& peer);
// A take-over is advised only if the peer holds a home.
std::string remedy_of(Cause cause, const std::string& peer, bool peer_holds_a_home = false);

}  // namespace mainstay::region
