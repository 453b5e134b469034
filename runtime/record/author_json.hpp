// Formats the author of a record version as JSON, for API responses and archives.
#pragma once

#include <string>

#include "runtime/record/author.hpp"
#include "runtime/record/types.hpp"

namespace mainstay::record {

void append_author_object(std::string& out, const Author& author);

// Appends `,"author":{…}`, or nothing if the author is unknown.
//
// When the API lists records or ledger entries, it calls this only if the client asks for authors.
// Earlier releases of the command-line tool export list items unchanged, and recognize them on
// import by their number of fields. An extra field would break that import.
void append_author(std::string& out, const Record& version);

}  // namespace mainstay::record
