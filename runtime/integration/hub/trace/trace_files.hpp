// Provides a trace's verdict, which says where a document is and what blocks it. These functions
// cover a document that may be in a file that the hub has not read, or that the external system has
// not collected. Each function returns nothing if there is no such concern.
#pragma once

#include <optional>
#include <string>

#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/hub/trace/trace_summary.hpp"

namespace mainstay::integration {

// Returns a verdict if the adapter has unread files.
std::optional<TraceVerdict> verdict_of_unread_files(const record::StateReader& view,
                                                    const std::string& adapter);
// Returns a verdict if an inbound dead letter stores only part of its message or file.
std::optional<TraceVerdict> verdict_of_partial_letter(const LetterRow& letter);
// Returns a verdict if the file that the operation wrote is, or may be, overdue for collection.
std::optional<TraceVerdict> verdict_of_uncollected(const record::StateReader& view,
                                                   const EffectRow& effect);

}  // namespace mainstay::integration
