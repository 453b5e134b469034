// An in-memory table of rows that are applied but not yet written to LMDB (flusher.hpp). One
// MemoryTable holds the rows of all LMDB tables, so each access names a `Table`. This header is
// private to runtime/replication/store.
//
// A MemoryTable only grows. Each key has a list of values, each tagged with a Moment, which is a
// version number. A reader sees the rows as of its own moment, regardless of later writes. An empty
// value means that the row was erased. A hash table finds single keys, and a skip list for each
// `Table` keeps the keys in order. One thread writes, and any thread may read without a lock.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/replication/store/record_tables.hpp"

namespace mainstay::store {

class MemoryTable {
 public:
  // The "meta" table is not kept in memory.
  static constexpr std::size_t tables = RecordTables::count - 1;
  using Moment = std::uint32_t;
  static constexpr Moment latest = UINT32_MAX;

  // A key with its values. It lives as long as the table.
  class Node {
   public:
    std::string_view key() const {
      return {reinterpret_cast<const char*>(links() + height_), key_bytes_};
    }
    // Returns the key's value as of `moment`, or nullopt if the key was first written later.
    std::optional<std::string_view> value_at(Moment moment) const;
    const Node* next() const { return links()->load(std::memory_order_acquire); }

   private:
    friend class MemoryTable;
    struct Value;
    using Link = std::atomic<Node*>;

    // The links and then the key follow the node in memory.
    Link* links() const { return reinterpret_cast<Link*>(const_cast<Node*>(this) + 1); }

    std::atomic<const Value*> newest_{nullptr};
    Node* same_bucket_ = nullptr;
    std::uint32_t hash_ = 0;
    std::uint16_t key_bytes_ = 0;
    Table table_ = Table::records;
    std::uint8_t height_ = 0;
  };

  // The table may exceed `expected_bytes`, but searches then get slower.
  explicit MemoryTable(std::size_t expected_bytes);

  // --- For the writer thread only ---
  void put(Table table, std::string_view key, std::string_view value);
  // Returns a version number (a moment) for value_at(). A read at that moment sees all rows written
  // so far, and none of the rows written later.
  Moment end_moment() { return moment_++; }
  // Returns a modifiable lower bound for the keys of `table` that are not erased, both in memory
  // and in LMDB. The `commits` and `expiry` tables are queues, whose first row is erased again and
  // again. Their consumer raises the bound after each search, so that the next search starts after
  // the erased rows. put() lowers the bound if it writes a smaller key.
  std::string& front(Table table) { return list_of(table).front; }
  std::size_t bytes() const { return bytes_; }  // The size of the allocated memory.
  std::size_t keys() const { return keys_; }

  // --- For any thread. The searches return null if there is no such key. ---
  const Node* find(Table table, std::string_view key) const;
  // Returns the node with the smallest key that is not less than `key`.
  const Node* first_from(Table table, std::string_view key) const;
  const Node* last_before(Table table, std::string_view key) const;
  // Counts the erased rows that scans had to step over.
  std::atomic<std::size_t>& erased_passed() const { return erased_passed_; }

 private:
  static constexpr std::uint8_t height_max = 9;
  // A path has one node for each level of the skip list.
  using Path = std::array<Node*, height_max>;
  struct List {
    Node* head = nullptr;
    // The last node on each level, so that appending in key order needs no search.
    Path tail{};
    std::string front;
  };

  List& list_of(Table table) { return lists_[static_cast<std::size_t>(table)]; }
  Node* find(Table table, std::string_view key, std::uint32_t hash) const;
  // Returns the first node whose key is not less than `key`. Stores its predecessor on each level
  // in `path`.
  const Node* search(Table table, std::string_view key, Path& path) const;
  // Inserts a node into its skip list and into the hash table.
  void link(Node& node);
  Node* make_node(Table table, std::string_view key, std::uint8_t height);
  std::uint8_t draw_height();
  char* allocate(std::span<char>& block, std::size_t bytes);

  const std::size_t block_bytes_;
  std::vector<Node::Link> buckets_;
  std::array<List, tables> lists_;
  std::vector<std::unique_ptr<char[]>> blocks_;
  // The unused rest of the current memory block for nodes and for values. Separate blocks let a
  // search touch less memory.
  std::span<char> for_nodes_, for_values_;
  std::size_t bytes_;
  std::size_t keys_ = 0;
  Moment moment_ = 0;
  std::uint64_t height_state_ = 0;
  mutable std::atomic<std::size_t> erased_passed_{0};
};

// The in-memory rows that one reader sees. They take precedence over the rows of its LMDB
// transaction. The `active` table receives writes, and the older `frozen` table is being flushed to
// LMDB.
struct MemoryRows {
  struct Layer {
    std::shared_ptr<const MemoryTable> table;  // may be null
    MemoryTable::Moment moment = MemoryTable::latest;
  };
  Layer active, frozen;
  record::Counters counters;

  // Returns nullopt if the row is not in memory, so that the caller must search LMDB. An empty
  // value means that the row was erased.
  std::optional<std::string_view> find(Table table, std::string_view key) const;
  // Returns the last row before `key` that starts with `prefix`. It may be an erased row.
  std::optional<lmdb::Cursor::Row> last_before(Table table, std::string_view key,
                                               std::string_view prefix) const;
};

// Iterates in key order over the in-memory rows that start with `prefix`, beginning at `from`.
// Erased rows are included.
class MemoryCursor {
 public:
  // `rows` may be null. `rows` and `prefix` must outlive the cursor.
  MemoryCursor(const MemoryRows* rows, Table table, std::string_view from, std::string_view prefix);

  std::optional<lmdb::Cursor::Row> next();

 private:
  struct LayerCursor {
    const MemoryRows::Layer* layer = nullptr;
    const MemoryTable::Node* node = nullptr;
    std::string_view value;
  };
  void move(LayerCursor& cursor, const MemoryTable::Node* from) const;

  std::string_view prefix_;
  LayerCursor active_, frozen_;
};

}  // namespace mainstay::store
