#include "actors/adapters/http/links.hpp"

#include <algorithm>

namespace mainstay::adapters {

namespace {

constexpr std::string_view blanks = " \t";

// Returns the text before the first unquoted `sign`, and removes it and the sign from `text`.
std::string_view part_up_to(std::string_view& text, char sign) {
  bool quoted = false;
  std::size_t at = 0;
  for (; at < text.size() && (quoted || text[at] != sign); ++at) {
    if (quoted && text[at] == '\\')
      ++at;
    else if (text[at] == '"')
      quoted = !quoted;
  }
  at = std::min(at, text.size());
  const std::string_view part = text.substr(0, at);
  text.remove_prefix(std::min(at + 1, text.size()));
  return trimmed(part, blanks);
}

// Returns true if the link's parameters include the relation "next", as in rel="prev next".
bool is_next(std::string_view parameters) {
  while (!parameters.empty()) {
    std::string_view parameter = part_up_to(parameters, ';');
    if (!same_name(part_up_to(parameter, '='), "rel")) continue;
    parameter = trimmed(parameter, blanks);
    if (parameter.size() > 1 && parameter.front() == '"')
      parameter = parameter.substr(1, parameter.size() - 2);
    while (!parameter.empty())
      if (same_name(part_up_to(parameter, ' '), "next")) return true;
    return false;  // Only the first rel parameter counts.
  }
  return false;
}

}  // namespace

bool same_name(std::string_view a, std::string_view b) {
  return lower(a) == lower(b);
}

std::string next_link(const http::Headers& headers) {
  for (std::size_t i = 0; i < headers.size(); ++i) {
    auto [name, value] = headers.at(i);
    if (!same_name(name, "Link")) continue;
    for (;;) {
      const std::size_t open = value.find('<');
      const std::size_t close = value.find('>', std::min(open, value.size()));
      if (close == std::string_view::npos) break;
      const std::string_view reference = value.substr(open + 1, close - open - 1);
      value.remove_prefix(close + 1);
      if (is_next(part_up_to(value, ','))) return std::string{trimmed(reference, blanks)};
    }
  }
  return {};
}

std::string resolved(std::string_view reference, std::string_view target) {
  const std::string_view path = target.substr(0, target.find('?'));
  // A "://" before the query marks an absolute URL.
  const bool whole = reference.starts_with('/') || reference.find("://") < reference.find('?');
  if (whole) return std::string{reference};
  std::string_view base = reference.starts_with('?') ? path : path.substr(0, path.rfind('/') + 1);
  for (;;) {
    if (reference.starts_with("./")) {
      reference.remove_prefix(2);
    } else if (reference.starts_with("../")) {
      reference.remove_prefix(3);
      base = base.substr(0, base.rfind('/', base.size() < 2 ? 0 : base.size() - 2) + 1);
    } else {
      return std::string{base}.append(reference);
    }
  }
}

bool counts_rows(std::string_view target) {
  target.remove_prefix(std::min(target.find('?'), target.size()));
  while (!target.empty()) {
    std::string_view value = part_up_to(target, '&');
    const std::string name = lower(part_up_to(value, '='));
    const auto has = [&name](const char* word) { return name.find(word) != std::string::npos; };
    const bool is_size = has("size") || has("per") || has("limit");
    if (has("skiptoken")) return true;  // Some servers encode a row number in it.
    if (is_whole_number(value) && !is_size &&
        (has("skip") || has("offset") || has("page") || has("start")))
      return true;
  }
  return false;
}

std::string path_from_url(std::string_view link, std::string_view target) {
  const std::string_view path = target.substr(0, target.find('?'));
  const std::string_view linked = link.substr(0, link.find('?'));
  if (linked.starts_with('/')) return linked == path ? std::string{link} : "";
  // `whole` is true for a link that is only a query, or that has a scheme such as "https:".
  const bool whole = linked.empty() || linked.find(':') < linked.find('/');
  // "orders?page=2" in the response to /shops/5/orders is an ordinary relative reference to the
  // same list.
  const bool is_neighbour = linked.substr(0, linked.find('/')) == path.substr(path.rfind('/') + 1);
  return whole || is_neighbour || linked.starts_with('.') ? "" : "/" + std::string{link};
}

}  // namespace mainstay::adapters
