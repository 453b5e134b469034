// Notices warn an operator when a follow rule may have delivered too much, too little or in the
// wrong order. A notice is a dead letter without a method, and stays until it is discarded. Each
// rule has at most one notice per topic, so notices cannot fill the dead-letter queue. This code
// does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "runtime/actor/settings.hpp"
#include "runtime/cluster/mail.hpp"

namespace mainstay::actor {

// Adds `keys` to the list in a notice's body. A key that was not listed changes the notice's ID,
// even if the list is full. An operator thus cannot discard a notice that has changed since it was
// displayed.
void list_in_notice(cluster::mail::Row& notice, const std::vector<std::string>& keys,
                    std::uint64_t now);

class FollowNotices {
 public:
  // The subjects of notices. notice_about() in follow_notices.cpp has the explanation of each.
  enum class Topic : std::uint8_t {
    returned,
    heir,
    lost,
    loop,
    invalid_key,
    left,
    purged,
    discarded,
    late,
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
  std::map<std::pair<Topic, std::string>, std::vector<std::string>> keys_;
};

}  // namespace mainstay::actor
