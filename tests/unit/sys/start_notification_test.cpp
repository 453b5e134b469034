// Tests the sd_notify(3) protocol. A socket that the test creates stands in for systemd.
#include <cstddef>
#include <cstdlib>
#include <string>

#include <gmock/gmock.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "runtime/sys/service_manager.hpp"
#include "tests/unit/net/tls/temporary_directory.hpp"

namespace mainstay::sys {
namespace {

TEST(StartNotification, ReachesAPathAndAnAbstractName) {
  const fixtures::TemporaryDirectory directory;
  const std::string path = directory.path() / "n";
  for (const std::string& name : {path, '@' + path}) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    ASSERT_LT(name.size(), sizeof address.sun_path);
    path.copy(address.sun_path + (name == path ? 0 : 1), path.size());
    const int manager = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0);
    const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.size());
    ASSERT_EQ(::bind(manager, reinterpret_cast<sockaddr*>(&address), size), 0);
    ::setenv("NOTIFY_SOCKET", name.c_str(), 1);
    EXPECT_TRUE(notify_started());
    std::string message(32, '\0');
    EXPECT_EQ(::read(manager, message.data(), message.size()), 7);
    EXPECT_STREQ(message.c_str(), "READY=1");
    ::close(manager);
    EXPECT_FALSE(notify_started()) << "nobody listens any more";
  }
}

TEST(StartNotification, ALongNameIsAnErrorButAMissingOneIsNot) {
  const fixtures::TemporaryDirectory directory;
  ::setenv("NOTIFY_SOCKET", (directory.path() / std::string(108, 'n')).c_str(), 1);
  const auto result = notify_started();
  ASSERT_FALSE(result);
  EXPECT_THAT(result.error().message, ::testing::HasSubstr("too long"));
  ::unsetenv("NOTIFY_SOCKET");
  EXPECT_TRUE(notify_started());
}

}  // namespace
}  // namespace mainstay::sys
