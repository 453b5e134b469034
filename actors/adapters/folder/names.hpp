// Helpers for file names: matching patterns, filling templates, and naming archived files. They
// have no side effects.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"
#include "runtime/integration/adapter.hpp"

namespace mainstay::adapters {

// Matches a glob pattern, in which `*` matches any sequence of characters and `?` matches one. Case
// is ignored by default, because Windows programs may write ORDERS.CSV for orders.csv.
bool matches(std::string_view pattern, std::string_view name, bool with_case = false);

// Returns true if the name marks a temporary or auxiliary file. Examples are "orders.csv.part",
// WinSCP's partial uploads and the lock files of Microsoft Office.
bool is_unfinished(std::string_view name);

// Replaces each byte that is not valid UTF-8 with '_'. The result still matches the same patterns.
std::string utf8_name(std::string name);

// archive_name() turns "orders.csv" into "orders.<first 16 digits of the hash>.csv", and truncates
// a very long name. name_of_archived() reverses this, or returns nullopt if the name does not have
// that form.
std::string archive_name(std::string_view name, std::string_view hash);
std::optional<std::string> name_of_archived(std::string_view archived);
// Returns the 16 hash digits in an archived name. REQUIRES: name_of_archived() accepts the name.
std::string digits_of_archived(std::string_view archived);

// Escapes a text for use in a file name, so that different texts give different results. '/'
// becomes '_'. All other characters except letters, digits, '.' and '-' become %xx. A long result
// is truncated and ends with a hash of the text.
std::string file_name_part(std::string_view text);

// A template is a file name such as "{key}.json", which is filled from an outbound operation (an
// Effect). Its placeholders are {key} (the operation's unique key), {type}, {subject} (the ordering
// key) and {/pointer/into/the/document}.
Result<void> check_template(std::string_view text);
Result<std::string> fill_template(std::string_view text, const integration::Effect& effect);

// Returns a hash of the content as 32 hexadecimal digits.
std::string content_hash(std::string_view content);

}  // namespace mainstay::adapters
