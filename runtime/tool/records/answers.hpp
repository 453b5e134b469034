// The business query commands `mainstay stock`, `orders`, `recall` and `search`, and helpers that
// request a complete list and print it as CSV.
#pragma once

#include <string>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

// Sends a GET request that may take long. The deadline is 60 seconds unless the user has set one.
Result<http::Reply> ask_patiently(Run& run, const std::string& target);

CLI::Option* add_csv_flag(CLI::App* command, bool& csv);
// Requests a list as CSV and prints it. `target` must already have a query string. Returns the exit
// code, which is 1 if the list is incomplete.
Result<int> print_csv(Run& run, const std::string& target);

void add_answer_commands(CLI::App& app, Run& run);

// Returns true if a cell is a number with a decimal point. Such a file needs a warning, because CSV
// cannot declare its decimal mark and a spreadsheet assumes the mark of its own locale.
bool has_decimal_cell(std::string_view csv);
void print_decimal_point_notice(const Run& run);

}  // namespace mainstay::tool
