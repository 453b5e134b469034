// A review reads a source's past page by page, between the fetches, and picks out some messages.
// Its progress is not stored, so it starts again after a restart. One thread.
//
// The past also contains what the next fetch would bring anyway. A review therefore holds the
// messages until the source has caught up once more, and judges them again.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "runtime/integration/hub/inbound/intake.hpp"

namespace mainstay::integration {

// All must outlive the review.
struct ReviewParts {
  const AdapterDefinition& definition;
  const Tenure& tenure;
  Adapter& adapter;
  cluster::Port& port;
  Intake& intake;
};

class Review {
 public:
  explicit Review(const ReviewParts& parts) : parts_{parts} {}
  virtual ~Review() = default;

  // Starts the review if it is due. REQUIRES: it is not active.
  void look(const record::StateReader& view);
  bool is_active() const { return is_active_; }
  // `catch_ups` counts how often the source has caught up. Errors: of the port.
  Result<Step> step(std::uint64_t catch_ups);
  // Whether it cannot continue until the source has caught up again.
  bool needs_fetch() const;

 protected:
  // Returns the ranges to read, or none if the review is not due.
  virtual std::deque<Range> begin(const record::StateReader& view) = 0;
  virtual bool holds(const record::StateReader& view, const RawMessage& message) = 0;
  virtual Result<Step> settle(std::vector<RawMessage> held) = 0;
  // Called until it returns idle. `failures` has the types that could not be read.
  virtual Result<Step> finish(const std::map<std::string, Error>& failures) = 0;
  virtual Millis pause_after(Millis /*page_took*/) const { return {}; }

  const ReviewParts parts_;

 private:
  Result<Step> read_page();

  bool is_active_ = false;
  std::deque<Range> ranges_;
  std::string position_;  // in the first range
  std::map<std::string, Error> failures_;
  unsigned retries_ = 0;
  std::vector<RawMessage> held_;
  std::size_t held_bytes_ = 0;
  std::uint64_t read_at_ = 0;  // `catch_ups` when the last page was read
  MonotonicTime next_page_{};
};

// Whether a later attempt to read the past may succeed.
bool is_passing(const Error& error);

}  // namespace mainstay::integration
