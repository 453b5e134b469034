// The base class for actors that run on CAF's network thread, which sends and receives all frames
// (the messages between nodes). Messages between these actors and the broker of BASP (CAF's network
// protocol) need no thread switch. A frame therefore passes from the socket through the peer link
// actor and the Raft replica to the gateway actor without waking another thread.
//
// Such an actor must never block and must keep its handlers short, because it delays all frames and
// all other actors on this thread. Without a network (a single node, or a test with virtual time),
// it runs on the scheduler's threads like any other actor.
//
// The technique is taken from caf::io::abstract_broker in CAF 0.17.6.
#pragma once

#include <memory>

#include <caf/event_based_actor.hpp>

#include "runtime/base/time.hpp"

namespace mainstay::kit {

class NetworkActor : public caf::event_based_actor {
 public:
  explicit NetworkActor(caf::actor_config& config);

  using caf::event_based_actor::enqueue;
  void enqueue(caf::mailbox_element_ptr message, caf::execution_unit* from) override;
  void launch(caf::execution_unit* spawner, bool lazy, bool hide) override;
  subtype_t subtype() const override;

 protected:
  // Sends `message` to this actor after a delay, like delayed_send(). If there is a network thread,
  // the timer runs on it. No other thread is then woken, and the timer does not keep the actor
  // alive.
  void remind(Millis after, caf::message message);
  // Works like remind(), but fires at the time `due` of the actor's clock and replaces the previous
  // alarm. The message of the previous alarm may still arrive.
  void set_alarm(MonotonicTime due, caf::message message);

 private:
  struct Timer;
  std::shared_ptr<Timer> start_timer(MonotonicTime due, caf::message message);

  caf::execution_unit* const network_;  // Null if there is no network thread.
  std::weak_ptr<Timer> alarm_;          // The network loop owns the timer.
};

}  // namespace mainstay::kit
