// The external system of the region simulator, which both regions call. Like the worst real ones,
// it has no idempotency keys, and a call can take effect after its caller has died.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "runtime/integration/adapter.hpp"
#include "tests/sim/regions/site.hpp"

namespace mainstay::sim::regions {

// Thrown from a call whose worker dies before it has the answer.
struct KilledInCall {};

class Counterpart final : public integration::Adapter {
 public:
  // With `uses_revisions`, the effects of an order are numbered. Otherwise each state has a key.
  Counterpart(Stage& stage, bool uses_revisions) : stage_{stage}, uses_revisions_{uses_revisions} {}

  integration::AdapterTraits traits() const override { return {.has_effects = true}; }
  Result<std::vector<json::Value>> decode(const integration::RawMessage&) override;
  integration::EffectResult apply(const integration::Effect& effect) override;
  Result<std::optional<json::Value>> lookup(const integration::Effect& effect) override;

  // Carries out the calls of dead workers whose time has come.
  void finish_late_calls();
  // The next call takes effect as late as its timeout and `settle` allow, and its worker dies.
  void delay_next_call(bool is_delayed) { is_next_delayed_ = is_delayed; }
  bool has_late_calls() const { return !late_.empty(); }
  bool uses_revisions() const { return uses_revisions_; }

  // REQUIRES: the regions have converged and the hub is idle.
  void check_last_versions(const Site& site) const;

 private:
  bool is_known_otherwise(const integration::Effect& effect) const;
  void carry_out(const integration::Effect& effect);

  Stage& stage_;
  const bool uses_revisions_;
  bool is_next_delayed_ = false;
  std::map<std::string, std::string> keys_;  // with the state that each has sent
  std::set<std::string> states_;
  std::map<std::string, std::string, std::less<>> last_state_;  // by order
  std::multimap<Millis, integration::Effect> late_;
};

}  // namespace mainstay::sim::regions
