#include "actors/adapters/sql/sqlstate.hpp"

#include <array>

namespace mainstay::adapters::sql {

namespace {

using integration::Verdict;

// `silent` means that the server did not respond, and `ended` means that it closed the session.
// `busy` is any other temporary failure. `denied` is a lack of permission, `missing` an unknown
// object, and `refused` invalid data.
enum class Kind { silent, ended, busy, denied, missing, refused };

bool begins(std::string_view text, std::string_view start) {
  return text.substr(0, start.size()) == start;
}

struct SqlstateClass {
  std::string_view start;  // A prefix of the SQLSTATE. The first matching row applies.
  Kind kind;
};

constexpr std::array rows{
    SqlstateClass{"08", Kind::ended},    // Connection exception.
    SqlstateClass{"57P", Kind::ended},   // The server is shutting down, is starting or has crashed.
    SqlstateClass{"58", Kind::busy},     // System error, such as an I/O error on the server.
    SqlstateClass{"57014", Kind::busy},  // The statement_timeout expired.
    SqlstateClass{"25006",
                  Kind::busy},  // The server is read-only, as a standby is until promotion.
    SqlstateClass{"25P03", Kind::ended},   // The session was idle in a transaction for too long.
    SqlstateClass{"40", Kind::busy},       // Serialization failure or deadlock.
    SqlstateClass{"53", Kind::busy},       // Out of memory, disk space or connections.
    SqlstateClass{"55P03", Kind::busy},    // The lock_timeout expired.
    SqlstateClass{"55006", Kind::busy},    // The object is in use.
    SqlstateClass{"XX", Kind::busy},       // Internal error.
    SqlstateClass{"28", Kind::denied},     // Wrong user or password.
    SqlstateClass{"42501", Kind::denied},  // Insufficient privilege.
    SqlstateClass{"3D", Kind::missing},    // The database does not exist.
    SqlstateClass{"3F", Kind::missing},    // The schema does not exist.
    SqlstateClass{"42", Kind::missing},    // Unknown table or column, or a syntax error.
    SqlstateClass{"22", Kind::refused},    // A value is invalid for its column.
    SqlstateClass{"23", Kind::refused},    // Constraint violation.
    SqlstateClass{"P0",
                  Kind::refused},  // A trigger of the external system rejected the row with RAISE.
};

Kind kind_of(const SqlFailure& failure) {
  if (failure.sqlstate.empty()) return Kind::silent;
  for (const SqlstateClass& row : rows)
    if (begins(failure.sqlstate, row.start)) return row.kind;
  return Kind::refused;
}

}  // namespace

std::string to_string(const SqlFailure& failure) {
  std::string text = failure.message;
  while (!text.empty() && (text.back() == '\n' || text.back() == ' ')) text.pop_back();
  if (!failure.sqlstate.empty()) text += " (SQLSTATE " + failure.sqlstate + ")";
  return text;
}

Verdict verdict_of(const SqlFailure& failure, Stage stage) {
  switch (kind_of(failure)) {
    case Kind::silent:
    case Kind::ended:
      return stage == Stage::commit_sent ? Verdict::unknown : Verdict::transient;
    case Kind::busy:
      return Verdict::transient;
    case Kind::denied:
      // A failed login affects all outbound operations until an operator fixes it. It counts as
      // transient, so that no operation becomes a dead letter because of it.
      return begins(failure.sqlstate, "28") ? Verdict::transient : Verdict::refused;
    case Kind::missing:
      // Like a failed login, a missing database (class 3D) affects all operations and is transient.
      return begins(failure.sqlstate, "3D") ? Verdict::transient : Verdict::refused;
    case Kind::refused:
      return Verdict::refused;
  }
  return Verdict::refused;
}

Error error_of(const SqlFailure& failure) {
  switch (kind_of(failure)) {
    case Kind::silent:
      return {failure.timed_out ? Errc::deadline_exceeded : Errc::unavailable, to_string(failure)};
    case Kind::ended:
    case Kind::busy:
      return {Errc::unavailable, to_string(failure)};
    case Kind::denied:
      return {Errc::unauthorized, to_string(failure)};
    case Kind::missing:
    case Kind::refused:
      return {Errc::invalid_argument, to_string(failure)};
  }
  return {Errc::internal, to_string(failure)};
}

}  // namespace mainstay::adapters::sql
