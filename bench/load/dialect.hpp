// Builds the HTTP/1.1 requests of the load generator. Each kind of server has its own Dialect,
// which defines the requests that write and read a key.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "bench/load/session.hpp"

namespace mainstay::bench {

// Only one thread uses a Dialect. Each request is a complete HTTP/1.1 message. Requests are
// prepared in advance where possible, because the generator shares the machine with the server.
class Dialect {
 public:
  virtual ~Dialect() = default;
  // If `idempotency_key` is empty, the request has no idempotency key.
  virtual std::string write_request(std::uint64_t key, std::string_view value,
                                    std::string_view idempotency_key) const = 0;
  virtual std::string read_request(std::uint64_t key) const = 0;
  // Returns a request that writes `count` keys, starting at `first`, each with a fresh value.
  // Returns an empty string if the server has no batch request.
  virtual std::string write_many_request(std::uint64_t first, std::uint64_t count,
                                         const NextValue& next_value) const;
  // Returns whether a read with this HTTP status has succeeded. A response that reports a missing
  // key counts as a success.
  virtual bool read_done(unsigned status) const = 0;
};

// Returns the dialect with this name, or null if the name is unknown:
//
//   "mainstay"  PUT and GET of /v1/collections/bench/records/{key}
//   "etcd"      POST to /v3/kv/put and /v3/kv/range of etcd's JSON gateway
//   "call"      POST to `path`, in which {} stands for the key
//
// `token` is the API token for Mainstay. It is empty if the cluster requires none.
std::unique_ptr<Dialect> make_dialect(std::string_view name, std::string_view host,
                                      std::string_view token, std::string_view path = {});

}  // namespace mainstay::bench
