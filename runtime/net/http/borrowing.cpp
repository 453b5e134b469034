// The part of Connection that moves a connection between two threads. "Home" is the connection's
// own HTTP thread. The "borrowed" loop is the node's network thread, which can serve small
// ("brief") requests in its idle time. This saves waking another thread for each request.
//
// A connection is "away" while it is on the borrowed loop. It then occupies one of a limited number
// of "seats" in `shared_.share`, which also closes the loop to clients if they stall it too much.
#include <utility>

#include "runtime/net/http/connection.hpp"
#include "runtime/net/http/rounds.hpp"

namespace mainstay::http {

namespace {

constexpr std::uint64_t brief_body_bytes_max = 16 * limits::kib;
// A connection moves to the node's network thread only after this many small ("brief") requests in
// a row. Each move costs system calls and a wake-up, so a client with mixed requests stays on its
// HTTP thread.
constexpr unsigned brief_in_a_row_min = 4;

}  // namespace

// Returns the thread that should serve the request whose header has just been read.
IoThread& Connection::choose_thread() {
  // A connection that has served a streamed response (`pulls_ > 0`) stays on its own HTTP thread
  // (`home_`), because the stream's source may still call it on that thread.
  if (!borrowed_ || pulls_ > 0 || shared_.stopping) return *home_;
  const auto body_bytes = reader_->body_bytes();
  const bool is_brief = body_bytes && *body_bytes <= brief_body_bytes_max &&
                        shared_.options.borrowed.is_brief(reader_->head());
  brief_in_a_row_ = is_brief ? std::min(brief_in_a_row_ + 1, brief_in_a_row_min) : 0;
  if (brief_in_a_row_ < brief_in_a_row_min || !shared_.share.is_open(shared_.clock.monotonic()))
    return *home_;
  return is_away() || shared_.share.take_seat() ? *borrowed_ : *home_;
}

// Moves the connection to the thread `other`, and runs `then` there.
// REQUIRES: no read or write is in progress.
void Connection::move_to(IoThread& other, std::function<void()> then) {
  const auto self = shared_from_this();
  thread_->connections().erase(self);
  if (is_away()) shared_.share.leave_seat();
  thread_ = &other;
  const bool moved = transport_.move_to(other.context());
  other.post([self, moved, then = std::move(then)] {
    self->thread_->adopt(self);
    if (moved && !self->thread_->is_closed())
      then();
    else
      self->close();
  });
}

// Sends the response. A large response is sent from the connection's own HTTP thread.
void Connection::deliver(Response response) {
  if (!is_away() || state_ != State::handling || response.body.size() <= brief_body_bytes_max)
    return send(std::move(response));
  brief_in_a_row_ = 0;
  move_to(*home_, [this, response = std::move(response)]() mutable { send(std::move(response)); });
}

// Queues the request on the borrowed loop. The loop handles requests in batches, called rounds.
void Connection::join_round(Request request) {
  ++shared_.requests_borrowed;
  auto handle = [self = shared_from_this(), request = std::move(request)]() mutable {
    self->call_handler(std::move(request));
  };
  borrowed_->rounds().add_request({shared_from_this(), std::move(handle)}, idle_since_);
}

// Runs `work` on the thread on which the handler ran. On the borrowed loop, `work` is queued with
// the other clients' work, but does not wait for a batch.
void Connection::resume(std::function<void()> work) {
  if (!is_away()) return post(std::move(work));
  borrowed_->dispatch([self = shared_from_this(), work = std::move(work)]() mutable {
    self->borrowed_->rounds().add({self, std::move(work)});
  });
}

}  // namespace mainstay::http
