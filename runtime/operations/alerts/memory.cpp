#include "runtime/operations/alerts/memory.hpp"

#include <algorithm>
#include <utility>

#include "runtime/base/json_fields.hpp"
#include "runtime/base/utf8.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::alerts {

namespace {

constexpr std::size_t crashes_kept_max = 1'000;

// The content of the saved file.
struct SavedMemory {
  bool is_running = false;
  std::vector<std::uint64_t> crashes_ms;
  json::Value sent;
  std::optional<std::map<std::string, std::uint64_t>> stops;
};

void saved_fields(json::Fields& f, SavedMemory& saved) {
  f("running", saved.is_running);
  f("crashes", saved.crashes_ms,
    [](json::Fields& crash, std::uint64_t& time) { crash("time_ms", time); });
  f("sent", saved.sent);
  f.optional("stopped", saved.stops);
}

bool is_recent(std::uint64_t time_ms, WallTime now) {
  const std::uint64_t now_ms = sys::millis_of(now);
  return std::cmp_less(std::max(time_ms, now_ms) - std::min(time_ms, now_ms),
                       Millis{past_faults_kept}.count());
}

}  // namespace

Memory::Memory(std::string_view text, WallTime now) {
  auto saved = json::read<SavedMemory>(json::parse(text).value_or(json::Value{}), saved_fields);
  if (saved.is_running) crashes_ms_.push_back(sys::millis_of(now));
  for (const std::uint64_t time : saved.crashes_ms)
    if (is_recent(time, now) && crashes_ms_.size() < crashes_kept_max) crashes_ms_.push_back(time);
  stops_ = std::move(saved.stops);
  sent_ = std::move(saved.sent);
}

// Records since when each adapter or service has been stopped. The stop time is the time of the
// last check that found the work running.
//
// Work also counts as stopped if its definition was removed but its rows remain. Earlier releases
// kept such rows forever, so the removal may be very old. Work that is already removed at the
// node's first check therefore gets the time 0, which raises no alert.
void Memory::observe(const std::vector<doctor::StoppedWork>& stopped, WallTime now) {
  Stops next;
  for (const doctor::StoppedWork& work : stopped) {
    const std::string subject = work.subject();
    // For a failed adapter or service, the stop time is now, and not the time of the last check.
    // After an outage, all of them briefly appear as failed while they start, and the last check is
    // too old to be the stop time.
    const WallTime ran =
        work.cause == doctor::StoppedWork::Cause::failed ? now : checked_.value_or(now);
    std::uint64_t since = 0;
    if (stops_) since = stops_->try_emplace(subject, sys::millis_of(ran)).first->second;
    if (since == 0 && work.cause != doctor::StoppedWork::Cause::removed)
      since = sys::millis_of(now);
    next[subject] = std::min(since, sys::millis_of(now));  // The clock may have been set back.
  }
  stops_ = std::move(next);
  checked_ = now;
}

void Memory::add_to(doctor::AlertStatus& status, WallTime now) const {
  for (const std::uint64_t time : crashes_ms_)
    if (is_recent(time, now)) ++status.crashes;
  if (!stops_) return;
  for (const auto& [subject, since] : *stops_)
    if (since != 0) status.stopped_since_ms[subject] = since;
}

json::Value Memory::take_sent() {
  return std::exchange(sent_, json::Value{});
}

std::string Memory::text(const json::Value& sent, bool is_running) const {
  const SavedMemory saved{is_running, crashes_ms_, sent_.is(json::Type::null) ? sent : sent_,
                          stops_};
  return well_formed(json::to_text(json::write(saved, saved_fields)));
}

}  // namespace mainstay::alerts
