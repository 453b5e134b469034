// Simulates two external systems that exchange files with the cluster under test. An ERP puts
// orders into one folder, and a warehouse collects them from another. The cluster's own adapters
// and mappings must carry each order across exactly once, on whichever node they run.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>

#include "runtime/base/result.hpp"
#include "runtime/lab/torture/worker.hpp"

namespace mainstay::torture {

// The delivery settings of every adapter that sends outbound operations ("effects"). The delays are
// short, so that delivery resumes soon after each fault.
inline constexpr const char* effects_definition = R"([effects]
lanes = 2
backoff_min = "50ms"
backoff_max = "1s"
breaker_pause = "1s"
call_timeout = "5s"
settle = "200ms"
)";

// Creates the folders and the definitions of both adapters in `directory`. Returns the folder of
// the definitions, for the setting `adapters.directory`. Fails with `io_error`.
Result<std::filesystem::path> make_plant(const std::filesystem::path& directory);

// Returns a worker that plays both external systems in `directory`, which make_plant() has
// prepared. It reports each order that is lost or delivered twice.
std::unique_ptr<Worker> plant_files(Courier& courier, Evidence& evidence,
                                    const std::filesystem::path& directory);

}  // namespace mainstay::torture
