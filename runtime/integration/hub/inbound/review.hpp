// Review is the base class of background tasks that read a source's old messages page by page,
// between regular fetches, and select some of them. An example is the search for changes that
// polling has missed. Its progress is not stored, so it starts over after a restart. It is not
// thread-safe.
//
// The pages also contain messages that the next regular fetch would return anyway. A review
// therefore holds the selected messages back until the source has "caught up", which means that a
// fetch has left nothing to read. It then evaluates them again.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "runtime/integration/hub/inbound/intake.hpp"

namespace mainstay::integration {

// The objects that a review uses. All of them must outlive it.
struct ReviewParts {
  const AdapterDefinition& definition;
  const AdapterEpoch& epoch;
  ExtendedAdapter& adapter;
  cluster::Port& port;
  Intake& intake;
};

class Review {
 public:
  explicit Review(const ReviewParts& parts) : parts_{parts} {}
  virtual ~Review() = default;

  // Starts the review if it is due. The review must not be active.
  void start_if_due(const record::StateReader& view);
  bool is_active() const { return is_active_; }
  // Does one piece of work. `catch_ups` is the number of times that the source has caught up.
  // Errors: those of the port.
  Result<Step> step(std::uint64_t catch_ups);
  // Returns whether the review cannot continue until the source has caught up again.
  bool needs_fetch() const;

 protected:
  // Returns the ranges to read, or none if the review is not due.
  virtual std::deque<Range> begin(const record::StateReader& view) = 0;
  // Returns whether to select the message.
  virtual bool holds(const record::StateReader& view, const RawMessage& message) = 0;
  // Processes the selected messages, after the source has caught up.
  virtual Result<Step> settle(std::vector<RawMessage> held) = 0;
  // Completes the review, and is called until it returns Step::idle. `failures` has the error of
  // each message type that could not be read.
  virtual Result<Step> finish(const std::map<std::string, Error>& failures) = 0;
  // Returns how long to wait before the next page is read.
  virtual Millis pause_after(Millis /*page_took*/) const { return {}; }

  const ReviewParts parts_;

 private:
  Result<Step> read_page();

  bool is_active_ = false;
  std::deque<Range> ranges_;
  std::string position_;  // The read position within the first range.
  std::map<std::string, Error> failures_;
  unsigned retries_ = 0;
  std::vector<RawMessage> held_;
  std::size_t held_bytes_ = 0;
  std::uint64_t read_at_ = 0;  // The value of `catch_ups` when the last page was read.
  MonotonicTime next_page_{};
};

// Returns whether the error is transient, so that a retry may succeed.
bool is_transient_read_error(const Error& error);

}  // namespace mainstay::integration
