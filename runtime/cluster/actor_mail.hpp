// Removes the stored mail that would recreate a purged or deleted durable actor: its timers,
// messages and dead letters, and the replies that it has requested. Receipts record finished calls,
// so that a retried call does not run again. remove() keeps them, but remove_all() deletes them. A
// `kind` is a type of actor, and `key` identifies one actor. The class only reads the view and
// returns commands.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "runtime/record/state.hpp"

namespace mainstay::cluster {

class ActorMail {
 public:
  // The result of a removal. Its command leaves room for a few more actions.
  struct Removal {
    record::Command command;
    std::size_t bytes = 0, timers = 0;
    // False if the command is full and mail remains.
    bool is_complete = true;
    bool drops_work = false;  // Whether it removes more than pending timers.
    // Whether it changes the mail of other actors. It then must not share a command with their
    // removals.
    bool affects_others = false;
  };

  // The view must outlive this object. `kind` may be any collection, and has no mail unless it is
  // an actor kind.
  ActorMail(const record::StateReader& view, std::string kind);

  // Removes the mail of one actor, except its receipts.
  Removal remove(const std::string& key);
  // Removes the mail of all actors of the kind, including their receipts.
  Removal remove_all();
  // An actor can follow records, and then gets a message for each of their changes. Returns whether
  // such a change may still be waiting to become a message for this actor.
  bool awaits_change(const std::string& key);

 private:
  struct MailId {
    std::string kind, name;
  };
  // Fills `queued_` from the messages and dead letters of all kinds. It runs only once.
  void read_queues();
  // Fills `unrouted_`. Returns false if that set may be incomplete.
  bool read_feed();
  // Adds the removal of one mail row. An empty key stands for all actors. Returns false if the
  // removal is full.
  bool add(Removal& removal, const MailId& id, const std::string& key) const;

  const record::StateReader& view_;
  const std::string kind_;
  const bool is_kind_;
  // `knows_feed_` is true if `unrouted_` lists all actors that may still get a message from the
  // feed.
  bool has_read_queues_ = false, has_read_feed_ = false, knows_feed_ = false;
  std::set<std::string> unrouted_;  // The actors with changes that are not messages yet.
  // The mail rows, by the key of the actor concerned.
  std::map<std::string, std::vector<MailId>> queued_;
};

}  // namespace mainstay::cluster
