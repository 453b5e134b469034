// Detects inbound messages that may be missing from the records that a query reads. The records
// themselves cannot show this, but the integration hub's state can. Either an adapter has stopped
// receiving, or the message is in the dead-letter queue. A "letter" is a dead letter. This code
// does no I/O.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/answers/raw.hpp"
#include "runtime/integration/hub/definition.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::answers {

// Returns the names of the adapters that should receive messages but have stopped or are lagging.
std::vector<std::string> stopped_sources(const record::StateReader& view, WallTime now);

// Returns true if a message of this adapter and type can write to the collection. If the type is
// unknown, all types of the adapter are considered. An unknown adapter is assumed to write to every
// collection. `definitions` may be null.
bool may_write(const integration::Definitions* definitions, std::string_view adapter,
               const std::string& type, const std::string& collection);

// The codes and document numbers that a query is about. The class searches dead letters for them.
class Subjects {
 public:
  // With `only_without_lot`, the lines of a message that have a lot are ignored.
  explicit Subjects(const std::set<std::string>& words, bool only_without_lot = false);

  // Returns true if the dead letter contains one of the codes as a whole word. Letter case and
  // leading zeros are ignored, because mappings can change both.
  bool are_named_by(Raw letter) const;
  // Like are_named_by(), but also returns true if there are no codes, or if the dead letter's
  // message is truncated or unparsable.
  bool may_concern(Raw letter) const;

 private:
  bool begins_with_one(std::string_view text) const;

  std::set<std::string, std::less<>> words_;
  bool only_without_lot_;
};

}  // namespace mainstay::answers
