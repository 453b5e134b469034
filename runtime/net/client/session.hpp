// A cluster client with failover. It tries the endpoints in turn until it gets a definite response
// or the deadline passes. Writes carry an idempotency key, so a retry never applies a write twice,
// even on another node. The command-line tool, `torture` and the benchmarks use it.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "runtime/base/result.hpp"
#include "runtime/net/client/leader_route.hpp"
#include "runtime/net/http/client.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::client {

struct Options {
  std::vector<config::Endpoint> endpoints = {};             // At least one is required.
  std::string token = {};                                   // Empty for no token.
  std::shared_ptr<const tls::ClientContext> tls = nullptr;  // Null for plain HTTP.
  // `home` is the index of the preferred endpoint. After another endpoint has responded in its
  // place, the session stays with that endpoint for `away_max`, and then returns to `home`.
  std::size_t home = 0;
  Millis away_max = std::chrono::hours{24};
  // Extra waiting time after the deadline. A node may respond just at the deadline, and the
  // response needs time to arrive.
  Millis answer_slack{250};
  // The longest pause between two rounds over all endpoints. The first pauses are shorter.
  Millis pause_max{500};
  // If true, a server-side error such as a full disk is retried like a `busy` response. If false,
  // it is returned as the final response.
  bool outlast_trouble = false;
  // If true, small writes to records go to the leader first, provided that it is one of the
  // endpoints. If the leader does not respond within `leader_attempt`, the session tries the
  // endpoints as usual. Later requests go to the node that responded, so that its status and local
  // reads include the write.
  bool leader_writes = false;
  Millis leader_attempt{300};
  // The path prefixes of gateways, such as "/mainstay", by "host:port".
  std::map<std::string, std::string> prefixes = {};
  // If a node rejects the token, seek() and ask() read a replacement from this file. May be empty.
  std::string token_file = {};
  // If true, the token is sent as plain HTTP only to loopback addresses. See check_endpoint().
  bool guards_token = false;
};

// Whether a request may be sent again when an earlier attempt may have been carried out.
enum class Repeat {
  always,       // For reads, and for writes with an idempotency key.
  unless_sent,  // For commands to the cluster. A lost response gives `outcome_unknown`.
};

// The time limits and the retry policy of one request.
struct Terms {
  Millis deadline{10'000};  // For all attempts together.
  // The time limit for one attempt if there are other endpoints to try.
  Millis attempt_max{3'000};
  Repeat repeat = Repeat::always;
};

struct Answer {
  http::Reply reply;
  std::size_t endpoint = 0;  // The index of the endpoint that responded.
};

using Pause = std::function<void(Millis)>;

// All member functions are thread-safe.
class Session {
 public:
  Session(Options options, const sys::Clock& clock, Pause pause);

  // Retries the call until it gets a definite response, whose status shows either that the request
  // was carried out or that it certainly was not.
  // Errors: `outcome_unknown` if the request may have been carried out, or may still be.
  // `unavailable`, `busy` or a similar code if no node carried it out. `unauthorized` if no
  // endpoint has a trusted certificate.
  Result<Answer> seek(const http::Call& call, const Terms& terms);
  // Like seek(), but converts a rejection to the error in its problem document.
  Result<http::Reply> ask(const http::Call& call, const Terms& terms);
  // Like ask(), but makes a single attempt at the given node.
  Result<http::Reply> ask_node(const config::Endpoint& endpoint, const http::Call& call,
                               Millis wait);

  // Sends one GET request to each target in parallel. Returns the replies, of any status, in the
  // order of the targets.
  std::vector<Result<http::Reply>> ask_each(
      const std::vector<std::pair<config::Endpoint, std::string>>& targets, Millis wait);

  // Makes one attempt at one endpoint without blocking, for load generators. `done` runs on the
  // HTTP client's thread.
  void send(const config::Endpoint& endpoint, http::Call call, Millis wait,
            http::Client::Done done);

  // Fails with `invalid_argument` if Options::guards_token forbids sending to this endpoint. Each
  // attempt there then fails in the same way, without a connection. send() reports that at once.
  Result<void> check_endpoint(const config::Endpoint& endpoint) const;

  const std::vector<config::Endpoint>& endpoints() const { return options_.endpoints; }

 private:
  Result<http::Reply> attempt(const config::Endpoint& endpoint, http::Call call, Millis wait);
  // Returns the call with the endpoint's path prefix, and with the deadline and authorization
  // headers.
  http::Call complete(const config::Endpoint& endpoint, http::Call call, Millis wait) const;
  std::string token() const;
  // Returns true if the token file holds a token other than `rejected`. Later requests then use
  // that token.
  bool renew_token(const std::string& rejected);
  // Tries the endpoints in turn until one gives a definite response. Sets `perhaps_done` if an
  // attempt without such a response may have been carried out.
  Result<Answer> try_endpoints(const http::Call& call, const Terms& terms, bool& perhaps_done);
  // Returns true if an error response is final, and false if the request should be retried.
  bool is_definite(const Error& error) const;
  // Returns true if the call may be sent to the leader first (Options::leader_writes).
  bool may_route(const http::Call& call, const Terms& terms) const;
  // Sends a write to the endpoint that is believed to be the leader. Returns nullopt if the caller
  // should try the endpoints as usual. Sets `perhaps_done` if the write may have been applied
  // although no definite response arrived.
  std::optional<Answer> try_leader(const http::Call& call, const Terms& terms, bool& perhaps_done);
  // Records in `route_` which node responded at this endpoint, and which node it named as the
  // leader.
  void learn_leader(std::size_t endpoint, const http::Reply& reply);
  // Makes `endpoint` the first choice for later requests.
  void stay_at(std::size_t endpoint);

  const Options options_;
  const sys::Clock& clock_;
  const Pause pause_;
  http::Client client_;
  std::atomic<std::size_t> first_;  // The index of the endpoint that is tried first.
  // When `first_` last moved to another endpoint. Options::away_max counts from this time.
  std::atomic<MonotonicTime> away_since_{MonotonicTime{}};
  LeaderRoute route_;
  mutable std::mutex token_mutex_;
  std::string token_ = options_.token;
};

// Converts the problem document in a reply to an Error.
Error problem_of(const http::Reply& reply);

}  // namespace mainstay::client
