#include "actors/adapters/sql/sqlstate.hpp"

#include <algorithm>
#include <array>

namespace mainstay::adapters::sql {

namespace {

using integration::Verdict;

struct SqlstateClass {
  std::string_view start;  // A prefix of the SQLSTATE. The first matching row applies.
  Errc code;
  Verdict verdict;  // `unknown` means that the session has ended, perhaps after a COMMIT.
};

constexpr std::array sqlstate_classes{
    // Connection exception.
    SqlstateClass{"08", Errc::unavailable, Verdict::unknown},
    // The server is shutting down, is starting or has crashed.
    SqlstateClass{"57P", Errc::unavailable, Verdict::unknown},
    // The session was idle in a transaction for too long.
    SqlstateClass{"25P03", Errc::unavailable, Verdict::unknown},
    // System error, such as an I/O error on the server.
    SqlstateClass{"58", Errc::unavailable, Verdict::transient},
    // The statement_timeout expired.
    SqlstateClass{"57014", Errc::unavailable, Verdict::transient},
    // The server is read-only, as a standby is until promotion.
    SqlstateClass{"25006", Errc::unavailable, Verdict::transient},
    // Serialization failure or deadlock.
    SqlstateClass{"40", Errc::unavailable, Verdict::transient},
    // Out of memory, disk space or connections.
    SqlstateClass{"53", Errc::unavailable, Verdict::transient},
    // The lock_timeout expired.
    SqlstateClass{"55P03", Errc::unavailable, Verdict::transient},
    // The object is in use.
    SqlstateClass{"55006", Errc::unavailable, Verdict::transient},
    // Internal error.
    SqlstateClass{"XX", Errc::unavailable, Verdict::transient},
    // A failed login or a missing database affects all outbound operations until an operator fixes
    // it. Both count as transient, so that no operation becomes a dead letter because of them.
    SqlstateClass{"28", Errc::unauthorized, Verdict::transient},
    SqlstateClass{"3D", Errc::invalid_argument, Verdict::transient},
    // Insufficient privilege.
    SqlstateClass{"42501", Errc::unauthorized, Verdict::refused},
    // Any other failure, such as an unknown table, an invalid value or a violated constraint.
    SqlstateClass{"", Errc::invalid_argument, Verdict::refused},
};

SqlstateClass class_of(const SqlFailure& failure) {
  if (failure.sqlstate.empty())
    return {"", failure.timed_out ? Errc::deadline_exceeded : Errc::unavailable, Verdict::unknown};
  return *std::ranges::find_if(sqlstate_classes, [&failure](const SqlstateClass& row) {
    return failure.sqlstate.starts_with(row.start);
  });
}

}  // namespace

std::string to_string(const SqlFailure& failure) {
  std::string text = failure.message;
  while (!text.empty() && (text.back() == '\n' || text.back() == ' ')) text.pop_back();
  if (!failure.sqlstate.empty()) text += " (SQLSTATE " + failure.sqlstate + ")";
  return text;
}

Verdict verdict_of(const SqlFailure& failure, Stage stage) {
  const Verdict verdict = class_of(failure).verdict;
  return verdict == Verdict::unknown && stage == Stage::before_commit ? Verdict::transient
                                                                      : verdict;
}

Error error_of(const SqlFailure& failure) {
  return {class_of(failure).code, to_string(failure)};
}

}  // namespace mainstay::adapters::sql
