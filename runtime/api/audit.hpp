// The audit log. Every administrative call is recorded as a record in the collection _audit and as
// a line in the node's log.
#pragma once

#include <functional>
#include <string>

#include "runtime/api/context.hpp"
#include "runtime/api/writing.hpp"

namespace mainstay::api {

struct AuditEntry {
  std::string what;     // The action, such as "declare collection".
  std::string target;   // The object of the action, such as "orders".
  std::string outcome;  // "done", "asked" (requested), or the error.
  // The call's idempotency key, or "" if it has none. With a key, each outcome is recorded only
  // once, however often the call is retried.
  std::string operation;
  // The name of a revoked token, whose ID is the target. It is a field of its own, because an
  // erasure finds the revoked tokens by the target.
  std::string name = {};
};

// Returns the outcome's text for the audit log, or "" if the write changed nothing and needs no
// entry. A retry that returns a stored outcome does get a text, because the first attempt may have
// ended before its audit entry was written.
std::string outcome_text(const Result<record::Outcome>& outcome);

// The number of days for which audit entries are kept.
inline constexpr std::uint64_t audit_days = 400;
// Writes the entry and then calls `then`, even if the record could not be stored. The line in the
// node's log is always written. Any thread may call it. Each call also deletes a few entries that
// are older than `audit_days`.
void write_audit(const CallPtr& call, const AuditEntry& entry, std::function<void()> then);

// Returns a callback for submit() that writes the outcome to the audit log before the client gets
// its response.
Afterwards audited(const CallPtr& call, std::string what, std::string target,
                   std::string name = {});

}  // namespace mainstay::api
