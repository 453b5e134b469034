// A Draft collects the reads and writes of durable actor turns until they are committed. A turn is
// one run of an actor's handler, and several turns form a batch that is committed as one command.
//
// This is optimistic concurrency control. Each read becomes a condition of the command, which fails
// if the data has changed since. A stale replica, or a second process that runs the same actors,
// can therefore cause a retry but never a wrong commit. A read of a range of rows becomes a range
// condition, which compares a digest of the rows.
//
// The actions of each turn form one step of the command, and each step gets its own revision. If a
// later step is rejected, the steps before it still commit. The class is not thread-safe.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "runtime/base/json.hpp"
#include "runtime/record/declaration.hpp"
#include "runtime/record/ranges.hpp"
#include "runtime/record/state.hpp"

namespace mainstay::actor {

// Changes any error to not_ready, which in the actor runtime always means that the turn must wait
// and be retried.
template <class T>
Result<T> or_wait(Result<T> result) {
  if (!result) result.error().code = Errc::not_ready;
  return result;
}

// The interface through which turns read the node's replica.
class Records {
 public:
  virtual ~Records() = default;
  // Never blocks, and may return stale data.
  virtual Result<record::Lookup> look_up(const std::string& collection, const std::string& key) = 0;
  // Blocks until the replica has applied every write that was acknowledged before the call.
  virtual Result<void> catch_up() = 0;
  virtual Result<std::shared_ptr<const record::StateReader>> view() = 0;

  // Returns a collection's parsed declaration, which is valid until the next call. Errors:
  // not_ready, also if the collection does not exist.
  Result<const record::Declaration*> declaration(const std::string& collection);

 private:
  std::map<std::string, std::pair<record::Revision, record::Declaration>> parsed_;
};

// The draft of a batch, or the draft of one turn layered on top of its batch's draft. An empty
// value means that the record does not exist. Range reads are implemented in draft_queries.cpp.
class Draft {
 public:
  struct Page {
    std::vector<std::pair<std::string, Bytes>> records;  // In key order.
    bool has_more = false;
  };
  using Balances = std::vector<std::pair<record::Dimensions, Decimal>>;
  // Locates a turn within its batch's command. `actions` counts the actions up to and including the
  // turn's, and `later_steps` is the turn's offset from the command's first revision.
  struct Extent {
    std::size_t actions = 0, later_steps = 0;

    // REQUIRES, for both functions: the command was not rejected.
    bool is_committed(const record::Outcome& outcome) const {
      return actions <= outcome.results.size();
    }
    record::Revision revision(const record::Outcome& outcome) const {
      return outcome.revision + later_steps;
    }
  };

  explicit Draft(Records& records, Draft* batch = nullptr)
      : records_{records}, batch_{batch}, stamp_{batch ? batch->stamp_ : HlcStamp{}} {}

  Records& records() { return records_; }

  Result<Bytes> get(const std::string& collection, const std::string& key);
  // Returns whether the record exists. Unlike get(), this adds no condition.
  Result<bool> peek(const std::string& collection, const std::string& key);
  // Returns the record's value from before this turn's writes. This adds no condition either.
  Result<Bytes> peek_before(const std::string& collection, const std::string& key);
  Result<Page> list(const std::string& collection, const std::string& prefix,
                    const std::string& after, std::size_t limit);
  // Returns all records that have `value` in the index.
  Result<Page> find(const std::string& collection, const std::string& index,
                    const json::Value& value);
  // balances() returns all nonzero balances that match the dimension values in `at`. balance()
  // returns their sum.
  Result<Balances> balances(const std::string& ledger, const record::Dimensions& at);
  Result<Decimal> balance(const std::string& ledger, const record::Dimensions& at);

  void put(const std::string& collection, const std::string& key, std::string value);
  Result<void> remove(const std::string& collection, const std::string& key);
  Result<void> post(const std::string& ledger, const std::string& id, const std::string& entry);
  // Drops the turn's writes but keeps its conditions, because the decision to reject a message also
  // depends on what the turn has read.
  void discard_writes();

  // These return the newest timestamp and revision among the records that were read.
  HlcStamp stamp() const { return stamp_; }
  record::Revision revision() const { return revision_; }
  // Errors: too_large if the turn exceeds a read or write limit. The limits leave room in the
  // command for the record that stores the turn's result or failure.
  Result<void> check_size() const;
  // Returns whether the batch has neither read nor written any record that this turn has read. A
  // turn that was run ahead of its place in the batch is valid only in that case.
  bool is_current() const;

  // The remaining functions are for the draft of a batch. absorb() merges a turn's draft into it.
  bool can_absorb(const Draft& turn) const;
  Extent absorb(Draft&& turn);
  record::Command command() const;

 private:
  // A collection name, and a record key or ledger position in that collection.
  using Name = std::pair<std::string, std::string>;
  // A record as it was before the turn. A turn's draft also lists the records that it got from its
  // batch, so that the turn's limits do not depend on the other turns.
  struct Read {
    Bytes value;
    record::Version version = 0;
    bool is_from_batch = false;
  };
  struct Write {
    Bytes value;
    // True for a ledger entry.
    bool is_entry = false;
    std::size_t order = 0;  // The position of this record in the order of the turn's writes.
  };
  struct Query {
    record::RowRange range;
    std::shared_ptr<const record::RangeRows> rows;
  };

  // read_stored() returns a record as it was before this turn. read() also remembers the record,
  // which makes it a condition of the command.
  Result<Read> read_stored(const Name& name);
  Result<Bytes> read(const Name& name);
  // Returns the declaration of a ledger. Fails if the collection is not a ledger.
  Result<record::LedgerDeclaration> ledger_of(const std::string& name);
  void write(const Name& name, Bytes value, bool is_entry = false);
  // Appends the turn's writes to the batch's actions as one step.
  void add_step(const Draft& turn);
  std::size_t written_bytes() const;

  // Returns the stored rows of the range, without uncommitted writes. They stay valid as long as
  // this draft.
  Result<const record::RangeRows*> query(const record::RowRange& range);
  const Query* known_query(const record::RowRange& range) const;
  // Returns the writes of this draft and its batch to the collection, by key.
  std::map<std::string, Bytes> written_to(const std::string& collection) const;
  Result<Balances> read_balances(const std::string& ledger, const record::Dimensions& at);

  Records& records_;
  Draft* const batch_;
  std::map<Name, Read> reads_;
  std::vector<Query> queries_;
  std::map<Name, Write> writes_;  // The last value of each record.
  // The net change of each ledger balance, by ledger and combination of dimension values.
  std::map<Name, Decimal> movements_;
  std::size_t read_bytes_ = 0;
  HlcStamp stamp_;
  record::Revision revision_ = 0;

  std::vector<record::Action> actions_;  // The actions of the absorbed turns.
  // The index in `actions_` at which each step after the first begins.
  std::vector<std::uint32_t> steps_;
  std::size_t action_bytes_ = 0;
};

}  // namespace mainstay::actor
