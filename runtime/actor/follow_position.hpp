// How far a kind of actors has followed the change feed. The position is stored twice: in a row
// that stays in its region, which release 0.7.0 also uses, and in a replicated row, from which the
// other region continues. docs/formats/actors.md lists the fields. Pure.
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

struct FollowPosition {
  cluster::FeedPosition done;
  std::set<std::string> loaded = {};  // The rules that have got the existing records.
  std::string loading = {};           // The rule that is getting them.
  std::string after = {};             // The last key that it has got.
  // After a gap, these rules get only the records that changed after this revision.
  std::set<std::string> reloading = {};
  record::Revision reload_after = 0;
  // The removed rules, each with the revision up to which it was routed, or 0 if that is unknown.
  std::map<std::string, record::Revision> retired = {};
  // Regions number their commits differently, so the next region begins somewhat early. Up to the
  // revision `overlap`, it skips what is not newer than the last routed stamp of the same origin.
  std::map<std::uint32_t, HlcStamp> stamps = {};
  record::Revision overlap = 0;

  // The rest is not stored.
  bool is_old = false;           // It should be saved even if there is nothing to route.
  bool has_other_rules = false;  // The stored row still has a rule that was renamed or removed.
  bool is_lost = false;  // The kind has run before a hand-over or take-over, but must start afresh.
  bool names_by_message = false;  // An adapter's write is named after its inbound message.
  // If the position has just left the feed, this is when it was saved. Otherwise, it is 0.
  std::uint64_t gap_millis = 0;

  bool was_routed(const record::Record& version) const;
  // Passes the progress of a renamed rule on to its new name, and retires the removed rules.
  void adopt(const std::vector<FollowRule>& rules);
};

// The inverse of id_of().
FollowRule rule_of(const std::string& id);

// No followed change lies between the stored position and `seen`.
FollowPosition read_follow_position(const record::StateReader& view, const std::string& kind,
                                    const cluster::FeedPosition& seen);
// The command is rejected if the position has changed since `view`.
record::Command save_follow_position(const record::StateReader& view, const std::string& kind,
                                     const FollowPosition& position);

}  // namespace mainstay::actor
