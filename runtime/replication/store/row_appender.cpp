#include "runtime/replication/store/row_appender.hpp"

#include <chrono>
#include <utility>

#include "runtime/base/limits.hpp"
#include "runtime/sys/file.hpp"

namespace mainstay::store {

namespace {

// The size of one transaction. At this size its pages fit into the CPU cache, and LMDB reuses their
// memory.
constexpr std::size_t appended_batch_bytes = 2 * limits::mib;
constexpr std::uint64_t appended_write_back_bytes = 256 * limits::mib;

Result<void> wait_for_stage(std::future<Result<void>>& stage) {
  return stage.valid() ? stage.get() : Result<void>{};
}

}  // namespace

Result<void> RowAppender::add(MDB_dbi table, std::string_view key, std::string_view value) {
  filling_.rows.push_back({table, key.size(), value.size()});
  filling_.bytes.append(key).append(value);
  return filling_.bytes.size() < appended_batch_bytes ? Result<void>{} : hand_over();
}

// Passes the filled batch to the appending thread, after that thread has finished the previous one.
Result<void> RowAppender::hand_over() {
  TRY(wait_for_stage(appending_));
  std::swap(filling_, handed_);
  filling_.rows.clear();
  filling_.bytes.clear();
  if (!background_) return append(handed_);
  appending_ = std::async(std::launch::async, [this] { return append(handed_); });
  return write_back_if_idle();
}

Result<void> RowAppender::append(const Batch& batch) const {
  TRY_ASSIGN(lmdb::Txn txn, lmdb::Txn::begin(env_, lmdb::Txn::Kind::write));
  std::string_view rest = batch.bytes;
  for (auto row = batch.rows.begin(); row != batch.rows.end();) {
    const MDB_dbi table = row->table;
    TRY_ASSIGN(lmdb::Cursor cursor, lmdb::Cursor::open(txn, table));
    for (; row != batch.rows.end() && row->table == table; ++row) {
      TRY(cursor.append(rest.substr(0, row->key_bytes),
                        rest.substr(row->key_bytes, row->value_bytes)));
      rest.remove_prefix(row->key_bytes + row->value_bytes);
    }
  }
  return txn.commit();
}

// Starts writing the dirty pages to disk, unless the previous write is still running.
Result<void> RowAppender::write_back_if_idle() {
  if (writing_back_.valid() &&
      writing_back_.wait_for(std::chrono::seconds{0}) != std::future_status::ready)
    return {};
  TRY(wait_for_stage(writing_back_));
  writing_back_ = std::async(std::launch::async, [this]() -> Result<void> {
    TRY_ASSIGN(const sys::File data,
               sys::File::open(env_.directory() / "data.mdb", sys::File::Mode::read));
    return data.write_back(appended_write_back_bytes);
  });
  return {};
}

Result<void> RowAppender::finish() {
  TRY(wait_for_stage(appending_));
  TRY(append(std::exchange(filling_, {})));
  return wait_for_stage(writing_back_);
}

}  // namespace mainstay::store
