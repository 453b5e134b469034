// Finds out what durable actors have done with a record. A follow rule turns each change of the
// record into a message ("routing"), which waits in a mailbox, fails, or is handled in a turn. Each
// turn is one commit, so that commit shows the records and the further messages that it caused.
//
// The rules are read from the kinds' stored feed positions, so no definition is needed. This code
// does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "runtime/cluster/mail.hpp"

namespace mainstay::cluster {

struct FollowedCollection {
  std::string kind, collection;
  std::string pointer;  // The field that selects the actor, or "" for the record's key.

  auto operator<=>(const FollowedCollection&) const = default;
};
// Returns the follow rules of all kinds that have run.
std::set<FollowedCollection> followed_collections(const record::StateReader& view);
// Returns the key of the actor that receives this record, or "" if the rule selects none.
std::string receiving_actor(const record::StateReader& view, const FollowedCollection& rule,
                            const std::string& key, const record::Record& version);

// The fate of one change or message at one actor.
struct ActorDelivery {
  enum class State : std::uint8_t {
    unrouted,  // The follow rule has not reached the change yet.
    no_actor,  // The record lacks the field that selects the actor.
    waiting,
    dead,
    discarded,
    handled,
    expired,  // It was handled, but the turn is no longer retained.
  };

  State state = State::unrouted;
  std::string kind, actor;
  std::uint64_t millis = 0;       // When the change or the message was made.
  record::Revision revision = 0;  // That of the turn if it is known, and otherwise of the change.
  std::string letter = {}, error = {};  // The ID and the reason of a dead letter.
  // What the turn did. `written` has pairs of collection and key, without the actor's own state.
  bool has_changed_actor = false, has_sent = false;
  std::vector<std::pair<std::string, std::string>> written = {};
};

// Serves one request. `view` must outlive it.
class ActorDeliveries {
 public:
  explicit ActorDeliveries(const record::StateReader& view) : view_{view} {}

  // Returns the deliveries of the record's retained versions under one rule, and those of the
  // messages that their turns have sent.
  std::vector<ActorDelivery> of(const FollowedCollection& rule, const std::string& key);
  // False if a limit on the work has cut a result short.
  bool is_complete() const { return is_complete_; }

 private:
  bool spend(std::size_t reads);
  void follow_version(const FollowedCollection& rule, const std::string& key,
                      const record::Record& version, bool is_newest);
  void find_open_mail(const std::string& kind, const std::string& actor, const std::string& sender);
  void queue(const std::string& kind, const std::string& name);
  void follow_message(const std::string& kind, const std::string& name);
  void read_turn(const mail::Row& message, ActorDelivery& delivery);

  const record::StateReader& view_;
  // Messages, as pairs of the receiving kind and the row's name.
  std::set<std::pair<std::string, std::string>> seen_;
  std::vector<std::pair<std::string, std::string>> queued_;
  std::vector<ActorDelivery> found_;
  std::size_t reads_ = 0;
  bool is_complete_ = true;
};

// Returns the call or the message that the actor handled in the commit `revision`. Returns nothing
// for a timer, and if the commit is no turn of this actor or is no longer retained.
std::optional<mail::Row> cause_of_turn(const record::StateReader& view, const std::string& kind,
                                       const std::string& actor, record::Revision revision);

}  // namespace mainstay::cluster
