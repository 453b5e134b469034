// Decides what a remap does with one record, given the newest message about it. It never creates or
// deletes a record, and never writes to a ledger. The functions only read the view.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "runtime/integration/hub/remap/newest_messages.hpp"
#include "runtime/integration/hub/remap/remap_run.hpp"
#include "runtime/record/declaration.hpp"

namespace mainstay::integration {

// The facts about one record that the newest message produces under the corrected mapping.
struct RemappedRecord {
  const record::StateReader& view;
  const AdapterDefinition& definition;
  const record::Declaration& declaration;  // That of the record's collection.
  const PastMessage& message;
  const MappedRecord& mapped;
  const std::set<std::string>& mappings;  // The names of the mappings that the remap applies.
  // Whether the source still has the message that the record's `origin` names.
  bool has_writer = false;
};

struct RecordCorrection {
  // Its outcome is "changed", "edited", "held", "missing" or "ledger".
  RemapFinding finding;
  // The write for the outcome "changed", with the condition that the record is still the same.
  record::Command write = {};
  bool stays_finished = false;  // If it is set, the exports do not send the write.
};

// Returns nothing if the record is correct.
std::optional<RecordCorrection> correction_of(const RemappedRecord& remap);

// Returns whether the update is a merge that keeps some content of the stored record. That content
// comes from other messages, so this one cannot rebuild the record.
bool is_partial_merge(const record::StateReader& view, const MappedRecord& mapped,
                      const json::Value& stored);

// Returns the name of the mapping that has last written the record, or "".
std::string mapping_name_in(const json::Value& stored);
// Returns whether this key of a ledger entry was made for the file of corrections.
bool is_correcting_entry(std::string_view key);

}  // namespace mainstay::integration
