// The HTTP client of the torture test's load. It fails over between nodes like any other client,
// but prefers its own home node and gives up on a slow node quickly. It records its requests in the
// Timeline.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/base/json_members.hpp"
#include "runtime/lab/torture/timeline.hpp"
#include "runtime/net/client/session.hpp"

namespace mainstay::torture {

// The response to a request.
struct Answer {
  // The HTTP status, or 0 if there was no definite response. The request may then have been
  // applied, or may still be applied later.
  int status = 0;
  std::string body;
  std::uint64_t version = 0;   // The record's version from the ETag header, or 0.
  std::uint64_t revision = 0;  // The revision of the commit, or 0.
  // The start and end times in nanoseconds, on the monotonic clock that all clients share.
  std::uint64_t began = 0;
  std::uint64_t ended = 0;
  std::uint32_t node = 0;  // The node that responded.

  bool good() const { return status >= 200 && status < 300; }
};

// A request.
struct Ask {
  http::Method method = http::Method::get;
  std::string target;
  std::string body = {};
  std::string operation = {};  // The idempotency key of a write.
  std::vector<std::pair<std::string, std::string>> headers = {};
};

// Sends requests to the cluster under test. Thread-safe.
class Courier {
 public:
  // `home` is the index in `endpoints` of the node to try first.
  Courier(std::vector<config::Endpoint> endpoints, std::size_t home, Timeline& timeline);

  std::uint32_t nodes() const { return static_cast<std::uint32_t>(session_.endpoints().size()); }

  // Sends the request, with retries, and records it in the timeline. Blocks for at most `patience`.
  Answer ask(const Ask& ask, Millis patience = Millis{10'000});
  // Like ask(), but does not record the request. The checks use this for their own requests.
  Answer ask_quietly(const Ask& ask, Millis patience = Millis{10'000});
  // Records a request in the timeline that was sent with ask_quietly().
  void count(const Ask& ask, const Answer& answer);
  // Sends the request once to one node, without retries. Nodes are numbered from 1.
  Answer ask_node(std::uint32_t node, const Ask& ask, Millis wait = Millis{1000});

  // The outcome of a write. `never` means that it was not applied and no longer can be.
  enum class Fate : std::uint8_t { committed, refused, never, unknown };
  // Determines the outcome of a write that got no response. It fences the write, so that it cannot
  // be applied later. It waits at most `patience` for the cluster to have a quorum.
  Fate settle(const std::string& operation, Millis patience = Millis{60'000});

 private:
  Timeline& timeline_;
  client::Session session_;
};

// Calls `take` for each item of the array `member` on every page of a list. `target` must have a
// query. Returns false if a page is missing.
bool for_each_listed(const std::function<Answer(const Ask&)>& ask, const std::string& target,
                     std::string_view member, const std::function<void(const json::Value&)>& take);

// Parses a signed integer. Returns 0 if the text is not a number.
std::int64_t signed_in(std::string_view text);
// Parses a body as a JSON object. Returns an empty object if it is not one.
json::Value object_in(const std::string& body);

}  // namespace mainstay::torture
