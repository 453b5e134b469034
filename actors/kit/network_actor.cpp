#include "actors/kit/network_actor.hpp"

#include <memory>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <caf/actor_system.hpp>
#include <caf/io/middleman.hpp>
#include <caf/io/network/multiplexer.hpp>
#include <caf/send.hpp>

#include "actors/kit/deadline.hpp"
#include "actors/kit/network_loop.hpp"

namespace mainstay::kit {

NetworkActor::NetworkActor(caf::actor_config& config)
    : caf::event_based_actor{config},
      network_{system().has_middleman() ? &system().middleman().backend() : nullptr} {}

// Always schedules the actor on the network thread. By default, CAF would resume it on the sender's
// thread or on a scheduler thread.
void NetworkActor::enqueue(caf::mailbox_element_ptr message, caf::execution_unit* from) {
  caf::event_based_actor::enqueue(std::move(message), network_ != nullptr ? network_ : from);
}

void NetworkActor::launch(caf::execution_unit* spawner, bool lazy, bool hide) {
  caf::event_based_actor::launch(network_ != nullptr ? network_ : spawner, lazy, hide);
}

// The actor declares itself an io_actor, because the network loop passes other actors on to the
// scheduler.
caf::resumable::subtype_t NetworkActor::subtype() const {
  return network_ != nullptr ? io_actor : caf::event_based_actor::subtype();
}

struct NetworkActor::Timer : boost::asio::steady_timer {
  using boost::asio::steady_timer::steady_timer;
};

void NetworkActor::remind(Millis after, caf::message message) {
  start_timer(now_of(*this) + after, std::move(message));
}

// The previous timer is cancelled first. Otherwise, if the replacing alarm is due later, the loop
// would still wake up at the earlier time.
void NetworkActor::set_alarm(MonotonicTime due, caf::message message) {
  if (const auto previous = alarm_.lock()) previous->cancel();
  alarm_ = start_timer(due, std::move(message));
}

// Starts a timer that sends `message` to this actor at `due`. Without a network thread, the
// function uses a CAF timer instead and returns null.
std::shared_ptr<NetworkActor::Timer> NetworkActor::start_timer(MonotonicTime due,
                                                               caf::message message) {
  if (network_ == nullptr) {
    delayed_send(this, due - now_of(*this), std::move(message));
    return nullptr;
  }
  auto timer = std::make_shared<Timer>(NetworkLoop::of(system()).context(), due);
  timer->async_wait([timer, self = address(), message = std::move(message)](const auto& cancelled) {
    if (cancelled) return;
    if (const auto actor = caf::actor_cast<caf::actor>(self)) caf::anon_send(actor, message);
  });
  return timer;
}

}  // namespace mainstay::kit
