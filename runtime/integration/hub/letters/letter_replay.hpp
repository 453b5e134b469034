// Implements the command `replay`, which marks all matching dead letters for a retry, in batches.
// The adapter's source worker runs it, or the exporter if there is no source.
#pragma once

#include <optional>
#include <string_view>

#include "runtime/integration/hub/commit.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/rows.hpp"

namespace mainstay::integration {

// Returns whether a dead letter matches the arguments of a replay. Each given argument among
// "class", "type", "subject", "trace", "direction" and "letter" (the key) must be equal. Its first
// failure must also be at or after "since" and before "until", which have the format of
// time_text().
bool is_meant(const json::Value& arguments, std::string_view key, const LetterRow& letter);

// Commits one batch of the replay. Errors: those of the port.
Result<Step> replay_letters(cluster::Port& port, const AdapterEpoch& epoch, CommandRow command);

// Marks the dead letters that were held under another definition for a retry (MissingFact). `hash`
// belongs to the current definition. The source worker calls it with `inbound` at its start, and
// the exporter without. Errors: those of the port.
Result<Step> resume_held(cluster::Port& port, const AdapterEpoch& epoch, std::string_view hash,
                         bool inbound);

// Returns the author to record for a replay, which is the API caller who wrote the dead letter or
// command row `request`. The result is empty if the hub wrote that row.
Bytes author_of_replay(const std::optional<record::Record>& request, std::string_view adapter);

}  // namespace mainstay::integration
