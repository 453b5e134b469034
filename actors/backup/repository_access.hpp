// The access test of the backup and drill services, with which every node finds out whether it
// could run them. The test lists the top folder of the repository. It only connects to an SFTP
// server, because a listing would need a login.
#pragma once

#include <functional>
#include <string>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::services {

// Returns the test for a built-in service, or null unless `kind` is that of backups or drills. The
// test owns its data, and may block.
std::function<Result<void>()> repository_test(const std::string& kind, const json::Value& settings,
                                              const record::StateReader& view);

}  // namespace mainstay::services
