// Verifies a crash image, which is a data directory as a power failure could have left it. The
// check opens the directory with the real store, as a starting node would. It then checks every log
// entry against its checksum and hash chain, and all records against the state hash. Call it in a
// separate process, because the store ends the process when it finds corruption.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "runtime/base/result.hpp"

namespace mainstay::torture {

// The Raft state that was found in a data directory.
struct Opened {
  std::uint64_t term = 0;
  std::uint64_t vote = 0;        // The node that it voted for in this term, or 0.
  std::uint64_t last_index = 0;  // The index of the last log entry.
  std::uint64_t applied = 0;     // The index of the last entry applied to the records.
  bool operator==(const Opened&) const = default;
};

// Fails with the error of the store if the directory cannot be opened or verified.
Result<Opened> open_image(const std::filesystem::path& directory, std::uint32_t node);

// Convert an Opened to one line of text and back, to pass it between processes. Parsing fails with
// `invalid_argument`.
std::string to_line(const Opened& opened);
Result<Opened> opened_of(const std::string& line);

}  // namespace mainstay::torture
