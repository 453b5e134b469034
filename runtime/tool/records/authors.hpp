// The AUTHOR and NOTE columns of the tool's tables, which show who made a change and why. Scripts
// parse those tables, so the columns appear only with --authors.
#pragma once

#include <string>
#include <vector>

#include "runtime/tool/commands.hpp"

namespace mainstay::tool {

void add_authors_flag(CLI::App* command, bool& is_wanted);

// These two functions return the author cell, such as "token wms (ab12cd34)", and the note cell.
// `item` is a record version, a ledger entry or a change. The cell is "-" if there is no author or
// note.
std::string author_cell(const json::Value& item);
std::string note_cell(const json::Value& item);

// Prints a table like print_rows(). If `is_wanted` is true, the author and note columns are
// inserted before the last column.
int print_authored_rows(const Run& run, json::Array items, std::vector<Column> columns,
                        bool is_wanted);

}  // namespace mainstay::tool
