#include "actors/service_host/children.hpp"

#include <utility>

#include <caf/send.hpp>
#include <fmt/format.h>

#include "actors/kit/errors.hpp"
#include "runtime/base/log.hpp"
#include "runtime/base/utf8.hpp"

namespace mainstay::service_host {

namespace {

constexpr std::size_t shown_children_max = 20;
constexpr std::size_t child_reason_bytes_max = 1'000;

// A child that was killed or is no longer referenced has ended as its service intended.
bool is_child_failure(const caf::error& reason) {
  return !kit::is_normal(reason) && reason != caf::exit_reason::kill &&
         reason != caf::exit_reason::unreachable;
}

}  // namespace

void ChildFailures::add(const std::string& child, std::string reason) {
  const std::lock_guard lock{mutex_};
  if (by_name_.size() == shown_children_max && !by_name_.contains(child))
    by_name_.erase(by_name_.begin());
  History& history = by_name_[child];
  ++history.count;
  history.last_reason = std::move(reason);
}

std::map<std::string, ChildFailures::History> ChildFailures::by_name() const {
  const std::lock_guard lock{mutex_};
  return by_name_;
}

void Children::adopt(const caf::actor& child, const std::string& label) {
  std::unique_lock lock{mutex_};
  if (is_closed_) return caf::anon_send_exit(child, caf::exit_reason::kill);
  if (free_numbers_.empty()) free_numbers_.insert(++highest_number_);
  const std::size_t number = free_numbers_.extract(free_numbers_.begin()).value();
  const std::string name = fmt::format("{}/{}-{}", service_, well_formed(label), number);
  running_.emplace(child.id(), Child{child.address(), name, number});
  lock.unlock();
  // CAF notifies an actor's observers in reverse order. This one therefore runs after the
  // service's monitors and links have sent their messages.
  child->attach_functor([self = shared_from_this(), id = child.id()](const caf::error& reason) {
    self->on_ended(id, reason);
  });
}

void Children::close() {
  std::unique_lock lock{mutex_};
  is_closed_ = true;
  const auto children = std::exchange(running_, {});
  lock.unlock();
  for (const auto& [id, child] : children)
    caf::anon_send_exit(child.address, caf::exit_reason::kill);
}

void Children::on_ended(caf::actor_id id, const caf::error& reason) {
  std::unique_lock lock{mutex_};
  const auto ended = running_.extract(id);
  if (!ended) return;
  const Child& child = ended.mapped();
  if (!child.is_left_to_service) free_numbers_.insert(child.number);
  if (!is_child_failure(reason)) return;
  const std::string text = well_formed(beginning_of(kit::text_of(reason), child_reason_bytes_max));
  const std::string failure = fmt::format("the child {} failed: {}", child.name, text);
  failures_->add(child.name, text);
  if (!child.is_left_to_service) unhandled_.emplace(id, failure);
  lock.unlock();
  log_error(service_, "{}", failure);
  if (const auto owner = caf::actor_cast<caf::actor>(owner_))
    caf::anon_send(owner, ChildFailed{id});
}

void Children::leave_to_service(caf::actor_id child) {
  const std::lock_guard lock{mutex_};
  unhandled_.erase(child);
  // The service may receive its message before on_ended() runs, and spawn a replacement at once.
  const auto known = running_.find(child);
  if (known != running_.end() && !std::exchange(known->second.is_left_to_service, true))
    free_numbers_.insert(known->second.number);
}

std::optional<std::string> Children::take_failure(caf::actor_id child) {
  const std::lock_guard lock{mutex_};
  auto failure = unhandled_.extract(child);
  if (!failure) return std::nullopt;
  return std::move(failure.mapped());
}

std::vector<cluster::Branch> Children::branches() const {
  const std::lock_guard lock{mutex_};
  std::vector<cluster::Branch> all;
  std::map<std::string, std::size_t> positions;
  for (const auto& [name, history] : failures_->by_name()) {
    positions[name] = all.size();
    all.push_back({name, service_, "stopped", history.count, history.last_reason});
  }
  std::size_t hidden = 0;
  for (const auto& [id, child] : running_) {
    if (const auto failed = positions.find(child.name); failed != positions.end())
      all[failed->second].state = "running";
    else if (all.size() < shown_children_max)
      all.push_back({child.name, service_, "running"});
    else
      ++hidden;
  }
  // The children beyond the limit are summarized in one entry, such as "name/+5".
  if (hidden > 0) all.push_back({fmt::format("{}/+{}", service_, hidden), service_, "running"});
  return all;
}

}  // namespace mainstay::service_host
