// What a backup service last found in its repository: the backups, whether they could be read
// back, and the periods that they can restore. The listing is a replicated row, so any node can
// show it without access to the repository. Times are in RFC 3339 format. The functions do no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::cluster::backups {

// A service's row in the collection `listings` (backups.hpp).
struct Listing {
  // A period in which any time can be restored.
  struct Window {
    std::string from, until;
    // The log entries at both ends. They are 0 if an older release made the listing.
    std::uint64_t first = 0, last = 0;
  };
  // A period that cannot be restored.
  struct Hole {
    std::string from, until;
    // True if log files are missing. False if they were pruned or never written.
    bool is_lost = false;
  };
  // A period that could once be restored, and has vanished without being pruned.
  struct Loss {
    Window span;
    std::uint64_t number = 0;  // A loss that is found later has a higher number.
  };
  // A full or differential backup.
  struct Set {
    std::string name, at;
    std::string until;  // The archived log continues from this backup up to this time.
    bool is_full = true;
    std::uint64_t entry = 0;
    std::uint64_t bytes = 0;  // 0 if an older release made the backup.
    std::string damage = {};
    std::string verified_at = {};  // When the service last read the backup back, or "".
    // The damaged files of the log between this backup and the next one.
    std::vector<std::string> damaged_log = {};
    std::uint64_t unchecked_log = 0;  // The number of needed files there that have no checksum.

    bool is_intact() const { return damage.empty() && damaged_log.empty(); }
  };

  // The cluster's ID and the repository's name.
  std::string cluster, repository;
  std::string at;               // Empty if the repository has never been listed.
  std::string problem;          // Why the last attempt to list the repository failed.
  std::vector<Window> windows;  // Oldest first. `holes` has the same order.
  std::vector<Hole> holes;
  std::vector<Loss> losses;  // They stay until the files return or an operator acknowledges them.
  std::vector<Set> sets;     // The most recent backups and all damaged ones, newest first.
  std::uint64_t sets_total = 0;
  std::string next_verification;
  std::string verified_for;  // The ID of the last request to verify that the listing reflects.
  // The former `windows`, if later evidence contradicts them. They are never stored.
  std::vector<Window> unconfirmed;
};
json::Value to_value(const Listing& listing);
Listing listing_of(const json::Value& row);
// These two convert the field "lost_restore_points".
json::Value to_value(const std::vector<Listing::Loss>& losses);
std::vector<Listing::Loss> losses_in(const json::Value& row);

// Returns the service's stored listing, without the losses that were acknowledged. The listing of
// another cluster or of a former repository is ignored.
Listing listing_in(const record::StateReader& view, const std::string& service,
                   const std::string& cluster, const std::string& repository);

// Returns the periods that `before` could restore or had lost, and that `windows` do not cover.
// Pruning has given up the entries before `pruned`. New losses get a number above `acknowledged`,
// and the losses up to that number are left out.
std::vector<Listing::Loss> find_losses(const Listing& before,
                                       const std::vector<Listing::Window>& windows,
                                       std::uint64_t pruned, std::uint64_t acknowledged);

// Returns true if the result of a drill (a DrillResult of the API) says nothing about the listed
// backups, because the backup that it restored has since vanished or been damaged.
bool is_outdated(const json::Value& drill_result, const Listing& listing);

// The keys of two rows in the collection `requests`. Older releases read only the row that has the
// service's own name.
//
// The first row is {"operation", "set"}, and asks the service to verify one backup, or all of them
// if "set" is absent. The second is {"number"}, and acknowledges the losses up to that number.
std::string verify_key(const std::string& service);
std::string acknowledge_key(const std::string& service);
std::uint64_t acknowledged_in(const record::StateReader& view, const std::string& service);

}  // namespace mainstay::cluster::backups
