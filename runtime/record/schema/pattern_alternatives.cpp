// To find the affected tokens, this file repeats the two steps with which RE2 simplifies a list of
// alternatives (branches). First, a common prefix of adjacent branches is factored out. Then
// adjacent branches of one character are merged into a class. The bug occurs in the second step.
// For the pattern `xa|x[aA]`:
//
//   run()               parses the branches `xa` and `x[aA]`
//   factor_prefix()     turns them into `x(a|[aA])`
//   merge_characters()  adds the token `[aA]` to a class that already contains `a`
//   note_if_lost()      records that this token loses its "A"
//
// A PatternToken (pattern_tokens.hpp) is one literal, class, repetition, parenthesis or `|`. A
// token that matches one character lists its code points in `ranges`, and its named classes, such
// as \d, in `classes`.
#include "runtime/record/schema/pattern_alternatives.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <span>
#include <utility>

namespace mainstay::record {

namespace {

constexpr std::uint32_t case_distance = 'a' - 'A';
constexpr std::uint32_t kelvin_sign = 0x212a;
constexpr std::uint32_t long_s = 0x17f;

// Returns the lowercase letter if the token matches exactly one ASCII letter in both cases.
std::optional<char> letter_in_either_case(const PatternToken& token) {
  if (token.is_negated || !token.classes.empty() || token.ranges.empty()) return std::nullopt;
  // Setting the bit `case_distance` (0x20) converts an ASCII letter to lowercase.
  const std::uint32_t small = token.ranges.front().first | case_distance;
  if (small < 'a' || small > 'z') return std::nullopt;
  for (const CodeRange& range : token.ranges)
    if (range.first != range.last || (range.first | case_distance) != small) return std::nullopt;
  // The token is a letter under (?i), or a class such as [aA]. Under (?i), 'k' and 's' do not
  // qualify, because they also match a third character (Kelvin sign, long s).
  const bool has_both =
      token.ignores_case ? small != 'k' && small != 's' : token.ranges.size() == 2;
  return has_both ? std::optional{static_cast<char>(small)} : std::nullopt;
}

// Mimics how RE2 simplifies alternatives, as far as needed to determine which tokens it merges.
class AlternativeMerger {
 public:
  AlternativeMerger(const std::vector<PatternToken>& tokens, const TokenMatches& matches)
      : tokens_{tokens}, matches_{matches} {}

  std::map<std::size_t, char> run() {
    // A stack of the open groups. The first stands for the whole pattern.
    std::vector<Group> open(1);
    for (std::size_t at = 0; at < tokens_.size(); ++at) {
      if (tokens_[at].kind == Kind::open) {
        open.emplace_back();
      } else if (tokens_[at].kind == Kind::close) {
        Branches inner = finish(std::move(open.back()));
        open.pop_back();
        add_group(open.back(), std::move(inner));
      } else {
        add_token(open.back(), at);
      }
    }
    finish(std::move(open.back()));
    return std::move(lost_);
  }

 private:
  using Kind = PatternToken::Kind;

  // One item of a branch, such as a character, a repetition or a group.
  struct Element {
    // One token, or the tokens of a merged class. Empty for a more complex element.
    std::vector<std::size_t> tokens;
    std::string_view count;  // The count of a fixed repetition, such as "{3}".
  };
  using Branch = std::vector<Element>;
  using Branches = std::vector<Branch>;

  // A group that is being parsed, with its finished branches and its current branch.
  struct Group {
    Branches finished;
    Branch current;
    // If `current` consists of one inner group with several branches, this field holds these
    // branches. If the current branch ends there, they become branches of this group, so `(a|b)|c`
    // is treated as `a|b|c`.
    Branches nested;
    // The index in `current` of the first element that a following repetition applies to.
    std::size_t last_start = 0;
  };

  void add_token(Group& group, std::size_t at) const {
    const PatternToken& token = tokens_[at];
    if (token.kind == Kind::setting) return;
    if (token.kind == Kind::bar) return end_branch(group);
    group.nested.clear();
    if (token.kind == Kind::repetition) return repeat_last(group, token.text);
    group.last_start = group.current.size();
    group.current.push_back({{at}, {}});
  }

  // Replaces the last item with its repetition. Only a fixed repetition of one character, such as
  // `a{3}`, keeps its tokens and can therefore be part of a common prefix.
  void repeat_last(Group& group, std::string_view count) const {
    Element repeated;
    const bool is_fixed = count.starts_with('{') && count.find(',') == std::string_view::npos;
    if (is_fixed && is_one_character(std::span{group.current}.subspan(group.last_start)))
      repeated = {group.current.back().tokens, count};
    group.current.resize(group.last_start);
    group.current.push_back(std::move(repeated));
  }

  // Appends a closed inner group. A group with one branch is inlined, and any other group becomes
  // one complex element.
  static void add_group(Group& group, Branches inner) {
    group.nested.clear();
    group.last_start = group.current.size();
    if (inner.size() == 1 && !inner.front().empty()) {
      if (group.current.empty())
        group.current = std::move(inner.front());
      else
        std::move(inner.front().begin(), inner.front().end(), std::back_inserter(group.current));
      return;
    }
    if (group.current.empty()) group.nested = std::move(inner);
    group.current.emplace_back();
  }

  // Moves the current branch to `finished`. If the branch is only an inner group with alternatives,
  // these alternatives are moved instead.
  static void end_branch(Group& group) {
    if (group.nested.empty()) group.finished.push_back(std::move(group.current));
    std::move(group.nested.begin(), group.nested.end(), std::back_inserter(group.finished));
    group.current.clear();
    group.nested.clear();
  }

  // Ends the group, and returns its simplified branches.
  Branches finish(Group group) {
    const bool has_alternatives = !group.finished.empty();
    end_branch(group);
    return has_alternatives ? simplify(std::move(group.finished)) : std::move(group.finished);
  }

  // Factors out the common prefix of adjacent branches (`ab|ac` becomes `a(b|c)`), and then merges
  // single characters (`a|b` becomes `[ab]`).
  Branches simplify(Branches branches) {
    Branches factored;
    for (auto first = branches.begin(); first != branches.end();) {
      const auto end = std::find_if_not(first + 1, branches.end(), [&](const Branch& other) {
        return have_same_element(*first, other, 0);
      });
      factored.push_back(end - first == 1 ? std::move(*first) : factor_prefix({first, end}));
      first = end;
    }
    return merge_characters(std::move(factored));
  }

  // Factors out the common prefix, so that `ab|ac` becomes `a(b|c)`.
  Branch factor_prefix(std::span<Branch> branches) {
    std::size_t length = 1;
    while (std::all_of(branches.begin(), branches.end(), [&](const Branch& other) {
      return have_same_element(branches.front(), other, length);
    }))
      ++length;
    const auto prefix = static_cast<std::ptrdiff_t>(length);
    Group result;
    result.current.assign(branches.front().begin(), branches.front().begin() + prefix);
    Branches suffixes;
    for (Branch& branch : branches) {
      branch.erase(branch.begin(), branch.begin() + prefix);
      suffixes.push_back(std::move(branch));
    }
    add_group(result, simplify(std::move(suffixes)));
    return std::move(result.current);
  }

  // Merges single characters, so that `a|b` becomes `[ab]`.
  Branches merge_characters(Branches branches) {
    Branches merged;
    for (Branch& branch : branches) {
      if (merged.empty() || !is_one_character(merged.back()) || !is_one_character(branch)) {
        merged.push_back(std::move(branch));
        continue;
      }
      std::vector<std::size_t>& members = merged.back().front().tokens;
      const std::vector<std::size_t>& added = branch.front().tokens;
      if (added.size() == 1) note_if_lost(added.front(), members);
      members.insert(members.end(), added.begin(), added.end());
    }
    return merged;
  }

  // Records the token `at` if it loses its uppercase form when it is added to the class `members`.
  // The old RE2 adds the lowercase letter, its third form (for 'k' and 's') and the uppercase
  // letter in this order. It stops at the first of these that the class already contains.
  void note_if_lost(std::size_t at, const std::vector<std::size_t>& members) {
    const std::optional<char> letter = letter_in_either_case(tokens_[at]);
    if (!letter) return;
    const auto small = static_cast<std::uint32_t>(static_cast<unsigned char>(*letter));
    const std::uint32_t third = small == 'k' ? kelvin_sign : small == 's' ? long_s : small;
    // Search from the end, to avoid quadratic time for a long list of letters.
    if (std::any_of(members.rbegin(), members.rend(), [&](std::size_t member) {
          return matches_(tokens_[member], small) ||
                 (third != small && matches_(tokens_[member], third));
        }))
      lost_.emplace(at, *letter);
  }

  bool is_one_character(std::span<const Element> branch) const {
    return branch.size() == 1 && branch.front().count.empty() && !branch.front().tokens.empty() &&
           tokens_[branch.front().tokens.front()].kind == Kind::characters;
  }

  // Returns whether both branches have an equal element at the index `at`. Complex elements, which
  // have no tokens, are never equal.
  bool have_same_element(const Branch& a, const Branch& b, std::size_t at) const {
    return at < a.size() && at < b.size() && !a[at].tokens.empty() && a[at].count == b[at].count &&
           std::equal(a[at].tokens.begin(), a[at].tokens.end(), b[at].tokens.begin(),
                      b[at].tokens.end(),
                      [&](std::size_t x, std::size_t y) { return same(tokens_[x], tokens_[y]); });
  }

  static bool same(const PatternToken& a, const PatternToken& b) {
    if (a.kind != Kind::characters || b.kind != Kind::characters)
      return a.kind == b.kind && a.text == b.text;
    if (letter_in_either_case(a) || letter_in_either_case(b))
      return letter_in_either_case(a) == letter_in_either_case(b);
    return a.ignores_case == b.ignores_case && a.is_negated == b.is_negated &&
           a.ranges == b.ranges && a.classes == b.classes;
  }

  const std::vector<PatternToken>& tokens_;
  const TokenMatches& matches_;
  std::map<std::size_t, char> lost_;
};

}  // namespace

std::map<std::size_t, char> lost_capitals(const std::vector<PatternToken>& tokens,
                                          const TokenMatches& matches) {
  // In the old RE2, `a|[aA]` does not match "A". This bug needs both a token that matches a letter
  // in either case and a case-sensitive token. If the whole pattern ignores case, every class with
  // the lowercase letter also has the uppercase letter.
  const auto has = [&](const auto& test) {
    return std::any_of(tokens.begin(), tokens.end(), test);
  };
  if (!has([](const PatternToken& token) { return letter_in_either_case(token).has_value(); }) ||
      !has([](const PatternToken& token) {
        return token.kind == PatternToken::Kind::characters && !token.ignores_case;
      }))
    return {};
  return AlternativeMerger{tokens, matches}.run();
}

}  // namespace mainstay::record
