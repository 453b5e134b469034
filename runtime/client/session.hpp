// Asks a cluster through whichever of its nodes answers: tries the endpoints in turn until there is
// a definite answer or the deadline passes. Writes carry an operation id, so sending one again,
// even to another node, never does it twice. For the tool, `torture` and benchmarks.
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
#include "runtime/client/leader_route.hpp"
#include "runtime/http/client.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::client {

struct Options {
  std::vector<config::Endpoint> endpoints = {};             // one at least
  std::string token = {};                                   // "" none
  std::shared_ptr<const tls::ClientContext> tls = nullptr;  // null: plain HTTP
  // The place of the endpoint that is asked first, and for how long another one is that answered in
  // its stead.
  std::size_t home = 0;
  Millis away_max = std::chrono::hours{24};
  // The node answers at its deadline; its answer needs a moment to come back.
  Millis answer_slack{250};
  // Between two rounds of all endpoints, which follow faster at first.
  Millis pause_max{500};
  // Whether a node's own trouble, such as a full disk, is waited out as that of a busy one is; else
  // it is an answer.
  bool outlast_trouble = false;
  // Whether small writes to records go to the leader first, if it is one of the endpoints. If it
  // has not responded within `leader_attempt`, the write takes its usual course. Later requests go
  // to the node that responded, so that its status and local reads include the write.
  bool leader_writes = false;
  Millis leader_attempt{300};
  // The path prefixes of gateways, such as "/mainstay", by "host:port".
  std::map<std::string, std::string> prefixes = {};
  // If a node rejects the token, seek() and ask() look for a new one in this file. May be empty.
  std::string token_file = {};
};

// Whether a request may be sent again after it may have been carried out.
enum class Repeat {
  always,       // reads, and writes under an operation id
  unless_sent,  // commands to the cluster: an answer that is lost is outcome_unknown
};

// Of one question.
struct Terms {
  Millis deadline{10'000};  // of all attempts together
  // A node that hangs gets this at most while there are others to turn to.
  Millis attempt_max{3'000};
  Repeat repeat = Repeat::always;
};

struct Answer {
  http::Reply reply;
  std::size_t endpoint = 0;  // the place of the one that gave it
};

using Pause = std::function<void(Millis)>;

// Thread-safe.
class Session {
 public:
  Session(Options options, const sys::Clock& clock, Pause pause);

  // A definite answer: by its status it is done, or it surely is not. Errors: outcome_unknown, when
  // it may be done, now or later; unavailable, busy and their like, when nobody did it;
  // unauthorized, when no endpoint has a certificate to trust.
  Result<Answer> seek(const http::Call& call, const Terms& terms);
  // The same, but what was refused is the error that the problem document tells.
  Result<http::Reply> ask(const http::Call& call, const Terms& terms);
  // The same of this one node, in one attempt.
  Result<http::Reply> ask_node(const config::Endpoint& endpoint, const http::Call& call,
                               Millis wait);

  // One attempt at each of these, at once; replies of any status, in their order.
  std::vector<Result<http::Reply>> ask_each(
      const std::vector<std::pair<config::Endpoint, std::string>>& targets, Millis wait);

  // One attempt at one endpoint, `done` on the client's thread: for loads that are not waited for.
  void send(const config::Endpoint& endpoint, http::Call call, Millis wait,
            http::Client::Done done);

  const std::vector<config::Endpoint>& endpoints() const { return options_.endpoints; }

 private:
  Result<http::Reply> attempt(const config::Endpoint& endpoint, http::Call call, Millis wait);
  // With what every request says of itself.
  http::Call complete(const config::Endpoint& endpoint, http::Call call, Millis wait) const;
  std::string token() const;
  // True if the token file holds another token than `rejected`. Later requests then use it.
  bool renew_token(const std::string& rejected);
  Result<Answer> try_endpoints(const http::Call& call, const Terms& terms, bool& perhaps_done);
  bool is_definite(const Error& error) const;
  bool may_route(const http::Call& call, const Terms& terms) const;
  // Sets `perhaps_done` if the write may have been applied although there is no answer.
  std::optional<Answer> try_leader(const http::Call& call, const Terms& terms, bool& perhaps_done);
  void learn_leader(std::size_t endpoint, const http::Reply& reply);
  void stay_at(std::size_t endpoint);

  const Options options_;
  const sys::Clock& clock_;
  const Pause pause_;
  http::Client client_;
  std::atomic<std::size_t> first_;  // the place of the endpoint that is asked first
  std::atomic<MonotonicTime> away_since_{MonotonicTime{}};
  LeaderRoute route_;
  mutable std::mutex token_mutex_;
  std::string token_ = options_.token;
};

// The problem document of a reply as an Error.
Error problem_of(const http::Reply& reply);

}  // namespace mainstay::client
