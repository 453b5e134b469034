// The event loop of the network thread, which CAF's middleman takes for its multiplexer. It runs
// BASP's broker and the NetworkActors in turns: all that can run does, also what becomes runnable
// through it, and only then what they want to send leaves, together.
//
// It makes no connections: they come authenticated from actors/peer_link.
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

  // REQUIRES: it was configured by ActorSystemConfig, with networking.
  static NetworkLoop& of(caf::actor_system& system);

  // For sockets whose handlers are to run on the network thread.
  boost::asio::io_context& context() { return *context_; }
  // Runs `work` when the actors that can run have run. On the network thread only.
  void at_end_of_turn(std::function<void()> work);

  // Any thread.
  void exec_later(caf::resumable* job) override;

  supervisor_ptr make_supervisor() override;
  void run() override;
  void run_once() override;
  bool try_run_once() override;

  // These answer "unsupported", or with nothing.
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
  void want_turn(std::unique_lock<std::mutex> guard);
  void turn();
  bool run_jobs();

  std::unique_ptr<boost::asio::io_context> context_;
  const std::size_t messages_max_;  // of one actor at a time
  std::vector<caf::resumable*> running_;
  std::vector<std::function<void()>> at_end_;

  std::mutex mutex_;                      // guards what follows
  std::vector<caf::resumable*> waiting_;  // each holds a reference
  bool turn_due_ = false;                 // or under way
};

}  // namespace mainstay::kit
