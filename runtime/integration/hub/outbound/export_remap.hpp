// The result of Exporter::remap(), which compares what an adapter's exports would write for one
// record today with what they have sent.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"

namespace mainstay::integration {

// If the exports of a record disagree, the outcome is the latest in this list.
enum class ExportRemapOutcome : std::uint8_t {
  skipped,    // The receiver never got the record, or it has been withdrawn.
  unchanged,  // The receiver holds what the export would write today.
  finished,   // The content differs, but the document is finished.
  // The order was closed short, and the receiver was not told that its rest is cancelled.
  open_rest,
  held,     // The content differs, but cannot be sent.
  changed,  // A corrected revision is planned. No other outcome sends anything.
};

// The written fields of one operation, as they were sent and as they would be sent today.
struct ExportDifference {
  std::string key;
  json::Value sent;  // Null if the sent fields are no longer known.
  json::Value now;
};

struct ExportRemap {
  ExportRemapOutcome outcome = ExportRemapOutcome::skipped;
  std::string reason = {};  // Why an export has held the record, or "".
  std::vector<ExportDifference> differences = {};
};

}  // namespace mainstay::integration
