// What a schema costs the apply step, for whoever must know before it is in the log.
#pragma once

#include <cstddef>

#include "runtime/base/limits.hpp"
#include "runtime/record/schema/schema.hpp"

namespace mainstay::record {

// Of one command, in steps of about 10 ns: some 0.2 s in which nobody else can write.
inline constexpr std::size_t schema_steps_max = 20'000'000;
// A new schema's patterns must be able to deal with a text of this length.
inline constexpr std::size_t pattern_text_bytes = 32 * limits::kib;

// The steps of Schema::check(). Errors: too_large, when they are more than `most`, naming the text
// and the pattern; no pattern is tried beyond that. invalid_argument: the check itself gives up.
Result<std::size_t> steps_of(const Schema& schema, const json::Value& value, std::size_t most);

// Errors: invalid_argument, naming a pattern that is too much work for texts of common length.
Result<void> check_patterns(const Schema& schema);

}  // namespace mainstay::record
