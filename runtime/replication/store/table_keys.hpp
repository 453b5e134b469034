// Builds the keys of the record store's tables without allocating. The top of record_store.cpp
// describes the keys, and static_asserts in limits.hpp ensure that every key fits. This header is
// private to runtime/replication/store.
#pragma once

#include <algorithm>
#include <array>
#include <cstring>
#include <optional>
#include <string_view>

#include "runtime/base/limits.hpp"
#include "runtime/record/index_key.hpp"
#include "runtime/record/types.hpp"
#include "runtime/replication/store/byte_order.hpp"

namespace mainstay::store {

// No collection name, record key or index value contains this byte.
inline constexpr char separator = '\0';

// A buffer for building a key. Input that is longer than any row's key is truncated. This is
// harmless, because such a key matches no row and sorts the same with or without truncation.
class TableKey {
 public:
  TableKey& text(std::string_view bytes) {
    const std::size_t taken = std::min(bytes.size(), bytes_.size() - size_);
    if (taken != 0) std::memcpy(bytes_.data() + size_, bytes.data(), taken);
    size_ += taken;
    return *this;
  }
  // Ends a text part by appending the separator.
  TableKey& end() { return text({&separator, 1}); }
  // Appends a number in big-endian byte order.
  template <class Number>
  TableKey& big(Number value) {
    char bytes[sizeof value];
    for (std::size_t i = 0; i < sizeof value; ++i)
      bytes[i] = static_cast<char>(value >> (8 * (sizeof value - 1 - i)) & 0xff);
    return text({bytes, sizeof bytes});
  }

  std::string_view view() const { return {bytes_.data(), size_}; }

 private:
  std::array<char, limits::lmdb_key_bytes_max> bytes_;
  std::size_t size_ = 0;
};

// Returns a key of the `records` table, or a key prefix if `key` is a prefix. The `balances` table
// uses the same layout, and `key` then holds the balance's encoded dimension values.
inline TableKey row_key(std::string_view collection, std::string_view key) {
  TableKey whole;
  whole.text(collection).end().text(key);
  return whole;
}

// Returns the history key of the record's old version with this revision. These keys sort by
// record, and then by revision.
inline TableKey history_key(std::string_view collection, std::string_view key,
                            record::Revision revision) {
  TableKey whole;
  whole.text(collection).end().text(key).end().big(revision);
  return whole;
}

// The first byte of the history keys that superseded_key() builds. No collection name starts with
// this byte, and it sorts after all names.
inline constexpr char in_order_mark = '\xff';

// Returns the history key of the version that was replaced at revision `by`. These keys sort in the
// order in which the versions were replaced.
inline TableKey superseded_key(record::Revision by, std::string_view collection,
                               std::string_view key) {
  TableKey whole;
  whole.text({&in_order_mark, 1}).big(by).text(collection).end().text(key);
  return whole;
}

// The parsed form of a key from history_key() or superseded_key().
struct HistoryKey {
  std::string_view collection, key;
  record::Revision revision = 0;
  // True for a key from superseded_key(). `revision` is then the revision of the next version.
  bool in_order = false;

  // Returns nullopt if the key is corrupted.
  static std::optional<HistoryKey> of(std::string_view bytes) {
    constexpr std::size_t number_bytes = sizeof(record::Revision);
    if (bytes.size() <= 1 + number_bytes) return std::nullopt;
    const bool in_order = bytes.front() == in_order_mark;
    const std::size_t name_bytes = bytes.size() - 1 - number_bytes;
    // Both layouts consist of the name (collection ∙ 00 ∙ key) and nine more bytes:
    //
    //   superseded_key()  ff ∙ revision ∙ name
    //   history_key()     name ∙ 00 ∙ revision
    const std::string_view name = bytes.substr(in_order ? 1 + number_bytes : 0, name_bytes);
    const std::size_t split = name.find(separator);
    if (split == std::string_view::npos || (!in_order && bytes[name_bytes] != separator))
      return std::nullopt;
    return HistoryKey{name.substr(0, split), name.substr(split + 1),
                      get_big(bytes.substr(in_order ? 1 : name_bytes + 1)), in_order};
  }
  // Returns true if this key can belong to `version`, judging by the revision.
  bool fits(const record::Record& version) const {
    return in_order ? version.revision < revision : version.revision == revision;
  }
};

inline TableKey commit_key(record::Revision revision) {
  TableKey whole;
  whole.big(revision);
  return whole;
}

inline TableKey index_prefix(std::uint32_t collection, std::uint16_t index) {
  TableKey whole;
  whole.big(collection).big(index);
  return whole;
}

// The terms are the parts of index_row_key(): collection id, index id, value, separator and key.
static_assert(4 + 2 + record::index_value_bytes_max + 1 + limits::record_key_bytes_max <=
              limits::lmdb_key_bytes_max);

inline TableKey index_row_key(std::uint32_t collection, std::uint16_t index, std::string_view value,
                              std::string_view key) {
  TableKey whole = index_prefix(collection, index);
  whole.text(value).end().text(key);
  return whole;
}

inline TableKey expiry_key(const record::Expiry& expiry) {
  TableKey whole;
  whole.big(expiry.due_millis).big(static_cast<std::uint8_t>(expiry.kind));
  whole.text(expiry.collection).end().text(expiry.key).end().big(expiry.revision);
  return whole;
}

}  // namespace mainstay::store
