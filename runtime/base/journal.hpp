// Log levels for the systemd journal, which reads a prefix such as "<4>" at the start of each line.
#pragma once

#include <string>
#include <string_view>

#include "runtime/base/log.hpp"

namespace mainstay {

// Returns true if standard error is connected to the journal. The JOURNAL_STREAM variable alone
// does not prove this, because a child process may inherit it while its standard error is
// redirected.
bool stderr_is_journal();

// Returns `text` with the level's prefix at the start of each line.
std::string with_journal_level(LogLevel level, std::string_view text);

// Writes `text` to standard error without the log's format, for a program that has no log yet.
void print_to_stderr(LogLevel level, std::string_view text);

}  // namespace mainstay
