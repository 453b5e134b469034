#include "actors/kit/actor_system.hpp"

#include <caf/all.hpp>
#include <caf/io/all.hpp>

#include "actors/kit/network_loop.hpp"
#include "actors/kit/type_ids.hpp"
#include "runtime/base/assert.hpp"
#include "runtime/sys/random.hpp"

namespace mainstay::kit {

namespace {

// CAF's network module, with Mainstay's event loop and a random node ID.
//
// CAF derives the ID from the MAC addresses and the process ID. Two containers on one host can have
// the same values for both, and a restarted container has the same values as before. Actor handles
// could then reach the wrong node or refer to an earlier process.
class NetworkModule final : public caf::io::middleman {
 public:
  explicit NetworkModule(caf::actor_system& system) : middleman{system}, loop_{&system} {}

  caf::io::network::multiplexer& backend() override { return loop_; }

  // CAF has no setter for the ID. No actor exists yet, so nothing has a copy of it.
  void init(caf::actor_system_config& config) override {
    middleman::init(config);
    auto& id = const_cast<caf::node_id&>(system().node());
    const auto host = static_cast<const caf::node_id::default_data&>(*id).host_id();
    // The mask keeps the number within 31 bits, and `| 1u` keeps it from being zero.
    const auto process = static_cast<std::uint32_t>(sys::system_random().next() & 0x7fffffffu) | 1u;
    id = caf::make_node_id(process, host);
  }

 private:
  NetworkLoop loop_;
};

}  // namespace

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
  module_factories.emplace_back(
      [](caf::actor_system& system) { return std::make_unique<NetworkModule>(system).release(); });
  // Without deserialization workers, CAF decodes incoming messages on the network thread itself.
  set("middleman.workers", std::size_t{0});
  set("middleman.heartbeat-interval", caf::timespan{options.heartbeat});
  set("middleman.connection-timeout", caf::timespan{options.silence_max});
  set("middleman.enable-automatic-connections", false);
  set("middleman.app-identifiers", std::vector<std::string>{"mainstay/1"});
}

}  // namespace mainstay::kit
