// Result<T> holds either a value or an Error. Use it for all failures with an external cause, such
// as I/O or invalid input. Use ASSERT for programming errors.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "runtime/base/assert.hpp"

namespace mainstay {

// The error codes. The table in errc.def defines them.
enum class Errc {
#define X(name, status, exit_code, title) name,
#include "runtime/base/errc.def"
#undef X
};

// Returns the stable name of an error code, such as "not_found". Problem types in HTTP responses,
// log lines and tests use this name.
std::string_view to_string(Errc code);
// Returns the error code with this name, or nullopt if this release has no such code. Error codes
// are always stored and sent by name, never by number.
std::optional<Errc> errc_of(std::string_view name);
std::string_view title_of(Errc code);
int http_status_of(Errc code);
int exit_code_of(Errc code);

// An error has a code for programs and a message for people. The message should state what failed,
// where it failed and what to do.
struct Error {
  Errc code = Errc::internal;
  std::string message;

  bool operator==(const Error&) const = default;
};

// Returns a text such as "not_found: collection 'orders' holds no record 'A-1'".
std::string to_string(const Error& error);

using Failure = std::unexpected<Error>;

// Creates an error that converts to any Result, for example:
//
//   return fail(Errc::not_found, "collection 'orders' holds no record 'A-1'");
inline Failure fail(Errc code, std::string message) {
  return Failure{Error{code, std::move(message)}};
}

// Result crosses the interface of adapter libraries, so its layout must not change.
template <class T>
class [[nodiscard]] Result : public std::expected<T, Error> {
 public:
  using std::expected<T, Error>::expected;
};

template <>
class [[nodiscard]] Result<void> : public std::expected<void, Error> {
 public:
  using std::expected<void, Error>::expected;
};

}  // namespace mainstay

// Evaluates `expression`, a Result<void>. If it failed, the enclosing function returns its error.
#define TRY(expression)                                                           \
  do {                                                                            \
    auto try_result_ = (expression);                                              \
    if (!try_result_) return ::mainstay::Failure{std::move(try_result_).error()}; \
  } while (false)

#define MAINSTAY_CONCAT_(a, b) a##b
#define MAINSTAY_CONCAT(a, b) MAINSTAY_CONCAT_(a, b)
#define MAINSTAY_TRY_ASSIGN_(name, declaration, expression)       \
  auto name = (expression);                                       \
  if (!name) return ::mainstay::Failure{std::move(name).error()}; \
  declaration = std::move(*name)
// TRY_ASSIGN(auto file, fs.open(path)) declares `file` and moves the result's value into it. If the
// expression failed, the enclosing function returns its error.
#define TRY_ASSIGN(declaration, expression) \
  MAINSTAY_TRY_ASSIGN_(MAINSTAY_CONCAT(try_value_, __LINE__), declaration, expression)
