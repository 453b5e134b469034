// Samples for the storage formats of a data directory, apart from the checksummed wire messages.
// They cover its files, and the rows and keys of both LMDB environments. docs/formats describes
// these formats.
#include <stdexcept>

#include "runtime/record/index_key.hpp"
#include "runtime/record/ledger.hpp"
#include "runtime/replication/store/byte_order.hpp"
#include "runtime/replication/store/identity.hpp"
#include "runtime/replication/store/log_journal.hpp"
#include "runtime/replication/store/log_store_impl.hpp"
#include "runtime/replication/store/record_tables.hpp"
#include "runtime/replication/store/sealed_meta.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "runtime/sys/file.hpp"
#include "tests/compat/samples.hpp"
#include "tests/unit/net/tls/temporary_directory.hpp"

namespace mainstay::compat {

namespace {

using store::RecordTables;
using store::Table;
using store::TableWriter;
using store::lmdb::Cursor;
using store::lmdb::Txn;

constexpr Incarnation life{0x1111'1111'1111'1111};

// --- files ---

Sample identity_file(std::string name, const store::IdentityFile& file) {
  return {std::move(name), store::format_identity(file),
          [](const Bytes& bytes) -> Result<std::string> {
            TRY_ASSIGN(const auto read, store::parse_identity(std::string{bytes.view()}));
            return store::format_identity(read);
          }};
}

void add_identities(std::vector<Sample>& samples) {
  store::IdentityFile file;
  file.identity = {ClusterId{{0x0102030405060708, 0x090a0b0c0d0e0f10}}, NodeId{2}, life};
  file.phase = store::Phase::ready;
  samples.push_back(identity_file("identity-ready", file));
  file.phase = store::Phase::starting_over;
  file.reason = "its \"state hash\" differs: \xc3\xb6l";
  samples.push_back(identity_file("identity-starting-over", file));
}

// The journal sample covers checksummed sectors, frames, the end mark after the last frame, and the
// second journal file in its initial state.
constexpr std::uint64_t journal_file_bytes = 1024;
constexpr store::Journal::Position journal_begin{3, 7};

Result<std::string> journal_of(const std::vector<std::string>& bodies) {
  const fixtures::TemporaryDirectory directory;
  TRY_ASSIGN(auto journal, store::Journal::create(directory.path(), life, journal_file_bytes));
  journal.begin(journal_begin);
  for (const std::string& body : bodies) TRY(journal.append(body));
  std::string both;
  for (const char* name : {"journal.0", "journal.1"}) {
    TRY_ASSIGN(const std::string file, sys::read_file(directory.path() / name, journal_file_bytes));
    both += file;
  }
  return both;
}

Result<std::string> read_and_write_journal(const Bytes& bytes) {
  const fixtures::TemporaryDirectory directory;
  const std::string_view both = bytes.view();
  TRY(sys::write_file_durably(directory.path() / "journal.0", both.substr(0, both.size() / 2)));
  TRY(sys::write_file_durably(directory.path() / "journal.1", both.substr(both.size() / 2)));
  TRY_ASSIGN(const auto journal, store::Journal::open(directory.path(), life));
  std::vector<std::string> bodies;
  TRY(journal.read(journal_begin, [&bodies](std::string_view body) -> Result<void> {
    bodies.emplace_back(body);
    return {};
  }));
  return journal_of(bodies);
}

// Returns a journal body with two Persist requests. The first uses every part, and the second only
// appends entries.
std::string journal_body() {
  consensus::Persist first;
  first.snapshot.emplace();
  first.snapshot->index = 6;
  first.snapshot->term = 2;
  first.snapshot->id = "0000000000000006-2";
  first.truncate_from = 7;
  first.hard_state = consensus::HardState{3, NodeId{2}};
  consensus::Persist second;
  second.entries.emplace_back();
  second.entries[0].index = 7;
  second.entries[0].term = 3;
  return store::encode_frame({&first, &second});
}

Result<std::string> read_and_write_journal_body(const Bytes& bytes) {
  TRY_ASSIGN(const auto persists, store::decode_frame(bytes.view()));
  std::vector<const consensus::Persist*> pointers;
  for (const consensus::Persist& persist : persists) pointers.push_back(&persist);
  return store::encode_frame(pointers);
}

std::string checkpoint_slot() {
  return store::encode(store::CheckpointSlot{9, store::encode_position({4, 11}),
                                             std::string(32, 'a') + std::string(32, 'b')});
}

Result<std::string> read_and_write_checkpoint_slot(const Bytes& bytes) {
  auto slot = store::decode_checkpoint_slot(bytes.view());
  if (!slot) return fail(Errc::corrupt, "the slot of a checkpoint is not valid");
  TRY_ASSIGN(const auto position, store::decode_position(slot->note));
  slot->note = store::encode_position(position);
  return store::encode(*slot);
}

void add_files(std::vector<Sample>& samples) {
  add_identities(samples);
  samples.push_back(
      {"journal", journal_of({"a write", std::string(600, 'b')}).value(), read_and_write_journal});
  samples.push_back({"journal-body", journal_body(), read_and_write_journal_body});
  samples.push_back({"checkpoint-slot", checkpoint_slot(), read_and_write_checkpoint_slot});
}

// --- rows, written to a temporary LMDB environment ---

[[noreturn]] void stop(const Error& error) {
  throw std::runtime_error{to_string(error)};
}

void demand(const Result<void>& done) {
  if (!done) stop(done.error());
}

struct Environment {
  Environment() {
    store::lmdb::EnvOptions options;
    options.directory = directory.path();
    options.map_bytes = 16 << 20;
    options.flags = MDB_NOSYNC;
    options.tables_max = RecordTables::count + 1;
    env = store::lmdb::Env::open(options).value();
    txn.emplace(Txn::begin(env, Txn::Kind::write).value());
    tables = RecordTables::open(*txn, MDB_CREATE).value();
    log = txn->open_table("log", MDB_CREATE | MDB_INTEGERKEY).value();
  }

  // Concatenates the table's rows. Each row is the key's size (2 bytes), the key, the value's size
  // (4 bytes) and the value.
  std::string rows(MDB_dbi table) const {
    std::string all;
    Cursor cursor = Cursor::open(*txn, table).value();
    for (auto row = cursor.first().value(); row; row = cursor.next().value()) {
      store::append_little(all, static_cast<std::uint16_t>(row->key.size()));
      all += row->key;
      store::append_little(all, static_cast<std::uint32_t>(row->value.size()));
      all += row->value;
    }
    return all;
  }

  void put_rows(MDB_dbi table, std::string_view all) {
    const auto take = [&all](std::size_t bytes) {
      const std::string_view taken = all.substr(0, bytes);
      all.remove_prefix(taken.size());
      return taken;
    };
    while (!all.empty()) {
      const auto key = take(store::get_little<std::uint16_t>(take(2).data()));
      const auto value = take(store::get_little<std::uint32_t>(take(4).data()));
      demand(txn->put(table, key, value));
    }
  }

  const fixtures::TemporaryDirectory directory;
  store::lmdb::Env env;
  std::optional<Txn> txn;
  RecordTables tables;
  MDB_dbi log = 0;
};

// --- the table `log`: headers, checksums and the chain ---

constexpr Hash128 chain_begin{0x0123456789abcdef, 0xfedcba9876543210};
constexpr consensus::Index log_begin = 1'000'000'006;

std::string log_rows(const std::vector<consensus::Entry>& entries) {
  Environment made;
  Hash128 chain = chain_begin;
  for (const consensus::Entry& entry : entries) {
    const std::string encoded = wire::encode(entry);
    std::string record(store::log_header_bytes + encoded.size(), '\0');
    chain = store::write_log_record(record.data(), entry, encoded, chain);
    demand(made.txn->put(made.log, store::log_key_of(entry.index), record));
  }
  return made.rows(made.log);
}

Result<std::string> read_and_write_log(const Bytes& bytes) {
  Environment read;
  read.put_rows(read.log, bytes.view());
  std::vector<consensus::Entry> entries;
  Hash128 chain = chain_begin;
  Cursor cursor = Cursor::open(*read.txn, read.log).value();
  for (auto row = cursor.first().value(); row; row = cursor.next().value()) {
    const consensus::Index index = log_begin + 1 + entries.size();
    if (store::index_of_log_key(row->key) != index) return fail(Errc::corrupt, "another key");
    TRY_ASSIGN(const auto header, store::check_log_record(row->value, index, chain));
    TRY_ASSIGN(auto entry, store::decode_log_record(row->value, header));
    chain = header.chain;
    entries.push_back(std::move(entry));
  }
  return log_rows(entries);
}

void add_log(std::vector<Sample>& samples) {
  std::vector<consensus::Entry> entries(2);
  for (std::size_t i = 0; i < entries.size(); ++i) {
    entries[i].index = log_begin + 1 + i;
    entries[i].term = 42 + i;
  }
  entries[1].kind = consensus::EntryKind::check;
  samples.push_back({"rows-log", log_rows(entries), read_and_write_log});
}

// --- the table `meta` of each of the two LMDB environments ---

struct Meta {
  store::Ownership owner;
  consensus::HardState hard_state;
  store::LogStart start;
  record::Counters counters;
};

std::string meta_rows(const Meta& meta) {
  Environment made;
  const MDB_dbi table = made.tables.meta;
  demand(store::put_format(*made.txn, table));
  demand(store::put_ownership(*made.txn, table, meta.owner));
  demand(store::put_meta(*made.txn, table, "hard_state", wire::encode(meta.hard_state)));
  demand(store::put_start(*made.txn, table, meta.start));
  demand(store::put_counters(*made.txn, table, meta.counters));
  return made.rows(table);
}

Result<std::string> read_and_write_meta(const Bytes& bytes) {
  Environment read;
  const MDB_dbi table = read.tables.meta;
  read.put_rows(table, bytes.view());
  Meta meta;
  TRY(store::get_format(*read.txn, table));
  TRY_ASSIGN(meta.owner, store::get_ownership(*read.txn, table));
  TRY_ASSIGN(const auto state, store::get_meta(*read.txn, table, "hard_state"));
  TRY_ASSIGN(meta.hard_state, wire::decode_hard_state(state));
  TRY_ASSIGN(meta.start, store::get_start(*read.txn, table));
  TRY_ASSIGN(meta.counters, store::get_counters(*read.txn, table));
  return meta_rows(meta);
}

void add_meta(std::vector<Sample>& samples) {
  Meta meta;
  meta.owner = {ClusterId{{0x0102030405060708, 0x090a0b0c0d0e0f10}}, first_group, NodeId{2}, life};
  meta.hard_state = {43, NodeId{2}};
  meta.start.index = log_begin;
  meta.start.term = 41;
  meta.start.chain = chain_begin;
  consensus::Member member;
  member.id = NodeId{2};
  member.incarnation = life;
  meta.start.membership.members = {member};
  meta.counters.applied_index = log_begin;
  samples.push_back({"rows-meta", meta_rows(meta), read_and_write_meta});
}

// --- the tables of the record store ---

constexpr std::uint32_t collection_id = 0x01020304;
constexpr std::uint16_t index_id = 0x0506;

record::Record version(record::Revision revision) {
  record::Record record;
  record.value = Bytes{"1"};
  record.version = record.revision = revision;
  return record;
}

void fill_index(TableWriter& to) {
  for (const char* value : {"null", "false", "true", "0", "-12.5", "0.0012", "4711e3", "\"\"",
                            "\"a\\u0000\\u0001b\"", "\"\xc3\xb6l\""})
    to.put_index_row(collection_id, index_id, record::index_key(json::parse(value).value()).value(),
                     "A-1");
  const std::string longest = "\"" + std::string(200, 'x') + "\"";
  to.put_index_row(collection_id, index_id, record::index_key(json::parse(longest).value()).value(),
                   "A-2");
}

void fill(TableWriter& to) {
  constexpr record::Revision revision = 0x0102030405060708;
  const std::string orders = "work-orders", key = "2026/\xc3\xb6l-4711";
  to.put_record(orders, key, version(revision + 1));
  to.put_history(orders, key, version(revision), 0);
  record::Commit commit;
  commit.revision = revision;
  to.append_commit(commit);
  to.put_operation("0f8fad5b-d9cb-469f-a165-70867728950e", record::Operation{});
  to.put_collection(orders, record::Collection{});
  const record::LedgerDeclaration ledger{{"item", "location"}, 3, {}, {}};
  const auto position = record::position_of(ledger, {{"item", "4711"}, {"location", "R1"}});
  to.put_balance("moves", position.value(), record::Balance{Decimal{1, 3}, revision});
  fill_index(to);
  using Kind = record::Expiry::Kind;
  to.put_expiry({1'795'000'000'123, Kind::operation, "", "n1.77.1", 0});
  to.put_expiry({1'795'000'000'124, Kind::history, orders, key, revision});
  to.put_expiry({1'795'000'000'125, Kind::tombstone, orders, key, revision});
}

// Copies all rows of `from` to `to`. This empties the expiry queue of `from`.
void copy(TableWriter& from, TableWriter& to) {
  from.scan_all_records([&to](auto collection, auto key, const record::Record& row) {
    to.put_record(collection, key, row);
    return true;
  });
  from.scan_all_history([&to](auto collection, auto key, const record::Record& row) {
    to.put_history(collection, key, row, 0);
    return true;
  });
  from.scan_commits(0, [&to](const record::Commit& row) {
    to.append_commit(row);
    return true;
  });
  from.scan_all_operations([&to](auto operation, const record::Operation& row) {
    to.put_operation(operation, row);
    return true;
  });
  from.scan_collections([&to](auto name, const record::Collection& row) {
    to.put_collection(name, row);
    return true;
  });
  from.scan_all_balances([&to](auto collection, auto position, const record::Balance& row) {
    to.put_balance(collection, position, row);
    return true;
  });
  from.scan_index(collection_id, index_id, "", "", [&to](auto value, auto key) {
    to.put_index_row(collection_id, index_id, value, key);
    return true;
  });
  while (const auto expiry = from.take_expiry(UINT64_MAX)) to.put_expiry(*expiry);
}

std::string rows_after(Table table, const std::function<void(TableWriter&)>& write) {
  Environment made;
  const store::FatalHandler fatal = stop;
  TableWriter writer{*made.txn, made.tables, fatal, {}};
  write(writer);
  writer.finish();
  return made.rows(made.tables.of(table));
}

Sample table_rows(std::string name, Table table) {
  return {"rows-" + std::move(name), rows_after(table, fill),
          [table](const Bytes& bytes) -> Result<std::string> {
            Environment read;
            read.put_rows(read.tables.of(table), bytes.view());
            const store::FatalHandler fatal = stop;
            TableWriter from{*read.txn, read.tables, fatal, {}};
            return rows_after(table, [&from](TableWriter& to) { copy(from, to); });
          }};
}

}  // namespace

std::vector<Sample> stored_samples() {
  std::vector<Sample> samples;
  add_files(samples);
  add_log(samples);
  add_meta(samples);
  samples.push_back(table_rows("records", Table::records));
  samples.push_back(table_rows("history", Table::history));
  samples.push_back(table_rows("commits", Table::commits));
  samples.push_back(table_rows("operations", Table::operations));
  samples.push_back(table_rows("collections", Table::collections));
  samples.push_back(table_rows("balances", Table::balances));
  samples.push_back(table_rows("index", Table::index));
  samples.push_back(table_rows("expiry", Table::expiry));
  return samples;
}

}  // namespace mainstay::compat
