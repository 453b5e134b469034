// Adapts the rows of a file that `mainstay import` reads to the collection's declaration, and
// validates them. ImportOptions holds the command's options and that declaration. An ImportItem is
// one record or ledger entry from the file. These functions do no I/O.
#pragma once

#include "runtime/tool/records/import_source.hpp"

namespace mainstay::tool {

// Returns the type that the declaration gives the field which a header names.
integration::CellType type_of_column(const ImportOptions& options, const std::string& column);
// Returns the values of the field's `enum` if it lists both text and other values.
json::Array choices_of_column(const ImportOptions& options, const std::string& column);

// Returns true for a dimension of the ledger, such as "item" or "to.location".
bool is_dimension_column(const ImportOptions& options, std::string_view column);

// Returns the field name for each column title. A title such as "Item" becomes the declared name
// "item" if the declaration would otherwise reject the row.
std::vector<std::string> field_names_of(std::vector<std::string> titles,
                                        const ImportOptions& options);

// Returns the record value for a row. The key field stays in the value only if the schema or an
// index names that field. The fields of a key with several columns always stay.
//
// `is_table` is true if the row comes from a table, such as a CSV file. A table has a cell for
// every column, so it cannot omit a field. Empty cells that the declaration rejects are therefore
// left out, or become null if the field is required.
json::Value record_of_row(json::Value row, const ImportOptions& options, bool is_table);
// Works like record_of_row(), for a ledger entry. A key field stays if it is a part of the entry.
json::Value entry_of_row(json::Value row, const ImportOptions& options,
                         const std::vector<std::string>& key_fields, bool is_table);

// Moves fields such as "to.location" and "data.time" into their objects. It also gives the entry an
// empty `data` object if the ledger's schema needs one. REQUIRES: the entry is an object.
void complete_entry(json::Value& entry, const record::Declaration& declaration);

// Returns true for a stock move that counts from its posting time in past stock. A reversal counts
// from the time of its original instead. The time of an undated opening is unknown, so past stock
// before its posting is reported as partial.
bool counts_from_posting(const json::Value& entry);

// Gives a copied entry its original posting time as `data.time`, because the copy is posted later.
// An entry that is already stored without a time stays equal to the stored one.
// REQUIRES: counts_from_posting(item.value).
void date_copied_entry(ImportItem& item);

// Makes the item's value a JSON merge patch for the stored record, and replaces the value with the
// result. The empty cells of a table change nothing. A new record needs no patch.
void merge_into_stored(ImportItem& item, bool is_table);

// Runs the checks that need no other records, such as those of the key, the size and the schema. It
// sets `item.text` and `item.is_unchanged`. Fails with `invalid_argument` or `too_large`.
Result<void> check_import_item(ImportItem& item, const record::Declaration& declaration);

}  // namespace mainstay::tool
