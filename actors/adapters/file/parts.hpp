// A FilePart is the content of one message in an inbound file. Parts are produced one at a time, so
// reading needs memory only for the file's text and the current part.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "runtime/base/result.hpp"

namespace mainstay::adapters {

// The text of a file, in UTF-8.
using SharedText = std::shared_ptr<const std::string>;

// Properties of a message's spreadsheet cells that their text does not show: which cells were
// merged, and which were stored as numbers.
struct CellOrigins {
  std::size_t rows = 0;
  // Maps a column to the first row that only repeats the value of a merged cell. Columns and rows
  // count from 0.
  std::map<std::size_t, std::size_t> merged;
  // The columns in which number cells or text cells hold a decimal fraction, such as 1.5 or 1,5.
  // Each column is paired with the decimal mark that was found.
  std::set<std::pair<std::size_t, char>> numbers, texts;
};

struct FilePart {
  std::size_t number = 1;  // The number of the part's first row within the file.
  std::string body;        // The text of the part. For CSV, it includes the header.
  // The part includes rows that are not adjacent in the file, or that have no group key.
  bool gathered = false;
  // The part cannot be decoded, and the first line of `body` gives the reason.
  bool is_rejected = false;
  // Set if the rest of the file cannot be read at present. This part is then the last one, and does
  // not become a message.
  std::optional<Error> failure = {};
  CellOrigins cells = {};
};

// Returns the next part, or nullopt at the end. Errors that concern the whole file are reported
// earlier, by the function that creates this iterator.
using FileParts = std::function<std::optional<FilePart>()>;

}  // namespace mainstay::adapters
