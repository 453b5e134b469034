// RAII wrappers for LMDB's environments, transactions and cursors, and readable messages for its
// error codes. This header is private to runtime/replication/store, and no other file includes
// <lmdb.h>. Only one thread may use a transaction. Any thread may use an environment.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include <lmdb.h>

#include "runtime/base/result.hpp"

namespace mainstay::store::lmdb {

// Converts an LMDB error code to an Error with a message such as "'/var/…/log': cannot commit:
// <LMDB's message>". A full map or disk becomes `storage_full`, corruption `corrupt`, a full reader
// table `busy`, and another LMDB file version `wrong_version`. Every other code becomes `io_error`.
// If the disk is full, the message mentions that.
Error error_of(int code, std::string_view action, const std::filesystem::path& where);

inline MDB_val to_val(std::string_view bytes) {
  return MDB_val{bytes.size(), const_cast<char*>(bytes.data())};
}
inline std::string_view to_view(const MDB_val& value) {
  return {static_cast<const char*>(value.mv_data), value.mv_size};
}

struct EnvOptions {
  std::filesystem::path directory;  // The directory must exist.
  std::uint64_t map_bytes = 0;
  unsigned flags = 0;  // MDB_NOTLS is always added to these flags.
  unsigned tables_max = 4;
  unsigned readers_max = 126;
  bool create = true;  // If false, a missing data file causes the error `corrupt`.
};

class Env {
 public:
  // Opens or creates an environment. If the data file is shorter than its header states, it is
  // padded with zeros. Reading the lost part then returns an error instead of raising SIGBUS.
  static Result<Env> open(const EnvOptions& options);

  Env() = default;
  Env(Env&& other) noexcept;
  Env& operator=(Env&& other) noexcept;
  ~Env();

  MDB_env* get() const { return env_; }
  const std::filesystem::path& directory() const { return directory_; }
  explicit operator bool() const { return env_ != nullptr; }

  // Makes the data file and its directory entry durable.
  Result<void> sync();
  // `used_bytes` counts the pages of the tables passed to usage(), plus LMDB's two header pages.
  // The other fields are the sizes of the data file and of the memory map.
  struct Usage {
    std::uint64_t used_bytes = 0;
    std::uint64_t file_bytes = 0;
    std::uint64_t map_bytes = 0;
  };
  Usage usage(std::initializer_list<MDB_dbi> tables) const;
  // Returns the memory range to which the data file is mapped. The range is valid until the
  // environment closes. The environment must contain at least one named table.
  Result<std::span<const char>> mapping() const;
  // Frees reader slots of dead processes.
  void check_readers();

 private:
  MDB_env* env_ = nullptr;
  std::filesystem::path directory_;
};

class Txn {
 public:
  enum class Kind : std::uint8_t { read, write };
  static Result<Txn> begin(const Env& env, Kind kind);
  // Takes ownership of a read transaction that the caller has begun or renewed.
  Txn(const Env& env, MDB_txn* txn) : txn_{txn}, env_{&env} {}

  Txn(Txn&& other) noexcept : txn_{other.release()}, env_{other.env_} {}
  Txn& operator=(Txn&& other) noexcept {
    abort();
    txn_ = other.release();
    env_ = other.env_;
    return *this;
  }
  ~Txn() { abort(); }

  MDB_txn* get() const { return txn_; }
  const Env& env() const { return *env_; }
  MDB_txn* release();
  void abort();
  Result<void> commit();

  Result<MDB_dbi> open_table(const char* name, unsigned flags);
  // Returns nullopt if the key does not exist. The view is valid until the next write in this
  // transaction, or until the transaction ends.
  Result<std::optional<std::string_view>> get(MDB_dbi table, std::string_view key) const;
  Result<void> put(MDB_dbi table, std::string_view key, std::string_view value, unsigned flags = 0);
  // Erases a row. A missing key is not an error.
  Result<void> erase(MDB_dbi table, std::string_view key);
  Result<std::uint64_t> count(MDB_dbi table) const;
  Error error(int code, std::string_view action) const {
    return error_of(code, action, env_->directory());
  }

 private:
  friend class Cursor;

  MDB_txn* txn_ = nullptr;
  const Env* env_ = nullptr;
};

// A cursor of a write transaction must be destroyed before that transaction commits.
class Cursor {
 public:
  static Result<Cursor> open(const Txn& txn, MDB_dbi table);
  Cursor(Cursor&& other) noexcept : cursor_{other.cursor_}, txn_{other.txn_} {
    other.cursor_ = nullptr;
  }
  Cursor& operator=(Cursor&&) = delete;
  ~Cursor() {
    if (cursor_ != nullptr) mdb_cursor_close(cursor_);
  }

  struct Row {
    std::string_view key;
    std::string_view value;
  };
  Result<std::optional<Row>> first() { return move({}, MDB_FIRST); }
  Result<std::optional<Row>> last() { return move({}, MDB_LAST); }
  Result<std::optional<Row>> next() { return move({}, MDB_NEXT); }
  Result<std::optional<Row>> previous() { return move({}, MDB_PREV); }
  Result<std::optional<Row>> at(std::string_view key) { return move(key, MDB_SET_KEY); }
  Result<std::optional<Row>> at_or_after(std::string_view key) { return move(key, MDB_SET_RANGE); }
  Result<void> erase();
  // REQUIRES: the key is greater than every row's.
  Result<void> append(std::string_view key, std::string_view value);

 private:
  Cursor(MDB_cursor* cursor, const Txn& txn) : cursor_{cursor}, txn_{&txn} {}
  Result<std::optional<Row>> move(std::string_view key, MDB_cursor_op operation);

  MDB_cursor* cursor_ = nullptr;
  const Txn* txn_ = nullptr;
};

}  // namespace mainstay::store::lmdb
