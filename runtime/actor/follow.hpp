// Turns changes of records into messages for durable actors. A follow rule (FollowRule) names a
// collection, the field that selects the actor, and the method to call. Converting a change into a
// message is called routing.
//
// One command stores a page of messages together with the updated position in the change feed, so
// each change is routed exactly once. When a rule is added, the collection's existing records are
// routed first, which is called loading. If the change feed no longer reaches back to the stored
// position, the records that have changed since are routed for all rules. This code does no I/O.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "runtime/actor/settings.hpp"
#include "runtime/cluster/changes.hpp"

namespace mainstay::actor {

inline constexpr std::uint64_t never_millis = std::numeric_limits<std::uint64_t>::max();
// The collection in which services keep their feed positions. It is not replicated to the other
// region.
inline constexpr const char* follow_positions = "hub-service-positions";

struct FollowPosition;

class Following {
 public:
  // What a command has met while it was built.
  struct Tally {
    std::uint64_t skipped = 0;         // The changes that have reached no actor.
    std::vector<std::string> invalid;  // The records among them whose key is present but invalid.
    // The changes that actors have made because of an earlier change to the same collection.
    std::uint64_t looped = 0;
  };
  struct Step {
    std::optional<record::Command> command;
    // All changes before this time have been routed. Timers that are due later must wait.
    std::uint64_t routed_before = never_millis;
    Tally tally;
    // True while existing records are being loaded. They are loaded in key order instead of time
    // order, so no message may run until the load is complete.
    bool is_loading = false;
    // All changes up to this revision have been routed. Messages from later commits must wait.
    record::Revision routed = 0;
  };

  Following(std::string kind, std::vector<FollowRule> rules);

  // Returns the next step. Of the shards into which an actor kind is divided, only one routes. The
  // others pass false for `routes`, and only learn how far routing has progressed.
  Result<Step> next(const record::StateReader& view, bool routes);
  const std::vector<FollowRule>& rules() const { return rules_; }
  // Returns the reason why a follow rule cannot deliver anything, or "" if there is no problem.
  std::string problem(const record::StateReader& view) const;

 private:
  class Page;

  // Removes the rules from the stored position when the actor kind has no rules left.
  Step retire_last_rules(const record::StateReader& view);
  Result<Step> load(const record::StateReader& view, const FollowPosition& position) const;
  Result<Step> follow_feed(const record::StateReader& view, bool routes, FollowPosition position);

  std::string kind_;
  std::vector<FollowRule> rules_;
  std::vector<std::string> collections_;
  // No followed collection has changed between the stored position and this position.
  cluster::FeedPosition seen_;
  bool has_retired_all_ = false;
};

}  // namespace mainstay::actor
