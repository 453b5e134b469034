#include "runtime/operations/backup/restore/rebuild.hpp"

#include <map>

#include "runtime/cluster/mail.hpp"
#include "runtime/operations/backup/restore/rehearsal.hpp"
#include "runtime/operations/backup/storage/directory_storage.hpp"
#include "runtime/replication/consensus/formation.hpp"
#include "runtime/replication/store/row_export.hpp"
#include "runtime/replication/wire/codec.hpp"
#include "runtime/sys/clock.hpp"
#include "tests/unit/replication/store/random_commands.hpp"

namespace mainstay::backup {
namespace {

using consensus::Entry;
using consensus::Index;

// A node that writes entries, and a repository with some of its backups and parts of its log.
class RebuildTest : public store::StoreTest {
 protected:
  RebuildTest() {
    EXPECT_TRUE(storage_.make());
    formed();
    commit(store::noop(1, 1));
  }

  static WallTime time_of_entry(Index index) {
    return WallTime{Millis{1'700'000'000'000 + 1000 * static_cast<Millis::rep>(index)}};
  }

  void commit(Entry entry) {
    run({entry});
    log_.push_back(std::move(entry));
    counters_.push_back(records().read().value()->state().counters());
  }
  // Commits `count` entries with random commands.
  void write_more(Index count, consensus::Term term = 1) {
    for (Index i = 0; i < count; ++i) write_commands({commands_.next(log_.size())}, term);
  }
  void write_commands(const std::vector<record::Command>& commands, consensus::Term term = 1) {
    const Index index = log_.size() + 1;
    commit(store::batch_entry(index, term, commands,
                              static_cast<std::uint64_t>(sys::millis_of(time_of_entry(index)))));
  }
  const record::Counters& counters_at(Index entry) const { return counters_[entry - 1]; }

  SetName save() {
    close();
    Manifest about;
    {
      const auto rows = store::RowExport::open(options_.directory).value();
      about.data_format = store::oldest_data_format;
      about.cluster = rows->identity().cluster;
      about.counters = rows->counters();
      about.membership = rows->membership();
      about.taken_at = time_of_entry(about.counters.applied_index);
      const auto set = SetWriter::create(storage_, about, {key_.recipient()}).value();
      EXPECT_TRUE(rows->read([&](const store::StoredRow& row) {
        return set->add({row.table, row.key, row.value});
      }));
      EXPECT_TRUE(set->finish());
    }
    open();
    sets_.push_back(SetName::of(about));
    return sets_.back();
  }

  Segment segment(Index first, Index last) const {
    const record::Counters& before = counters_at(first - 1);
    return segment_behind(store::test_cluster,
                          {first - 1, before.applied_term,
                           WallTime{Millis{static_cast<Millis::rep>(before.stamp.millis)}}},
                          {log_.begin() + static_cast<std::ptrdiff_t>(first - 1),
                           log_.begin() + static_cast<std::ptrdiff_t>(last)},
                          counters_at(last).hash)
        .value();
  }
  std::string archive(const Segment& segment) {
    EXPECT_TRUE(write_segment(storage_, segment, {key_.recipient()}));
    return segment.name.path();
  }
  std::string archive(Index first, Index last) { return archive(segment(first, last)); }

  void damage(const std::string& file) {
    std::string content = storage_.get(file, limits::mib).value();
    content[content.size() / 2] ^= 1;
    ASSERT_TRUE(storage_.remove(file) && storage_.put(file, content));
  }

  // Rebuilds the records as of `moment` and returns their counters. `damaged_` receives the errors
  // of the corrupted files that were skipped.
  Result<record::Counters> rebuild(Moment moment) {
    damaged_.clear();
    hole_.reset();
    Watcher watcher;
    watcher.damaged = [this](const Error& error) { damaged_ += error.message + "\n"; };
    TRY_ASSIGN(Rebuild rebuild,
               Rebuild::prepare(storage_, {key_}, sets_, std::move(moment), watcher));
    store::StoreOptions options = options_;
    options.directory = directory_.path() / "rebuilt";
    TRY_ASSIGN(const Rebuilt rebuilt,
               rebuild.run([&] { return store::RowImport::begin(options, random_); }));
    hole_ = rebuilt.hole;
    set_ = rebuild.plan().set;
    return rebuilt.counters;
  }
  std::string why_not(Moment moment) {
    const auto rebuilt = rebuild(std::move(moment));
    return rebuilt ? "it was rebuilt" : rebuilt.error().message;
  }

  DirectoryStorage storage_{directory_.path() / "repository"};
  const SecretKey key_ = SecretKey::generate();
  store::RandomCommands commands_{5};
  std::vector<Entry> log_;
  std::vector<record::Counters> counters_;  // The counters after each entry of `log_`.
  std::vector<SetName> sets_;

  std::string damaged_;
  std::optional<Hole> hole_;
  SetName set_;
};

TEST_F(RebuildTest, AnyMomentComesBackExactly) {
  save();
  write_more(20);
  save();
  write_more(20, 2);
  archive(2, 15);
  archive(10, 30);
  archive(31, 41);
  for (const Index entry : {1, 2, 14, 20, 21, 22, 30, 31, 40, 41}) {
    const auto rebuilt = rebuild({{}, entry, {}});
    ASSERT_TRUE(rebuilt) << entry << ": " << to_string(rebuilt.error());
    EXPECT_EQ(*rebuilt, counters_at(entry)) << entry;
    EXPECT_EQ(rebuild({time_of_entry(entry), {}, {}}).value(), counters_at(entry)) << entry;
    EXPECT_EQ(rebuild({time_of_entry(entry) + Millis{999}, {}, {}}).value(), counters_at(entry));
  }
  EXPECT_EQ(rebuild({}).value(), counters_at(41));
  EXPECT_EQ(hole_, std::nullopt);
  EXPECT_EQ(damaged_, "");
}

TEST_F(RebuildTest, BeforeAnOperationIsBeforeItWasCarriedOutFirst) {
  save();
  write_more(3);
  write_commands({store::put("early", "A", "1"), store::put("mistake", "A", "2")});
  write_more(3);
  save();
  write_commands({store::put("mistake", "A", "2")});
  write_more(3);
  archive(2, 4);
  archive(5, 9);
  archive(10, 12);
  EXPECT_EQ(rebuild({{}, {}, "mistake"}).value(), counters_at(4));
  EXPECT_EQ(rebuild({{}, {}, "early"}).value(), counters_at(4));
  EXPECT_EQ(why_not({{}, {}, "mist"}), "the archived log in '" + storage_.text() +
                                           "' has no operation with the idempotency key 'mist'");
}

TEST_F(RebuildTest, BeforeACallToAnActorIsBeforeItsMessageWasStored) {
  const auto store_call = [this](const char* command, const char* call) {
    write_commands({store::command_of(
        command, {{record::ActionKind::put, "hub-mail-wave", cluster::mail::call_name("W", call),
                   Bytes{std::string{"{}"}}}})});
  };
  write_commands(
      {store::command_of("declare", {store::RandomCommands::declare("hub-mail-wave", "{}")})});
  save();
  store_call("earlier", "bad-call-2");
  store_call("message", "bad-call");
  save();
  store_call("receipt", "bad-call");
  archive(2, 4);
  archive(5, 5);
  EXPECT_EQ(rebuild({{}, {}, "bad-call"}).value(), counters_at(3));
  EXPECT_EQ(rebuild({{}, {}, "bad-call-2"}).value(), counters_at(2));
}

TEST_F(RebuildTest, BeforeAStepIsBeforeItsCommand) {
  save();
  write_more(3);
  record::Command turns = store::put("turns", "A", "1");
  turns.actions.push_back(turns.actions.front());
  turns.steps = {1};
  const record::Batch batch{NodeId{1}, BootId{1}, 1, {turns}, 5};
  Entry entry = store::batch_entry(5, 1, {}, 0);
  entry.payload =
      Bytes{wire::encode_log_batch(sys::millis_of(time_of_entry(5)), {Bytes{wire::encode(batch)}})};
  commit(entry);
  archive(2, 5);
  EXPECT_EQ(rebuild({{}, {}, "turns/1"}).value(), counters_at(4));
}

TEST_F(RebuildTest, AMomentIsRehearsedUpToTheNextStateHash) {
  const SetName first = save();
  write_more(10);
  save();
  write_more(10);
  Segment log = segment(2, 21);
  archive(log);
  Rehearsal::Parts parts;
  parts.storage = &storage_;
  parts.keys = {key_};
  parts.cluster = store::test_cluster;
  parts.scratch = directory_.path() / "rehearsed";
  parts.random = &random_;
  Rehearsal rehearsal = Rehearsal::prepare(std::move(parts)).value();
  const Rebuild way = Rebuild::prepare(storage_, {key_}, sets_, {{}, 5, {}}).value();
  const Rehearsed done = rehearsal.along(way.plan()).value();
  EXPECT_EQ(done.set, first.text()) << "the later one does not lead through that moment";
  EXPECT_EQ(done.counters, counters_at(21));
  ASSERT_TRUE(storage_.remove(log.name.path()));
  log.state_hash = Hash128{1, 2};
  archive(log);
  EXPECT_NE(rehearsal.along(way.plan()).error().message.find("the original cluster had"),
            std::string::npos);
}

TEST_F(RebuildTest, WhatIsDamagedIsGoneAround) {
  const SetName first = save();
  write_more(9);
  const SetName second = save();
  write_more(10);
  archive(2, 10);
  const std::string large = archive(11, 20);
  archive(11, 14);
  archive(15, 20);
  damage(large);
  EXPECT_EQ(rebuild({{}, 18, {}}).value(), counters_at(18));
  EXPECT_NE(damaged_.find(large), std::string::npos) << damaged_;
  EXPECT_EQ(set_, second);
  for (const char* file : {"rows-0001.age", "manifest.age"}) {
    damage(second.folder() + "/" + file);
    EXPECT_EQ(rebuild({}).value(), counters_at(20));
    EXPECT_NE(damaged_.find(second.folder()), std::string::npos) << damaged_;
    EXPECT_NE(damaged_.find(file), std::string::npos) << damaged_;
    EXPECT_EQ(set_, first);
  }
}

TEST_F(RebuildTest, WhereNothingLeadsAroundDamageTheHoleIsNamed) {
  save();
  write_more(19);
  archive(2, 8);
  const std::string middle = archive(9, 12);
  archive(13, 20);
  damage(middle);
  const std::string hole =
      "the archived log has a gap between entry 8 and entry 13. You can restore to any time up to ";
  const std::string refusal = why_not({{}, 15, {}});
  EXPECT_NE(refusal.find(middle), std::string::npos) << refusal;
  EXPECT_NE(refusal.find(hole), std::string::npos) << refusal;
  EXPECT_EQ(rebuild({{}, 8, {}}).value(), counters_at(8));
  EXPECT_EQ(rebuild({}).value(), counters_at(8)) << "as far as the log goes";
  ASSERT_TRUE(hole_);
  EXPECT_EQ(hole_->next, 13U);
  EXPECT_FALSE(std::filesystem::exists(directory_.path() / "rebuilt" / "records"));
}

// If the last log file is corrupted, the archive must not appear to end before it. A restore to a
// time within that file would then silently return an older state.
TEST_F(RebuildTest, WhatTheLastFileHeldIsNotReplacedByAnOlderMoment) {
  save();
  write_more(11);
  archive(2, 8);
  damage(archive(9, 12));
  const std::string hole =
      "the archived log has a gap between entry 8 and entry 13. You can restore to any time up to ";
  EXPECT_NE(why_not({time_of_entry(10), {}, {}}).find(hole), std::string::npos);
  EXPECT_EQ(rebuild({time_of_entry(7), {}, {}}).value(), counters_at(7));
  EXPECT_EQ(rebuild({}).value(), counters_at(8));
  EXPECT_TRUE(hole_);
}

TEST_F(RebuildTest, ALogThatGivesOtherRecordsIsNotUsed) {
  save();
  write_more(9);
  Segment wrong = segment(2, 10);
  wrong.state_hash = Hash128{1, 2};
  const std::string file = archive(wrong);
  EXPECT_NE(why_not({{}, 10, {}}).find(file), std::string::npos);
  EXPECT_EQ(rebuild({{}, 9, {}}).value(), counters_at(9)) << "nobody can tell there";
  archive(2, 6);
  archive(7, 10);
  EXPECT_EQ(rebuild({{}, 10, {}}).value(), counters_at(10));
}

// Entry 5 existed only on this node's disk when another node became leader and overwrote it.
TEST_F(RebuildTest, TheEndOfADiskThatWasWrittenOverLeadsNowhere) {
  const SetName first = save();
  write_more(4);
  save();
  const std::vector<Entry> line = {store::batch_entry(5, 2, {store::put("other", "A", "3")}),
                                   store::noop(6, 2)};
  archive(2, 4);
  archive(segment_behind(store::test_cluster, {4, 1, time_of_entry(4)}, line, {}).value());
  const auto rebuilt = rebuild({});
  ASSERT_TRUE(rebuilt) << to_string(rebuilt.error());
  EXPECT_EQ(rebuilt->applied_index, 6U);
  EXPECT_EQ(rebuilt->applied_term, 2U);
  EXPECT_EQ(set_, first);
}

TEST_F(RebuildTest, AKeyThatOpensNothingAndANewerReleaseAreRefused) {
  save();
  const SecretKey other = SecretKey::generate();
  EXPECT_EQ(Rebuild::prepare(storage_, {other}, sets_, {}).error().code, Errc::unauthorized);
  EXPECT_EQ(Rebuild::prepare(storage_, {key_}, {}, {}).error().code, Errc::not_found);
  Manifest newer;
  newer.release = "9.9";
  newer.data_format = store::data_format() + 1;
  newer.cluster = store::test_cluster;
  newer.counters.applied_index = 7;
  newer.counters.applied_term = 1;
  ASSERT_TRUE(SetWriter::create(storage_, newer, {key_.recipient()}).value()->finish());
  const auto refused = Rebuild::prepare(storage_, {key_}, {SetName::of(newer), sets_.front()}, {});
  EXPECT_EQ(refused.error().code, Errc::wrong_version);
  EXPECT_NE(refused.error().message.find("Use release 9.9"), std::string::npos);
}

}  // namespace
}  // namespace mainstay::backup
