// Edits TOML files that people also edit by hand, and preserves their comments and layout.
#pragma once

#include <string>

#include "runtime/base/json.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::tool {

// Returns `toml` with the option set to `value`, which is in TOML syntax. All other lines stay
// unchanged.
std::string with_toml_option(const std::string& toml, const std::string& section,
                             const std::string& key, const std::string& value);

// These two functions treat a missing file as empty.
Result<std::string> read_optional_text(const sys::Path& file);
Result<json::Value> read_toml_file(const sys::Path& file);

// Sets the options whose values differ, and returns true if there were any. Fails with `conflict`
// if the file defines the section without a [section] header.
Result<bool> set_toml_options(const sys::Path& file, const std::string& section,
                              const json::Object& options);

// Formats a table as a complete TOML file, with nested tables written inline.
std::string toml_text_of(const json::Value& table);

}  // namespace mainstay::tool
