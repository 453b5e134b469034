#include "runtime/cluster/placement/epoch.hpp"

#include "runtime/base/mutant.hpp"

namespace mainstay::placement {

record::RecordCheck check_of(const Tables& tables, std::string_view name, std::uint64_t epoch) {
  record::RecordCheck check;
  check.collection = tables.placed;
  check.key = name;
  check.condition.must_exist = true;
  // MUTANT(name) is false except in tests that inject this bug on purpose.
  if (!MUTANT(epoch_not_checked))
    check.condition.fields.push_back({"/epoch", Bytes{std::to_string(epoch)}});
  return check;
}

bool is_over(const Tables& tables, const record::Outcome& outcome, const record::Command& command) {
  return outcome.refused == Errc::precondition_failed && outcome.part == record::Part::check &&
         outcome.position < command.checks.size() &&
         command.checks[outcome.position].collection == tables.placed;
}

}  // namespace mainstay::placement
