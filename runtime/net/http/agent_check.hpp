// Serves HAProxy's agent-check on a separate port. A load balancer uses it to weight the nodes by
// their free capacity, and to send no traffic to a draining node. Each connection receives one line
// and is then closed:
//
//   up 75%    The node serves, at three quarters of its weight.
//   up 0%     The node finishes its current requests, but should get no new ones.
//   down      The node does not serve.
//
// The words "ready", "drain" and "maint" are never sent, because they set the administrative state,
// which belongs to the operator. For example, "ready" would undo an operator's "maint". "up" is
// sent every time, because HAProxy keeps a node down until it receives "up".
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "runtime/base/config/values.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::http {

struct AgentReport {
  enum class State { ready, drain, down };
  State state = State::ready;
  unsigned weight_percent = 100;  // From 1 to 100. Used only in the state `ready`.
};

// Called on an HTTP thread for each agent check. It must not block.
using AgentCheck = std::function<AgentReport()>;

std::string agent_line(const AgentReport& report);  // The result includes the line terminator.

// The current load of a node.
struct AgentLoad {
  double queue_used = 0;  // The used fraction of the request queue, from 0 to 1.
  std::uint64_t lag = 0;  // Entries that are committed, but not applied on this node.
  Millis disk_write{0};   // The duration of a durable write.
};
// Returns the weight according to the worst of the three measures. It is at least 1, because 0
// means drain.
unsigned weight_percent_of(const AgentLoad& load);

class IoThread;

// Accepts agent-check connections. The Server owns it. All functions except start() must be called
// on the given thread.
class AgentListener {
 public:
  AgentListener(std::shared_ptr<IoThread> thread, AgentCheck check);
  ~AgentListener();
  AgentListener(const AgentListener&) = delete;
  AgentListener& operator=(const AgentListener&) = delete;

  // Starts listening. Call it before the thread runs. Errors: invalid_argument, unavailable.
  Result<config::Endpoint> start(const config::Endpoint& listen);
  void close();

 private:
  class Core;
  const std::shared_ptr<Core> core_;
};

}  // namespace mainstay::http
