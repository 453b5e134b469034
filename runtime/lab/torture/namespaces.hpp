// Simulates several hosts on one machine. Each host is a Linux network namespace with a TUN device,
// and a PacketSwitch (packet_switch.hpp) forwards the packets between them. A namespace exists only
// while a descriptor to it is open, so nothing is left behind however the program ends. Nothing
// outside these namespaces is changed.
#pragma once

#include <string>

#include "runtime/base/result.hpp"
#include "runtime/lab/torture/packet.hpp"

namespace mainstay::torture {

// Moves this process into new network and mount namespaces, and into a new user namespace unless it
// runs as root. Its mounts and connections are then visible only to itself and its children. No
// other thread may be running. Fails with `unavailable`, naming the operation that is not
// permitted.
Result<void> enter_own_namespaces();

// One simulated host. It owns the descriptors of its TUN device and its network namespace.
class Host {
 public:
  // Creates a host with this address in a new network namespace. It can reach all other hosts.
  // Fails with `unavailable`.
  static Result<Host> make(Address address);
  // Adds a TUN device with this address to the namespace that this process is in.
  static Result<Host> here(Address address);

  Host(Host&& other) noexcept;
  Host& operator=(Host&& other) noexcept;
  ~Host();

  Address address() const { return address_; }
  int device() const { return device_; }            // The descriptor for PacketSwitch.
  int network_namespace() const { return space_; }  // The descriptor for setns().
 private:
  Host(Address address, int device, int space)
      : address_{address}, device_{device}, space_{space} {}
  Address address_ = 0;
  int device_ = -1;
  int space_ = -1;
};

std::string to_text(Address address);  // Formats an address, as in "10.77.0.1".

// Mounts a tmpfs that only this process and its children can see. It disappears when they exit.
Result<void> mount_memory(const std::string& directory, std::uint64_t bytes);
// Changes the size of that tmpfs, which simulates filling or freeing a disk. The size must not be
// less than its contents.
Result<void> resize_memory(const std::string& directory, std::uint64_t bytes);
void unmount_memory(const std::string& directory);

}  // namespace mainstay::torture
