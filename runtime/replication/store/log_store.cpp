#include "runtime/replication/store/log_store.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "runtime/base/log.hpp"
#include "runtime/replication/store/log_store_impl.hpp"
#include "runtime/replication/store/scrub.hpp"
#include "runtime/replication/wire/codec.hpp"

namespace mainstay::store {

using consensus::Entry;
using consensus::HardState;
using consensus::Index;
using consensus::Membership;
using consensus::Persist;
using consensus::SnapshotMeta;
using consensus::Term;
using lmdb::Txn;

LogStore::LogStore(std::unique_ptr<Impl> impl) : impl_{std::move(impl)} {}

// The final checkpoint saves the next start from replaying the journal. If the checkpoint fails, no
// data is lost, because the next start then replays the journal.
LogStore::~LogStore() {
  if (!impl_ || impl_->failed) return;
  if (const auto closed = impl_->checkpoint(); !closed)
    log_warn("store", "cannot write a final checkpoint while closing the log: {}",
             to_string(closed.error()));
}

Result<void> LogStore::write(const std::vector<const Persist*>& persists) {
  if (impl_->failed)
    return fail(Errc::io_error, "the log accepts no more writes because an earlier write failed");
  auto written = impl_->write(persists);
  impl_->failed = !written;
  return written;
}

Result<Index> LogStore::compact(Index to) {
  if (impl_->failed)
    return fail(Errc::io_error, "the log accepts no more writes because an earlier write failed");
  auto first = impl_->compact(to);
  impl_->failed = !first;
  return first;
}

Result<void> LogStore::settle() {
  if (impl_->failed) {
    impl_->gathering.reset();
    return fail(Errc::io_error, "the log accepts no more writes because an earlier write failed");
  }
  auto settled = impl_->settle();
  impl_->failed = !settled;
  return settled;
}

Result<void> LogStore::set_snapshot(const SnapshotMeta& snapshot) {
  TRY(settle());
  TRY_ASSIGN(Txn txn, Txn::begin(impl_->env.env(), Txn::Kind::write));
  if (snapshot.index == 0)
    TRY(txn.erase(impl_->meta, "snapshot"));
  else
    TRY(put_meta(txn, impl_->meta, "snapshot", wire::encode(snapshot)));
  TRY(impl_->commit(txn));
  impl_->position.snapshot = snapshot.index;
  const std::lock_guard guard{impl_->mutex};
  impl_->snapshot = snapshot;
  return {};
}

Result<void> LogStore::form(ClusterId cluster, const Membership& initial) {
  if (impl_->position.last != 0)
    return fail(Errc::conflict,
                "cannot form a new cluster because the log already contains entries");
  TRY(settle());
  TRY_ASSIGN(Txn txn, Txn::begin(impl_->env.env(), Txn::Kind::write));
  TRY_ASSIGN(Ownership owner, get_ownership(txn, impl_->meta));
  owner.cluster = cluster;
  LogStart start;
  start.membership = initial;
  TRY(put_ownership(txn, impl_->meta, owner));
  TRY(put_start(txn, impl_->meta, start));
  TRY(impl_->commit(txn));
  TRY(impl_->checkpoint());
  const std::lock_guard guard{impl_->mutex};
  impl_->cache.restart(std::move(start));
  return {};
}

HardState LogStore::hard_state() const {
  const std::lock_guard guard{impl_->mutex};
  return impl_->hard_state;
}

Membership LogStore::start_membership() const {
  const std::lock_guard guard{impl_->mutex};
  return impl_->cache.start().membership;
}

Index LogStore::first_index() const {
  const std::lock_guard guard{impl_->mutex};
  return impl_->cache.start().index + 1;
}

Index LogStore::last_index() const {
  const std::lock_guard guard{impl_->mutex};
  return impl_->cache.last();
}

std::optional<Term> LogStore::term(Index index) const {
  {
    const std::lock_guard guard{impl_->mutex};
    if (auto known = impl_->cache.term(index)) return known;
    if (!impl_->cache.holds(index)) return std::nullopt;
  }
  const std::vector<Entry> found = entries(index, index + 1, 0);
  if (found.empty()) return std::nullopt;
  return found.front().term;
}

std::vector<Entry> LogStore::entries(Index low, Index high, std::size_t bytes_max) const {
  auto found = read(low, high, bytes_max);
  return found ? *std::move(found) : std::vector<Entry>{};
}

Result<std::vector<Entry>> LogStore::read(Index low, Index high, std::size_t bytes_max) const {
  const auto forgotten = [low] {
    return fail(
        Errc::not_found,
        fmt::format("cannot read log entry {} because it has already been discarded to save space",
                    low));
  };
  {
    const std::lock_guard guard{impl_->mutex};
    if (low <= impl_->cache.start().index) return forgotten();
    if (low >= std::min(high, impl_->cache.last() + 1)) return std::vector<Entry>{};
    if (auto hot = impl_->cache.entries(low, high, bytes_max)) return *std::move(hot);
    // The cache lacks the start of the range. Read from the tables, which end at `settled`.
    high = std::min(high, impl_->settled + 1);
  }
  auto found = impl_->read(low, high, bytes_max);
  if (!found) impl_->stop(found.error());
  if (found->empty()) return forgotten();  // The log was compacted after the cache check.
  return found;
}

std::optional<Membership> LogStore::membership_at(Index index) const {
  auto found = impl_->membership_at(index);
  if (!found) impl_->stop(found.error());
  return *std::move(found);
}

Index LogStore::version_changed() const {
  const std::lock_guard guard{impl_->mutex};
  return impl_->cache.version_changed();
}

SnapshotMeta LogStore::snapshot() const {
  const std::lock_guard guard{impl_->mutex};
  return impl_->snapshot;
}

std::vector<Entry> LogStore::membership_entries() const {
  auto found = impl_->read_memberships();
  if (!found) impl_->stop(found.error());
  return *std::move(found);
}

Result<void> LogStore::verify(const GoOn& go_on) const {
  TRY(read_file_of(impl_->env.env().directory(), go_on));
  return impl_->verify(go_on);
}

StoreUsage LogStore::usage() const {
  const auto usage = impl_->env.env().usage({impl_->log, impl_->meta});
  return {usage.used_bytes, usage.file_bytes, usage.map_bytes};
}

std::uint64_t LogStore::commits() const {
  return impl_->commits;
}

}  // namespace mainstay::store
