#include "runtime/integration/hub/trace/left_out.hpp"

#include "runtime/integration/hub/outbound/export_plan.hpp"
#include "runtime/integration/hub/outbound/instructed.hpp"
#include "runtime/integration/hub/reconcile/comparison.hpp"

namespace mainstay::integration {

std::string rule_leaving_out(const record::StateReader& view, const AdapterDefinition& definition,
                             const RecordVersion& version, WallTime now) {
  const auto rule_of_mapping = [&](const Mapping& mapping) {
    std::vector<record::Action> none;
    const ExportPlan plan{view, none, definition.name, mapping, version, now, definition};
    const auto mapped = plan.map(version);
    return mapped && mapped->effects.empty() ? "mapping" : "";
  };
  const auto rule_of_export = [&](const ExportDefinition& exported) -> std::string {
    if (WallTime{Millis{version.record.stamp.millis}} < exported.since) return "since";
    if (!exported.takes_instruction)
      return takes_part(version.value(), exported.where, exported.except)
                 ? rule_of_mapping(*exported.mapping)
                 : "filter";
    const Instructed instructed{view, definition, exported, version};
    if (!instructed.is_selected()) return "filter";
    if (instructed.due() == Due::nothing || instructed.due() == Due::withdrawal) return "status";
    return rule_of_mapping(instructed);
  };
  std::string rule;
  for (const ExportDefinition& exported : definition.exports) {
    if (exported.collection != version.collection || version.record.tombstone) continue;
    rule = rule_of_export(exported);
    if (rule.empty()) break;
  }
  return rule;
}

std::string_view explain_leaving_out(std::string_view rule) {
  if (rule == "since") return "the record is older than the export's setting 'since'";
  if (rule == "filter") return "the export's filter excludes the record";
  if (rule == "status") return "the export does not send a record with this status";
  return "the export's mapping makes no operation from the record";
}

}  // namespace mainstay::integration
