#include "runtime/replication/store/change_tracker.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "runtime/base/limits.hpp"
#include "runtime/replication/store/byte_order.hpp"
#include "runtime/replication/store/record_store_impl.hpp"

namespace mainstay::store {

using consensus::Index;

struct ChangeInbox {
  std::mutex mutex;
  std::string notes;
  bool has_overflowed = false;
};

namespace {

constexpr std::size_t inbox_bytes_max = 16 * limits::mib;
constexpr std::uint8_t tracked_tables = static_cast<std::uint8_t>(Table::expiry) + 1;

// Parses notes sequentially. A truncated file only makes the notes unusable, and is not treated as
// corruption of the store.
class NoteReader {
 public:
  explicit NoteReader(std::string_view notes) : rest_{notes} {}

  bool has_more() const { return !rest_.empty(); }
  bool is_damaged() const { return is_damaged_; }
  std::string_view take(std::uint64_t bytes) {
    if (bytes > rest_.size()) is_damaged_ = true;
    const std::string_view taken = rest_.substr(0, bytes);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  template <class Number>
  Number number() {
    const std::string_view bytes = take(sizeof(Number));
    return is_damaged_ ? Number{} : get_little<Number>(bytes.data());
  }

 private:
  std::string_view rest_;
  bool is_damaged_ = false;
};

bool read_noted_rows(std::string_view notes, std::vector<ChangedRow>& rows) {
  NoteReader in{notes};
  while (in.has_more()) {
    ChangedRow& row = rows.emplace_back();
    row.table = static_cast<std::uint8_t>(in.take(1).front());
    const auto key_bytes = in.number<std::uint16_t>();
    row.old_bytes = in.number<std::uint32_t>();
    row.key = in.take(key_bytes);
    if (row.old_bytes != 0) row.old_hash = {in.number<std::uint64_t>(), in.number<std::uint64_t>()};
    if (row.table >= tracked_tables) return false;
  }
  return !in.is_damaged();
}

// Keeps the first note of each row, which describes the row before all of its changes.
void keep_first_notes(std::vector<ChangedRow>& rows) {
  std::stable_sort(rows.begin(), rows.end(), [](const ChangedRow& a, const ChangedRow& b) {
    return std::tie(a.table, a.key) < std::tie(b.table, b.key);
  });
  const auto is_same = [](const ChangedRow& a, const ChangedRow& b) {
    return a.table == b.table && a.key == b.key;
  };
  rows.erase(std::unique(rows.begin(), rows.end(), is_same), rows.end());
}

}  // namespace

ChangeTracker::ChangeTracker(RecordStore& records, const sys::Path& file, std::uint64_t bytes_max)
    : bytes_max_{bytes_max} {
  std::error_code ignored;
  std::filesystem::create_directories(file.parent_path(), ignored);
  auto opened = sys::File::open(file, sys::File::Mode::create);
  if (!opened) return;
  std::filesystem::remove(file, ignored);
  file_ = *std::move(opened);
  inbox_ = std::make_shared<ChangeInbox>();
  records.impl().trackers.add(inbox_);
}

void ChangeTracker::stop() {
  inbox_.reset();
  file_ = {};
}

bool ChangeTracker::is_running() const {
  const std::lock_guard guard{mutex_};
  return inbox_ != nullptr;
}

void ChangeTracker::flush() {
  const std::lock_guard guard{mutex_};
  if (!inbox_) return;
  std::string notes;
  bool has_overflowed = false;
  {
    const std::lock_guard flusher{inbox_->mutex};
    notes.swap(inbox_->notes);
    has_overflowed = inbox_->has_overflowed;
  }
  if (has_overflowed || bytes_ + notes.size() > bytes_max_ || !file_.write_at(bytes_, notes))
    return stop();
  bytes_ += notes.size();
}

std::optional<ChangedRows> ChangeTracker::between(Index from, Index to) {
  flush();
  ChangedRows changed;
  {
    const std::lock_guard guard{mutex_};
    if (!inbox_) return std::nullopt;
    auto notes = file_.read_at(0, bytes_);
    if (!notes) return std::nullopt;
    changed.notes = std::make_unique<std::string>(*std::move(notes));
  }
  // Each flush must start at the entry where the previous one ended. The notes have a gap if a
  // snapshot was installed, or if a flush began before the tracker was created.
  Index reached = from;
  for (NoteReader in{*changed.notes}; in.has_more() && reached < to;) {
    const auto before = in.number<Index>();
    const auto last = in.number<Index>();
    const std::string_view rows = in.take(in.number<std::uint64_t>());
    if (last <= from) continue;
    if (in.is_damaged() || before != reached || !read_noted_rows(rows, changed.rows))
      return std::nullopt;
    reached = last;
  }
  if (reached != to) return std::nullopt;
  keep_first_notes(changed.rows);
  return changed;
}

void ChangeTrackers::add(std::weak_ptr<ChangeInbox> inbox) {
  const std::lock_guard guard{mutex_};
  inboxes_.push_back(std::move(inbox));
}

bool ChangeTrackers::begin(Index applied) {
  receivers_.clear();
  {
    const std::lock_guard guard{mutex_};
    std::erase_if(inboxes_, [](const auto& inbox) { return inbox.expired(); });
    for (const auto& inbox : inboxes_)
      if (auto receiver = inbox.lock()) receivers_.push_back(std::move(receiver));
  }
  before_ = applied;
  rows_.clear();
  return !receivers_.empty();
}

// Records a changed row with the hash of its old value. If that value cannot be decoded, the hash
// is zero. The backup detects this wrong hash when it checks the state hash.
void ChangeTrackers::note(std::uint8_t table, std::string_view key, std::string_view old) {
  rows_ += static_cast<char>(table);
  append_little(rows_, static_cast<std::uint16_t>(key.size()));
  append_little(rows_, static_cast<std::uint32_t>(old.size()));
  rows_ += key;
  if (old.empty()) return;
  const auto hash = hash_of_row(static_cast<Table>(table), key, old);
  append_hash(rows_, hash ? *hash : Hash128{});
}

void ChangeTrackers::end(Index applied) {
  for (const auto& inbox : std::exchange(receivers_, {})) {
    const std::lock_guard guard{inbox->mutex};
    if (inbox->notes.size() + rows_.size() > inbox_bytes_max) inbox->has_overflowed = true;
    if (inbox->has_overflowed) continue;
    append_little(inbox->notes, before_);
    append_little(inbox->notes, applied);
    append_little(inbox->notes, std::uint64_t{rows_.size()});
    inbox->notes += rows_;
  }
}

}  // namespace mainstay::store
