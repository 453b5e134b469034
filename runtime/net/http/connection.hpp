// Declares the classes that serve the client connections of the HTTP server. This header is
// internal to runtime/net/http.
//
//   Connection  reads requests from one socket, calls the handler and sends the responses
//   IoThread    an event loop together with the connections that run on it
//   Shared      the options, handler, counters and memory budgets of the whole server
//
// A connection runs on one IoThread at a time. That is either its own HTTP thread ("home") or the
// "borrowed loop", which is another component's event loop that serves small ("brief") requests in
// its idle time. A connection on that loop is "away". Only answer(), stream(), post() and resume()
// may be called from other threads. The states change as follows:
//
//   normal request:        (handshaking ->) idle -> receiving -> handling -> sending -> idle
//   last response:         sending -> lingering -> closed
//   with a streamed body:  handling -> streaming -> sending (the last chunk) -> …
//
// A lingering connection reads and discards further input, so that the kernel does not reset the
// connection before the client has read the response.
#pragma once

#include <array>
#include <atomic>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <unordered_set>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/flat_buffer.hpp>

#include "runtime/net/http/buffer_budget.hpp"
#include "runtime/net/http/loop_share.hpp"
#include "runtime/net/http/request_reader.hpp"
#include "runtime/net/http/server.hpp"
#include "runtime/net/http/transport.hpp"
#include "runtime/net/tls/api_context.hpp"

namespace mainstay::http {

class Connection;
class IoThread;
class Rounds;

// The state that all connections of a server share.
struct Shared {
  Shared(const ServerOptions& given, const sys::Clock& time, Server::Handler handle,
         std::unique_ptr<tls::ServerContextSource> certificates)
      : options{given}, clock{time}, handler{std::move(handle)}, tls{std::move(certificates)} {}

  const ServerOptions options;
  const sys::Clock& clock;
  const Server::Handler handler;
  const std::unique_ptr<tls::ServerContextSource> tls;  // Null for plain HTTP.

  // The thread that compresses responses, so that compression does not delay other connections. It
  // is set once, before the server accepts connections.
  std::weak_ptr<IoThread> compressor;
  // The number of responses that are queued for compression or being compressed.
  std::atomic<std::size_t> compressing = 0;

  // While either flag is set, each connection closes after its response. A draining server keeps
  // accepting connections, and a stopping server does not.
  std::atomic<bool> draining = false;
  std::atomic<bool> stopping = false;
  // The counters that Server::counts() reports.
  std::atomic<std::uint64_t> open = 0, accepted = 0, refused = 0, requests = 0, bad = 0,
                             timeouts = 0, streams = 0, handshakes_failed = 0,
                             requests_borrowed = 0, buffer_refusals = 0;
  // The memory limits for requests that are being received, and for responses that are being sent.
  BufferBudget receiving{options.receiving_bytes_max}, sending{options.sending_bytes_max};
  LoopShare share;  // Limits the clients' use of another component's event loop (BorrowedLoop).

  // Records that a connection has closed, and wakes up wait_until_closed().
  void closed_one() {
    --open;
    const std::lock_guard lock{closed_mutex};
    closed.notify_all();
  }
  // Records that the server has stopped accepting connections.
  void accepted_last() {
    const std::lock_guard lock{closed_mutex};
    accepting = false;
    closed.notify_all();
  }
  // Waits until the server has stopped accepting and all connections are closed, or until `at_most`
  // has passed in real time.
  void wait_until_closed(Millis at_most) {
    std::unique_lock lock{closed_mutex};
    closed.wait_for(lock, at_most, [this] { return !accepting && open == 0; });
  }

  std::mutex closed_mutex;
  std::condition_variable closed;
  bool accepting = true;  // Guarded by `closed_mutex`.
};

// An io_context and the connections that run on it. The object outlives its thread as long as a
// Responder still exists.
class IoThread : public std::enable_shared_from_this<IoThread> {
 public:
  explicit IoThread(std::shared_ptr<Shared> shared)
      : shared_{std::move(shared)}, own_{std::in_place, 1}, context_{*own_} {}
  // Creates an IoThread for an event loop that another component runs.
  IoThread(std::shared_ptr<Shared> shared, boost::asio::io_context& borrowed);

  void run();  // The thread's main function. It returns after close().
  // Runs `work` on the thread, immediately if it is called from that thread. Work is dropped after
  // close(). Any thread may call this.
  template <class Work>
  void dispatch(Work work) {
    if (context_.get_executor().running_in_this_thread()) {
      work();
      return;
    }
    post(std::move(work));
  }
  template <class Work>
  void post(Work work) {
    const std::lock_guard lock{mutex_};
    if (!closed_) boost::asio::post(context_, std::move(work));
  }

  // The following functions may be called only on the thread itself.
  void adopt(std::shared_ptr<Connection> connection);
  // sweep() closes the connections whose deadline has passed. sweep_in() schedules the next sweep.
  void sweep();
  void sweep_in(Millis time);
  void begin_drain();  // Ends the streams that have no natural end, such as change feeds.
  // Like begin_drain(), but also closes connections that stay idle. The other connections close
  // after their response.
  void begin_stop();
  void close();  // Closes all connections. run() returns when the last operation is cancelled.

  bool is_closed() const { return closed_; }
  // Returns the queue that runs the clients' work in batches. Only a borrowed loop has one.
  Rounds& rounds() { return *rounds_; }
  Shared& shared() { return *shared_; }
  boost::asio::io_context& context() { return context_; }
  std::unordered_set<std::shared_ptr<Connection>>& connections() { return connections_; }
  // Returns the current time as an HTTP date. The text is cached for one second.
  const std::string& date(WallTime now);

 private:
  std::shared_ptr<Shared> shared_;
  // The event loop of an HTTP thread. It is unset for a borrowed loop.
  std::optional<boost::asio::io_context> own_;
  boost::asio::io_context& context_;
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_{
      context_.get_executor()};
  boost::asio::steady_timer sweep_timer_{context_};
  bool sweeps_ = false;  // The timer runs only while there are connections.
  std::shared_ptr<Rounds> rounds_;
  std::unordered_set<std::shared_ptr<Connection>> connections_;
  std::mutex mutex_;
  bool closed_ = false;  // Written only on the thread, with `mutex_` held.
  std::int64_t date_second_ = -1;
  std::string date_;
};

// Exchange (responder.hpp) is the interface through which the handler sends its response.
class Connection final : public Exchange, public std::enable_shared_from_this<Connection> {
 public:
  // If `refuse` is true, the connection exceeds the connection limit, and its first request is
  // rejected as `busy`.
  Connection(std::shared_ptr<IoThread> thread, boost::asio::ip::tcp::socket socket, bool refuse,
             std::shared_ptr<IoThread> borrowed = nullptr);

  void start();
  void close();
  bool idle() const { return state_ == State::idle; }
  bool overdue(MonotonicTime now);
  // Sets the deadline by which an idle connection must begin its next request.
  void wait_for_request();
  // Ends a stream that is waiting for its source, unless the source is finite.
  void end_stream_early();

  // The implementation of Exchange.
  void answer(Response response) override;
  void stream(Response head, std::shared_ptr<BodySource> source) override;
  void post(std::function<void()> work) override;
  void resume(std::function<void()> work) override;

 private:
  enum class State {
    handshaking,
    idle,
    receiving,
    handling,
    sending,
    streaming,
    lingering,
    closed
  };
  // How the client finds the end of a response body.
  enum class Framing { length, chunked, until_close };
  // One outstanding request for a piece of a streamed body (stream.cpp).
  class Ticket;

  // The TLS handshake and the reading of a request. consume() parses the buffered input. Functions
  // are defined in connection.cpp, unless a comment names another file.
  void shake_hands();
  void on_handshake(boost::system::error_code error);
  void begin_request();
  void read();
  void on_read(boost::system::error_code error, std::size_t size);
  void consume();
  // These functions move the connection between threads (borrowing.cpp). choose_thread() selects
  // the thread for a request whose header has arrived. deliver() sends a response. If that response
  // is large, it first moves the connection back to its own HTTP thread (`home_`).
  bool is_away() const { return thread_ != home_.get(); }
  IoThread& choose_thread();
  void move_to(IoThread& other, std::function<void()> then);
  void deliver(Response response);
  // Sends "100 Continue" to a client that waits for it before sending the body.
  void send_continue();
  // dispatch_request() passes a complete request to call_handler(). On the borrowed loop,
  // join_round() (borrowing.cpp) first queues the request in a batch with others.
  void dispatch_request();
  void join_round(Request request);
  void call_handler(Request request);
  // Sends an error without calling the handler, and then closes the connection.
  void refuse_request(const Error& error, int status = 0);
  // Returns true if the compressor thread has taken over the response.
  bool compress(Response& response);
  // These two functions charge the request or the response to the server's memory budget. They
  // return false if it does not fit.
  bool hold_request();
  bool hold_response(const Response& response);
  void send(Response response);
  void write_head(const Response& response, Framing framing);
  // Streaming a body (stream.cpp). pull() requests one piece from the source, and on_piece() sends
  // it. on_piece_lost() aborts the stream if the source dropped the request. The parameter `pull`
  // is the number of that request. watch() keeps a read pending to notice a disconnect.
  void begin_stream(Response head, std::shared_ptr<BodySource> source);
  void watch();
  void pull();
  void on_piece(std::uint64_t pull, Bytes piece);
  void on_piece_lost(std::uint64_t pull);
  void end_stream();
  bool must_end_stream() const;
  void drop_source();
  // Sends `head_`, `body_` and `tail`, and then calls `then`: on_piece_sent() within a stream, and
  // on_sent() at the end of a response.
  void write(std::string_view tail, void (Connection::*then)(boost::system::error_code));
  void on_piece_sent(boost::system::error_code error);
  void on_sent(boost::system::error_code error);
  void linger();
  void deadline_in(Millis time);

  const std::shared_ptr<IoThread> home_;
  const std::shared_ptr<IoThread> borrowed_;  // Null if there is no borrowed loop.
  IoThread* thread_;  // `home_` or `borrowed_`. It changes only while no response is pending.
  Shared& shared_;    // The IoThreads keep it alive.
  Transport transport_;
  std::string from_;  // The client's address.
  // Received bytes that have not been parsed yet.
  boost::beast::flat_buffer buffer_;
  std::optional<RequestReader> reader_;
  // The time after which IoThread::sweep() closes the connection.
  MonotonicTime deadline_ = MonotonicTime::max();
  MonotonicTime idle_since_{};  // When the last response ended.
  std::string head_;            // The header of the response or chunk that is being sent.
  Bytes body_;
  BufferLease request_lease_{shared_.receiving};  // Accounts for the request in `reader_`.
  BufferLease body_lease_{shared_.sending};       // Accounts for `body_`.
  std::size_t request_bytes_ = 0;                 // The bytes of the request received so far.
  std::shared_ptr<BodySource> source_;            // Set while streaming.
  std::uint64_t pulls_ = 0;  // The number of pieces requested from sources so far.
  std::size_t lingered_bytes_ = 0;
  // The number of consecutive small ("brief") requests. After a few of them, the connection may
  // move to the borrowed loop (`borrowed_`).
  unsigned brief_in_a_row_ = 0;
  State state_ = State::idle;
  bool refuse_;
  // This flag and the next five describe the current request.
  bool keep_alive_ = false;
  bool http_1_0_ = false;
  bool head_request_ = false;
  bool get_request_ = false;
  bool takes_gzip_ = false;
  bool continue_sent_ = false;
  bool thread_chosen_ = false;  // Whether the thread for the current request has been chosen.
  bool reading_ = false;        // A read is pending. Only one may run at a time.
  bool pulling_ = false;        // A piece was requested from the source and has not arrived yet.
};

}  // namespace mainstay::http
