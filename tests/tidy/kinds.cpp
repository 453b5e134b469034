// Checks that the hub names no adapter kind, so that it treats users' adapters like built-in ones.
#include <algorithm>
#include <array>
#include <regex>

#include "tests/tidy/rules.hpp"

namespace mainstay::tidy {

namespace {

constexpr std::array<std::string_view, 4> folders_without_kinds{
    "runtime/integration/hub", "runtime/integration/api", "runtime/integration/operations",
    "actors/adapter_host"};

bool may_name_kinds(const SourceFile& file) {
  return !file.is_cpp() ||
         std::ranges::none_of(folders_without_kinds, [&](std::string_view folder) {
           return in_folder(file.path, folder);
         });
}

// `code` is the line on which the literal begins.
bool names_kind(const std::string& literal, const std::string& code, const std::string& kind) {
  if (!literal.contains(kind) || code.starts_with("#include")) return false;
  // "file" is also an everyday word and the name of a receipt's field.
  if (kind == "file") return literal == kind && code.contains("kind");
  // The scheme of a URL is no kind.
  return std::regex_search(literal, std::regex{"\\b" + kind + "\\b(?!://)"});
}

}  // namespace

std::set<std::string> adapter_kinds_of(const Tree& tree) {
  const std::regex registration{R"re(kinds\.add\(\s*"(\w+)")re"};
  std::set<std::string> kinds;
  for (const SourceFile& file : tree) {
    const bool may_register =
        in_folder(file.path, "runtime/daemon") || in_folder(file.path, "actors/adapters");
    if (!may_register || !file.text.contains("kinds.add(")) continue;
    for (std::sregex_iterator at{file.text.begin(), file.text.end(), registration}, end; at != end;
         ++at)
      kinds.insert(at->str(1));
  }
  return kinds;
}

Findings check_kind_names(const Tree& tree) {
  const std::set<std::string> kinds = adapter_kinds_of(tree);
  Findings findings;
  for (const SourceFile& file : tree) {
    if (may_name_kinds(file)) continue;
    for (const Literal& literal : literals_of(file))
      for (const std::string& kind : kinds)
        if (names_kind(literal.text, file.code[literal.line - 1], kind))
          findings.push_back({file.path, literal.line, "kinds",
                              "names the adapter kind '" + kind +
                                  "': ask for a capability that any adapter can state"});
  }
  return findings;
}

}  // namespace mainstay::tidy
