#include "runtime/integration/operations/upgrade_checks.hpp"

#include "runtime/integration/hub/lot_upkeep.hpp"
#include "runtime/integration/hub/status/adapter_health.hpp"

namespace mainstay::integration {

namespace {

class HubUpgradeChecks final : public upgrade::ApplicationChecks {
 public:
  std::map<std::string, std::string> stalled_adapters(const record::StateReader& view,
                                                      WallTime now) const override {
    std::map<std::string, std::string> reasons;
    for (const auto& [name, health] : adapter_health(view, now, {}))
      if (is_stalled(health.state))
        reasons[name] =
            health.detail.empty() ? std::string{to_string(health.state)} : health.detail;
    return reasons;
  }

  // An older release would not keep the lot statuses of single items up to date.
  Result<bool> downgrade_records(cluster::Port& port,
                                 record::ClusterVersion version) const override {
    if (version >= item_lots_version) return false;
    return merge_item_statuses(port);
  }
};

}  // namespace

const upgrade::ApplicationChecks& upgrade_checks() {
  static const HubUpgradeChecks checks{};
  return checks;
}

}  // namespace mainstay::integration
