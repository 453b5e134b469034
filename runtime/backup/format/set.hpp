// A backup set: every row of the record store at one moment, or what differs from such a full set
// (an increment), which reads as if it were one. One thread at a time.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/backup/archive/digest.hpp"
#include "runtime/backup/format/manifest.hpp"
#include "runtime/backup/format/rows.hpp"
#include "runtime/backup/format/sealed_file.hpp"
#include "runtime/backup/repository.hpp"

namespace mainstay::backup {

// Keys and values are those of docs/formats/records.md.
struct Row {
  std::uint8_t table = 0;
  std::string_view key;
  std::string_view value;
};

// Where row files wait if the repository takes them more slowly than they are made.
struct Spool {
  std::function<bool()> go_on;                  // is asked before each upload, on another thread
  std::size_t memory_bytes = 32 * limits::mib;  // beyond this, the writer waits
};

class Uploads;

// Writes a set into a repository, which must outlive this. Destroyed before finish() has succeeded
// it removes what it wrote.
class SetWriter {
 public:
  // A full set. `about`: all that is not of the set. `digest`: the file in which this node keeps
  // what the set holds, so that increments can follow; "": nowhere. Errors: already_exists: no set
  // is ever overwritten; invalid_argument: no recipient; as Place::list().
  static Result<std::unique_ptr<SetWriter>> create(Place& place, Manifest about,
                                                   std::vector<Recipient> recipients,
                                                   const sys::Path& digest = {});
  // What differs from the full set of that digest. Without a digest that fits (another repository,
  // cluster or form of rows, other recipients), it is a full set: manifest().full tells. Errors:
  // also corrupt, as add().
  static Result<std::unique_ptr<SetWriter>> create_increment(Place& place, Manifest about,
                                                             std::vector<Recipient> recipients,
                                                             const sys::Path& digest);

  // The same in two steps.
  struct Options {
    sys::Path digest;
    std::optional<DigestReader> full;  // from find_full(); empty for a full set
    std::optional<Spool> spool;
  };
  // The digest, if its full set is complete in the repository.
  static Result<std::optional<DigestReader>> find_full(Place& place, const sys::Path& digest);
  static Result<std::unique_ptr<SetWriter>> begin(Place& place, Manifest about,
                                                  std::vector<Recipient> recipients,
                                                  Options options);
  ~SetWriter();
  SetWriter(const SetWriter&) = delete;
  SetWriter& operator=(const SetWriter&) = delete;

  const Manifest& manifest() const { return manifest_; }
  // Every row, also for an increment. Errors: corrupt: the row is not behind the one before, or the
  // digest is damaged, which is then gone, and the next set a full one; as Place::put().
  Result<void> add(const Row& row);
  // Instead of add(), if the caller knows what differs from the full set: first the totals of all
  // rows, as in Manifest, and then each changed or removed row in order.
  void expect_changes(const std::array<std::uint64_t, table_names.size()>& rows,
                      std::uint64_t row_bytes);
  Result<void> add_change(const FiledRow& row) { return put(row); }
  // Records in the catalogue that the rows come from a stopped node.
  void mark_as_rescue() { is_rescue_ = true; }
  // The set is there and durable when it returns ok.
  Result<Manifest> finish();

 private:
  SetWriter(Place& place, Manifest about, std::vector<Recipient> recipients, Sealer file,
            Options options);
  Result<void> put(const FiledRow& row);
  Result<void> end_file();
  Result<void> put_contents(const std::string& sealed_manifest);
  Result<void> advance_full();
  Result<void> put_gone(std::pair<std::uint8_t, std::string_view> until);
  Result<bool> is_in_full(const Row& row);

  Place& place_;
  std::string folder_;
  Manifest manifest_;
  std::vector<Recipient> recipients_;
  std::unique_ptr<Uploads> uploads_;
  Sealer file_;
  std::size_t file_bytes_ = 0;  // before packing
  std::string row_;             // kept for its memory
  std::uint8_t last_table_ = 0;
  std::string last_key_;
  sys::Path digest_path_;
  std::optional<DigestWriter> digest_;  // of a full set
  std::optional<DigestReader> full_;    // of an increment
  bool manifest_put_ = false;           // or nobody knows
  bool contents_put_ = false;           // likewise
  bool is_rescue_ = false;
  bool finished_ = false;
};

// Reads one. A damaged, cut or exchanged file is refused as a whole, before any of its rows.
class SetReader {
 public:
  // `place` must outlive this. Errors: unauthorized: none of the keys opens it; corrupt,
  // wrong_version; as Place::get(). An increment needs its full set, and names it.
  static Result<SetReader> open(Place& place, const SetName& name, std::vector<SecretKey> keys);

  const Manifest& manifest() const { return manifest_; }
  // Every row of that moment, in the order they were added; valid until the next call. Nothing:
  // that were all, and as many as the manifest says.
  Result<std::optional<Row>> next();

 private:
  SetReader(Manifest manifest, RowFiles own)
      : manifest_{std::move(manifest)}, own_{std::move(own)} {}
  Failure damaged(const std::string& why) const;

  Manifest manifest_;
  RowFiles own_;
  std::optional<RowFiles> full_;  // of an increment
  // Whether the row of each was given, or is none that counts.
  bool own_is_done_ = true;
  bool full_is_done_ = true;
  std::array<std::uint64_t, table_names.size()> rows_{};
};

}  // namespace mainstay::backup
