// Formats the author of a record version as JSON, for API responses and archives.
#pragma once

#include <string>

#include "runtime/record/author.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::record {

void append_author_object(std::string& out, const Author& author);

// Appends `,"author":{…}`, or nothing if the author is unknown. Lists of records and ledger entries
// include the author only on request. The reason is that earlier releases of the command-line tool
// export list items unchanged, and recognize them on import by their number of fields.
void append_author(std::string& out, const Record& version);

}  // namespace mainstay::record
