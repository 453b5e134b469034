// Maintains the rows of secondary indexes. Each record change updates them. An added index is
// built, and a dropped index is removed, in small steps over several log entries. This header is
// private to the state machine's apply step.
#pragma once

#include <string_view>

#include "runtime/base/json.hpp"
#include "runtime/record/collections.hpp"
#include "runtime/record/draft.hpp"

namespace mainstay::record {

// Returns whether a change to this record may affect any index row.
bool has_index_rows(const OpenCollection& collection, std::string_view key);

// A record's values before and after a change. A value is null if the record is not live or not
// JSON, and therefore not indexed.
struct RecordVersions {
  std::string_view key;
  const json::Value* before = nullptr;
  const json::Value* after = nullptr;
};

void update_index_rows(StateWriter& state, const OpenCollection& collection,
                       const RecordVersions& versions);

// Runs the next step of building and removing indexes. A step handles at most
// limits::index_build_records records. It also stops after the record that reaches
// limits::index_build_bytes.
void work_on_indexes(ApplyContext& context);

// Updates the index states in the collection's `row` when its declaration changes from `from` to
// `to`. An index with an unchanged name and JSON pointer is kept. Other indexes are marked to be
// built or removed. `from` is null for a new collection. Errors: conflict if there are too many
// indexes.
Result<void> redeclare_indexes(Collection& row, const Declaration* from, const Declaration& to);

// A dropped index, whose rows are still being removed, has an empty name. Its field `built_to` then
// holds its JSON pointer. With that pointer, a change or deletion of a record can still remove the
// record's row from the index, so that an empty collection never has index rows.
inline bool is_dropped(const IndexState& index) {
  return index.name.empty();
}

}  // namespace mainstay::record
