// Supervises the CAF actors that one instance of a service has spawned. A child that fails makes
// its service fail, so that the service's supervisor restarts both. The exception is a child whose
// end the service learns through its own monitor or link, because the service then decides what
// happens. Both classes are thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <caf/actor.hpp>
#include <caf/actor_addr.hpp>

#include "actors/kit/type_ids.hpp"
#include "runtime/cluster/branch.hpp"

namespace mainstay::service_host {

// Tells a service's actor that one of its children has failed.
struct ChildFailed {
  caf::actor_id child = 0;
  // The message passes the mailbox twice. The service may have called monitor() after the child had
  // ended, and the second pass follows the resulting down message.
  bool is_second_pass = false;
};

// The latest failures of a service's children, which outlast restarts of the service.
class ChildFailures {
 public:
  struct History {
    std::uint64_t count = 0;
    std::string last_reason;
  };

  void add(const std::string& child, std::string reason);
  std::map<std::string, History> by_name() const;

 private:
  mutable std::mutex mutex_;
  std::map<std::string, History> by_name_;
};

class Children : public std::enable_shared_from_this<Children> {
 public:
  // `owner` is the service's actor, and `service` is its name.
  Children(std::string service, caf::actor_addr owner, std::shared_ptr<ChildFailures> failures)
      : service_{std::move(service)}, owner_{std::move(owner)}, failures_{std::move(failures)} {}

  // Registers a child that has not started yet. Its name in the tree is SERVICE/LABEL-NUMBER. The
  // number is the lowest free one, so that a replacement gets the name of its predecessor.
  void adopt(const caf::actor& child, const std::string& label);
  // Kills all children, including those that are adopted later.
  void close();

  // Notes that the service's own handler receives the end of this actor, which may be no child.
  void leave_to_service(caf::actor_id child);
  // Returns the description of the child's failure, unless it was left to the service.
  std::optional<std::string> take_failure(caf::actor_id child);

  // Returns the entries of the supervision tree, beginning with the children that have failed.
  std::vector<cluster::Branch> branches() const;

 private:
  struct Child {
    // The reference is weak, so an unreachable child still exits by itself.
    caf::actor_addr address;
    std::string name;
    std::size_t number = 0;
    bool is_left_to_service = false;  // If this is set, `number` is free again.
  };

  void on_ended(caf::actor_id id, const caf::error& reason);

  const std::string service_;
  const caf::actor_addr owner_;
  const std::shared_ptr<ChildFailures> failures_;
  mutable std::mutex mutex_;  // Guards the members below.
  bool is_closed_ = false;
  std::map<caf::actor_id, Child> running_;
  std::map<caf::actor_id, std::string> unhandled_;  // The results of take_failure().
  std::size_t highest_number_ = 0;
  std::set<std::size_t> free_numbers_;
};

}  // namespace mainstay::service_host

MAINSTAY_OWN_MESSAGE(mainstay::service_host::ChildFailed)
