// The main routine of mainstayd. It opens the store, starts the node and the HTTP server, waits for
// a signal, and then drains and stops the node.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "runtime/base/config/config.hpp"
#include "runtime/base/limits.hpp"
#include "runtime/net/http/static_files.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::daemon {

// File descriptors that are reserved for peers, adapters, LMDB, files and the log. Client
// connections may not use them.
inline constexpr std::uint64_t files_beside_clients = 256;

// Parameters that the configuration cannot change. A test daemon overrides them to simulate days
// within seconds, or to simulate hosts that differ.
struct Surroundings {
  std::string release;
  const sys::Clock* clock = &sys::system_clock();
  // Must be the same on every node of a cluster, or their records diverge.
  std::uint64_t retention_window_ms = limits::retention_window_ms;
  std::span<const http::StaticFile> console = {};  // The web console's files, if it has any.
  std::string configuration_file = {};             // Empty if the node was started without one.
};

// Runs the node until a signal stops it. Returns the exit code, which is 0 after a clean stop and 1
// if the node could not start.
// REQUIRES: take_signals() was called before any other thread was created.
int run(const config::Config& config, const Surroundings& surroundings);

// Tests this release on the copy of the data that the running node has prepared for an upgrade
// (runtime/replication/store/rehearsal.hpp). It runs as a separate process next to that node.
// Returns the exit code.
int rehearse(const config::Config& config, const Surroundings& surroundings);

}  // namespace mainstay::daemon
