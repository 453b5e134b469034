// Prevents a message from undoing a later change when the hub cannot tell whether it has read that
// message before. There are two such cases:
// - A "recovered" message may have been read by a cluster or region that was then lost in a restore
//   or a take-over.
// - A "forgotten" message may have been read by an earlier release, which kept no trace of expired
//   messages.
//
// The record and its history then decide. If they are inconclusive, the message becomes a dead
// letter ("is parked") for an operator. The functions only read the view.
#pragma once

#include <string>

#include "runtime/integration/hub/inbound/late_messages.hpp"

namespace mainstay::integration {

struct RereadUpdate {
  const Incoming& incoming;
  const InboxRow& message;
  const MappedRecord& mapped;  // Its `value` is not used.
  // The updated record before its origin is set, or null for a deletion.
  const json::Value& result;
  bool was_read = false;       // Whether it is a known message that is processed again anyway.
  bool has_own_table = false;  // Whether the adapter `reads_types_apart`.
};

// Returns whether the sender's counter or timestamp (the sequence) shows that the update is newer
// than `stored`.
bool has_higher_sequence(const RereadUpdate& update, const json::Value& stored);
// Returns whether `result` would revert any part of the change from `before` to `after`.
bool undoes(const json::Value& result, const json::Value& before, const json::Value& after);

// Decides whether to apply the update, skip it or create a dead letter. The update must be one that
// changes the record.
LateDecision decide_reread(const record::StateReader& view, const RereadUpdate& update);

}  // namespace mainstay::integration
