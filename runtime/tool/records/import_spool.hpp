// Stores lists of texts outside the import's memory, in a temporary file. If that file cannot be
// written, the texts stay in memory. Not thread-safe.
#pragma once

#include <tuple>

#include "runtime/integration/workbook/spool.hpp"

namespace mainstay::tool {

class ImportSpool {
 public:
  // Returns the offset for read(). REQUIRES: no text contains a line break.
  std::uint64_t add(const std::vector<std::string>& texts) {
    std::string lines;
    for (const std::string& one : texts) lines.append(one).push_back('\n');
    std::string size = std::to_string(lines.size());
    size.resize(size_bytes, ' ');
    const std::uint64_t offset = spool_.size();
    std::ignore = spool_.append(size + lines);  // After an error, the bytes stay in memory.
    return offset;
  }

  // Fails with `io_error`.
  Result<std::vector<std::string>> read(std::uint64_t offset) {
    TRY_ASSIGN(const std::string size, spool_.read(offset, size_bytes));
    TRY_ASSIGN(const std::string lines, spool_.read(offset + size_bytes, std::stoull(size)));
    std::vector<std::string> texts;
    for (std::size_t at = 0; at < lines.size(); at += texts.back().size() + 1)
      texts.push_back(lines.substr(at, lines.find('\n', at) - at));
    return texts;
  }

 private:
  // Each list is stored as its size in this many characters, followed by one line for each text.
  static constexpr std::size_t size_bytes = 8;
  workbook::Spool spool_;
};

}  // namespace mainstay::tool
