// The read side of RecordStore: read views, lookups of single records and the scrub, which checks
// all rows for corruption. This file also measures how long views stay open.
//
// Every read holds an LMDB read transaction from begin_read() to end_read(), and counts in
// `open_views` meanwhile. Finished transactions are kept in `idle` for reuse. A `View`
// (record_store_impl.hpp) wraps such a transaction, and ends it in its destructor.
//
// The newest rows are not in LMDB yet. They are in memory tables, which `flusher` writes to LMDB in
// the background. View::add_memory_rows() makes these rows visible, and keeps (pins) their tables
// in memory until the view ends.
//
// A snapshot installation replaces the LMDB environment. It sets `switching`, which holds back new
// reads, and waits until `open_views` is 0. A "glance" is a lookup that fails instead of waiting.
#include <algorithm>
#include <chrono>
#include <utility>

#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/replication/store/record_store_impl.hpp"
#include "runtime/replication/store/table_keys.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "runtime/sys/clock.hpp"

namespace mainstay::store {

using lmdb::Txn;

namespace {

// The largest row that glance() returns. Each page of a larger row may need a separate disk read.
constexpr std::size_t glance_bytes_max = 16 * limits::kib;

// Gives a running scrub (scrub.hpp) its read transactions on this store.
class ScrubViews final : public Scrub::Views {
 public:
  explicit ScrubViews(RecordStore::Impl& owner) : owner_{owner} {}
  Result<Txn> begin() override {
    // The timeout is 0, so the call fails at once during a snapshot installation. The scrub holds
    // its mutex here. An installation needs that mutex, and so does every commit of a flush, so
    // waiting would block both.
    TRY_ASSIGN(MDB_txn* const txn, owner_.begin_read(Millis{0}));
    return Txn{owner_.env.env(), txn};
  }
  void end(Txn txn) override { owner_.end_read(txn.release()); }
  Result<void> between_flushes(const Flusher::Action& action) override {
    return owner_.flusher.between_flushes(action);
  }
  const RecordTables& tables() const override { return owner_.tables; }

 private:
  RecordStore::Impl& owner_;
};

}  // namespace

// Begins a read transaction, reusing an idle one if possible. It waits up to `patience` for a
// running snapshot installation. Fails with `busy` after that time, or if too many reads are open.
Result<MDB_txn*> RecordStore::Impl::begin_read(std::optional<Millis> patience) {
  MDB_txn* txn = nullptr;
  {
    std::unique_lock guard{mutex};
    const Millis most = patience.value_or(Millis{options.view_wait_ms});
    if (switching && !changed.wait_for(guard, most, [this] { return !switching; }))
      return fail(Errc::busy,
                  "cannot read the records while the node is replacing them with a snapshot. "
                  "Retry shortly");
    // `gone` means that an installation has failed and left no tables.
    if (gone) return earlier_write_failed();
    if (open_views >= limits::record_readers_max)
      return fail(Errc::busy,
                  "this node is already serving too many concurrent reads. Retry shortly");
    ++open_views;
    if (!idle.empty()) {
      txn = idle.back();
      idle.pop_back();
    }
  }
  int code = 0;
  if (txn != nullptr) {
    code = mdb_txn_renew(txn);
    if (code == 0) return txn;
    mdb_txn_abort(txn);
  } else {
    auto fresh = Txn::begin(env.env(), Txn::Kind::read);
    // All reader slots are taken, so free the slots of dead processes and try again.
    if (!fresh && fresh.error().code == Errc::busy) {
      env.env().check_readers();
      fresh = Txn::begin(env.env(), Txn::Kind::read);
    }
    if (fresh) return fresh->release();
    end_read(nullptr);
    return Failure{std::move(fresh).error()};
  }
  end_read(nullptr);
  return Failure{lmdb::error_of(code, "begin reading", env.env().directory())};
}

Result<record::Lookup> RecordStore::Impl::look_up(std::string_view collection, std::string_view key,
                                                  LookupMode mode) {
  const bool glances = mode == LookupMode::glance;
  TRY_ASSIGN(MDB_txn* const txn, begin_read(glances ? std::optional{Millis{0}} : std::nullopt));
  // `false` keeps this short view out of the view durations that take_longest_view() reports.
  View view{*this, txn, options.fatal, false};
  if (!MUTANT(lookup_ignores_memory)) TRY(view.add_memory_rows());
  record::Lookup found{std::nullopt, view.state().counters().revision};
  const TableKey table_key = row_key(collection, key);
  if (const auto row = view.rows().find(Table::records, table_key.view())) {
    if (glances && row->size() > glance_bytes_max)
      return fail(Errc::busy,
                  "the record is too large for the fast read path. Use a normal read request");
    found.record = view.rows().need(wire::decode_record(*row, table_key.view()));
  }
  return found;
}

// Ends a read, and keeps its transaction for reuse. `txn` is null if the read failed to begin.
void RecordStore::Impl::end_read(MDB_txn* txn) {
  if (txn != nullptr) mdb_txn_reset(txn);
  const std::lock_guard guard{mutex};
  if (txn != nullptr) {
    if (idle.size() < limits::idle_readers_max)
      idle.push_back(txn);
    else
      mdb_txn_abort(txn);
  }
  --open_views;
  changed.notify_all();
}

// Records the start time of a view in `views_began`. forget_view() removes it when the view ends.
std::multiset<MonotonicTime>::iterator RecordStore::Impl::note_view() {
  const MonotonicTime now = sys::system_clock().monotonic();
  const std::lock_guard guard{mutex};
  return views_began.insert(now);
}

void RecordStore::Impl::forget_view(std::multiset<MonotonicTime>::iterator began) {
  const MonotonicTime now = sys::system_clock().monotonic();
  const std::lock_guard guard{mutex};
  longest_view = std::max(longest_view, std::chrono::duration_cast<Micros>(now - *began));
  views_began.erase(began);
}

// Returns the longest time that a view has been open since the previous call, including open views.
Micros RecordStore::Impl::take_longest_view() {
  const MonotonicTime now = sys::system_clock().monotonic();
  const std::lock_guard guard{mutex};
  Micros longest = std::exchange(longest_view, Micros{0});
  if (!views_began.empty())
    longest = std::max(longest, std::chrono::duration_cast<Micros>(now - *views_began.begin()));
  return longest;
}

void RecordStore::Impl::drop_idle() {
  for (MDB_txn* txn : idle) mdb_txn_abort(txn);
  idle.clear();
}

// Opens a view of the records. Normally, the view keeps (pins) the tables of unflushed rows in
// memory. If open views already pin too many of them, the call waits for a flush, and the view then
// reads only LMDB. Slow readers therefore neither block the thread that applies entries nor exhaust
// the node's memory.
Result<std::unique_ptr<ReadView>> RecordStore::read() const {
  std::unique_ptr<View> view;
  const auto open = [this, &view]() -> Result<void> {
    TRY_ASSIGN(MDB_txn* const txn, impl_->begin_read());
    view = std::make_unique<View>(*impl_, txn, impl_->options.fatal, true);
    return {};
  };
  if (impl_->flusher.may_pin()) {
    TRY(open());
    if (!MUTANT(view_ignores_memory)) TRY(view->add_memory_rows());
  } else {
    TRY(impl_->flusher.after_flush(open));
  }
  return std::unique_ptr<ReadView>{std::move(view)};
}

Result<record::Lookup> RecordStore::look_up(std::string_view collection,
                                            std::string_view key) const {
  return impl_->look_up(collection, key);
}

Result<record::Lookup> RecordStore::glance(std::string_view collection,
                                           std::string_view key) const {
  return impl_->look_up(collection, key, Impl::LookupMode::glance);
}

Micros RecordStore::take_longest_view() {
  return impl_->take_longest_view();
}

// The scrub first reads the data file with ordinary file I/O, which finds unreadable sectors
// without crashing the process. It then verifies the rows. Both steps stop if a snapshot
// installation begins.
Result<void> RecordStore::scrub(const GoOn& go_on) const {
  const GoOn unswitched = [this, &go_on] { return !impl_->switching && go_on(); };
  if (auto read = read_file_of(impl_->options.data_directory / records_name, unswitched); !read) {
    if (impl_->switching)
      return fail(Errc::busy,
                  "cannot check the records while the node is replacing them with a snapshot");
    return read;
  }
  ScrubViews views{*impl_};
  return impl_->scrub.run(views, unswitched);
}

}  // namespace mainstay::store
