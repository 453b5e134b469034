#include "runtime/integration/operations/restore_steps.hpp"

#include <algorithm>

#include <gtest/gtest.h>

#include "runtime/integration/hub/collections.hpp"
#include "runtime/operations/backup/restore/last_actions.hpp"
#include "runtime/record/memory_state.hpp"

namespace mainstay::integration {
namespace {

TEST(HubRestore, ABackupFromBeforeTheFirstAdapterGetsTheCollectionsAndAVerification) {
  const record::MemoryState empty{};
  backup::DefinedNames defined;
  defined.adapters.insert("erp");
  const auto actions = backup::rest_everything(empty, defined, restore_steps());
  const auto& collections = hub_collections();
  ASSERT_GT(actions.size(), collections.size());
  for (std::size_t i = 0; i < collections.size(); ++i) {
    EXPECT_EQ(actions[i].kind, record::ActionKind::declare);
    EXPECT_EQ(actions[i].key, collections[i].name);
  }
  EXPECT_TRUE(std::ranges::any_of(actions, [](const record::Action& action) {
    return action.collection == hub::commands && action.key == "erp/restore/doubt";
  }));
}

TEST(HubRestore, OnlyEffectsAreOutboundOperations) {
  for (const auto& one : hub_collections())
    EXPECT_EQ(restore_steps().holds_operations(one.name), one.name == "hub-effects") << one.name;
}

}  // namespace
}  // namespace mainstay::integration
