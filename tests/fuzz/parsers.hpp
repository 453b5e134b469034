// The parsers of files, definitions and messages, in groups. Each group is one fuzzer. To fuzz
// another parser, add a row to a group.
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
  Samples samples;  // The parser accepts each of them.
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

// An input with several parts, such as settings and a file, has this line between them.
inline const std::string divider = "\n---\n";
std::pair<std::string, std::string> split_input(const std::string& input);

// Replaces one word, number, string or list with an extreme one, or repeats or removes a line.
// Unlike changes of single bytes, this often keeps the syntax valid.
std::string with_odd_value(std::string text, Random& random);

// The contents of the files with this extension below a folder of the source tree.
Samples files_below(const std::string& folder, std::string_view extension);

// A directory that is removed when the process exits.
const std::filesystem::path& scratch();
std::filesystem::path save(const std::string& name, const std::string& content);

}  // namespace mainstay::fuzz
