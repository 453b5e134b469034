// A Lane is a delivery worker. It applies outbound operations (effects) in an external system, each
// once, and in order within an ordering key (subject). An operation passes through these states:
//
//   intent ──► sent ──► (call) ──► acknowledged, with a receipt
//                         │ transient: back to intent after a backoff, by default forever
//                         │ refused, unparsable: parked as a dead letter, which blocks its key
//                         ▼
//                      unknown ──► once the call can no longer take effect, a lookup decides
//                                  whether to acknowledge or to repeat it. If the definition
//                                  lacks `settle`, that time is unknown, and the operation is held
//
// A lookup asks the external system whether it has the operation. After a restore or a region
// take-over, operations start in the state `unknown` (doubt.hpp). The "lost period" is the time
// whose records such an event has lost.
//
// Each state is committed before the action that follows from it, so a successor on another node
// knows which calls may have happened. A call starts either soon after its commit or not at all, so
// the successor also knows when no call can take effect any more. Ordering keys are assigned to an
// adapter's lanes by hash. A Lane has no thread of its own, and is not thread-safe.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runtime/base/limits.hpp"
#include "runtime/cluster/placement/region_role.hpp"
#include "runtime/cluster/port.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/epoch.hpp"
#include "runtime/integration/hub/heartbeat.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/pacing.hpp"
#include "runtime/integration/hub/row_feed.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

struct LaneCounts {
  std::uint64_t calls = 0;
  std::uint64_t lookups = 0;
  std::uint64_t found = 0;  // Lookups that found the operation applied.
  std::uint64_t acknowledged = 0;
  std::uint64_t transient = 0;
  std::uint64_t unknown = 0;
  std::uint64_t parked = 0;
};

// The limit on an operation's row plus the copy of its document in a dead letter.
inline constexpr std::size_t effect_bytes_max = limits::record_value_bytes_max - 128 * limits::kib;
// Returns whether the operation is small enough to be committed together with a dead letter,
// whatever the response is. `bytes` is the size of its row without a response.
bool is_parkable(const json::Value& document, std::size_t bytes);

// A call must start within this time after the lane begins to commit the state `sent`. A successor
// adds this time to its wait.
inline constexpr Millis call_begins_within{2'000};

// How long the lane waits before a lookup if the definition lacks `settle`. It only gives the
// lookup a better chance, and never justifies a repetition.
inline constexpr Millis lookup_delay{2'000};

class Lane {
 public:
  // Creates lane `number` out of `definition.effects.lanes`. All references must outlive the Lane.
  Lane(const AdapterDefinition& definition, AdapterEpoch epoch, std::size_t number,
       ExtendedAdapter& adapter, cluster::Port& port, Random& random);

  // Does one piece of work. Returns Step::idle if there is none, and Step::ended if the adapter's
  // epoch has ended. After an error, such as an unreachable cluster or a commit with an unknown
  // outcome, the caller must create another Lane.
  Result<Step> step();
  // Returns how long the caller should wait after an idle step.
  Millis pause() const { return pause_; }
  const LaneCounts& counts() const { return counts_; }
  std::size_t waiting() const { return effects_.size(); }
  Millis oldest_age() const;  // Returns the age of the oldest pending operation, or 0.
  Breaker::State breaker() const { return breaker_.state(port_.monotonic()); }
  // Returns the latest problem with the external system, or "".
  const std::string& trouble() const { return trouble_; }

 private:
  // The sort key of operations, which follows the order of the changes that caused them.
  struct QueuePosition {
    SourceOrder source;
    std::uint64_t position = 0;
    std::string key;  // The key of the operation's row.
    auto operator<=>(const QueuePosition&) const = default;
  };
  struct Waiting {
    EffectRow row;
    MonotonicTime due{};
    std::uint32_t failures = 0;  // The number of consecutive failures.
    bool must_look_up = false;   // Whether it must be looked up before the next call.
    // Whether an earlier call has an unknown outcome, which neither a lookup nor an operator has
    // decided.
    bool is_in_doubt = false;
    MonotonicTime call_ends{};  // Until this time, a lookup may lag behind a reported success.
    // The result to write to the export's results collection with the next commit.
    std::optional<EffectRow> result = {};
    // The number of calls for this operation that certainly had no effect in the external system.
    std::uint32_t declined = 0;
  };
  // A pending heartbeat. A heartbeat is a periodic marker from the exporter that shows that changes
  // get through. It is queued after the operations of earlier changes.
  struct Heartbeat {
    std::string sent;
    SourceOrder source;
    MonotonicTime due{};
    std::uint32_t failures = 0;
  };

  // Reads the region's role, and all unfinished operations and open dead letters of this lane.
  Result<void> load();
  // Applies the rows that have changed since the last call to the queue in memory.
  Result<void> follow();
  // Adds an unfinished operation to the queue, or removes a finished one.
  void take_in(const record::StateReader& view, const std::string& key, const json::Value& value);
  // Returns the longest time from the commit of `sent` until the call can no longer take effect.
  Millis call_lasts_at_most() const;
  // Returns for how much longer the operation's last call can take effect.
  Millis left_of_call(const record::StateReader& view, const std::string& key,
                      const EffectRow& row) const;
  // Returns whether an operation in the state `intent` may have been sent in the lost period.
  bool may_have_been_sent(const record::StateReader& view, const EffectRow& row) const;
  // Returns whether the stored operation's last call may have taken effect, and nobody has decided
  // that it has not.
  bool was_left_in_doubt(const record::StateReader& view, const EffectRow& row) const;
  // Commits writes that must precede calls. The commit checks the epoch and the region's term.
  Result<Step> note_calls(std::vector<record::Action> actions);
  // These two copy a stored dead letter or the exporter's latest heartbeat into the lane's state.
  void take_letter(const std::string& key, const LetterRow& letter);
  void take_heartbeat(const record::StateReader& view);
  // Returns whether the ordering key is assigned to this lane.
  bool is_ours(const std::string& subject) const;
  // ready() returns the first operation of each ordering key, if it may be called. keep_next()
  // reduces that list to one batch.
  std::vector<QueuePosition> ready() const;
  void keep_next(std::vector<QueuePosition>& positions) const;
  bool heartbeat_is_next(const std::vector<QueuePosition>& positions) const;
  // Takes permission for one call from the rate limit. Returns false if the limit is reached.
  bool take_call(MonotonicTime now);
  // Probes the external system, and records the pending heartbeat as arrived if that succeeds.
  Result<Step> pass_heartbeat();
  // Returns the writes that queue the operations of replayed dead letters again.
  Result<ActionGroups> release_asked();
  // Rebuilds a rejected operation, and the later ones of the same change, with the current mapping.
  void map_posting_again(const record::StateReader& view, EffectRow& refused, ActionGroups& groups);
  Result<Step> report_breaker(bool open);
  // Returns the deadline for starting a batch's calls. `begun` is the start of its commit.
  Result<MonotonicTime> calls_begin_until(MonotonicTime begun);
  // Returns whether the operation's next step is a lookup instead of a call.
  bool looks_up(const Waiting& waiting) const;
  // In these functions, `after` collects the writes that are committed after the calls.
  Result<void> call_or_look_up(Waiting& waiting, ActionGroups& after);
  // Returns true if the call is withheld, because a failure or the lost period makes it unsafe.
  bool holds_back(Waiting& waiting, const Effect& effect, std::vector<record::Action>& after);
  // Sets `waiting.result` if the export has a results collection.
  void note_result(Waiting& waiting) const;
  // Marks a batch of operations as sent, makes the calls or lookups, and commits the results.
  Result<Step> work(const std::vector<QueuePosition>& positions);
  // Asks the external system for the operation, and passes the answer to one of the next three.
  void look_up_first(Waiting& waiting, std::vector<record::Action>& after);
  void take_found(Waiting& waiting, json::Value receipt, std::vector<record::Action>& after);
  void take_missing(Waiting& waiting, std::vector<record::Action>& after);
  void await_confirmation(Waiting& waiting, std::vector<record::Action>& after);
  void call(Waiting& waiting, std::vector<record::Action>& after);
  // Tells the circuit breaker that the external system has responded, and clears `trouble_`.
  void call_succeeded();
  bool fails_too_often(const Waiting& waiting, std::uint32_t otherwise) const;
  // Returns whether retries to a silent production line block a job that has moved to another line.
  bool strands_moved_job(const Waiting& waiting) const;
  // Moves the operation to its next state according to the result of a call.
  void settle(Waiting& waiting, const EffectResult& result, std::vector<record::Action>& after);
  // Handles a conflict that a different document with the same number may have caused. Returns
  // false if the caller must handle the conflict.
  bool meets_other_document(Waiting& waiting, std::vector<record::Action>& after);
  // Returns whether the external system already has the object's next revision, from the lost
  // period.
  bool is_overtaken(const Waiting& waiting);
  // Returns whether the operation repeats a change from the lost period.
  bool is_repetition(const Waiting& waiting) const;
  void acknowledge(Waiting& waiting, json::Value receipt, std::vector<record::Action>& after);
  // Finishes a revision whose number the external system has already received, and makes the
  // exporter send the record under the next number.
  void skip_revision_number(Waiting& waiting, json::Value receipt,
                            std::vector<record::Action>& after);
  // Turns the operation into a dead letter. With `missing`, it waits for that setting
  // (MissingFact).
  void park(Waiting& waiting, LetterClass kind, const std::string& reason,
            std::vector<record::Action>& after, std::string missing = {});
  // Returns whether an operator has replayed the operation's dead letter.
  bool is_replayed(const Waiting& waiting) const;
  std::string key_of(const Waiting& waiting) const;

  const AdapterDefinition& definition_;
  const AdapterEpoch epoch_;
  const std::size_t number_;
  ExtendedAdapter& adapter_;
  cluster::Port& port_;
  LaneCounts counts_;
  // Reports the changes to this adapter's operations, dead letters and heartbeat rows.
  RowFeed feed_;
  Backoff backoff_;
  Breaker breaker_;
  RateLimit rate_;
  // The lookups that the adapter made on its own, and that are not yet charged to the rate limit.
  std::uint32_t owed_calls_ = 0;
  bool loaded_ = false;
  // The first revision after the last restore, or 0. Operations for earlier changes may have been
  // sent during the lost period.
  record::Revision restored_ = 0;
  placement::RegionRole role_;  // The region's role when the operations were loaded.
  // After a take-over, calls of the other region can take effect until this time.
  MonotonicTime quiet_at_{};
  // After a restore, calls of the lost cluster can take effect until this time.
  MonotonicTime lost_calls_end_{};
  // After a take-over, the lane normally waits for the longest possible call of the other region.
  // This flag is set if a shorter wait, based on the arbiter's lease (call_window.hpp), has set
  // `quiet_at_`. An operation that the other region marked as `sent` then needs no further wait.
  bool has_short_wait_ = false;
  std::map<QueuePosition, Waiting> effects_;  // This lane's unfinished operations.
  std::map<std::string, std::set<QueuePosition>>
      subjects_;                                    // An index of `effects_` by ordering key.
  std::map<std::string, QueuePosition> positions_;  // An index of `effects_` by row key.
  // The dead letters that block each ordering key.
  std::map<std::string, std::set<std::string>> blocked_;
  // The dead letters whose operations are queued again, and whether an operator has asked for that.
  std::map<std::string, bool> released_;
  std::set<std::string> asked_;  // Replayed dead letters whose operations are not queued again yet.
  PathRow path_;                 // The lane's heartbeat row, as last committed.
  std::optional<Heartbeat> heartbeat_;
  Millis pause_{};
  // How many operations one commit marks as `sent`. It adapts to the number of calls that start in
  // time, because each marked operation needs a lookup if this worker dies.
  std::size_t batch_ = 1;
  // Until this time, untried operations go first and failing ones rotate, so that a few failing
  // operations cannot use up all calls.
  MonotonicTime take_turns_until_{};
  std::string trouble_;
};

}  // namespace mainstay::integration
