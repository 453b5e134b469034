#include "runtime/lab/torture/sprint.hpp"

#include <gtest/gtest.h>

#include "runtime/net/http/problem.hpp"
#include "runtime/net/http/server.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::torture {
namespace {

// Starts a fake node that acknowledges every write but stores nothing.
std::unique_ptr<http::Server> forgetful_node() {
  http::ServerOptions options;
  options.listen = {"127.0.0.1", 0};
  options.threads = 1;
  auto started =
      http::Server::start(options, sys::system_clock(),
                          [](const http::Request& request, const http::Responder& responder) {
                            responder.answer(request.method == http::Method::put
                                                 ? http::json_response(200, "{}")
                                                 : http::problem({Errc::not_found, "no record"}));
                          });
  return std::move(started.value());
}

TEST(SprintTest, WhatIsRefusedDoesNotCount) {
  const auto node = forgetful_node();
  Sprint sprint{{node->endpoint()}, "1"};
  const Speed speed = sprint.stop();
  EXPECT_GE(speed.writes.total(), 2U) << "each client has one answer at least";
  EXPECT_EQ(speed.reads.total(), 0U);
}

}  // namespace
}  // namespace mainstay::torture
