// A file as the messages that are made of it, one after the other: memory in proportion to one of
// them, and to the text. Plain.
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

// In UTF-8.
using SharedText = std::shared_ptr<const std::string>;

// What a sheet knows about the cells of a message, and their text does not show.
struct CellOrigins {
  std::size_t rows = 0;
  // By column: the first row that only repeats a merged cell. Both count from 0.
  std::map<std::size_t, std::size_t> merged;
  // The columns in which number cells, or text cells, look like 1.5 or 1,5. Each has that mark.
  std::set<std::pair<std::size_t, char>> numbers, texts;
};

struct FilePart {
  std::size_t number = 1;  // among the file's rows: its own, or that of its first
  std::string body;        // what stands there; CSV: below the header
  // It has rows that neither follow one another nor name what they belong to.
  bool gathered = false;
  // The first line of the body says why the part cannot be decoded.
  bool is_rejected = false;
  // The rest of the file cannot be read now. This part is then the last, and is no message.
  std::optional<Error> failure = {};
  CellOrigins cells = {};
};

// The next one; nothing: that was all. What can be wrong with the file as a whole was found before.
using FileParts = std::function<std::optional<FilePart>()>;

}  // namespace mainstay::adapters
