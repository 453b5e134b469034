// Handles fatal storage errors, such as corrupted data or a failed write, by stopping the process
// (P7 in docs/guarantees.md). The simulator replaces the handler, to stop only the simulated node.
#pragma once

#include <filesystem>
#include <functional>

#include "runtime/base/result.hpp"

namespace mainstay::store {

// A handler must not return. It ends the process or throws.
using FatalHandler = std::function<void(const Error&)>;

// The exit code if the stored data is intact, but only a later release can use it.
inline constexpr int later_release_needed = 76;

// This file in the data directory describes the corruption that stopped the last process.
inline constexpr const char* damage_note_name = "damaged.txt";

// Returns a handler that logs the error and ends the process immediately, without running
// destructors. If `data_directory` is given, it also records corruption there for the next start.
FatalHandler stop_process(std::filesystem::path data_directory = {});

}  // namespace mainstay::store
