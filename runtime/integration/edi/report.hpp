// Splits a report that has too many items for one message, such as a warehouse's stock report (846,
// INVRPT). Each part is a complete transaction, and repeats the segments before and after the
// items. All functions are pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "runtime/integration/edi/envelope.hpp"
#include "runtime/integration/edi/guide.hpp"

namespace mainstay::edi {

struct Part {
  std::size_t first = 1;  // The 1-based position of the part's first item in the report.
  std::string text;       // The part's header, segments and trailer.
};

// Splits the transaction into parts of at most `items_max` items. An item that repeats an inner
// loop, such as one quantity per location, counts once per repetition. Returns an empty vector if
// the transaction is not a report or needs no splitting. `text` is the whole file.
std::vector<Part> parts_of(const Guide& guide, std::string_view text, const Delimiters& delimiters,
                           const Transaction& transaction, std::size_t items_max);

// Gives each item without a line number its position in the whole report, so that no two parts use
// the same number. `document` is one part as JSON, and `first` is its Part::first.
void number_items(const Guide& guide, json::Value& document, std::size_t first);

}  // namespace mainstay::edi
