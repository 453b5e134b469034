// Compiles a schema pattern, and estimates the cost of matching it. size_of() (pattern_size.hpp)
// measures the pattern's text. translate_for_newer_re2() (pattern_dialect.hpp) rewrites the
// pattern, so that it has the same meaning in every version of RE2.
#include "runtime/record/schema/pattern.hpp"

#include <algorithm>

#include "runtime/record/schema/pattern_dialect.hpp"
#include "runtime/record/schema/pattern_size.hpp"

namespace mainstay::record {

namespace {

constexpr std::int64_t memory_bytes = 512 * 1024;

// These constants were measured with RE2 of 2022 on random texts. A pattern's width is the number
// of its characters that can be active at the same time. Up to `width_remembered`, all automaton
// states fit in RE2's cache, and each byte costs one lookup. For a wider pattern, RE2 tracks each
// active character separately, at `steps_per_character` steps each.
constexpr std::size_t width_remembered = 10;
constexpr std::size_t steps_per_character = 2;
// Large character classes such as \p{L} must be searched, so the program size adds to the cost.
constexpr std::size_t instructions_per_step = 100;

constexpr std::size_t character_bytes_max = 4;

}  // namespace

Pattern::Pattern(std::string text, std::unique_ptr<RE2> expression)
    : text_{std::move(text)}, expression_{std::move(expression)} {
  const PatternSize size = size_of(text_);
  steps_per_byte_ = static_cast<std::size_t>(expression_->ProgramSize()) / instructions_per_step;
  if (size.width > width_remembered) steps_per_byte_ += size.width * steps_per_character;
  // `size.reach` counts characters, and is SIZE_MAX if a match can examine the whole text.
  const bool ends = size.reach < SIZE_MAX / character_bytes_max;
  reach_ = ends ? (size.reach + 1) * character_bytes_max : SIZE_MAX;
}

Result<Pattern> Pattern::compile(const std::string& text) {
  // All nodes must match the same strings, so a newer RE2 gets a translation that behaves as the
  // pattern does in RE2 of 2022.
  const Result<std::string> source = has_newer_re2() ? translate_for_newer_re2(text) : text;
  if (!source) return fail(source.error().code, source.error().message);
  RE2::Options options;
  options.set_log_errors(false);
  options.set_never_capture(true);
  options.set_max_mem(memory_bytes);
  auto expression = std::make_unique<RE2>(*source, options);
  if (!expression->ok()) return fail(Errc::invalid_argument, expression->error());
  return Pattern{text, std::move(expression)};
}

std::size_t Pattern::steps(std::size_t bytes) const {
  return steps_per_byte_ * std::min(bytes, reach_);
}

}  // namespace mainstay::record
