// The event loop of the network thread, which CAF's middleman uses as its multiplexer.
//
// The loop runs the NetworkActors and the broker of BASP (CAF's network protocol) in turns. A turn
// runs every runnable actor, including the actors that become runnable during the turn. Their
// output is then sent together at the end of the turn.
//
// Work that may wait for the disk can run on the network thread too, but outside the loop. If it
// does wait, another thread runs the loop meanwhile (stand_in.hpp). For all other code, "the
// network thread" is the thread that runs the loop at the moment.
//
// The loop opens no connections. actors/peer_link supplies connections that are already
// authenticated.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include <caf/io/network/multiplexer.hpp>

namespace boost::asio {
class io_context;
}

namespace mainstay::kit {

class NetworkLoop final : public caf::io::network::multiplexer {
 public:
  explicit NetworkLoop(caf::actor_system* system);
  ~NetworkLoop() override;

  // REQUIRES: `system` was configured by ActorSystemConfig with networking enabled.
  static NetworkLoop& of(caf::actor_system& system);

  // Returns the context for sockets whose handlers must run on the network thread.
  boost::asio::io_context& context() { return *context_; }
  // Runs `work` at the end of the turn, after the runnable actors. Call it only on the network
  // thread.
  void at_end_of_turn(std::function<void()> work);

  // Leaves the loop after the current handler, and runs `work` on the same thread. If `work` takes
  // long, the loop continues without it, so it must touch nothing that belongs to the loop.
  // REQUIRES: can_step_aside().
  void step_aside(std::function<void()> work);
  // Returns false until earlier work has returned. Call both functions only on the network thread.
  bool can_step_aside() const { return is_running_ && !aside_; }
  // Makes run() return. Call it only on the network thread.
  void end();

  // May be called from any thread.
  void exec_later(caf::resumable* job) override;

  supervisor_ptr make_supervisor() override;
  void run() override;
  void run_once() override;
  bool try_run_once() override;

  // The loop does not support these functions. They return an error or null.
  caf::io::scribe_ptr new_scribe(caf::io::network::native_socket) override;
  caf::expected<caf::io::scribe_ptr> new_tcp_scribe(const std::string&, std::uint16_t) override;
  caf::io::doorman_ptr new_doorman(caf::io::network::native_socket) override;
  caf::expected<caf::io::doorman_ptr> new_tcp_doorman(std::uint16_t, const char*, bool) override;
  caf::io::datagram_servant_ptr new_datagram_servant(caf::io::network::native_socket) override;
  caf::io::datagram_servant_ptr new_datagram_servant_for_endpoint(
      caf::io::network::native_socket, const caf::io::network::ip_endpoint&) override;
  caf::expected<caf::io::datagram_servant_ptr> new_remote_udp_endpoint(const std::string&,
                                                                       std::uint16_t) override;
  caf::expected<caf::io::datagram_servant_ptr> new_local_udp_endpoint(std::uint16_t, const char*,
                                                                      bool) override;

 private:
  // Schedules a turn, unless a turn is already scheduled or running. `guard` must hold `mutex_`.
  void want_turn(std::unique_lock<std::mutex> guard);
  void turn();
  bool run_jobs();

  std::unique_ptr<boost::asio::io_context> context_;
  const std::size_t messages_max_;  // An actor yields after it has handled this many messages.
  std::vector<caf::resumable*> running_;
  std::vector<std::function<void()>> at_end_;
  bool is_running_ = false;      // True from run() until end().
  std::function<void()> aside_;  // Set from step_aside() until the work has returned.

  std::mutex mutex_;                      // Guards `waiting_` and `turn_due_`.
  std::vector<caf::resumable*> waiting_;  // Each entry holds a reference count on its job.
  bool turn_due_ = false;                 // True while a turn is scheduled or running.
};

}  // namespace mainstay::kit
