// Builds the commands that Following (follow.hpp) returns. A page is the batch of actor messages
// that one command stores. Its size is limited, so a long feed or a large collection takes many
// pages.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "runtime/actor/follow.hpp"
#include "runtime/actor/follow_notices.hpp"
#include "runtime/actor/follow_position.hpp"
#include "runtime/actor/recovery.hpp"
#include "runtime/cluster/mail.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/time_state.hpp"

namespace mainstay::actor {

inline constexpr std::size_t page_messages_max = 200;

// Builds one command, which stores a page of actor messages and the feed position after them.
// Routing turns a record change into a message. Loading does the same for an existing record.
class Following::Page {
 public:
  // `view` and `following` must outlive the page.
  Page(const record::StateReader& view, const Following& following, FollowPosition position);

  // Adds messages for the changes in `found`. It stops when the page is full or a change must wait,
  // and sets the position to just before that change. Returns false if the very first change must
  // wait.
  bool route(const std::vector<FollowRule>& rules, const cluster::Changes& found);

  // Loads the next existing records for `rule`, in key order, until the page is full. After the
  // last record, the rule is marked as loaded.
  void load(const FollowRule& rule);

  // Returns whether routing has reached the newest revision.
  bool is_current() const;

  // Reports a gap in the feed as a dead letter, which stays until an operator discards it.
  void report_gap(const std::vector<std::string>& collections);

  // Returns the page's command, with the notices and the updated position added.
  Step finish() &&;

 private:
  using Topic = FollowNotices::Topic;
  // A change that is being delivered for one rule. `version` is the record after the change.
  // `is_initial` is true if the record is loaded and does not come from the feed.
  struct Delivery {
    const FollowRule& rule;
    const cluster::Change& change;
    const record::Record& version;
    bool is_initial;
  };

  // Lookups and conditions.
  bool is_full() const;
  std::string actor_key(const FollowRule& rule, const std::string& record,
                        const json::Value& value) const;
  bool is_foreign(const record::Record& version) const;
  bool must_wait(const record::Record& version) const;
  bool may_advance_stamp(const record::Record& version) const;
  record::Record version_at(const std::string& collection, const std::string& key,
                            record::Revision revision) const;
  const record::Commit& commit_at(record::Revision revision);
  std::uint64_t position_in_commit(const std::string& collection, const std::string& key,
                                   record::Revision revision);

  // Loading existing records.
  record::Record last_routed(const RoutedVersions& routed, const cluster::Change& change,
                             const record::Record& stored);
  bool is_last_successor(const FollowRule& rule) const;
  void migrate_record(const FollowRule& rule, cluster::Change change, const record::Record& stored);
  void load(const FollowRule& rule, record::Record stored, bool is_reload);

  // Turning a change into messages.
  bool is_purge(record::Revision revision);
  bool undoes_purge(const cluster::Change& change) const;
  void add(const FollowRule& rule, const cluster::Change& change, const record::Record& version,
           bool is_initial);
  void send(const Delivery& delivery, const std::string& to, const std::string& method,
            const json::Value& body);
  std::uint64_t pass_timers(const FollowRule& rule, const std::string& key,
                            const record::Record& version, std::uint64_t millis);
  std::string inbound_message_of(const cluster::Change& change);
  std::string lasting_id(FollowRule rule) const;
  std::string name_for(const std::string& key, const FollowRule& rule,
                       const cluster::Change& change, const record::Record& version,
                       bool is_initial);
  void put(const cluster::mail::Row& row);

  const record::StateReader& view_;
  const std::string& kind_;
  const std::vector<FollowRule>& rules_;
  const std::string collection_;  // The collection that stores the kind's messages.
  const record::Pairing pairing_ = record::read_pairing(view_);
  const record::TimeState times_ = record::read_time_state(view_);
  const Recovery recovery_ = read_recovery(view_);
  FollowPosition position_;
  record::Commit commit_;  // A cache of the last commit that was looked up.
  // The rules that route() was called with.
  std::vector<FollowRule> routing_;
  record::Command command_;
  // The names of the rows that `command_` stores.
  std::set<std::string> names_;
  Tally tally_;
  FollowNotices notices_;
  std::vector<std::pair<FollowRule, RetiredRule>> predecessors_;  // The rules being replaced.
  std::map<std::string, std::uint64_t> newest_messages_;  // Each actor's newest message time.
  record::Revision inbound_revision_ = 0;
  // The adapters' inbound messages that were committed at `inbound_revision_`, by the
  // COLLECTION/KEY of each record that they wrote.
  std::map<std::string, std::string> inbound_;
  std::size_t bytes_ = 0, visited_ = 0;
};

}  // namespace mainstay::actor
