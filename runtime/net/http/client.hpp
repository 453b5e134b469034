// An HTTP/1.1 client with keep-alive connections, for the command-line tool, tests and benchmarks.
// It runs its own thread. A response is delivered either complete, or in pieces as they arrive (for
// change feeds and exports).
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/config/values.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/net/http/message.hpp"
#include "runtime/net/tls/api_context.hpp"

namespace mainstay::http {

// The callbacks for receiving a response body as a stream.
struct Taking {
  // Receives each piece of the body, which is never empty. It returns false to stop and close the
  // connection. It runs on the client's thread and must not block for long, because that delays all
  // other calls.
  std::function<bool(std::string_view piece)> take;
  // Called before the first piece. May be null.
  std::function<void(const Reply& head)> begin = nullptr;
  Millis quiet_max{15'000};  // The call fails if the server sends nothing for this long.
};

struct ClientOptions {
  // The limit over all endpoints. Further concurrent calls fail with `busy`.
  std::size_t connections_max = 4096;
  std::size_t body_bytes_max = 64U << 20;  // The size limit of a reply after decompression.
  // An idle connection is reused only within this time after its last response. Common servers
  // close idle connections after five seconds.
  Millis idle_max{4'000};
  // The trusted certificates (tls::ClientContext::load), or null for plain HTTP.
  std::shared_ptr<const tls::ClientContext> tls = nullptr;
  // The error code for a server whose certificate is not trusted. In that case nothing was sent,
  // and a retry does not help.
  Errc distrusted = Errc::unavailable;
};

// All member functions are thread-safe. A call can fail with `busy`, or with `unavailable` if there
// was no connection and nothing was sent. After `deadline_exceeded` or `io_error`, the request may
// have been carried out.
//
// If a reused connection closes before any response, the request is sent once more. A request that
// must not be repeated (POST, PATCH) therefore always uses a new connection. Interim responses
// (1xx) are skipped. A compressed body (gzip, deflate) is decompressed, unless the call has an
// Accept-Encoding header.
class Client {
 public:
  explicit Client(const ClientOptions& options = {});
  ~Client();  // Cancels the running calls, which fail with `unavailable` or `io_error`.

  using Done = std::function<void(Result<Reply>)>;
  // Starts a call. `done` runs on the client's thread, and must not block or use call().
  void send(const config::Endpoint& endpoint, Call call, MonotonicTime deadline, Done done);
  // Blocks until the response arrives or the deadline passes.
  Result<Reply> call(const config::Endpoint& endpoint, Call call, MonotonicTime deadline);

  // Like send() and call() above, but the body of a response with a status below 300 is streamed to
  // `taking`, and the Reply has no body. `deadline` applies until the header has arrived, and
  // Taking::quiet_max afterwards.
  //
  // The call succeeds if the server ends the response properly or `take` returns false. It fails
  // with `deadline_exceeded` if the server stays silent, and with `io_error` if the connection
  // breaks.
  void send(const config::Endpoint& endpoint, Call call, MonotonicTime deadline, Taking taking,
            Done done);
  Result<Reply> call(const config::Endpoint& endpoint, Call call, MonotonicTime deadline,
                     Taking taking);

 private:
  class Core;
  std::unique_ptr<Core> core_;
};

}  // namespace mainstay::http
