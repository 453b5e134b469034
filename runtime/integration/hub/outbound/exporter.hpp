// The worker that turns changes of records into effects: reads the change feed behind its position
// and commits the intents together with the position, so that each change is exported once.
// Passive; one thread.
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
#include "runtime/integration/hub/heartbeat.hpp"
#include "runtime/integration/hub/outbound/export_plan.hpp"
#include "runtime/integration/hub/regions.hpp"
#include "runtime/integration/hub/row_feed.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/hub/tenure.hpp"
#include "runtime/record/state_machine.hpp"

namespace mainstay::integration {

struct ExporterCounts {
  std::uint64_t changes = 0;  // of exported collections
  std::uint64_t intents = 0;
  std::uint64_t parked = 0;  // changes that the mapping could not take
};

class Exporter {
 public:
  // All must outlive it. REQUIRES: the definition has exports. `is_idempotent`: of its adapter.
  // `may_shrink` tells whether the cluster version allows shrinking.
  Exporter(const AdapterDefinition& definition, Tenure tenure, cluster::Port& port,
           bool is_idempotent = false, std::function<bool()> may_shrink = {});

  // Errors: as of Source::step.
  Result<Step> step();
  const ExporterCounts& counts() const { return counts_; }
  // The revision up to which everything is exported.
  record::Revision seen() const { return cursor_.revision; }
  // The rows of the effects and dead letters that this version of a record would cause.
  std::vector<record::Action> preview(const record::StateReader& view,
                                      const std::string& collection, const std::string& key,
                                      const record::Record& record) {
    std::vector<record::Action> actions;
    plan(view, {.version = {collection, key, record}, .cause = ExportCause::preview}, actions);
    return actions;
  }

 private:
  struct Change {
    // What the export knows about the record's last version.
    enum class After : std::uint8_t { previous_version, same_version, unknown_version };

    RecordVersion version;
    After after = After::previous_version;
    bool may_be_known = false;  // The other region may have handled it already.
    bool only_added = false;    // It is only for the exports that were added.
    ExportCause cause = ExportCause::feed;
  };

  Result<void> load();
  // Takes the place of the feed when its position is gone or an export was added: every record
  // there is.
  Result<Step> catch_up();
  Result<Step> try_again();
  void plan_replay(const record::StateReader& view, const std::string& key, const LetterRow& letter,
                   std::vector<record::Action>& actions);
  void see_letter(std::string_view key, const json::Value& value);
  void park(const ExportPlan& plan, const Error& why, bool may_be_known);
  void plan_effects(const ExportPlan& plan, const Mapped& mapped, bool may_be_known);
  Result<Step> follow();
  Result<Step> send_heartbeat();
  Result<Step> shrink();
  void plan(const record::StateReader& view, const Change& change,
            std::vector<record::Action>& actions);
  void plan_export(const ExportPlan& plan, const ExportDefinition& exported, const Change& change,
                   const std::optional<RecordVersion>& before);
  bool exports(std::string_view collection) const;
  // Plans its effects, and finds what follows from it in the records that are exported.
  void take(const record::StateReader& view, const Change& change,
            std::vector<record::Action>& actions, Followers& followers);
  void check_late_effect(const record::StateReader& view, const record::ChangeView& seen,
                         std::vector<record::Action>& actions);
  Result<Step> write(std::vector<record::Action> actions, bool with_position);

  // These are in export_review.cpp.
  void retry_waiting(const record::StateReader& view, std::vector<record::Action>& actions);
  Result<Step> compare_partners();
  Result<Step> review();

  // These are in expired_deletions.cpp.
  Result<Step> report_expired_deletions();
  bool find_orphans(const record::StateReader& view);  // Returns whether the scan has ended.
  void report_orphan(const record::StateReader& view, const EffectRow& newest,
                     std::vector<record::Action>& actions);
  // The version that the letter under `key` sends when it is replayed.
  std::optional<record::Record> record_of(const record::StateReader& view, const std::string& key,
                                          const LetterRow& letter) const;

  const AdapterDefinition& definition_;
  const Tenure tenure_;
  cluster::Port& port_;
  const bool is_blind_;  // see revisions.hpp
  const std::function<bool()> may_shrink_;
  ExporterCounts counts_;
  bool loaded_ = false;
  ExportPosition cursor_;                // everything up to here is planned and committed
  ExportPosition committed_;             // the cursor as the row has it
  const std::vector<std::string> read_;  // collections: exported ones, and the facts behind them
  RowFeed letters_;
  std::set<std::string> asked_;  // letters that people want to have tried again
  MonotonicTime next_look_{};
  MonotonicTime next_heartbeat_{};
  PathRow path_;  // as committed
  bool catching_up_ = false;
  std::size_t catch_up_at_ = 0;  // in read_
  std::string catch_up_key_;
  std::vector<const ExportDefinition*> added_;  // They have yet to see the existing records.
  // By collection and key of a record that is gone: the order and row key of its newest operation.
  std::map<std::pair<std::string, std::string>, std::pair<SourceOrder, std::string>> orphans_;
  ReturnWatch return_watch_;
  MonotonicTime next_shrink_{};
  std::string shrink_cursor_;
  std::set<std::string> waiting_;  // The letters that wait for an order or an item.
  bool has_new_context_ = false;   // Their causes may have gone since the round of retries began.
  std::string retried_key_;        // How far that round has come.
  std::set<std::pair<const ExportDefinition*, std::string>> just_sent_;  // With the record's key.
  std::size_t review_at_ = 0;  // In read_. At its end, no review is due.
  std::string review_key_;
  MonotonicTime next_review_{};
};

}  // namespace mainstay::integration
