#include "tests/sim/regions/counterpart.hpp"

#include "runtime/record/rows.hpp"
#include "tests/harness/violation.hpp"
#include "tests/sim/regions/clients.hpp"

namespace mainstay::sim::regions {

using harness::require;
using integration::Effect;
using integration::EffectResult;

namespace {

constexpr std::uint64_t call_timeout_ms = 10'000;  // The default of an adapter definition.
constexpr std::uint64_t settle_ms = 2'000;

}  // namespace

Result<std::vector<json::Value>> Counterpart::decode(const integration::RawMessage&) {
  return fail(Errc::unsupported, "the counterpart sends no messages");
}

// The verification after a take-over can end although the record of an earlier call is missing. The
// hub may then reuse that call's revision number for another state, as it may after a restore. It
// relies on the external system to report the reuse.
bool Counterpart::is_known_otherwise(const Effect& effect) const {
  const auto known = keys_.find(effect.key);
  return (stage_.has_lost_region || stage_.has_ended_verification) && known != keys_.end() &&
         known->second != json::text_of(effect.document, "state");
}

EffectResult Counterpart::apply(const Effect& effect) {
  if (is_known_otherwise(effect)) return integration::known_otherwise(EffectResult::done());
  if (std::exchange(is_next_delayed_, false)) {
    late_.emplace(stage_.now + Millis{call_timeout_ms + settle_ms}, effect);
    stage_.count("calls delayed to their limit");
    throw KilledInCall{};
  }
  const std::uint64_t fate = stage_.is_stormy ? stage_.below(100) : 100;
  if (fate < 4) return EffectResult::failed(integration::Verdict::transient, "connection refused");
  if (fate < 7) throw KilledInCall{};
  if (fate < 13) {
    late_.emplace(stage_.now + Millis{stage_.below(call_timeout_ms)}, effect);
    stage_.note("erp", "{} is under way", effect.key);
    throw KilledInCall{};
  }
  carry_out(effect);
  if (fate < 17) return EffectResult::failed(integration::Verdict::unknown, "connection reset");
  return EffectResult::done();
}

Result<std::optional<json::Value>> Counterpart::lookup(const Effect& effect) {
  const bool is_known = keys_.contains(effect.key);
  stage_.note("erp", "is asked for {}: {}", effect.key, is_known ? "known" : "unknown");
  if (!is_known) return std::optional<json::Value>{};
  stage_.count("effects found");
  return std::optional{json::Value::string("found")};
}

void Counterpart::finish_late_calls() {
  for (; !late_.empty() && late_.begin()->first <= stage_.now; late_.erase(late_.begin()))
    carry_out(late_.begin()->second);
}

void Counterpart::carry_out(const Effect& effect) {
  const std::string state = json::text_of(effect.document, "state");
  stage_.note("erp", "carries out {} with state {}", effect.key, state);
  stage_.count("effects");
  require(keys_.emplace(effect.key, state).second || stage_.has_two_primaries,
          "no effect happens twice", "{}", effect.key);
  // After a take-over, as after a restore, a state may be sent again with another revision number.
  require(states_.insert(state).second || stage_.has_take_over, "a hand-over repeats nothing",
          "{} has the state {} again", effect.key, state);
  last_state_[effect.subject] = state;
}

void Counterpart::check_last_versions(const Site& site) const {
  // In these runs, a region may have used a revision number for a version that has been lost.
  if (uses_revisions_ && (stage_.has_lost_region || stage_.has_two_primaries)) return;
  record::scan_rows(site.state(), orders, "", [&](std::string_view key, const json::Value& value) {
    const std::string state = json::text_of(value, "state");
    require(states_.contains(state), "the last version is exported", "{} has the state {}", key,
            state);
    const std::string& last = last_state_.find(key)->second;
    require(!uses_revisions_ || last == state, "the last version is exported last",
            "{} has the state {}, but the counterpart has {}", key, state, last);
    return true;
  });
}

}  // namespace mainstay::sim::regions
