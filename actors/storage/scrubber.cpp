#include "actors/storage/scrubber.hpp"

#include <algorithm>
#include <thread>
#include <utility>

#include "actors/kit/errors.hpp"
#include "actors/storage/scrub_pace.hpp"
#include "runtime/base/log.hpp"
#include "runtime/sys/clock.hpp"
#include "runtime/sys/disk_priority.hpp"

namespace mainstay::storage {

namespace {

// The first scrub runs soon after startup, because the previous process may have stopped due to
// corruption.
constexpr Millis first_after{60'000};
// While the CPU is overloaded, a scrub is postponed in these steps and up to this limit.
constexpr Millis put_off_by{10'000}, put_off_max{3'600'000};

}  // namespace

Scrubber::Scrubber(caf::actor_config& config, Millis every, store::NodeStore& store,
                   metrics::NodeMetrics& metrics, std::shared_ptr<SharedState> shared,
                   std::shared_ptr<const Listeners> listeners)
    : caf::event_based_actor{config},
      every_{every},
      store_{store},
      metrics_{metrics},
      shared_{std::move(shared)},
      listeners_{std::move(listeners)} {}

caf::behavior Scrubber::make_behavior() {
  kit::route_errors(*this, "scrubber");
  delayed_send(this, std::min(every_, first_after), ScrubTick{});
  return {
      [this](ScrubTick) { on_scrub_tick(); },
      [this](const CheckSnapshot& request) { on_check_snapshot(request); },
  };
}

// Removes the stored corruption marker after a clean scrub, even if an earlier process set it.
void Scrubber::clear_damage_marker() {
  if (!store_.met_damage()) return;
  log_info("scrubber", "verified the stored data and found no corruption");
  if (const auto forgotten = store_.forget_damage(); !forgotten)
    log_warn("scrubber", "{}", to_string(forgotten.error()));
}

// If the CPU is overloaded, the scrub is postponed in favor of clients, unless this node has
// encountered corruption.
void Scrubber::on_scrub_tick() {
  const Millis may_wait = std::min(every_, put_off_max) - put_off_;
  if (shared_->processor_short && may_wait > Millis{0} && !store_.met_damage()) {
    const Millis wait = std::min(put_off_by, may_wait);
    put_off_ += wait;
    return delayed_send(this, wait, ScrubTick{});
  }
  const bool ended = scrub();
  if (ended) put_off_ = Millis{0};
  delayed_send(this, ended ? every_ : std::min(every_, first_after), ScrubTick{});
}

// Verifies the snapshot file that the request names, if any. If the file is intact, the suspected
// corruption may be in the records that it was copied from, so these are scrubbed next.
void Scrubber::on_check_snapshot(const CheckSnapshot& request) {
  sys::let_others_to_the_disk_first();
  const auto whole =
      request.id.empty() ? Result<void>{} : store_.records().check_snapshot(request.id);
  if (whole) {
    scrub();
  } else if (whole.error().code != Errc::busy) {
    log_warn("scrubber", "cannot verify snapshot {}: {}", request.id, to_string(whole.error()));
    listeners_->lost(SnapshotLost{request.id});
  }
}

// Verifies the log and the records. Returns false if it was interrupted, because the node is
// stopping or because a message (possibly an exit request) is waiting.
bool Scrubber::scrub() {
  sys::let_others_to_the_disk_first();
  ScrubPace pace{sys::monotonic_now(), shared_->applied};
  const store::GoOn go_on = [this, &pace] {
    std::this_thread::sleep_for(pace.rest(sys::monotonic_now(), shared_->applied));
    return !shared_->stopping && mailbox().empty();
  };
  Result<void> good = store_.log().verify(go_on);
  if (good) good = store_.records().scrub(go_on);
  if (!good && good.error().code == Errc::busy) return false;
  metrics_.scrubs.add();
  listeners_->scrubbed(Scrubbed{good.has_value()});
  if (good) {
    clear_damage_marker();
    return true;
  }
  log_error("scrubber",
            "the stored data is corrupted. This node will compare its data with the other nodes to "
            "find out whether it must be rebuilt: {}",
            to_string(good.error()));
  return true;
}

}  // namespace mainstay::storage
