#include "runtime/replication/store/record_version.hpp"

#include <algorithm>

#include "runtime/base/limits.hpp"
#include "runtime/base/mutant.hpp"
#include "runtime/record/versions/forms_differ.hpp"
#include "runtime/replication/store/byte_order.hpp"
#include "runtime/replication/store/table_keys.hpp"
#include "runtime/replication/wire/codec.hpp"

namespace mainstay::store {

using lmdb::Cursor;
using lmdb::Txn;
using record::ClusterVersion;
using record::Record;

namespace {

constexpr const char* converting_name = "converting";
// The size of the fixed fields of the row "converting": two versions and the table number.
constexpr std::size_t converting_bytes_min = 9;

struct VersionedRow {
  std::string key;
  Record record;
};

// Reads the next batch of rows, starting at `next_key`. Sets `next_key` to the first unread key, or
// clears it at the end of the table.
std::vector<VersionedRow> take_piece(const TableWriter& from, Table table, std::string& next_key) {
  std::vector<VersionedRow> rows;
  std::size_t bytes = 0;
  from.scan(table, std::exchange(next_key, {}), {}, [&](const Cursor::Row& row) {
    if (rows.size() >= limits::index_build_records || bytes >= limits::index_build_bytes) {
      next_key = row.key;
      return false;
    }
    bytes += row.value.size();
    rows.push_back({std::string{row.key}, from.need(wire::decode_record(row.value, row.key))});
    return true;
  });
  return rows;
}

}  // namespace

Result<void> put_version(Txn& txn, MDB_dbi meta, const RecordVersion& version) {
  TRY(put_format(txn, meta,
                 MUTANT(format_not_raised) ? environment_format : format_of(version.newest())));
  if (!version.converts()) return txn.erase(meta, converting_name);
  std::string body;
  append_little(body, version.in_force);
  append_little(body, version.before);
  append_little(body, static_cast<std::uint8_t>(version.table));
  return put_meta(txn, meta, converting_name, body + version.next_key);
}

Result<RecordVersion> get_version(const Txn& txn, MDB_dbi meta, ClusterVersion known) {
  RecordVersion version;
  TRY_ASSIGN(const std::uint32_t format, get_format(txn, meta, format_of(known)));
  version.in_force = version.before = format - environment_format + 1;
  TRY_ASSIGN(const auto row, txn.get(meta, converting_name));
  if (!row) return version;
  TRY_ASSIGN(const std::string_view body, unseal(converting_name, *row));
  if (body.size() < converting_bytes_min)
    return fail(Errc::corrupt,
                "the record store is corrupted: it contains invalid progress data for a change of "
                "the cluster version");
  version.in_force = get_little<std::uint32_t>(body.data());
  version.before = get_little<std::uint32_t>(body.data() + 4);
  version.table = static_cast<Table>(body[8]);
  version.next_key = body.substr(converting_bytes_min);
  return version;
}

// A conversion has up to two tasks. It rewrites the records whose format differs between the two
// versions. When going back to version 1, it also re-keys history rows. Later versions can store an
// old record under the revision that replaced it, but version 1 finds it only under the record's
// key.
//
// If `from` is an unfinished conversion, each row may have the format of either of its two
// versions. The new conversion then starts from the higher one when going down, and otherwise from
// the lower one. For example, an unfinished change from 2 to 3 gives `before` = 3 for a change to
// 2, and `before` = 2 for a change to 4. Rows that already have the target format stay unchanged.
RecordVersion begin_conversion(const RecordVersion& from, ClusterVersion to,
                               record::RecordForms forms) {
  const ClusterVersion before =
      from.newest() > to ? from.newest() : std::min(from.before, from.in_force);
  if (record::forms_differ(forms, before, to)) return {to, before, Table::records, ""};
  // The records keep their format, but the target version cannot find history rows that are stored
  // under the revision that replaced them. Only these rows, whose keys start with `in_order_mark`,
  // are converted.
  if (to < record::history_in_order_version && before >= record::history_in_order_version)
    return {to, before, Table::history, {in_order_mark}};
  return {to, to, Table::records, ""};
}

void convert_some(TableWriter& writer, RecordVersion& version, record::RecordForms forms) {
  for (const VersionedRow& row : take_piece(writer, version.table, version.next_key)) {
    Record converted = row.record;
    record::convert(converted, forms, version.before, version.in_force);
    if (converted != row.record) writer.replace_version(version.table, row.key, converted);
    if (version.table == Table::history && version.in_force < record::history_in_order_version &&
        !MUTANT(history_left_in_order))
      writer.keep_by_key(row.key, converted);
  }
  if (version.next_key.empty()) {
    if (version.table == Table::records)
      version.table = Table::history;
    else
      version = {version.in_force, version.in_force, Table::records, ""};
  }
}

}  // namespace mainstay::store
