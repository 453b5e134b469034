#include "runtime/tool/records/import_wording.hpp"

#include <string_view>

namespace mainstay::tool {

namespace {

struct Rewording {
  std::string_view current, released;
};

// Each pair has the `current` wording of an error message and its wording in release 0.5.0
// (`released`). If you reword the message of a rejected line, change `current`. Never change
// `released`, because the hashes in saved import positions depend on it.
constexpr Rewording rewordings[] = {
    {". Set the encoding of the file. These encodings can read the bytes: ",
     "; other encodings read the same bytes, set encoding to the one that is meant: "},
    {" contains a value larger than ", " holds a value of more than "},
    {"starts a quoted field that has no closing quote", "begins a quoted field that does not end"},
    {"has text after the closing quote of a field. Inside a quoted field, write each quote twice",
     "has more behind a quoted field; a quote within one stands twice"},
    {"contains a zero byte, which is not allowed in text", "holds a zero byte, which is no text"},
    {" field, but the header in line ", " fields, the header in line "},
    {" fields, but the header in line ", " fields, the header in line "},
    {"', which is not a number with a decimal ", "', which is no number with a decimal "},
    {". Use --decimal point or --decimal comma", ": say --decimal point or comma"},
    {"is not a valid number or JSON value. Correct the value, or remove the column from --as-json",
     "is neither a number nor other JSON"},
    {"was shortened by the program that wrote it, so its last digits are lost",
     "was shortened where it was written, and its last digits are lost"},
    {"has shortened. Format the column as text and save the file again",
     "has shortened; save its column as text"},
    {"this row contains totals and is not a record", "this is a row of totals, and no record"},
};

}  // namespace

std::string in_released_wording(std::string fault) {
  for (const auto& [current, released] : rewordings)
    if (const std::size_t at = fault.rfind(current); at != std::string::npos)
      return fault.replace(at, current.size(), released);
  return fault;
}

}  // namespace mainstay::tool
