#include "runtime/operations/events/region_watch.hpp"

#include <utility>

#include <fmt/format.h>

namespace mainstay::events {

Events RegionWatch::observe(region::Status status, const record::TakeOver& taken, WallTime now) {
  now_ = now;
  const record::Pairing& pairing = status.pairing;
  const std::string& peer = pairing.peer_name;
  const bool was_paired = known_ && known_->pairing.is_paired();
  // The same pairing exists in the previous status and in this one.
  const bool continues = was_paired && pairing.is_paired() && known_->pairing.id == pairing.id;
  if (was_paired && !continues)
    add("region_removed", Severity::warning, known_->pairing.peer_name,
        "The pairing with region '" + known_->pairing.peer_name + "' was ended");
  if (known_ && pairing.is_paired() && !continues)
    add("region_paired", Severity::info, peer, "The cluster was paired with region '" + peer + "'");
  if (continues) {
    watch_link(status);
    const std::string primary = status.is_primary() ? pairing.self_name : peer;
    if (taken != taken_)
      add("region_taken_over", Severity::warning, peer,
          "Region '" + pairing.name_of(taken.region) + "' took over all homes")
          .parameters.emplace_back("region", json::Value::string(pairing.name_of(taken.region)));
    if (status.is_primary() != known_->is_primary())
      add("region_primary_changed", Severity::info, peer,
          "Region '" + primary + "' is now the primary")
          .parameters.emplace_back("region", json::Value::string(primary));
    watch_conflicts(status);
  }
  known_ = std::move(status);
  taken_ = taken;
  return std::exchange(found_, {});
}

void RegionWatch::watch_link(const region::Status& status) {
  using region::LinkState;
  const std::string& peer = status.pairing.peer_name;
  const bool has_joined = status.pairing.has_heard_peer() && !known_->pairing.has_heard_peer();
  if (has_joined)
    add("region_joined", Severity::info, peer, "Replication with region '" + peer + "' has begun");
  if (status.link == known_->link || status.link == LinkState::waiting) return;
  const std::string link = "The link to region '" + peer + "' ";
  // The link's state has changed. `link_fault` is unset if the link works.
  if (!status.link_fault) {
    if (!has_joined) add("region_link_recovered", Severity::info, peer, link + "is up again");
    return;
  }
  const cluster::CodedText why = region::describe(*status.link_fault, peer);
  Event& event =
      status.link == LinkState::paused
          ? add("region_link_paused", Severity::warning, peer, link + "was paused")
      : status.link == LinkState::stopped
          ? add("region_link_stopped", Severity::error, peer,
                link + "has stopped because " + why.text)
          : add("region_link_down", Severity::error, peer, link + "is down because " + why.text);
  event.parameters.emplace_back("reason", json::Value::string(why.code));
}

void RegionWatch::watch_conflicts(const region::Status& status) {
  if (status.conflicts.open > known_->conflicts.open)
    conflicts_unreported_ += status.conflicts.open - known_->conflicts.open;
  // A report is also due if the wall clock has been set back.
  const bool is_due =
      now_ < conflicts_reported_ || now_ - conflicts_reported_ >= conflicts_reported_every;
  if (conflicts_unreported_ == 0 || !is_due) return;
  const std::uint64_t count = std::exchange(conflicts_unreported_, 0);
  conflicts_reported_ = now_;
  add("region_conflicts", Severity::warning, status.pairing.peer_name,
      fmt::format("{} new {} a decision", count, count == 1 ? "conflict needs" : "conflicts need"))
      .parameters.emplace_back("count", json::Value::number(count));
}

Event& RegionWatch::add(const char* code, Severity severity, const std::string& peer,
                        std::string message) {
  found_.push_back(
      {now_, code, severity, {{"peer", json::Value::string(peer)}}, std::move(message)});
  return found_.back();
}

}  // namespace mainstay::events
