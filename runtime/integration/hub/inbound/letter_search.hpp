// Replays dead letters whose stored body is truncated, by reading their complete messages from the
// source again.
#pragma once

#include "runtime/integration/hub/inbound/review.hpp"

namespace mainstay::integration {

// A background task that reads the source's past messages and looks for the wanted ones.
class LetterSearch final : public Review {
 public:
  using Review::Review;

  // Runs one step of the search. Review::step() normally waits until its argument, a count of
  // regular fetches, has changed before it processes the messages found. This search need not wait,
  // because no fetch returns these messages. It therefore passes a different value each time.
  Result<Step> proceed() { return step(++steps_); }

 private:
  // These functions implement Review. begin() returns the ranges that may contain the messages,
  // holds() recognizes a wanted message, and settle() retries the found ones. Each call of finish()
  // takes one dead letter whose message was not found, and makes it wait for an operator again.
  std::deque<Range> begin(const record::StateReader& view) override;
  bool holds(const record::StateReader& view, const RawMessage& message) override;
  Result<Step> settle(std::vector<RawMessage> held) override;
  Result<Step> finish(const std::map<std::string, Error>& failures) override;
  std::map<std::string, LetterRow>::iterator letter_of(const RawMessage& message);

  std::map<std::string, LetterRow> wanted_;  // The dead letters to search for, by key.
  std::uint64_t steps_ = 0;
};

}  // namespace mainstay::integration
