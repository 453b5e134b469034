#include "runtime/replication/store/commit_note.hpp"

#include <charconv>

#include <fmt/format.h>

namespace mainstay::store {

namespace {

constexpr const char* commit_note_name = "commit-note.txt";
constexpr std::size_t note_digits = 16;

std::string note_of(Incarnation incarnation, consensus::Index index, consensus::Term term) {
  const std::string note = fmt::format("{:016x} {:016x} {:016x}", incarnation.value, index, term);
  return fmt::format("{} {:08x}\n", note, crc32c(note));
}

// Returns the log index that commit-note.txt records. Returns 0 if that file is missing or
// corrupted, or if the entry is not in this log.
consensus::Index noted_index(NodeStore& store) {
  const auto text = sys::read_file(store.directory() / commit_note_name, limits::kib);
  if (!text || text->size() < 2 * note_digits + 1) return 0;
  // The index is the second field. The note is then verified by formatting it again with the log's
  // term for that index.
  const char* digits = text->data() + note_digits + 1;
  consensus::Index index = 0;
  std::from_chars(digits, digits + note_digits, index, 16);
  const auto term = store.log().term(index);
  return term && text->starts_with(note_of(store.identity().incarnation, index, *term)) ? index : 0;
}

}  // namespace

CommitNote::CommitNote(const NodeStore& store) : incarnation_{store.identity().incarnation} {
  auto opened = sys::File::open(store.directory() / commit_note_name, sys::File::Mode::write);
  if (opened) file_ = std::move(*opened);
}

// Errors are ignored. After a failed write, the file names an older entry, which is committed too.
void CommitNote::write(consensus::Index index, consensus::Term term) {
  if (file_) static_cast<void>(file_->write_at(0, note_of(incarnation_, index, term)).has_value());
}

bool has_noted_commit(const sys::Path& directory, Incarnation incarnation) {
  const auto text = sys::read_file(directory / commit_note_name, limits::kib);
  return text && text->starts_with(fmt::format("{:016x} ", incarnation.value));
}

Result<void> apply_noted_commits(NodeStore& store) {
  const consensus::Index noted = noted_index(store);
  RecordStore& records = store.records();
  if (noted <= records.applied()) return {};
  while (records.applied() < noted) {
    const auto entries =
        store.log().entries(records.applied() + 1, noted + 1, limits::append_bytes_max);
    if (entries.empty()) break;
    TRY(records.apply(entries, Flush::later));
  }
  return records.sync();
}

}  // namespace mainstay::store
