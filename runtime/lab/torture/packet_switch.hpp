// The simulated network between the hosts of a Lab. A thread reads each packet from one host's TUN
// device and writes it to another's. Depending on the settings of the link, it may instead drop the
// packet, delay it, or reset its connection.
//
// This replaces netem, without needing that kernel module. The packets come from the kernel's real
// TCP, which retransmits, times out and handles reordering as it would between machines.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "runtime/base/random.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"
#include "runtime/lab/torture/packet.hpp"

namespace mainstay::torture {

// The faults in one direction between two hosts.
struct Link {
  bool cut = false;
  bool reset = false;  // Instead of forwarding a TCP segment, send a reset to both ends.
  std::uint32_t loss_per_mille = 0;
  Millis delay{0};   // The minimum delay.
  Millis jitter{0};  // The maximum random extra delay of each packet. It reorders packets.
  std::uint16_t closed_port = 0;  // If this is not 0, TCP segments to this port are dropped.

  bool operator==(const Link&) const = default;
};

// Packet counts since the start. `passed` counts only the packets that were forwarded without
// delay.
struct SwitchCounts {
  std::uint64_t passed = 0, lost = 0, delayed = 0, resets = 0;
};

// A switch with one port for each host. All functions except the destructor are thread-safe.
class PacketSwitch {
 public:
  struct Port {
    Address address = 0;
    // A non-blocking TUN descriptor that was opened with IFF_NO_PI. The caller keeps ownership.
    int device = -1;
  };
  PacketSwitch(std::vector<Port> ports, std::uint64_t seed);
  ~PacketSwitch();  // Stops the thread. Delayed packets are lost.
  PacketSwitch(const PacketSwitch&) = delete;
  PacketSwitch& operator=(const PacketSwitch&) = delete;

  // A host's number is its index in the constructor's `ports`.
  void set_link(std::size_t from, std::size_t to, const Link& link);
  // Sets a base delay that is added to the link's own delay. heal() does not remove it.
  void set_distance(std::size_t from, std::size_t to, Millis delay);
  void heal();  // Removes the faults from all links.

  SwitchCounts counts() const;

 private:
  class Core;
  std::unique_ptr<Core> core_;
};

}  // namespace mainstay::torture
