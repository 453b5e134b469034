#include "runtime/integration/operations/restore_steps.hpp"

#include "runtime/integration/hub/collections.hpp"
#include "runtime/integration/hub/outbound/undone.hpp"
#include "runtime/integration/hub/verification.hpp"
#include "runtime/record/rows.hpp"

namespace mainstay::integration {

namespace {

class HubRestoreSteps final : public backup::RestoreSteps {
 public:
  std::vector<record::Action> declare_missing(const record::StateReader& view) const override {
    std::vector<record::Action> actions;
    for (const auto& one : hub_collections())
      if (!view.find_collection(one.name))
        actions.append_range(record::declare_rows(one.name, one.declaration).actions);
    return actions;
  }
  std::vector<record::Action> verify(const record::StateReader& view,
                                     const std::set<std::string>& adapters) const override {
    return begin_verification(view, adapters);
  }

  bool holds_operations(std::string_view collection) const override {
    return collection == hub::effects;
  }
  void add_undone(const record::StateReader& restored, const std::string& key, std::string_view row,
                  backup::UndoneOperations& list) const override {
    list_undone(restored, key, row, list);
  }
  void dispute_undone(const backup::UndoneOperations& earlier,
                      backup::UndoneOperations& list) const override {
    mark_disputed(earlier, list);
  }
};

}  // namespace

const backup::RestoreSteps& restore_steps() {
  static const HubRestoreSteps steps{};
  return steps;
}

}  // namespace mainstay::integration
