// Groups the lines of an imported file by a finding, which is a warning or the cause of a
// rejection. The user then reads each finding once, with a count and its first lines. The code does
// no I/O.
#pragma once

#include <vector>

#include "runtime/base/result.hpp"

namespace mainstay::tool {

// The number of lines that a message usually names for one finding.
inline constexpr std::uint64_t import_lines_named_max = 20;

// Puts the line number and the key in front of the message, unless it starts with that number.
std::string at_import_line(std::uint64_t line, const std::string& key, const std::string& message);

struct ImportFindings {
  struct Group {
    std::string topic;  // Findings with the same topic are in the same group.
    std::string text;   // The message about the first line.
    Errc code = Errc::invalid_argument;
    std::uint64_t count = 0;
    std::string lines = {};  // The numbers of the first lines, such as "2, 5, 9".

    // Returns `text`. If the group has several lines, their count and their numbers follow.
    std::string summary() const;
  };

  // Adds the line to the group with this topic. A new group gets `text`.
  Group& add(const std::string& topic, std::string text, std::uint64_t line = 0);
  // Adds a rejected line to the group of its cause.
  void reject(std::uint64_t line, const std::string& key, const Error& why);

  std::uint64_t lines_named_max = import_lines_named_max;
  std::vector<Group> groups = {};  // In the order of their first lines.
  std::uint64_t rejected = 0;      // The number of calls of reject().
};

}  // namespace mainstay::tool
