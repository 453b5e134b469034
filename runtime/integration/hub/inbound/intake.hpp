// Intake turns inbound messages into commits. It drops duplicates, applies the mappings that
// convert messages to records, and keeps the order of messages with the same ordering key
// (subject). A message that fails is "parked", which means that it is stored as a dead letter
// (letter). The source worker uses Intake for fetches, replays and backfills. It is not
// thread-safe.
//
// Intake first computes the writes of each message as a Plan. It then commits consecutive plans
// together as a Group. If a commit is rejected, it plans those messages again. The calls nest as
// follows:
//
//   take()                    repeats the following until all messages are committed
//     plan_group()            collects the messages for one commit
//       plan()                one message: duplicate check and inbox row
//         plan_records()      decoding and mapping
//           plan_record()     one resulting record, or plan_entry() for a ledger entry
//     commit()                then count() on success, or settle() after a rejection
//
// The inbox is the collection with one row per received message. A notice informs an operator and
// blocks nothing.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runtime/cluster/port.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/epoch.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/letters/open_letters.hpp"
#include "runtime/integration/hub/move_check.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/record/declaration.hpp"

namespace mainstay::integration {

// Counters since the worker started. `fetched` equals `duplicates` + `accepted` + `parked`.
struct SourceCounts {
  std::uint64_t fetched = 0;     // All messages, including duplicates.
  std::uint64_t duplicates = 0;  // Messages that were already known.
  std::uint64_t accepted = 0;    // Messages that were committed, with or without records.
  std::uint64_t parked = 0;
  std::uint64_t records = 0;   // Records that were changed.
  std::uint64_t stale = 0;     // Record updates that were skipped as outdated.
  std::uint64_t unmapped = 0;  // Messages with fields that no mapping rule covers.
};

// A message to be processed, with the circumstances under which it was read.
struct Incoming {
  RawMessage message;
  // Whether an operator is having the message read again. If the message has a dead letter with a
  // truncated body, that dead letter is then retried with the complete body.
  bool asked_for = false;
  // It is read to repair a record, so it is applied even if it is a duplicate.
  bool repairs = false;
  // Its dead letter, if this is a retry.
  std::optional<LetterRow> letter = std::nullopt;
  std::string letter_key = {};
  // The time of the operator's command, if a backfill has read the message.
  WallTime asked_at = {};
  bool follows_reset = false;  // It comes from a position that an operator has set.
  // A cluster or region that was lost in a restore or a take-over has probably read the message.
  bool recovers = false;
  // The message is certainly not a repeat from before a restore or take-over, because the lost
  // cluster or region had not finished reading it.
  bool is_new = false;
  // An earlier release may have read the message and later deleted every trace of it.
  bool may_be_forgotten = false;
  bool is_of_read_file = false;  // An earlier release has read its file.
  // If it is not empty, the message becomes a dead letter with this reason, and a replay applies
  // it.
  std::string doubt = {};
  // The doubt is that the message returns its record to an earlier state. It may be a duplicate.
  bool goes_back = false;

  // Returns whether an operator has caused the reading, so that the message may be old.
  bool is_of_past() const { return asked_for || follows_reset; }
};

// Returns the dead letter of a message, for an adapter's FindRejection.
std::optional<Rejection> rejection_of(const record::StateReader& view, const std::string& adapter,
                                      const RawMessage& message);

struct LateUpdate;

class Intake {
 public:
  Intake(const AdapterDefinition& definition, const AdapterEpoch& epoch, ExtendedAdapter& adapter,
         cluster::Port& port);

  // Updates the cached dead letters, which determine the blocked ordering keys and the due retries.
  void follow(const record::StateReader& view);

  // Commits all messages in order. The actions in `with`, such as the read position, are committed
  // with or after the last message. Each message is accepted, dropped as a duplicate, or stored as
  // a dead letter. Errors: those of the port.
  Result<Step> take(std::vector<Incoming> messages, std::vector<record::Action> with);

  // Returns the next batch of dead letters to retry, in order. These are the dead letters that an
  // operator has replayed, and those that were waiting for an earlier one that is no longer open.
  std::vector<Incoming> due(const record::StateReader& view) const;

  // The writes that take() would try to commit for one message. After a call to preview(), the
  // Intake must not be used for anything else.
  struct Preview {
    InboxRow inbox;
    std::vector<record::Action> actions;
    std::optional<LetterRow> letter;                        // Set if the message would fail.
    std::vector<std::vector<record::Action>> leading = {};  // The commits before `actions`.
  };
  Preview preview(const record::StateReader& view, Incoming incoming);

  // Returns the records that the current mapping produces for a message. Errors: those of the
  // adapter and of the mapping.
  Result<std::vector<MappedRecord>> records_in(const RawMessage& message, const std::string& at);

  const SourceCounts& counts() const { return counts_; }
  std::uint64_t outcome_changes() const { return letters_.outcome_changes(); }
  // Returns the identities of the messages whose dead letters hold only a truncated body.
  TruncatedMessages truncated() const { return letters_.truncated(); }
  // Returns, by key, the dead letters that an operator has replayed and whose stored body is
  // truncated.
  std::map<std::string, LetterRow> truncated_replays() const {
    return letters_.truncated_replays();
  }

 private:
  struct Update;
  struct Plan;
  struct Group;

  // Decides whether a message is a duplicate, is accepted or fails, and computes its writes.
  Plan plan(const record::StateReader& view, Incoming& incoming);
  // Decodes and maps the message, and plans each resulting record.
  void plan_records(const record::StateReader& view, const Incoming& incoming, Plan& plan);
  // Fills `group` with the plans of the messages from index `at` on, and advances `at`.
  Result<void> plan_group(std::vector<Incoming>& messages, std::size_t& at, Group& group);
  // Attaches the message's existing dead letter to `incoming`, if its stored body is truncated.
  void find_letter(const InboxRow& message, Incoming& incoming) const;
  // These functions check special cases of one record update, and may turn `plan` into a dead
  // letter. An admits_*() function returns true if the update may proceed. A meets_*() function
  // returns true if its case applies and has been handled. The cases are:
  //
  //   contract     The contract of the message's type holds it.
  //   order        The update may be out of order. If so, the case "late" follows.
  //   late         The update appears older than the stored record.
  //   purge        The record was archived and removed.
  //   reread       The message may have been read before, and could undo a later change.
  //   other_topic  A message with the same ID from another topic wrote the record.
  //   poll         A poll has already read the state that a webhook's sequence names.
  bool admits_contract(const Update& update, Plan& plan);
  bool admits_order(const record::StateReader& view, Update& update, Plan& plan);
  bool admits_late(const record::StateReader& view, const LateUpdate& update, Plan& plan);
  static bool meets_purge(const record::StateReader& view, const Incoming& incoming,
                          const MappedRecord& mapped, Plan& plan);
  bool admits_reread(const record::StateReader& view, const Incoming& incoming,
                     const MappedRecord& mapped, const json::Value& result, Plan& plan);
  bool meets_other_topic(const Incoming& incoming, const MappedRecord& mapped, bool changes,
                         Plan& plan);
  bool meets_poll(const record::StateReader& view, const Update& update, Plan& plan) const;
  // Returns whether a message with a known ID and version is another state of its own records.
  bool restates_records(const record::StateReader& view, const Incoming& incoming,
                        const Plan& plan);
  // Reports a duplicate that may really be a return to an earlier decision about a test result.
  void plan_repeated_decision(const record::StateReader& view, const Incoming& incoming,
                              Plan& plan);
  // Ends the record that a message of vanished_message() reports, or holds that message.
  void plan_vanished(const record::StateReader& view, const Incoming& incoming, Plan& plan);
  // Turns the plan's notices into writes.
  void add_notices(const record::StateReader& view, Plan& plan) const;
  // Plans the write of one record. Returns false if the message has become a dead letter.
  bool plan_record(const record::StateReader& view, const Incoming& incoming,
                   const Mapping& mapping, MappedRecord mapped, Plan& plan);
  // plan_record() ends in one of the first three functions. Each may park the message instead.
  void plan_duplicate(const record::StateReader& view, const Update& update, Plan& plan);
  void plan_removal(const record::StateReader& view, const Update& update, Plan& plan);
  void plan_write(const record::StateReader& view, Update& update, Plan& plan);
  // With `keeps_content`, `value` is the stored record, and only its origin changes.
  void plan_put(const record::StateReader& view, const Update& update, json::Value value,
                bool keeps_content, Plan& plan);
  // Replaces the writes in `plan` with a dead letter. `barrier` identifies the stored state that
  // blocks the message.
  void park(const Incoming& incoming, LetterClass kind, std::string reason, Plan& plan,
            std::string barrier = {}, std::string missing = {});
  // Like park(), but the dead letter waits for a declaration (MissingFact).
  void hold(const Incoming& incoming, MissingFact fact, Plan& plan);
  // Resolves the message's own dead letter, and the older ones that the message makes obsolete.
  void resolve_letters(const record::StateReader& view, const Incoming& incoming, Plan& plan);
  // Adds a dead letter about an update that was skipped although it might be current.
  void report_skipped(const Incoming& incoming, Plan& plan);
  // Adds the dead letter changes and the notices of an accepted message.
  void complete(const record::StateReader& view, const Incoming& incoming, Plan& plan);
  // Plans a dead letter for a message that the state machine would reject.
  void reject(const Incoming& incoming, const Error& error, Plan& plan);
  // These two functions return the records that a message or a dead letter would write, even if the
  // message is invalid.
  Mapped names_of(const RawMessage& message, const std::string& at);
  std::vector<MappedRecord> records_of(const LetterRow& letter);
  // Returns whether the planned message makes this older dead letter obsolete.
  bool is_superseded(const record::StateReader& view, const Incoming& incoming, const Plan& plan,
                     const OpenLetters::Letter& letter) const;
  const record::Declaration& declaration_of(const record::StateReader& view,
                                            const std::string& collection);
  // Returns false, and parks the message, if `value` violates the collection's schema.
  bool fits_schema(const Incoming& incoming, const record::Declaration& declaration,
                   const json::Value& value, Plan& plan);
  // Like plan_record(), but for an entry of a ledger.
  bool plan_entry(const record::StateReader& view, const Incoming& incoming,
                  const record::Declaration& declaration, const MappedRecord& mapped, Plan& plan);
  // Returns whether a ledger entry is a duplicate although its free-form data, `read`, differs from
  // the `stored` data.
  bool repeats_entry(const Incoming& incoming, const json::Value& stored, const json::Value& read,
                     const Plan& plan) const;
  // Spreads a message with many records over several commits, or parks it if that is impossible.
  void fit_into_commits(const record::StateReader& view, const Incoming& incoming,
                        std::size_t inbox_bytes, Plan& plan);
  Result<record::Outcome> commit(Group& group);
  // Returns whether the message must wait for an earlier dead letter.
  bool waits_behind(const Incoming& incoming) const;
  // These are in intake_rejections.cpp. A submission is a freshly fetched message whose sender
  // learns of rejections. may_try_again() returns whether a duplicate is planned again, because it
  // was rejected.
  bool is_submission(const Incoming& incoming) const;
  bool is_resubmission_of(const Incoming& incoming, const LetterRow& letter) const;
  bool may_try_again(const record::StateReader& view, const Incoming& incoming,
                     const InboxRow& message) const;
  void resolve_discarded(const record::StateReader& view, const Incoming& incoming,
                         Plan& plan) const;
  // Handles a rejected commit, so that the next attempt can succeed.
  Result<Step> settle(const Group& group, const record::Outcome& outcome);
  // Updates the counters and caches after the group has been committed.
  void count(const Group& group);

  const AdapterDefinition& definition_;
  const AdapterEpoch& epoch_;
  ExtendedAdapter& adapter_;
  cluster::Port& port_;
  SourceCounts counts_;
  OpenLetters letters_;
  // Detects stock moves that would count goods twice.
  MoveCheck moves_{epoch_.adapter};
  // The errors of messages that the state machine has rejected, keyed by identity hash. An entry is
  // kept until the dead letter is committed.
  std::map<std::string, Error> refused_;
  // The parsed declaration of each collection, with the revision at which it was declared.
  std::map<std::string, std::pair<record::Revision, record::Declaration>> declarations_;
  // The maximum number of messages per commit. It shrinks after a rejection, because all messages
  // of a rejected commit must be planned again.
  std::size_t group_max_ = SIZE_MAX;
  bool awaits_peer_ = false;  // This region has taken over, and the other has not returned.
};

}  // namespace mainstay::integration
