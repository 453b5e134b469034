// What a trace must say about files that the hub has not read, or that nobody has collected. Pure.
#pragma once

#include <optional>
#include <string>

#include "runtime/integration/hub/rows.hpp"
#include "runtime/integration/hub/trace/trace_summary.hpp"

namespace mainstay::integration {

// Each returns nothing if there is no reason for doubt.
std::optional<TraceVerdict> verdict_of_unread_files(const record::StateReader& view,
                                                    const std::string& adapter);
// For an inbound letter that stores only a part of its message or file.
std::optional<TraceVerdict> verdict_of_partial_letter(const LetterRow& letter);
std::optional<TraceVerdict> verdict_of_uncollected(const record::StateReader& view,
                                                   const EffectRow& effect);

}  // namespace mainstay::integration
