// Audits one node's record store in the simulator. The tables must be consistent with each other,
// and must match the reference model at the same log entry. A failed check throws Violation.
#pragma once

#include "runtime/record/state.hpp"
#include "tests/harness/model.hpp"

namespace mainstay::harness {

// Checks all rows of `state`. The cost is roughly proportional to the number of rows.
void audit(const record::StateReader& state, const Model& model, NodeId node);

// Compares a record that was read at `revision` with the model's record at that revision.
void check_record(const std::string& collection, const std::string& key,
                  const std::optional<record::Record>& found, record::Revision revision,
                  const Model& model, NodeId node);

}  // namespace mainstay::harness
