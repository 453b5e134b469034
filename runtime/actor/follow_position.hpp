// Stores how far a kind of durable actor has read the change feed. A follow rule calls an actor's
// method whenever a record of a collection changes. "Routing" turns such a change into a message
// for the actor. An added rule first "loads" the collection, which means that it receives all
// existing records.
//
// The position is stored twice. One row stays in its region. The other row is replicated, so that
// the other region can continue from it. docs/formats/actors.md lists the fields. This code does no
// I/O.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "runtime/actor/settings.hpp"
#include "runtime/cluster/changes.hpp"

namespace mainstay::actor {

inline constexpr const char* replicated_follow_positions = "hub-follows";

// Describes which versions of records a rule has delivered.
struct RoutedVersions {
  // The position in the change feed up to which all changes have been routed.
  cluster::FeedPosition done;
  // These two fields prevent duplicates after a take-over. Regions number their commits
  // differently, so the region that takes over resumes a little too early in its own feed.
  //
  // For each region in which records are written, `stamps` holds the timestamp of the last version
  // that was routed. Up to the revision `overlap`, a change is skipped unless it is newer than that
  // timestamp.
  std::map<std::uint32_t, HlcStamp> stamps = {};
  record::Revision overlap = 0;

  // Returns whether the other region has already routed this version.
  bool was_routed(const record::Record& version) const;
};

// A rule that was removed from the definition, with the progress that it had made. A revision of 0
// means that this progress is unknown.
struct RetiredRule : RoutedVersions {
  // True if this entry is an alias. If a rule is removed and a rule with another method and another
  // key field is added for the same collection, the added rule may be its replacement. adopt() then
  // also stores the removed rule's progress under an ID that has the added rule's method.
  bool had_other_method = false;
  // True if a rule with another method has taken over its progress. The entry then matters only if
  // the rule is added again.
  bool has_heir = false;
};

// The progress of all rules of one kind. Rules are identified by id_of(), which returns "COLLECTION
// METHOD KEY".
struct FollowPosition : RoutedVersions {
  std::set<std::string> loaded = {};  // The rules that have received all existing records.
  std::string loading = {};           // The rule that is currently receiving them.
  std::string after = {};             // The last record key that this rule has received.
  // After a gap in the change feed, these rules receive only the records that changed after
  // `reload_after`.
  std::set<std::string> reloading = {};
  record::Revision reload_after = 0;
  std::map<std::string, RetiredRule> retired = {};  // The removed rules.

  // The remaining fields are not stored.
  bool is_old = false;           // True if the position should be saved even with nothing to route.
  bool has_other_rules = false;  // True if the stored row has a renamed or removed rule.
  // True if the kind ran before the primary region changed, but its position is not available.
  bool is_lost = false;
  // If the change feed no longer reaches back to the position, this is the time at which the
  // position was saved. Otherwise it is 0.
  std::uint64_t gap_millis = 0;
  // The rules that took over a removed rule's progress although another added rule matched equally
  // well.
  std::vector<FollowRule> doubtful_heirs = {};

  // Updates the position for the current `rules`. A renamed rule keeps its progress, and removed
  // rules move to `retired`.
  void adopt(const std::vector<FollowRule>& rules);
};

// Parses a rule ID of the form "COLLECTION METHOD KEY". The ID does not contain the rule's
// `deleted` method, so that field is empty.
FollowRule rule_of(const std::string& id);

// Returns the current name of a follow rule's `method` after a rename. Returns `method` itself if
// no rule has replaced it, or if several rules could have.
std::string renamed_method(const record::StateReader& view, const std::string& kind,
                           const std::vector<FollowRule>& rules, const std::string& collection,
                           const std::string& method);

// Reads the kind's position. The caller asserts that no followed collection has changed between the
// stored position and `seen`, so the result is at least `seen`.
FollowPosition read_follow_position(const record::StateReader& view, const std::string& kind,
                                    const cluster::FeedPosition& seen);
// Returns the command that saves the position. It is rejected if the stored position has changed
// since `view`.
record::Command save_follow_position(const record::StateReader& view, const std::string& kind,
                                     const FollowPosition& position);

}  // namespace mainstay::actor
