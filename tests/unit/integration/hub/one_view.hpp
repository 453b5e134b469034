// Hands out the views of an in-memory cluster::Port, and asserts that a worker has released its
// view before it commits, waits or takes another view. On a real node, these calls can wait for a
// snapshot installation, which in turn waits until no view is held.
#pragma once

#include <memory>

#include "runtime/base/assert.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::integration {

class OneView {
 public:
  std::shared_ptr<const record::StateReader> of(const record::StateReader& state) const {
    demand_none();
    return {held_, &state};
  }
  void demand_none() const {
    ASSERT_MSG(held_.use_count() == 1, "a view is held while its worker waits for the applier");
  }

 private:
  const std::shared_ptr<int> held_ = std::make_shared<int>(0);
};

}  // namespace mainstay::integration
