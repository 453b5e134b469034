// Writes and reads one backup, which is called a "set". A full backup has every row of the record
// store at one point in time. A differential backup (an "increment") has only the differences from
// a full backup, but SetReader returns all of its rows like those of a full backup. Only one thread
// at a time may use an object.
//
// A "digest" is a local file with the key and a hash of each row of the last full backup. The
// Manifest describes a backup and lists its files. A Sealer compresses and encrypts one file,
// Uploads stores the row files, and RowFiles reads them back.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/operations/backup/archive/digest.hpp"
#include "runtime/operations/backup/format/manifest.hpp"
#include "runtime/operations/backup/format/rows.hpp"
#include "runtime/operations/backup/format/sealed_file.hpp"
#include "runtime/operations/backup/repository.hpp"

namespace mainstay::backup {

// One row of the record store. Its key and value have the formats in docs/formats/records.md.
struct Row {
  std::uint8_t table = 0;
  std::string_view key;
  std::string_view value;
};

// The options for queuing row files in memory, if the repository stores them more slowly than they
// are produced.
struct Spool {
  // The upload thread calls this function before each file. Returning false aborts the backup.
  std::function<bool()> go_on;
  std::size_t memory_bytes = 32 * limits::mib;  // The writer blocks while the queue has this size.
};

class Uploads;

// Writes one backup to a repository, which must outlive the writer. If the writer is destroyed
// before finish() has succeeded, it removes the files that it wrote.
class SetWriter {
 public:
  // Starts a full backup. `about` is the manifest without the fields that SetWriter sets. `digest`
  // is the local file in which to record the rows' hashes for later differential backups, or "" for
  // none. Errors: already_exists (a backup is never overwritten), invalid_argument if there are no
  // recipients, and those of Storage::list().
  static Result<std::unique_ptr<SetWriter>> create(Storage& storage, Manifest about,
                                                   std::vector<Recipient> recipients,
                                                   const sys::Path& digest = {});

  // The options for begin().
  struct Options {
    sys::Path digest;
    // The digest of the full backup on which a differential backup is based. Unset for a full
    // backup.
    std::optional<DigestReader> full;
    std::optional<Spool> spool;
  };
  // Opens the digest. Returns nullopt unless its full backup is complete in the repository.
  static Result<std::optional<DigestReader>> find_full(Storage& storage, const sys::Path& digest);
  // Starts a differential backup, based on `options.full`. If that is unset or belongs to another
  // cluster, row format or list of recipients, a full backup is made instead. manifest().full shows
  // which kind it is. Errors: those of create(), and corrupt as in add().
  static Result<std::unique_ptr<SetWriter>> begin(Storage& storage, Manifest about,
                                                  std::vector<Recipient> recipients,
                                                  Options options);
  ~SetWriter();
  SetWriter(const SetWriter&) = delete;
  SetWriter& operator=(const SetWriter&) = delete;

  const Manifest& manifest() const { return manifest_; }
  // Adds the next row. Call it for every row, even for a differential backup. Errors: those of
  // Storage::put(), and corrupt if the row is out of order or the digest is damaged. A damaged
  // digest is deleted, so the next backup is a full one.
  Result<void> add(const Row& row);
  // The next two functions replace add() if the caller already knows the differences from the full
  // backup. First call expect_changes() with the row counts and the size of the whole record store.
  // Then call add_change() for each changed or removed row, in order.
  void expect_changes(const std::array<std::uint64_t, table_names.size()>& rows,
                      std::uint64_t row_bytes);
  Result<void> add_change(const FiledRow& row) { return put(row); }
  // Marks the backup as a rescue, which is a backup taken from the disk of a stopped node.
  void mark_as_rescue() { is_rescue_ = true; }
  // Completes the backup. On success, it is durably stored in the repository, and has been read
  // back from there. Errors: those of Storage, and corrupt if a file was stored wrongly.
  Result<Manifest> finish();

 private:
  SetWriter(Storage& storage, Manifest about, std::vector<Recipient> recipients, Sealer file,
            Options options);
  // Appends a row or a deletion to the current row file.
  Result<void> put(const FiledRow& row);
  Result<void> end_file();
  // Writes contents.json, the unencrypted list of the backup's files and their checksums.
  Result<void> put_contents(const std::string& sealed_manifest);
  // The next three functions walk through the digest `full_` in step with add(). put_gone() writes
  // a deletion for each of its rows before `until`. is_in_full() returns true if `row` is
  // unchanged.
  Result<void> advance_full();
  Result<void> put_gone(std::pair<std::uint8_t, std::string_view> until);
  Result<bool> is_in_full(const Row& row);

  Storage& storage_;
  std::string folder_;
  Manifest manifest_;
  std::vector<Recipient> recipients_;
  std::function<bool()> go_on_;  // See Spool::go_on. It may be empty.
  std::unique_ptr<Uploads> uploads_;
  Sealer file_;
  std::size_t file_bytes_ = 0;  // The current file's size before compression.
  std::string row_;             // A buffer that is reused to avoid allocations.
  std::uint8_t last_table_ = 0;
  std::string last_key_;
  sys::Path digest_path_;
  std::optional<DigestWriter> digest_;  // The digest being written, for a full backup.
  std::optional<DigestReader> full_;    // The base's digest, for a differential backup.
  bool manifest_put_ = false;           // True if the manifest was or may have been written.
  bool contents_put_ = false;           // True if contents.json was or may have been written.
  bool is_rescue_ = false;
  bool finished_ = false;
};

// Reads one backup. A damaged, truncated or swapped file is rejected before any of its rows is
// returned.
class SetReader {
 public:
  // `storage` must outlive the reader. A differential backup also opens its full backup, and the
  // error names that backup if it fails. Errors: unauthorized if none of the keys decrypts the
  // backup, corrupt, wrong_version, and those of Storage::get().
  static Result<SetReader> open(Storage& storage, const SetName& name, std::vector<SecretKey> keys);

  const Manifest& manifest() const { return manifest_; }
  // Returns the next row, in the order in which the rows were added. The row is valid until the
  // next call. Returns nullopt at the end, after checking the row counts against the manifest.
  Result<std::optional<Row>> next();

 private:
  SetReader(Manifest manifest, RowFiles own)
      : manifest_{std::move(manifest)}, own_{std::move(own)} {}
  Failure damaged(const std::string& why) const;

  Manifest manifest_;
  RowFiles own_;
  std::optional<RowFiles> full_;  // For a differential backup, the files of its full backup.
  // True if the current row of `own_` or `full_` has been returned or superseded, so that reader
  // must advance.
  bool own_is_done_ = true;
  bool full_is_done_ = true;
  std::array<std::uint64_t, table_names.size()> rows_{};
};

}  // namespace mainstay::backup
