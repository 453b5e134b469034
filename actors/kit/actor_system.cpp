#include "actors/kit/actor_system.hpp"

#include <caf/all.hpp>
#include <caf/io/all.hpp>

#include "actors/kit/network_loop.hpp"
#include "actors/kit/type_ids.hpp"
#include "runtime/base/assert.hpp"
#include "runtime/sys/random.hpp"

// CAF derives its node ID from the MAC addresses and the process ID. Two containers on one host can
// have the same values for both, and a restarted container has the same values as before. Actor
// handles could then reach the wrong node or refer to an earlier process.
//
// This definition overrides CAF's function, because the dynamic linker prefers the executable's
// symbol. Every actor system therefore gets a random number instead of the process ID.
namespace caf::detail {
__attribute__((visibility("default"))) unsigned get_process_id();
unsigned get_process_id() {
  // The mask keeps the number within 31 bits, and `| 1u` keeps it from being zero.
  return static_cast<unsigned>(mainstay::sys::system_random().next() & 0x7fffffffu) | 1u;
}
}  // namespace caf::detail

namespace mainstay::kit {

ActorSystemConfig::ActorSystemConfig(const SystemOptions& options) {
  add_message_types<caf::id_block::mainstay_wire>();
  if (options.virtual_time) {
    ASSERT_MSG(!options.networking, "the network does not follow virtual time");
    set("scheduler.policy", caf::atom("testing"));
    return;
  }
  set("scheduler.policy", caf::atom("sharing"));
  set("scheduler.max-threads", options.scheduler_threads);
  // An actor handles at most this many messages before it yields its thread.
  set("scheduler.max-throughput", std::size_t{50});
  if (!options.networking) return;
  ASSERT(options.silence_max >= 10 * options.heartbeat);
  load<caf::io::middleman, NetworkLoop>();
  // Without deserialization workers, CAF decodes incoming messages on the network thread itself.
  set("middleman.workers", std::size_t{0});
  set("middleman.heartbeat-interval", caf::timespan{options.heartbeat});
  set("middleman.connection-timeout", caf::timespan{options.silence_max});
  set("middleman.enable-automatic-connections", false);
  set("middleman.app-identifiers", std::vector<std::string>{"mainstay/1"});
}

}  // namespace mainstay::kit
