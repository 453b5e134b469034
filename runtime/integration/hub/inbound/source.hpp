// Source is the worker that imports an external system's messages. It fetches a page, maps it to
// records, and commits the inbox rows, the records and the read position together. A message
// therefore takes effect once, however often it is fetched. A message that cannot be applied
// becomes a dead letter, and the others continue (see docs/integration/hub.md). The worker also
// runs the replays and backfills that operators request.
//
// It has no thread of its own: step() does one piece of work and returns. It is not thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/cluster/port.hpp"
#include "runtime/integration/extended_adapter.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/epoch.hpp"
#include "runtime/integration/hub/heartbeat.hpp"
#include "runtime/integration/hub/inbound/intake.hpp"
#include "runtime/integration/hub/inbound/past_messages.hpp"
#include "runtime/integration/hub/pacing.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

class Review;

class Source {
 public:
  // All references must outlive the Source, and the definition must have a source.
  Source(const AdapterDefinition& definition, AdapterEpoch epoch, ExtendedAdapter& adapter,
         cluster::Port& port, Random& random);
  ~Source();

  // Does one piece of work. An error means that the cluster was unreachable or that a commit's
  // outcome is unknown. The caller must then create another Source, which resumes from the
  // committed state. A failure of the external system is not an error, and only lengthens pause().
  Result<Step> step();
  // Returns how long to wait after an idle step, unless something changes earlier.
  Millis pause() const { return pause_; }
  const SourceCounts& counts() const { return intake_.counts(); }
  // Returns why the last read from the external system failed, or "" if it succeeded.
  const std::string& trouble() const { return trouble_; }

 private:
  struct Reviews;

  // Restores the worker's state from the stored rows, before the first step.
  Result<Step> load();
  // Starts the reviews that are due. A review is a background task that searches the source's old
  // messages (review.hpp).
  void start_due_reviews(const record::StateReader& view);
  // Returns the active review that may read next, or null.
  Review* current_review();
  // Reads either old or fresh messages, in alternation.
  Result<Step> read_on();
  // Removes the rows that predate the adapter's first start from a page of a full resync (sweep).
  Result<void> leave_out_old_rows(CommandRow& sweep, std::vector<Incoming>& page);
  // Tells the adapter which messages the external system must keep, because their dead letters hold
  // only a truncated body. It also tells it if the outcome of some dead letter has changed.
  Result<void> pass_on_letters();
  // Confirms the committed position to the external system.
  void acknowledge();
  // Fetches one page of fresh messages, and commits it together with the position.
  Result<Step> fetch();
  // Waits briefly for the adapter to signal data, and sets `pause_`.
  Step wait_for_news();
  // Handles the work that does not come from fetching: operator commands, dead letters that are due
  // for a retry, and the cleanup after a region take-over.
  Result<Step> poll_requests();
  // Reads the next page of old messages for a backfill command.
  Result<Page> read_past(const CommandRow& command, const Range& range);
  // Does one piece of work for the remap in `backfill_`.
  Result<Step> remap();
  // Imports one page for the command in `backfill_`.
  Result<Step> backfill();
  // Adds the circumstances of their reading to messages. `command` is null for a regular fetch.
  Result<std::vector<Incoming>> incoming_of(std::vector<RawMessage> messages,
                                            const CommandRow* command);
  // Sets and stores `memory_`.
  Result<Step> remember(const Memory& memory);
  // Records the files in the archive folder as read, if an earlier release has kept no trace of
  // them.
  Result<Step> learn_archive();
  // Moves a full resync on from `type` to the next message type, or finishes it. `failed` is the
  // error if `type` could not be read.
  Result<Step> go_on_sweeping(const std::string& type, const Error* failed);
  // Stores the final state of the current backfill or full resync.
  Result<Step> finish_backfill(std::string state, std::string detail);
  // Expires one batch of old inbox rows and related rows.
  Result<Step> trim();
  // Records a failure of the external system (the counterpart), and schedules the next attempt.
  void counterpart_failed(const Error& error);
  // Stores `trouble_` in the heartbeat row, where every node can see it.
  Result<Step> report_trouble();

  const AdapterDefinition& definition_;
  const AdapterEpoch epoch_;
  ExtendedAdapter& adapter_;
  cluster::Port& port_;
  ExchangeFiles* const files_;  // The adapter's file interface, or null.
  // Turns messages into records and dead letters, and commits them.
  Intake intake_;
  // A collection whose rows expire, with the key at which the scan for expired rows continues.
  struct Trim {
    const char* collection;
    std::string prefix, trimmed_to;
  };
  std::array<Trim, 3> trims_;
  Backoff backoff_;
  bool loaded_ = false;
  // The committed read position, and whether the external system has been told about it.
  std::string position_;
  bool acknowledged_ = true;
  std::string unacknowledged_;  // The error of the last acknowledgement, or "".
  // The value of Intake::outcome_changes() that the adapter has last been told about.
  std::optional<std::uint64_t> told_outcomes_;
  Millis pause_{};
  std::string trouble_;
  PathRow path_;  // The source's heartbeat row, as last committed.
  // The times at which the next heartbeat and the next fetch are due.
  MonotonicTime next_heartbeat_{};
  MonotonicTime next_fetch_{};
  // The earliest time for a fetch after a failure, even if the adapter signals data.
  MonotonicTime rested_{};
  // The times at which poll_requests() and trim() are due.
  MonotonicTime next_poll_{};
  MonotonicTime next_trim_{};
  // The running backfill, full resync or remap, and whether reading old messages has the next turn.
  std::optional<CommandRow> backfill_;
  bool backfill_next_ = false;
  bool has_caught_up_ = false;  // Whether the last fetch left nothing to read.
  // How complete the hub's knowledge of this adapter's past messages is.
  Memory memory_;
  // Schedules the conflict checks after a lost region has returned.
  ReturnWatch return_watch_;
  const std::unique_ptr<Reviews> reviews_;
  // The number of fetches that left nothing to read.
  std::uint64_t catch_ups_ = 0;
};

}  // namespace mainstay::integration
