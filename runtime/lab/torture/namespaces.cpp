#include "runtime/lab/torture/namespaces.hpp"

#include <cerrno>
#include <cstring>
#include <functional>
#include <optional>
#include <thread>
#include <utility>

#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <unistd.h>

#include "runtime/sys/file.hpp"

namespace mainstay::torture {

namespace {

// The MTU. Jumbo frames reduce the number of packets to forward.
constexpr int packet_bytes = 9000;
constexpr const char* device_name = "mainstay0";

// Returns an error that describes the failed system call, using errno.
Failure refused(const std::string& what) {
  return fail(Errc::unavailable, what + ": " + std::strerror(errno));
}

// Owns a file descriptor, and closes it on destruction.
class Descriptor {
 public:
  explicit Descriptor(int number) : number_{number} {}
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;
  ~Descriptor() {
    if (number_ >= 0) ::close(number_);
  }
  int get() const { return number_; }
  int release() { return std::exchange(number_, -1); }

 private:
  int number_;
};

bool write_text(const char* path, const std::string& text) {
  const Descriptor file{::open(path, O_WRONLY | O_CLOEXEC)};
  return file.get() >= 0 &&
         ::write(file.get(), text.data(), text.size()) == static_cast<ssize_t>(text.size());
}

// Moves this process into a new user namespace in which its user is root. That permits an
// unprivileged user to create the other namespaces.
Result<void> become_root_of_a_user_namespace() {
  const auto user = ::geteuid();
  const auto group = ::getegid();
  if (::unshare(CLONE_NEWUSER) != 0) return refused("user namespaces are not permitted");
  if (!write_text("/proc/self/setgroups", "deny") ||
      !write_text("/proc/self/uid_map", fmt::format("0 {} 1", user)) ||
      !write_text("/proc/self/gid_map", fmt::format("0 {} 1", group)))
    return refused("cannot set up a Linux user namespace for the test");
  return {};
}

ifreq request_of(const char* name) {
  ifreq request{};
  std::strncpy(request.ifr_name, name, IFNAMSIZ - 1);
  return request;
}

void set_address(ifreq& request, Address address) {
  sockaddr_in wanted{};
  wanted.sin_family = AF_INET;
  wanted.sin_addr.s_addr = htonl(address);
  std::memcpy(&request.ifr_addr, &wanted, sizeof wanted);
}

Result<void> bring_up(int socket, const char* name) {
  ifreq request = request_of(name);
  if (::ioctl(socket, SIOCGIFFLAGS, &request) != 0)
    return refused("cannot find the network interface");
  request.ifr_flags = static_cast<short>(request.ifr_flags | IFF_UP | IFF_RUNNING);
  if (::ioctl(socket, SIOCSIFFLAGS, &request) != 0)
    return refused("cannot bring the network interface up");
  return {};
}

// Creates and configures a TUN device in the network namespace of the calling thread.
Result<int> make_device(Address address) {
  Descriptor device{::open("/dev/net/tun", O_RDWR | O_CLOEXEC | O_NONBLOCK)};
  if (device.get() < 0) return refused("/dev/net/tun cannot be opened");
  ifreq request = request_of(device_name);
  request.ifr_flags = IFF_TUN | IFF_NO_PI;
  if (::ioctl(device.get(), TUNSETIFF, &request) != 0) return refused("cannot create a TUN device");
  const Descriptor socket{::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
  TRY(bring_up(socket.get(), "lo"));
  request = request_of(device_name);
  set_address(request, address);
  if (::ioctl(socket.get(), SIOCSIFADDR, &request) != 0)
    return refused("cannot set the IP address of the test's network interface");
  set_address(request, address_of(255, 255, 255, 0));
  if (::ioctl(socket.get(), SIOCSIFNETMASK, &request) != 0)
    return refused("cannot set the netmask of the test's network interface");
  request = request_of(device_name);
  request.ifr_mtu = packet_bytes;
  if (::ioctl(socket.get(), SIOCSIFMTU, &request) != 0)
    return refused("cannot set the MTU of the test's network interface");
  TRY(bring_up(socket.get(), device_name));
  return device.release();
}

}  // namespace

Result<void> enter_own_namespaces() {
  if (::geteuid() != 0) TRY(become_root_of_a_user_namespace());
  if (::unshare(CLONE_NEWNET | CLONE_NEWNS) != 0)
    return refused("network and mount namespaces are not permitted");
  // Loopback is brought up at once, because the nodes fall back to it if no TUN device can be
  // created.
  const Descriptor socket{::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
  TRY(bring_up(socket.get(), "lo"));
  if (::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0)
    return refused("cannot isolate the test's file system mounts from the host");
  return {};
}

Result<Host> Host::here(Address address) {
  TRY_ASSIGN(const int device, make_device(address));
  return Host{address, device, -1};
}

Result<Host> Host::make(Address address) {
  std::optional<Result<Host>> made;
  // unshare() affects only the calling thread, so a temporary thread creates the namespace. The
  // open descriptor keeps the namespace alive after that thread ends.
  std::thread{[&made, address] {
    if (::unshare(CLONE_NEWNET) != 0) {
      made = refused("cannot create another network namespace");
      return;
    }
    const auto device = make_device(address);
    if (!device) {
      made = fail(device.error().code, device.error().message);
      return;
    }
    const int space = ::open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
    if (space >= 0)
      made = Host{address, *device, space};
    else
      made = refused("cannot open the network namespace");
  }}.join();
  return std::move(*made);
}

Host::Host(Host&& other) noexcept
    : address_{other.address_},
      device_{std::exchange(other.device_, -1)},
      space_{std::exchange(other.space_, -1)} {}

Host& Host::operator=(Host&& other) noexcept {
  std::swap(address_, other.address_);
  std::swap(device_, other.device_);
  std::swap(space_, other.space_);
  return *this;
}

Host::~Host() {
  if (device_ >= 0) ::close(device_);
  if (space_ >= 0) ::close(space_);
}

std::string to_text(Address address) {
  return fmt::format("{}.{}.{}.{}", address >> 24U, (address >> 16U) & 255U, (address >> 8U) & 255U,
                     address & 255U);
}

Result<void> mount_memory(const std::string& directory, std::uint64_t bytes) {
  if (::mount("mainstay", directory.c_str(), "tmpfs", MS_NOSUID | MS_NODEV,
              fmt::format("size={}", bytes).c_str()) != 0)
    return refused("cannot mount a tmpfs file system");
  return {};
}

Result<void> resize_memory(const std::string& directory, std::uint64_t bytes) {
  if (::mount("mainstay", directory.c_str(), "tmpfs", MS_REMOUNT | MS_NOSUID | MS_NODEV,
              fmt::format("size={}", bytes).c_str()) != 0)
    return refused("cannot resize the tmpfs file system");
  return {};
}

void unmount_memory(const std::string& directory) {
  ::umount2(directory.c_str(), MNT_DETACH);
}

}  // namespace mainstay::torture
