#include "actors/services/service_levels.hpp"

#include <stdexcept>
#include <utility>

#include "runtime/base/definition_table.hpp"
#include "runtime/record/regions/pairing.hpp"
#include "runtime/record/rows.hpp"
#include "runtime/replication/store/node_store.hpp"

namespace mainstay::services {

namespace {

namespace levels = cluster::service_levels;

constexpr Millis ask_every{1'000};
constexpr Millis answer_within{1'000};  // A slower response counts as unavailable.
// A longer gap between probes ends the current period of recorded availability (the span), because
// availability during the gap is unknown.
constexpr Millis silence_max{2'500};
constexpr std::size_t file_bytes_max = 200;

// Returns the write that records the last take-over by the other region, unless it is recorded. The
// pairing itself remembers only the last take-over.
std::optional<record::Action> unrecorded_take_over(const record::StateReader& view) {
  const record::TakeOver taken = record::last_take_over(view);
  if (taken.region == 0 || taken.region == record::read_pairing(view).self) return std::nullopt;
  const WallTime time{Millis{taken.millis}};
  const std::string key = levels::take_over_key(time);
  if (record::find_value(view, levels::spans, key)) return std::nullopt;
  return record::put_action(levels::spans, key, levels::take_over_value(time));
}

}  // namespace

Result<void> ServiceLevels::check(const json::Value& settings) {
  return DefinitionTable{"settings", settings}.finish();
}

ServiceLevels::ServiceLevels(service::Self& self)
    : self_{self},
      node_{self.store().identity().node},
      file_{service::must(
          sys::File::open(self.store().directory() / "served.json", sys::File::Mode::write))} {
  const auto before = json::parse(service::must(file_.read_at(0, file_bytes_max)));
  if (before) served_ = levels::span_of(*before);
}

caf::behavior ServiceLevels::make_behavior() {
  self_.send(&self_, LevelTick{});
  return {
      [this](LevelTick) { ask(); },
      [this](const service::Reached& read) { on_answered(read.reached.has_value()); },
      [this](const service::Submitted& write) {
        on_answered(write.outcome && !write.outcome->refused);
      },
  };
}

// Starts the next probe, unless a probe is pending. A probe is normally a read. Periodically, and
// after an interruption, it is a write that stores the latest span in the cluster.
void ServiceLevels::ask() {
  self_.delayed_send(&self_, ask_every, LevelTick{});
  if (asked_) return;
  const WallTime now = self_.wall();
  asked_ = now;
  // The span ends if the clock was set back or the last successful probe is too long ago.
  if (served_ && (now < served_->until || now - served_->until > silence_max)) goes_on_ = false;
  if (!served_ || (goes_on_ && now - noted_ < levels::note_every))
    return self_.reach(0, answer_within);
  noted_ = now;
  record::Command note = record::single(
      record::put_action(levels::spans, levels::key_of(*served_, node_), to_value(*served_)));
  if (const auto view = self_.view())
    if (auto take_over = unrecorded_take_over(**view))
      note.actions.push_back(*std::move(take_over));
  self_.submit(0, std::move(note), answer_within);
}

// Handles the result of a probe. A timely success extends the current span, or starts a span if the
// previous probe had failed.
void ServiceLevels::on_answered(bool served) {
  const WallTime asked = *std::exchange(asked_, {}), now = self_.wall();
  const bool continues_span = std::exchange(goes_on_, served && now - asked <= answer_within);
  if (!goes_on_) return;
  if (continues_span) {
    served_->until = now;
  } else {
    served_ = {asked, now};
    // This makes the next probe a write, which stores the span.
    noted_ = {};
  }
  if (const auto kept = file_.write_at(0, json::to_text(to_value(*served_))); !kept)
    throw std::runtime_error{to_string(kept.error())};
}

}  // namespace mainstay::services
