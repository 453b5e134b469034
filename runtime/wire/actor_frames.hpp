// A client's call of a durable actor, and its reply. The call travels from the API through the
// routers to the runner of the actor's shard.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "runtime/base/result.hpp"

namespace mainstay::wire {

struct ActorCall {
  std::string kind;
  std::string key;
  std::string method;
  std::string operation;  // The idempotency key.
  std::string body;       // JSON text.
  // If true, the reply is sent once the message is stored, before the actor handles it.
  bool is_async = false;
  // The router sets the remaining fields, except for `caller`.
  std::uint32_t within_ms = 0;
  std::uint32_t shard = 0;
  std::uint64_t id = 0;
  // The caller in the format of record::encode_author(), or empty if unknown.
  std::string caller = {};
  bool is_relayed = false;  // True if the call travels through a third node.

  bool operator==(const ActorCall&) const = default;
};

struct ActorReply {
  // The error `not_leader` means that the shard does not run on that node, and has not seen the
  // call.
  std::optional<Errc> error;
  std::string text;  // The reply as JSON, or the error's message.
  // True if the error is a failure of the handler, not a deliberate rejection.
  bool has_failed = false;
  bool is_replayed = false;
  // The revision at which the result was stored, or 0 if it was not stored.
  std::uint64_t revision = 0;
  std::uint64_t id = 0;

  bool operator==(const ActorReply&) const = default;
};

}  // namespace mainstay::wire
