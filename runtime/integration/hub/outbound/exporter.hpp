// Exporter is the worker that turns record changes into outbound operations (effects). It reads the
// change feed after its stored position. It commits the operations, in the state `intent` (waiting
// to be sent), together with that position, so each change is exported once. It has no thread of
// its own, and is not thread-safe.
//
// To "plan" is to append writes to `actions` without committing them. The exporter also maintains
// derived fields, which the hub computes from other records (facts). For example, an order's
// shipped quantities are derived from its shipments.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "runtime/cluster/port.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/derived.hpp"
#include "runtime/integration/hub/epoch.hpp"
#include "runtime/integration/hub/heartbeat.hpp"
#include "runtime/integration/hub/outbound/export_plan.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/row_feed.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::integration {

class RemapRun;
struct ExportRemap;

struct ExporterCounts {
  std::uint64_t changes = 0;  // Changes to exported collections.
  // Operations created.
  std::uint64_t intents = 0;
  std::uint64_t parked = 0;  // Changes that became dead letters.
};

class Exporter {
 public:
  // All references must outlive the Exporter, and the definition must have exports. `is_idempotent`
  // means that the external system ignores a second operation with the same key.
  Exporter(const AdapterDefinition& definition, AdapterEpoch epoch, cluster::Port& port,
           bool is_idempotent = false);

  // Does one piece of work. Returns Step::idle if there is none, and Step::ended if the adapter's
  // epoch has ended. After an error, such as an unreachable cluster or a commit with an unknown
  // outcome, the caller must create another Exporter.
  Result<Step> step();
  const ExporterCounts& counts() const { return counts_; }
  // Returns the revision of `cursor_`. Unless a catch-up scan is running, all changes up to it are
  // exported.
  record::Revision seen() const { return cursor_.revision; }
  // Returns the writes for the operations and dead letters that this record version would cause.
  std::vector<record::Action> preview(const record::StateReader& view,
                                      const std::string& collection, const std::string& key,
                                      const record::Record& record) {
    std::vector<record::Action> actions;
    plan(view, {.version = {collection, key, record}, .cause = ExportCause::preview}, actions);
    return actions;
  }
  // Compares what the exports would write for the record's current version with what they have
  // sent, and appends the operations that correct the receiver (export_remap.hpp). It changes no
  // count. REQUIRES: the exporter has processed the version.
  ExportRemap remap(const record::StateReader& view, const RecordVersion& version,
                    std::vector<record::Action>& actions);

 private:
  struct Change {
    // Which version of the record the export handled last.
    enum class After : std::uint8_t { previous_version, same_version, unknown_version };

    RecordVersion version;
    After after = After::previous_version;
    // True if the other region may have handled the version, or if catch_up() finds it at or before
    // the stored position. An existing dead letter about it is then not overwritten.
    bool may_be_known = false;
    bool only_added = false;  // Whether only the exports in `added_` process it.
    ExportCause cause = ExportCause::feed;
  };

  // Reads the stored position and heartbeat row. It runs before the first step, and again after a
  // commit has shown that the members are outdated.
  Result<void> load();
  // Scans all records instead of the change feed. This is needed if the feed no longer reaches back
  // to the position, or if an export was added.
  Result<Step> catch_up();
  // Runs the periodic work. If the adapter has no source worker and an operator's replay command is
  // pending, it only executes that command. Otherwise, it does the following:
  //   1. After a lost region has returned, it reports operation keys that both regions have used.
  //   2. It keeps the dead letters of `held_` open, and replays those in `asked_`. A replay maps the record again or, if the dead
  //      letter is about derived fields, recomputes these fields.
  //   3. It retries the dead letters in `waiting_`.
  //   4. If no write is planned so far, it checks the operations that a restore has undone.
  // Items 3 and 4 are skipped while catch_up() is running.
  Result<Step> try_again();
  // Plans the replay of the dead letter under `key`, and resolves it unless it fails again.
  void plan_replay(const record::StateReader& view, const std::string& key, const LetterRow& letter,
                   std::vector<record::Action>& actions);
  // Updates `asked_` and `waiting_` from the row of one dead letter.
  void see_letter(std::string_view key, const json::Value& value);
  // Reads the next changes from the feed, and commits their operations.
  Result<Step> follow();
  // Commits a heartbeat, which follow() later reads from the feed to measure the export's delay.
  Result<Step> send_heartbeat();
  // Reduces the size of a batch of old operation rows.
  Result<Step> shrink();
  // These are in export_operations.cpp, and call each other in this order: plan() handles one
  // change, plan_export() handles one export of that change, and plan_effects() creates the rows
  // for the mapping's output.
  void plan(const record::StateReader& view, const Change& change,
            std::vector<record::Action>& actions);
  void plan_export(ExportPlan plan, const ExportDefinition& exported, const Change& change,
                   const std::optional<RecordVersion>& before);
  // A correction is sent even if an earlier revision was made from the same version.
  void plan_effects(const ExportPlan& plan, const Mapped& mapped, bool may_be_known,
                    bool is_correction = false);
  // Plans a dead letter for a change that cannot be mapped.
  void park(const ExportPlan& plan, const Error& why, bool may_be_known);
  ExportPlan plan_of(const record::StateReader& view, std::vector<record::Action>& actions,
                     const ExportDefinition& exported, const RecordVersion& version) const;

  bool exports(std::string_view collection) const;
  // Plans the operations for a change, and collects the records whose derived fields depend on it.
  void take(const record::StateReader& view, const Change& change,
            std::vector<record::Action>& actions, Followers& followers);
  // Sends a record again if a region that has returned after a take-over had sent an outdated
  // version.
  void check_late_effect(const record::StateReader& view, const record::ChangeView& seen,
                         std::vector<record::Action>& actions);
  // Commits the actions. If `with_position` is set, it also stores `cursor_`.
  Result<Step> write(std::vector<record::Action> actions, bool with_position);

  // These are in export_waiting.cpp. retry_waiting() retries the dead letters in `waiting_`.
  // find_earlier_booking() searches one batch for the last export in `undecided_`, and moves that
  // export to `held_` if it finds one. keep_held() plans the dead letters of those exports.
  void retry_waiting(const record::StateReader& view, std::vector<record::Action>& actions);
  Result<Step> find_earlier_booking();
  void keep_held(const record::StateReader& view, std::vector<record::Action>& actions) const;

  // These are in remap/export_scan.cpp. They run the outbound half of an operator's remap.
  Result<Step> remap_step();
  void remap_records(const record::StateReader& view, RemapRun& run,
                     std::vector<record::Action>& actions);

  // These are in expired_deletions.cpp. They report deletions that left the change history before
  // they were exported. An orphan is an operation whose source record no longer exists.
  Result<Step> report_expired_deletions();
  // Returns whether the receiver may have to undo the operation if its record is deleted.
  bool needs_deletion(const EffectRow& sent) const;
  // Plans the row which shows that the export has seen this deletion.
  void mark_deletion(const record::StateReader& view, const RecordVersion& deletion,
                     std::vector<record::Action>& actions) const;
  bool find_orphans(const record::StateReader& view);  // Returns whether the scan has ended.
  void report_orphan(const record::StateReader& view, const EffectRow& newest,
                     std::vector<record::Action>& actions);
  // Returns the record version that a replay of the dead letter under `key` sends.
  std::optional<record::Record> record_of(const record::StateReader& view, const std::string& key,
                                          const LetterRow& letter) const;

  const AdapterDefinition& definition_;
  const AdapterEpoch epoch_;
  cluster::Port& port_;
  // Whether the external system silently drops an operation with a known key, so that the adapter
  // cannot notice different content under that key (see revisions.hpp).
  const bool is_blind_;
  ExporterCounts counts_;
  bool loaded_ = false;
  // The feed position up to which changes are planned. write() then commits their operations.
  //
  // If the change history no longer goes back to this position, the cursor jumps to the newest
  // revision. catch_up() then scans all records for the missed changes, and follow() resumes here
  // afterwards.
  ExportPosition cursor_;
  ExportPosition committed_;  // The position that is stored in the row.
  // The exported collections, and those that their derived fields depend on.
  const std::vector<std::string> read_;
  // Delivers the changes to this adapter's dead letters.
  RowFeed letters_;
  std::set<std::string> asked_;  // The keys of the dead letters that an operator has replayed.
  MonotonicTime next_poll_{};
  MonotonicTime next_heartbeat_{};
  // The export's heartbeat row. It may hold progress that only the next heartbeat commits.
  PathRow path_;
  // The state of catch_up(): whether it is running, and the collection and key that it has reached.
  bool catching_up_ = false;
  std::size_t catch_up_at_ = 0;  // An index into `read_`.
  std::string catch_up_key_;
  // Added exports that have not processed the existing records yet.
  std::vector<const ExportDefinition*> added_;
  // New exports of bookings that do not state `since`. Those in `held_` would send an earlier
  // booking, so they do not run. For the others, the search has reached the key `searched_key_`.
  std::vector<const ExportDefinition*> undecided_, held_;
  std::string searched_key_;
  record::Revision started_at_ = 0;  // The revision at which the adapter's epoch began.
  // For each record that no longer exists, the sort position (SourceOrder) and the row key of its
  // newest operation.
  std::map<std::pair<std::string, std::string>, std::pair<SourceOrder, std::string>> orphans_;
  // Schedules the conflict checks after a lost region has returned.
  ReturnWatch return_watch_;
  MonotonicTime next_shrink_{};
  std::string shrink_cursor_;
  std::set<std::string> waiting_;  // The dead letters that wait for an order or an item.
  // Whether an order, an item or another possible cause of `waiting_` has changed since the last
  // round of retries began.
  bool has_new_context_ = false;
  std::string retried_key_;  // The last key retried in the current round.
  MonotonicTime next_remap_{};
};

}  // namespace mainstay::integration
