// Checks the Markdown documents for broken links, non-standard terms and old release numbers.
#include <algorithm>
#include <array>
#include <cctype>
#include <regex>
#include <set>

#include "tests/tidy/rules.hpp"

namespace mainstay::tidy {

namespace {

struct RetiredTerm {
  std::string_view phrases;  // Lower-case phrases, separated by '|'.
  std::string_view instead;
};

// The word "behind" is correct for replication lag, so only the phrases that use it to mean
// "before" or "after" are listed.
constexpr std::array retired_terms{
    RetiredTerm{"counterpart|counterparts", "external system"},
    RetiredTerm{"spoilt", "corrupted"},
    RetiredTerm{"mend|mends|mended|mending", "fix"},
    RetiredTerm{"take back|takes back|taken back|taking back|took back", "roll back, or revoke"},
    RetiredTerm{"go on|goes on|going on|went on", "continue, or resume"},
    RetiredTerm{"in doubt", "verifying after a restore"},
    RetiredTerm{"sealed to|sealed for", "encrypted with"},
    RetiredTerm{"tenure|tenures", "epoch"},
    RetiredTerm{"operation id|operation ids", "idempotency key"},
    RetiredTerm{"full set|full sets", "full backup"},
    RetiredTerm{"left alone", "the circuit breaker is open"},
    RetiredTerm{"anew", "again"},
    RetiredTerm{"must be there", "required"},
    RetiredTerm{"behind entry|behind this entry|behind that entry|behind the entry|behind the last|"
                "behind a revision|behind a position|behind the point|behind the decimal",
                "before, or after"},
};

bool is_word_byte(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

char lower_case(char c) {
  return static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
}

// Overwrites [begin, end) with `filler`. Newlines are kept, so offsets still map to line numbers.
void overwrite(std::string& text, std::size_t begin, std::size_t end, char filler) {
  for (std::size_t i = begin; i < std::min(end, text.size()); ++i)
    if (text[i] != '\n') text[i] = filler;
}

// The lines of a document, with the lines of fenced code blocks left empty.
std::vector<std::string> unfenced_lines(const SourceFile& file) {
  std::vector<std::string> lines;
  std::size_t fence = 0;  // The number of backticks that opened the current block.
  for (const std::string& line : file.lines) {
    const std::size_t begin = std::min(line.find_first_not_of(" >"), line.size());
    const std::size_t ticks = std::min(line.find_first_not_of('`', begin), line.size()) - begin;
    const bool is_fence = ticks >= std::max<std::size_t>(3, fence) &&
                          line.find('`', begin + ticks) == std::string::npos;
    lines.push_back(is_fence || fence != 0 ? "" : line);
    if (is_fence) fence = fence == 0 ? ticks : 0;
  }
  return lines;
}

// The text of a document without its code blocks, code spans and HTML comments.
std::string prose_of(const SourceFile& file) {
  std::string text;
  for (const std::string& line : unfenced_lines(file)) text += line + "\n";
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool is_comment = text.compare(at, 4, "<!--") == 0;
    if (!is_comment && text[at] != '`') continue;
    const std::string closing =
        is_comment ? "-->" : text.substr(at, text.find_first_not_of('`', at) - at);
    const std::size_t end = text.find(closing, at + closing.size());
    if (end < text.find("\n\n", at)) overwrite(text, at, end + closing.size(), '~');
  }
  return text;
}

std::size_t line_at(const std::string& text, std::size_t offset) {
  const auto end = text.begin() + static_cast<std::ptrdiff_t>(offset);
  return 1 + static_cast<std::size_t>(std::count(text.begin(), end, '\n'));
}

struct LinkTarget {
  std::size_t offset = 0;
  std::string text;
};

std::vector<LinkTarget> link_targets(const std::string& prose) {
  std::vector<LinkTarget> targets;
  for (std::size_t at = prose.find("]("); at != std::string::npos; at = prose.find("](", at + 1)) {
    const std::size_t end = prose.find_first_of(") \n", at + 2);
    targets.push_back({at + 2, prose.substr(at + 2, end - at - 2)});
  }
  return targets;
}

// Returns the anchor that GitHub and the documentation site generate for a heading. For example,
// "Run `a.b` now" becomes "run-ab-now".
std::string anchor_of(std::string heading) {
  for (const LinkTarget& target : link_targets(heading))
    overwrite(heading, target.offset, target.offset + target.text.size(), '~');
  std::string anchor;
  for (std::size_t i = 0; i < heading.size(); ++i) {
    const std::string_view rest = std::string_view{heading}.substr(i);
    if (rest.starts_with("\xC2")) {  // Latin-1 punctuation
      i += 1;
    } else if (rest.starts_with("\xE2") || rest.starts_with("\xE3\x80")) {  // other punctuation
      i += 2;
    } else if (rest[0] == ' ' || rest[0] == '-') {
      anchor += '-';
    } else if (is_word_byte(rest[0]) || static_cast<unsigned char>(rest[0]) >= 0x80) {
      anchor += lower_case(rest[0]);
    }
  }
  return anchor;
}

std::set<std::string> anchors_of(const SourceFile& file) {
  std::set<std::string> anchors;
  for (const std::string& line : unfenced_lines(file)) {
    const std::size_t level = line.find_first_not_of('#');
    if (level == 0 || level == std::string::npos || line[level] != ' ') continue;
    const std::string anchor = anchor_of(line.substr(level + 1));
    std::string unique = anchor;
    for (int n = 1; anchors.contains(unique); ++n) unique = anchor + "-" + std::to_string(n);
    anchors.insert(unique);
  }
  return anchors;
}

using AnchorsByPage = std::map<std::string, std::set<std::string>>;

// Returns an error message for a broken link on `page`, or an empty string if the link works.
std::string link_fault(const Tree& tree, const AnchorsByPage& anchors, const std::string& page,
                       const std::string& target) {
  const std::size_t hash = target.find('#');
  const std::string relative = target.substr(0, hash);
  if (relative.find(':') != std::string::npos) return {};
  const auto joined = std::filesystem::path{page}.parent_path() / relative;
  const std::string path = relative.empty() ? page : joined.lexically_normal().generic_string();
  const auto is_target = [&](const SourceFile& file) {
    return path.ends_with("/") ? file.path.starts_with(path) : file.path == path;
  };
  if (std::none_of(tree.begin(), tree.end(), is_target)) return "leads nowhere: " + target;
  const auto known = anchors.find(path);
  if (hash == std::string::npos || known == anchors.end()) return {};
  return known->second.contains(target.substr(hash + 1)) ? "" : "no such heading: " + target;
}

// Returns the end of `phrase` if it occurs at offset `at`, or npos otherwise. The match may span a
// line break.
std::size_t phrase_end(const std::string& prose, std::size_t at, std::string_view phrase) {
  for (const char c : phrase) {
    if (at >= prose.size()) return std::string::npos;
    if (c == ' ' && (prose[at] == ' ' || prose[at] == '\n'))
      at = prose.find_first_not_of(" \n>", at);
    else if (prose[at++] != c)
      return std::string::npos;
  }
  return at;
}

std::vector<std::size_t> offsets_of(const std::string& prose, std::string_view phrase) {
  std::vector<std::size_t> offsets;
  const std::string_view first = phrase.substr(0, phrase.find(' '));
  for (auto at = prose.find(first); at != std::string::npos; at = prose.find(first, at + 1)) {
    const std::size_t end = phrase_end(prose, at, phrase);
    if (end < prose.size() && !is_word_byte(prose[end]) &&
        (at == 0 || !is_word_byte(prose[at - 1])))
      offsets.push_back(at);
  }
  return offsets;
}

// The pages and folders of the manual that may name old releases.
constexpr std::array<std::string_view, 3> pages_with_history{
    "docs/upgrade-notes.md",        // Older releases are its subject.
    "docs/zh-CN/upgrade-notes.md",  // It translates that page.
    "docs/formats",                 // The current release still reads the older formats.
};

bool is_guide(const std::string& path) {
  return path.ends_with(".md") && (path.starts_with("README.") || in_folder(path, "docs")) &&
         std::none_of(pages_with_history.begin(), pages_with_history.end(),
                      [&](std::string_view place) { return in_folder(path, place); });
}

// For the folder tests/compat/released/1.2.3, returns "1.2.3" and "1.2". The page of measurements
// is full of such short numbers, so only "release 1.2" counts there.
std::set<std::string> names_of_releases(const Tree& tree, const std::string& page) {
  const std::string before_short_name = page == "docs/benchmarks.md" ? "release " : "";
  constexpr std::string_view folder = "tests/compat/released/";
  std::set<std::string> names;
  for (const SourceFile& file : tree) {
    const std::size_t end = file.path.find('/', folder.size());
    if (!file.path.starts_with(folder) || end == std::string::npos) continue;
    const std::string release = file.path.substr(folder.size(), end - folder.size());
    names.insert(release);
    names.insert(before_short_name + release.substr(0, release.rfind('.')));
  }
  return names;
}

// Returns whether [begin, end) is only a part of a dotted number, such as an IP address.
bool is_in_longer_number(const std::string& prose, std::size_t begin, std::size_t end) {
  return (begin > 0 && prose[begin - 1] == '.') ||
         (prose[end] == '.' && std::isdigit(static_cast<unsigned char>(prose[end + 1])) != 0);
}

// The offsets of phrases that give a cluster version its number, in English or Chinese. Examples
// are "cluster version 4", "cluster version below 4" and "cluster of version 4".
std::vector<std::size_t> numbered_cluster_versions(const std::string& prose) {
  static const std::string gap = "( |\n *)([a-z]+( |\n *))?";
  static const std::regex phrase{"clusters?" + gap + "versions?" + gap +
                                 "[0-9]|集群版本((?!。|，)[^ \n]){0,9} [0-9]"};
  std::vector<std::size_t> offsets;
  for (const std::string_view start : {"cluster", "集群版本"})
    for (auto at = prose.find(start); at != std::string::npos; at = prose.find(start, at + 1))
      if (std::regex_search(prose.c_str() + at, phrase, std::regex_constants::match_continuous))
        offsets.push_back(at);
  return offsets;
}

// The prose of a document in lower case, without the targets of its links.
std::string words_of(const SourceFile& file) {
  std::string prose = prose_of(file);
  for (const LinkTarget& target : link_targets(prose))
    overwrite(prose, target.offset, target.offset + target.text.size(), '~');
  std::transform(prose.begin(), prose.end(), prose.begin(), lower_case);
  return prose;
}

}  // namespace

Findings check_links(const Tree& tree) {
  AnchorsByPage anchors;
  for (const SourceFile& file : tree)
    if (file.path.ends_with(".md")) anchors[file.path] = anchors_of(file);
  Findings findings;
  for (const SourceFile& file : tree) {
    if (!file.path.ends_with(".md")) continue;
    const std::string prose = prose_of(file);
    for (const LinkTarget& target : link_targets(prose)) {
      const std::string fault = link_fault(tree, anchors, file.path, target.text);
      if (!fault.empty())
        findings.push_back({file.path, line_at(prose, target.offset), "links", fault});
    }
  }
  return findings;
}

Findings check_terms(const SourceFile& file) {
  if (!file.path.ends_with(".md") || in_folder(file.path, "tests")) return {};
  const std::string prose = words_of(file);
  Findings findings;
  for (const RetiredTerm& term : retired_terms) {
    for (std::string_view rest = term.phrases; !rest.empty();) {
      const std::string_view phrase = rest.substr(0, rest.find('|'));
      for (const std::size_t at : offsets_of(prose, phrase))
        findings.push_back({file.path, line_at(prose, at), "terms",
                            "'" + std::string{phrase} + "': write " + std::string{term.instead}});
      rest.remove_prefix(std::min(rest.size(), phrase.size() + 1));
    }
  }
  return findings;
}

Findings check_old_releases(const Tree& tree) {
  Findings findings;
  for (const SourceFile& file : tree) {
    if (!is_guide(file.path)) continue;
    const std::string prose = words_of(file);
    const auto report = [&](std::size_t at, const std::string& what) {
      findings.push_back({file.path, line_at(prose, at), "old releases",
                          what + ": move this to docs/upgrade-notes.md"});
    };
    for (const std::string& name : names_of_releases(tree, file.path))
      for (const std::size_t at : offsets_of(prose, name))
        if (!is_in_longer_number(prose, at, phrase_end(prose, at, name)))
          report(at, "'" + name + "'");
    for (const std::size_t at : numbered_cluster_versions(prose)) report(at, "a cluster version");
  }
  return findings;
}

}  // namespace mainstay::tidy
