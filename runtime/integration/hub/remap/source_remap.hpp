// The inbound half of a remap (remap_run.hpp), which the source worker runs between its fetches. It
// is not thread-safe. Its phases are:
//
//   survey     reads the source's past, and finds the newest message about each record
//   records    reads the past again, and corrects each record once, from that message
//   leftovers  lists the records that no message has produced
//
// The result of the survey is kept only in memory. After a failover, the survey is repeated, and
// the interrupted phase then continues at its stored position.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runtime/integration/hub/inbound/review.hpp"
#include "runtime/integration/hub/remap/record_remap.hpp"

namespace mainstay::integration {

class SourceRemap {
 public:
  SourceRemap(const ReviewParts& parts, CommandRow command);

  // Does one piece of work. `catch_ups` is the number of fetches that left nothing to read. Errors:
  // those of the port.
  Result<Step> step(std::uint64_t catch_ups);
  // Returns whether the remap waits until the source has caught up again.
  bool needs_fetch() const { return page_.has_value() && waits_after_.has_value(); }
  // Returns whether the command has ended or was passed to the exporter.
  bool has_ended() const { return run_.has_ended() || run_.text("phase") == "exports"; }

 private:
  // Selects the message types, and refuses those that cannot be mapped again.
  Result<Step> begin();
  // Returns nothing if the page cannot be read now. After a lasting error, it fails `run`.
  std::optional<Page> read(const std::string& range, const std::string& position, RemapRun& run);
  Result<Step> survey();
  void survey_message(const record::StateReader& view, const RawMessage& message);
  // Maps a message as at the time of its arrival.
  Result<std::vector<MappedRecord>> map(const PastMessage& message);

  Result<Step> read_records(std::uint64_t catch_ups);
  Result<Step> correct_page();
  void plan_message(const record::StateReader& view, const RawMessage& message,
                    std::vector<RecordCorrection>& corrections);
  // Returns whether a message has written the record since the survey began, which it did with the
  // corrected mapping.
  bool has_fresh_origin(const record::StateReader& view, const MappedRecord& mapped) const;
  void add_finding(RemapRun& run, RecordCorrection correction) const;

  Result<Step> list_leftovers();
  bool is_leftover(const std::string& collection, std::string_view key,
                   const json::Value& stored) const;
  // Ends the inbound half.
  Result<Step> conclude(RemapRun run);

  // Commits the progress together with `write`, and then makes `run` the current state. Returns
  // Step::idle if the store has rejected the write, so that the page must be planned again.
  Result<Step> commit(RemapRun run, record::Command write = {});

  const ReviewParts parts_;
  RemapRun run_;  // As last committed.
  bool has_begun_ = false;
  std::set<std::string> types_;
  std::set<std::string> mappings_;  // The names of their mappings.
  // The declarations of the collections that these write.
  std::map<std::string, record::Declaration> collections_;
  std::set<std::string> exported_;  // Those of the collections that any adapter exports.
  // The message types that are read in turn. A folder is read once, with "" for all types.
  std::set<std::string> ranges_;

  NewestMessages newest_;
  record::Revision began_ = 0;
  std::set<std::string> unsurveyed_;  // The ranges that the survey has not finished.
  std::string survey_position_;
  std::uint64_t surveyed_ = 0;  // The number of messages read.
  bool has_merges_ = false, has_whole_records_ = false;

  std::optional<Page> page_;  // The page whose records are being corrected.
  // If the page has states that the hub has not received, the regular fetch gets to read them
  // first. These are the number of catch-ups so far, and the time at which the wait began.
  std::optional<std::uint64_t> waits_after_;
  MonotonicTime waits_since_{};
  // The reasons for which the store has rejected writes of this page, by collection and key.
  std::map<std::pair<std::string, std::string>, std::string> rejected_;

  unsigned retries_ = 0;
  MonotonicTime next_read_{};
};

}  // namespace mainstay::integration
