// Lets Asio wait for a socket that belongs to a non-blocking client library, such as libpq. The
// library itself reads from the socket and writes to it.
#pragma once

#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

namespace mainstay::bench {

// The library keeps ownership of the descriptor. Call forget() before the library closes it.
class DescriptorWatch {
 public:
  explicit DescriptorWatch(boost::asio::io_context& io) : descriptor_{io} {}
  DescriptorWatch(const DescriptorWatch&) = delete;
  DescriptorWatch& operator=(const DescriptorWatch&) = delete;
  ~DescriptorWatch() { forget(); }

  // Calls `then` once, when `descriptor` becomes readable, or writable if `for_write` is set.
  // forget() cancels the wait.
  template <class Then>
  void wait(int descriptor, bool for_write, Then then) {
    if (!descriptor_.is_open() || descriptor_.native_handle() != descriptor) {
      forget();
      descriptor_.assign(descriptor);
    }
    descriptor_.async_wait(for_write ? boost::asio::posix::descriptor_base::wait_write
                                     : boost::asio::posix::descriptor_base::wait_read,
                           [then = std::move(then)](const boost::system::error_code& error) {
                             if (!error) then();
                           });
  }

  void forget() {
    if (descriptor_.is_open()) descriptor_.release();
  }

 private:
  boost::asio::posix::stream_descriptor descriptor_;
};

}  // namespace mainstay::bench
