// Replays truncated dead letters by finding their complete messages in the source's past.
#pragma once

#include "runtime/integration/hub/inbound/review.hpp"

namespace mainstay::integration {

class LetterSearch final : public Review {
 public:
  using Review::Review;

  // The search does not wait for fetches, because they never bring these messages.
  Result<Step> proceed() { return step(++steps_); }

 private:
  std::deque<Range> begin(const record::StateReader& view) override;
  bool holds(const record::StateReader& view, const RawMessage& message) override;
  Result<Step> settle(std::vector<RawMessage> held) override;
  Result<Step> finish(const std::map<std::string, Error>& failures) override;
  std::map<std::string, LetterRow>::iterator letter_of(const RawMessage& message);

  std::map<std::string, LetterRow> wanted_;  // by key
  std::uint64_t steps_ = 0;
};

}  // namespace mainstay::integration
