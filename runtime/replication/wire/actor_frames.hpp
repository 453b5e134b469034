// A client's call of a durable actor, and its reply. The actors of one kind are divided into
// shards, and each shard runs on one node. A router on each node forwards the call to that node.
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
  // The router sets the next three fields. `within_ms` is the time left until the call's deadline,
  // and `id` matches the reply to the call.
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
  // True if the call was a retry, and this is the stored reply to the original call.
  bool is_replayed = false;
  // The revision at which the result was stored, or 0 if it was not stored.
  std::uint64_t revision = 0;
  // The `id` of the call.
  std::uint64_t id = 0;

  bool operator==(const ActorReply&) const = default;
};

}  // namespace mainstay::wire
