#include "actors/node/node.hpp"

#include <algorithm>
#include <future>
#include <utility>

#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>

#include "actors/node/actors.hpp"
#include "runtime/base/log.hpp"

namespace mainstay::node {

Node::Node(caf::actor_system& system, NodeParts parts)
    : impl_{std::make_shared<Impl>(system, std::move(parts))} {}

Node::~Node() {
  stop(Millis{5000});
  // Break the reference cycle. Actors hold ports, ports hold slots, and slots hold actors.
  for (const Row& row : impl_->rows) row.slot.set({});
}

Result<void> Node::start() {
  const config::Config& config = *impl_->parts.config;
  if (impl_->has_links()) {
    const tls::Identity identity{config.cluster_name, NodeId{config.node_id}};
    // Load the certificates only to report an error early. The links actor loads them itself.
    TRY_ASSIGN(
        const auto context,
        tls::Context::load({config.tls_ca, config.tls_certificate, config.tls_key}, identity));
  }
  const std::lock_guard lock{impl_->supervisors_mutex};
  impl_->node_supervisor =
      kit::spawn_detached_supervisor(impl_->system, impl_->children_of(Supervisor::node));
  impl_->watch(impl_->node_supervisor);
  return {};
}

void Node::start_jobs(std::vector<metrics::Job> jobs) {
  for (const metrics::Job& job : jobs)
    ASSERT(std::ranges::count(impl_->rows, job.name, &Row::name) == 1);
  impl_->jobs.set(std::make_shared<const std::vector<metrics::Job>>(std::move(jobs)));
}

Slot Node::Impl::add_job(const std::string& name) {
  const metrics::JobActor::Find find = [this, name]() -> std::optional<metrics::Job> {
    const auto all = jobs.get();
    const auto job = std::ranges::find(*all, name, &metrics::Job::name);
    return job == all->end() ? std::nullopt : std::optional{*job};
  };
  return add(
      {.name = name,
       .optional = true,
       .own_thread = "This actor needs its own thread so that a stalled disk delays no other job.",
       .start = [name, find](const Start& start) {
         return start.spawn<metrics::JobActor>(name, find);
       }});
}

std::uint16_t Node::peer_port() const {
  const caf::actor links = impl_->links.get();
  if (!links) return 0;
  std::uint16_t port = 0;
  caf::scoped_actor self{impl_->system};
  self->request(links, std::chrono::seconds{2}, peer_link::GetLinkStatus{})
      .receive([&port](const peer_link::LinkStatus& status) { port = status.port; },
               [](const caf::error&) {});
  return port;
}

const sys::Clock& Node::clock() const {
  return *impl_->cluster_clock;
}

api::Backend& Node::backend() {
  return *impl_->backend;
}

api::CallActor Node::actor_caller() const {
  return [to = impl_->router](wire::ActorCall call, MonotonicTime deadline, bool is_patient,
                              std::function<void(wire::ActorReply)> done) {
    if (!to.get()) return done({Errc::not_ready, "the node is still starting. Retry shortly"});
    to.send(router::RouteCall{std::move(call), deadline, is_patient, std::move(done)});
  };
}

void Node::show_api_certificate(std::int64_t expires_unix) {
  impl_->state->api_certificate_expires = expires_unix;
  impl_->parts.metrics->api_certificate_expires.set(static_cast<double>(expires_unix));
}

void Node::report_alerts(std::function<std::string()> status) {
  impl_->alert_status->set(std::make_shared<const std::function<std::string()>>(std::move(status)));
}

std::string Node::dump_inputs() {
  const auto promise = std::make_shared<std::promise<std::string>>();
  auto dump = promise->get_future();
  impl_->replica.send(
      replica::DumpInputs{[promise](std::string bytes) { promise->set_value(std::move(bytes)); }});
  if (dump.wait_for(std::chrono::seconds{2}) != std::future_status::ready) return {};
  return dump.get();
}

void Node::begin_drain() {
  impl_->state->draining = true;
  impl_->replica.send(replica::SetDraining{true});
  impl_->links.send(peer_link::SendGoAway{});
  impl_->gateway.send(gateway::EndFeeds{});
}

void Node::end_drain() {
  impl_->state->draining = false;
  impl_->replica.send(replica::SetDraining{false});
}

bool Node::leads() const {
  const auto view = impl_->view->get();
  return view->status.role == consensus::CoreRole::leader &&
         view->status.membership.voters().size() > 1;
}

bool Node::drained() const {
  return !leads() && impl_->admission->requests() == 0;
}

bool Node::stop(Millis within) {
  if (impl_->stopping.exchange(true)) return impl_->stopped && !impl_->left_behind;
  impl_->storage->stopping = true;
  // Abort a running snapshot copy, so that it does not delay the shutdown.
  impl_->parts.store->records().end_copies();
  std::vector<caf::actor> supervisors;
  {
    const std::lock_guard lock{impl_->supervisors_mutex};
    supervisors = {impl_->node_supervisor, impl_->replication_supervisor};
    impl_->node_supervisor = impl_->replication_supervisor = nullptr;
  }
  caf::scoped_actor self{impl_->system};
  for (const caf::actor& supervisor : supervisors) {
    if (!supervisor) continue;
    self->monitor(supervisor);
    caf::anon_send_exit(supervisor, caf::exit_reason::user_shutdown);
    self->receive(
        [](const caf::down_msg&) {},
        caf::after(within) >>
            [this] {
              log_warn(
                  "node",
                  "an internal component did not stop in time during the shutdown of the node");
              impl_->stopped = false;
            });
  }
  return impl_->stopped && !impl_->left_behind;
}

bool Node::actors_ended() const {
  return impl_->stopped;
}

}  // namespace mainstay::node
