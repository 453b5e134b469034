// Detects the events of services, adapters, dead letters, backups, drills, upgrades and regions by
// comparing successive views of the records. The first view yields only the past events whose time
// is stored in the records.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "runtime/cluster/recovery.hpp"
#include "runtime/events/event_log.hpp"
#include "runtime/events/region_watch.hpp"
#include "runtime/integration/hub/letters/letter_counter.hpp"
#include "runtime/placement/rows.hpp"
#include "runtime/record/state.hpp"
#include "runtime/upgrade/plan.hpp"

namespace mainstay::events {

// Only one thread may use this class.
class RowWatch {
 public:
  // A dead letter ("letter") is a message or operation that could not be processed. New dead
  // letters of one adapter or service are reported together, at most once per this interval.
  static constexpr Millis letters_reported_every{30'000};

  Events observe(const record::StateReader& view, WallTime now);
  // Returns the number of open dead letters of each adapter in the last view.
  std::map<std::string, std::size_t> adapter_letters() const;

 private:
  // A service or an adapter.
  struct Worker {
    // Its assignment to a node. `placed.node` is the last node that ran it.
    placement::Placement placed;
    std::size_t letters = 0;
    std::size_t letters_unreported = 0;
    WallTime letters_reported;
  };
  using Workers = std::map<std::string, Worker>;
  struct Backup {
    std::map<std::string, std::string> sets;  // The name of the latest backup of each type.
    std::optional<WallTime> failing_since;
  };

  // `tables` selects either the adapters or the services, and names the collections that describe
  // them.
  void watch_workers(const record::StateReader& view, const placement::Tables& tables,
                     Workers& workers);
  bool have_letters_changed(const record::StateReader& view, const char* collection);
  void watch_placement(const placement::Tables& tables, placement::Placement& known,
                       placement::Placement placed);
  void watch_letters(const placement::Tables& tables, const std::string& name, Worker& worker,
                     std::size_t letters);
  void watch_backup(const std::string& name, const cluster::backups::SavedState& saved);
  void watch_drill(const std::string& name, const json::Value& row);
  void watch_upgrade(const upgrade::Plan& plan);
  WallTime time_or_now(const std::string& text) const;

  WallTime now_;
  Events found_;
  bool is_first_ = true;
  Workers services_, adapters_;
  integration::LetterCounter letter_counter_;
  std::map<std::string, std::optional<record::Collection>> letter_totals_;  // Keyed by collection.
  std::map<std::string, Backup> backups_;
  std::map<std::string, std::string> drills_;  // The time of the latest drill of each service.
  std::optional<upgrade::Plan> upgrade_;
  RegionWatch region_;
};

}  // namespace mainstay::events
