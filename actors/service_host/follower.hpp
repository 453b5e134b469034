// Feeds record changes to a service, and decides what happens when the service fails to process
// them. The host (hosted.hpp) repeatedly calls next(), performs the returned Step, and reports the
// result with on_finished() or on_failed(). The service's position in the change feed is stored in
// a record, in the same commit as the service's own writes. Progress and failures are also reported
// to Health, from which the service's status is built.
//
// After a failure, the changes of the batch are delivered one at a time. A change that fails three
// times becomes a dead letter (Letter), which is stored for an operator, and the service continues
// with the next change. A dead letter that an operator retries is delivered before further changes.
// A failure that the service declares temporary is retried with backoff and never leads to a dead
// letter.
//
// One Follower is shared by all restarts of a service within one epoch, which is one assignment of
// the service to this node. Only one thread may use it at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/service_host/health.hpp"
#include "runtime/cluster/changes.hpp"
#include "runtime/cluster/dead_letters.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::service_host {

inline constexpr const char* positions_collection = "hub-service-positions";

// The reason why a service could not finish a batch of changes.
enum class Obstacle : std::uint8_t {
  change,  // The service failed on the data, or the cluster rejected the data that it wrote.
  setup,   // An operator must fix the setup, such as a missing collection. No change is at fault.
  temporary,  // A condition has failed or the cluster was unavailable.
  external,   // The service threw service::TemporaryError.
};

class Follower {
 public:
  // The next action for the host. At most one of `changes` and `commands` is set. If neither is,
  // there is nothing to do until a revision after `seen` is applied.
  struct Step {
    std::optional<cluster::Changes> changes;  // Give these to the service.
    std::vector<record::Command> commands;    // Commit these in order, then call on_finished().
    std::string notice;                       // Log this after the commands.
    record::Revision seen = 0;
  };

  // `node` is 0 unless the service runs on each node. The clock must outlive the object.
  Follower(std::string service, std::uint64_t node, const sys::Clock& clock,
           std::shared_ptr<Health> health);

  // Call this when an instance of the service starts. The instance may follow different collections
  // than its predecessor.
  void on_start() { seen_ = {}; }
  Result<Step> next(const record::StateReader& view, const std::vector<std::string>& collections);
  // Adds the checks and actions that mark the changes of the last step as processed.
  record::Command completed(record::Command command) const;
  void on_finished();
  // Records a failed step. Returns false if retrying is pointless, because the failure cannot be
  // narrowed down to a single change.
  bool on_failed(Obstacle obstacle, const std::string& error);
  // How long to wait before the next step.
  Millis pause() const { return pause_; }
  // The revision up to which the service has read the feed.
  record::Revision seen() const { return seen_.revision; }

 private:
  using Letter = cluster::dead_letters::Letter;

  // Returns the next dead letter that an operator has asked to retry.
  std::optional<Letter> next_retry(const record::StateReader& view);
  // These two functions build the step for a retried dead letter and for changes from the feed. If
  // the change has used up its attempts, the step stores it as a dead letter instead.
  Step retry(const record::StateReader& view, Letter letter);
  Step deliver(const record::StateReader& view, cluster::Changes changes);
  bool has_given_up(const Letter& letter) const;
  // Returns `letter` with the latest error and the number of attempts filled in.
  Letter failed(Letter letter) const;
  // Returns the command that stores the feed position, provided that the position's record still
  // has `version`. An empty `version` requires that the record does not exist.
  record::Command position_update(std::optional<record::Version> version,
                                  const cluster::FeedPosition& up_to) const;

  const std::string service_;
  const std::uint64_t node_;
  const std::string position_key_;
  const sys::Clock& clock_;
  const std::shared_ptr<Health> health_;

  // The feed has no unprocessed changes for the service up to this position.
  cluster::FeedPosition seen_;
  // All dead-letter retries requested up to this revision are done.
  record::Revision retries_done_ = 0;
  cluster::FeedPosition isolate_until_;  // Changes up to here are delivered one at a time.
  Millis pause_{0};
  // The last pause after the service threw TemporaryError. It is reset when the service makes
  // progress.
  Millis backoff_{0};

  // These four fields describe the last step. `completion_` is the command that marks it as done.
  record::Command completion_;
  // The feed position after the step. Empty for a dead letter's retry.
  std::optional<cluster::FeedPosition> up_to_;
  std::string single_;  // The ID of the step's change, if it has exactly one.
  bool is_from_start_ = false;

  // These fields describe the change that is currently failing. `failing_` is its ID.
  std::string failing_;
  std::uint64_t attempts_ = 0;
  std::string error_;
  // True if the change cannot be skipped because the service has too many dead letters.
  bool is_queue_full_ = false;
};

}  // namespace mainstay::service_host
