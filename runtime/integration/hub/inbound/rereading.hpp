// Keeps a message from undoing a later change when the hub has no proof of having read it. The
// proof is missing if a lost cluster or region read the message, or if an earlier release forgot
// it. The record and its history then decide, and a person decides if they cannot. Pure.
#pragma once

#include <string>

#include "runtime/integration/hub/inbound/late_messages.hpp"

namespace mainstay::integration {

struct RereadUpdate {
  const Incoming& incoming;
  const InboxRow& message;
  const MappedRecord& mapped;  // Its value is not used.
  const json::Value& result;   // The record without its new origin, or null for a deletion.
  bool was_read = false;       // The hub knows the message, and processes it all the same.
};

bool has_higher_sequence(const RereadUpdate& update, const json::Value& stored);
// Whether `result` lacks something that the change from `before` to `after` has brought.
bool undoes(const json::Value& result, const json::Value& before, const json::Value& after);

// The outcome is apply, skip or park. REQUIRES: the update changes the record.
LateDecision decide_reread(const record::StateReader& view, const RereadUpdate& update);

}  // namespace mainstay::integration
