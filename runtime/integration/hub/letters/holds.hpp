// Holds a message or an operation until the definition declares a fact that only the user knows,
// such as the time zone of a column.
//
// The held work is an ordinary dead letter with two more fields. `missing` names the setting, and
// `definition` is the hash of the definition that lacked it. Later work with the same ordering key
// waits behind it. A worker that starts with another definition retries the dead letter
// (resume_held() in letter_replay.hpp), and holds it again if the setting is still missing. Unlike
// an operator's replay, that retry approves nothing. Release 0.9 ignores both fields.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "runtime/base/json.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::integration {

struct MissingFact {
  // The setting's path in the definition, such as "effects.settle" or
  // "source.types.order.vanished". `mainstay doctor` reports one finding for each path.
  std::string setting;
  std::string reason;  // What has happened, and the line to add.
};

// An additional base class for an adapter whose inbound messages can need a declaration.
class HoldsMessages {
 public:
  virtual ~HoldsMessages() = default;
  // Returns the fact that the settings lack for this message. The hub calls it before decode(),
  // also for a dead letter, so the answer must depend only on the message and the settings.
  virtual std::optional<MissingFact> missing_for(const RawMessage& message) const = 0;
};

inline constexpr const char* missing_setting_member = "mainstay_missing";

// Returns the result with which Adapter::apply() holds an operation that has had no effect.
inline EffectResult held_for(MissingFact fact) {
  json::Value receipt = json::Value::object();
  receipt.set(missing_setting_member, json::Value::string(std::move(fact.setting)));
  return {Verdict::refused, std::move(receipt), std::move(fact.reason)};
}

// Returns the setting that held_for() has named, or "".
inline std::string missing_setting_of(const EffectResult& result) {
  return text_of(result.receipt, missing_setting_member);
}

}  // namespace mainstay::integration
