// Opens a listening TCP socket. This header is internal to runtime/net/http.
#pragma once

#include <string_view>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "runtime/base/config/values.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::http {

// Port 0 selects a free port. Fails with `invalid_argument` if the host cannot be resolved, and the
// message then names `option`. Fails with `unavailable` if the address cannot be bound.
Result<boost::asio::ip::tcp::acceptor> listen_on(boost::asio::io_context& context,
                                                 const config::Endpoint& endpoint,
                                                 std::string_view option);

}  // namespace mainstay::http
