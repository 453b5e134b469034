// Builds the notices that warn an operator when a follow rule may have delivered too much, too
// little or in the wrong order. A follow rule calls a durable actor's method whenever a record of a
// collection changes. A notice is a dead letter without a method, and stays until it is discarded.
// Each rule has at most one notice per topic, so notices cannot fill the dead-letter queue. This
// code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "runtime/actor/settings.hpp"
#include "runtime/cluster/mail.hpp"

namespace mainstay::actor {

class FollowNotices {
 public:
  // The subjects of notices.
  enum class Topic : std::uint8_t {
    // A removed rule was added again, or the progress of a replaced rule is unknown.
    returned,
    // Several added rules could continue a removed rule, and the first was chosen.
    heir,
    // The feed position did not survive a change of the primary region.
    lost,
    // A record has an invalid actor key, and was not delivered.
    invalid_key,
    // A record has moved to another actor, and its former actor was not told.
    left,
    // A purged record was written again, so its actor may count it twice.
    purged,
    // An actor is told of a deletion, although an operator discarded the record's last change.
    discarded,
    // A change from the other region arrived after the actor's timer had fired or changed.
    late,
    // An adapter has reread a lost message for an actor with overdue timers.
    recovered
  };

  // Adds `key` to the rule's notice for `topic`. The notice's body lists the keys, and its
  // `attempts` field counts them.
  void add(Topic topic, const FollowRule& rule, const std::string& key = {});
  // Returns the dead letters to store. A notice that is already stored is extended with the added
  // keys.
  std::vector<cluster::mail::Row> letters(const record::StateReader& view,
                                          const std::string& kind) const;

 private:
  // The keys to list, by topic and rule ID.
  std::map<std::pair<Topic, std::string>, std::vector<std::string>> keys_;
};

}  // namespace mainstay::actor
