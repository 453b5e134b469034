// Carries information about merged cells and number cells from a workbook to the mapping, which
// converts a message to records. A message's body is CSV, which cannot express this information.
// Adding it to the body would also change the message's identity. It therefore goes into a
// parameter of the content type.
#pragma once

#include <string>

#include "actors/adapters/file/formats.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::adapters {

// Returns the merged cells and the decimal fractions of one row.
CellOrigins origins_of(const text::TableRow& row);
// Adds the information about the rows `below` to that about the preceding rows in `cells`.
void append_origins(CellOrigins& cells, const CellOrigins& below);
// Returns the parameter to append to the part's content type, or "" if none is needed.
std::string cells_parameter(const FilePart& part);

// Converts the document's number cells to the decimal mark that the mapping expects. Errors:
// invalid_argument if the mapping would read a cell with an error, or count a merged quantity more
// than once.
Result<void> fit_cells(json::Value& document, const integration::RawMessage& message,
                       const FileForm& form, const integration::Mapping& mapping);

}  // namespace mainstay::adapters
