// Decides which tokens a restored cluster has. It starts with those of the restore point, without
// the ones that were revoked later. Tokens that were created later are lost, because an attacker
// may have created them. The operator must still get in, and has one of two ways:
//
//   - The token with which the operator runs the restore is kept, even if it is newer.
//   - Otherwise, if an admin token is lost, a "spare" admin token is added, which expires soon.
#pragma once

#include <string>
#include <vector>

#include "runtime/base/config/config.hpp"
#include "runtime/operations/backup/restore/plan_file.hpp"
#include "runtime/operations/backup/restore/undone_log.hpp"
#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Returns the write that stores a new spare token, and prints the token.
record::Action issue_spare_token(const Run& run);

// Returns the writes that correct the tokens of `restored`, and prints what they do. With a `plan`,
// they depend on nothing else, because all nodes must make the same writes. Fails with
// `precondition_failed` if the plan's format is too old for a necessary revocation.
Result<std::vector<record::Action>> correct_tokens(const Run& run, const config::Config& config,
                                                   const record::StateReader& restored,
                                                   const backup::UndoneLog& log,
                                                   const backup::RestorePlan* plan);

}  // namespace mainstay::tool
