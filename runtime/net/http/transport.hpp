// An asynchronous TCP socket with optional TLS. Without TLS, the operations go directly to Asio.
// With TLS, they go to a tls::Channel, which uses the socket without blocking. If the channel
// reports that it must read or write first, the Transport waits for the socket and tries again.
//
// At most one read and one write may be pending at a time. The handlers must keep the Transport's
// owner alive. This header is internal to runtime/net/http.
#pragma once

#include <algorithm>
#include <array>
#include <memory>
#include <string>
#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>

#include "runtime/base/limits.hpp"
#include "runtime/net/tls/channel.hpp"

namespace mainstay::http {

class Transport {
 public:
  using Socket = boost::asio::ip::tcp::socket;
  using Error = boost::system::error_code;
  // The buffers of one write, which are sent in order. Unused buffers are empty.
  using Parts = std::array<boost::asio::const_buffer, 3>;

  explicit Transport(Socket socket) : socket_{std::move(socket)} {}

  Socket& socket() { return socket_; }
  tls::Channel* channel() { return channel_.get(); }
  // Enables TLS, or disables it if `channel` is null.
  // REQUIRES: the channel uses this socket, and the socket is non-blocking.
  void secure(std::unique_ptr<tls::Channel> channel) { channel_ = std::move(channel); }

  // Performs the TLS handshake and calls handler(error). After a failure, channel() has the reason.
  template <class Handler>
  void handshake(Handler handler) {
    const tls::Progress progress = channel_->handshake();
    if (progress == tls::Progress::done)
      post(std::move(handler), Error{});
    else if (progress == tls::Progress::failed)
      post(std::move(handler), broken());
    else
      wait(progress, std::move(handler),
           [this](Handler again) { this->handshake(std::move(again)); });
  }

  // Reads some bytes and calls handler(error, bytes). The error is `eof` at the end of the stream.
  template <class Handler>
  void read_some(boost::asio::mutable_buffer buffer, Handler handler) {
    if (!channel_) {
      socket_.async_read_some(buffer, std::move(handler));
      return;
    }
    const auto moved = channel_->read(static_cast<char*>(buffer.data()), buffer.size());
    if (moved.progress == tls::Progress::failed)
      post(std::move(handler), broken(), std::size_t{0});
    else if (moved.progress == tls::Progress::done)
      post(std::move(handler), moved.count == 0 ? Error{boost::asio::error::eof} : Error{},
           moved.count);
    else
      wait(
          moved.progress, std::move(handler),
          [this, buffer](Handler again) { read_some(buffer, std::move(again)); }, std::size_t{0});
  }

  // Writes all parts and calls handler(error).
  template <class Handler>
  void write(const Parts& parts, Handler handler) {
    if (!channel_) {
      boost::asio::async_write(
          socket_, parts,
          [handler = std::move(handler)](Error error, std::size_t) mutable { handler(error); });
      return;
    }
    gather(parts);
    write_on(write_left(), std::move(handler));
  }

  // Like write(), but if all data can be sent immediately, it returns true and does not call the
  // handler. This saves a pass of the event loop.
  // REQUIRES: the socket is non-blocking.
  template <class Handler>
  bool write_at_once(Parts parts, Handler handler) {
    if (channel_) {
      gather(parts);
      const tls::Progress progress = write_left();
      if (progress != tls::Progress::done) write_on(progress, std::move(handler));
      return progress == tls::Progress::done;
    }
    Error ignored;  // An error will occur again when the rest is written.
    std::size_t sent = socket_.write_some(parts, ignored);
    if (sent == boost::asio::buffer_size(parts)) return true;
    // Skip the bytes that have been sent, and write the rest asynchronously.
    for (boost::asio::const_buffer& part : parts) {
      const std::size_t of_this = std::min(sent, part.size());
      part += of_this;
      sent -= of_this;
    }
    write(parts, std::move(handler));
    return false;
  }

  // Moves the socket to another io_context, on which later handlers run. Returns false if the
  // socket has become unusable.
  // REQUIRES: no operation is pending, and the socket is non-blocking.
  bool move_to(boost::asio::io_context& context) {
    Error error;
    const auto protocol = socket_.local_endpoint(error).protocol();
    Socket moved{context};
    if (!error) moved.assign(protocol, socket_.native_handle(), error);
    if (!error) socket_.release(error);
    socket_ = std::move(moved);
    if (!error) socket_.non_blocking(true, error);
    return !error;
  }

  // Closes the sending side. Data that was already written is still delivered.
  void shutdown_send(Error& error) {
    if (channel_) channel_->send_close_notify();
    socket_.shutdown(Socket::shutdown_send, error);
  }
  // Returns true if the peer has neither sent data nor closed the connection. Call it between two
  // requests, when any received data would belong to no request.
  bool is_quiet() {
    if (channel_ && channel_->has_pending()) return false;
    Error error;
    socket_.non_blocking(true, error);
    char byte = 0;
    if (!error) socket_.receive(boost::asio::buffer(&byte, 1), Socket::message_peek, error);
    return error == boost::asio::error::would_block;
  }
  void close() {
    Error ignored;
    socket_.close(ignored);
  }

 private:
  static Error broken() { return boost::asio::error::connection_reset; }

  template <class Handler, class... Results>
  void post(Handler handler, Results... results) {
    boost::asio::post(socket_.get_executor(), [handler = std::move(handler), results...]() mutable {
      handler(results...);
    });
  }

  // Waits until the socket is ready, and then calls again(handler). On failure it calls
  // handler(error, rest...).
  template <class Handler, class Again, class... Rest>
  void wait(tls::Progress progress, Handler handler, Again again, Rest... rest) {
    socket_.async_wait(
        progress == tls::Progress::want_read ? Socket::wait_read : Socket::wait_write,
        [this, handler = std::move(handler), again = std::move(again),
         rest...](Error error) mutable {
          if (!error && !socket_.is_open()) error = boost::asio::error::operation_aborted;
          if (error)
            handler(error, rest...);
          else
            again(std::move(handler));
        });
  }

  // Prepares a TLS write. Short parts are concatenated, so that they are sent in one TLS record.
  void gather(const Parts& parts) {
    left_ = parts;
    at_ = 0;
    if (boost::asio::buffer_size(parts) > 16 * limits::kib) return;
    gathered_.clear();
    for (const auto& part : parts)
      gathered_.append(static_cast<const char*>(part.data()), part.size());
    left_ = {boost::asio::buffer(gathered_)};
  }

  // Writes as much of the remaining data as the TLS channel accepts.
  tls::Progress write_left() {
    while (at_ < left_.size()) {
      boost::asio::const_buffer& part = left_.at(at_);
      if (part.size() == 0) {
        ++at_;
        continue;
      }
      const auto moved = channel_->write(static_cast<const char*>(part.data()), part.size());
      if (moved.progress != tls::Progress::done) return moved.progress;
      part += moved.count;
    }
    return tls::Progress::done;
  }

  // Continues a TLS write whose last attempt had the result `so_far`.
  template <class Handler>
  void write_on(tls::Progress so_far, Handler handler) {
    if (so_far == tls::Progress::done)
      post(std::move(handler), Error{});
    else if (so_far == tls::Progress::failed)
      post(std::move(handler), broken());
    else
      wait(so_far, std::move(handler),
           [this](Handler again) { write_on(write_left(), std::move(again)); });
  }

  Socket socket_;
  std::unique_ptr<tls::Channel> channel_;
  std::string gathered_;  // The concatenated parts of the current TLS write.
  // The unwritten data of the current TLS write, and the index of the part to write next.
  Parts left_;
  std::size_t at_ = 0;
};

}  // namespace mainstay::http
