#include "actors/service_host/quarantines.hpp"

#include <utility>

#include <fmt/format.h>

#include "runtime/base/log.hpp"
#include "runtime/cluster/placement/quarantine.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::service_host {

std::vector<record::Command> Quarantines::update(const record::StateReader& view,
                                                 const std::set<std::string>& names) {
  std::vector<record::Command> writes;
  std::map<std::string, std::string> reasons;
  for (const std::string& name : names) {
    placement::Placement row = placement::find_placement(view, tables_, name);
    if (settle_note(row)) {
      row = placement::quarantined(std::move(row), reason_of(notes_->all().at(name)));
      writes.push_back(record::guarded_put(view, tables_.placed, name, to_value(tables_, row)));
    }
    const auto reason = placement::quarantine_of(row);
    if (!reason) continue;
    reasons.emplace(name, *reason);
    if (reasons_.contains(name)) continue;
    log_error("quarantine",
              "{0} '{1}' is quarantined on all nodes because {2}. Deploy a fix, then run `mainstay "
              "{3} resume {1}`",
              tables_.one, name, *reason,
              tables_.one == std::string_view{placement::services.one} ? "service" : "flow");
  }
  reasons_ = std::move(reasons);
  return writes;
}

// Updates this node's crash note (its file about a crash of the service) from the service's
// placement row. Returns true if the crash still has to be reported to the cluster. A note stays on
// disk until the quarantine ends, because it also keeps the definition from being loaded.
bool Quarantines::settle_note(const placement::Placement& row) {
  if (notes_ == nullptr || !notes_->all().contains(row.name)) return false;
  const sys::CrashNote note = notes_->all().at(row.name);
  Result<void> stored;
  // The row already shows a quarantine.
  if (placement::quarantine_of(row)) {
    if (!note.is_reported) stored = notes_->mark_reported(row.name);
  } else if (note.is_reported || row.releases > note.releases) {
    // An operator has ended the quarantine, possibly while this node was down. `releases` counts
    // how often a quarantine of this service has been ended.
    stored = notes_->remove(row.name);
  } else {
    return true;
  }
  if (!stored)
    log_warn("quarantine", "cannot update the file that records a crash of {} '{}': {}",
             tables_.one, row.name, to_string(stored.error()));
  return false;
}

std::string Quarantines::reason_of(const sys::CrashNote& note) const {
  // A crash is attributed through a label on the crashing thread. A thread that was started while
  // the definition was being loaded inherits the label "loading", and may crash much later. The
  // message therefore names both cases.
  const char* const when =
      " while its definition was being loaded, or later on a thread that the loading started";
  return fmt::format("its code crashed node {} with {}{}", node_, note.cause,
                     note.while_loading ? when : "");
}

}  // namespace mainstay::service_host
