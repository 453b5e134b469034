// The fuzz targets for the parsers of files, definitions and messages. The parsers are grouped, and
// each group is built as one fuzzer. To fuzz another parser, add it to a group.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "runtime/base/random.hpp"

namespace mainstay::fuzz {

using Samples = std::vector<std::string>;

struct Parser {
  std::string name;
  // Returns whether the input was accepted. It must not crash, throw or open a connection.
  std::function<bool(const std::string& input)> feed;
  Samples samples;  // Valid inputs that serve as seeds for mutation.
};
using Parsers = std::vector<Parser>;

Parsers edi_parsers();
Parsers file_parsers();
Parsers workbook_parsers();
Parsers definition_parsers();
Parsers storage_parsers();
Parsers response_parsers();
Parsers message_parsers();
Parsers value_parsers();
Parsers exchange_parsers();

// This line separates the parts of an input that has several, such as settings and a file.
inline const std::string divider = "\n---\n";
std::pair<std::string, std::string> split_input(const std::string& input);

// Replaces one word, number, string or list with an extreme value, or duplicates or removes a line.
// Unlike a change of single bytes, this often keeps the syntax valid.
std::string with_odd_value(std::string text, Random& random);

// Returns the contents of all files with this extension under a folder of the source tree.
Samples files_below(const std::string& folder, std::string_view extension);

// Returns a temporary directory that is removed when the process exits.
const std::filesystem::path& scratch();
std::filesystem::path save(const std::string& name, const std::string& content);

}  // namespace mainstay::fuzz
