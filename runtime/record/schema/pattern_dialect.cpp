// translate_for_newer_re2() works in three steps:
//
//   1. tokenize_pattern() (pattern_tokens.hpp) splits the pattern into literals, classes and
//      operators. old_syntax_error() rejects syntax that RE2 2022-06-01 would reject.
//   2. lost_capitals() (pattern_alternatives.hpp) finds the tokens that a bug of that RE2 reduces
//      to a lowercase letter, such as `[aA]` in `a|[aA]`. small_letter_only() replaces them.
//   3. ClassTranslator rewrites the other tokens that Unicode 15.1 affects, such as \p{Han}.
//
// A token lists its literal code points in `ranges`, and its named classes in `classes`.
#include "runtime/record/schema/pattern_dialect.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include <fmt/format.h>
#include <re2/re2.h>

#include "runtime/base/utf8.hpp"
#include "runtime/record/schema/pattern_alternatives.hpp"
#include "runtime/record/schema/pattern_tokens.hpp"

namespace mainstay::record {

namespace {

// The translation undoes four differences between the reference ("old") RE2 and newer versions:
// - Newer versions accept some syntax that the old one rejects (old_syntax_error()).
// - Unicode 15.1 added characters to classes such as \p{Han} (`new_characters`).
// - Unicode 15.1 made more characters equal when case is ignored (`new_case_pairs`).
// - Newer versions have fixed a bug that drops an uppercase letter (lost_capitals()).
//
// These are the characters that Unicode 15.1 added. No older character changed its classes.
constexpr auto new_characters =
    std::to_array<CodeRange>({{0x2ffc, 0x2fff}, {0x31ef, 0x31ef}, {0x2ebf0, 0x2ee5d}});

// Unicode 15.1 made each of these pairs equal under case folding. Both characters of a pair are in
// the same classes.
constexpr auto new_case_pairs = std::to_array<std::array<std::uint32_t, 2>>(
    {{0x390, 0x1fd3}, {0x3b0, 0x1fe3}, {0xfb05, 0xfb06}});

// --- syntax errors ---

struct SyntaxError {
  RE2::ErrorCode code = RE2::NoError;
  std::string message;
};

// Returns the linked RE2's syntax error, if any. The tiny memory limit makes RE2 stop after
// parsing, so the error "pattern too large" means that the syntax is valid.
std::optional<SyntaxError> syntax_error_of(const std::string& pattern) {
  constexpr std::int64_t too_little_to_compile = 3;
  RE2::Options options{RE2::Quiet};
  options.set_never_capture(true);
  options.set_max_mem(too_little_to_compile);
  const RE2 parsed{pattern, options};
  if (parsed.ok() || parsed.error_code() == RE2::ErrorPatternTooLarge) return std::nullopt;
  return SyntaxError{parsed.error_code(), parsed.error()};
}

bool has_new_character(std::string_view text) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::uint32_t code = code_point_at(text, at).value;
    for (const CodeRange& range : new_characters)
      if (range.first <= code && code <= range.last) return true;
  }
  return false;
}

// Returns the old RE2's error for a group that a newer RE2 accepts, or rejects with a different
// message.
std::optional<std::string> old_refusal_of(const PatternToken& token) {
  if (token.kind != PatternToken::Kind::open) return std::nullopt;
  if (token.text == "(?<") return "invalid perl operator: (?<";
  if (token.text.starts_with("(?P<") && has_new_character(token.text))
    return "invalid named capture group: " + std::string{token.text};
  return std::nullopt;
}

// Returns the message with which the old RE2 would reject the pattern, if it would.
std::optional<std::string> old_syntax_error(const std::string& pattern,
                                            const std::vector<PatternToken>& tokens) {
  for (const PatternToken& token : tokens) {
    auto refusal = old_refusal_of(token);
    if (!refusal) continue;
    // RE2 reports only the first error, so look for an earlier error in the text before this token.
    // A missing ')' does not count, because that text is only a prefix of the pattern.
    const auto earlier = syntax_error_of({pattern.data(), token.text.data()});
    if (!earlier || earlier->code == RE2::ErrorMissingParen) return refusal;
    break;
  }
  const auto error = syntax_error_of(pattern);
  return error ? std::optional{error->message} : std::nullopt;
}

// --- character classes ---

struct UnicodeClass {
  std::string_view name;
  bool is_negated = false;
};

// Parses a class such as \pL, \p{Han}, \P{Han} or \p{^Han}.
std::optional<UnicodeClass> unicode_class(std::string_view text) {
  if (!text.starts_with("\\p") && !text.starts_with("\\P")) return std::nullopt;
  UnicodeClass found{text.substr(2), text[1] == 'P'};
  if (found.name.starts_with('{') && found.name.ends_with('}'))
    found.name = found.name.substr(1, found.name.size() - 2);
  if (found.name.starts_with('^')) found = {found.name.substr(1), !found.is_negated};
  return found;
}

// Returns the ranges as the contents of a character class, such as \x{61}-\x{7a}.
std::string spelled(std::span<const CodeRange> ranges) {
  std::string text;
  for (const CodeRange& range : ranges)
    text += fmt::format("\\x{{{:x}}}-\\x{{{:x}}}", range.first, range.last);
  return text;
}

std::string case_sensitive(std::uint32_t code) {
  return fmt::format("(?-i:\\x{{{:x}}})", code);
}

// Returns a pattern that matches only the lowercase letter. The surrogate U+D800 in the class never
// matches any text. It only prevents RE2 from factoring the letter out of the adjacent
// alternatives.
std::string small_letter_only(char letter) {
  return fmt::format("(?-i:[{}\\x{{d800}}])", letter);
}

// Returns `ranges` minus `removed`. Both lists must be sorted.
std::vector<CodeRange> ranges_without(std::span<const CodeRange> ranges,
                                      std::span<const CodeRange> removed) {
  std::vector<CodeRange> left;
  for (CodeRange range : ranges) {
    for (const CodeRange& gap : removed) {
      if (gap.last < range.first || gap.first > range.last) continue;
      if (gap.first > range.first) left.push_back({range.first, gap.first - 1});
      range.first = gap.last + 1;
    }
    if (range.first <= range.last) left.push_back(range);
  }
  return left;
}

// Rewrites a token that matches one character, so that it matches the same characters as in the old
// RE2. The result is a group of alternatives, which RE2 merges into one class again. The compiled
// program then has the same size as in the old RE2, so the same patterns exceed the size limit.
class ClassTranslator {
 public:
  std::string translate(const PatternToken& token) {
    const bool has_unicode_class =
        std::any_of(token.classes.begin(), token.classes.end(),
                    [](std::string_view text) { return unicode_class(text).has_value(); });
    if (!has_unicode_class && case_pair_halves(token, true).empty()) return std::string{token.text};
    std::string text;
    for (const std::string& part : token.is_negated ? negated_parts(token) : parts(token))
      text += (text.empty() ? "(?:" : "|") + part;
    return text + ")";
  }

  // Returns whether the token matches the code point `code`.
  bool matches(const PatternToken& token, std::uint32_t code) {
    bool found = token.has_in_ranges(code) || is_in_classes(token, code);
    if (!found && token.ignores_case && !token.ranges.empty())
      found = class_matches(spelled(token.ranges), true, code);
    return found != token.is_negated;
  }

 private:
  // Returns the alternatives for a token that is not negated.
  std::vector<std::string> parts(const PatternToken& token) {
    std::vector<std::string> result;
    const bool has_new = classes_have_new_characters(token);
    if (has_new) result.push_back("[" + new_characters_ + "]");
    // The old RE2 treats `new_characters` as unassigned. A class such as \P{Han} therefore contains
    // them, and the line above adds them explicitly. If no class of the token contains them, they
    // are removed from each Unicode class by a double negation. For example, \p{Han} becomes
    // [^\P{Han}NEW], where NEW lists the new characters.
    for (const std::string_view text : std::set(token.classes.begin(), token.classes.end())) {
      const auto unicode = has_new ? std::nullopt : unicode_class(text);
      result.push_back(unicode ? fmt::format("[^\\{}{{{}}}{}]", unicode->is_negated ? 'p' : 'P',
                                             unicode->name, new_characters_)
                               : fmt::format("[{}]", text));
    }
    // Unicode 15.1 made a few more pairs of characters equal when case is ignored
    // (`new_case_pairs`). If the token lists only one character of such a pair, that character is
    // matched case-sensitively, so that its partner does not match.
    const std::vector<CodeRange> halves = case_pair_halves(token, true);
    for (const CodeRange& half : halves) result.push_back(case_sensitive(half.first));
    const std::vector<CodeRange> rest = ranges_without(token.ranges, halves);
    if (rest.empty()) return result;
    // RE2 would treat the class [Kk] as a case-insensitive letter and add the Kelvin sign. A
    // case-sensitive class with exactly two ranges is therefore written as two classes.
    const std::size_t apart = !token.ignores_case && rest.size() == 2 ? 1 : 0;
    if (apart == 1) result.push_back("[" + spelled(std::span{rest}.first(1)) + "]");
    result.push_back("[" + spelled(std::span{rest}.subspan(apart)) + "]");
    return result;
  }

  // Returns the alternatives for a negated token. The first excludes the token's members and all
  // new characters. The others add back the new characters and the case partners that the old RE2
  // matched.
  std::vector<std::string> negated_parts(const PatternToken& token) {
    std::string excluded = spelled(token.ranges) + new_characters_;
    for (const std::string_view text : token.classes) excluded += text;
    std::vector<std::string> result{"[^" + excluded + "]"};
    const std::vector<CodeRange> included = ranges_without(new_characters, token.ranges);
    if (!included.empty() && !classes_have_new_characters(token))
      result.push_back("[" + spelled(included) + "]");
    for (const CodeRange& half : case_pair_halves(token, false))
      if (!is_in_classes(token, half.first)) result.push_back(case_sensitive(half.first));
    return result;
  }

  // Finds the pairs in `new_case_pairs` of which a case-insensitive token lists exactly one
  // character. Returns the listed character of each such pair if `listed` is set, and its partner
  // otherwise.
  static std::vector<CodeRange> case_pair_halves(const PatternToken& token, bool listed) {
    std::vector<CodeRange> halves;
    if (!token.ignores_case) return halves;
    for (const auto& [a, b] : new_case_pairs) {
      if (token.has_in_ranges(a) == token.has_in_ranges(b)) continue;
      const std::uint32_t half = token.has_in_ranges(a) == listed ? a : b;
      halves.push_back({half, half});
    }
    std::sort(halves.begin(), halves.end());
    return halves;
  }

  // Returns whether the token's classes contain `new_characters` in the old RE2, which treats them
  // like any unassigned code point.
  bool classes_have_new_characters(const PatternToken& token) {
    constexpr std::uint32_t never_assigned = 0x10ffff;
    return is_in_classes(token, never_assigned);
  }

  bool is_in_classes(const PatternToken& token, std::uint32_t code) {
    return std::any_of(token.classes.begin(), token.classes.end(), [&](std::string_view text) {
      return class_matches(std::string{text}, token.ignores_case, code);
    });
  }

  // Asks the linked RE2 whether the class `[members]` matches `code`. Each compiled class is cached
  // in `compiled_`.
  bool class_matches(const std::string& members, bool ignores_case, std::uint32_t code) {
    const std::string source = (ignores_case ? "(?i)[" : "[") + members + "]";
    std::string encoded;
    append_utf8(encoded, code);
    return RE2::FullMatch(encoded, compiled_.try_emplace(source, source, RE2::Quiet).first->second);
  }

  std::string new_characters_ = spelled(new_characters);
  std::map<std::string, RE2> compiled_;
};

}  // namespace

bool has_newer_re2() {
  // Only a newer RE2 accepts this group syntax, or knows this character of Unicode 15.1.
  static const bool is_newer =
      !syntax_error_of("(?<name>a)") || RE2::FullMatch("\U0002ebf0", "\\p{Han}");
  return is_newer;
}

Result<std::string> translate_for_newer_re2(const std::string& pattern) {
  const std::vector<PatternToken> tokens = tokenize_pattern(pattern);
  if (const auto error = old_syntax_error(pattern, tokens))
    return fail(Errc::invalid_argument, *error);
  ClassTranslator classes;
  const auto lost = lost_capitals(tokens, [&](const PatternToken& token, std::uint32_t code) {
    return classes.matches(token, code);
  });
  std::string result;
  for (std::size_t at = 0; at < tokens.size(); ++at) {
    const PatternToken& token = tokens[at];
    const auto letter = lost.find(at);
    const std::string text =
        letter == lost.end() ? classes.translate(token) : small_letter_only(letter->second);
    // Text between \Q and \E is literal, so the quoting is interrupted for a rewritten token.
    result += token.is_quoted && text != token.text ? "\\E" + text + "\\Q" : text;
  }
  return result;
}

}  // namespace mainstay::record
