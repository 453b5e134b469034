// Estimates the cost of schema checks, so that an expensive command can be rejected before it
// enters the log.
#pragma once

#include <cstddef>

#include "runtime/base/limits.hpp"
#include "runtime/record/schema/schema.hpp"

namespace mainstay::record {

// The limit for one command, in steps of about 10 ns. It amounts to about 0.2 s, during which all
// other writes wait.
inline constexpr std::size_t schema_steps_max = 20'000'000;
// The patterns of a new schema must cost at most `schema_steps_max` for a text of this length.
inline constexpr std::size_t pattern_text_bytes = 32 * limits::kib;

// Returns the cost of Schema::check() in steps. Errors: too_large if the cost exceeds `most`, and
// invalid_argument if the check exceeds its own step limit. A pattern that would exceed `most` is
// not run, and the error names it and the string.
Result<std::size_t> steps_of(const Schema& schema, const json::Value& value, std::size_t most);

// Errors: invalid_argument, naming a pattern that is too expensive for a text of
// `pattern_text_bytes`.
Result<void> check_patterns(const Schema& schema);

}  // namespace mainstay::record
