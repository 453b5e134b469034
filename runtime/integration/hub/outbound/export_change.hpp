// One version of a record on its way through one export, and the report if something is amiss.
//
// Each record and mapping has at most one such report. A change that has just happened gets a dead
// letter. Anything older gets a notice, so that neither an upgrade nor a resync raises alerts.
// Pure.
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
  const std::optional<RecordVersion>& before;  // What the export has handled last, if known.
  ExportCause cause;
  bool may_be_known;  // The other region may have handled it already.
  Send send;

  // Whether `before` is the preceding version.
  bool follows_before() const;
  // Whether the version comes from the same message as `before`, through another mapping.
  bool is_remapped() const;
  // Whether only the hub's own progress tells the version from `before`.
  bool is_derived() const;
  bool has_open_letter() const;
  // Whether a person has been told about the record, even if they have since dismissed that.
  bool was_reported() const;
  // Whether an operator has replayed a dead letter that asks for a decision.
  bool is_approved() const;
  bool is_waiting() const;
  // Whether an operator has replayed the report's dead letter.
  bool is_replayed() const;
  // The preceding version if it fits. If the export may have skipped some, the newest that fits.
  std::optional<RecordVersion> last_version(const std::function<bool(const RecordVersion&)>& fits,
                                            bool may_skip = false) const;

  // The newest operation that this record has caused under the effect's key.
  std::optional<EffectRow> operation_of(const MappedEffect& effect) const;
  // The same, unless an operator has discarded the only one.
  bool was_sent(const MappedEffect& effect) const;
  // Whether the receiver was last told this, and not a change or a withdrawal of it.
  bool is_held(const Mapped& mapped) const;
  // Why a revision would replace another document that has the same number, or "".
  std::string number_clash(const Mapped& mapped) const;
  // The operations of `earlier` that have sent a job to another MQTT topic than `now` would.
  Mapped left_behind(Mapped earlier, const Mapped& now) const;
  // A report if the output of a production order cannot be confirmed as it is mapped.
  std::optional<ExportReport> check_output(const Mapped& now,
                                           const std::function<Mapped()>& map_before) const;

  std::string record_name() const;
  ExportReport unsent_withdrawal(bool is_new) const;
  ExportReport unsent_rest() const;
  // For a later version of an order that has got unsent_rest().
  ExportReport unsent_change(bool can_be_sent) const;
  // For a closed order that was sent: a notice if the receiver may still work on it.
  ExportReport check_closed_order() const;
  void note_moved_job() const;
  // For a mapping that posts totals: a notice if the operations lack a lot of the delivery.
  ExportReport unsent_lots(const json::Value& delivery, const Mapped& mapped) const;
  // Plans the rows for the report.
  void file(const ExportReport& report) const;

 private:
  std::string notice_name() const;
  std::string report_key() const;
  json::Value report_row() const;
  bool is_live() const;
  void note(const std::string& detail) const;
};

// The values that fill the placeholders of an operation's MQTT topic.
json::Array topic_values(const AdapterDefinition& definition, const std::string& type,
                         const json::Value& document);
// Whether a line of the order has a quantity above 0 at this pointer.
bool has_line_with(const json::Value& order, const char* pointer);
bool has_effect_like(const Mapped& mapped, const MappedEffect& effect);
bool has_effect_key(const Mapped& mapped, const std::string& key);

// In instruction_export.cpp and record_export.cpp. Errors: those of the mapping.
ExportReport export_instruction(const ExportChange& change);
Result<ExportReport> export_record(const ExportChange& change);
// Whether an export without a filter may give one partner's documents to another.
bool may_reach_other_partners(const ExportDefinition& exported);
void note_other_partners(const ExportChange& change);

}  // namespace mainstay::integration
