// The body of a workbook's message is CSV, which shows neither merged cells nor number cells. The
// body is part of the message's identity, so these facts travel in its content type. Pure.
#pragma once

#include <string>

#include "actors/adapters/file/formats.hpp"
#include "runtime/integration/adapter.hpp"
#include "runtime/integration/mapping/mapping.hpp"

namespace mainstay::adapters {

CellOrigins origins_of(const text::TableRow& row);
void append_origins(CellOrigins& cells, const CellOrigins& below);
// Returns the parameter for the part's content type, or "" if there is nothing to say.
std::string cells_parameter(const FilePart& part);

// Gives the document's number cells the decimal mark that the mapping expects. Errors:
// invalid_argument if the mapping would use an error cell, or count a merged quantity again.
Result<void> fit_cells(json::Value& document, const integration::RawMessage& message,
                       const FileForm& form, const integration::Mapping& mapping);

}  // namespace mainstay::adapters
