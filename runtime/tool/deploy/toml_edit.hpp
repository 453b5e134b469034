// Changes TOML files that people edit, too.
#pragma once

#include <string>

#include "runtime/base/json.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::tool {

// `value` is in TOML syntax. The other lines and the comments stay as they are.
std::string with_toml_option(const std::string& toml, const std::string& section,
                             const std::string& key, const std::string& value);

// A missing file is empty.
Result<std::string> read_optional_text(const sys::Path& file);
Result<json::Value> read_toml_file(const sys::Path& file);

// Sets the options that differ, and returns whether any did. Errors: conflict if the file defines
// the section without a header.
Result<bool> set_toml_options(const sys::Path& file, const std::string& section,
                              const json::Object& options);

// A whole file, with inline tables.
std::string toml_text_of(const json::Value& table);

}  // namespace mainstay::tool
