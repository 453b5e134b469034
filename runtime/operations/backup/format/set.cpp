// A backup is a folder with three kinds of files, which are written in this order:
//
//   row files      the rows, sorted by table and key, compressed and encrypted ("sealed")
//   contents.json  the unencrypted sizes and checksums of the other files (the "catalogue")
//   manifest       the encrypted description of the backup, which marks it as complete
//
// The row files are read back before the manifest is written, so a backup whose rows the
// repository has stored wrongly never counts as complete.
//
// A node cannot decrypt its own backups. A full backup therefore leaves a "digest" on the local
// disk, with the key and a hash of each row. A differential backup reads that digest in step with
// the current rows, and writes only the rows that were added, changed or removed.
#include "runtime/operations/backup/format/set.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "runtime/base/log.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/operations/backup/archive/uploads.hpp"
#include "runtime/operations/backup/survey.hpp"

namespace mainstay::backup {

namespace {

constexpr std::size_t manifest_bytes_max = 16 * limits::mib;

// Returns the settings that a differential backup must share with its full backup. Both are read
// together, so they need the same row format and keys.
std::string terms_of(const Manifest& about, const std::vector<Recipient>& recipients) {
  return fmt::format("{} {}", about.data_format, fmt::join(recipient_names(recipients), " "));
}

bool is_base_for(const DigestHead& head, const Manifest& about, const std::string& terms) {
  return head.full.cluster == about.cluster && head.full.entry <= about.counters.applied_index &&
         head.terms == terms;
}

struct OpenedManifest {
  Manifest manifest;
  // True if the backup may have been re-encrypted with `age`, which changes every checksum.
  bool may_be_reencrypted = false;
};

// Returns true if the backup has no contents.json, or if that file records another size or checksum
// for the manifest (its last entry). Returns false if contents.json cannot be read.
bool differs_from_catalogue(Storage& storage, const SetName& name, const FileEntry& manifest) {
  const auto contents = read_contents(storage, name);
  if (!contents) return false;
  return !*contents || (*contents)->files.back().second != manifest;
}

Result<OpenedManifest> read_manifest(Storage& storage, const SetName& name,
                                     const std::vector<SecretKey>& keys) {
  const std::string file = name.folder() + "/" + std::string{manifest_file};
  TRY_ASSIGN(std::string sealed, storage.get(file, manifest_bytes_max));
  const FileEntry stored = FileEntry::of(sealed);
  TRY_ASSIGN(const std::string text,
             open_sealed(std::move(sealed), keys, manifest_bytes_max, file));
  TRY_ASSIGN(Manifest manifest, Manifest::parse(text));
  const SetName own = SetName::of(manifest);
  if (own != name)
    return fail(Errc::corrupt, "the manifest in '" + name.folder() +
                                   "' belongs to another backup, " + own.folder());
  return OpenedManifest{std::move(manifest), differs_from_catalogue(storage, name, stored)};
}

}  // namespace

Result<std::optional<DigestReader>> SetWriter::find_full(Storage& storage,
                                                         const sys::Path& digest) {
  auto reader = DigestReader::open(digest);
  if (!reader) return std::nullopt;
  TRY_ASSIGN(const SetCheck check, check_set(storage, reader->head().full, Depth::sizes));
  if (!check.is_proven) return std::nullopt;
  return std::optional{std::move(*reader)};
}

Result<std::unique_ptr<SetWriter>> SetWriter::begin(Storage& storage, Manifest about,
                                                    std::vector<Recipient> recipients,
                                                    Options options) {
  const std::string terms = terms_of(about, recipients);
  if (options.full && !is_base_for(options.full->head(), about, terms)) options.full.reset();
  about.full = options.full ? std::optional{options.full->head().full} : std::nullopt;
  TRY_ASSIGN(Sealer file, Sealer::begin(recipients));
  std::unique_ptr<SetWriter> writer{new SetWriter{storage, std::move(about), std::move(recipients),
                                                  std::move(file), std::move(options)}};
  if (writer->full_) {
    TRY(writer->advance_full());
  } else if (!writer->digest_path_.empty()) {
    TRY_ASSIGN(writer->digest_,
               DigestWriter::create(writer->digest_path_, {SetName::of(writer->manifest_), terms}));
  }
  TRY(writer->uploads_->begin());
  return writer;
}

Result<std::unique_ptr<SetWriter>> SetWriter::create(Storage& storage, Manifest about,
                                                     std::vector<Recipient> recipients,
                                                     const sys::Path& digest) {
  return begin(storage, std::move(about), std::move(recipients), {digest, {}, {}});
}

SetWriter::SetWriter(Storage& storage, Manifest about, std::vector<Recipient> recipients,
                     Sealer file, Options options)
    : storage_{storage},
      folder_{SetName::of(about).folder() + "/"},
      manifest_{std::move(about)},
      recipients_{std::move(recipients)},
      go_on_{options.spool ? options.spool->go_on : nullptr},
      uploads_{std::make_unique<Uploads>(storage, SetName::of(manifest_).folder(),
                                         std::move(options.spool))},
      file_{std::move(file)},
      digest_path_{std::move(options.digest)},
      full_{std::move(options.full)} {
  manifest_.rows = {};
  manifest_.row_bytes = manifest_.written = manifest_.removed = 0;
  manifest_.files.clear();
}

SetWriter::~SetWriter() {
  if (finished_) return;
  if (digest_) digest_->drop();
  // The manifest may exist even if its upload reported an error. It is removed first, because a
  // backup with a manifest but without rows would count as complete. If a removal fails, the
  // storage is probably unreachable, so the rest is skipped.
  if (manifest_put_ && !storage_.remove(folder_ + std::string{manifest_file})) return;
  if (contents_put_ && !storage_.remove(folder_ + std::string{contents_file})) return;
  uploads_->discard();
}

// Finishes the current row file and hands it over for upload.
Result<void> SetWriter::end_file() {
  std::string sealed = file_.finish();
  const FileEntry entry = FileEntry::of(sealed);
  TRY(uploads_->add(std::move(sealed)));
  manifest_.files.push_back(entry);
  return {};
}

// Appends a row or a deletion to the current row file, and starts another file if it does not fit.
Result<void> SetWriter::put(const FiledRow& row) {
  row_.clear();
  append_row(row_, row);
  if (row_.size() > rows_file_bytes)
    return fail(Errc::too_large,
                fmt::format("a row of the internal table {} is too large to back up ({} bytes)",
                            row.table, row_.size()));
  if (file_bytes_ + row_.size() > rows_file_bytes) {
    TRY(end_file());
    TRY_ASSIGN(file_, Sealer::begin(recipients_));
    file_bytes_ = 0;
  }
  file_.write(row_);
  file_bytes_ += row_.size();
  ++(row.value ? manifest_.written : manifest_.removed);
  return {};
}

// Moves to the next row of the full backup's digest. An unreadable digest is deleted, so that the
// next backup is a full one.
Result<void> SetWriter::advance_full() {
  auto advanced = full_->advance();
  std::error_code ignored;
  if (!advanced) std::filesystem::remove(digest_path_, ignored);
  return advanced;
}

// Writes a deletion for each row of the full backup before `until`. These rows were not added
// again, so they no longer exist.
Result<void> SetWriter::put_gone(std::pair<std::uint8_t, std::string_view> until) {
  while (full_->row() && full_->row()->position() < until) {
    if (!MUTANT(removed_rows_left_out))
      TRY(put({full_->row()->table, full_->row()->key, std::nullopt}));
    TRY(advance_full());
  }
  return {};
}

// Returns true if the full backup has this row with the same value. It also writes the deletions
// before the row.
Result<bool> SetWriter::is_in_full(const Row& row) {
  const std::pair position{row.table, row.key};
  TRY(put_gone(position));
  if (!full_->row() || full_->row()->position() != position) return false;
  const bool is_same = full_->row()->has(row.value);
  TRY(advance_full());
  return is_same;
}

Result<void> SetWriter::add(const Row& row) {
  const bool is_in_order =
      row.table > last_table_ || (row.table == last_table_ && row.key > last_key_);
  if (!is_in_order || row.table >= table_names.size() ||
      row.key.size() > limits::lmdb_key_bytes_max)
    return fail(
        Errc::corrupt,
        fmt::format(
            "cannot write the backup because the source data is corrupted: a row of internal table "
            "{} is invalid or out of order. The error occurred after {} rows",
            row.table, manifest_.rows[last_table_]));
  last_table_ = row.table;
  last_key_ = row.key;
  ++manifest_.rows[row.table];
  const FiledRow filed{row.table, row.key, row.value};
  manifest_.row_bytes += bytes_of(filed);
  if (digest_) {
    if (const auto added = digest_->add(row.table, row.key, row.value); !added) {
      log_warn("backup", "this full backup cannot be used as the base for differential backups: {}",
               added.error().message);
      digest_->drop();
      digest_.reset();
    }
  }
  if (full_) {
    TRY_ASSIGN(const bool is_known, is_in_full(row));
    if (is_known) return {};
  }
  return put(filed);
}

void SetWriter::expect_changes(const std::array<std::uint64_t, table_names.size()>& rows,
                               std::uint64_t row_bytes) {
  full_.reset();
  manifest_.rows = rows;
  manifest_.row_bytes = row_bytes;
}

Result<void> SetWriter::put_contents(const std::string& sealed_manifest) {
  SetContents contents{recipient_names(recipients_), is_rescue_, manifest_.full, {}};
  for (std::size_t i = 0; i < manifest_.files.size(); ++i)
    contents.files.emplace_back(rows_file_name(i), manifest_.files[i]);
  contents.files.emplace_back(manifest_file, FileEntry::of(sealed_manifest));
  Result<void> put = write_contents(storage_, SetName::of(manifest_), contents);
  contents_put_ = put || put.error().code != Errc::already_exists;
  return put;
}

Result<Manifest> SetWriter::finish() {
  // Rows that remain in the digest were not added again, so they are written as deletions. No table
  // has the number 255, so that position lies after all rows.
  if (full_) TRY(put_gone({std::numeric_limits<std::uint8_t>::max(), {}}));
  if (const auto ended = end_file(); !ended && !MUTANT(manifest_without_rows))
    return Failure{ended.error()};
  TRY(uploads_->finish());
  for (std::size_t i = 0; i < manifest_.files.size(); ++i) {
    if (go_on_ && !go_on_()) return fail(Errc::busy, "the service is stopping");
    TRY(confirm_upload(storage_, folder_ + rows_file_name(i), manifest_.files[i]));
  }
  TRY_ASSIGN(Sealer file, Sealer::begin(recipients_));
  file.write(manifest_.to_text());
  const std::string sealed = file.finish();
  TRY(put_contents(sealed));
  const auto put = storage_.put(folder_ + std::string{manifest_file}, sealed);
  // An existing manifest is another writer's, and must not be removed.
  manifest_put_ = put || put.error().code != Errc::already_exists;
  TRY(put);
  TRY(confirm_upload(storage_, folder_ + std::string{manifest_file}, FileEntry::of(sealed)));
  finished_ = true;
  if (digest_) {
    if (const auto kept = digest_->finish(); !kept)
      log_warn("backup", "this full backup cannot be used as the base for differential backups: {}",
               kept.error().message);
  }
  return manifest_;
}

Result<SetReader> SetReader::open(Storage& storage, const SetName& name,
                                  std::vector<SecretKey> keys) {
  TRY_ASSIGN(OpenedManifest opened, read_manifest(storage, name, keys));
  RowFiles own{storage, name.folder() + "/", opened.manifest.files, keys,
               opened.may_be_reencrypted};
  SetReader reader{std::move(opened.manifest), std::move(own)};
  const auto& full_name = reader.manifest_.full;
  if (!full_name) return reader;
  const auto full = read_manifest(storage, *full_name, keys);
  if (!full)
    return fail(full.error().code, "the differential backup '" + name.text() +
                                       "' requires the full backup '" + full_name->text() +
                                       "': " + full.error().message);
  reader.full_.emplace(storage, full_name->folder() + "/", full->manifest.files, std::move(keys),
                       full->may_be_reencrypted);
  return reader;
}

Failure SetReader::damaged(const std::string& why) const {
  return fail(Errc::corrupt,
              "the backup '" + SetName::of(manifest_).folder() + "' is corrupted: " + why);
}

// Merges the backup's own rows with those of its full backup. For the same key, the own row or
// deletion wins.
Result<std::optional<Row>> SetReader::next() {
  while (true) {
    if (own_is_done_) TRY(own_.advance());
    if (full_ && full_is_done_) TRY(full_->advance());
    const FiledRow* own = own_.row() ? &*own_.row() : nullptr;
    const FiledRow* full = full_ && full_->row() ? &*full_->row() : nullptr;
    if (own == nullptr && full == nullptr) break;
    // The reader with the smaller key is consumed. If the keys are equal, both are consumed.
    own_is_done_ = own != nullptr && (full == nullptr || own->position() <= full->position());
    full_is_done_ = full != nullptr && (own == nullptr || full->position() <= own->position());
    const FiledRow& row = own_is_done_ ? *own : *full;
    // A row without a value is a deletion. It cancels the matching row of the full backup.
    if (!row.value && own_is_done_ && full_is_done_) continue;
    if (!row.value)
      return damaged(
          "the differential backup does not match its full backup: it deletes a row that the full "
          "backup does not contain");
    ++rows_[row.table];
    return Row{row.table, row.key, *row.value};
  }
  if (rows_ == manifest_.rows) return std::nullopt;
  return damaged("the number of rows in the backup does not match its manifest");
}

}  // namespace mainstay::backup
