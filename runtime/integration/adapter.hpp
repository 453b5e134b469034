// The interface for writing an adapter. An adapter reads from and writes to one external system,
// such as an ERP, MES, WMS, folder or message broker. The integration hub handles the rest: read
// positions, deduplication, ordering per key, retries, the circuit breaker, dead letters and
// reconciliation. See docs/writing-an-adapter.md, and extended_adapter.hpp for optional abilities.
//
// The hub creates a separate Adapter object for each worker (the source, each delivery worker, and
// reconciliation). The worker owns the object, and only its thread calls it. An adapter's functions
// may block for up to the configured timeouts.
//
// An adapter may be killed at any moment. It must keep durable state in its read position or in the
// external system, never in the object.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/base/time.hpp"

namespace mainstay::integration {

// --- Inbound: messages from the external system ---

// One message from the external system, as it arrived. A message is identified by its `type`, `id`,
// `version` and topic (see set_topic). The hub drops a message whose identity it has already seen.
// `id` is the external system's name for the object, such as "sale.sale,17" or "orders.csv#4".
struct RawMessage {
  std::string id;
  // The object's version, such as a token, an LSN, a control number or a hash. It is "" if the ID
  // alone identifies the message.
  std::string version;
  // Selects the mapping. The adapter defines the types, such as "order" or "shipment".
  std::string type;
  // The ordering key. Messages with the same key are processed in order, so each waits for the
  // earlier ones. If it is "", the ID is used.
  std::string subject;
  std::string content_type = "application/json";
  std::string body;
};

// Returns a version for an object that has no version of its own and is read in its current state.
// The version is a hash of `content`.
//
// A message with such a version is a duplicate only if the object's previous message had the same
// state. For example, "blocked", "free" and "blocked" again count as three messages. Do not use it
// if old messages can be redelivered late.
std::string state_version(std::string_view content);
bool is_state_version(std::string_view version);

// RawMessage has no fields for the topic and for the mark "version covers content". The functions
// below store both as parameters in `content_type`, so set `content_type` before you call
// set_topic() or set_version_covers_content().

// Names the topic, queue or other channel on which the message arrived. Use it if IDs are unique
// only within a channel. Mappings read the topic with {"$context": "topic"}.
// REQUIRES: `topic` is UTF-8.
void set_topic(RawMessage& message, std::string_view topic);
// Returns "" if no topic was set.
std::string topic_in(std::string_view content_type);

// Declares that the ID and the version fully identify the message's content. If a known message
// arrives with a different body, for example with a later timestamp, the hub then treats it as a
// duplicate instead of a conflict.
void set_version_covers_content(RawMessage& message);
bool version_covers_content(const RawMessage& message);

// The result of one fetch. The next fetch continues at `position`. The hub commits the position
// together with the messages, never before them. If `more` is set, the hub fetches again
// immediately.
struct Page {
  std::vector<RawMessage> messages;
  std::string position;
  bool more = false;
};

// A range of past data that a backfill reads again while normal fetching continues. The adapter
// defines the meaning of the type and the format of the bounds, such as "2026-01-01" or "1000".
struct Range {
  std::string type;
  std::string from;
  std::string to;
};

// --- Outbound: operations for the external system ---

// An Effect is one outbound operation, which should take effect exactly once in the external
// system. `key` is deterministic. The same operation always has the same key, regardless of which
// node creates it and how often.
struct Effect {
  std::string key;   // For example, "shipment/S-17/2".
  std::string type;  // The type that the mapping assigned, such as "shipment".
  // The ordering key. Operations with the same key are delivered in order, one at a time.
  std::string subject;
  json::Value document;  // The output of the mapping.
  std::uint32_t attempt = 1;
};

// The outcome of a call to the external system. Only after `unknown` and `done` may the external
// system have changed.
enum class Verdict : std::uint8_t {
  done,  // The operation succeeded, and EffectResult::receipt is the proof.
  // The operation certainly did not happen, but a retry may succeed (connection refused, HTTP 429).
  transient,
  unknown,  // The operation may have happened (timeout after sending, broken connection, HTTP 5xx).
  // The external system was not in the expected state. The state must be read again before a retry.
  conflict,
  // The external system understood the operation and rejected it. An operator must decide what to
  // do.
  refused,
  unparsable,  // The response could not be understood. An operator must investigate.
};
std::string_view to_string(Verdict verdict);
std::optional<Verdict> verdict_of(std::string_view name);

struct EffectResult {
  Verdict verdict = Verdict::done;
  json::Value receipt;  // For `done`, the ID, number or version that the external system assigned.
  std::string detail;   // For other verdicts, a human-readable explanation.

  static EffectResult done(json::Value receipt = {}) {
    return {Verdict::done, std::move(receipt), {}};
  }
  static EffectResult failed(Verdict verdict, std::string detail) {
    return {verdict, {}, std::move(detail)};
  }
};

// Marks a `transient` or `unknown` result with a pause that the external system requested, as with
// Retry-After. The hub makes no calls to that system during the pause, which is limited to one day.
EffectResult asked_to_wait(EffectResult result, Millis pause);
std::optional<Millis> wait_asked_by(const EffectResult& result);

// Marks a result to show that the external system already has an operation with this key, but with
// different content. This can happen after a restore. A key may end with a revision number, as in
// "shipment/S-17/2", and the restored cluster may reuse a number that it had sent before the
// restore. In that case, the hub sends the operation again with the next number.
EffectResult known_otherwise(EffectResult result);
bool is_known_otherwise(const EffectResult& result);

// --- Reading the external system for reconciliation ---

// The current state of one object, read directly from the external system.
struct Observed {
  std::string id;
  json::Value document;
};
struct ObservedPage {
  std::vector<Observed> items;
  std::string next;  // The cursor of the next page, or "" if this is the last page.
};

// The basic properties of an adapter. They must not change.
struct AdapterTraits {
  // The adapter fetches inbound messages.
  bool has_source = false;
  // The adapter delivers outbound operations.
  bool has_effects = false;
  // The external system ignores a second operation with the same key, for example because of a
  // unique index or a file name. The hub can then retry without calling lookup() first.
  bool idempotent = false;
  // Set this if apply() makes several calls to the external system. Each call must begin within
  // `call_timeout` of the start of apply(), and the last call may take another `call_timeout`.
  // After a failover, the hub allows for that longer time before it assumes that the old node's
  // calls have ended.
  bool several_calls = false;
};

// The base class of all adapters. Only traits() and decode() must be implemented. By default,
// acknowledge() does nothing, and the other functions report that they are unsupported.
class Adapter {
 public:
  virtual ~Adapter() = default;

  virtual AdapterTraits traits() const = 0;

  // Returns at most `messages_max` messages that follow `position`, which is "" for the first
  // fetch. Return an empty page if there are none, because the hub waits in wait_for_news(). A
  // repeated fetch with the same position must return all unacknowledged messages again.
  //
  // Errors: unavailable and deadline_exceeded make the hub retry later. unauthorized and
  // invalid_argument are shown to the operator.
  virtual Result<Page> fetch(const std::string& position, std::size_t messages_max);

  // Waits at most `longest` for a notification from the external system. Returns true if messages
  // may have arrived since the last fetch. The hub calls this when it is idle. It still fetches
  // once per poll period, because notifications may be lost or spurious.
  //
  // Errors: unsupported if the external system sends no notifications. unavailable if notifications
  // cannot be received. In that case the hub fetches immediately, and the fetch reports the cause.
  virtual Result<bool> wait_for_news(Millis longest);

  // Splits a message into JSON documents, which go to the mapping for the message's type. It must
  // have no side effects. Errors: invalid_argument if the message cannot be parsed. The unchanged
  // message then becomes a dead letter.
  virtual Result<std::vector<json::Value>> decode(const RawMessage& message) = 0;

  // Reports that all messages up to `position` are committed. The adapter can then archive files,
  // delete outbox rows or acknowledge messages. The call may be repeated or skipped. After an
  // error, the hub logs it and calls again with a later position.
  virtual Result<void> acknowledge(const std::string& position);

  // Performs an outbound operation. The hub commits its intent to do so before the call, and
  // commits the receipt after the call.
  virtual EffectResult apply(const Effect& effect);

  // Checks whether the operation with this key has already happened. The hub calls this when the
  // outcome of an earlier call is unknown. Returns the receipt if it has happened. Returns nullopt
  // if it has not happened and no longer can, because all timeouts have expired. After an error,
  // the hub tries again later.
  virtual Result<std::optional<json::Value>> lookup(const Effect& effect);

  // Sends a harmless request to check that the external system could accept outbound operations.
  // The hub uses it for heartbeats, which are regular test messages through the adapter.
  //
  // Errors: unsupported if there is no such request. A heartbeat then tests only the path up to the
  // delivery worker. Any other error means that the external system is unreachable, and counts as a
  // failed call.
  virtual Result<void> probe();

  // Works like fetch(), but reads a range of past data. `position` is "" at first, and then the
  // position from the previous page.
  virtual Result<Page> backfill(const Range& range, const std::string& position,
                                std::size_t messages_max);

  // Returns one page of the external system's objects of this kind, for comparison with the
  // records. Together, the pages must contain each object exactly once, in any order. `after` is ""
  // at first, and then `next` from the previous page.
  virtual Result<ObservedPage> observe(const std::string& kind, const std::string& after);
};

// The configuration from an adapter's definition file. The adapter's factory receives it.
struct AdapterContext {
  std::string name;             // The name of this adapter instance, such as "erp".
  json::Value settings;         // The table [settings] of the definition.
  Millis call_timeout{10'000};  // No call to the external system may take longer than this.
  // The directory of the definition file. Relative paths are resolved against it.
  std::string directory;
};

// Creates an adapter. Errors: invalid_argument, with a message that names the setting and the
// expected value.
using AdapterFactory = std::function<Result<std::unique_ptr<Adapter>>(const AdapterContext&)>;

// Returns what an adapter with these [settings] can do (capabilities.hpp). It must have no side
// effects, and must accept invalid settings, which the factory reports later.
struct Capabilities;
using DescribeAdapter = std::function<Capabilities(const json::Value& settings)>;

// The registry of the adapter kinds that this process can create. It is filled at startup and is
// constant afterwards.
class AdapterKinds {
 public:
  void add(std::string kind, AdapterFactory factory) {
    factories_.insert_or_assign(std::move(kind), std::move(factory));
  }
  void add(std::string kind, AdapterFactory factory, DescribeAdapter describe);
  // Returns the defaults for a kind that is unknown, or was added without `describe`.
  Capabilities capabilities_of(std::string_view kind, const json::Value& settings) const;
  // Errors: not_found, with a message that lists the available kinds, or the factory's error.
  Result<std::unique_ptr<Adapter>> make(std::string_view kind, const AdapterContext& context) const;
  std::vector<std::string> names() const;

 private:
  std::map<std::string, AdapterFactory, std::less<>> factories_;
};

// A shared library of adapters uses MAINSTAY_ADAPTERS to define the C function that registers its
// kinds. A node loads the libraries that were compiled with these interface versions, and with
// those between them.
inline constexpr std::uint32_t adapter_interface_version = 3;
inline constexpr std::uint32_t adapter_interface_version_min = 2;
using AddAdapters = void (*)(AdapterKinds& kinds);

}  // namespace mainstay::integration

#define MAINSTAY_ADAPTERS(kinds)                                                \
  extern "C" __attribute__((visibility("default")))                             \
  const std::uint32_t mainstay_adapter_interface =                              \
      ::mainstay::integration::adapter_interface_version;                       \
  extern "C" __attribute__((visibility("default"))) void mainstay_add_adapters( \
      ::mainstay::integration::AdapterKinds& kinds)
