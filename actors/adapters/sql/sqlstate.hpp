// Classifies failed SQL statements by their SQLSTATE (PostgreSQL 15 manual, appendix A), so that
// the hub can decide whether to retry. This code does no I/O.
#pragma once

#include <string>
#include <string_view>

#include "runtime/base/result.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters::sql {

// The reason why a statement failed.
struct SqlFailure {
  std::string sqlstate;  // Empty if the server did not respond.
  std::string message;
  bool timed_out = false;  // True if the adapter's own deadline passed without a response.
};

// Returns the message and its SQLSTATE, for display.
std::string to_string(const SqlFailure& failure);

// How far a transaction had progressed when it failed.
enum class Stage {
  before_commit,  // COMMIT was not sent, so the server rolls the transaction back.
  commit_sent,    // COMMIT was sent. Without a response, the outcome is unknown.
};

// Returns how the hub treats an outbound operation that failed in this way. It retries it
// (`transient`), first looks up whether it happened (`unknown`), or makes it a dead letter
// (`refused`).
integration::Verdict verdict_of(const SqlFailure& failure, Stage stage);

// Converts the failure of a read to an Error. The codes unavailable and deadline_exceeded mean that
// a later retry may succeed. The codes unauthorized and invalid_argument need an operator.
Error error_of(const SqlFailure& failure);

}  // namespace mainstay::adapters::sql
