// Records cannot show that a message is missing, but the hub's rows can: its source has stopped, or
// the message is a dead letter. Pure.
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

// The adapters that should receive messages but do not, or are behind.
std::vector<std::string> stopped_sources(const record::StateReader& view, WallTime now);

// Whether a message can write to the collection. An unknown type stands for all types of the
// adapter, and an unknown adapter can write anywhere. `definitions` may be null.
bool may_write(const integration::Definitions* definitions, std::string_view adapter,
               const std::string& type, const std::string& collection);

// The codes and numbers that a question is about.
class Subjects {
 public:
  // With `only_without_lot`, the lines of a message that have a lot are ignored.
  explicit Subjects(const std::set<std::string>& words, bool only_without_lot = false);

  // Whether the letter has one of them as a whole word. Mappings can change the letter case and
  // remove leading zeros, so neither matters.
  bool are_named_by(Raw letter) const;
  // Also true without subjects, and if the letter does not show the whole message.
  bool may_concern(Raw letter) const;

 private:
  bool begins_with_one(std::string_view text) const;

  std::set<std::string, std::less<>> words_;
  bool only_without_lot_;
};

}  // namespace mainstay::answers
