// The interfaces through which a handler sends the single response to an HTTP request.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "runtime/net/http/message.hpp"

namespace mainstay::http {

// Produces a response body while it is being sent, as for change feeds and exports. The source is
// released when the client disconnects.
class BodySource {
 public:
  virtual ~BodySource() = default;
  // Requests the next piece of the body. It is called on the connection's HTTP thread after all
  // earlier pieces have been sent. A slow client thus slows its source down, and a client that
  // stops reading is disconnected.
  //
  // The source calls `give` exactly once, either immediately or later from any thread. An empty
  // piece ends the response. The response is aborted if next() throws, or if the last copy of
  // `give` is destroyed without being called.
  virtual void next(std::function<void(Bytes piece)> give) = 0;
  // Returns true for a body with a natural end, such as an export. A draining server lets such a
  // body finish, and a stopping server aborts it visibly. Other bodies, such as change feeds, are
  // ended cleanly in both cases.
  virtual bool finite() const { return false; }
};

// The destination of a response. It is a connection of the server, or a recorder in a test.
class Exchange {
 public:
  virtual ~Exchange() = default;
  // Sends the response. Either this or stream() is called exactly once per request, from any
  // thread.
  virtual void answer(Response response) = 0;
  // Sends `head`, which has no body, followed by the body from `source`. The body is chunked,
  // except in HTTP/1.0, where it lasts until the connection closes.
  virtual void stream(Response head, std::shared_ptr<BodySource> source) = 0;
  // Runs `work` on the HTTP thread of this connection, or drops it if the server has stopped. Any
  // thread may call this.
  virtual void post(std::function<void()> work) = 0;
  // Like post(), but runs `work` on the thread on which the handler ran.
  // REQUIRES: no response has been sent yet.
  virtual void resume(std::function<void()> work) { post(std::move(work)); }
};

// A thread-safe handle for sending the response. All copies refer to the same response. If the last
// copy is destroyed without a response, the client gets a problem document with the code
// `internal`.
class Responder {
 public:
  explicit Responder(std::shared_ptr<Exchange> exchange);

  // REQUIRES: no response has been sent yet.
  void answer(Response response) const;
  // REQUIRES: no response has been sent yet.
  void stream(Response head, std::shared_ptr<BodySource> source) const;
  // Runs `work` on the HTTP thread that serves this request. Use it for work that may block, such
  // as reading stored records.
  void post(std::function<void()> work) const;
  // Runs `work` on the thread on which the handler ran. For a small request, that may be an event
  // loop that the server borrows from another component (server.hpp), so `work` must not block.
  // REQUIRES: no response has been sent yet.
  void resume(std::function<void()> work) const;

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace mainstay::http
