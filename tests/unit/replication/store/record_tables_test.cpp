// Compares the LMDB tables with the state machine's in-memory tables. The same writes must produce
// the same rows, and the same results for every scan.
#include "runtime/replication/store/record_tables.hpp"

#include <cstring>

#include <gtest/gtest.h>

#include "runtime/base/limits.hpp"
#include "runtime/record/index_key.hpp"
#include "runtime/record/memory_state.hpp"
#include "runtime/replication/store/memory_table.hpp"
#include "runtime/replication/store/table_keys.hpp"
#include "runtime/sys/file.hpp"
#include "tests/unit/replication/store/store_fixture.hpp"

namespace mainstay::store {
namespace {

using lmdb::Txn;
using record::Balance;
using record::Expiry;
using record::Record;
using record::Revision;
using record::StateReader;
using record::StateWriter;

// The test data includes names that are prefixes of each other, and names of the maximum length.
const std::string longest_name(limits::collection_name_bytes_max, 'a');
const std::string longest_key(limits::record_key_bytes_max, 'k');
const std::string longest_value(record::index_value_bytes_max, '\x05');
const std::vector<std::string> names{"a", "ab", "b", longest_name};
const std::vector<std::string> keys{"a", "a/", "a/b", "ab", "b", "\x01", "\xff", longest_key};
const std::vector<std::string> values{std::string{'\x05'} + "ab", std::string{'\x05'} + "abc",
                                      std::string{'\x05'} + "ab\x01", "\x03", longest_value};

// Returns the file offset of data that an LMDB transaction returned. This works because each LMDB
// page begins with its page number.
std::size_t offset_in_file(std::string_view shown) {
  constexpr std::size_t page_bytes = 4096;
  const std::size_t within = reinterpret_cast<std::uintptr_t>(shown.data()) % page_bytes;
  std::uint64_t page = 0;
  std::memcpy(&page, shown.data() - within, sizeof page);
  return page * page_bytes + within;
}

class TablesTest : public ::testing::Test {
 protected:
  TablesTest() {
    lmdb::EnvOptions wanted;
    wanted.directory = directory_.path();
    wanted.map_bytes = 64 << 20;
    wanted.tables_max = RecordTables::count;
    wanted.flags = MDB_NOSYNC;
    env_ = lmdb::Env::open(wanted).value();
    Txn txn = begin();
    tables_ = RecordTables::open(txn, MDB_CREATE).value();
    EXPECT_TRUE(put_counters(txn, tables_.meta, {}));
    EXPECT_TRUE(txn.commit());
  }

  Txn begin(Txn::Kind kind = Txn::Kind::write) { return Txn::begin(env_, kind).value(); }
  const std::string& one_of(const std::vector<std::string>& choices) {
    return choices[random_.between(0, choices.size() - 1)];
  }

  // Makes the same random write to both states. Any value read in the process must be equal too.
  void write_once(StateWriter& a, StateWriter& b);
  void write_timeline(StateWriter& a, StateWriter& b);
  void expect_same_scans(const StateReader& a, const StateReader& b);

  TemporaryDirectory directory_;
  SeededRandom random_{20261122};
  lmdb::Env env_;
  RecordTables tables_;
  const FatalHandler fatal_ = [](const Error& error) { throw Stopped{error}; };
  Revision revision_ = 0;
  record::MemoryState model_;
};

Record record_of(Revision revision) {
  Record record;
  record.value = Bytes{std::to_string(revision)};
  record.version = record.revision = revision;
  return record;
}

void TablesTest::write_timeline(StateWriter& a, StateWriter& b) {
  if (random_.between(0, 2) > 0) {
    record::Commit commit;
    commit.revision = revision_;
    commit.stamp.millis = revision_;
    commit.operation = "op" + std::to_string(revision_);
    commit.changes = {{record::ChangeKind::put, one_of(names), one_of(keys), 1, 0}};
    a.append_commit(commit);
    b.append_commit(commit);
    return;
  }
  const std::uint64_t until = random_.between(0, revision_);
  EXPECT_EQ(a.take_commit(until), b.take_commit(until));
}

void TablesTest::write_once(StateWriter& a, StateWriter& b) {
  ++revision_;
  const std::string &name = one_of(names), &key = one_of(keys), &value = one_of(values);
  const bool erase = random_.between(0, 2) == 0;
  const Revision old = random_.between(0, revision_);
  const std::uint32_t id = static_cast<std::uint32_t>(random_.between(0, 1)) << 24 | 1;
  const auto index = static_cast<std::uint16_t>(random_.between(0, 1) << 8);
  const auto both = [&](auto act) {
    act(a);
    act(b);
  };
  switch (random_.between(0, 7)) {
    case 0:
      return both([&](StateWriter& s) {
        erase ? s.erase_record(name, key) : s.put_record(name, key, record_of(revision_));
      });
    case 1:
      if (erase) {
        EXPECT_EQ(a.take_history(name, key, {old}), b.take_history(name, key, {old}));
      }
      return both([&](StateWriter& s) {
        s.put_history(name, key, record_of(revision_), 0);
        s.put_record(name, key, record_of(revision_ + 1));
      });
    case 2:
      return write_timeline(a, b);
    case 3:
      return both([&](StateWriter& s) {
        erase ? s.erase_operation(key) : s.put_operation(key, {{revision_, 1}, {}, revision_});
      });
    case 4: {
      record::Collection row;
      row.id = id;
      row.live = revision_;
      row.next_index = 257;
      EXPECT_EQ(a.find_collection(name), b.find_collection(name));
      return both(
          [&](StateWriter& s) { erase ? s.erase_collection(name) : s.put_collection(name, row); });
    }
    case 5: {
      const std::string position = key + std::string(1, '\0') + value.substr(0, 3);
      const Balance row{Decimal{static_cast<std::int64_t>(revision_), 2}, revision_};
      const bool fits = position.size() <= limits::balance_key_bytes_max;
      if (!fits) return;
      return both([&](StateWriter& s) {
        erase ? s.erase_balance(name, position) : s.put_balance(name, position, row);
      });
    }
    case 6: {
      const std::size_t most = random_.between(0, 3);
      if (random_.between(0, 5) == 0) {
        EXPECT_EQ(a.erase_index_rows(id, index, most), b.erase_index_rows(id, index, most));
      }
      return both([&](StateWriter& s) {
        erase ? s.erase_index_row(id, index, value, key) : s.put_index_row(id, index, value, key);
      });
    }
    default: {
      if (erase) {
        EXPECT_EQ(a.take_expiry(old), b.take_expiry(old));
      }
      const auto kind = static_cast<Expiry::Kind>(random_.between(0, 2));
      const Expiry expiry{revision_ / 3, kind, kind == Expiry::Kind::operation ? "" : name, key,
                          random_.between(0, 1)};
      return both([&](StateWriter& s) { s.put_expiry(expiry); });
    }
  }
}

// Returns up to `most` rows of a scan, each formatted as a line of text.
template <class Scan>
std::vector<std::string> first_rows(std::size_t most, Scan scan) {
  std::vector<std::string> rows;
  scan([&](const auto& first, const auto&... rest) {
    std::string line;
    if constexpr (sizeof...(rest) == 0)
      line = std::to_string(first.revision);
    else
      line = std::string{first};
    rows.push_back(line);
    return rows.size() < most;
  });
  return rows;
}

void TablesTest::expect_same_scans(const StateReader& a, const StateReader& b) {
  const std::string &name = one_of(names), &prefix = one_of(keys), &after = one_of(keys);
  const std::string no_text;
  const std::string& some_prefix = random_.between(0, 1) == 0 ? no_text : prefix;
  const std::string& some_after = random_.between(0, 1) == 0 ? no_text : after;
  const std::size_t most = random_.between(1, 5);
  const Revision at = random_.between(0, revision_ + 1);
  const std::string from = random_.between(0, 3) == 0 ? "" : one_of(values);
  const auto same = [&](auto scan) {
    EXPECT_EQ(first_rows(most, [&](auto visit) { scan(a, visit); }),
              first_rows(most, [&](auto visit) { scan(b, visit); }));
  };
  same([&](const StateReader& s, auto visit) {
    s.scan_records(name, some_prefix, some_after, visit);
  });
  same([&](const StateReader& s, auto visit) {
    s.scan_balances(name, some_prefix, some_after, visit);
  });
  same([&](const StateReader& s, auto visit) { s.scan_history(name, prefix, at, visit); });
  same([&](const StateReader& s, auto visit) { s.scan_commits(at, visit); });
  for (const std::uint32_t id : {1U, 1U << 24 | 1})
    for (const int index : {0, 256})
      same([&](const StateReader& s, auto visit) {
        s.scan_index(id, static_cast<std::uint16_t>(index), from, some_after, visit);
      });
  const std::string value_prefix = from.substr(0, random_.between(0, from.size()));
  same([&](const StateReader& s, const StateReader::IndexVisitor& visit) {
    s.scan_index_within(1, 0, value_prefix, from, some_after, visit);
  });
  EXPECT_EQ(a.find_record(name, prefix), b.find_record(name, prefix));
  EXPECT_EQ(a.oldest_version(name, prefix, 0).revision, b.oldest_version(name, prefix, 0).revision);
  EXPECT_EQ(a.find_operation(prefix), b.find_operation(prefix));
  EXPECT_EQ(a.find_collection(name), b.find_collection(name));
}

TEST_F(TablesTest, HoldWhatTheTablesInMemoryHold) {
  for (int round = 0; round < 300 && !HasFailure(); ++round) {
    SCOPED_TRACE(round);
    Txn txn = begin();
    TableWriter writer{txn, tables_, fatal_, model_.counters()};
    for (std::uint64_t i = random_.between(1, 20); i > 0; --i) {
      write_once(writer, model_);
      expect_same_scans(writer, model_);
    }
    writer.finish();
    ASSERT_TRUE(txn.commit());
    const Txn read = begin(Txn::Kind::read);
    const TableReader reader{read, tables_, fatal_};
    ASSERT_EQ(rows_of(reader), rows_of(model_));
    expect_same_scans(reader, model_);
  }
}

// Each round writes to LMDB, and then to the two memory tables that are layered over it.
TEST_F(TablesTest, HoldTheSameThroughMemoryTables) {
  const auto write_some = [this](TableWriter&& writer) {
    for (std::uint64_t i = random_.between(0, 120); i > 0; --i) {
      write_once(writer, model_);
      expect_same_scans(writer, model_);
    }
    writer.finish();
  };
  for (int round = 0; round < 25 && !HasFailure(); ++round) {
    SCOPED_TRACE(round);
    model_ = {};
    revision_ = 0;
    Txn txn = begin();
    write_some({txn, tables_, fatal_, {}});
    MemoryRows rows;
    for (int layer = 0; layer < 2; ++layer) {
      const auto table = std::make_shared<MemoryTable>(4 * limits::kib);
      rows.frozen = std::exchange(rows.active, {table});
      write_some({txn, tables_, fatal_, rows, *table});
      const record::MemoryState earlier = model_;
      const MemoryRows published{{table, table->end_moment()}, rows.frozen, {}};
      write_some({txn, tables_, fatal_, rows, *table});
      TableReader reader{txn, tables_, fatal_};
      reader.overlay(published);
      ASSERT_EQ(rows_of(reader), rows_of(earlier));
      for (int i = 0; i < 20; ++i) expect_same_scans(reader, earlier);
    }
  }
}

TEST_F(TablesTest, ForgettingLongHistoriesPassesEachErasedVersionOnce) {
  constexpr Revision versions = 300;
  Txn txn = begin();
  TableWriter stored{txn, tables_, fatal_, {}};
  const auto table = std::make_shared<MemoryTable>(limits::mib);
  const MemoryRows rows{{table}, {}, {}};
  TableWriter writer{txn, tables_, fatal_, rows, *table};
  const auto count_until = [](const StateReader& state, const char* key, Revision at_most) {
    return first_rows(versions, [&](auto visit) { state.scan_history("c", key, at_most, visit); })
        .size();
  };
  for (Revision revision = 1; revision <= versions; ++revision) {
    stored.put_history("c", "a", record_of(revision), 0);
    writer.put_history("c", "ab", record_of(revision), 0);
  }
  for (Revision revision = 1; revision <= versions; ++revision)
    for (const char* key : {"a", "ab"}) {
      ASSERT_EQ(writer.oldest_version("c", key, 0).revision, revision);
      ASSERT_EQ(count_until(writer, key, revision - 1), 0U);
      ASSERT_EQ(count_until(writer, key, revision), 1U);
      ASSERT_TRUE(writer.take_history("c", key, {revision}));
    }
  EXPECT_EQ(writer.oldest_version("c", "a", 0).revision, 0U);
  EXPECT_LE(table->erased_passed(), 2 * versions);

  writer.put_history("c", "a", record_of(7), 0);
  EXPECT_EQ(count_until(writer, "a", versions), 1U);
  EXPECT_EQ(writer.oldest_version("c", "a", 0).revision, 7U);
}

TEST_F(TablesTest, AScanWithAPrefixPassesNoErasedRowBeyondIt) {
  Txn txn = begin();
  const auto table = std::make_shared<MemoryTable>(limits::mib);
  const MemoryRows rows{{table}, {}, {}};
  TableWriter writer{txn, tables_, fatal_, rows, *table};
  writer.put_index_row(1, 1, "m/1", "message");
  for (int i = 0; i < 100; ++i) writer.erase_index_row(1, 1, "r/1", std::to_string(i));
  writer.put_index_row(1, 1, "r/2", "receipt");
  const auto found = first_rows(5, [&](const StateReader::IndexVisitor& visit) {
    writer.scan_index_within(1, 1, "m/", "m/", "", visit);
  });
  EXPECT_EQ(found, std::vector<std::string>{"m/1"});
  EXPECT_EQ(table->erased_passed(), 0U);
}

TEST_F(TablesTest, NamesThatNoRowCanHaveAreJustNotThere) {
  const Txn read = begin(Txn::Kind::read);
  const TableReader reader{read, tables_, fatal_};
  const std::string endless(1000, 'x');
  for (const std::string& text : {std::string{}, endless}) {
    EXPECT_FALSE(reader.find_record(text, text));
    EXPECT_FALSE(reader.find_operation(text));
    EXPECT_FALSE(reader.find_collection(text));
    EXPECT_FALSE(reader.find_balance(text, text));
    EXPECT_EQ(reader.oldest_version(text, text, 0).revision, 0u);
    const auto none = [](const auto&...) {
      ADD_FAILURE() << "there is nothing";
      return true;
    };
    reader.scan_records(text, text, text, none);
    reader.scan_balances(text, text, text, none);
    reader.scan_history(text, text, UINT64_MAX, none);
    reader.scan_index(1, 1, text, text, none);
  }
}

// The test flips one bit of a row directly in the LMDB table.
TEST_F(TablesTest, ADamagedRowStopsWhoeverMeetsIt) {
  const auto damage = [this](MDB_dbi table, std::string_view key) {
    Txn txn = begin();
    std::string row{txn.get(table, key).value().value()};
    row.back() = static_cast<char>(row.back() ^ 1);
    EXPECT_TRUE(txn.put(table, key, row));
    EXPECT_TRUE(txn.commit());
  };
  Txn txn = begin();
  TableWriter writer{txn, tables_, fatal_, {}};
  writer.put_history("a", "k", record_of(1), 0);
  writer.append_commit({1, {}, "op", {{record::ChangeKind::put, "a", "k", 1, 0}}});
  writer.put_collection("a", {});
  writer.put_balance("a", "p", {});
  writer.put_index_row(1, 1, "v", "k");
  const Expiry expiry{1, Expiry::Kind::history, "a", "k", 1};
  writer.put_expiry(expiry);
  writer.finish();
  ASSERT_TRUE(txn.commit());
  damage(tables_.history, history_key("a", "k", 1).view());
  damage(tables_.commits, commit_key(1).view());
  damage(tables_.collections, "a");
  damage(tables_.balances, row_key("a", "p").view());
  damage(tables_.index, index_row_key(1, 1, "v", "k").view());
  damage(tables_.expiry, expiry_key(expiry).view());

  Txn after = begin();
  TableWriter tables{after, tables_, fatal_, {}};
  const auto any = [](const auto&...) { return true; };
  EXPECT_THROW(tables.scan_all_history(any), Stopped);
  EXPECT_THROW(tables.scan_commits(0, any), Stopped);
  EXPECT_THROW(tables.scan_collections(any), Stopped);
  EXPECT_THROW(tables.scan_all_balances(any), Stopped);
  EXPECT_THROW(tables.scan_index(1, 1, "", "", any), Stopped);
  EXPECT_THROW(tables.take_expiry(1), Stopped);
  EXPECT_THROW(tables.take_commit(1), Stopped);
  tables.finish();
}

// LMDB has no checksums for keys, so a corrupted key can send a search down the wrong branch. The
// test corrupts each byte of some keys directly in the file, in a table that spans many pages.
TEST_F(TablesTest, AKeyThatChangedIsNeverARowThatIsMissing) {
  constexpr std::size_t rows = 400;
  const auto name_of = [](std::size_t i) { return "order-" + std::to_string(10'000 + 7 * i); };
  Txn txn = begin();
  TableWriter writer{txn, tables_, fatal_, {}};
  for (std::size_t i = 0; i < rows; ++i) {
    writer.put_record("a", name_of(i), record_of(i + 2));
    writer.put_history("a", name_of(i), record_of(i + 1), 0);
    writer.put_operation(name_of(i), {});
  }
  writer.finish();
  ASSERT_TRUE(txn.commit());

  // Every query must either return the correct result or stop the store with a fatal error.
  const auto ask = [&](std::size_t i) {
    const Txn read = begin(Txn::Kind::read);
    const TableReader reader{read, tables_, fatal_};
    const auto right = [](auto question) {
      try {
        return question();
      } catch (const Stopped&) {
        return true;
      }
    };
    std::size_t seen = 0;
    const auto count = [&seen](const auto&...) { return ++seen > 0; };
    const std::string& key = name_of(i);
    return right([&] { return reader.find_record("a", key) == record_of(i + 2); }) &&
           right([&] { return reader.find_operation(key).has_value(); }) &&
           right([&] { return reader.oldest_version("a", key, 0).revision == i + 1; }) &&
           right([&] {
             seen = 0;
             reader.scan_history("a", key, i + 1, count);
             return seen == 1;
           }) &&
           right([&] {
             seen = 0;
             reader.scan_records("a", "", key, count);
             return seen == rows - i - 1;
           });
  };
  const sys::Path file = directory_.path() / "data.mdb";
  sys::File data = sys::File::open(file, sys::File::Mode::write).value();
  for (const std::size_t victim : {0UL, 1UL, 57UL, 200UL, 333UL, rows - 1}) {
    for (const MDB_dbi table : {tables_.records, tables_.history, tables_.operations}) {
      const Txn read = begin(Txn::Kind::read);
      lmdb::Cursor cursor = lmdb::Cursor::open(read, table).value();
      auto row = cursor.first().value();
      for (std::size_t i = 0; i < victim; ++i) row = cursor.next().value();
      const std::size_t at = offset_in_file(row->key);
      const std::string key{row->key};
      for (std::size_t i = 0; i < key.size(); ++i) {
        const char changed = static_cast<char>(key[i] ^ (1 << random_.between(0, 7)));
        ASSERT_TRUE(data.write_at(at + i, {&changed, 1}));
        for (const std::size_t asked : {victim, victim / 2, (victim + rows) / 2, rows - 1})
          ASSERT_TRUE(ask(std::min(asked, rows - 1))) << "byte " << i << " of row " << victim;
        ASSERT_TRUE(data.write_at(at + i, {&key[i], 1}));
      }
    }
  }
}

TEST_F(TablesTest, TheTimelineOnlyGrowsAtItsEnd) {
  Txn txn = begin();
  TableWriter writer{txn, tables_, fatal_, {}};
  const record::Commit commit{5, {}, "op", {{record::ChangeKind::put, "a", "k", 1, 0}}};
  writer.append_commit(commit);
  EXPECT_THROW(writer.append_commit(commit), Stopped);
  writer.finish();
}

}  // namespace
}  // namespace mainstay::store
