#include "runtime/record/schema/pattern_tokens.hpp"

#include <algorithm>
#include <charconv>

#include "runtime/base/utf8.hpp"

namespace mainstay::record {

namespace {

std::vector<CodeRange> merged_ranges(std::vector<CodeRange> ranges) {
  std::sort(ranges.begin(), ranges.end());
  std::vector<CodeRange> merged;
  for (const CodeRange& range : ranges) {
    if (!merged.empty() && range.first <= merged.back().last + 1)
      merged.back().last = std::max(merged.back().last, range.last);
    else
      merged.push_back(range);
  }
  return merged;
}

class PatternTokenizer {
 public:
  explicit PatternTokenizer(std::string_view pattern) : rest_{pattern} {}

  std::vector<PatternToken> run() {
    std::vector<PatternToken> tokens;
    while (!rest_.empty()) {
      const std::string_view from = rest_;
      PatternToken& token = tokens.emplace_back();
      token.ignores_case = ignores_case_.back();
      token.is_quoted = is_quoted_;
      token.kind = is_quoted_ ? read_quoted(token) : read(token);
      token.text = read_since(from);
    }
    return tokens;
  }

 private:
  using Kind = PatternToken::Kind;

  std::string_view read_since(std::string_view from) const {
    return from.substr(0, from.size() - rest_.size());
  }
  void skip(std::size_t bytes) { rest_.remove_prefix(std::min(bytes, rest_.size())); }
  void skip_past(char end) { skip(std::min(rest_.find(end), rest_.size()) + 1); }
  bool take(std::string_view word) {
    if (!rest_.starts_with(word)) return false;
    skip(word.size());
    return true;
  }
  // Consumes `prefix` followed by one of `letters`, if the text starts with them.
  bool take_one_of(std::string_view prefix, std::string_view letters) {
    if (rest_.size() <= prefix.size() || !rest_.starts_with(prefix) ||
        letters.find(rest_[prefix.size()]) == std::string_view::npos)
      return false;
    skip(prefix.size() + 1);
    return true;
  }

  Kind read(PatternToken& token) {
    if (take("(")) return read_group_start();
    if (take(")")) {
      if (ignores_case_.size() > 1) ignores_case_.pop_back();
      return Kind::close;
    }
    if (take("|")) return Kind::bar;
    if (take_one_of("", "*+?") || take_count()) {
      // A following '?' makes the repetition non-greedy, and belongs to the same token.
      take("?");
      return Kind::repetition;
    }
    if (take_one_of("", "^$") || take_one_of("\\", "AzbBC")) return Kind::assertion;
    if (take("\\Q")) {
      is_quoted_ = true;
      return Kind::setting;
    }
    read_characters(token);
    return Kind::characters;
  }

  Kind read_quoted(PatternToken& token) {
    is_quoted_ = !take("\\E");
    if (!is_quoted_) return Kind::setting;
    const std::uint32_t code = plain_character();
    token.ranges = {{code, code}};
    return Kind::characters;
  }

  // Parses the text after '('. It can be a name as in (?P<name>, flags for a group as in (?i:, or
  // flags for the rest of the enclosing group as in (?i).
  Kind read_group_start() {
    bool ignores_case = ignores_case_.back();
    if (take("?P<")) {
      skip_past('>');
    } else if (take("?") && !take("<")) {
      const std::string_view from = rest_;
      skip(rest_.find_first_not_of("imsU-"));
      const std::string_view flags = read_since(from);
      // A flag after '-' is switched off, as in (?-i).
      if (const std::size_t at = flags.rfind('i'); at != std::string_view::npos)
        ignores_case = at < flags.find('-');
      if (take(")")) {
        ignores_case_.back() = ignores_case;
        return Kind::setting;
      }
      take(":");
    }
    ignores_case_.push_back(ignores_case);
    return Kind::open;
  }

  // Consumes {3}, {3,} or {3,5}. Any other brace is a literal.
  bool take_count() {
    const std::string_view from = rest_;
    if (take("{") && take_count_number() &&
        (take("}") || take(",}") || (take(",") && take_count_number() && take("}"))))
      return true;
    rest_ = from;
    return false;
  }

  bool take_count_number() {
    constexpr std::size_t digits_max = 9;
    const std::size_t digits = std::min(rest_.find_first_not_of("0123456789"), rest_.size());
    if (digits == 0 || digits > digits_max || (digits > 1 && rest_.front() == '0')) return false;
    skip(digits);
    return true;
  }

  void read_characters(PatternToken& token) {
    if (take("[")) {
      read_brackets(token);
    } else if (take(".")) {
      // The dot is treated as the class of all characters except the newline.
      token.is_negated = true;
      token.ranges = {{'\n', '\n'}};
    } else if (!take_escaped_class(token)) {
      const std::uint32_t code = character();
      token.ranges = {{code, code}};
    }
  }

  void read_brackets(PatternToken& token) {
    token.is_negated = take("^");
    // A ']' in the first position is a literal.
    for (bool is_first = true; !rest_.empty() && (is_first || !take("]")); is_first = false) {
      if (take_posix_class(token) || take_escaped_class(token)) continue;
      const std::uint32_t first = character();
      const bool is_range = !rest_.starts_with("-]") && take("-");
      token.ranges.push_back({first, is_range ? character() : first});
    }
    token.ranges = merged_ranges(std::move(token.ranges));
  }

  bool take_posix_class(PatternToken& token) {
    const std::size_t end = rest_.starts_with("[:") ? rest_.find(":]", 2) : std::string_view::npos;
    if (end == std::string_view::npos) return false;
    token.classes.push_back(rest_.substr(0, end + 2));
    skip(end + 2);
    return true;
  }

  bool take_escaped_class(PatternToken& token) {
    const std::string_view from = rest_;
    if (take_one_of("\\", "pP")) {
      if (take("{"))
        skip_past('}');
      else
        plain_character();
    } else if (!take_one_of("\\", "dDsSwW")) {
      return false;
    }
    token.classes.push_back(read_since(from));
    return true;
  }

  // Consumes one literal character, which may be an escape such as \x41, \101 or \t, and returns
  // its code point.
  std::uint32_t character() {
    if (!take("\\")) return plain_character();
    if (take("x{")) {
      const std::uint32_t code = number(16, rest_.size());
      take("}");
      return code;
    }
    if (take("x")) return number(16, 2);
    if (!rest_.empty() && rest_.front() >= '0' && rest_.front() <= '7') return number(8, 3);
    // The letters of the escapes for U+0007 to U+000D, in order, so \a is U+0007 and \t is U+0009.
    // '_' is a placeholder for 'b', because \b is an assertion and not a backspace here.
    constexpr std::string_view controls = "a_tnvfr";
    const std::uint32_t code = plain_character();
    const std::size_t at = code >= 'a' && code <= 'z' ? controls.find(static_cast<char>(code))
                                                      : std::string_view::npos;
    return at == std::string_view::npos ? code : '\a' + static_cast<std::uint32_t>(at);
  }

  std::uint32_t plain_character() {
    if (rest_.empty()) return 0;
    const CodePoint point = code_point_at(rest_, 0);
    skip(std::max<std::size_t>(point.bytes, 1));
    return point.value;
  }

  std::uint32_t number(int base, std::size_t digits_max) {
    const std::string_view digits = rest_.substr(0, digits_max);
    std::uint32_t value = 0;
    const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), value, base);
    skip(static_cast<std::size_t>(read.ptr - digits.data()));
    return value;
  }

  std::string_view rest_;
  std::vector<bool> ignores_case_{false};  // The case flag of each open group.
  bool is_quoted_ = false;
};

}  // namespace

bool PatternToken::has_in_ranges(std::uint32_t code) const {
  return std::any_of(ranges.begin(), ranges.end(), [code](const CodeRange& range) {
    return range.first <= code && code <= range.last;
  });
}

std::vector<PatternToken> tokenize_pattern(std::string_view pattern) {
  return PatternTokenizer{pattern}.run();
}

}  // namespace mainstay::record
