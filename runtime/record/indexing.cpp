#include "runtime/record/indexing.hpp"

#include <algorithm>

#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/index_key.hpp"

namespace mainstay::record {

namespace {

// The maximum number of declared indexes plus dropped indexes whose rows are still being removed.
constexpr std::size_t index_states_max = 4 * limits::indexes_max;

const std::string* pointer_of(const Declaration& declaration, std::string_view name) {
  for (const IndexDeclaration& index : declaration.indexes)
    if (index.name == name) return &index.pointer;
  return nullptr;
}

std::optional<std::string> value_at(const json::Value* root, std::string_view pointer) {
  const json::Value* found = root == nullptr ? nullptr : json::find(*root, pointer);
  return found == nullptr ? std::nullopt : index_key(*found);
}

// The index work that one log entry may still do. Bytes are limited as well as records, because 256
// records can be 256 MiB to parse.
struct IndexBudget {
  std::size_t records = limits::index_build_records;
  std::size_t bytes = limits::index_build_bytes;

  bool is_spent() const { return records == 0 || bytes == 0; }
  void take(std::size_t more_records, std::size_t more_bytes) {
    records -= std::min(records, more_records);
    bytes -= std::min(bytes, more_bytes);
  }
};

// Returns whether the record may have a row in this index. An index is built in key order, so until
// it is `ready`, only records with keys up to `built_to` can have one.
bool covers(const IndexState& index, std::string_view key) {
  return is_dropped(index) || index.ready || key <= index.built_to;
}

const std::string& pointer_of(const Declaration& declaration, const IndexState& index) {
  if (is_dropped(index)) return index.built_to;
  const std::string* pointer = pointer_of(declaration, index.name);
  ASSERT_MSG(pointer != nullptr, "an index goes with its declaration");
  return *pointer;
}

struct Row {
  std::string value;
  std::string key;
};

// Adds the next records to an index that is being built.
void build(ApplyContext& context, OpenCollection& collection, IndexState& index,
           IndexBudget& budget) {
  const std::string& pointer = pointer_of(*collection.declaration(), index);
  std::vector<Row> rows;  // Written after the scan, because a scan must not see its own writes.
  bool is_end = true;
  std::string last = index.built_to;
  context.state.scan_records(collection.name, "", index.built_to,
                             [&](std::string_view key, const Record& record) {
                               // Stops the scan, and notes that records remain.
                               if (budget.is_spent()) return is_end = false;
                               budget.take(1, record.value.size());
                               last = key;
                               if (record.tombstone) return true;
                               const auto root = json::parse(record.value.view());
                               auto value = value_at(root ? &*root : nullptr, pointer);
                               if (value) rows.push_back({*std::move(value), last});
                               return true;
                             });
  for (const Row& row : rows)
    context.state.put_index_row(collection.row.id, index.id, row.value, row.key);
  index.built_to = is_end ? "" : last;
  index.ready = is_end;
}

// Builds and removes the indexes of one collection, as far as the budget allows.
void work_on(ApplyContext& context, OpenCollection& collection, IndexBudget& budget) {
  for (IndexState& index : collection.row.indexes) {
    if (index.ready || budget.is_spent()) continue;
    if (is_dropped(index)) {
      const std::size_t most = budget.records;
      const std::size_t erased = context.state.erase_index_rows(collection.row.id, index.id, most);
      index.ready = erased < most;  // A dropped index is `ready` once all its rows are gone.
      budget.take(erased, 0);
    } else {
      build(context, collection, index, budget);
    }
  }
  std::erase_if(collection.row.indexes,
                [](const IndexState& index) { return is_dropped(index) && index.ready; });
  collection.changed = true;
}

}  // namespace

bool has_index_rows(const OpenCollection& collection, std::string_view key) {
  const auto& indexes = collection.row.indexes;
  return std::any_of(indexes.begin(), indexes.end(),
                     [&](const IndexState& index) { return covers(index, key); });
}

void update_index_rows(StateWriter& state, const OpenCollection& collection,
                       const RecordVersions& versions) {
  const Collection& row = collection.row;
  for (const IndexState& index : row.indexes) {
    if (!covers(index, versions.key)) continue;
    const std::string& pointer = pointer_of(*collection.declaration(), index);
    const auto was = value_at(versions.before, pointer);
    const auto is = is_dropped(index) ? std::nullopt : value_at(versions.after, pointer);
    if (was == is) continue;
    // MUTANT(name) is false except in tests that inject the named bug.
    if (was && !MUTANT(index_row_left_behind))
      state.erase_index_row(row.id, index.id, *was, versions.key);
    if (is) state.put_index_row(row.id, index.id, *is, versions.key);
  }
}

void work_on_indexes(ApplyContext& context) {
  auto& work = context.declarations.index_work();
  IndexBudget budget;
  for (auto at = work.begin(); at != work.end() && !budget.is_spent();) {
    OpenCollection& collection = context.collections.find(*at);
    if (collection.has_row) work_on(context, collection, budget);
    const auto& indexes = collection.row.indexes;
    const bool is_done = std::all_of(indexes.begin(), indexes.end(),
                                     [](const IndexState& index) { return index.ready; });
    at = is_done ? work.erase(at) : std::next(at);
  }
}

Result<void> redeclare_indexes(Collection& row, const Declaration* from, const Declaration& to) {
  for (IndexState& index : row.indexes) {
    if (is_dropped(index)) continue;
    const std::string* old = from == nullptr ? nullptr : pointer_of(*from, index.name);
    const std::string* now = pointer_of(to, index.name);
    const bool stays = old != nullptr && now != nullptr && *old == *now;
    // Marks the index as dropped. It loses its name, is not ready, and keeps its old pointer in
    // `built_to`.
    if (!stays) index = {index.id, "", false, old == nullptr ? "" : *old};
  }
  // An empty collection has no index rows to remove.
  if (row.live == 0) std::erase_if(row.indexes, is_dropped);
  for (const IndexDeclaration& declared : to.indexes) {
    const bool there =
        std::any_of(row.indexes.begin(), row.indexes.end(),
                    [&](const IndexState& index) { return index.name == declared.name; });
    if (there) continue;
    if (row.next_index == UINT16_MAX)
      return fail(Errc::conflict, "the collection has used up its index numbers");
    // An index of an empty collection is ready at once.
    row.indexes.push_back(
        {row.next_index++, declared.name, row.live == 0 || MUTANT(index_ready_unbuilt), ""});
  }
  if (row.indexes.size() > index_states_max)
    return fail(Errc::conflict, "earlier indexes are still being removed; try again soon");
  return {};
}

}  // namespace mainstay::record
