// The command-line options of one run of the load generator.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace mainstay::bench {

struct Options {
  std::vector<std::string>
      // Each is host:port. Client i starts at endpoint i modulo the number of endpoints.
      endpoints;
  std::string protocol = "mainstay";
  std::string path;   // The URL path to which the protocol "call" posts. The key replaces {} in it.
  std::string token;  // The API token for Mainstay.
  // The CA file that verifies Mainstay's certificates. If it is empty, plain HTTP is used.
  std::string ca;
  std::string values = "letters";         // "letters" or "orders"
  std::string idempotency_keys = "none";  // "none", "ordered" or "random"
  std::string operation = "write";        // "write", "read", "mixed" or "fill"
  double read_share = 0.2;                // The fraction of reads in the operation "mixed".
  std::size_t clients = 64;
  double seconds = 10;
  double warmup_seconds = 1;
  double rate = 0;  // The requests per second of all clients together. 0 selects a closed loop.
  // If set, a request counts when it was due in the measured period, even if its response arrives
  // later. The run then waits for the last of these responses.
  bool by_due = false;
  // If set, the clients share one schedule of requests, like a connection pool. A request fails if
  // it is still unsent a second after it was due, or if the server rejects it as busy.
  bool pool = false;
  std::size_t value_bytes = 256;
  std::uint64_t keys = 100'000;  // The number of keys. A fill writes each key once, in order.
  std::uint64_t seed = 1;
  // The next three options control how a client reacts when a node fails. By default, the client
  // waits for its node.
  std::uint32_t attempt_ms = 0;  // The timeout of one attempt. 0 disables the timeout.
  bool failover = false;         // After a failure, the client moves to the next endpoint.
  bool retry = false;            // The client retries a failed request until it succeeds.
  // The time between two lines of statistics. If it is 0, only the final line is printed.
  double interval_seconds = 0;
};

}  // namespace mainstay::bench
