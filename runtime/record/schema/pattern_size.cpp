// Reader parses the pattern and describes each subexpression with a PatternPart. The functions
// sequence(), either() and repeated() combine the parts for `ab`, `a|b` and `a{n,m}`. A pattern
// character is a literal, a class or the dot. It is active if a partial match has reached it.
//
// For example, `a{1,3}b` expands to 4 pattern characters (`all`), and matches texts of 2
// (`shortest`) to 4 (`longest`) characters. The `b` can start at 3 text positions (the spread() of
// `a{1,3}`). At most 2 pattern characters, one `a` and the `b`, are active together (`at_once`).
#include "runtime/record/schema/pattern_size.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "runtime/base/utf8.hpp"

namespace mainstay::record {

namespace {

// Stands for "unbounded". sum() and product() saturate at this value.
constexpr std::size_t without_end = SIZE_MAX;

std::size_t sum(std::size_t a, std::size_t b) {
  return a > without_end - b ? without_end : a + b;
}
std::size_t product(std::size_t a, std::size_t b) {
  return b != 0 && a > without_end / b ? without_end : a * b;
}

// The size of a subexpression. All counts are in characters.
struct PatternPart {
  std::size_t all = 0;  // The number of pattern characters, with repetitions expanded.
  // How many of its pattern characters can be active (part of a partial match) at once, if the
  // subexpression starts at only one text position.
  std::size_t at_once = 0;
  std::size_t shortest = 0;  // The length of the shortest text that it matches.
  std::size_t longest = 0;
  bool from_start = false;  // Whether it matches only at the beginning of the text.

  // Returns the number of text positions at which the following subexpression can start.
  std::size_t spread() const {
    return longest == without_end ? without_end : longest - shortest + 1;
  }
};

// The parts for one pattern character, and for the anchor `^`.
constexpr PatternPart character{1, 1, 1, 1, false};
constexpr PatternPart start{0, 0, 0, 0, true};

PatternPart sequence(const PatternPart& a, const PatternPart& b) {
  // `b` can start at a.spread() text positions, and each start keeps up to `b.at_once` characters
  // active. If `a` has a fixed length, it ends before `b` starts, so the two are never active
  // together.
  const std::size_t active_in_second = std::min(b.all, product(b.at_once, a.spread()));
  return {
      sum(a.all, b.all),
      a.spread() == 1 ? std::max(a.at_once, active_in_second) : sum(a.at_once, active_in_second),
      sum(a.shortest, b.shortest), sum(a.longest, b.longest),
      a.from_start || (a.longest == 0 && b.from_start)};
}

PatternPart either(const PatternPart& a, const PatternPart& b) {
  return {sum(a.all, b.all), sum(a.at_once, b.at_once), std::min(a.shortest, b.shortest),
          std::max(a.longest, b.longest), a.from_start && b.from_start};
}

// Returns the size of `part` repeated from `least` to `most` times. `most` is `without_end` for an
// unbounded repetition.
PatternPart repeated(const PatternPart& part, std::size_t least, std::size_t most) {
  const std::size_t copies = most == without_end ? std::max<std::size_t>(least, 1) : most;
  const std::size_t all = product(part.all, copies);
  // If the subexpression has a fixed length, a partial match is in only one of its repeated copies
  // at a time.
  const std::size_t at_once = part.spread() == 1 ? std::min(all, part.at_once) : all;
  const std::size_t longest = part.longest == 0 ? 0 : product(part.longest, most);
  return {all, at_once, product(part.shortest, least), longest, part.from_start && least > 0};
}

// A group whose closing parenthesis has not been read yet.
struct OpenGroup {
  std::optional<PatternPart> earlier;  // The alternatives before the current alternative.
  PatternPart current;

  PatternPart whole() const { return earlier ? either(*earlier, current) : current; }
};

// Parses a pattern that RE2 has already accepted, so it does not detect syntax errors.
class Reader {
 public:
  explicit Reader(std::string_view text) : text_{text} {}

  PatternSize read() {
    const PatternPart whole = alternatives();
    // An unanchored search restarts at every character, so all pattern characters can be active.
    if (!whole.from_start || by_line_) return {whole.all, without_end};
    return {whole.at_once, whole.longest};
  }

 private:
  bool next_is(std::string_view word) const { return text_.substr(at_).starts_with(word); }
  bool take(std::string_view word) {
    if (!next_is(word)) return false;
    at_ += word.size();
    return true;
  }
  // Advances past the next occurrence of `end`, or to the end of the text.
  void skip_to(std::string_view end) {
    const std::size_t found = text_.find(end, at_);
    at_ = found == std::string_view::npos ? text_.size() : found + end.size();
  }
  void skip_character() {
    if (at_ == text_.size()) return;
    at_ = std::min(text_.size(), at_ + std::max<std::size_t>(1, code_point_at(text_, at_).bytes));
  }

  // Parses the whole pattern. The open groups are kept on an explicit stack, because they can be
  // nested deeply enough to overflow the call stack.
  PatternPart alternatives() {
    std::vector<OpenGroup> open(1);
    const auto append = [&open](const PatternPart& part) {
      open.back().current = sequence(open.back().current, part);
    };
    for (;;) {
      if (at_ == text_.size() || take(")")) {
        const PatternPart closed = open.back().whole();
        open.pop_back();
        if (open.empty()) return closed;
        append(with_repetitions(closed));
      } else if (take("|")) {
        open.back() = {open.back().whole(), {}};
      } else if (take("\\Q")) {
        append(quoted());
      } else if (!take("(")) {
        append(with_repetitions(atom()));
      } else if (opens_group()) {
        open.emplace_back();
      } else {
        // A flag setting such as (?i) matches no characters.
        append(with_repetitions({}));
      }
    }
  }

  // Applies any repetition operators that follow a subexpression.
  PatternPart with_repetitions(PatternPart found) {
    while (at_ < text_.size()) {
      if (take("*"))
        found = repeated(found, 0, without_end);
      else if (take("+"))
        found = repeated(found, 1, without_end);
      else if (take("?"))
        found = repeated(found, 0, 1);
      else if (!counted(found))
        break;
    }
    return found;
  }

  // Parses the literal text between \Q and \E.
  PatternPart quoted() {
    PatternPart found;
    while (at_ < text_.size() && !take("\\E")) {
      skip_character();
      found = sequence(found, character);
    }
    return found;
  }

  std::size_t number() {
    std::size_t value = 0;
    for (; at_ < text_.size() && text_[at_] >= '0' && text_[at_] <= '9'; ++at_)
      value = sum(product(value, 10), static_cast<std::size_t>(text_[at_] - '0'));
    return value;
  }

  // Parses {3}, {3,} or {3,5}. Any other brace is a literal.
  bool counted(PatternPart& part) {
    const std::size_t begin = at_;
    if (!take("{")) return false;
    const std::size_t digits = at_;
    const std::size_t least = number();
    bool good = at_ > digits;
    std::size_t most = least;
    if (take(",")) most = next_is("}") ? without_end : number();
    good = take("}") && good;
    if (good)
      part = repeated(part, least, most);
    else
      at_ = begin;
    return good;
  }

  PatternPart atom() {
    if (take("^")) return start;
    if (take("$")) return {};
    if (take("[")) return one_of();
    if (next_is("\\")) return escaped();
    skip_character();
    return character;
  }

  // Parses the text after an opening parenthesis. Returns false if it only sets flags, as in (?i).
  bool opens_group() {
    if (take("?P<") || take("?<")) {
      skip_to(">");
    } else if (take("?")) {
      const std::size_t end = std::min(text_.find_first_of(":)", at_), text_.size());
      const std::string_view flags = text_.substr(at_, end - at_);
      // With the flag m, `^` also matches at the beginning of each line.
      by_line_ = by_line_ || flags.substr(0, flags.find('-')).find('m') != std::string_view::npos;
      at_ = end;
      if (take(")")) return false;
      take(":");
    }
    return true;
  }

  // Skips a character class after its '['. The class counts as one pattern character.
  PatternPart one_of() {
    take("^");
    take("]");  // A leading ']' is a literal.
    while (at_ < text_.size() && !take("]")) {
      if (take("[:"))
        skip_to(":]");
      else if (next_is("\\"))
        escaped();
      else
        skip_character();
    }
    return character;
  }

  // Parses an escape sequence. \A is the start anchor, and \z, \b and \B match no characters. Every
  // other escape, such as \p{L}, \x41 or the octal \101, counts as one character.
  PatternPart escaped() {
    take("\\");
    if (take("A")) return start;
    if (take("z") || take("b") || take("B")) return {};
    const bool in_braces = next_is("p{") || next_is("P{") || next_is("x{");
    if (in_braces) {
      skip_to("}");
    } else if (take("p") || take("P")) {
      skip_character();
    } else if (take("x")) {
      at_ = std::min(text_.size(), at_ + 2);
    } else if (next_is("0") || next_is("1") || next_is("2") || next_is("3")) {
      for (int i = 0; i < 3 && at_ < text_.size() && text_[at_] >= '0' && text_[at_] <= '7'; ++i)
        ++at_;
    } else {
      skip_character();
    }
    return character;
  }

  std::string_view text_;
  std::size_t at_ = 0;
  // True if the pattern sets the flag m, with which `^` matches at the start of every line.
  bool by_line_ = false;
};

}  // namespace

PatternSize size_of(std::string_view pattern) {
  return Reader{pattern}.read();
}

}  // namespace mainstay::record
