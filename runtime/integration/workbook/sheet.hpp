// Reads the rows of one worksheet as a stream. Not thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "runtime/integration/text/table.hpp"
#include "runtime/integration/workbook/parts.hpp"

namespace mainstay::workbook {

// A range of merged cells, with inclusive bounds. Rows count from 1, and columns from 0.
struct MergedRange {
  std::uint32_t top = 0, bottom = 0;
  std::uint32_t left = 0, right = 0;
};
using MergedRanges = std::shared_ptr<const std::vector<MergedRange>>;

// Returns the sheet's merged ranges, sorted by their top row. The file lists them after the rows,
// so this takes a separate pass. That pass also verifies the sheet's checksum before any row is
// used.
Result<MergedRanges> merged_ranges_of(Package& package, const SheetEntry& sheet);

// Returns a reader for the sheet's rows. The value of a merged range is repeated in each of its
// rows, in its left column.
Result<text::SheetRows> rows_of(std::shared_ptr<SharedParts> parts, const SheetEntry& sheet,
                                MergedRanges merged, CellForm form);

}  // namespace mainstay::workbook
