// ExportChange holds the context for passing one record version through one [[export]], and stores
// a report if the change cannot be sent correctly.
//
// Each pair of record and mapping has at most one report. For a change that has just happened, the
// report is a dead letter. For an older change it is a notice, so that neither an upgrade nor a
// resync raises alerts. Nothing here commits: all writes are added to the plan.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/outbound/export_plan.hpp"

namespace mainstay::integration {

struct ExportReport {
  enum class Kind : std::uint8_t {
    none,       // Any earlier report is resolved.
    unchanged,  // Any earlier report stays.
    notice,
    letter,
    waiting,  // A dead letter that the export retries by itself.
  };
  Kind kind = Kind::none;
  std::string reason = {};
};

// Whether the row of a dead letter is of the kind `waiting`.
bool is_waiting_letter(const json::Value& row);

class ExportChange {
 public:
  using Send = std::function<void(const ExportPlan&, const Mapped&)>;

  const ExportPlan& plan;
  const AdapterDefinition& definition;
  const ExportDefinition& exported;
  // The version that the export handled last, if known.
  const std::optional<RecordVersion>& before;
  ExportCause cause;
  bool may_be_known;  // The other region may have handled it already.
  Send send;

  // Returns whether `before` is an earlier version, and the change is not a replay.
  bool follows_before() const;
  // Returns whether the version comes from the same message as `before`, through another inbound
  // mapping.
  bool is_remapped() const;
  // Returns whether the version differs from `before` only in derived fields.
  bool is_derived() const;
  bool has_open_letter() const;
  // Returns whether the record has been reported to an operator, even if the report was dismissed
  // since.
  bool was_reported() const;
  // Whether an operator has replayed a dead letter that asks for a decision.
  bool is_approved() const;
  bool is_waiting() const;
  // Whether an operator has replayed the report's dead letter.
  bool is_replayed() const;
  // Returns the preceding version if it satisfies `fits`. If `may_skip` is set or the export may
  // have skipped versions, returns the newest earlier version that does.
  std::optional<RecordVersion> last_version(const std::function<bool(const RecordVersion&)>& fits,
                                            bool may_skip = false) const;

  // Returns the newest operation that this record has caused under the key of `effect`.
  std::optional<EffectRow> operation_of(const MappedEffect& effect) const;
  // Returns whether such an operation exists, unless it is the only one and an operator has
  // discarded it.
  bool was_sent(const MappedEffect& effect) const;
  // Returns whether the receiver holds this content, which means that no change or withdrawal was
  // sent after it.
  bool receiver_holds(const Mapped& mapped) const;
  // Returns why a revision would replace another document that has the same number, or "".
  std::string number_clash(const Mapped& mapped) const;
  // Returns the operations in `earlier` that sent a production order to a different MQTT topic than
  // `now` would.
  Mapped left_behind(Mapped earlier, const Mapped& now) const;
  // Returns a report if the output of a production order cannot be confirmed as mapped.
  std::optional<ExportReport> check_output(const Mapped& now,
                                           const std::function<Mapped()>& map_before) const;

  std::string record_name() const;
  ExportReport unsent_withdrawal(bool is_new) const;
  // Returns the notice for an order that was not sent because work on it had already begun.
  ExportReport unsent_rest() const;
  // Returns the report for a later version of an order that was reported with unsent_rest().
  ExportReport unsent_change(bool can_be_sent) const;
  // Returns a notice if a sent order is closed but the receiver may still be working on it.
  ExportReport check_closed_order() const;
  void note_moved_job() const;
  // For a mapping that sends line totals, returns a notice if the operations omit a lot of the
  // delivery.
  ExportReport unsent_lots(const json::Value& delivery, const Mapped& mapped) const;
  // Adds the writes that store the report to the plan.
  void file(const ExportReport& report) const;

 private:
  std::string notice_name() const;
  std::string report_key() const;
  json::Value report_row() const;
  bool is_live() const;
  void note(const std::string& detail) const;
};

// Returns the values that fill the placeholders of an operation's MQTT topic.
json::Array topic_values(const AdapterDefinition& definition, const std::string& type,
                         const json::Value& document);
// Whether a line of the order has a quantity above 0 at this pointer.
bool has_line_with(const json::Value& order, const char* pointer);
bool has_effect_like(const Mapped& mapped, const MappedEffect& effect);
bool has_effect_key(const Mapped& mapped, const std::string& key);

// These functions export one change, and are defined in instruction_export.cpp and
// record_export.cpp. export_record() passes on the errors of the mapping.
ExportReport export_instruction(const ExportChange& change);
Result<ExportReport> export_record(const ExportChange& change);
// Returns whether an export without a filter could send one partner's documents to another partner.
bool may_reach_other_partners(const ExportDefinition& exported);
void note_other_partners(const ExportChange& change);

}  // namespace mainstay::integration
