#include "actors/kit/network_loop.hpp"

#include <utility>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/io/datagram_servant.hpp>
#include <caf/io/doorman.hpp>
#include <caf/io/middleman.hpp>
#include <caf/io/scribe.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include "actors/kit/stand_in.hpp"
#include "runtime/base/assert.hpp"

namespace mainstay::kit {

namespace {

namespace network = caf::io::network;

// A round is one call of run_jobs(), which runs each waiting actor once. This many rounds let an
// incoming frame travel from the broker to the Raft replica, and its response travel back, within
// one turn. The limit keeps actors that message each other continuously from starving the sockets.
constexpr int rounds_per_turn_max = 12;

// Stops the loop when it is destroyed. The middleman destroys it when the actor system shuts down.
class LoopKeeper final : public network::multiplexer::supervisor {
 public:
  explicit LoopKeeper(NetworkLoop& loop) : loop_{loop} {}
  ~LoopKeeper() override {
    loop_.post([&loop = loop_] { loop.end(); });
  }

 private:
  NetworkLoop& loop_;
};

caf::error no_connections() {
  return caf::make_error(caf::sec::feature_disabled,
                         "internal error: a component tried to open a network connection, but only "
                         "the component peer_link may do that");
}

}  // namespace

NetworkLoop::NetworkLoop(caf::actor_system* system)
    : multiplexer{system},
      context_{std::make_unique<boost::asio::io_context>(1)},
      messages_max_{caf::get_or(system->config(), "scheduler.max-throughput", std::size_t{1})} {}

// The pending jobs may own sockets, so the I/O context is destroyed after them.
NetworkLoop::~NetworkLoop() {
  while (!waiting_.empty())
    for (caf::resumable* job : std::exchange(waiting_, {}))
      caf::scheduler::abstract_coordinator::cleanup_and_release(job);
  at_end_.clear();
  // This keeps want_turn() from posting to the context while the context is being destroyed.
  turn_due_ = true;
  context_.reset();
}

NetworkLoop& NetworkLoop::of(caf::actor_system& system) {
  return dynamic_cast<NetworkLoop&>(system.middleman().backend());
}

void NetworkLoop::at_end_of_turn(std::function<void()> work) {
  at_end_.push_back(std::move(work));
  want_turn(std::unique_lock{mutex_});
}

void NetworkLoop::step_aside(std::function<void()> work) {
  ASSERT(can_step_aside());
  aside_ = std::move(work);
  context_->stop();
}

void NetworkLoop::end() {
  is_running_ = false;
  context_->stop();
}

void NetworkLoop::exec_later(caf::resumable* job) {
  const auto kind = job->subtype();
  // Only network actors and posted functions run on this thread. CAF's scheduler runs the rest.
  if (kind != caf::resumable::io_actor && kind != caf::resumable::function_object)
    return system().scheduler().enqueue(job);
  std::unique_lock guard{mutex_};
  waiting_.push_back(job);
  want_turn(std::move(guard));
}

void NetworkLoop::want_turn(std::unique_lock<std::mutex> guard) {
  if (std::exchange(turn_due_, true)) return;
  guard.unlock();
  boost::asio::post(*context_, [this] { turn(); });
}

void NetworkLoop::turn() {
  for (int round = 0; round < rounds_per_turn_max; ++round)
    if (!run_jobs()) break;
  for (const auto& work : std::exchange(at_end_, {})) work();
  std::unique_lock guard{mutex_};
  turn_due_ = false;
  if (!waiting_.empty() || !at_end_.empty()) want_turn(std::move(guard));
}

// Runs each waiting job once. Returns false if there was no job.
bool NetworkLoop::run_jobs() {
  running_.clear();
  {
    const std::lock_guard guard{mutex_};
    running_.swap(waiting_);
  }
  for (caf::resumable* job : running_) {
    // A job that has more messages keeps its reference and is queued again. Any other job is
    // released, unless it has asked for its execution unit to shut down.
    const auto result = job->resume(this, messages_max_);
    if (result == caf::resumable::resume_later)
      exec_later(job);
    else if (result != caf::resumable::shutdown_execution_unit)
      caf::intrusive_ptr_release(job);
  }
  return !running_.empty();
}

network::multiplexer::supervisor_ptr NetworkLoop::make_supervisor() {
  return std::make_unique<LoopKeeper>(*this);
}

// The work guard keeps the loop running until LoopKeeper stops it, even if there is no work.
// Otherwise the loop could exit just before a due turn is posted, and the broker needs that turn to
// shut down.
void NetworkLoop::run() {
  const auto work = boost::asio::make_work_guard(*context_);
  StandIn stand_in{*context_};
  is_running_ = true;
  do {
    context_->restart();
    context_->run();
    if (!aside_) return;
    stand_in.cover(aside_);
    aside_ = nullptr;
  } while (is_running_);
}

void NetworkLoop::run_once() {
  context_->run_one();
}

bool NetworkLoop::try_run_once() {
  return context_->poll_one() > 0;
}

// --- unsupported operations ---

caf::io::scribe_ptr NetworkLoop::new_scribe(network::native_socket) {
  return nullptr;
}

caf::expected<caf::io::scribe_ptr> NetworkLoop::new_tcp_scribe(const std::string&, std::uint16_t) {
  return no_connections();
}

caf::io::doorman_ptr NetworkLoop::new_doorman(network::native_socket) {
  return nullptr;
}

caf::expected<caf::io::doorman_ptr> NetworkLoop::new_tcp_doorman(std::uint16_t, const char*, bool) {
  return no_connections();
}

caf::io::datagram_servant_ptr NetworkLoop::new_datagram_servant(network::native_socket) {
  return nullptr;
}

caf::io::datagram_servant_ptr NetworkLoop::new_datagram_servant_for_endpoint(
    network::native_socket, const network::ip_endpoint&) {
  return nullptr;
}

caf::expected<caf::io::datagram_servant_ptr> NetworkLoop::new_remote_udp_endpoint(
    const std::string&, std::uint16_t) {
  return no_connections();
}

caf::expected<caf::io::datagram_servant_ptr> NetworkLoop::new_local_udp_endpoint(std::uint16_t,
                                                                                 const char*,
                                                                                 bool) {
  return no_connections();
}

}  // namespace mainstay::kit
