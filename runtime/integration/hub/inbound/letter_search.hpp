// Replays dead letters whose stored body is truncated, by reading their complete messages from the
// source again.
#pragma once

#include "runtime/integration/hub/inbound/review.hpp"

namespace mainstay::integration {

class LetterSearch final : public Review {
 public:
  using Review::Review;

  // Runs one step. Unlike other reviews, the search does not wait for a fetch, because no fetch
  // returns these messages.
  Result<Step> proceed() { return step(++steps_); }

 private:
  std::deque<Range> begin(const record::StateReader& view) override;
  bool holds(const record::StateReader& view, const RawMessage& message) override;
  Result<Step> settle(std::vector<RawMessage> held) override;
  Result<Step> finish(const std::map<std::string, Error>& failures) override;
  std::map<std::string, LetterRow>::iterator letter_of(const RawMessage& message);

  std::map<std::string, LetterRow> wanted_;  // The dead letters to search for, by key.
  std::uint64_t steps_ = 0;
};

}  // namespace mainstay::integration
