// Previews the writes and outbound operations that replaying a dead letter or changing a record
// would cause. It runs the hub's real code against a view, but commits nothing and calls no
// external system.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/cluster/coded_text.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/integration/hub/letters/letter_changes.hpp"
#include "runtime/integration/hub/letters/letters.hpp"
#include "runtime/integration/hub/rows.hpp"
#include "runtime/record/versions/version.hpp"

namespace mainstay::integration {

struct ReplayPreview {
  enum class Outcome : std::uint8_t {
    accepted,
    fails,
    sends,  // An operation would be sent, and the external system decides the result.
    // The result cannot be predicted, for example because derived fields may cause further
    // operations.
    unknown,
  };
  struct Write {
    std::string collection, key;
    std::string action;         // One of "create", "update", "delete", "append" and "unchanged".
    std::string before, after;  // The record as JSON text, or "" if it does not exist.
  };

  Outcome outcome = Outcome::accepted;
  std::string kind, reason;  // The class and reason of the dead letter, if it would fail.
  std::string pointer;  // The JSON pointer to the value in the body that `reason` names, or "".
  std::vector<Write> writes;
  std::vector<EffectRow> sends;
  std::vector<cluster::CodedText> warnings;
  // Every collection whose records the preview reveals, including through `reason`.
  std::vector<std::string> collections;
};

// Previews the replay of a dead letter. If `edit` is given, it replaces the stored body. Errors:
// those of edit_letter(), and conflict if this node has no definition of the adapter.
Result<ReplayPreview> preview_replay(const record::StateReader& view,
                                     const Definitions& definitions, const LetterName& name,
                                     const std::optional<LetterEdit>& edit, WallTime now,
                                     record::ClusterVersion version);

// Previews a client's write or deletion. If the outcome is unknown, the warnings explain why.
ReplayPreview preview_change(const record::StateReader& view, const Definitions& definitions,
                             const record::Action& action, WallTime now,
                             record::ClusterVersion version);

}  // namespace mainstay::integration
