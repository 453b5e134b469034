// Progress is counted in steps, one for each publish(). To request work, a caller sets
// `flush_wanted_` or `checkpoint_wanted_` to a step. A step's rows pass through these stages:
//
//   publish()             shows them to readers, in the active table        published_step_
//   freeze_if_wanted()    freezes that table, and creates its TableFlush    frozen_step_
//   write_piece()         lets the TableFlush commit one piece to LMDB
//   retire_frozen()       ends the flush after the last piece               flushed_step_
//   advance_checkpoint()  starts the checkpoint that makes them durable     checkpoint_step_
//
// A flushed table is retired: it stays in memory only while read views still use it. `store_.env`
// is the LMDB environment (checkpoint.hpp), and `store_.durable` is the log index of its last
// completed checkpoint. A tick is one call of tick(), about a second.
#include "runtime/replication/store/flusher.hpp"

#include <algorithm>

#include <pthread.h>

#include "runtime/base/stagger.hpp"
#include "runtime/replication/store/record_store_impl.hpp"
#include "runtime/replication/store/table_flush.hpp"

namespace mainstay::store {

namespace {

// The maximum number of rows in one piece, which is one LMDB commit. With this many, the list of
// pages that the commit frees fits into one page. For a longer list, LMDB would have to search for
// adjacent free pages.
constexpr std::size_t flush_piece_rows = 320;
constexpr std::size_t flush_piece_bytes = limits::mib;
// The most disk space that a flush can need for each byte of a memory table. The smallest row takes
// about 64 bytes in memory, and can cost a page of 4 KiB on the disk.
constexpr std::uint64_t disk_bytes_per_table_byte = 64;
// tick() normally requests a flush of the active table at once. If the table gains at least
// `busy_keys_per_tick` keys in each tick, that flush is postponed for up to `active_ticks_max`
// ticks.
constexpr std::size_t busy_keys_per_tick = 128, active_ticks_max = 5;
// If a flush makes no progress for this many ticks, the applier is blocked. This is how the replica
// detects a failed disk.
constexpr std::size_t stalled_ticks_max = 2;
// Erased rows stay in the active table, and scans must step over them. Once scans have skipped
// `erased_passed_min` of them, plus `erased_passed_per_key` for each key in the table, a flush is
// cheaper than further scans.
constexpr std::size_t erased_passed_min = 32'000, erased_passed_per_key = 4;
// A checkpoint below this size runs at low disk priority, so that the writes of the Raft log's
// journal go first. A larger checkpoint must not. At low priority it would lag, pin more and more
// pages, and end with a flush so large that the journal stalls.
constexpr std::size_t leisurely_bytes_max = limits::mib;
constexpr Millis checkpoint_poll_interval{100};

Failure flush_is_stuck() {
  return fail(Errc::busy, "the read timed out while waiting for a write to finish. Retry shortly");
}

}  // namespace

Flusher::Flusher(RecordStore::Impl& store) : store_{store} {}

Flusher::~Flusher() {
  stop_thread();
}

// --- the applier ---

void Flusher::reset(const record::Counters& counters) {
  const Guard guard{mutex_};
  ASSERT(!active_ && !flush_ && !has_thread_);
  published_.counters = flushed_ = counters;
  flushed_commit_ = 0;
}

void Flusher::fit_into(std::uint64_t bytes) {
  const Guard guard{mutex_};
  fitting_bytes_ = std::max<std::size_t>(bytes / disk_bytes_per_table_byte, small_table_bytes);
}

std::size_t Flusher::table_bytes() const {
  return std::min(store_.options.memory_table_bytes,
                  keeps_tables_small_ ? small_table_bytes : fitting_bytes_);
}

// The second half of the active table becomes available in proportion to the flush's progress. An
// applier that is faster than the disk therefore waits for one piece at a time, not for a whole
// table.
std::size_t Flusher::active_bytes_max() const {
  if (!flush_) return table_bytes();
  const std::size_t half = table_bytes() / 2;
  return half + half * rows_flushed_ / (published_.frozen.table->keys() + 1);
}

// All nodes apply the same rows, and should not flush at the same time. The first table of a burst
// of writes therefore counts as full a little early, by an amount that depends on the node ID. The
// following tables keep that offset.
bool Flusher::is_active_full() const {
  const std::size_t early =
      follows_full_table_ ? 0 : phase_of(store_.options.owner.node, table_bytes());
  return active_->bytes() + early >= table_bytes();
}

bool Flusher::may_apply() const {
  if (!flush_) return true;
  return stalled_ticks_ < stalled_ticks_max && (!active_ || active_->bytes() < active_bytes_max());
}

Result<Flusher::Room> Flusher::begin_applying() {
  Guard guard{mutex_};
  TRY(await(guard, Caller::applier, [this] { return may_apply(); }));
  is_applying_ = true;
  if (!active_) {
    const std::size_t bytes = table_bytes();
    guard.unlock();
    auto table = std::make_shared<MemoryTable>(bytes);
    guard.lock();
    active_ = std::move(table);
  }
  return Room{active_, active_bytes_max()};
}

void Flusher::publish(const record::Counters& counters, const RecordVersion& version) {
  const Guard guard{mutex_};
  published_.active = {active_, active_->end_moment()};
  published_.counters = counters;
  version_ = version;
  ++published_step_;
  is_applying_ = false;
  const std::size_t erased_passed_max = erased_passed_min + erased_passed_per_key * active_->keys();
  if (is_active_full() || active_->erased_passed() >= erased_passed_max) {
    flush_wanted_ = published_step_;
    start_thread();
  }
  freeze_if_wanted();
}

Result<void> Flusher::flush() {
  Guard guard{mutex_};
  return flush(guard, Caller::applier);
}

Result<void> Flusher::flush_and_stop() {
  TRY(flush());
  stop_thread();
  const Guard guard{mutex_};
  return status_;
}

Result<void> Flusher::tick() {
  const Guard guard{mutex_};
  start_thread();
  if (flush_) ++stalled_ticks_;
  if (active_) {
    const std::size_t gained = active_->keys() - std::exchange(keys_at_tick_, active_->keys());
    const bool has_space = fitting_bytes_ >= store_.options.memory_table_bytes;
    const bool is_busy = gained >= busy_keys_per_tick;
    if (++active_ticks_ >= active_ticks_max || !is_busy || !has_space)
      flush_wanted_ = published_step_;
    freeze_if_wanted();
  }
  checkpoint_wanted_ = flush_wanted_;
  if (can_checkpoint()) work_.notify_one();
  return status_;
}

// --- readers ---

// The transaction began before this call, so it contains nothing newer than the published rows. It
// may, however, lack the rows of a table that has since been flushed and retired. In that case it
// is renewed.
Result<MemoryRows> Flusher::rows_over(const lmdb::Txn& txn) {
  const Guard guard{mutex_};
  if (mdb_txn_id(txn.get()) < flushed_commit_) {
    mdb_txn_reset(txn.get());
    if (const int code = mdb_txn_renew(txn.get()); code != 0)
      return Failure{txn.error(code, "begin reading")};
  }
  return published_;
}

// Returns true if the flushed tables that read views still keep in memory are within a limit. The
// limit is slightly more than two full tables (17/8), so that a single view holding two tables does
// not slow down the other views.
bool Flusher::may_pin() {
  const Guard guard{mutex_};
  std::size_t pinned = 0;
  for (const auto& [table, bytes] : retired_) pinned += table.expired() ? 0 : bytes;
  return pinned <= store_.options.memory_table_bytes / 8 * 17;
}

Result<void> Flusher::between_flushes(const Action& action) {
  Guard guard{mutex_};
  ++holders_;
  Result<void> result = await(guard, Caller::other, [this] { return !is_flushing_; });
  guard.unlock();
  if (result) result = action();
  guard.lock();
  --holders_;
  work_.notify_one();
  if (!has_thread_) progress_.notify_all();
  return result;
}

Result<void> Flusher::after_flush(const Action& action) {
  Guard guard{mutex_};
  TRY(flush(guard, Caller::other));
  guard.unlock();
  return between_flushes(action);
}

// Runs `action` while each flush is a single LMDB commit. The existing memory tables may be too
// large for that. The function therefore first limits the size of new tables, and flushes the
// existing ones in several commits.
Result<void> Flusher::with_whole_commits(const Action& action) {
  const auto set = [this](bool small, bool whole) {
    const Guard guard{mutex_};
    keeps_tables_small_ = small;
    commits_whole_ = whole;
  };
  set(true, false);
  Result<void> result = after_flush([&set] {
    set(true, true);
    return Result<void>{};
  });
  if (result) result = action();
  set(false, false);
  return result;
}

// --- flushing ---

// Waits until `is_reached` returns true. The applier waits without a limit. Other callers fail
// after `view_wait_ms` without progress.
Result<void> Flusher::await(Guard& guard, Caller caller, const std::function<bool()>& is_reached) {
  const Millis patience{store_.options.view_wait_ms};
  while (status_ && !is_reached()) {
    if (!has_thread_ && can_write())
      write_piece(guard);
    else if (caller == Caller::applier)
      progress_.wait(guard);
    else if (progress_.wait_for(guard, patience) == std::cv_status::timeout && !is_reached())
      return flush_is_stuck();
  }
  if (!status_ && caller == Caller::other) return flush_is_stuck();
  return status_;
}

Result<void> Flusher::flush(Guard& guard, Caller caller) {
  const Step wanted = flush_wanted_ = published_step_;
  freeze_if_wanted();
  return await(guard, caller, [this, wanted] { return flushed_step_ >= wanted; });
}

// Freezes the active table if a flush has been requested and can start. An apply that failed never
// publishes, so its half-written table is never frozen.
void Flusher::freeze_if_wanted() {
  if (flush_ || is_applying_ || flush_wanted_ <= flushed_step_) return;
  follows_full_table_ = is_active_full();
  flush_ = std::make_unique<TableFlush>(store_, std::exchange(active_, nullptr), flushed_,
                                        published_.counters, version_);
  published_.frozen = std::exchange(published_.active, {});
  frozen_step_ = published_step_;
  rows_flushed_ = active_ticks_ = keys_at_tick_ = 0;
  work_.notify_one();
  progress_.notify_all();
}

// A flush that has begun may always continue. A new flush must wait for the callers in
// between_flushes().
bool Flusher::can_write() const {
  return status_ && flush_ && !is_writing_ && (is_flushing_ || holders_ == 0);
}

void Flusher::write_piece(Guard& guard) {
  const std::size_t rows = commits_whole_ ? SIZE_MAX : flush_piece_rows;
  const std::size_t bytes =
      commits_whole_ ? SIZE_MAX
                     : std::min(flush_piece_bytes, store_.options.memory_table_bytes / 8);
  is_writing_ = is_flushing_ = true;
  guard.unlock();
  const Result<std::size_t> commit = flush_->write_piece(rows, bytes);
  guard.lock();
  is_writing_ = false;
  stalled_ticks_ = 0;
  rows_flushed_ = flush_->rows_written();
  auto table = published_.frozen.table;
  if (!commit)
    status_ = Failure{commit.error()};
  else if (flush_->is_done())
    retire_frozen(*commit);
  work_.notify_one();
  progress_.notify_all();
  guard.unlock();
  table.reset();  // Readers need not wait while the memory is freed.
  guard.lock();
}

void Flusher::retire_frozen(std::size_t commit) {
  flushed_ = flush_->counters();
  flushed_step_ = frozen_step_;
  flushed_commit_ = commit;
  bytes_since_checkpoint_ += flush_->bytes_written();
  retired_.emplace_back(published_.frozen.table, published_.frozen.table->bytes());
  published_.frozen = {};
  flush_.reset();
  is_flushing_ = false;
  std::erase_if(retired_, [](const auto& retired) { return retired.first.expired(); });
  freeze_if_wanted();
}

// --- the thread ---

bool Flusher::can_checkpoint() const {
  return !is_flushing_ && checkpoint_step_ < std::min(checkpoint_wanted_, flushed_step_);
}

// Completes the running checkpoint if it has ended, and starts the next one if it is due.
void Flusher::advance_checkpoint(Guard& guard) {
  Result<void> result;
  if (store_.env.running()) {
    guard.unlock();
    const Result<bool> has_ended = store_.env.poll();
    guard.lock();
    if (has_ended && !*has_ended) return;
    if (has_ended)
      store_.durable = becoming_durable_;
    else
      result = Failure{has_ended.error()};
  }
  if (result && can_checkpoint()) {
    checkpoint_step_ = flushed_step_;
    const consensus::Index index = flushed_.applied_index;
    const std::size_t bytes = std::exchange(bytes_since_checkpoint_, 0);
    guard.unlock();
    result = start_checkpoint(index, bytes);
    guard.lock();
  }
  if (result) return;
  status_ = std::move(result);
  progress_.notify_all();
}

Result<void> Flusher::start_checkpoint(consensus::Index index, std::size_t bytes) {
  if (index == store_.durable) return {};
  becoming_durable_ = index;
  using Haste = CheckpointedEnv::Haste;
  return store_.env.start({}, bytes < leisurely_bytes_max ? Haste::at_leisure : Haste::soon);
}

void Flusher::run() {
  ::pthread_setname_np(::pthread_self(), "record_flusher");
  Guard guard{mutex_};
  while (status_) {
    advance_checkpoint(guard);
    if (is_stopping_) return;
    if (can_write())
      write_piece(guard);
    else if (store_.env.running())
      work_.wait_for(guard, checkpoint_poll_interval);
    else
      work_.wait(guard);
  }
}

void Flusher::start_thread() {
  if (has_thread_ || !store_.options.background) return;
  has_thread_ = true;
  thread_ = std::thread{[this] { run(); }};
}

void Flusher::stop_thread() {
  Guard guard{mutex_};
  if (!has_thread_) return;
  is_stopping_ = true;
  work_.notify_one();
  guard.unlock();
  thread_.join();
  guard.lock();
  has_thread_ = is_stopping_ = false;
}

}  // namespace mainstay::store
