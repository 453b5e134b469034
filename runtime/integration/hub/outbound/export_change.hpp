// ExportChange holds the context for passing one record version through one [[export]], whose
// mapping turns the version into outbound operations (effects). It stores a report for an operator
// if the change cannot be sent correctly.
//
// Each pair of record and mapping has at most one report, which is a dead letter. Nothing here
// commits: all writes are added to the plan.
//
// The "receiver" is the external system. A "withdrawal" is an operation that cancels a document
// there. A "job" is a production order. An operation with "revisions" is sent once per state of its
// object, under the keys "<key>/1", "<key>/2" and so on.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include <fmt/format.h>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/outbound/export_plan.hpp"

namespace mainstay::integration {

struct ExportReport {
  enum class Kind : std::uint8_t {
    none,       // Any earlier report is resolved.
    unchanged,  // Any earlier report stays.
    letter,
    waiting,  // A dead letter that the export retries by itself.
  };
  Kind kind = Kind::none;
  std::string reason = {};
  std::string missing = {};  // The setting that the dead letter waits for (MissingFact), or "".
};

// Returns whether the row is a dead letter that the export retries by itself
// (ExportReport::Kind::waiting).
bool is_waiting_letter(const json::Value& row);

class ExportChange {
 public:
  using Send = std::function<void(const ExportPlan&, const Mapped&)>;

  // The record version, the mapping, and the list that collects the planned writes.
  const ExportPlan& plan;
  const AdapterDefinition& definition;
  const ExportDefinition& exported;
  // The version that the export handled last, if known.
  const std::optional<RecordVersion>& before;
  // Why the version is processed, such as the change feed or a replay.
  ExportCause cause;
  // True if this version may have been handled before, either by the other region or by this
  // exporter. The latter applies when Exporter::catch_up() scans a version at or before the stored
  // feed position.
  bool may_be_known;
  // Plans the outbound operations for a mapping's output.
  Send send;

  // Returns whether `before` is an earlier version, and the change is not a replay.
  bool follows_before() const;
  // Returns whether a remap has written the version, or it comes from the same inbound message as
  // `before`, but through another mapping.
  bool is_remapped() const;
  // Returns whether the version differs from `before` only in derived fields.
  bool is_derived() const;
  // Returns whether the report is a dead letter that is still open.
  bool has_open_letter() const;
  // Returns whether the record has been reported to an operator, even if the report was discarded
  // since.
  bool was_reported() const;
  // Whether an operator has replayed a dead letter that asks for a decision. One that waits for a
  // declaration asks for none.
  bool is_approved() const;
  // Whether the report waits for a declaration, and is about a change of the record.
  bool has_held_change() const;
  // Whether the report is a dead letter that the export retries by itself.
  bool is_waiting() const;
  // Whether an operator has replayed the report's dead letter.
  bool is_replayed() const;
  // Searches the record's history for a version that satisfies `fits`. Normally only the directly
  // preceding version is tested. Up to 100 versions are tested, newest first, if `may_skip` is set
  // or follows_before() is false.
  std::optional<RecordVersion> last_version(const std::function<bool(const RecordVersion&)>& fits,
                                            bool may_skip = false) const;

  // Returns whether the record was already due before the export's `since`, and this version has
  // only edited it. Returns nothing if the history does not reach back far enough.
  std::optional<bool> was_due_before_since() const;
  // Returns a report if this edit must not send a booking for the first time, because `since` has
  // skipped it. REQUIRES: the mapping produces operations for `before`, and none of them exists.
  std::optional<ExportReport> check_skipped_booking() const;

  // Returns whether the receiver would book a shipment or receipt again, because it was sent under
  // another number. REQUIRES: none of the operations for this version exists.
  bool is_renumbered_booking() const;

  // Returns the newest operation that this record has caused under the key of `effect`.
  std::optional<EffectRow> operation_of(const MappedEffect& effect) const;
  bool has_operations(const Mapped& mapped) const;
  // Returns whether this mapping has made any operation of the record, whatever its key.
  bool has_any_operation() const;
  // Returns whether operation_of() finds an operation. A discarded operation counts only if earlier
  // revisions preceded it.
  bool was_sent(const MappedEffect& effect) const;
  // Returns whether a document's operations would be sent out of order, because an unsent one
  // belongs before a sent one. An example is a line added after the invoice was posted.
  bool has_late_step(const Mapped& mapped) const;
  // Returns whether the receiver holds this content, which means that no change or withdrawal was
  // sent after it.
  bool receiver_holds(const Mapped& mapped) const;
  // Returns a reason if another record with the same document number has already been sent under
  // one of these operation keys, so that this record would overwrite it in the receiver. Otherwise
  // returns "".
  std::string number_clash(const Mapped& mapped) const;
  // Returns whether the receiver would take one of these revisions for a further booking. That is
  // so if the export declares it, or else if the adapter neither writes the fields that mark a
  // revision nor replaces the earlier one. `with` is the plan that has produced `mapped`.
  bool books_again(const ExportPlan& with, const Mapped& mapped) const;
  // Returns whether `now` addresses another receiver than the last operation of a production
  // order. `earlier` is the output for the previous version, which stands in for a shrunk row.
  bool changes_receiver(const Mapped& now, const Mapped& earlier) const;
  // Returns a report if a production order's output (its produced quantity) needs an operator. That
  // is the case if it was sent and then corrected to 0, or if sending it would restart an order
  // whose release was revoked. `map_before` maps the previous version.
  std::optional<ExportReport> check_output(const Mapped& now,
                                           const std::function<Mapped()>& map_before) const;

  // Returns "<collection>/<key>".
  std::string record_name() const;
  // Returns a dead letter with this reason, in which "{}" stands for record_name().
  ExportReport dead_letter(fmt::format_string<std::string> reason) const;
  // Returns the dead letter for a sent record that was cancelled, but that the mapping cannot
  // withdraw. Cleaning up a finished document causes none.
  ExportReport unsent_withdrawal() const;
  // Returns the dead letter for a change that books_again() keeps from being sent.
  ExportReport unsent_booking(const Mapped& mapped) const;
  // Returns the dead letter for a booking that the receiver may have got in another way.
  ExportReport unsent_old_booking() const;
  // Returns the dead letter for an order that was not sent because work on it had already begun.
  ExportReport unsent_rest() const;
  // Returns the report for a later version of an order that was not sent because work on it had
  // begun. `can_be_sent` is false if the order has been stopped since then.
  ExportReport unsent_change(bool can_be_sent) const;
  // Returns the dead letter for a production order that must not simply move to another topic.
  ExportReport unsent_move() const;
  // Returns the dead letter that the export retries until `obstacle` is gone.
  ExportReport waiting_for(const std::string& obstacle) const;
  // Adds the writes that store the report to the plan.
  void file(const ExportReport& report) const;

 private:
  // Whether the setting `begun_orders` can say what happens to a begun order of this export.
  bool can_declare_begun_orders() const;
  // Returns the dead letter for such an order. `problem` is its first sentence.
  ExportReport unsent_order(const std::string& problem) const;
  // Releases before 0.10.0 stored some reports as notices. Returns the write that removes the
  // record's notice, if it has one.
  std::vector<record::Action> old_notice_removal() const;
  // These two functions return the key and the row of the report's dead letter. The row is null if
  // there is none.
  std::string report_key() const;
  json::Value report_row() const;
};

// Returns the values that choose an operation's receiver, if the adapter has several.
json::Array receiver_address(const AdapterDefinition& definition, const std::string& type,
                             const json::Value& document);
// Returns whether a line of the order states goods as shipped or received.
bool has_progress(const json::Value& order);
bool has_effect_key(const Mapped& mapped, const std::string& key);

// These functions export one change, and are defined in instruction_export.cpp and
// record_export.cpp. export_record() passes on the errors of the mapping.
ExportReport export_instruction(const ExportChange& change);
Result<ExportReport> export_record(const ExportChange& change);
// Returns why the receiver would misread the lines of a plain shipment or receipt, or "".
std::string misread_lines(const ExportPlan& plan);

}  // namespace mainstay::integration
