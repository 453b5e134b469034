#include "runtime/integration/hub/inbound/review.hpp"

#include "runtime/base/limits.hpp"

namespace mainstay::integration {

namespace {

constexpr std::size_t review_held_max = 2'000;
constexpr std::size_t review_held_bytes_max = 8 * limits::mib;
// The maximum number of retries of a page after a transient error. The pauses double from 1 second,
// and add up to about a minute.
constexpr unsigned review_retries_max = 6;

}  // namespace

bool is_transient_read_error(const Error& error) {
  return error.code == Errc::unavailable || error.code == Errc::deadline_exceeded ||
         error.code == Errc::busy;
}

void Review::start_if_due(const record::StateReader& view) {
  ranges_ = begin(view);
  is_active_ = !ranges_.empty();
  failures_.clear();
}

bool Review::needs_fetch() const {
  return !held_.empty() && (ranges_.empty() || held_.size() >= review_held_max ||
                            held_bytes_ >= review_held_bytes_max);
}

Result<Step> Review::step(std::uint64_t catch_ups) {
  // A regular fetch has left nothing to read since the last page of old messages was read, so the
  // messages that were held back can be processed.
  if (!held_.empty() && catch_ups != read_at_) {
    held_bytes_ = 0;
    TRY_ASSIGN(const Step settled, settle(std::exchange(held_, {})));
    return settled == Step::ended ? settled : Step::worked;
  }
  if (needs_fetch()) return Step::idle;
  if (ranges_.empty()) {
    TRY_ASSIGN(const Step finished, finish(failures_));
    is_active_ = finished != Step::idle;
    return is_active_ ? finished : Step::worked;
  }
  if (parts_.port.monotonic() < next_page_) return Step::idle;
  read_at_ = catch_ups;
  return read_page();
}

Result<Step> Review::read_page() {
  const MonotonicTime began = parts_.port.monotonic();
  auto page =
      parts_.adapter.backfill(ranges_.front(), position_, parts_.definition.source->messages_max);
  const MonotonicTime now = parts_.port.monotonic();
  if (!page && is_transient_read_error(page.error()) && retries_ < review_retries_max) {
    next_page_ = now + Millis{1'000 << retries_++};
    return Step::idle;
  }
  retries_ = 0;
  next_page_ = now + pause_after(std::chrono::ceil<Millis>(now - began));
  if (!page) {
    failures_.insert_or_assign(ranges_.front().type, page.error());
    page = Page{};
  }
  position_ = page->more ? page->position : "";
  if (!page->more) ranges_.pop_front();
  TRY_ASSIGN(const auto view, parts_.port.view());
  for (RawMessage& message : page->messages) {
    if (!holds(*view, message)) continue;
    held_bytes_ += message.body.size();
    held_.push_back(std::move(message));
  }
  return Step::worked;
}

}  // namespace mainstay::integration
