// The simulated external system (Counterpart) that both regions call. Like the worst real systems,
// it does not deduplicate by idempotency key, and a call can take effect after its caller has died.
// An Effect is one outbound operation.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "runtime/integration/extended_adapter.hpp"
#include "tests/sim/regions/site.hpp"

namespace mainstay::sim::regions {

// Thrown from a call to simulate that the calling worker dies before the response arrives.
struct KilledInCall {};

class Counterpart final : public integration::ExtendedAdapter {
 public:
  // With `uses_revisions`, the outbound operations of an order are keyed by the order and a
  // revision number. Otherwise, they are keyed by the order and its state.
  Counterpart(Stage& stage, bool uses_revisions) : stage_{stage}, uses_revisions_{uses_revisions} {}

  integration::AdapterTraits traits() const override { return {.has_effects = true}; }
  Result<std::vector<json::Value>> decode(const integration::RawMessage&) override;
  integration::EffectResult apply(const integration::Effect& effect) override;
  Result<std::optional<json::Value>> lookup(const integration::Effect& effect) override;

  // Carries out the delayed calls that are due. Their workers have already died.
  void finish_late_calls();
  // Makes the next call kill its worker and take effect at the latest allowed time, which is the
  // call timeout plus the `settle` time.
  void delay_next_call(bool is_delayed) { is_next_delayed_ = is_delayed; }
  bool has_late_calls() const { return !late_.empty(); }
  bool uses_revisions() const { return uses_revisions_; }

  // REQUIRES: the regions have converged and the hub is idle.
  void check_last_versions(const Site& site) const;

 private:
  // Returns whether the operation's key was already used for a different state.
  bool is_known_otherwise(const integration::Effect& effect) const;
  void carry_out(const integration::Effect& effect);

  Stage& stage_;
  const bool uses_revisions_;
  bool is_next_delayed_ = false;
  // The state that was received under each operation key.
  std::map<std::string, std::string> keys_;
  std::set<std::string> states_;
  // The last state received for each order.
  std::map<std::string, std::string, std::less<>> last_state_;
  std::multimap<Millis, integration::Effect> late_;
};

}  // namespace mainstay::sim::regions
