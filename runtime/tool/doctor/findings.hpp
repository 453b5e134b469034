// The conditions that `mainstay doctor` checks. These are the conditions of
// runtime/operations/doctor, and the checks of the local host.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "runtime/operations/doctor/findings.hpp"
#include "runtime/tool/doctor/evidence.hpp"

namespace mainstay::tool::doctor {

std::span<const Condition> host_conditions();
// Returns every condition, in the order in which findings are listed.
std::vector<const Condition*> conditions();

// Checks all conditions, and returns the findings with the most severe first.
std::vector<Finding> examine(const Evidence& evidence);

// Returns the content of docs/doctor.md.
std::string conditions_document();

}  // namespace mainstay::tool::doctor
