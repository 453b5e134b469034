#include "actors/peer_link/tls_scribe.hpp"

#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/post.hpp>
#include <caf/all.hpp>
#include <caf/io/all.hpp>
#include <caf/io/basp_broker.hpp>
#include <sys/socket.h>

#include "actors/kit/network_loop.hpp"
#include "runtime/base/assert.hpp"
#include "runtime/base/limits.hpp"

namespace mainstay::peer_link {

namespace {

// The maximum number of bytes to read from one connection before yielding to other connections and
// actors.
constexpr std::size_t received_bytes_max = 256 * limits::kib;

// Runs on the network thread. Each pending socket operation holds a reference that keeps the scribe
// alive.
class TlsScribe final : public caf::io::scribe {
 public:
  TlsScribe(kit::NetworkLoop& loop, Connection& connection, const ScribeLimits& limits,
            std::function<void()> closed)
      : caf::io::scribe{caf::io::connection_handle::from_int(connection.socket.get())},
        loop_{loop},
        limits_{limits},
        closed_{std::move(closed)},
        descriptor_{connection.socket.get()},
        socket_{loop.context(), connection.socket.release()},
        stream_{std::move(connection.stream)} {}
  ~TlsScribe() override { notify_closed(); }

  // BASP calls this with the number of bytes to read next.
  void configure_read(caf::io::receive_policy::config config) override {
    ASSERT(config.first == caf::io::receive_policy_flag::exactly);
    wanted_ = config.second;
    if (wanted_ > limits_.frame_bytes_max) cut(descriptor_);
    add_to_loop();
  }
  // Schedules one send for the end of the network loop's current pass, so that all output of that
  // pass is written together.
  void flush() override {
    if (output_.size() > limits_.output_bytes_max) return cut(descriptor_);
    if (output_.empty() || std::exchange(sending_, true)) return;
    loop_.at_end_of_turn([self = Self{this}] { self->send(); });
  }
  void ack_writes(bool) override {}  // BASP does not use write acknowledgements.
  std::vector<char>& wr_buf() override { return output_; }
  std::vector<char>& rd_buf() override { return input_; }
  std::string addr() const override { return remote_address_of(descriptor_); }
  std::uint16_t port() const override { return port_of(descriptor_); }
  // Sends as much pending output as the socket accepts without blocking, and then closes.
  void graceful_shutdown() override {
    write();
    ::shutdown(descriptor_, SHUT_WR);
    detach(&loop_, false);
    notify_closed();
  }
  void add_to_loop() override {
    if (std::exchange(receiving_, true)) return;
    // Reset BASP's time of last activity for this connection. For a dialled connection, that time
    // would otherwise stay at zero. BASP would then consider the connection idle and close it at
    // the next heartbeat.
    dynamic_cast<caf::io::basp_broker&>(*parent()).set_context(hdl());
    receive_soon();
  }
  // BASP calls this only when it releases the connection.
  void remove_from_loop() override {
    boost::system::error_code ignored;
    socket_.cancel(ignored);
  }

 protected:
  // CAF calls this while it detaches the scribe, which happens after every socket failure.
  caf::message detach_message() override {
    notify_closed();
    return caf::io::scribe::detach_message();
  }

 private:
  using Self = caf::intrusive_ptr<TlsScribe>;
  using Socket = boost::asio::posix::stream_descriptor;

  void receive_soon() {
    boost::asio::post(loop_.context(), [self = Self{this}] { self->receive(); });
  }

  // Reads `wanted_` bytes at a time and passes them to BASP. One read from the socket usually
  // yields several headers and messages, so this loops while TLS has buffered data.
  void receive() {
    for (std::size_t received = 0; !detached();) {
      if (wanted_ > limits_.frame_bytes_max) return wait_or_close(tls::Progress::failed, nullptr);
      if (received >= received_bytes_max) return receive_soon();
      input_.resize(wanted_);
      const auto moved = stream_->read(input_.data() + filled_, wanted_ - filled_);
      if (moved.count == 0) return wait_or_close(moved.progress, &TlsScribe::receive);
      received += moved.count;
      filled_ += moved.count;
      if (filled_ == wanted_) consume(&loop_, input_.data(), std::exchange(filled_, 0));
      if (!stream_->has_pending())
        return wait_or_close(tls::Progress::want_read, &TlsScribe::receive);
    }
  }

  void send() {
    if (detached()) return;
    const tls::Progress progress = write();
    sending_ = progress != tls::Progress::done;
    if (sending_) wait_or_close(progress, &TlsScribe::send);
  }

  // Writes pending output. Returns Progress::done once all of it has been written.
  tls::Progress write() {
    while (sent_ < writing_.size() || !output_.empty()) {
      if (sent_ == writing_.size()) {
        writing_.clear();
        writing_.swap(output_);
        sent_ = 0;
      }
      const auto moved = stream_->write(writing_.data() + sent_, writing_.size() - sent_);
      // `done` without any bytes written means that the stream has ended, which counts as a
      // failure.
      if (moved.count == 0)
        return moved.progress == tls::Progress::done ? tls::Progress::failed : moved.progress;
      sent_ += moved.count;
    }
    return tls::Progress::done;
  }

  // Handles a read or write that cannot continue. Calls `again` once the socket is ready, or closes
  // the connection after a failure or the end of the stream.
  void wait_or_close(tls::Progress progress, void (TlsScribe::*again)()) {
    if (detached()) return;
    if (progress == tls::Progress::done || progress == tls::Progress::failed) {
      cut(descriptor_);
      return detach(&loop_, true);
    }
    socket_.async_wait(
        progress == tls::Progress::want_read ? Socket::wait_read : Socket::wait_write,
        [self = Self{this}, again](boost::system::error_code error) {
          error ? self->wait_or_close(tls::Progress::failed, nullptr) : (*self.*again)();
        });
  }

  void notify_closed() {
    if (auto on_closed = std::exchange(closed_, nullptr)) on_closed();
  }

  kit::NetworkLoop& loop_;
  const ScribeLimits limits_;
  std::function<void()> closed_;
  const int descriptor_;
  Socket socket_;  // Owns the descriptor.
  const std::unique_ptr<tls::Stream> stream_;
  std::vector<char> input_;
  // The expected size of `input_`, and the bytes read into it so far.
  std::size_t wanted_ = 0, filled_ = 0;
  std::vector<char> output_;  // BASP appends to this buffer.
  // The buffer being written. It must not change until TLS has consumed all of it.
  std::vector<char> writing_;
  std::size_t sent_ = 0;  // The bytes of `writing_` already written.
  bool receiving_ = false;
  bool sending_ = false;
};

}  // namespace

caf::io::scribe_ptr make_tls_scribe(caf::actor_system& system, Connection& connection,
                                    const ScribeLimits& limits, std::function<void()> closed) {
  return caf::make_counted<TlsScribe>(kit::NetworkLoop::of(system), connection, limits,
                                      std::move(closed));
}

caf::actor basp_broker_of(caf::actor_system& system) {
  return system.middleman().named_broker<caf::io::basp_broker>(caf::atom("BASP"));
}

}  // namespace mainstay::peer_link
