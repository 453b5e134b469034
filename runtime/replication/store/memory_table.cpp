#include "runtime/replication/store/memory_table.hpp"

#include <algorithm>
#include <bit>

#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"

namespace mainstay::store {

// One version of a row's value. The value's bytes follow this struct in memory, aligned as Cap'n
// Proto requires.
struct MemoryTable::Node::Value {
  const Value* older;
  Moment moment;
  std::uint32_t bytes;
};

namespace {

constexpr std::size_t table_bytes_per_bucket = 256;

std::uint32_t bucket_hash(std::string_view key) {
  return static_cast<std::uint32_t>(std::hash<std::string_view>{}(key));
}

}  // namespace

std::optional<std::string_view> MemoryTable::Node::value_at(Moment moment) const {
  for (const Value* at = newest_.load(std::memory_order_acquire); at != nullptr; at = at->older)
    if (at->moment <= moment || MUTANT(view_sees_later_rows))
      return std::string_view{reinterpret_cast<const char*>(at + 1), at->bytes};
  return std::nullopt;
}

MemoryTable::MemoryTable(std::size_t expected_bytes)
    : block_bytes_{std::min(expected_bytes / 32, 64 * limits::kib)},
      buckets_(std::bit_floor(expected_bytes / table_bytes_per_bucket + 1)),
      bytes_{buckets_.size() * sizeof(Node::Link)} {
  for (List& list : lists_) {
    list.head = make_node(Table::records, {}, height_max);
    list.tail.fill(list.head);
  }
}

// --- writing ---

// Takes `bytes` from the free rest of `block`, and starts a new block if the rest is too small. A
// large request gets its own allocation, so that the rest is not wasted.
char* MemoryTable::allocate(std::span<char>& block, std::size_t bytes) {
  bytes = (bytes + alignof(Node) - 1) / alignof(Node) * alignof(Node);
  if (bytes > block.size()) {
    const bool is_large = bytes > block_bytes_ / 4;
    const std::size_t taken = is_large ? bytes : block_bytes_;
    char* const memory = blocks_.emplace_back(std::make_unique_for_overwrite<char[]>(taken)).get();
    bytes_ += taken;
    if (is_large) return memory;
    block = {memory, taken};
  }
  return std::exchange(block, block.subspan(bytes)).data();
}

MemoryTable::Node* MemoryTable::make_node(Table table, std::string_view key, std::uint8_t height) {
  const std::size_t key_at = sizeof(Node) + height * sizeof(Node::Link);
  char* const memory = allocate(for_nodes_, key_at + key.size());
  Node* const node = new (memory) Node;
  node->key_bytes_ = static_cast<std::uint16_t>(key.size());
  node->table_ = table;
  node->height_ = height;
  std::uninitialized_value_construct_n(node->links(), height);
  key.copy(memory + key_at, key.size());
  return node;
}

// Picks a random height for a skip list node, so that each level has a quarter of the nodes of the
// level below. The random numbers come from a linear congruential generator.
std::uint8_t MemoryTable::draw_height() {
  height_state_ = height_state_ * 6364136223846793005U + 1442695040888963407U;
  const int height = 1 + std::countl_zero(height_state_) / 2;
  return static_cast<std::uint8_t>(std::min<int>(height, height_max));
}

void MemoryTable::put(Table table, std::string_view key, std::string_view value) {
  ASSERT(!key.empty() && key.size() <= limits::lmdb_key_bytes_max);
  const std::uint32_t hash = bucket_hash(key);
  Node* node = find(table, key, hash);
  if (node == nullptr) {
    node = make_node(table, key, draw_height());
    node->hash_ = hash;
    link(*node);
  }
  char* const memory = allocate(for_values_, sizeof(Node::Value) + value.size());
  value.copy(memory + sizeof(Node::Value), value.size());
  const auto bytes = static_cast<std::uint32_t>(value.size());
  node->newest_.store(new (memory) Node::Value{node->newest_.load(), moment_, bytes},
                      std::memory_order_release);
  if (key < front(table) && !MUTANT(queue_front_not_lowered)) front(table) = key;
}

// Links the node from the lowest level upwards. A concurrent reader that finds the node on one
// level can therefore continue on every level below.
void MemoryTable::link(Node& node) {
  Path& tail = list_of(node.table_).tail;
  Path before = tail;
  if (node.key() < tail[0]->key()) search(node.table_, node.key(), before);
  for (std::size_t level = 0; level < node.height_; ++level) {
    Node::Link& from = before[level]->links()[level];
    node.links()[level].store(from.load(), std::memory_order_relaxed);
    from.store(&node, std::memory_order_release);
    if (before[level] == tail[level]) tail[level] = &node;
  }
  Node::Link& bucket = buckets_[node.hash_ & (buckets_.size() - 1)];
  node.same_bucket_ = bucket.load();
  bucket.store(&node, std::memory_order_release);
  ++keys_;
}

// --- reading ---

MemoryTable::Node* MemoryTable::find(Table table, std::string_view key, std::uint32_t hash) const {
  Node* node = buckets_[hash & (buckets_.size() - 1)].load(std::memory_order_acquire);
  while (node != nullptr && (node->hash_ != hash || node->table_ != table || node->key() != key))
    node = node->same_bucket_;
  return node;
}

const MemoryTable::Node* MemoryTable::find(Table table, std::string_view key) const {
  return find(table, key, bucket_hash(key));
}

const MemoryTable::Node* MemoryTable::search(Table table, std::string_view key, Path& path) const {
  Node* before = lists_[static_cast<std::size_t>(table)].head;
  // The node that ended the search on the level above. It is on all lower levels too, so it ends
  // the search there without a key comparison.
  const Node* after = nullptr;
  for (std::size_t level = height_max; level-- > 0;) {
    Node* next = before->links()[level].load(std::memory_order_acquire);
    while (next != nullptr && next != after && next->key() < key) {
      before = next;
      next = before->links()[level].load(std::memory_order_acquire);
    }
    path[level] = before;
    after = next;
  }
  return after;
}

const MemoryTable::Node* MemoryTable::first_from(Table table, std::string_view key) const {
  // A queue's scan starts at a key that exists, and the hash table finds that key faster.
  if (const Node* const same = find(table, key)) return same;
  Path path;
  return search(table, key, path);
}

const MemoryTable::Node* MemoryTable::last_before(Table table, std::string_view key) const {
  Path path;
  search(table, key, path);
  // Only the list's head has an empty key.
  return path[0]->key().empty() ? nullptr : path[0];
}

// --- reading the active and the frozen table together ---

std::optional<std::string_view> MemoryRows::find(Table table, std::string_view key) const {
  for (const Layer* layer : {&active, &frozen}) {
    const MemoryTable::Node* const node = layer->table ? layer->table->find(table, key) : nullptr;
    if (node == nullptr || (layer == &frozen && MUTANT(frozen_table_not_searched))) continue;
    if (const auto value = node->value_at(layer->moment)) return value;
  }
  return std::nullopt;
}

std::optional<lmdb::Cursor::Row> MemoryRows::last_before(Table table, std::string_view key,
                                                         std::string_view prefix) const {
  std::optional<lmdb::Cursor::Row> last;
  for (const Layer* layer : {&active, &frozen}) {
    if (!layer->table) continue;
    for (const MemoryTable::Node* node = layer->table->last_before(table, key);
         node != nullptr && node->key().starts_with(prefix);
         node = layer->table->last_before(table, node->key())) {
      const auto value = node->value_at(layer->moment);
      if (!value) continue;
      if (!last || last->key < node->key()) last = {node->key(), *value};
      break;
    }
  }
  return last;
}

MemoryCursor::MemoryCursor(const MemoryRows* rows, Table table, std::string_view from,
                           std::string_view prefix)
    : prefix_{prefix} {
  if (rows == nullptr) return;
  active_.layer = &rows->active;
  frozen_.layer = &rows->frozen;
  for (LayerCursor* cursor : {&active_, &frozen_})
    if (cursor->layer->table) move(*cursor, cursor->layer->table->first_from(table, from));
}

// Moves the cursor to the first node at or after `from` that is visible to this reader. Keys that
// were first written after `layer->moment` are skipped.
void MemoryCursor::move(LayerCursor& cursor, const MemoryTable::Node* from) const {
  cursor.node = nullptr;
  for (; from != nullptr && from->key().starts_with(prefix_); from = from->next()) {
    const auto value = from->value_at(cursor.layer->moment);
    if (!value) continue;
    cursor.node = from;
    cursor.value = *value;
    return;
  }
}

std::optional<lmdb::Cursor::Row> MemoryCursor::next() {
  // Take the smaller key. If both tables have it, the active table has the newer value.
  const bool is_active = frozen_.node == nullptr ||
                         (active_.node != nullptr && active_.node->key() <= frozen_.node->key());
  const LayerCursor& first = is_active ? active_ : frozen_;
  if (first.node == nullptr) return std::nullopt;
  const lmdb::Cursor::Row row{first.node->key(), first.value};
  if (row.value.empty()) ++first.layer->table->erased_passed();
  for (LayerCursor* cursor : {&active_, &frozen_})
    if (cursor->node != nullptr && cursor->node->key() == row.key)
      move(*cursor, cursor->node->next());
  return row;
}

}  // namespace mainstay::store
