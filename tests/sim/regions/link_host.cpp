#include "tests/sim/regions/link_host.hpp"

#include "tests/harness/violation.hpp"

namespace mainstay::sim::regions {

using harness::require;

namespace {

constexpr Millis request_timeout{4'000};
constexpr int link_steps_max = 30;

}  // namespace

LinkHost::LinkHost(Stage& stage, Site& site, Arbiter* arbiter)
    : stage_{stage}, site_{site}, arbiter_{arbiter} {
  restart();
}

void LinkHost::restart() {
  link_.emplace(region::LinkOptions{.endpoints = 1, .has_arbiter = arbiter_ != nullptr});
  poll_.reset();
  answers_.clear();
}

void LinkHost::stop() {
  restart();
  late_commands_.clear();
}

void LinkHost::step(Site* peer) {
  while (!late_commands_.empty() && late_commands_.begin()->first <= stage_.now)
    site_.run(std::move(late_commands_.extract(late_commands_.begin()).mapped()));
  if (poll_) continue_poll(peer, true);
  deliver_answers();
  for (int steps = 0;; ++steps) {
    require(steps < link_steps_max, "the link comes to rest", "in {}", site_.name());
    region::Work work = link_->step(site_.state(), site_.facts(), site_.monotonic());
    const bool has_proposed = work.merge || work.upkeep;
    if (work.merge) link_->on_merged(propose(*std::move(work.merge)));
    if (work.upkeep) link_->on_upkeep(propose(*std::move(work.upkeep)));
    if (work.fetch) begin_poll(*std::move(work.fetch), peer);
    if (work.arbiter) call_arbiter(*work.arbiter);
    if (!deliver_answers() && !has_proposed) return;
  }
}

bool LinkHost::deliver_answers() {
  bool has_delivered = false;
  for (; !answers_.empty() && answers_.begin()->first <= stage_.now; has_delivered = true)
    answers_.extract(answers_.begin()).mapped()();
  return has_delivered;
}

void LinkHost::answer(Millis delay, std::function<void()> deliver) {
  answers_.emplace(stage_.now + delay, std::move(deliver));
}

// The longest delays simulate a process that was frozen while the response waited in its socket.
Millis LinkHost::network_delay() {
  if (!stage_.is_stormy || stage_.chance(88)) return Millis{0};
  return Millis{stage_.below(!stage_.has_freezes || stage_.chance(90) ? 4'000 : 45'000)};
}

void LinkHost::begin_poll(region::Fetch fetch, Site* peer) {
  if (stage_.is_stormy && stage_.chance(35)) fetch.request.commits = 1 + stage_.below(12);
  if (poll_) continue_poll(peer, true);
  poll_.emplace(
      Poll{fetch.ticket, region::PageSource{std::move(fetch.request), fetch.after_millis}});
  continue_poll(peer, stage_.chance(70));
}

void LinkHost::continue_poll(Site* peer, bool is_over) {
  const std::uint64_t ticket = poll_->ticket;
  const auto give_up = [&](Millis delay, const region::Fault& fault) {
    poll_.reset();
    answer(delay, [this, ticket, fault] { link_->on_fetch_failed(ticket, fault); });
  };
  if (peer == nullptr || !peer->is_up() || is_peer_cut || (stage_.is_stormy && stage_.chance(4)))
    return give_up(request_timeout, {region::Cause::unreachable});
  const auto page = poll_->source.poll(peer->state(), peer->facts(), is_over);
  if (!page) {
    stage_.note(peer->name(), "gives no page: {}", to_string(page.error()));
    return give_up(Millis{0}, region::fault_of_peer(page.error()));
  }
  if (!*page) return;
  poll_.reset();
  const Millis delay = network_delay();
  stage_.note(peer->name(), "sends ({}, {}], acknowledging {}, delayed by {} ms", (*page)->after,
              (*page)->end, (*page)->acknowledged, delay.count());
  answer(delay, [this, ticket, bytes = Bytes{record::encode_page(**page)}] {
    link_->on_page(ticket, bytes);
  });
}

// Each attempt has its own operation id, so only the state machine keeps a page from being merged
// twice.
Result<record::Outcome> LinkHost::propose(record::Command command) {
  if (!stage_.is_stormy || !stage_.chance(4)) return site_.commit(std::move(command));
  late_commands_.emplace(stage_.now + Millis{stage_.below(8'000)}, std::move(command));
  return fail(Errc::outcome_unknown, "the command is still under way");
}

void LinkHost::call_arbiter(const region::ArbiterCall& call) {
  const bool is_lost = is_arbiter_cut || (stage_.is_stormy && stage_.chance(3));
  // Half of the randomly lost calls do reach the arbiter, and only their response is lost.
  if (is_lost && !is_arbiter_cut && stage_.chance(50)) static_cast<void>(run_at_arbiter(call));
  const Result<region::ArbiterAnswer> result =
      is_lost ? Result<region::ArbiterAnswer>{fail(Errc::unavailable, "no answer")}
              : run_at_arbiter(call);
  answer(is_lost ? request_timeout : network_delay(),
         [this, result] { link_->on_arbiter(result); });
}

Result<region::ArbiterAnswer> LinkHost::run_at_arbiter(const region::ArbiterCall& call) {
  region::ArbiterAnswer& stored = (*arbiter_)[call.key];
  if (call.value.empty()) return stored;
  if (call.version != stored.version) return fail(Errc::precondition_failed, "it has changed");
  stored = {stored.version + 1, call.value};
  stage_.note(site_.name(), "writes at the arbiter: {}", call.value);
  return region::ArbiterAnswer{};
}

}  // namespace mainstay::sim::regions
