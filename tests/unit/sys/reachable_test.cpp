#include "runtime/sys/reachable.hpp"

#include <arpa/inet.h>
#include <gmock/gmock.h>
#include <sys/socket.h>
#include <unistd.h>

namespace mainstay::sys {
namespace {

class ReachableTest : public testing::Test {
 protected:
  ReachableTest() {
    ::sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    ::socklen_t size = sizeof address;
    EXPECT_EQ(::bind(server, reinterpret_cast<::sockaddr*>(&address), size), 0);
    EXPECT_EQ(::getsockname(server, reinterpret_cast<::sockaddr*>(&address), &size), 0);
    port = std::to_string(ntohs(address.sin_port));
  }
  ~ReachableTest() override { ::close(server); }

  Result<void> check() const { return check_reachable("127.0.0.1", port, Millis{5'000}); }

  const int server = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  std::string port;
};

TEST_F(ReachableTest, AClosedPortFails) {
  const Result<void> closed = check();
  ASSERT_FALSE(closed);
  EXPECT_THAT(closed.error().message, testing::HasSubstr(port + " cannot be reached"));
}

TEST_F(ReachableTest, TheServerGetsNoConnection) {
  ASSERT_EQ(::listen(server, 64), 0);
  for (int i = 0; i < 20; ++i) EXPECT_TRUE(check());
  int accepted = 0;
  while (::close(::accept(server, nullptr, nullptr)) == 0) ++accepted;
  EXPECT_LE(accepted, 2) << "only a thread that stalls for 200 ms completes a handshake";
}

}  // namespace
}  // namespace mainstay::sys
