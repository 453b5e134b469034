// Classifies a user's SQL statement by its text, to decide what a row count of zero means.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "runtime/base/ascii.hpp"

namespace mainstay::adapters::odbc {

// Returns the statement in lower case, without leading comments and whitespace.
inline std::string from_keyword(std::string_view statement) {
  while (true) {
    statement = trimmed(statement, " \t\r\n;");
    if (!statement.starts_with("--") && !statement.starts_with("/*")) return lower(statement);
    const std::string_view close = statement.starts_with("--") ? "\n" : "*/";
    const std::size_t end = statement.find(close);
    if (end == std::string_view::npos) return "";
    statement.remove_prefix(end + close.size());
  }
}

// Returns true if the statement's row count is meaningful. The count of a procedure call or a block
// is not.
inline bool counts_rows(std::string_view statement) {
  constexpr std::array keywords{"insert", "update", "delete", "merge", "replace", "with"};
  const std::string text = from_keyword(statement);
  return std::ranges::any_of(keywords,
                             [&text](const char* word) { return text.starts_with(word); });
}

// Returns true for a MySQL upsert, after which the row always exists. MySQL reports zero rows if
// the row already had the values.
inline bool always_leaves_row(std::string_view statement) {
  const std::string text = from_keyword(statement);
  const auto has = [&text](const char* words) { return text.find(words) != std::string::npos; };
  return has("on duplicate key") && !has("select") && !has("ignore");
}

// Returns true if a count of zero means that the table already had the desired state. That holds
// for a DELETE, and for an INSERT or MERGE that skips existing rows, such as "insert ... on
// conflict do nothing". It does not hold if the statement takes its values from a table, where it
// may have found nothing.
inline bool is_idempotent(std::string_view statement) {
  // Each run of whitespace and parentheses becomes one space, so that keywords are easy to find.
  std::string text;
  for (const char c : from_keyword(statement)) {
    if (std::string_view{" \t\r\n()"}.find(c) == std::string_view::npos)
      text += c;
    else if (!text.ends_with(' '))
      text += ' ';
  }
  if (text.find(';') != std::string::npos) return false;
  if (text.starts_with("delete")) return true;
  if (!text.starts_with("insert") && !text.starts_with("merge")) return false;
  // `guard` is the clause that skips existing rows. A FROM before it means that the values come
  // from a table, unless that table is the dummy `dual`. No FROM gives npos, which counts as after
  // the guard.
  const std::size_t guard = std::min({text.find(" on conflict "), text.find(" where not exists "),
                                      text.find(" when not matched ")});
  const std::size_t source = text.find(" from ");
  return guard != std::string::npos && (source > guard || source == text.find(" from dual "));
}

}  // namespace mainstay::adapters::odbc
