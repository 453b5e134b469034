// Parses the text format of EDI guides, which guide.hpp describes.
#include <algorithm>
#include <set>

#include "runtime/integration/edi/guide.hpp"

namespace mainstay::edi {

namespace {

constexpr std::size_t depth_max = 8;  // The deepest allowed nesting of loops.

struct Line {
  std::size_t number = 0;
  // The indentation, in steps of two spaces.
  std::size_t depth = 0;
  std::vector<std::string> words;
};

Failure wrong(const Line& line, const std::string& what) {
  return fail(Errc::invalid_argument, "line " + std::to_string(line.number) + ": " + what);
}

// Splits the text into lines of words. Blank lines and '#' comments are skipped, and a line that
// ends with a backslash is joined with the next one.
std::vector<Line> lines_of(std::string_view text) {
  std::vector<Line> lines;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    const std::size_t first = line.find_first_not_of(' ');
    if (line.find_first_not_of(" \t\r") == std::string_view::npos || line[first] == '#') continue;
    const bool is_continuation = !lines.empty() && lines.back().words.back() == "\\";
    if (is_continuation) lines.back().words.pop_back();
    if (!is_continuation) lines.push_back({number, first / 2, {}});
    std::string word;
    for (const char c : std::string{line.substr(first)} + " ") {
      if (c != ' ' && c != '\r') {
        word += c;
      } else if (!word.empty()) {
        lines.back().words.push_back(std::move(word));
        word.clear();
      }
    }
  }
  return lines;
}

bool is_name(std::string_view name) {
  return !name.empty() && std::all_of(name.begin(), name.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
  });
}

// Strips a trailing '#' from a name such as "quantity#", and records that name as numeric.
std::string take_number(std::string name, ElementRule& rule) {
  if (!name.ends_with('#')) return name;
  name.pop_back();
  rule.numbers.push_back(name);
  return name;
}

// Parses the comma-separated names between the brackets of an element into `rule.parts`.
Result<void> take_parts(const Line& line, std::string_view text, ElementRule& rule) {
  while (true) {
    const std::string_view word = text.substr(0, text.find(','));
    const std::string part = take_number(std::string{word}, rule);
    if (part != "-" && !is_name(part))
      return wrong(line, "'" + part + "' is not a valid component name");
    rule.parts.push_back(part);
    if (word.size() == text.size()) return {};
    text.remove_prefix(word.size() + 1);
  }
}

// Parses one element, such as "quantity#!", "name(a,b)" or "ids[a,b]2". The suffixes are removed
// from right to left.
Result<ElementRule> element_of(const Line& line, std::string word) {
  ElementRule rule;
  if (word == "-") {
    rule.kind = ElementRule::Kind::unused;
    return rule;
  }
  rule.required = word.ends_with('!');
  if (rule.required) word.pop_back();
  // A digit after ']', as in "ids[a,b]2", limits how often the group of elements may repeat.
  if (word.size() > 2 && word[word.size() - 2] == ']' && word.back() >= '1' && word.back() <= '9') {
    rule.groups_max = static_cast<std::size_t>(word.back() - '0');
    word.pop_back();
  }
  const std::size_t open = word.find_first_of("([");
  rule.name = take_number(word.substr(0, open), rule);
  if (open != std::string::npos) {
    const bool has_square_bracket = word[open] == '[';
    if (word.back() != (has_square_bracket ? ']' : ')'))
      return wrong(line, "'" + word + "' has no closing bracket");
    TRY(take_parts(line, std::string_view{word}.substr(open + 1, word.size() - open - 2), rule));
    rule.kind = has_square_bracket  ? ElementRule::Kind::groups
                : rule.name.empty() ? ElementRule::Kind::inlined
                                    : ElementRule::Kind::composite;
  }
  if (rule.kind != ElementRule::Kind::inlined && !is_name(rule.name))
    return wrong(line, "'" + word + "' is not a valid element name");
  return rule;
}

Result<SegmentRule> segment_of(const Line& line) {
  SegmentRule rule;
  if (line.words.size() < 2) return wrong(line, "expected a segment tag followed by a field name");
  rule.tag = line.words[0];
  const char cardinality = rule.tag.back();
  rule.tag.pop_back();
  if (std::string_view{"!?*+"}.find(cardinality) == std::string_view::npos || rule.tag.size() < 2)
    return wrong(line, "'" + line.words[0] +
                           "' must be a segment tag followed by ! (exactly once), ? (optional), * "
                           "(any number) or + (at least once), such as BEG!");
  rule.required = cardinality == '!' || cardinality == '+';
  rule.many = cardinality == '*' || cardinality == '+';
  rule.name = line.words[1];
  if (!is_name(rule.name)) return wrong(line, "'" + rule.name + "' is not a valid field name");
  for (std::size_t i = 2; i < line.words.size(); ++i) {
    TRY_ASSIGN(ElementRule element, element_of(line, line.words[i]));
    if (element.kind == ElementRule::Kind::groups && element.groups_max == 0 &&
        i + 1 != line.words.size())
      return wrong(line,
                   "the repeating group in square brackets has no maximum count. Add a count, or "
                   "move the group to the end of the line");
    rule.elements.push_back(std::move(element));
  }
  return rule;
}

// Checks that the field names of a segment are unique, and that the tags in its loop are unique.
Result<void> check_names(const Line& line, const SegmentRule& rule) {
  std::set<std::string> names;
  // Returns false if the name is taken. The names "unexpected" and "envelope" are reserved.
  const auto add = [&](const std::string& name) {
    return name == "-" || (names.insert(name).second && name != "unexpected" && name != "envelope");
  };
  for (const ElementRule& element : rule.elements) {
    if (element.kind == ElementRule::Kind::unused) continue;
    if (element.kind != ElementRule::Kind::inlined && !add(element.name))
      return wrong(line, "the name '" + element.name + "' is already used");
    if (element.kind != ElementRule::Kind::inlined) continue;
    for (const std::string& part : element.parts)
      if (!add(part)) return wrong(line, "the name '" + part + "' is already used");
  }
  std::set<std::string> tags;
  for (const SegmentRule& inner : rule.inner) {
    if (!add(inner.name)) return wrong(line, "the name '" + inner.name + "' is already used");
    if (!tags.insert(inner.tag).second)
      return wrong(line, "the segment " + inner.tag + " occurs twice in the same loop");
  }
  return {};
}

// Parses consecutive segment lines of the indentation `depth`, together with their nested loops.
// `at` is the index of the first line, and is advanced past the block.
Result<std::vector<SegmentRule>> block(const std::vector<Line>& lines, std::size_t& at,
                                       std::size_t depth) {
  std::vector<SegmentRule> rules;
  while (at < lines.size() && lines[at].words[0] != "set" && lines[at].depth >= depth) {
    const Line& line = lines[at];
    if (line.depth > depth || depth > depth_max)
      return wrong(line,
                   "the line is indented too far. Indent it at most one level more than the line "
                   "above, and nest loops at most " +
                       std::to_string(depth_max) + " levels deep");
    TRY_ASSIGN(SegmentRule rule, segment_of(line));
    ++at;
    TRY_ASSIGN(rule.inner, block(lines, at, depth + 1));
    TRY(check_names(line, rule));
    rules.push_back(std::move(rule));
  }
  return rules;
}

}  // namespace

Result<std::vector<Guide>> parse_guides(std::string_view text) {
  const std::vector<Line> lines = lines_of(text);
  std::vector<Guide> guides;
  for (std::size_t at = 0; at < lines.size();) {
    const Line& line = lines[at];
    if (line.words[0] != "set" || line.depth != 0 || line.words.size() < 5 ||
        line.words.size() > 6 || (line.words[1] != "x12" && line.words[1] != "edifact"))
      return wrong(line,
                   "a guide must start with a line such as 'set x12 850 PO /header/number'. The "
                   "line names the standard (x12 or edifact), the transaction set, the functional "
                   "group (or -) and the JSON pointer of the document number");
    Guide guide;
    guide.standard = line.words[1] == "x12" ? Standard::x12 : Standard::edifact;
    guide.set = line.words[2];
    guide.group = line.words[3] == "-" ? "" : line.words[3];
    guide.number = line.words[4];
    if (!json::check_pointer(guide.number))
      return wrong(line, "'" + guide.number + "' is not a valid JSON pointer");
    ++at;
    TRY_ASSIGN(guide.segments, block(lines, at, 0));
    if (line.words.size() == 6) {
      const auto list = std::find_if(
          guide.segments.begin(), guide.segments.end(),
          [&](const SegmentRule& rule) { return rule.many && rule.name == line.words[5]; });
      if (list == guide.segments.end())
        return wrong(line, "'" + line.words[5] +
                               "' must be the field name of a top-level segment that can repeat "
                               "(marked with * or +)");
      guide.list = list->tag;
    }
    // check_names() rejects duplicate names and tags among the children of a rule. The top-level
    // segments become the children of a dummy rule, so that they get the same check.
    SegmentRule whole;
    whole.inner = guide.segments;
    TRY(check_names(line, whole));
    guides.push_back(std::move(guide));
  }
  return guides;
}

const std::vector<Guide>& usual_guides() {
  static const std::vector<Guide> guides = [] {
    auto x12 = parse_guides(usual_x12_guides());
    auto edifact = parse_guides(usual_edifact_guides());
    ASSERT_MSG(x12 && edifact, "the guides that come with Mainstay are guides");
    x12->insert(x12->end(), edifact->begin(), edifact->end());
    return std::move(*x12);
  }();
  return guides;
}

}  // namespace mainstay::edi
