// A client's call of a durable actor, and its reply. They travel from the API through the routers
// to the runner of the actor's shard.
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
  bool is_async = false;  // Store the message, and reply before its turn.
  // The router sets the rest, except for the caller.
  std::uint32_t within_ms = 0;
  std::uint32_t shard = 0;
  std::uint64_t id = 0;
  std::string caller = {};  // As record::encode_author() writes it, or empty if it is unknown.
  bool is_relayed = false;  // It travels through a third node.

  bool operator==(const ActorCall&) const = default;
};

struct ActorReply {
  // The error not_leader means that the shard does not run on the node and has not seen the call.
  std::optional<Errc> error;
  std::string text;         // The reply as JSON, or the error's message.
  bool has_failed = false;  // The error is a defect of the handler, and no refusal.
  bool is_replayed = false;
  std::uint64_t revision = 0;  // When the result was stored, or 0 if it was not.
  std::uint64_t id = 0;

  bool operator==(const ActorReply&) const = default;
};

}  // namespace mainstay::wire
