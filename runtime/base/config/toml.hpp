// Converts TOML files to flat lists of settings or to JSON. Only this module uses toml++.
#pragma once

#include <string>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/base/result.hpp"

namespace mainstay::config {

struct FileSetting {
  std::string name;   // For example "api.listen".
  std::string text;   // The value in the text form that values.hpp describes.
  std::string where;  // The location, such as "mainstayd.toml:12:3".
  // An error message if the value has the wrong type for the option, and otherwise empty.
  std::string problem;
};

// Reads the options of mainstayd. Fails with `invalid_argument` if the text is not valid TOML. The
// message gives the file and the line.
Result<std::vector<FileSetting>> read_toml(const std::string& file_name, const std::string& text);

// Reads a file of string settings that are not options of mainstayd, such as the tool's contexts.
// Each setting is named "section.name" or "name". A list of strings is joined with commas. The
// errors are those of read_toml().
Result<std::vector<FileSetting>> read_texts(const std::string& file_name, const std::string& text);

// Converts any TOML file to JSON. Tables become objects, dates and times become strings, and
// integers stay exact. The errors are those of read_toml().
Result<json::Value> read_table(const std::string& file_name, const std::string& text);

}  // namespace mainstay::config
