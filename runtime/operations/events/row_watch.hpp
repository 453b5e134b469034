// Detects the events of services, adapters, dead letters, backups, drills, upgrades and regions.
// These components store their state as records ("rows") in system collections. A node calls
// observe() repeatedly with a read-only view of its records, and each view is compared with the
// previous one. The first view yields only the past events whose time is stored in the records.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "runtime/cluster/placement/rows.hpp"
#include "runtime/cluster/recovery.hpp"
#include "runtime/operations/events/adapter_letters.hpp"
#include "runtime/operations/events/event_log.hpp"
#include "runtime/operations/events/region_watch.hpp"
#include "runtime/operations/upgrade/plan.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::events {

// Only one thread may use this class.
class RowWatch {
 public:
  // A dead letter ("letter") is a message or operation that could not be processed. New dead
  // letters of one adapter or service are reported together, at most once per this interval.
  static constexpr Millis letters_reported_every{30'000};

  explicit RowWatch(AdapterLetters letters);

  // Returns the events since the last call.
  Events observe(const record::StateReader& view, WallTime now);
  // Returns the number of open dead letters of each adapter in the last view.
  std::map<std::string, std::size_t> adapter_letters() const;

 private:
  // A service or an adapter.
  struct Worker {
    // Its assignment to a node. `placed.node` is the last node that ran it.
    placement::Placement placed;
    // The number of open dead letters, the number of new dead letters that no event has announced
    // yet, and the time of the last such event.
    std::size_t letters = 0;
    std::size_t letters_unreported = 0;
    WallTime letters_reported;
  };
  using Workers = std::map<std::string, Worker>;
  struct Backup {
    std::map<std::string, std::string> sets;  // The name of the latest backup of each type.
    std::optional<WallTime> failing_since;
  };

  // Each watch function compares rows with the remembered state, adds an event to `found_` for each
  // difference, and updates that state. `tables` selects either the adapters or the services, and
  // names the collections that describe them.
  void watch_workers(const record::StateReader& view, const placement::Tables& tables,
                     Workers& workers);
  const char* letters_collection(const placement::Tables& tables) const;
  bool have_letters_changed(const record::StateReader& view, const char* collection);
  void watch_placement(const placement::Tables& tables, placement::Placement& known,
                       placement::Placement placed);
  void watch_letters(const placement::Tables& tables, const std::string& name, Worker& worker,
                     std::size_t letters);
  void watch_backup(const std::string& name, const cluster::backups::SavedState& saved);
  void watch_drill(const std::string& name, const json::Value& row);
  void watch_upgrade(const upgrade::Plan& plan);
  WallTime time_or_now(const std::string& text) const;

  // The time of the current call to observe(), and the events that it has found so far.
  WallTime now_;
  Events found_;
  // True until the first view has been processed.
  bool is_first_ = true;
  Workers services_, adapters_;
  AdapterLetters adapter_letters_;
  // The metadata of each collection of dead letters in the previous view, by collection name.
  std::map<std::string, std::optional<record::Collection>> letter_totals_;
  std::map<std::string, Backup> backups_;
  std::map<std::string, std::string> drills_;  // The time of the latest drill of each service.
  std::optional<upgrade::Plan> upgrade_;
  RegionWatch region_;
};

}  // namespace mainstay::events
